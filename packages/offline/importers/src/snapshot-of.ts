/** Makes a snapshot of a cluster, as if Trunkline had observed the hosts and VMs of another system. Pure. */
import { createHash } from "node:crypto";
import { hostName, vmId, noHosts } from "@trunkline/model";
import type { HostObservation, Snapshot, VmId, VmObservation } from "@trunkline/model";
import type { Cluster } from "./clusters.ts";
import { holdsMemory } from "./estate.ts";
import type { EstateHost, EstateVm } from "./estate.ts";

export function snapshotOf({ hosts, vms, rules }: Cluster, takenAt: string): Snapshot {
  const names = new Set(hosts.map(({ name }) => name));
  const placed = vms.filter((vm) => !holdsMemory(vm) || names.has(vm.host));
  const byHost = Map.groupBy(placed.filter(holdsMemory), ({ host }) => host);
  return {
    version: 1,
    sequence: 1,
    takenAt,
    hosts: hosts.map((host) => hostOf(host, byHost.get(host.name) ?? [], takenAt)),
    vms: placed.map((vm) => observationOf(vm, takenAt)),
    inventory: { ...noHosts, hosts: hosts.map(({ name }) => ({ name: hostName(name), uri: "" })) },
    automation: { paused: false },
    rules: rules.map((rule) => ({
      ...rule,
      vms: rule.vms.map((vm) => ({ id: idOf(vm), name: vm.name })),
      hosts: rule.hosts.map((name) => hostName(name)),
      isEnabled: true,
      createdAt: takenAt,
      createdBy: "import",
    })),
  };
}

function hostOf(host: EstateHost, vms: readonly EstateVm[], takenAt: string): HostObservation {
  const { name, threads, memoryMiB, isInMaintenance } = host;
  const usedMiB = vms.reduce((sum, vm) => sum + (vm.memoryInUseMiB ?? 0), 0);
  return {
    name: hostName(name),
    uri: "",
    reach: { kind: "up" },
    observedAt: takenAt,
    figures: {
      hostname: name,
      hostUuid: "",
      arch: "",
      libvirtVersion: unknownVersion,
      hypervisorVersion: unknownVersion,
      cpuThreads: threads,
      // The load of the other hypervisor itself does not matter here. That of the VMs is in their entries.
      cpuUsedRatio: null,
      memoryMiB,
      memoryFreeMiB: Math.max(0, memoryMiB - usedMiB),
    },
    maintenance: isInMaintenance ? "in" : "no",
  };
}

export function observationOf(vm: EstateVm, takenAt: string): VmObservation {
  const { name, host, power, vcpus, memoryMiB, memoryInUseMiB, cpuUsedRatio } = vm;
  return {
    id: idOf(vm),
    name,
    host: hostName(host),
    power,
    reason: "other",
    memoryMiB,
    macs: [],
    persistent: true,
    vcpus,
    cpuUsedRatio: power === "running" ? cpuUsedRatio : null,
    memoryInUseMiB: holdsMemory(vm) ? memoryInUseMiB : null,
    rxBps: null,
    txBps: null,
    observedAt: takenAt,
    isLastSeen: false,
  };
}

export function idOf({ key }: Pick<EstateVm, "key">): VmId {
  return vmId(
    /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i.test(key) ? key : createHash("md5").update(key).digest("hex"),
  );
}

const unknownVersion = { major: 0, minor: 0, patch: 0 };
