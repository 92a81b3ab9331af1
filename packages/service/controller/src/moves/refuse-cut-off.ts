import { TrunklineError } from "@trunkline/model";
import type { HostName, MoveId } from "@trunkline/model";
import { msSince } from "@trunkline/ports";
import type { JournalMove } from "@trunkline/ports";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { hasCutOff, isStillCutOff } from "./cut-off-vms.ts";
import type { CorrectedJournal } from "./cut-off-vms.ts";

const limits = {
  /** Time during which automation avoids a host after a VM was unreachable there. */
  cutOffMs: 3_600_000,
  /** Moves that are read at a time. Usually the first one has the answer. */
  pageMoves: 20,
} as const;

/**
 * Keeps automation from moving VMs to a host where the last migrated VM cannot be reached. Users may still try. The
 * restriction ends when this VM answers, or another one is reachable there.
 * @throws host.cuts-off.
 */
export async function refuseCutOff(
  world: InformedWorld,
  journal: CorrectedJournal,
  target: HostName,
  signal: AbortSignal,
): Promise<void> {
  const last = await lastVerified(journal, target, (at) => msSince(world.clock, at) < limits.cutOffMs);
  if (last === undefined || !hasCutOff(last.report)) return;
  // Without a running controller, nothing else asks the VM again.
  if (!(await isStillCutOff(world, journal, last.request, last.report, signal))) return;
  const { vmName } = last.request;
  throw new TrunklineError("host.cuts-off", `${vmName} was migrated to ${target} but is unreachable there`, {
    details: { host: target, vm: vmName },
  });
}

/** Reads all recent moves, however many refusals and others have followed. */
export async function lastVerified(
  journal: CorrectedJournal,
  host: HostName,
  isRecent: (at: string) => boolean,
): Promise<JournalMove | undefined> {
  let after: MoveId | undefined;
  do {
    const page = await journal.pageMoves({ host, isOver: true, limit: limits.pageMoves, after });
    const recent = page.filter(({ changedAt }) => isRecent(changedAt));
    const last = recent.find(({ request, report }) => request.target === host && typeof report?.reached === "boolean");
    if (last !== undefined || recent.length === 0) return last;
    after = page[limits.pageMoves - 1]?.request.id;
  } while (after !== undefined);
  return undefined;
}
