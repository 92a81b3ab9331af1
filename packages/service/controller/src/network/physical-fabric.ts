/**
 * Converts data from physical switches into ports, VLANs and links of the fabric. Pure. A LAG is a port only if its
 * members are unknown.
 */
import { append, remembered } from "@trunkline/model";
import { bridgePortVlans, deviceNamed, linkId, portNamed, segmentName } from "@trunkline/fabric";
import type { FabricEnd, Link, Platform, Port, PortVlans } from "@trunkline/fabric";
import type { LearnedMacs, PhysicalPort, SwitchAnswer, SwitchReading, SwitchStatus } from "@trunkline/model";

export interface PhysicalDevice {
  readonly name: string;
  readonly platform?: Platform;
  readonly ports: readonly Port[];
  /** VLANs with configured names. Omits default names such as "VLAN0010". */
  readonly vlanNames: ReadonlyMap<number, string>;
}

export function physicalDevice({ name, answer }: SwitchStatus): PhysicalDevice {
  if (answer === null) return { name, ports: [], vlanNames: new Map() };
  const { reading } = answer;
  const platform = platformOf(reading);
  const groups = new Set(reading.ports.flatMap(({ lag }) => lag ?? []));
  const vlansOf = vlanTable(reading);
  const learned = learnedVlans(reading.macs);
  return {
    name,
    ...(platform !== undefined && { platform }),
    vlanNames: new Map(
      reading.vlans.flatMap(({ id, name: text }) => (isMadeUp(text) ? [] : [[id, segmentName(text)]])),
    ),
    ports: reading.ports
      .filter((port) => !groups.has(port.name))
      .map((port): Port => {
        const mtu = mtuOf(port, reading);
        const inUse = learned.get(port.lag ?? port.name) ?? learned.get(port.name);
        return {
          name: port.name,
          vlans: vlansOf(port),
          knowledge: "observed",
          ...(mtu !== undefined && { mtu }),
          ...(port.lag !== undefined && { lag: port.lag }),
          ...(inUse !== undefined && { vlansInUse: [...inUse] }),
          ...(port.admin === "down" && { isEnabled: false }),
          ...(isBlocked(port, reading) && { isBlocked: true }),
        };
      }),
  };
}

/** Cached, because the same MAC table is part of many readings. */
const learnedTables = new WeakMap<LearnedMacs, ReadonlyMap<string, ReadonlySet<number>>>();

/** Returns the VLANs in which the switch has learned addresses, by port. */
function learnedVlans(macs: LearnedMacs): ReadonlyMap<string, ReadonlySet<number>> {
  const known = learnedTables.get(macs);
  if (known !== undefined) return known;
  const table = new Map<string, Set<number>>();
  for (const { port, vlan } of macs)
    if (port !== null && vlan !== null) remembered(table, port, () => new Set()).add(vlan);
  learnedTables.set(macs, table);
  return table;
}

const isMadeUp = (name: string): boolean => name === "" || /^(?:vlan[ _-]?\d+|default(?:[ _-]?vlan)?)$/i.test(name);

function vlanTable({ sources, vlans, ports }: SwitchReading): (port: PhysicalPort) => PortVlans {
  const tagged = new Map<string, number[]>();
  const untagged = new Map<string, number[]>();
  const pvids = new Map(ports.map(({ name, pvid }) => [name, pvid]));
  for (const vlan of vlans) {
    for (const port of vlan.tagged ?? []) append(tagged, port, vlan.id);
    for (const port of vlan.untagged ?? []) append(untagged, port, vlan.id);
    // For inactive VLANs, only the port's PVID shows whether they are untagged.
    for (const port of vlan.idle ?? []) append(pvids.get(port) === vlan.id ? untagged : tagged, port, vlan.id);
  }
  const bridged = new Set(ports.flatMap(({ name, stp }) => (stp === undefined ? [] : [name])));
  const isUnread = vlans.some((vlan) => vlan.tagged === null);
  return ({ name, lag, pvid, vlansUnread }) => {
    if (sources.vlans === null) return { kind: "unknown", why: "the switch does not report its VLANs" };
    if (isUnread || vlansUnread === true)
      return { kind: "unknown", why: "the switch reports its VLANs in an unknown format" };
    // A Linux bridge reports its flags exactly, and a port without any VLAN is still a port of the bridge.
    if (sources.vlans === "bridge vlan" && bridged.has(lag ?? name)) {
      const [own = [], bare = []] = [tagged.get(lag ?? name), untagged.get(lag ?? name)];
      const native = pvids.get(lag ?? name);
      if (native !== undefined && own.length === 0 && bare.length === 1) return { kind: "access", tag: native };
      return bridgePortVlans([...own, ...bare], bare, native);
    }
    // Some switches list VLANs only for the LAG, not for its members.
    const owner = lag !== undefined && (tagged.has(lag) || untagged.has(lag)) ? lag : name;
    const [trunks = [], [native, ...others] = []] = [tagged.get(owner), untagged.get(owner)];
    if (native === undefined && trunks.length === 0)
      return { kind: "unknown", why: "the switch lists the port in no VLAN; it may be a routed port" };
    if (trunks.length === 0 && others.length === 0 && native !== undefined) return { kind: "access", tag: native };
    if (native !== undefined) return { kind: "trunk", trunks: [...trunks, ...others], native };
    return pvid !== undefined && trunks.includes(pvid)
      ? { kind: "trunk", trunks, native: pvid, isNativeTagged: true }
      : { kind: "trunk", trunks };
  };
}

const ciscoNexus = "1.3.6.1.4.1.9.12.3.";

function platformOf({ device }: SwitchReading): Platform | undefined {
  switch (device.vendorGuess) {
    case "Cisco":
      return device.sysObjectId.startsWith(ciscoNexus) ? "nx-os" : "ios";
    case "Arista":
      return "eos";
    case "Juniper":
      return "junos";
    case "Linux":
      return "linux-bridge";
    default:
      return undefined;
  }
}

/**
 * Ignores blocked ports of Cisco switches, which report only the state in VLAN 1 although each VLAN has its own
 * spanning tree.
 */
const isBlocked = ({ oper, stp }: PhysicalPort, { device }: SwitchReading): boolean =>
  oper === "up" && stp === "blocking" && device.vendorGuess !== "Cisco";

const defaultMtu = 1_500;
const ethernetHeader = 14;

/** Junos includes the Ethernet header with one or two tags. NX-OS reports 1500 regardless of its jumbo frame policy. */
function mtuOf({ mtu }: PhysicalPort, { device }: SwitchReading): number | undefined {
  if (mtu === undefined || mtu === 0) return undefined;
  if (device.vendorGuess === "Juniper") return mtu <= defaultMtu + 22 ? defaultMtu : mtu - ethernetHeader;
  return device.sysObjectId.startsWith(ciscoNexus) && mtu === defaultMtu ? undefined : mtu;
}

type KnownPorts = ReadonlyMap<string, readonly string[]>;

/** Omits ports with several neighbours, because the device between them is unknown. */
export function foundLinks(statuses: readonly SwitchStatus[], devices: KnownPorts): readonly Link[] {
  const found = new Map<string, Link>();
  const answers = statuses.flatMap(({ name, answer }) => (answer === null ? [] : [{ name, answer }]));
  const byChassis = new Map(
    answers
      .toReversed()
      .flatMap((one) => one.answer.chassis.flatMap((id) => (id === "" ? [] : [[plainId(id), one] as const]))),
  );
  for (const { name, answer } of answers) {
    const { neighbours, ports } = answer.reading;
    for (const port of ports) {
      const far = neighbours.flatMap((neighbour, at) => {
        if (neighbour.localPort !== port.name) return [];
        return farEnd(byChassis, devices, neighbour, answer.heard[at]?.ports ?? []) ?? [];
      });
      const [end] = far;
      const near = { device: name, port: port.name };
      if (end === undefined || far.some(({ device }) => device !== end.device) || end.device === name) continue;
      const link = { a: near, b: end, ...(port.speedBps !== undefined && { capacityBps: port.speedBps }) };
      if (!found.has(linkId(link))) found.set(linkId(link), link);
    }
  }
  return [...found.values()];
}

type Neighbour = SwitchReading["neighbours"][number];

/**
 * Finds the device and port of a neighbour. The chassis ID comes first, because names such as "Switch" are not unique.
 */
function farEnd(
  byChassis: ReadonlyMap<string, { readonly name: string; readonly answer: SwitchAnswer }>,
  devices: KnownPorts,
  { chassis, system, port }: Neighbour,
  farPorts: readonly string[],
): FabricEnd | undefined {
  const known = byChassis.get(plainId(chassis));
  if (known !== undefined) {
    const end = portByName(known.answer, farPorts, port);
    return end === undefined ? undefined : { device: known.name, port: end };
  }
  const device = deviceNamed(
    [...devices.keys()],
    [system, chassis].filter((name) => name !== ""),
  );
  if (device === undefined) return undefined;
  const end = portNamed(devices.get(device) ?? [], farPorts) ?? farPorts.find((name) => !isMac(name));
  return end === undefined ? undefined : { device, port: end };
}

/** Finds a port by its name, a unique label or its interface index, which Junos sends. */
function portByName(
  { reading: { ports }, portLabels = {} }: SwitchAnswer,
  text: readonly string[],
  number: string,
): string | undefined {
  const names = ports.map(({ name }) => name);
  const exact = text.find((name) => names.includes(name));
  if (exact !== undefined) return exact;
  const ids = new Set(text.map(plainId));
  const [labelled, ...others] = names.filter((name) => portLabels[name]?.some((label) => ids.has(plainId(label))));
  if (labelled !== undefined && others.length === 0) return labelled;
  return portNamed(names, text) ?? ports.find(({ ifIndex }) => String(ifIndex) === number)?.name;
}

/** Normalizes MAC addresses: 0018.ba98.68d4 equals 00:18:ba:98:68:d4. */
export function plainId(id: string): string {
  const digits = id.replaceAll(/[.:-]/g, "").toLowerCase();
  return /^[\da-f]{12}$/.test(digits) ? digits : id.toLowerCase();
}

const isMac = (name: string): boolean => name !== plainId(name) && /^[\da-f]{12}$/.test(plainId(name));
