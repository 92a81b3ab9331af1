/** The interfaces are model-written after Proxmox's manual and source code.  */
import { expect, test } from "vitest";
import * as answers from "./answers.ts";
import { nodeNetwork } from "./node-network.ts";
import type { NodeAnswers } from "./node-network.ts";

type Entry = Readonly<Record<string, unknown>>;

const cards = ["eno1", "eno2"].map((iface) => ({ iface, type: "eth" }));
const plain = (ports: string, more: Entry = {}): Entry => ({
  iface: "vmbr0",
  type: "bridge",
  bridge_ports: ports,
  ...more,
});
const aware = (ports: string, more: Entry = {}): Entry =>
  plain(ports, { bridge_vlan_aware: 1, bridge_vids: "10 20-21", ...more });

function networkOf(entries: readonly Entry[], more: Partial<NodeAnswers> = {}) {
  const interfaces = answers.interfaces.parse([
    ...new Map<unknown, Entry>(
      [...cards, ...entries].map((entry) => [entry["iface"], { active: 1, ...entry }]),
    ).values(),
  ]);
  return nodeNetwork({
    node: "pve1",
    interfaces,
    hasChanges: false,
    kernel: [],
    zones: [],
    vnets: [],
    failedZones: new Set(),
    migration: undefined,
    ...more,
  });
}

test("a plain bridge carries every VLAN, and a VLAN-aware one its list", () => {
  expect(networkOf([plain("eno1")])).toMatchObject({
    uplinks: [{ name: "eno1", trunks: "all" }],
    networks: [{ vlan: 4095, defaultVlan: 0, active: ["eno1"] }],
  });
  expect(networkOf([aware("eno1")])).toMatchObject({
    uplinks: [{ trunks: [10, 20, 21], native: 1 }],
    networks: [{ defaultVlan: 1 }],
  });
  expect(
    networkOf([aware("eno1", { options: ["bridge-pvid 5"] }), { ...cards[0], bridge_vids: "7" }]).uplinks,
  ).toMatchObject([{ trunks: [7], native: 5 }]);
  expect(networkOf([aware("eno1", { bridge_vids: undefined })]).uplinks[0]?.trunks).toBeUndefined();
});

test("the kernel's VLANs take precedence over the file", () => {
  const kernelWith = (ports: readonly Entry[]) => ({
    kernel: answers.kernelBridges.parse([{ name: "vmbr0", vlan_filtering: 1, ports }]),
  });
  expect(
    networkOf([aware("eno1")], kernelWith([{ name: "eno1", primary_vlan: 1, vlans: ["10"] }])).uplinks,
  ).toMatchObject([{ trunks: [10] }]);
  expect(networkOf([aware("eno1")], kernelWith([])).networks[0]?.doubt).toContain("eno1 is configured as a port");
  expect(networkOf([aware("eno2")], kernelWith([{ name: "eno1" }, { name: "tap100i0" }])).networks).toMatchObject([
    { active: ["eno1"] },
  ]);
});

test("a bond has a standby card only if it names a primary one", () => {
  const bond = (more: Entry) =>
    networkOf([aware("bond0"), { iface: "bond0", type: "bond", slaves: "eno1 eno2", ...more }]);
  expect(bond({ bond_mode: "active-backup" }).networks).toMatchObject([{ active: ["eno1", "eno2"], standby: [] }]);
  expect(bond({ bond_mode: "active-backup", "bond-primary": "eno2" })).toMatchObject({
    uplinks: [{ bond: "bond0" }, { bond: "bond0" }],
    networks: [{ active: ["eno2"], standby: ["eno1"] }],
  });
});

test("a bridge on a VLAN device has that VLAN, which the card's own bridge loses", () => {
  const second = (iface: string) => networkOf([plain("eno1"), { iface, type: "bridge", bridge_ports: "eno1.30" }]);
  expect(second("vmbr30")).toMatchObject({
    uplinks: [{ subinterfaces: [30] }],
    networks: [{}, { name: "vmbr30", vlan: 30, active: ["eno1"] }],
  });
  expect(second("vmbr0v30").uplinks[0]?.subinterfaces).toBeUndefined();
});

test.each<[Entry, Entry, number | undefined]>([
  [{}, { trunks: "all" }, 0],
  [{ ovs_options: "trunks=10,20" }, { trunks: [10, 20] }, undefined],
  [{ ovs_tag: 5 }, { trunks: [], native: 5 }, undefined],
  [{ ovs_tag: 5, ovs_options: "vlan_mode=native-untagged" }, { trunks: "all", native: 5 }, undefined],
  [{ ovs_tag: 5, ovs_options: "vlan_mode=dot1q-tunnel" }, {}, undefined],
])("reads the port %j of Open vSwitch", (port, trunk, defaultVlan) => {
  const { uplinks, networks } = networkOf([
    { iface: "vmbr0", type: "OVSBridge", ovs_ports: "eno1" },
    { iface: "eno1", type: "OVSPort", ...port },
  ]);
  expect([uplinks, networks[0]?.defaultVlan]).toEqual([
    [{ name: "eno1", switch: "vmbr0", basis: "file", ...trunk }],
    defaultVlan,
  ]);
});

test.each<[string, readonly Entry[]]>([
  ["a tunnel", [plain("vxlan5"), { iface: "vxlan5", type: "vxlan" }]],
  ["802.1ad", [aware("eno1", { "vlan-protocol": "802.1ad" })]],
  ["its own commands", [aware("eno1", { options: ["post-up bridge vlan del dev eno1 vid 10"] })]],
  ["no device", [plain("eno1", { active: undefined })]],
  ["two tags", [plain("eno1.5.6")]],
])("a bridge with %s proves nothing", (_, entries) => {
  const { unknown, doubt } = networkOf(entries).networks[0] ?? {};
  expect(unknown ?? doubt).toContain("vmbr0 on pve1");
});

test("only applied VNets of VLAN zones are understood", () => {
  const vnetIn = (zone: Entry, vnet: Entry = {}) =>
    networkOf([aware("eno1")], {
      zones: answers.zones.parse([{ zone: "z", type: "vlan", bridge: "vmbr0", ...zone }]),
      vnets: answers.vnets.parse([{ vnet: "web", zone: "z", tag: 10, ...vnet }]),
    }).networks.find(({ kind }) => kind === "vnet");
  expect(vnetIn({})).toEqual({
    name: "web",
    kind: "vnet",
    switch: "vmbr0",
    vlan: 10,
    active: ["eno1"],
    standby: [],
    mtu: 1500,
  });
  expect(vnetIn({ nodes: "pve2,pve3" })).toBeUndefined();
  expect(vnetIn({ type: "evpn" })?.unknown).toContain("evpn");
  expect(vnetIn({}, { state: "changed", pending: { tag: 20 } })).toEqual(vnetIn({}));
  expect(vnetIn({}, { state: "new" })).toBeUndefined();
});

test("finds the interface in the migration network", () => {
  const device = { iface: "vmbr0.20", type: "vlan", "vlan-raw-device": "vmbr0", "vlan-id": 20, address: "10.0.20.1" };
  expect(networkOf([aware("eno1"), device], { migration: "10.0.20.0/24" }).migration).toEqual({
    address: "10.0.20.1",
    network: "vmbr0",
    vlan: 20,
  });
});
