import { reportedPower } from "../host/host.ts";
import type { DiskBacking, HostFacts, HostName, VmDescription, VmId, VmSummary } from "@trunkline/model";
import type { EmulatorOffer, VmImages, VmSurvey } from "@trunkline/ports";
import { noDescriptions } from "../host/descriptions.ts";
import type { Copy, Host } from "../host/host.ts";
import type { DiskRefs, Vm } from "../host/vm.ts";

export function summariesOf(host: Host, label: HostName): readonly VmSummary[] {
  const active = [...host.copies.values()].map((copy) => summaryOf(copy.vm, host, label));
  const stopped = [...host.definitions.values()].filter(({ vm }) => !host.copies.has(vm.id));
  return [...active, ...stopped.map(({ vm }) => summaryOf(vm, host, label))];
}

function summaryOf(vm: Vm, host: Host, label: HostName): VmSummary {
  const copy = host.copies.get(vm.id);
  return {
    id: vm.id,
    name: vm.name,
    host: label,
    manager: vm.manager,
    power: reportedPower(copy),
    reason: copy?.reason ?? host.stopReasonOf(vm.id),
    memoryMiB: vm.memoryMiB,
    macs: vm.nics.map((nic) => nic.mac),
    persistent: host.definitions.has(vm.id),
  };
}

export function surveyOf(host: Host, label: HostName): readonly VmSurvey[] {
  host.settleLoad();
  return summariesOf(host, label).map((summary) => {
    const copy = host.copies.get(summary.id);
    const vm = copy?.vm ?? host.definitions.get(summary.id)?.vm;
    const traffic = copy === undefined ? undefined : Math.round(copy.trafficBytes);
    // Extends the new summary, because a spread with further fields is slow, and every poll surveys every VM.
    return Object.assign(summary, {
      vcpus: vm?.vcpus ?? 1,
      cpuTimeNs: copy === undefined ? undefined : Math.round(copy.cpuTimeNs),
      cpuWaitNs: copy === undefined ? undefined : Math.round(copy.cpuWaitNs),
      memoryInUseMiB: copy === undefined ? undefined : Math.round(copy.vm.memoryInUseBytes / bytesPerMiB),
      rxBytes: traffic,
      txBytes: traffic,
    });
  });
}

export function factsOf(host: Host, label: HostName): HostFacts {
  const { spec } = host;
  return {
    host: label,
    hostname: host.name,
    hostUuid: host.uuid,
    hypervisorVersion: host.qemu,
    libvirtVersion: spec.libvirtVersion ?? { major: 9, minor: 0, patch: 0 },
    memoryMiB: spec.memoryMiB,
    memoryFreeMiB: Math.max(0, spec.memoryMiB - host.memoryHeldMiB),
    arch,
    vms: summariesOf(host, label),
  };
}

export function offerOf({ spec }: Host, wanted: string): EmulatorOffer {
  if (wanted !== arch) return { machines: [], accelerators: [] };
  return { machines: spec.machines ?? [machine, "q35", "pc"], accelerators: ["qemu", "kvm"] };
}

export function describe(host: Host, id: VmId): VmDescription | undefined {
  const copy = host.copies.get(id);
  const vm = copy?.vm ?? host.definitions.get(id)?.vm;
  if (vm === undefined) return undefined;
  const { snapshots, checkpoints } = host.descriptions.get(id) ?? noDescriptions;
  return {
    ...descriptionOf(vm, copy === undefined ? host.storedDisksOf(vm) : liveRefs(copy), copy),
    snapshotCount: snapshots.length,
    ...(checkpoints.length > 0 ? { hasCheckpoints: true } : {}),
  };
}

const liveRefs = ({ disks }: Copy): DiskRefs => new Map([...disks].map(([target, { ref }]) => [target, ref]));

export function descriptionOf(vm: Vm, disks: DiskRefs, copy?: Copy): VmDescription {
  return {
    id: vm.id,
    name: vm.name,
    accelerator: "kvm",
    arch,
    machine,
    emulator,
    memoryMiB: vm.memoryMiB,
    vcpus: vm.vcpus,
    cpuXml: `<cpu mode='custom' match='exact'><model>${vm.cpuModel}</model></cpu>`,
    cpuModel: vm.cpuModel,
    disks: [...disks].map(([target, { kind, path, format, ceph }]) => ({
      target,
      device: "disk",
      backing: ceph ?? { kind: kind === "block" ? kind : "file", path },
      // libvirt reads backing files when it starts the VM.
      ...(copy?.disks.get(target)?.image?.backing === vm.bases.get(target) && vm.bases.has(target)
        ? { backingChain: [{ kind: "file", path: vm.bases.get(target) ?? "" }] }
        : {}),
      format,
      isReadOnly: false,
      ...(vm.sharedDisks.has(target) ? { isShareable: true } : {}),
    })),
    nics: vm.nics.map((nic, at) => {
      const port = copy?.ports[at];
      return { ...nic, isTrunk: nic.vlans.length > 1, kind: "bridge", port };
    }),
    hostDevices: vm.hostDevices,
    hostFiles: [{ role: "emulator", path: emulator }],
    firmwarePath: undefined,
    needs: {
      consoles: [{ kind: "vnc" }],
      hasSerialPort: true,
      hostCpus: [],
      hostNumaNodes: [],
      secrets: [],
      blockJobs: [...(copy?.disks ?? [])].flatMap(([target, live]) => (live.copy === undefined ? [] : [target])),
      blockers: [],
      replaceable: [],
      manager: vm.manager,
    },
    snapshotCount: 0,
    job: copy?.job ?? "none",
    memoryInUseBytes: copy === undefined ? undefined : vm.memoryInUseBytes,
    ramBlockBytes: undefined,
  };
}

export function imagesOf(host: Host, fileName: string): readonly VmImages[] {
  const ids = new Set([...host.definitions.keys(), ...host.copies.keys()]);
  return [...ids].flatMap((id) => {
    const [copy, definition] = [host.copies.get(id), host.definitions.get(id)];
    const live = [...(copy?.disks.values() ?? [])].flatMap((disk) => [disk.ref, ...(disk.copy ? [disk.copy.to] : [])]);
    const backings = new Map<string, DiskBacking>();
    for (const { path, ceph } of [...live, ...(definition?.disks.values() ?? [])])
      backings.set(path, ceph ?? { kind: "file", path });
    for (const path of copy?.vm.bases.values() ?? []) backings.set(path, { kind: "file", path });
    const images = [...backings].flatMap(([path, backing]) => (path.includes(fileName) ? backing : []));
    const name = copy?.vm.name ?? definition?.vm.name ?? "";
    return images.length === 0 ? [] : [{ vm: id, name, images }];
  });
}

export const emulator = "/usr/bin/qemu-system-x86_64";
const arch = "x86_64";
const machine = "pc-q35-8.2";
const bytesPerMiB = 1024 * 1024;
