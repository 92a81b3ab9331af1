/** Domain definition for hosts without virt-install(1), with the same relevant elements. */
import type { LabPlan, VmPlan } from "../topology/lab-plan.ts";
import { escape } from "../world/domain-xml.ts";
import type { Emulator } from "../world/emulator.ts";
import { guestOptions } from "./options.ts";
import { bridgeOf, diskOf, INITRAMFS, KERNEL } from "./stored-places.ts";

export function storedDomainXml(plan: LabPlan, vm: VmPlan, { domainType }: Emulator): string {
  return `<domain type="${domainType}">
  <name>${escape(vm.name)}</name>
  <uuid>${vm.uuid}</uuid>
  <memory unit="MiB">${vm.memoryMiB}</memory>
  <vcpu>${vm.vcpus}</vcpu>
  <os>
    <type arch="x86_64" machine="q35">hvm</type>
    <kernel>${KERNEL}</kernel>
    <initrd>${INITRAMFS}</initrd>
    <cmdline>${escape(guestOptions(vm).join(" "))}</cmdline>
  </os>
  <features><acpi/><apic/></features>
  ${domainType === "kvm" ? '<cpu mode="host-model"/>' : ""}
  <clock offset="utc"/>
  <devices>
    <emulator>/usr/bin/qemu-system-x86_64</emulator>
    <disk type="file" device="disk">
      <driver name="qemu" type="qcow2"/>
      <source file="${escape(diskOf(vm))}"/>
      <target dev="vda" bus="virtio"/>
    </disk>
    <interface type="bridge">
      <mac address="${vm.mac}"/>
      <source bridge="${escape(bridgeOf(plan, vm.host, vm))}"/>
      <model type="virtio"/>
    </interface>
    <console type="pty"/>
    <channel type="unix"><target type="virtio" name="org.qemu.guest_agent.0"/></channel>
    <graphics type="vnc" port="-1"/>
    <video><model type="virtio"/></video>
    <memballoon model="virtio"/>
    <rng model="virtio"><backend model="random">/dev/urandom</backend></rng>
  </devices>
</domain>
`;
}
