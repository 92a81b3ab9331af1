import { holdsMemory } from "@trunkline/model";
import type { HostName, HostObservation, Snapshot } from "@trunkline/model";

/**
 * Hosts with the oldest QEMU come first, so that VMs of later hosts find a newer QEMU. Among these, the host with the
 * least memory in VMs is the cheapest test of the updates. No VM has to leave a host in standby.
 */
export function updateOrder(
  { hosts, vms }: Snapshot,
  isAsleep: (host: HostName) => boolean = () => false,
): readonly HostName[] {
  const usedMiB = (name: HostName): number =>
    vms.reduce((sum, vm) => sum + (vm.host === name && holdsMemory(vm) ? vm.memoryMiB : 0), 0);
  return hosts
    .filter(({ name, reach }) => reach.kind === "up" || isAsleep(name))
    .map((host) => [versionOf(host), Number(!isAsleep(host.name)), usedMiB(host.name), host.name] as const)
    .toSorted((one, other) => compare(one, other))
    .map(([, , , name]) => name);
}

function versionOf({ figures }: HostObservation): number {
  if (figures === null) return Infinity;
  const { major, minor, patch } = figures.hypervisorVersion;
  return (major * 1_000 + minor) * 1_000 + patch;
}

type Rank = readonly [number, number, number, HostName];

function compare(one: Rank, other: Rank): number {
  const at = one.findIndex((value, index) => value !== other[index]);
  return at < 0 ? 0 : (one[at] ?? 0) < (other[at] ?? 0) ? -1 : 1;
}
