import { known } from "@trunkline/migration";
import type { ManagedHost } from "@trunkline/model";
import type { HostLink } from "@trunkline/ports";
import { expect, test } from "vitest";
import { nodeEnd } from "./node-end.ts";

const link = (name: string, more: Partial<HostLink> = {}): HostLink => ({
  name,
  mtu: 1500,
  mac: "02:00:00:00:00:01",
  isUp: true,
  isVlanAware: false,
  ...more,
});
const bridge = (name: string, more: Partial<HostLink> = {}): HostLink => link(name, { kind: "bridge", ...more });
const vlan = (lower: string, id: number, master?: string): HostLink =>
  link(`${lower}.${id}`, { kind: "vlan", lower, vlan: id, master });
const trunk = (...trunks: number[]) => ({ portVlans: { kind: "trunk", trunks } }) as const;

const plain = [bridge("vmbr0"), link("eno1", { master: "vmbr0" })];
const aware = (own: number[]) => [
  bridge("vmbr0", { isVlanAware: true, defaultVlan: 1, ...trunk(...own) }),
  link("eno1", { master: "vmbr0", ...trunk(10) }),
];
const container = (master: string): HostLink => link("veth200i0", { kind: "veth", master });
const vnetOnAware = [bridge("net1"), vlan("vmbr0", 10, "net1")];

const cases: readonly [string, string, number | undefined, readonly HostLink[], RegExp][] = [
  ["a VLAN-aware bridge", "vmbr0", 10, aware([]), /^eno1 10 > eno1 10$/],
  ["a VLAN that the uplink lacks", "vmbr0", 20, aware([]), /^missing: no uplink of vmbr0/],
  ["a tag without a guest", "vmbr0", 10, plain, /^eno1 10 > eno1 10$/],
  ["a tag whose VLAN device is free", "vmbr0", 10, [...plain, vlan("eno1", 10)], /^eno1 10 > eno1 10$/],
  [
    "a tag with a guest",
    "vmbr0",
    10,
    [...plain, bridge("vmbr0v10"), vlan("eno1", 10, "vmbr0v10"), container("vmbr0v10")],
    /^eno1.10 {2}> eno1 10$/,
  ],
  [
    "a bridge of a tag that has lost its uplink",
    "vmbr0",
    10,
    [...plain, bridge("vmbr0v10"), link("fwpr200p0", { kind: "veth", master: "vmbr0v10" })],
    /^missing: vmbr0v10 on pve1 has no uplink/,
  ],
  ["a VLAN device in another bridge", "vmbr0", 10, [...plain, vlan("eno1", 10, "vmbr9")], /^missing: .*port of vmbr9/],
  ["a VNet on a VLAN-aware bridge", "net1", undefined, [...aware([10]), ...vnetOnAware], /^eno1 10 > eno1 10$/],
  ["a VNet whose VLAN the bridge keeps", "net1", undefined, [...aware([]), ...vnetOnAware], /^missing: .*VLAN 10/],
  ["a tag inside a VNet", "net1", 5, [...aware([10]), ...vnetOnAware], /^unknown: .*VLAN of its own/],
  [
    "a VNet on another bridge",
    "net1",
    undefined,
    [
      ...plain,
      bridge("net1"),
      link("ln_net1", { kind: "veth", master: "net1", lower: "pr_net1" }),
      link("pr_net1", { kind: "veth", master: "vmbr0v10", lower: "ln_net1" }),
      bridge("vmbr0v10"),
      vlan("eno1", 10, "vmbr0v10"),
    ],
    /^eno1.10 {2}> eno1 10$/,
  ],
  ["a VNet that was not applied", "net1", undefined, plain, /^missing: pve1 has no net1/],
  ["Open vSwitch", "vmbr0", 10, [link("vmbr0", { kind: "openvswitch" })], /^unknown: .*no plain Linux bridge/],
  ["a bridge that is down", "vmbr0", 10, [bridge("vmbr0", { isUp: false }), ...plain.slice(1)], /^missing: .*down/],
];

test.each(cases)("%s", (_, name, tag, links, expected) => {
  const host = { name: "pve1", network: { uplinks: [], networks: [] } } as unknown as ManagedHost;
  const end = nodeEnd({ name, tag }, host, known(links));
  const place = ({ device, tags }: { device: string; tags?: readonly number[] }) => `${device} ${tags?.join() ?? ""}`;
  expect(
    "state" in end ? `${end.state}: ${end.message}` : `${place(end.frame)} > ${end.inlets.map(place).join()}`,
  ).toMatch(expected);
});
