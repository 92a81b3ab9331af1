export interface VmReference {
  readonly owner: string;
  /** Elements and attribute in libvirt's XML: "serial:tcp/source@host". */
  readonly place: string;
  readonly kind: VmReferenceKind;
  readonly value: string;
}

/** What the target needs for the value. migration/src/checks/not-checked.ts names the check for each kind. */
export type VmReferenceKind =
  | HostPathKind
  | "listen-address"
  | "tcp-port"
  | "udp-port"
  | "listen-network"
  | "new-device-name"
  | "secret"
  | "network-filter"
  | "vsock-cid"
  | "shared-memory"
  | "shared-folder"
  | "disk"
  | "nic"
  | "host-device"
  | "not-migratable"
  | "block-job"
  | "other";

export type HostPathKind =
  | "file"
  /** A file that is created if it is missing. Its folder must exist. */
  | "created-file"
  | "folder"
  | "socket"
  | "named-pipe"
  /** A device with an equivalent on every host: a random number generator, a GPU for rendering. */
  | "device"
  /** A device that depends on the connected hardware: a serial or parallel port, a keyboard. */
  | "plugged-device";

export const hostPathKinds: readonly HostPathKind[] = [
  "file",
  "created-file",
  "folder",
  "socket",
  "named-pipe",
  "device",
  "plugged-device",
];

export interface HostPath {
  readonly role: string;
  readonly path: string;
  /** Absent: `file`. */
  readonly kind?: HostPathKind;
}
