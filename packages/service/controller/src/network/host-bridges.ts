import { pvidOf } from "@trunkline/fabric";
import { known, unknown } from "@trunkline/migration";
import type { HostBridge, HostCable, HostNetworking, HostUplink, Known } from "@trunkline/migration";
import type { HostName, InventoryLink } from "@trunkline/model";
import type { HostLink, NetworkReader, SwitchBridge } from "@trunkline/ports";
import { cardsBelow, subinterfacesOf } from "../discovery/link-stack.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { FabricReading } from "./read-fabric.ts";
import { noShell, uplinksAmong } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";

export interface NetworkingReading extends HostNetworking {
  readonly links: Known<readonly HostLink[]>;
  /** `links`, completed from an earlier reading. Undefined if that reading adds nothing. */
  readonly earlierLinks?: readonly HostLink[] | undefined;
}

/** Hosts are asked while the switches are still being read. */
export type StartedReading = FabricReading | Promise<FabricReading>;

export async function networkingOf(
  world: InformedWorld,
  host: HostName,
  reading: StartedReading,
  signal: AbortSignal,
): Promise<NetworkingReading> {
  const seen = readings.get(reading) ?? new Map<HostName, Promise<NetworkingReading>>();
  readings.set(reading, seen);
  const asked = seen.get(host) ?? readNetworking(world, host, reading, signal);
  seen.set(host, asked);
  return await asked;
}

const readings = new WeakMap<StartedReading, Map<HostName, Promise<NetworkingReading>>>();

async function readNetworking(
  world: InformedWorld,
  host: HostName,
  reading: StartedReading,
  signal: AbortSignal,
): Promise<NetworkingReading> {
  const reader = world.network(host);
  const [networks, links, switched] = await Promise.all([
    tryRead(world.hypervisor(host).networks(signal)),
    reader === undefined ? unknown(noShell) : tryRead(reader.links(signal)),
    switchedBridges(reading, host, reader, signal),
  ]);
  const found = { ...bridgesOf(host, switched, links, world.inventory.links), networks, devices: devicesOf(links) };
  if (links.known && networks.known) world.knowledge.bridges.set(host, found);
  return { ...found, links, earlierLinks: world.knowledge.recordLinks(host, links) };
}

async function switchedBridges(
  reading: StartedReading,
  host: HostName,
  reader: NetworkReader | undefined,
  signal: AbortSignal,
): Promise<Known<readonly SwitchBridge[]>> {
  const { bridges, silent } = await reading;
  const read = bridges.get(host);
  if (read !== undefined) return known(read);
  const why = silent.get(host);
  if (why !== undefined) return unknown(why);
  return reader === undefined
    ? unknown("the inventory contains no virtual switch for the host")
    : await reader.openVSwitchBridges(signal);
}

export function bridgesOf(
  host: string,
  switched: Known<readonly SwitchBridge[]>,
  links: Known<readonly HostLink[]>,
  cables: readonly InventoryLink[],
): Pick<HostNetworking, "bridges" | "unread"> {
  const ends = new Set(cables.flatMap(({ a, b }) => [a, b]).flatMap((end) => (end.device === host ? [end.port] : [])));
  return {
    bridges: [
      ...(switched.known ? switched.value : []).map((bridge) => openVSwitchBridge(bridge, links, ends)),
      ...(links.known ? links.value.filter(({ kind }) => kind === "bridge") : []).map((bridge) =>
        linuxBridge(bridge, links.known ? links.value : []),
      ),
    ],
    unread: {
      ...(switched.known ? {} : { openvswitch: switched.why }),
      ...(links.known ? {} : { linux: links.why }),
    },
  };
}

function linuxBridge({ name, mtu, defaultVlan }: HostLink, links: readonly HostLink[]): HostBridge {
  const ports = links.filter(({ master }) => master === name);
  const uplinks = uplinksAmong(ports).map((port): HostUplink => ({
    ...uplinkOf(port),
    ...(port.portVlans !== undefined && { vlans: port.portVlans }),
    cables: cablesOf(port, links),
    subinterfaces: subinterfacesOf(port, links),
  }));
  const isolatedPorts = ports.flatMap((port) => (port.kind === "tun" && port.isIsolated === true ? port.name : []));
  const bridge = { name, make: "linux", mtu, uplinks, ...(isolatedPorts.length > 0 && { isolatedPorts }) } as const;
  if (defaultVlan === undefined) return bridge;
  const pvids = ports.flatMap(({ name: port, kind, portVlans }) => {
    const pvid = kind === "tun" && portVlans !== undefined ? pvidOf(portVlans) : undefined;
    return pvid === undefined ? [] : [[port, pvid] as const];
  });
  return { ...bridge, defaultVlan, nicVlans: Object.fromEntries(pvids) };
}

const cablesOf = (port: HostLink, links: readonly HostLink[]): readonly HostCable[] =>
  cardsBelow(port, links).map(({ name, isUp, isStandby = false }) => ({ name, isUp, isStandby }));

function openVSwitchBridge(
  { name, mtu: ownMtu, datapathType, ports, interfaces = ports.map((port) => port.name) }: SwitchBridge,
  links: Known<readonly HostLink[]>,
  ends: ReadonlySet<string>,
): HostBridge {
  const devices = links.known ? links.value.filter((link) => interfaces.includes(link.name)) : [];
  const described = devices.filter((device) => ends.has(device.name));
  const found = (described.length === 0 ? uplinksAmong(devices) : described).map(uplinkOf);
  const named: readonly HostUplink[] =
    found.length === 0 ? ports.filter((port) => ends.has(port.name)).map(({ name: port }) => ({ name: port })) : found;
  const uplinks = named.map((uplink): HostUplink => {
    const vlans = ports.find((port) => port.name === uplink.name)?.vlans;
    return vlans === undefined ? uplink : { ...uplink, vlans };
  });
  const mtu = ownMtu ?? (links.known ? links.value.find((link) => link.name === name)?.mtu : undefined);
  return {
    name,
    make: "openvswitch",
    mtu,
    datapathType,
    ...(uplinks.length === 0 ? {} : { uplinks }),
  };
}

const uplinkOf = ({ name, mtu, vlan }: HostLink): HostUplink => ({
  name,
  mtu,
  vlan,
});

const devicesOf = (links: Known<readonly HostLink[]>): HostNetworking["devices"] =>
  links.known ? known(links.value.map(uplinkOf)) : links;
