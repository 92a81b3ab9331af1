/**
 * Converts a node's interfaces into uplinks and networks. Pure.
 *
 * Understood are Linux bridges on cards, bonds or one VLAN device, bridges of Open vSwitch on cards or bonds, and VNets
 * of VLAN zones. The behaviour follows `tap_plug` in PVE/Network.pm of pve-common: on a bridge that is not VLAN-aware, a
 * NIC's tag creates a VLAN device on the uplink, so that uplink carries every VLAN.
 */
import { BlockList, isIP } from "node:net";
import { macText, networkVlan, parseVlan, parseVlans, vlansIn } from "@trunkline/fabric";
import { defined } from "@trunkline/model";
import type { ManagedHostNetwork, ManagedNetwork, ManagedUplink } from "@trunkline/model";
import { wordsOf } from "./answers.ts";
import type { KernelBridge, NetworkInterface, Vnet, Zone } from "./answers.ts";

export interface NodeAnswers {
  readonly node: string;
  /** The file /etc/network/interfaces. */
  readonly interfaces: readonly NetworkInterface[];
  readonly hasChanges: boolean;
  /** Linux bridges as the kernel has them. Empty before version 9.1. */
  readonly kernel: readonly KernelBridge[];
  readonly zones: readonly Zone[];
  readonly vnets: readonly Vnet[];
  /** Zones whose status on the node is not good. */
  readonly failedZones: ReadonlySet<string>;
  /** The subnet for migrations, or the node's address in the cluster. */
  readonly migration: string | undefined;
}

/** A card or bond. */
interface Cable {
  readonly entry: NetworkInterface;
  readonly active: readonly string[];
  readonly standby: readonly string[];
}

type Trunk = Pick<ManagedUplink, "trunks" | "native">;

/** Free-form lines of the file that can change VLANs or ports. */
export const changesVlans = /\b(?:vlan|vids?|pvid|master|brctl|ovs-vsctl|ovs_extra|untagged)\b/i;

export function nodeNetwork(answers: NodeAnswers): ManagedHostNetwork {
  const { node, interfaces, hasChanges } = answers;
  const stack = new Stack(answers);
  const linux = interfaces.filter(({ type }) => type === "bridge");
  const bridges = [
    ...linux.map((bridge) => stack.linuxBridge(bridge)),
    ...interfaces.filter(({ type }) => type === "OVSBridge").map((bridge) => stack.openVswitch(bridge)),
  ];
  const networks = [...bridges, ...answers.vnets.flatMap((vnet) => vnetOf(vnet, bridges, answers) ?? [])];
  const byName = (left: { name: string }, right: { name: string }): number => (left.name < right.name ? -1 : 1);
  return defined({
    unknown: hasChanges ? `the network configuration of ${node} has changes that were not applied` : undefined,
    uplinks: stack.uplinks().toSorted(byName),
    networks: networks.toSorted(byName),
    migration: migrationOf(answers),
  });
}

class Stack {
  readonly #answers: NodeAnswers;
  readonly #entries: ReadonlyMap<string, NetworkInterface>;
  readonly #trunks = new Map<string, { readonly cable: Cable; readonly bridge: string; readonly trunk: Trunk }>();

  constructor(answers: NodeAnswers) {
    this.#answers = answers;
    this.#entries = new Map(answers.interfaces.map((entry) => [entry.iface, entry]));
  }

  linuxBridge(bridge: NetworkInterface): ManagedNetwork {
    const base = { name: bridge.iface, kind: "linux-bridge", switch: bridge.iface } as const;
    const ports = wordsOf(bridge.bridge_ports);
    const kernel = this.#answers.kernel.find(({ name }) => name === bridge.iface);
    const uncertainty = this.#doubtAbout(bridge, ports, kernel);
    if (uncertainty !== undefined) return unknownNetwork(base, uncertainty);
    const [first = "", ...more] = ports;
    const device = this.#vlanDevice(first);
    if (device !== undefined && more.length === 0) return this.#onVlanDevice(bridge, device);
    const cables = ports.flatMap((port) => this.#cable(port) ?? []);
    if (cables.length < ports.length)
      return unknownNetwork(
        base,
        `${this.#name(bridge)} has ports that are neither cards nor bonds (${ports.join(", ")})`,
      );
    const isAware = kernel?.vlan_filtering ?? bridge.bridge_vlan_aware === true;
    for (const cable of cables) {
      const trunk = isAware ? awareTrunk(bridge, cable.entry, kernel) : ({ trunks: "all" } as const);
      this.#trunks.set(cable.entry.iface, { cable, bridge: bridge.iface, trunk });
    }
    const defaultVlan = isAware ? 1 : networkVlan.untagged;
    return { ...base, vlan: networkVlan.all, defaultVlan, ...uplinksOf(cables), mtu: mtuOf(bridge, cables) };
  }

  openVswitch(bridge: NetworkInterface): ManagedNetwork {
    const base = { name: bridge.iface, kind: "open-vswitch", switch: bridge.iface } as const;
    const members = this.#answers.interfaces.filter((entry) => entry.ovs_bridge === bridge.iface);
    const ports = [...new Set([...wordsOf(bridge.ovs_ports), ...members.map(({ iface }) => iface)])].filter(
      (port) => this.#entries.get(port)?.type !== "OVSIntPort",
    );
    const uncertainty = this.#doubtAbout(bridge, ports, undefined);
    if (uncertainty !== undefined) return unknownNetwork(base, uncertainty);
    const cables = ports.flatMap((port) => this.#cable(port) ?? []);
    if (cables.length < ports.length)
      return unknownNetwork(
        base,
        `${this.#name(bridge)} has ports that are neither cards nor bonds (${ports.join(", ")})`,
      );
    const trunks = cables.map((cable) => ({ cable, ...openVswitchTrunk(cable.entry) }));
    for (const { cable, trunk } of trunks) this.#trunks.set(cable.entry.iface, { cable, bridge: bridge.iface, trunk });
    return {
      ...base,
      vlan: networkVlan.all,
      ...(trunks.every(({ passesUntagged }) => passesUntagged) && { defaultVlan: networkVlan.untagged }),
      ...uplinksOf(cables),
      mtu: mtuOf(bridge, cables),
    };
  }

  /** Call it after all bridges were converted. */
  uplinks(): readonly ManagedUplink[] {
    return this.#answers.interfaces.flatMap((entry) => {
      const own = this.#trunks.get(entry.iface);
      const subinterfaces = this.#subinterfacesOf(entry.iface, own?.bridge);
      const cable = own?.cable ?? (subinterfaces.length > 0 ? this.#cable(entry.iface) : undefined);
      if (cable === undefined) return [];
      const { trunks, native } = own?.trunk ?? { trunks: [] };
      const all =
        typeof trunks === "object" ? [...new Set([...trunks, ...subinterfaces])].sort((a, b) => a - b) : trunks;
      return [...cable.active, ...cable.standby].map((name): ManagedUplink => {
        const card = this.#entries.get(name);
        return defined({
          name,
          switch: own?.bridge,
          bond: name === entry.iface ? undefined : entry.iface,
          trunks: all,
          native,
          subinterfaces: subinterfaces.length > 0 ? subinterfaces : undefined,
          mac: macOf(card),
          mtu: entry.mtu ?? card?.mtu,
          isUp: card?.active === true && entry.active !== false ? undefined : false,
        });
      });
    });
  }

  #name({ iface }: NetworkInterface): string {
    return `${iface} on ${this.#answers.node}`;
  }

  #doubtAbout(
    bridge: NetworkInterface,
    ports: readonly string[],
    kernel: KernelBridge | undefined,
  ): string | undefined {
    if (bridge.active !== true) return `${this.#name(bridge)} is not active`;
    const entries = [bridge, ...ports.flatMap((port) => this.#entries.get(port) ?? [])];
    if (entries.some((entry) => entry["vlan-protocol"] === "802.1ad")) return `${this.#name(bridge)} uses 802.1ad`;
    const custom = entries.find((entry) =>
      optionsOf(entry).some((line) => changesVlans.test(line) && !/^bridge[-_]pvid \d+$/.test(line)),
    );
    // The kernel's list includes the effect of such lines.
    if (custom !== undefined && kernel === undefined)
      return `${this.#name(custom)} has its own commands for VLANs or ports in /etc/network/interfaces`;
    const missing = ports.find(
      (port) => kernel !== undefined && kernelPort(kernel, port, this.#entries.get(port)) === undefined,
    );
    return missing === undefined
      ? undefined
      : `${missing} is configured as a port of ${this.#name(bridge)}, but is none`;
  }

  #cable(name: string): Cable | undefined {
    const entry = this.#entries.get(name);
    if (entry?.type === "eth" || entry?.type === "OVSPort") return { entry, active: [name], standby: [] };
    if (entry?.type !== "bond" && entry?.type !== "OVSBond") return undefined;
    const cards = wordsOf(entry.slaves ?? entry.ovs_bonds);
    if (cards.length === 0 || cards.some((card) => this.#entries.get(card)?.type !== "eth")) return undefined;
    // Without a primary card, any card may be the active one.
    const primary = cards.find((card) => entry.bond_mode === "active-backup" && card === entry["bond-primary"]);
    return primary === undefined
      ? { entry, active: cards, standby: [] }
      : { entry, active: [primary], standby: cards.filter((card) => card !== primary) };
  }

  /** ifupdown2 also creates a device such as `eno1.10` that is only named as a port. */
  #vlanDevice(name: string): { readonly lower: string; readonly vlan: number } | undefined {
    const entry = this.#entries.get(name);
    const [, lower = entry?.["vlan-raw-device"], id = entry?.["vlan-id"]] = /^(.+)\.(\d+)$/.exec(name) ?? [];
    const vlan = parseVlan(id);
    return lower === undefined || vlan === undefined ? undefined : { lower, vlan };
  }

  #onVlanDevice(
    bridge: NetworkInterface,
    { lower, vlan }: { readonly lower: string; readonly vlan: number },
  ): ManagedNetwork {
    const base = { name: bridge.iface, kind: "linux-bridge", switch: bridge.iface } as const;
    const cable = this.#cable(lower);
    if (cable !== undefined) return { ...base, vlan, ...uplinksOf([cable]), mtu: mtuOf(bridge, [cable]) };
    const entry = this.#entries.get(lower);
    const isPlain =
      entry?.type === "bridge" && wordsOf(entry.bridge_ports).every((port) => this.#cable(port) !== undefined);
    if (!isPlain) return unknownNetwork(base, `${this.#name(bridge)} is built on ${lower}, which is not understood`);
    const { defaultVlan: _own, ...below } = this.linuxBridge(entry);
    return { ...below, name: bridge.iface, vlan, mtu: Math.min(bridge.mtu ?? Infinity, below.mtu ?? ethernetMtu) };
  }

  /** Tagged NICs of a plain bridge join the bridge `vmbr0v10`, so its VLAN device takes no frames from them. */
  #subinterfacesOf(cable: string, bridge: string | undefined): readonly number[] {
    const named = this.#answers.interfaces.flatMap((entry) => [entry.iface, ...wordsOf(entry.bridge_ports)]);
    const isPlain = this.#trunks.get(cable)?.trunk.trunks === "all";
    const vlans = named.flatMap((name) => {
      const device = this.#vlanDevice(name);
      if (device?.lower !== cable) return [];
      const isShared = isPlain && wordsOf(this.#entries.get(`${bridge}v${device.vlan}`)?.bridge_ports).includes(name);
      return isShared ? [] : [device.vlan];
    });
    return [...new Set(vlans)].sort((a, b) => a - b);
  }
}

const ethernetMtu = 1_500;

const optionsOf = ({ options = [], options6 = [] }: NetworkInterface): readonly string[] => [...options, ...options6];

const unknownNetwork = (base: Pick<ManagedNetwork, "name" | "kind" | "switch">, unknown: string): ManagedNetwork => ({
  ...base,
  vlan: networkVlan.all,
  active: [],
  standby: [],
  unknown,
});

const uplinksOf = (cables: readonly Cable[]): Pick<ManagedNetwork, "active" | "standby"> => ({
  active: cables.flatMap(({ active }) => active),
  standby: cables.flatMap(({ standby }) => standby),
});

function mtuOf(bridge: NetworkInterface, cables: readonly Cable[]): number {
  const sizes = [bridge, ...cables.map(({ entry }) => entry)].flatMap(({ mtu }) => mtu ?? []);
  return sizes.length === 0 ? ethernetMtu : Math.min(...sizes);
}

/** systemd gives each card an alternative name with its address, such as `enx005056b167d8`. */
function macOf(card: NetworkInterface | undefined): string | undefined {
  const name = [card?.iface ?? "", ...(card?.altnames ?? [])].find((one) => /^enx[\da-f]{12}$/.test(one));
  return name === undefined ? undefined : macText(name.slice(3).replaceAll(/(..)(?!$)/g, "$1:"));
}

const kernelPort = ({ ports }: KernelBridge, name: string, entry: NetworkInterface | undefined) =>
  ports.find((port) => port.name === name || entry?.altnames?.includes(port.name) === true);

export function vlanList(text: string): readonly number[] | undefined {
  const bits = parseVlans(text.replaceAll(";", ","));
  return bits === undefined ? undefined : vlansIn(bits);
}

/** A port's own settings replace those of its bridge (ifupdown-addons-interfaces(5)). */
function awareTrunk(bridge: NetworkInterface, port: NetworkInterface, kernel: KernelBridge | undefined): Trunk {
  const seen = kernel && kernelPort(kernel, port.iface, port);
  if (seen?.vlans !== undefined)
    return defined({ trunks: seen.vlans.length === 0 ? [] : vlanList(seen.vlans.join()), native: seen.primary_vlan });
  const access = parseVlan(port["bridge-access"]);
  if (access !== undefined) return { trunks: [], native: access };
  const pvid = [port, bridge].flatMap(optionsOf).find((line) => /^bridge[-_]pvid /.test(line));
  const list = port.bridge_vids ?? bridge.bridge_vids;
  const native = pvid === undefined ? 1 : parseVlan(wordsOf(pvid)[1]);
  return defined({ trunks: list === undefined ? undefined : vlanList(list), native });
}

/** A NIC without a tag is in VLAN 0 of Open vSwitch (ovs-vswitchd.conf.db(5), table Port). */
function openVswitchTrunk(port: NetworkInterface): { readonly trunk: Trunk; readonly passesUntagged: boolean } {
  const option = (name: string): string | undefined =>
    new RegExp(`(?:^|\\s)${name}=(\\S+)`).exec(port.ovs_options ?? "")?.[1]?.replaceAll(/["'[\]]/g, "");
  const tagText = port.ovs_tag ?? option("tag");
  const [tag, list] = [parseVlan(tagText), option("trunks?")];
  const mode = option("vlan[_-]mode") ?? (tagText === undefined ? "trunk" : "access");
  const parts = wordsOf(list);
  const tagged = parts.filter((part) => part !== "0");
  const trunks: Trunk["trunks"] = list === undefined ? "all" : tagged.length === 0 ? [] : vlanList(tagged.join());
  if (mode === "trunk")
    return { trunk: defined({ trunks }), passesUntagged: list === undefined || parts.includes("0") };
  if (mode === "access" && tag !== undefined) return { trunk: { trunks: [], native: tag }, passesUntagged: false };
  const isNative = mode === "native-untagged" && tag !== undefined;
  return { trunk: isNative ? defined({ trunks, native: tag }) : {}, passesUntagged: false };
}

/** @returns undefined if the node is not in the VNet's zone. */
function vnetOf(vnet: Vnet, bridges: readonly ManagedNetwork[], answers: NodeAnswers): ManagedNetwork | undefined {
  const { node, zones, failedZones } = answers;
  const base = { name: vnet.vnet, kind: "vnet", switch: vnet.vnet } as const;
  const zone = zones.find((one) => one.zone === vnet.zone);
  if (vnet.state !== undefined || zone?.state !== undefined)
    return unknownNetwork(base, `the VNet ${vnet.vnet} or its zone has changes that were not applied`);
  if (zone === undefined) return unknownNetwork(base, `the zone of the VNet ${vnet.vnet} is not listed`);
  if (zone.nodes !== undefined && !wordsOf(zone.nodes).includes(node)) return undefined;
  if (zone.type !== "vlan")
    return unknownNetwork(
      base,
      `${vnet.vnet} is in an SDN zone of the type ${zone.type}, whose paths Trunkline cannot follow`,
    );
  if (failedZones.has(zone.zone)) return unknownNetwork(base, `the SDN zone ${zone.zone} is not ready on ${node}`);
  const [below, vlan] = [bridges.find(({ name }) => name === zone.bridge), parseVlan(vnet.tag)];
  if (below?.vlan !== networkVlan.all || below.unknown !== undefined || vlan === undefined)
    return unknownNetwork(
      base,
      below?.unknown ?? `the bridge or tag of the VNet ${vnet.vnet} on ${node} is not understood`,
    );
  const mtu = Math.min(zone.mtu ?? Infinity, below.mtu ?? ethernetMtu);
  return { ...base, switch: below.switch, vlan, active: below.active, standby: below.standby, mtu };
}

function migrationOf({ interfaces, migration }: NodeAnswers): ManagedHostNetwork["migration"] {
  const [first = "", length] = migration?.split("/") ?? [];
  if (isIP(first) === 0) return undefined;
  const [family, bits] = isIP(first) === 6 ? (["ipv6", 128] as const) : (["ipv4", 32] as const);
  const prefix = Number(length ?? bits);
  if (!Number.isInteger(prefix) || prefix < 0 || prefix > bits) return undefined;
  const subnet = new BlockList();
  subnet.addSubnet(first, prefix, family);
  const addressOf = (entry: NetworkInterface): string => (family === "ipv6" ? entry.address6 : entry.address) ?? "";
  const entry = interfaces.find((one) => isIP(addressOf(one)) !== 0 && subnet.check(addressOf(one), family));
  if (entry === undefined) return undefined;
  const isBridge = (name: string | undefined): boolean =>
    interfaces.some(({ iface, type }) => iface === name && (type === "bridge" || type === "OVSBridge"));
  const network = [entry.iface, entry["vlan-raw-device"], entry.ovs_bridge].find(isBridge);
  return defined({ address: addressOf(entry), network, vlan: parseVlan(entry["vlan-id"] ?? entry.ovs_tag) });
}
