import type { Dom } from "@trunkline/libvirt";
import type { RunningEmulator } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import { askMonitor } from "./monitor.ts";
import type { Ask } from "./monitor.ts";

/** Uses QMP, because libvirt reports only the installed version, and reads the blockers only when a migration begins. */
export async function runningEmulatorOf(ask: Ask, dom: Dom): Promise<RunningEmulator> {
  const release = await askMonitor<{ qemu: Record<"major" | "minor" | "micro", number> }>(ask, dom, "query-version");
  const migration = await askMonitor<{ "blocked-reasons"?: readonly string[] }>(ask, dom, "query-migrate");
  if (release.return === undefined || migration.return === undefined)
    throw new TrunklineError("host.failed", `QEMU refused a query: ${(release.error ?? migration.error)?.desc ?? ""}`);
  const { major, minor, micro: patch } = release.return.qemu;
  return { version: { major, minor, patch }, blockers: migration.return["blocked-reasons"] ?? [] };
}
