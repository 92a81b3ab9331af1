/**
 * Finds the best host to start a stopped or a new VM: the host with the lowest cost. The VM's load is not
 * known, so all of its vCPUs count as busy. Pure. The VM may also be started elsewhere.
 */
import { hostName, vmId } from "@trunkline/model";
import type { FirstPlace, HostName, Snapshot, VmObservation } from "@trunkline/model";
import { candidatesFor } from "../placement/rooms.ts";
import type { Arrival } from "./arrival.ts";
import type { Candidates } from "../placement/rooms.ts";

export interface NewVm {
  readonly memoryMiB: number;
  readonly vcpus: number;
}

/** @param vm a VM that is defined but not running, whose rules apply, or the size of a new VM. */
export function firstPlaceOf(
  vm: VmObservation | NewVm,
  snapshot: Snapshot,
  arrivals: readonly Arrival[] = [],
): FirstPlace {
  const { fit, unfit } = startCandidates(vm, snapshot, arrivals);
  const shareLeft = ({ memoryRatio, cpuRatio }: { memoryRatio: number; cpuRatio: number }) => ({
    memoryRatio,
    cpuRatio,
  });
  return {
    best: fit[0]?.host ?? null,
    hosts: fit.map(({ host, ...candidate }) => ({ host, ...shareLeft(candidate) })),
    closed: unfit.map(({ host, check }) => ({ host, why: check.message })),
  };
}

export function startCandidates(
  vm: VmObservation | NewVm,
  snapshot: Snapshot,
  arrivals: readonly Arrival[],
): Candidates {
  const wanted: VmObservation =
    "id" in vm ? { ...vm, host: noHost, cpuUsedRatio: null } : { ...newVm, ...vm, observedAt: snapshot.takenAt };
  return candidatesFor(wanted, snapshot, arrivals);
}

/** Current host of a VM that does not run. It is not a real host, so that all hosts are candidates. */
const noHost: HostName = hostName("-nowhere-");
const newVm = {
  id: vmId("00000000-0000-0000-0000-000000000000"),
  name: "it",
  host: noHost,
  power: "shutoff",
  reason: "other",
  macs: [],
  persistent: false,
  cpuUsedRatio: null,
  memoryInUseMiB: null,
  rxBps: null,
  txBps: null,
  isLastSeen: false,
} as const satisfies Omit<VmObservation, "memoryMiB" | "vcpus" | "observedAt">;
