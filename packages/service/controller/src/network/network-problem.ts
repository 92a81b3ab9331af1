/** Checks if a host has all its VLANs again after standby or an update: on its own uplinks, and on the switches. */
import { indexFabric, listed, nicState, tagSent } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import type { HostHealth, HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { StartedReading } from "./host-bridges.ts";
import { fabricNow } from "./fabric-now.ts";
import { readFabric } from "./read-fabric.ts";
import { readLinuxHosts } from "./read-hosts.ts";

const limits = {
  /** Maximum number of VLANs to check, because each one requires a search through the network. */
  vlansChecked: 256,
} as const;

export async function vlansOf(world: InformedWorld, host: HostName, signal: AbortSignal): Promise<readonly number[]> {
  return reachedVlans(await fabricAround(world, host, signal), world, host);
}

export function reachedVlans(fabric: Fabric, world: World, host: HostName): readonly number[] {
  const own = ownVlans(fabric, host) ?? new Set();
  return statesOf(fabric, world, host, [...vlansOfOthers(fabric, world, host), ...own])
    .filter(({ vlan, state }) => state === "connected" || (state !== "cut-off" && own.has(vlan)))
    .map(({ vlan }) => vlan);
}

/** Judges the VLANs that other hosts use first, because the number of searches is limited. */
function statesOf(fabric: Fabric, world: World, host: HostName, vlans: readonly number[]) {
  const judged = new Set([...new Set([...vlansOfOthers(fabric, world, host), ...vlans])].slice(0, limits.vlansChecked));
  const stateOf = (vlan: number) => {
    if (!judged.has(vlan)) return "unknown";
    const { state, doubts } = nicState(indexFabric(fabric), { nic: {}, vlan }, host);
    if (state !== "unknown") return state;
    // Only the switch ports show the VLANs of a host that cannot be read.
    if (doubts.every(({ kind }) => kind === "assumed")) return "connected";
    return doubts.some((doubt) => doubt.kind === "path" && doubt.reach.kind === "disconnected") ? "no-path" : state;
  };
  return listed(vlans).map((vlan) => ({ vlan, state: stateOf(vlan) }));
}

function ownVlans(fabric: Fabric, host: HostName): ReadonlySet<number> | undefined {
  const uplinks = uplinkVlans(fabric, host);
  return uplinks && new Set(Object.values(uplinks).flatMap(({ tagged, untagged }) => [...tagged, ...untagged]));
}

/** Returns the VLANs of each card or bond of a host with Linux bridges. Undefined if no such bridge was read. */
export function uplinkVlans(fabric: Fabric, host: HostName): HostHealth["uplinkVlans"] {
  const device = indexFabric(fabric).device(host);
  if (device?.bridges === undefined) return undefined;
  return Object.fromEntries(
    device.ports.flatMap(({ name, lag, vlans, knowledge, vlansInUse = [] }) => {
      if (knowledge !== "observed" || vlans.kind !== "trunk") return [];
      const members =
        vlans.trunks === "all"
          ? vlansInUse
          : listed([...vlans.trunks, ...(vlans.native === undefined ? [] : [vlans.native])]);
      const isTagged = (vlan: number): boolean => tagSent(vlans, vlan) !== 0;
      return [[lag ?? name, { tagged: members.filter(isTagged), untagged: members.filter((vlan) => !isTagged(vlan)) }]];
    }),
  );
}

/** Returns the missing VLANs. Null if none is missing or the switches could not be read. */
export async function networkProblem(
  world: InformedWorld,
  host: HostName,
  vlans: readonly number[],
  signal: AbortSignal,
): Promise<string | null> {
  const missing = vlans.length === 0 ? [] : missingVlans(await fabricAround(world, host, signal), world, host, vlans);
  return missing.length === 0
    ? null
    : `VLAN ${missing.join(", ")} reached ${host} before the standby, but does not reach it now`;
}

export function missingVlans(
  fabric: Fabric,
  world: World,
  host: HostName,
  vlans: readonly number[],
): readonly number[] {
  const own = ownVlans(fabric, host);
  return statesOf(fabric, world, host, vlans)
    .filter(({ vlan, state }) => {
      if (state === "connected" || state === "cut-off") return state === "cut-off";
      return own === undefined ? state === "no-path" : !own.has(vlan);
    })
    .map(({ vlan }) => vlan);
}

/** Ignores the fabric document, which may be older than the host's standby. */
export async function fabricAround(
  world: InformedWorld,
  host: HostName,
  signal: AbortSignal,
  started: StartedReading = readFabric(world, signal),
): Promise<Fabric> {
  const [reading, hosts] = await Promise.all([started, readLinuxHosts(world, [host], started, signal)]);
  return fabricNow({ inventory: world.inventory, document: undefined, reading, hosts, placements: new Map() });
}

/** Returns the VLANs in which other hosts have a VM or a migration interface. */
function vlansOfOthers({ devices, links }: Fabric, { inventory }: World, host: HostName): ReadonlySet<number> {
  const uplinks = new Set(links.flatMap(({ a, b }) => [a, b]).map(({ device, port }) => `${device} ${port}`));
  const used = new Set<number>();
  const add = (vlan: number, device: string): void => {
    if (device !== host && used.size < limits.vlansChecked) used.add(vlan);
  };
  for (const { name, migration } of inventory.hosts) if (migration?.vlan !== undefined) add(migration.vlan, name);
  const hosts = new Set<string>(inventory.hosts.map(({ name }) => name));
  for (const { name, ports } of devices) {
    if (!hosts.has(name)) continue;
    for (const { name: port, vlans } of ports) {
      if (uplinks.has(`${name} ${port}`)) continue;
      if (vlans.kind === "access") add(vlans.tag, name);
      else if (vlans.kind === "trunk" && vlans.trunks !== "all") for (const vlan of vlans.trunks) add(vlan, name);
    }
  }
  return used;
}
