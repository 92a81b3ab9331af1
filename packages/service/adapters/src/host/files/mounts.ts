/** Parses the mount tables of Linux, see proc(5). */
import type { ImageMount, SharedMount } from "@trunkline/model";

/** Parses a line of /proc/self/mountinfo. */
export function mountOf(line: string): (ImageMount & { readonly device: string }) | undefined {
  const [, , device = "", root = "/"] = line.split(" ");
  const [type = "", source = "", options = ""] = line.slice(line.indexOf(" - ") + 3).split(" ");
  if (device === "" || type === "") return undefined;
  const share = shareOf(type, unescaped(source), options.split(","), unescaped(root));
  return { device, type, source: unescaped(source), share };
}

function shareOf(type: string, source: string, options: readonly string[], root: string): string | undefined {
  const name = shareNames.get(type);
  // With `noserverino` the client generates the inodes, so they prove nothing (mount.cifs(8)).
  if (name === undefined || options.includes("noserverino")) return undefined;
  const [, server = "", path = ""] = /^\/\/([^/]+)(\/.*)$/.exec(source) ?? /^(.+?):(\/?.*)$/.exec(source) ?? [];
  const folder = path + (root === "/" ? "" : root);
  // GlusterFS clients may use different servers of one volume. Inodes come from random UUIDs, so they identify the file.
  if (type === "fuse.glusterfs") return path === "" ? undefined : `${name} ${folder}`;
  const address = options.find((option) => option.startsWith("addr="))?.slice("addr=".length) ?? server;
  return path === "" || isLoopback.test(address) ? undefined : `${name} ${address}:${folder}`;
}

const shareNames = new Map([
  ["nfs", "NFS"],
  ["nfs4", "NFS"],
  ["cifs", "SMB"],
  ["smb3", "SMB"],
  ["ceph", "CephFS"],
  ["fuse.glusterfs", "GlusterFS"],
]);
const isLoopback = /^(?:127\.|\[?::1\b|localhost)/;

/** Mount tables escape spaces and similar characters in octal. */
const unescaped = (text: string): string =>
  text.replaceAll(/\\([0-7]{3})/g, (_, code: string) => String.fromCodePoint(Number.parseInt(code, 8)));

/** File systems that several hosts can mount at once, as in libvirt's virFileIsSharedFS (virfile.c). */
const sharedTypes =
  /^(nfs4?|smb3?|cifs|ceph|fuse\.(ceph|glusterfs|sshfs|mfs)|glusterfs|gfs2?|ocfs2|afs|gpfs|beegfs|lustre|prl_fs)$/;

/** Parses /proc/self/mounts. */
export const sharedMountsIn = (text: string): readonly SharedMount[] =>
  text.split("\n").flatMap((line) => {
    const [source = "", folder = "", type = ""] = line.split(" ");
    return sharedTypes.test(type) ? [{ folder: unescaped(folder), source: unescaped(source), type }] : [];
  });
