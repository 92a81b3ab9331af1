/**
 * Result of an import: a valid fabric sorted by name, and notes about everything that was not understood or is unknown.
 */
import { TrunklineError } from "@trunkline/model";
import { linkId } from "../migration-path.ts";
import type { Device, Fabric } from "../fabric.ts";

export interface ImportNote {
  readonly path: string;
  readonly message: string;
}

export interface ImportResult {
  readonly fabric: Fabric;
  readonly notes: readonly ImportNote[];
}

export interface NoteList {
  add(path: string, message: string): void;
  sorted(): readonly ImportNote[];
}

export function noteList(): NoteList {
  const notes = new Map<string, ImportNote>();
  return {
    add: (path, message) => {
      notes.set(`${path}\u0000${message}`, { path, message });
    },
    sorted: () => [...notes].toSorted(byKey).map(([, note]) => note),
  };
}

export function importError(path: string, what: string, hint?: string): TrunklineError {
  const message = path === "" ? `the input ${what}` : `${path} ${what}`;
  return new TrunklineError("fabric.import", message, { details: { path }, hint });
}

export function sortedFabric(fabric: Fabric): Fabric {
  return {
    sites: byName(fabric.sites),
    segments: byName(fabric.segments),
    devices: byName(fabric.devices).map(orderedDevice),
    links: sortedBy(fabric.links, linkId),
    gateways: byName(fabric.gateways).map((gateway) => ({
      ...gateway,
      members: sortedBy(gateway.members, ({ device }) => device),
    })),
    hostRoutes: sortedBy(fabric.hostRoutes, ({ segment }) => segment),
    services: byName(fabric.services),
    endpoints: byName(fabric.endpoints),
    flows: byName(fabric.flows),
    clusters: byName(fabric.clusters).map((cluster) => ({ ...cluster, hosts: cluster.hosts.toSorted() })),
  };
}

function orderedDevice(device: Device): Device {
  const { vlans, interfaces } = device;
  return {
    ...device,
    ports: byName(device.ports),
    ...(vlans === undefined ? {} : { vlans: [...new Set(vlans)].toSorted((a, b) => a - b) }),
    ...(interfaces === undefined
      ? {}
      : { interfaces: sortedBy(interfaces, ({ segment, address }) => `${segment} ${address}`) }),
  };
}

export function sortedBy<T>(items: readonly T[], key: (item: T) => string): readonly T[] {
  return items
    .map((item) => [key(item), item] as const)
    .toSorted(byKey)
    .map(([, item]) => item);
}

function byName<T extends { readonly name: string }>(items: readonly T[]): readonly T[] {
  return sortedBy(items, ({ name }) => name);
}

function byKey(left: readonly [string, unknown], right: readonly [string, unknown]): number {
  return left[0] < right[0] ? -1 : left[0] > right[0] ? 1 : 0;
}
