import { setMaxListeners } from "node:events";
import type { FabricDevice, FabricPort, Link } from "@trunkline/fabric";
import { messageOf } from "@trunkline/model";
import type { Inventory, SwitchStatus, ManagerReading } from "@trunkline/model";
import { managedReadings } from "@trunkline/ports";
import type { SwitchBridge, VirtualSwitch } from "@trunkline/ports";
import type { InformedWorld, Learned } from "../knowledge/knowledge.ts";
import { foundLinks, physicalDevice } from "./physical-fabric.ts";
import type { PhysicalDevice } from "./physical-fabric.ts";
import { controllerLimits } from "../limits.ts";

export interface FabricReading {
  readonly devices: readonly FabricDevice[];
  readonly found: readonly Link[];
  readonly bridges: ReadonlyMap<string, readonly SwitchBridge[]>;
  readonly silent: ReadonlyMap<string, string>;
  readonly physical: ReadonlyMap<string, PhysicalDevice>;
  /** Earlier readings of the ports that could not be read now, by device. */
  readonly earlierPorts?: ReadonlyMap<string, readonly FabricPort[]>;
  /** The last readings of Proxmox VE and vCenter. */
  readonly managed?: readonly ManagerReading[];
  readonly learned?: Learned;
}

export const emptyReading: FabricReading = {
  devices: [],
  found: [],
  bridges: new Map(),
  silent: new Map(),
  physical: new Map(),
};

export interface ReadOptions {
  /** Hosts that do not answer. Their virtual switches would each cause a timeout. */
  readonly down?: ReadonlySet<string>;
  /** Hosts whose physical switches are read again first. Otherwise their last regular reading counts. */
  readonly freshAt?: readonly string[] | "all";
  /** Only the virtual switches of `hosts` are read. The others keep the result of `reading`. */
  readonly only?: { readonly hosts: ReadonlySet<string>; readonly reading: FabricReading };
}

export async function readFabric(
  world: InformedWorld,
  signal: AbortSignal,
  { down = new Set(), freshAt = [], only }: ReadOptions = {},
): Promise<FabricReading> {
  const kept = new Map([...(only?.reading.bridges ?? [])].filter(([name]) => only?.hosts.has(name) === false));
  const bridges = new Map(kept);
  const silent = new Map<string, string>();
  setMaxListeners(controllerLimits.concurrentQuestions, signal);
  const [statuses] = await Promise.all([
    readPhysical(world, freshAt, signal),
    ...world.virtualSwitches().map(async (device) => {
      if (kept.has(device.name)) return;
      if (down.has(device.name)) {
        silent.set(device.name, `${device.name} does not answer`);
        return;
      }
      try {
        bridges.set(device.name, await device.readBridges(signal));
      } catch (error) {
        silent.set(device.name, messageOf(error));
      }
    }),
  ]);
  const { links } = world.inventory;
  const devices = world.virtualSwitches().map((device): FabricDevice => {
    const read = bridges.get(device.name)?.find((bridge) => bridge.name === device.bridge);
    const ports =
      read?.ports ?? unreadPorts(device, links, silent.get(device.name) ?? `the host has no bridge ${device.bridge}`);
    return { name: device.name, bridge: device.bridge, ovsdb: device.ovsdb, ports };
  });
  for (const { name, state, why } of statuses)
    if (state !== "answers") silent.set(name, why ?? "the switch has not been read yet");
  const physical = new Map(statuses.map((status) => [status.name, physicalDevice(status)]));
  const everything = [...devices, ...physical.values()];
  const ports = new Map(everything.map((device) => [device.name, device.ports.map((port) => port.name)]));
  const known = new Map<string, readonly string[]>(world.inventory.hosts.map(({ name }) => [name, []]));
  for (const [name, own] of ports) known.set(name, own);
  const managed = managedReadings(world);
  for (const { name, network } of managed.flatMap(({ hosts }) => hosts))
    known.set(
      name,
      network.uplinks.map((uplink) => uplink.name),
    );
  const answeredAt = new Map(statuses.map(({ name, readAt }) => [name, readAt ?? undefined]));
  const earlierPorts = new Map(
    // A kept result must not replace a newer one in the record.
    everything
      .filter(({ name }) => !kept.has(name))
      .map((device) => [device.name, world.knowledge.recordPorts(device, answeredAt.get(device.name))]),
  );
  for (const [name, why] of silent) {
    const readAt = world.knowledge.readings.get(name)?.readAt;
    if (readAt !== undefined) silent.set(name, `${why}; last read at ${readAt.replace(/\.\d+Z$/, "Z")}`);
  }
  const found = world.knowledge.recordCables(statuses, foundLinks(statuses, known), known);
  return {
    devices: everything,
    earlierPorts: new Map([...(only?.reading.earlierPorts ?? []), ...earlierPorts]),
    found,
    bridges,
    silent,
    physical,
    managed,
    learned: world.knowledge.learned,
  };
}

/** Omits switches that are also an Open vSwitch of the inventory, which provides more data. */
async function readPhysical(
  world: InformedWorld,
  freshAt: readonly string[] | "all",
  signal: AbortSignal,
): Promise<readonly SwitchStatus[]> {
  const virtual = new Set(world.virtualSwitches().map(({ name }) => name));
  const devices = (world.physicalSwitches?.() ?? []).filter(({ name }) => !virtual.has(name));
  const statuses = await Promise.all(devices.map(async (device) => await device.status(signal)));
  if (freshAt.length === 0 || statuses.length === 0) return statuses;
  const all = [...world.inventory.hosts, ...managedReadings(world).flatMap((reading) => reading.hosts)];
  const hosts = new Set(freshAt === "all" ? all.map(({ name }) => name) : freshAt);
  const links = [...world.inventory.links, ...foundLinks(statuses, new Map([...hosts].map((host) => [host, []])))];
  const near = new Set(
    links.flatMap(({ a, b }) => (hosts.has(a.device) || hosts.has(b.device) ? [a.device, b.device] : [])),
  );
  return await Promise.all(
    devices.map(async (device) => {
      const fresh = near.has(device.name) ? device.refresh?.(signal) : undefined;
      return await (fresh ?? device.status(signal));
    }),
  );
}

function unreadPorts(device: VirtualSwitch, links: Inventory["links"], why: string): readonly FabricPort[] {
  return links
    .flatMap((link) => [link.a, link.b])
    .filter((end) => end.device === device.name)
    .map((end) => ({ name: end.port, vlans: { kind: "unknown", why } }));
}
