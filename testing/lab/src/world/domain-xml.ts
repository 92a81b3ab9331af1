import { guestOptions } from "../guest/options.ts";
import type { GuestImage } from "../guest-image/build.ts";
import type { LabPlan, VmPlan } from "../topology/lab-plan.ts";
import type { Emulator } from "./emulator.ts";
import { localDiskPath } from "./local-disks.ts";
import { BRIDGE } from "./open-vswitch.ts";

/**
 * The disk has no host cache, because two hosts open it during a migration. Checksum offload is off, because nothing
 * behind the userspace switch would fill in checksums. Only guests with an agent reboot, so that a guest after a panic
 * stays off.
 */
export function domainXmlOf(plan: LabPlan, vm: VmPlan, emulator: Emulator, image: GuestImage): string {
  const options = ["panic=-1", ...guestOptions(vm)];
  const cpu =
    emulator.domainType === "kvm"
      ? '<cpu mode="host-model"/>'
      : '<cpu mode="custom" match="exact"><model>qemu64</model></cpu>';
  return `<domain type="${emulator.domainType}">
  <name>${escape(vm.name)}</name>
  <uuid>${vm.uuid}</uuid>
  <memory unit="MiB">${vm.memoryMiB}</memory>
  <vcpu>${vm.vcpus}</vcpu>
  <os>
    <type arch="x86_64" machine="q35">hvm</type>
    <kernel>${escape(image.kernel)}</kernel>
    <initrd>${escape(image.initramfs)}</initrd>
    <cmdline>${escape(options.join(" "))}</cmdline>
  </os>
  <features><acpi/></features>
  ${cpu}
  <on_poweroff>destroy</on_poweroff>
  <on_reboot>${vm.agent ? "restart" : "destroy"}</on_reboot>
  <on_crash>destroy</on_crash>
  <devices>
    <emulator>${escape(emulator.path)}</emulator>
    ${vm.disk === "san" ? sanDisk(plan, vm) : localDisk(vm)}
    <interface type="bridge">
      <mac address="${vm.mac}"/>
      <source bridge="${BRIDGE}"/>
      <vlan><tag id="${vm.segment.vlanId}"/></vlan>
      <virtualport type="openvswitch"/>
      <model type="virtio"/>
      <driver>
        <host csum="off" gso="off" tso4="off" tso6="off"/>
        <guest csum="off" tso4="off" tso6="off" ufo="off"/>
      </driver>
    </interface>
    <serial type="pty"><log file="${escape(vm.console)}" append="on"/></serial>
    ${vm.agent ? '<channel type="unix"><target type="virtio" name="org.qemu.guest_agent.0"/></channel>' : ""}
    <controller type="usb" model="none"/>
    <memballoon model="virtio"/>
  </devices>
</domain>
`;
}

const sanDisk = (plan: LabPlan, vm: VmPlan): string => `<disk type="network" device="disk">
      <driver name="qemu" type="raw" cache="none"/>
      <source protocol="iscsi" name="${escape(vm.target?.iqn ?? "")}/1">
        <host name="${plan.san?.address ?? ""}" port="3260"/>
      </source>
      <target dev="vda" bus="virtio"/>
    </disk>`;

/** XML of a local disk. Blocks of zeros take no disk space, neither in the image nor in its copies. */
const localDisk = (vm: VmPlan): string => `<disk type="file" device="disk">
      <driver name="qemu" type="raw" cache="none" discard="unmap" detect_zeroes="unmap"/>
      <source file="${escape(localDiskPath(vm))}"/>
      <target dev="vda" bus="virtio"/>
    </disk>`;

export function escape(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");
}
