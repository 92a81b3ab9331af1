/** Snapshots of any size, for tests of code that only reads them. */
import { hostName, vmId } from "@trunkline/model";
import type { HostObservation, Snapshot, VmObservation } from "@trunkline/model";

const at = "2026-03-01T12:00:00.000Z";

function observedHost(name: string): HostObservation {
  return {
    name: hostName(name),
    uri: `qemu+ssh://root@${name}/system`,
    reach: { kind: "up" },
    observedAt: at,
    figures: null,
    maintenance: "no",
  };
}

/** Returns the VM with this number. The VMs are distributed evenly over the hosts. */
export function observedVm(index: number, hosts: number): VmObservation {
  return {
    id: vmId(`6f1d9d1e-1111-4222-8333-${index.toString(16).padStart(12, "0")}`),
    name: `vm-${String(index).padStart(5, "0")}`,
    host: hostName(`h${(index % hosts) + 1}`),
    power: index % 10 === 0 ? "shutoff" : "running",
    reason: "booted",
    memoryMiB: 512 * ((index % 7) + 1),
    macs: [`52:54:00:00:00:${(index % 256).toString(16).padStart(2, "0")}`],
    persistent: true,
    vcpus: 2,
    cpuUsedRatio: index % 5 === 0 ? null : (index % 97) / 97,
    memoryInUseMiB: 256,
    rxBps: 1_000,
    txBps: 2_000,
    observedAt: at,
    isLastSeen: false,
  };
}

export function snapshotOf(hosts: number, vms: number, sequence = 1): Snapshot {
  return {
    version: 1,
    sequence,
    takenAt: at,
    hosts: Array.from({ length: hosts }, (_, index) => observedHost(`h${index + 1}`)),
    vms: Array.from({ length: vms }, (_, index) => observedVm(index, hosts)),
    inventory: { hosts: [], switches: [], links: [], probes: [], services: [] },
    automation: { paused: false },
    rules: [],
  };
}
