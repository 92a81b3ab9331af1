/**
 * Checks whether the other hosts have memory for all VMs if the largest hosts fail. Compares sums, so migrations do not
 * change the result. `planFailover` shows whether each single VM finds a host. Pure.
 */
import { countText, memoryText, ordinaryMemoryMiB } from "@trunkline/model";
import type { FailoverReserve, HostName, Snapshot, VmId } from "@trunkline/model";
import { holdsMemory } from "../evacuation/arrival.ts";
import { whyUnavailable } from "../host/availability.ts";

export interface ReserveChange {
  readonly starts?: VmId;
  /** A host that enters maintenance. */
  readonly without?: HostName;
}

/** @param failing number of hosts that may fail. */
export function failoverReserve(snapshot: Snapshot, failing: number, change: ReserveChange = {}): FailoverReserve {
  const open = snapshot.hosts.filter((host) => host.name !== change.without && whyUnavailable(host) === undefined);
  const bySize = open
    .map(({ name, figures }) => ({ name, memoryMiB: figures?.memoryMiB ?? 0 }))
    .toSorted((one, other) => other.memoryMiB - one.memoryMiB || (one.name < other.name ? -1 : 1));
  // A migrating VM is on two hosts. VMs of silent hosts and of hosts in maintenance need room on the others.
  const vms = snapshot.vms.filter((vm) => holdsMemory(vm) || vm.id === change.starts);
  const neededMiB = sum([...new Map(vms.map((vm) => [vm.id, ordinaryMemoryMiB(vm)])).values()]);
  const leftMiB = sum(bySize.slice(failing).map(({ memoryMiB }) => memoryMiB));
  const spareMiB = leftMiB - neededMiB;
  const largest = bySize.slice(0, failing).map(({ name }) => name);
  const fails = largest.length === 1 ? `${largest[0]} fails` : `${countText(largest.length, "host")} fail`;
  const warning = `if ${fails}, not all VMs can restart: they need ${memoryText(neededMiB)}, and the other hosts have ${memoryText(leftMiB)}`;
  return { hosts: failing, spareMiB, warning: spareMiB < 0 && largest.length > 0 ? warning : null };
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
