import { describe, expect, it } from "vitest";
import { domainSettings } from "./domain-settings.ts";

/** A stored definition in the format of libvirt 9.0. */
const older = `<domain type='kvm'>
  <name>web1</name><uuid>6f1d9d1e-1111-4222-8333-abcdefabcdef</uuid><title>Shop</title>
  <memory unit='KiB'>2097152</memory><currentMemory unit='KiB'>1048576</currentMemory>
  <vcpu placement='static' current='1'>2</vcpu>
  <cputune><vcpupin vcpu='0' cpuset='1'/></cputune>
  <os><type arch='x86_64' machine='pc-q35-7.2'>hvm</type><boot dev='hd'/><boot dev='cdrom'/></os>
  <cpu mode='custom' match='exact' check='none'><model fallback='forbid'>qemu64</model></cpu>
  <devices>
    <disk type='file' device='disk'><driver name='qemu' type='qcow2'/><source file='/srv/vms/web1.qcow2'/><target dev='vda' bus='virtio'/></disk>
    <disk type='file' device='cdrom'><target dev='sda' bus='sata'/><readonly/></disk>
    <disk type='network' device='disk'><source protocol='rbd' name='vms/web1'><host name='mon1' port='6789'/></source><target dev='vdb'/></disk>
    <interface type='bridge'><mac address='52:54:00:AA:00:01'/><source bridge='br-vm'/><model type='virtio'/></interface>
    <interface type='network'><mac address='52:54:00:aa:00:02'/><source network='lan' portgroup='vlan30'/></interface>
  </devices>
</domain>`;

/** The same definition in the format of a newer version: other units and order, additional devices and addresses. */
const newer = older
  .replace("<memory unit='KiB'>2097152", "<memory unit='GiB'>2")
  .replace("<model type='virtio'/>", "<model type='virtio'/><address type='pci' bus='0x01'/>")
  .replace("check='none'", "check='partial'")
  .replace("</devices>", "<audio id='1' type='none'/><watchdog model='itco' action='reset'/></devices>");

describe("the settings of a domain", () => {
  it("have names and values", () => {
    expect(domainSettings(older)).toEqual({
      title: "Shop",
      memory: "2048 MiB",
      currentMemory: "1024 MiB",
      vcpu: "2",
      "vcpu current": "1",
      cputune: expect.stringMatching(/^<cputune>\s*<vcpupin vcpu="0" cpuset="1"\/>\s*<\/cputune>$/) as string,
      "cpu mode": "custom",
      "cpu model": "qemu64",
      boot: "hd, cdrom",
      "disk vda": "/srv/vms/web1.qcow2",
      "cdrom sda": "none",
      "disk vdb": "rbd vms/web1 mon1 6789",
      "interface 52:54:00:aa:00:01": "br-vm",
      "interface 52:54:00:aa:00:02": "lan vlan30",
    });
  });

  it("do not depend on the format of the libvirt version", () => {
    expect(domainSettings(newer)).toEqual(domainSettings(older));
  });
});
