import type { DomainCpu, DomainDescription, DomainReference, DomainNic } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import type { GuestCpu, VmDescription, VmNic } from "@trunkline/model";
import { diskOf } from "./storage/describe-disks.ts";
import { hostDevicesOf, hostFilesOf, needsOf } from "./describe-needs.ts";
import { variablesPathOf } from "./variables-path.ts";

export type AskedSeparately = Pick<
  VmDescription,
  "snapshotCount" | "hasCheckpoints" | "job" | "memoryInUseBytes" | "ramBlockBytes"
>;

/** Unlike a balloon, a virtio-mem device grows only when an administrator asks for it. */
export const assignedMiBOf = ({ memoryMiB, unpluggedMemoryMiB = 0 }: DomainDescription): number =>
  memoryMiB - unpluggedMemoryMiB;

export function describe(
  domain: DomainDescription,
  references: readonly DomainReference[],
  asked: AskedSeparately,
): VmDescription {
  return {
    id: vmId(domain.uuid),
    name: domain.name,
    accelerator: domain.type,
    arch: domain.arch,
    machine: domain.machine ?? "",
    emulator: domain.emulator ?? "",
    memoryMiB: assignedMiBOf(domain),
    vcpus: domain.maxVcpus,
    ...(domain.vcpus < domain.maxVcpus && { onlineVcpus: domain.vcpus }),
    cpuXml: domain.cpu?.xml,
    cpuModel: domain.cpu?.model ?? domain.cpu?.mode,
    ...(domain.cpu === undefined ? {} : { guestCpu: guestCpuOf(domain.cpu) }),
    disks: domain.disks.map(diskOf),
    nics: domain.nics.map(nicOf),
    hostDevices: hostDevicesOf(domain),
    hostFiles: hostFilesOf(references),
    firmwarePath: domain.loader?.path,
    variablesPath: variablesPathOf(domain),
    needs: needsOf(domain, references),
    ...(isLabGuest(domain) && { isLabGuest: true }),
    ...asked,
  };
}

const isLabGuest = ({ emulator = "", kernelOptions = "" }: DomainDescription): boolean =>
  emulator.endsWith("/trunkline-emulator") || / lab\.buffer=\d+ lab\.rate=/.test(kernelOptions);

const guestCpuOf = ({ mode, threadsPerSocket = 1, features }: DomainCpu): GuestCpu => ({
  mode,
  threadsPerSocket,
  features: features.flatMap(({ name, policy }) => (policy === "disable" || policy === "forbid" ? [] : [name])),
  hiddenFeatures: features.flatMap(({ name, policy }) => (policy === "disable" ? [name] : [])),
});

function nicOf(nic: DomainNic): VmNic {
  return {
    mac: nic.mac.toLowerCase(),
    kind: nic.kind,
    vlans: nic.vlanTags,
    ...(nic.network !== undefined && nic.vlanTags.length > 0 ? { inheritsVlans: false } : {}),
    isTrunk: nic.trunk,
    port: nic.target,
    bridge: nic.bridge,
    network: nic.network,
    portGroup: nic.portGroup,
    device: nic.device,
    ...(nic.virtualPort === "openvswitch" ? { isOpenVSwitch: true } : {}),
    ...(nic.teaming === "transient" ? { hasFailover: true } : {}),
    ...(nic.isolated === "yes" ? { isIsolated: true } : {}),
    ...(nic.linkState === "down" ? { isLinkDown: true } : {}),
    mtu: nic.mtu,
  };
}
