import { basename } from "node:path";
import { run } from "../process/run.ts";
import type { HostPlan } from "../topology/lab-plan.ts";
import { virsh } from "./hypervisor.ts";

/** Makes the folder an active storage pool. Like virt-install(1), it names the pool after the folder. */
export async function ensureFolderPool(host: HostPlan, folder: string, signal: AbortSignal | undefined): Promise<void> {
  const pool = basename(folder);
  const runVirsh = async (...words: readonly string[]): Promise<string> => await run(virsh(host, words), { signal });
  const names = async (...which: readonly string[]): Promise<readonly string[]> =>
    (await runVirsh("pool-list", "--name", ...which)).split("\n").map((name) => name.trim());
  if (!(await names("--all")).includes(pool)) await runVirsh("pool-define-as", pool, "dir", "--target", folder);
  await runVirsh("pool-autostart", pool);
  if (!(await names()).includes(pool)) await runVirsh("pool-start", pool);
}
