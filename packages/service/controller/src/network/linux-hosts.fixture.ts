/**
 * Two Linux hosts at one Linux switch, as iproute2 prints them. Each host has an LACP bond in the VLAN-aware `br0`,
 * `eth2.120` in `br120`, and an active-backup bond in the VLAN-aware `br1`.
 */
import type { Fabric } from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import type { Inventory, LearnedMac, SwitchStatus, VmDescription, VmNic } from "@trunkline/model";
import { VirtualClock } from "@trunkline/simulator";
import { shellPorts } from "../../../adapters/src/host/shell-ports.ts";
import type { HostShell } from "../../../adapters/src/shell/host-shell.ts";
import { Knowledge } from "../knowledge/knowledge.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { fabricNow } from "./fabric-now.ts";
import { readFabric } from "./read-fabric.ts";
import { readLinuxHosts } from "./read-hosts.ts";

/** The flags of one VLAN on a bridge port. */
const forms = {
  tagged: [],
  untagged: ["Egress Untagged"],
  pvid: ["PVID"],
  native: ["PVID", "Egress Untagged"],
} as const;
export type Form = keyof typeof forms;
export type PortForms = Readonly<Record<number, Form>>;

export interface Setup {
  /** Replaces the VLANs of ports, by `DEVICE/PORT`. */
  readonly vlans?: Readonly<Record<string, PortForms>>;
  /** Replaces or adds network devices of kvm2. */
  readonly devices?: readonly LinkJson[];
  readonly hasSwitch?: boolean;
  /** Gives no answer: the switch, `ip link` or `bridge vlan`. */
  readonly failing?: "sw" | "link" | "vlan";
  readonly macs?: readonly LearnedMac[];
}

interface LinkJson {
  readonly ifname: string;
  readonly [field: string]: unknown;
}

export const link = (ifname: string, more: object = {}): LinkJson => ({ ifname, mtu: 1500, flags: ["UP"], ...more });
export const vlanDevice = (lower: string, id: number, more: object = {}): LinkJson =>
  link(`${lower}.${id}`, {
    link: lower,
    linkinfo: { info_kind: "vlan", info_data: { protocol: "802.1Q", id } },
    ...more,
  });
export const member = (name: string, master: string, state = "ACTIVE", more: object = {}): LinkJson =>
  link(name, { master, linkinfo: { info_slave_kind: "bond", info_slave_data: { state } }, ...more });
const bridge = (name: string, filtering: number): LinkJson =>
  link(name, { linkinfo: { info_kind: "bridge", info_data: { vlan_filtering: filtering, vlan_default_pvid: 1 } } });
const bond = (name: string, master: string): LinkJson => link(name, { master, linkinfo: { info_kind: "bond" } });

const devices = [
  member("eth0", "bond0"),
  member("eth1", "bond0"),
  bond("bond0", "br0"),
  bridge("br0", 1),
  vlanDevice("br0", 10),
  link("eth2"),
  vlanDevice("eth2", 120, { master: "br120" }),
  bridge("br120", 0),
  member("eth3", "bond1"),
  member("eth4", "bond1", "BACKUP"),
  bond("bond1", "br1"),
  bridge("br1", 1),
];

const hostVlans: Readonly<Record<string, PortForms>> = {
  br0: { 1: "native", 10: "tagged" },
  bond0: { 1: "native", 10: "tagged", 110: "tagged", 200: "tagged" },
  bond1: { 1: "native", 130: "tagged" },
};

const hosts = [hostName("kvm1"), hostName("kvm2")];
const inventory = { hosts: hosts.map((name) => ({ name })), switches: [], links: [] } as unknown as Inventory;

function shellOf(host: string, setup: Setup): HostShell {
  const changed = host === "kvm2" ? (setup.devices ?? []) : [];
  const links = [...new Map([...devices, ...changed].map((one) => [one.ifname, one])).values()];
  const vlans = Object.entries(hostVlans).map(([ifname, usual]) => ({
    ifname,
    vlans: Object.entries(setup.vlans?.[`${host}/${ifname}`] ?? usual).map(([vlan, form]) => ({
      vlan: Number(vlan),
      flags: forms[form],
    })),
  }));
  const run = async (command: readonly string[]) => {
    const answer = command.includes("link") ? links : command.includes("vlan") ? vlans : undefined;
    if (setup.failing !== undefined && command.includes(setup.failing))
      return { status: 1, stdout: "", stderr: "failed" };
    return { status: answer === undefined ? 127 : 0, stdout: JSON.stringify(answer ?? ""), stderr: "" };
  };
  return { run };
}

export function switchOf({ vlans: changed, macs = [], failing }: Setup): SwitchStatus {
  const usual = [1, 2].flatMap((n): readonly (readonly [string, PortForms])[] => [
    [`lag${n}`, { 10: "tagged", 110: "tagged", 200: "tagged" }],
    [`swp${n}2`, { 120: "tagged" }],
    [`swp${n}3`, { 130: "tagged" }],
    [`swp${n}4`, { 130: "tagged" }],
  ]);
  const bridged = usual.map(([name, own]) => ({ name, entries: Object.entries(changed?.[`sw/${name}`] ?? own) }));
  const portsWith = (vlan: string, wanted: readonly Form[]): readonly string[] =>
    bridged
      .filter(({ entries }) => entries.some(([id, form]) => id === vlan && wanted.includes(form)))
      .map(({ name }) => name);
  const cables = [1, 2].flatMap((n) => [0, 1, 2, 3, 4].map((card) => ({ n, card, port: `swp${n}${card}` })));
  const reading = {
    device: { sysObjectId: "", vendorGuess: "Linux" },
    sources: { vlans: "bridge vlan", macs: "bridge fdb" },
    ports: [
      ...bridged.map(({ name, entries }) => {
        const pvid = entries.find(([, form]) => form === "pvid" || form === "native")?.[0];
        return { name, stp: "forwarding", ...(pvid !== undefined && { pvid: Number(pvid) }) };
      }),
      ...cables.filter(({ card }) => card < 2).map(({ n, port }) => ({ name: port, lag: `lag${n}` })),
    ],
    vlans: [...new Set(bridged.flatMap(({ entries }) => entries.map(([id]) => id)))].map((id) => ({
      id: Number(id),
      name: "",
      tagged: portsWith(id, ["tagged", "pvid"]),
      untagged: portsWith(id, ["untagged", "native"]),
    })),
    macs,
    counters: [],
    neighbours: cables.map(({ n, port }) => ({ localPort: port, chassis: "", system: `kvm${n}`, port: "" })),
  };
  const heard = cables.map(({ card }) => ({ ports: [`eth${card}`] }));
  return {
    name: "sw",
    state: failing === "sw" ? "silent" : "answers",
    answer: { chassis: [], reading, heard },
  } as unknown as SwitchStatus;
}

export function worldOf(setup: Setup): InformedWorld {
  return {
    inventory,
    virtualSwitches: () => [],
    physicalSwitches: () => (setup.hasSwitch === false ? [] : [{ name: "sw", status: async () => switchOf(setup) }]),
    ...shellPorts((host) => shellOf(host, setup)),
    hypervisor: () => ({ networks: async () => [] }),
    knowledge: new Knowledge(new VirtualClock()),
  } as unknown as InformedWorld;
}

const vm = (name: string, bridgeName: string, ...vlans: readonly number[]): VmDescription => {
  const nic: VmNic = { mac: name, bridge: bridgeName, vlans, isTrunk: false, kind: "bridge" };
  return { name, memoryMiB: 32, nics: [nic] } as unknown as VmDescription;
};

/** All VMs run on kvm1. */
export async function fabricOf(setup: Setup, world = worldOf(setup), ofNics: Partial<VmNic> = {}): Promise<Fabric> {
  const { signal } = new AbortController();
  const reading = await readFabric(world, signal, { freshAt: hosts });
  return fabricNow({
    document: undefined,
    inventory,
    reading,
    hosts: await readLinuxHosts(world, hosts, reading, signal),
    placements: { get: () => "kvm1" },
    vms: [
      vm("web1", "br0", 110),
      vm("web2", "br0", 110),
      vm("db1", "br120"),
      vm("app1", "br1", 130),
      vm("plain", "br0"),
    ].map((one) => ({ ...one, nics: one.nics.map((nic) => ({ ...nic, ...ofNics })) })),
  });
}
