/**
 * An optional migration to a host whose network is unproven is a trial: it runs alone, and the VM moves back unless it
 * still receives traffic.
 */
import { isNetworkUnproven, withConnectedNics } from "@trunkline/migration";
import type { MoveFacts } from "@trunkline/migration";
import type { CheckResult, VmObservation } from "@trunkline/model";
import { hostName } from "@trunkline/model";
import { msSince } from "@trunkline/ports";
import { hasCutOff, isUnverifiedTrial } from "./cut-off-vms.ts";
import type { MoveContext } from "./judged-move.ts";
import { lastVerified } from "./refuse-cut-off.ts";
import { visibleRxBps } from "./verify/received-traffic.ts";

const limits = {
  recentMoves: 100,
  /** Time after a failed trial in which the host gets no further one. */
  failedTrialMs: 7 * 24 * 3_600_000,
} as const;

/** @returns nothing if the migration needs no trial. */
export async function checkTrial(
  { world, store, snapshot }: MoveContext,
  { rxBps }: VmObservation,
  facts: MoveFacts,
): Promise<readonly CheckResult[]> {
  if (!isNetworkUnproven(facts, world.knowledge)) return [];
  const [vm, target] = [facts.vm, hostName(facts.target)];
  const fix =
    "install tcpdump and allow sudo on both hosts, or let Trunkline read the switches: trunkline network switch add";
  const about = { rule: "network-trial", subject: target, fix } as const;
  const doubt = `nothing proves that the network of ${vm.name} reaches ${target}`;
  const refusal = (why: string): readonly CheckResult[] => [
    { ...about, severity: "block", isPrecaution: true, message: `${doubt}, and ${why}` },
  ];
  if (withConnectedNics(vm).nics.length > 1 || (rxBps ?? 0) < visibleRxBps)
    return refusal("its traffic would not show whether it is cut off");
  const recent = await store.journal.pageMoves({ host: target, isOver: true, limit: limits.recentMoves });
  const newest = recent.find(({ request, report }) => request.target === target && report?.outcome === "completed");
  const isThere = snapshot.vms.some(({ id, host }) => id === newest?.request.vm && host === target);
  if (isThere && newest?.report && isUnverifiedTrial(newest.report, newest.request))
    return refusal(`the trial of ${newest.request.vmName} has no result`);
  const last = await lastVerified(store.journal, target, (at) => msSince(world.clock, at) < limits.failedTrialMs);
  if (last !== undefined && hasCutOff(last.report)) return refusal(`${last.request.vmName} was cut off there`);
  return [{ ...about, severity: "warn", message: `${doubt}, so it migrates alone, and moves back if it is cut off` }];
}
