import { hostName } from "@trunkline/model";
import type { HostLink } from "@trunkline/ports";
import { expect, it } from "vitest";
import { bridgeLinksOf } from "./bridge-links.ts";

const kvm1 = hostName("kvm1");
const link = (name: string, change: Partial<HostLink> = {}): HostLink => ({
  name,
  mtu: 1500,
  isUp: true,
  isVlanAware: false,
  ...change,
});

it("reports the Linux bridges whose uplinks have no link, and leaves out bridges without uplinks", () => {
  const links = [
    link("br0", { kind: "bridge" }),
    link("eno1", { master: "br0" }),
    link("br-vm", { kind: "bridge" }),
    link("eno2.30", { kind: "vlan", master: "br-vm", isUp: false }),
    link("vnet0", { kind: "tun", master: "br-vm" }),
    link("virbr0", { kind: "bridge", isUp: false }),
    link("vnet1", { kind: "tun", master: "virbr0" }),
  ];
  expect(bridgeLinksOf(kvm1, links, [], [])).toEqual([
    { name: "br0", hasLink: true, hasVms: false },
    { name: "br-vm", hasLink: false, hasVms: true },
  ]);
});

it("reports an Open vSwitch bridge as lost only if all its uplinks have no link", () => {
  const bridge = { name: "br0", ports: [], interfaces: ["eno1", "eno2", "vnet0"] };
  const read = (...isUp: readonly [boolean, boolean]) =>
    bridgeLinksOf(
      kvm1,
      [link("eno1", { isUp: isUp[0] }), link("eno2", { isUp: isUp[1] }), link("vnet0", { kind: "tun" })],
      [bridge],
      [],
    );
  expect(read(false, true)).toEqual([{ name: "br0", hasLink: true, hasVms: true }]);
  expect(read(false, false)).toEqual([{ name: "br0", hasLink: false, hasVms: true }]);
});
