/** Synthetic clusters in the format of the planner's snapshots. All hosts are reachable, and all VMs are running. */
import { hostName, vmId } from "@trunkline/model";
import type { HostName, HostObservation, Snapshot, VmId, VmObservation } from "@trunkline/model";

export interface SyntheticHost {
  readonly threads: number;
  readonly memoryMiB: number;
  /** CPU usage of the host itself, without VMs. */
  readonly ownThreads: number;
}

export interface SyntheticVm {
  /** Absent: the position in the list. */
  readonly index?: number;
  readonly vcpus: number;
  readonly memoryMiB: number;
  readonly threads: number;
  readonly waitingThreads?: number;
  readonly host: number;
}

/** @param takenMs milliseconds since 1970. Hosts are named `host-0000` and VMs `vm-00000` by their index. */
export function snapshotOf(hosts: readonly SyntheticHost[], vms: readonly SyntheticVm[], takenMs: number): Snapshot {
  const takenAt = new Date(takenMs).toISOString();
  const [usedThreads, usedMiB] = [new Float64Array(hosts.length), new Float64Array(hosts.length)];
  for (const { host, threads, memoryMiB } of vms) {
    usedThreads[host] = (usedThreads[host] ?? 0) + threads;
    usedMiB[host] = (usedMiB[host] ?? 0) + memoryMiB;
  }
  return {
    version: 1,
    sequence: 1,
    takenAt,
    hosts: hosts.map((host, index) => observed(host, index, usedThreads[index] ?? 0, usedMiB[index] ?? 0, takenAt)),
    vms: vms.map((vm, index) => running(vm, vm.index ?? index, takenAt)),
    inventory: { hosts: [], switches: [], links: [], probes: [], services: [] },
    automation: { paused: false },
    rules: [],
  };
}

export const indexOfVm = (id: VmId): number => Number.parseInt(id.replaceAll("-", ""), 16);

/** Simulations make thousands of snapshots of the same VMs and hosts. */
function cached<Value>(valueOf: (index: number) => Value): (index: number) => Value {
  const values: Value[] = [];
  return (index) => (values[index] ??= valueOf(index));
}

export const vmNumber = cached((index): VmId => vmId(index.toString(16).padStart(32, "0")));

const vmNameOf = cached((index) => `vm-${String(index).padStart(5, "0")}`);

export const hostNumber = cached((index): HostName => hostName(`host-${String(index).padStart(4, "0")}`));

export const indexOfHost = (name: string): number => Number(name.slice("host-".length));

function observed(
  { threads, memoryMiB, ownThreads }: SyntheticHost,
  index: number,
  usedThreads: number,
  usedMiB: number,
  observedAt: string,
): HostObservation {
  const name = hostNumber(index);
  return {
    name,
    uri: `qemu+tcp://${name}/system`,
    reach: { kind: "up" },
    observedAt,
    figures: {
      hostname: name,
      hostUuid: name,
      arch: "x86_64",
      libvirtVersion: { major: 9, minor: 0, patch: 0 },
      hypervisorVersion: { major: 7, minor: 2, patch: 0 },
      cpuThreads: threads,
      cpuUsedRatio: (usedThreads + ownThreads) / threads,
      memoryMiB,
      memoryFreeMiB: memoryMiB - usedMiB,
    },
    maintenance: "no",
  };
}

function running(
  { vcpus, memoryMiB, threads, waitingThreads = 0, host }: SyntheticVm,
  index: number,
  observedAt: string,
): VmObservation {
  return {
    id: vmNumber(index),
    name: vmNameOf(index),
    host: hostNumber(host),
    power: "running",
    reason: "booted",
    memoryMiB,
    macs: [],
    persistent: true,
    vcpus,
    cpuUsedRatio: threads / vcpus,
    cpuWaitRatio: waitingThreads / vcpus,
    memoryInUseMiB: memoryMiB,
    rxBps: null,
    txBps: null,
    observedAt,
    isLastSeen: false,
  };
}
