/** Predicts the load of links between a host and its network storage during a disk move. */
import { pathFinder } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import type { DiskMoveLink, NetworkLink } from "@trunkline/model";

export interface StorageTraffic {
  readonly host: string;
  /** Addresses of the storage servers of the old and the new image. Undefined: the image is on the host's own disks. */
  readonly servers: { readonly from: string | undefined; readonly to: string | undefined };
  readonly bps: number;
  readonly links: readonly NetworkLink[];
  /** The fabric document describes where storage servers are connected. */
  readonly document: Pick<Fabric, "devices" | "endpoints"> | undefined;
}

export function storageLinks({ host, servers, bps, links, document }: StorageTraffic): readonly DiskMoveLink[] {
  const crossed = (server: string | undefined, isRead: boolean): readonly DiskMoveLink[] => {
    if (server === undefined) return [];
    const device = document && deviceOf(document, server);
    const found = device === undefined ? onlyUplink(host, links) : pathTo(host, device, links);
    return found.map(({ id, link, from }) => {
      const to = link.a.device === from ? link.b.device : link.a.device;
      const ends = isRead ? { from: to, to: from } : { from, to };
      return { link: id, ...ends, bps, capacityBps: link.capacityBps ?? null };
    });
  };
  return [...crossed(servers.from, true), ...crossed(servers.to, false)];
}

type Crossed = readonly { readonly id: string; readonly link: NetworkLink; readonly from: string }[];

function pathTo(host: string, device: string, links: readonly NetworkLink[]): Crossed {
  const hosts = [host, device].map((name) => ({ name: hostName(name), uri: "" }));
  const path = pathFinder({ hosts, links })(host, device);
  return path.kind === "known" ? path.links : [];
}

/** Without a description of the server, only the first link is known, and only if the host has no other. */
function onlyUplink(host: string, links: readonly NetworkLink[]): Crossed {
  const [link, other] = links.filter(({ a, b }) => a.device === host || b.device === host);
  if (link === undefined || other !== undefined) return [];
  const peer = link.a.device === host ? link.b.device : link.a.device;
  return pathTo(host, peer, [link]);
}

function deviceOf({ devices, endpoints }: Pick<Fabric, "devices" | "endpoints">, server: string): string | undefined {
  const isServer = (address: string): boolean => address.split("/", 1)[0] === server;
  const endpoint = endpoints.find(
    ({ name, nics }) => name === server || nics.some(({ addresses }) => addresses.some(isServer)),
  );
  return (
    endpoint?.device ??
    devices.find(
      ({ name, migration, interfaces = [] }) =>
        name === server || migration?.address === server || interfaces.some(({ address }) => isServer(address)),
    )?.name
  );
}
