import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { readReferences } from "./domain-references.ts";
import { parseXml } from "./document.ts";

const inDevices = (devices: string): readonly string[] => inDomain(`<devices>${devices}</devices>`);
const inDomain = (content: string): readonly string[] =>
  readReferences(parseXml(`<domain type="kvm">${content}</domain>`)).map(({ kind, value }) => `${kind} ${value}`);

describe("values that refer to something outside the VM", () => {
  it("are few in a running domain, because libvirt chooses many values on each host", () => {
    const running = readFileSync(new URL("./__golden__/domain-running.xml", import.meta.url), "utf8");
    expect(readReferences(parseXml(running)).map(({ value }) => value)).toEqual([
      "/usr/bin/qemu-system-x86_64",
      "/srv/vms/run-1.qcow2",
      "/srv/vms/base.qcow2",
    ]);
    const generated = `<channel type="unix"><source mode="bind" path="/run/libvirt/qemu/channel/1-v/org.qemu.guest_agent.0"/></channel>
      <interface type="network"><source network="lan" portid="6f1d9d1e-1111-4222-8333-abcdefabcdef" bridge="virbr0"/>
        <target dev="vnet3"/></interface>
      <graphics type="spice" port="5901" tlsPort="5902" autoport="yes" listen="0.0.0.0"><listen type="address" address="0.0.0.0"/></graphics>
      <vsock><cid auto="yes" address="5"/></vsock>`;
    expect(inDevices(generated)).toEqual(["nic lan"]);
  });

  it("do not include the port of a NIC in a bridged libvirt network", () => {
    const source = `<source network="lan" portid="6f1d9d1e-1111-4222-8333-abcdefabcdef" bridge="br0"/>`;
    expect(inDevices(`<interface type="bridge">${source}</interface>`)).toEqual(["nic lan", "nic br0"]);
  });

  it.each([
    ["/var/lib/libvirt/qemu/channel/target/domain-1-v/agent", false],
    ["/var/lib/libvirt/qemu/domain-1-v/agent", false],
    ["/var/lib/libvirt/qemu/v.agent", false],
    ["/var/lib/libvirt/qemu/channels/v.agent", true],
    ["/var/lib/libvirt/qemu/channel/own/v.agent", true],
  ])("include the socket %s: %s", (path, isListed) => {
    const found = inDevices(`<channel type="unix"><source mode="bind" path="${path}"/></channel>`);
    expect(found).toEqual(isListed ? [`created-file ${path}`] : []);
  });

  it("do not include values that only the guest sees", () => {
    const guest = `<os><cmdline>root=/dev/vda1 ip=10.0.0.9</cmdline><boot dev="hd"/></os>
      <sysinfo type="smbios"><system><entry name="uuid">6f1d9d1e-1111-4222-8333-abcdefabcdef</entry></system></sysinfo>
      <seclabel type="dynamic" model="apparmor"><label>libvirt-6f1d9d1e-1111-4222-8333-abcdefabcdef</label></seclabel>
      <devices><controller type="pci" model="pcie-root-port"><target chassis="1" port="0x10"/></controller>
      <disk type="file" device="disk"><target dev="vda"/><serial>6f1d9d1e11114222</serial></disk>
      <interface type="user"><mac address="52:54:00:00:00:01" type="static"/><ip family="ipv4" address="10.0.2.9"/>
        <driver name="vhost"><host csum="off" gso="on"/><guest tso4="off"/></driver><target dev="vnet0"/></interface>
      <channel type="spicevmc"><target type="virtio" name="com.redhat.spice.0"/><address type="virtio-serial" port="2"/></channel>
      <video><model type="virtio" heads="1" primary="yes" device="virtio-vga"/></video>
      <memballoon model="virtio"><address type="pci" domain="0x0000" bus="0x05" slot="0x00" function="0x0"/></memballoon></devices>`;
    expect(inDomain(guest)).toEqual([]);
  });

  it.each(["0.0.0.0", "127.0.0.1", "::", "::1", "localhost"])("%s exists on every host", (address) => {
    expect(inDevices(`<graphics type="vnc" listen="${address}"/>`)).toEqual([]);
    expect(inDevices(`<serial type="tcp"><source mode="bind" host="${address}" service="4555"/></serial>`)).toEqual([
      "tcp-port 4555",
    ]);
  });

  it("belong to another server if QEMU is the client", () => {
    const source = (mode: string) =>
      inDevices(`<serial type="tcp"><source mode="${mode}" host="192.0.2.1" service="4555"/></serial>`);
    expect(source("bind")).toEqual(["listen-address 192.0.2.1", "tcp-port 4555"]);
    expect(source("connect")).toEqual(["other 192.0.2.1", "other 4555"]);
  });

  it("are found in unknown elements", () => {
    const value = "6f1d9d1e-1111-4222-8333-abcdefabcdef";
    expect(inDomain(`<newThing><part key="${value}"/></newThing>`)).toEqual([`other ${value}`]);
    expect(inDevices('<disk type="file"><newSource port="5999" at="2001:db8::1"/></disk>')).toEqual([
      "other 5999",
      "other 2001:db8::1",
    ]);
    expect(inDevices('<teleporter model="virtio"/>')).toEqual(["other <teleporter>"]);
    expect(inDevices('<watchdog model="itco" action="reset"/>')).toEqual([]);
  });

  it("do not include passwords", () => {
    const secret = "hunter2";
    const content = `<commandline><arg value="-object"/><arg value="secret,id=s,data=${secret},file=/srv/key"/></commandline>
      <devices><graphics type="vnc" passwd="${secret}"/>
      <disk type="network"><source protocol="https" name="x"><cookies><cookie name="a">${secret}</cookie></cookies></source></disk></devices>`;
    expect(inDomain(content)).toEqual(["other -object", "other /srv/key", "disk x"]);
  });
});
