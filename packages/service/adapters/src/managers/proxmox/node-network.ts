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

type Trunk = Pick<ManagedUplink, "trunks" | "native" | "basis" | "hasOwnVlans">;

/** Free-form lines of the file that can change VLANs or ports. */
export const changesVlans = /\b(?:vlan|vids?|pvid|master|brctl|ovs-vsctl|ovs_extra|untagged)\b/i;

export const bondMaster = /^bond[-_]master ([\w.-]+)$/;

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
    // Every installation has a bridge, but the API does not read the files that /etc/network/interfaces sources.
    unknown: bridges.length === 0 ? `${node} lists no bridge, so its bridges may be in a sourced file` : undefined,
    pendingChanges: hasChanges ? ("included" as const) : undefined,
    uplinks: stack.uplinks().toSorted(byName),
    networks: networks.toSorted(byName),
    migration: migrationOf(answers),
  });
}

class Stack {
  readonly #answers: NodeAnswers;
  readonly #entries: ReadonlyMap<string, NetworkInterface>;
  readonly #trunks = new Map<string, { readonly cable: Cable; readonly bridge: string; readonly trunk: Trunk }>();

  /** VLAN devices that Proxmox VE takes over for tagged NICs. */
  readonly #adopted = new Set<string>();

  constructor(answers: NodeAnswers) {
    this.#answers = answers;
    this.#entries = new Map(answers.interfaces.map((entry) => [entry.iface, entry]));
  }

  linuxBridge(bridge: NetworkInterface): ManagedNetwork {
    const kernel = this.#answers.kernel.find(({ name }) => name === bridge.iface);
    const [configured, present] = [wordsOf(bridge.bridge_ports), this.#portsIn(kernel, bridge)];
    const ports = present.length > 0 ? present : configured;
    const doubt =
      kernel === undefined
        ? this.#doubtAbout(bridge, ports)
        : ports.length > present.length
          ? `${ports.join(", ")} is configured as a port of ${this.#name(bridge)}, but is none`
          : undefined;
    const base = { name: bridge.iface, kind: "linux-bridge", switch: bridge.iface, ...defined({ doubt }) } as const;
    if ([bridge.iface, ...ports].some((name) => this.#entries.get(name)?.["vlan-protocol"] === "802.1ad"))
      return unknownNetwork(base, `${this.#name(bridge)} uses 802.1ad`);
    const [first = "", ...more] = ports;
    const device = this.#vlanDevice(first);
    if (device !== undefined && more.length === 0) return { ...base, ...this.#onVlanDevice(bridge, device) };
    // The kernel's VLANs of a port count, whatever is behind the port.
    const cables = ports.flatMap((port) => this.#cable(port, kernel?.vlan_filtering === true) ?? []);
    if (cables.length < ports.length) return unknownNetwork(base, this.#strangePorts(bridge, ports));
    const isAware = kernel?.vlan_filtering ?? bridge.bridge_vlan_aware === true;
    const isScripted = kernel === undefined && this.#withCommands(bridge, ports) !== undefined;
    for (const cable of cables) {
      const vlans = isAware ? awareTrunk(bridge, cable.entry, kernel) : ({ trunks: "all" } as const);
      const trunk: Trunk = {
        ...(!isScripted && vlans),
        basis: present.length > 0 ? "kernel" : "file",
        ...(cable.entry.bridge_vids !== undefined && { hasOwnVlans: true }),
      };
      this.#trunks.set(cable.entry.iface, { cable, bridge: bridge.iface, trunk });
    }
    return {
      ...base,
      ...pathOf(bridge, cables),
      defaultVlan: isAware ? 1 : networkVlan.untagged,
      ...(!isAware && { traditional: { hostDevices: this.#claimVlanDevices(bridge.iface, ports) } }),
    };
  }

  openVswitch(bridge: NetworkInterface): ManagedNetwork {
    const base = { name: bridge.iface, kind: "open-vswitch", switch: bridge.iface } as const;
    const members = this.#answers.interfaces.filter((entry) => entry.ovs_bridge === bridge.iface);
    const ports = [...new Set([...wordsOf(bridge.ovs_ports), ...members.map(({ iface }) => iface)])].filter(
      (port) => this.#entries.get(port)?.type !== "OVSIntPort",
    );
    const cables = ports.flatMap((port) => this.#cable(port) ?? []);
    if (cables.length < ports.length) return unknownNetwork(base, this.#strangePorts(bridge, ports));
    const isScripted = this.#withCommands(bridge, ports) !== undefined;
    const trunks = cables.map((cable) => ({
      cable,
      ...(isScripted ? { trunk: {}, passesUntagged: true } : openVswitchTrunk(cable.entry)),
    }));
    for (const { cable, trunk } of trunks)
      this.#trunks.set(cable.entry.iface, { cable, bridge: bridge.iface, trunk: { ...trunk, basis: "file" } });
    return {
      ...base,
      ...pathOf(bridge, cables),
      ...(trunks.every(({ passesUntagged }) => passesUntagged) && { defaultVlan: networkVlan.untagged }),
      ...defined({ doubt: this.#doubtAbout(bridge, ports) }),
    };
  }

  /**
   * Call it after all bridges were converted. The state of the links stays unknown: `active` means only
   * "administratively up", and Proxmox VE caches it until the file changes.
   */
  uplinks(): readonly ManagedUplink[] {
    return this.#answers.interfaces.flatMap((entry) => {
      const own = this.#trunks.get(entry.iface);
      const subinterfaces = this.#subinterfacesOf(entry.iface);
      const cable = own?.cable ?? (subinterfaces.length > 0 ? this.#cable(entry.iface) : undefined);
      if (cable === undefined) return [];
      const { trunks, ...trunk }: Trunk = own?.trunk ?? { trunks: [], basis: "file" };
      const all =
        typeof trunks === "object" ? [...new Set([...trunks, ...subinterfaces])].sort((a, b) => a - b) : trunks;
      return [...cable.active, ...cable.standby].map((name): ManagedUplink => {
        const card = this.#entries.get(name);
        return defined({
          name,
          switch: own?.bridge,
          bond: name === entry.iface ? undefined : entry.iface,
          trunks: all,
          ...trunk,
          subinterfaces: subinterfaces.length > 0 ? subinterfaces : undefined,
          mac: macOf(card),
          mtu: entry.mtu ?? card?.mtu,
        });
      });
    });
  }

  #name({ iface }: NetworkInterface): string {
    return `${iface} on ${this.#answers.node}`;
  }

  #strangePorts(bridge: NetworkInterface, ports: readonly string[]): string {
    return `${this.#name(bridge)} has ports that are neither cards nor bonds (${ports.join(", ")})`;
  }

  /** Returns the kernel's ports by their names in the file. Those of guests and VNets are not in the file. */
  #portsIn(kernel: KernelBridge | undefined, bridge: NetworkInterface): readonly string[] {
    const configured = wordsOf(bridge.bridge_ports);
    return (kernel?.ports ?? []).flatMap(({ name }) => {
      if (configured.includes(name) || this.#vlanDevice(name) !== undefined) return [name];
      const entry =
        this.#entries.get(name) ?? this.#answers.interfaces.find(({ altnames }) => altnames?.includes(name) === true);
      return entry?.iface ?? [];
    });
  }

  #withCommands(bridge: NetworkInterface, ports: readonly string[]): NetworkInterface | undefined {
    return [bridge, ...ports.flatMap((port) => this.#entries.get(port) ?? [])].find((entry) =>
      optionsOf(entry).some((line) => changesVlans.test(line) && !/^bridge[-_]pvid \d+$/.test(line)),
    );
  }

  /** For a bridge that the kernel's list lacks. */
  #doubtAbout(bridge: NetworkInterface, ports: readonly string[]): string | undefined {
    if (bridge.active !== true) return `${this.#name(bridge)} is not reported as active`;
    const custom = this.#withCommands(bridge, ports);
    return custom && `${this.#name(custom)} has its own commands for VLANs or ports in /etc/network/interfaces`;
  }

  /** @param takesAnyType false: only cards and bonds are cables. */
  #cable(name: string, takesAnyType = false): Cable | undefined {
    const entry = this.#entries.get(name);
    if (entry === undefined) return undefined;
    // Proxmox VE derives the type from the name, so only the members show that an entry is a bond.
    const members = this.#answers.interfaces.filter((one) =>
      optionsOf(one).some((line) => bondMaster.exec(line)?.[1] === name),
    );
    const cards = [
      ...new Set([...wordsOf(entry.slaves ?? entry.ovs_bonds), ...members.map(({ iface }) => iface)]),
    ].filter((card) => card !== "none");
    if (cards.length === 0)
      return takesAnyType || ["eth", "OVSPort", "bond"].includes(entry.type)
        ? { entry, active: [name], standby: [] }
        : undefined;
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
    const { defaultVlan: _own, traditional: _devices, ...below } = this.linuxBridge(entry);
    return { ...below, name: bridge.iface, vlan, mtu: Math.min(bridge.mtu ?? Infinity, below.mtu ?? ethernetMtu) };
  }

  #vlanDevices(): readonly { readonly name: string; readonly lower: string; readonly vlan: number }[] {
    const named = this.#answers.interfaces.flatMap((entry) => [entry.iface, ...wordsOf(entry.bridge_ports)]);
    const inKernel = this.#answers.kernel.flatMap(({ ports }) => ports.map(({ name }) => name));
    return [...new Set([...named, ...inKernel])].flatMap((name) => {
      const device = this.#vlanDevice(name);
      return device === undefined ? [] : [{ name, ...device }];
    });
  }

  /**
   * For a NIC with tag 10 on a traditional bridge, Proxmox VE puts `eno1.10` into the bridge `vmbr0v10`. Neither that
   * device nor `vmbr0.10` then delivers frames to the node.
   * @returns those of these devices that the node uses.
   */
  #claimVlanDevices(bridge: string, ports: readonly string[]) {
    return this.#vlanDevices().flatMap(({ name, lower, vlan }) => {
      const owner = this.#answers.interfaces.find((entry) => wordsOf(entry.bridge_ports).includes(name));
      const isInOtherBridge = owner !== undefined && owner.iface !== `${bridge}v${vlan}`;
      const isAdopted = ports.includes(lower) && name === `${lower}.${vlan}` && !isInOtherBridge;
      if (isAdopted) this.#adopted.add(name);
      const isUsed = isInOtherBridge || hasAddress(this.#entries.get(name));
      return isUsed && (isAdopted || lower === bridge) ? [{ name, vlan }] : [];
    });
  }

  #subinterfacesOf(cable: string): readonly number[] {
    const own = this.#vlanDevices().filter(({ name, lower }) => lower === cable && !this.#adopted.has(name));
    return [...new Set(own.map(({ vlan }) => vlan))].sort((a, b) => a - b);
  }
}

const hasAddress = (entry: NetworkInterface | undefined): boolean =>
  (entry?.address ?? entry?.address6) !== undefined ||
  [entry?.method, entry?.method6].some((method) => method === "dhcp" || method === "auto");

const pathOf = (bridge: NetworkInterface, cables: readonly Cable[]) => ({
  vlan: networkVlan.all,
  ...uplinksOf(cables),
  mtu: mtuOf(bridge, cables),
  ...defined({ address: cables.length === 0 ? (bridge.cidr ?? bridge.cidr6) : undefined }),
});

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
  // Without a tag, the native VLAN is 0.
  if (mode === "native-untagged" && tagText === undefined) return { trunk: defined({ trunks }), passesUntagged: true };
  if (mode === "trunk")
    return { trunk: defined({ trunks }), passesUntagged: list === undefined || parts.includes("0") };
  if (mode === "access" && tag !== undefined) return { trunk: { trunks: [], native: tag }, passesUntagged: false };
  const isNative = mode === "native-untagged" && tag !== undefined;
  return { trunk: isNative ? defined({ trunks, native: tag }) : {}, passesUntagged: false };
}

/** @returns undefined if the VNet was never applied, or if the node is not in its zone. */
function vnetOf(vnet: Vnet, bridges: readonly ManagedNetwork[], answers: NodeAnswers): ManagedNetwork | undefined {
  const { node, zones, failedZones } = answers;
  const base = { name: vnet.vnet, kind: "vnet", switch: vnet.vnet } as const;
  const zone = zones.find((one) => one.zone === vnet.zone);
  if (vnet.state === "new") return undefined;
  if (zone === undefined) return unknownNetwork(base, `the zone of the VNet ${vnet.vnet} is not listed`);
  if (zone.nodes !== undefined && !wordsOf(zone.nodes).includes(node)) return undefined;
  if (zone.type !== "vlan")
    return unknownNetwork(
      base,
      `${vnet.vnet} is in an SDN zone of the type ${zone.type}, whose paths Trunkline cannot follow`,
    );

  const [below, vlan] = [bridges.find(({ name }) => name === zone.bridge), parseVlan(vnet.tag)];
  if (below?.vlan !== networkVlan.all || below.unknown !== undefined || vlan === undefined)
    return unknownNetwork(
      base,
      below?.unknown ?? `the bridge or tag of the VNet ${vnet.vnet} on ${node} is not understood`,
    );
  const mtu = Math.min(zone.mtu ?? Infinity, below.mtu ?? ethernetMtu);
  const doubt = failedZones.has(zone.zone) ? `the SDN zone ${zone.zone} is not ready on ${node}` : below.doubt;
  return {
    ...base,
    switch: below.switch,
    vlan,
    active: below.active,
    standby: below.standby,
    mtu,
    ...defined({ doubt }),
  };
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
