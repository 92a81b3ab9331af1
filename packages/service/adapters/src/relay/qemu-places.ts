/** Chooses where a QEMU and its end of the relay meet: at Unix sockets, which other users cannot reach, or on loopback. */
import { randomBytes } from "node:crypto";

/** The path of a Unix socket, or a port on loopback. With 0, the relay chooses the port. */
type Place = string | number;

export interface Places {
  readonly memory: Place;
  readonly disks?: Place | undefined;
}

export interface HostFiles {
  readonly isRoot: boolean;
  /** The content of each of `filesToRead`. null: the host has no such file. */
  readonly texts: readonly (string | null)[];
}

export const loopback = "127.0.0.1";
const folder = "/run/libvirt/relay";
/** `sun_path` of unix(7), without its final zero. */
const longestPathBytes = 107;

export const pidFileOf = (vmName: string): string => `/run/libvirt/qemu/${vmName}.pid`;

/** @param vmName absent on the target, which has no process for the VM yet. */
export const filesToRead = (vmName = "driver"): readonly string[] => [pidFileOf(vmName), "/sys/fs/selinux/enforce"];

/** The first file proves that the shell and libvirt see the same /run. SELinux lets QEMU connect to ports, but not to the relay's sockets. */
export const canUseSockets = ({ isRoot, texts: [pid = null, selinux] }: HostFiles): boolean =>
  isRoot && pid !== null && selinux?.trim() !== "1";

export const onLoopback = (hasDisks: boolean): Places => ({ memory: 0, ...(hasDisks && { disks: 0 }) });

/**
 * libvirt's AppArmor profile of each VM allows only this ending (src/security/virt-aa-helper.c). The rest is random, so
 * that nobody can take the name first. A VM whose name does not fit gets ports.
 */
export function atSockets(vmName: string, hasDisks: boolean): Places {
  const path = (): string => `${folder}/${randomBytes(9).toString("base64url")}.tunnelmigrate.dest.${vmName}`;
  const memory = path();
  if (Buffer.byteLength(memory) > longestPathBytes) return onLoopback(hasDisks);
  return { memory, ...(hasDisks && { disks: path() }) };
}

export const uriOf = (place: Place): string =>
  typeof place === "number"
    ? `tcp://${loopback}:${place}`
    : `unix://${place.split("/").map(encodeURIComponent).join("/")}`;

/** A pattern for `ss` without the VM's name, which may contain any character. */
export const socketPattern = (path: string): string => `${path.slice(0, path.indexOf(".tunnelmigrate"))}*`;
