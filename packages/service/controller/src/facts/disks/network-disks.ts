/** Identifies disks that QEMU opens over the network. A name is no proof if each host resolves it by itself. */
import { unknown } from "@trunkline/migration";
import type { DiskBacking, ImagePlace, NetworkBacking } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { HostFiles } from "@trunkline/ports";

export const isCephImage = (backing: DiskBacking): backing is NetworkBacking & { readonly protocol: "rbd" } =>
  backing.kind === "network" && backing.protocol === "rbd";

/** True if the image names the Ceph pool and one of its monitors. */
export const isInCephPool = (image: NetworkBacking, pool: NetworkBacking | undefined): boolean =>
  pool !== undefined &&
  image.name.startsWith(`${pool.name}/`) &&
  image.hosts.some(({ name }) => pool.hosts.some((monitor) => monitor.name === name));

export const isOwnAddress = (name: string): boolean => /^(?:127\.|\[?::1\]?(?::\d+)?$|localhost|\/|$)/.test(name);

const ownServer: ImagePlace = {
  kind: "unseen",
  why: "the disk's address is local, so each host would connect to its own server",
};

/** @returns undefined if the definition names servers that are the same for every host. */
export async function placeOfNetworkDisk(
  files: HostFiles | undefined,
  backing: NetworkBacking,
  signal: AbortSignal,
): Promise<ImagePlace | undefined> {
  if (backing.hosts.length > 0) return backing.hosts.some(({ name }) => isOwnAddress(name)) ? ownServer : undefined;
  const noServer = "the disk names no server, so the configuration of each host decides which image it is";
  if (backing.protocol !== "rbd") return { kind: "unseen", why: noServer };
  const place = await placeOfCephImage(files, backing, signal);
  return place.kind === "unseen" ? { ...place, why: `${noServer}, and Ceph could not be asked: ${place.why}` } : place;
}

export async function placeOfCephImage(
  files: HostFiles | undefined,
  backing: NetworkBacking,
  signal: AbortSignal,
): Promise<ImagePlace> {
  const image = (await files?.identifyCephImage(backing, signal)) ?? unknown(noShell);
  if (!image.known) return { kind: "unseen", why: image.why };
  if (image.value === null) return { kind: "absent", by: "its Ceph cluster has no such image" };
  const { fsid, imageId, modifiedAt } = image.value;
  return { kind: "network", id: `image ${backing.name} with ID ${imageId} in the Ceph cluster ${fsid}`, modifiedAt };
}

/**
 * Interprets the path of a volume that is not in the host's file system. libvirt writes `ip-PORTAL-iscsi-IQN-lun-N` for
 * iscsi-direct pools and a URI for Gluster pools. For RBD pools it writes only `POOL/NAME`.
 */
export function placeOfNetworkVolume(path: string): ImagePlace {
  const [, server, id] = lunPath.exec(path) ?? /^gluster:\/\/([^/]*)\/(.+)$/.exec(path) ?? [];
  if (server === undefined || id === undefined)
    return { kind: "unseen", why: `the volume's path ${path} names no server` };
  return isOwnAddress(server) ? ownServer : { kind: "network", id, server };
}

const lunPath = /^ip-(.+?)-iscsi-((.+)-lun-(\d+))$/;

export function iscsiUriOfVolume(path: string): string | undefined {
  const [, portal, , target, lun] = lunPath.exec(path) ?? [];
  return portal === undefined ? undefined : `iscsi://${portal}/${target}/${lun}`;
}

/** libvirt writes the name as "iqn…/LUN"; a missing LUN means 0 (formatdomain, "Disks"). */
export function iscsiUriOf({ protocol, name, hosts: [host] }: NetworkBacking): string | undefined {
  if (protocol !== "iscsi" || host === undefined) return undefined;
  const portal = host.port === undefined ? host.name : `${host.name}:${host.port}`;
  return `iscsi://${portal}/${name.includes("/") ? name : `${name}/0`}`;
}

/** QEMU tries the servers of a Gluster volume in turn, which only its JSON syntax can express. */
export function glusterUriOf({ protocol, name, hosts }: NetworkBacking): string | undefined {
  if (protocol !== "gluster" || hosts.length === 0) return undefined;
  const [volume, ...path] = name.split("/");
  const server = hosts.map(({ name: host, port = glusterPort }) =>
    host.startsWith("/") ? { type: "unix", path: host } : { type: "inet", host, port: String(port) },
  );
  return `json:${JSON.stringify({ file: { driver: "gluster", volume, path: path.join("/"), server } })}`;
}

/** Names only the server, without the export. */
export function nbdUriOf(backing: DiskBacking): string | undefined {
  const [server] = backing.kind === "network" && backing.protocol === "nbd" ? backing.hosts : [];
  if (server === undefined) return undefined;
  const { name, port = nbdPort } = server;
  return name.startsWith("/") ? `nbd+unix:${name}` : `nbd://${name.includes(":") ? `[${name}]` : name}:${port}`;
}

const glusterPort = 24_007;
const nbdPort = 10_809;
