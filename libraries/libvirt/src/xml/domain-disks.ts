import { attribute, find, findAll, textOf } from "./tree.ts";
import type { XmlElement } from "./tree.ts";
import { integerOf, present, required } from "./values.ts";

export interface DomainDisk {
  readonly device: string;
  readonly target: string;
  readonly bus?: string;
  /** The `type` attribute, for example "file", "block", "network", "volume", "dir", "nvme" or "vhostuser". */
  readonly type: string;
  readonly source: DiskSource;
  /** Backing images, nearest first. May be incomplete if the domain is not running. */
  readonly backingChain: readonly DiskSource[];
  readonly format?: string;
  readonly cache?: string;
  readonly readonly: boolean;
  readonly shareable: boolean;
  /** The image or one of its backing images is encrypted. Absent: no. */
  readonly isEncrypted?: true;
  /** Behaviour if the source is missing: "mandatory", "requisite" or "optional". */
  readonly startupPolicy?: string;
  /** Image that a running block job writes to. */
  readonly mirror?: DiskMirror;
}

export interface DiskMirror {
  /** "copy" or "active-commit". */
  readonly job: string;
  readonly source: DiskSource;
  readonly format: string;
  /** The image has all data of the disk, and libvirt has not been told to end the job. */
  readonly isReady: boolean;
}

export type DiskSource =
  | { readonly kind: "none" }
  | { readonly kind: "file"; readonly path: string }
  | { readonly kind: "block"; readonly path: string }
  | {
      readonly kind: "network";
      readonly protocol: string;
      readonly name: string;
      readonly hosts: readonly DiskHost[];
      readonly hasAuth: boolean;
      /** Only for RBD disks. */
      readonly cephClient?: CephClient;
    }
  | { readonly kind: "volume"; readonly pool: string; readonly volume: string }
  | { readonly kind: "other"; readonly type: string };

interface CephClient {
  readonly user?: string;
  readonly secretUuid?: string;
  readonly secretUsage?: string;
  readonly configFile?: string;
}

export interface DiskHost {
  readonly name?: string;
  readonly port?: number;
  readonly transport?: string;
  readonly socket?: string;
}

export function readDisks(devices: XmlElement | undefined): readonly DomainDisk[] {
  return findAll(devices, "disk").map((disk) => {
    const driver = find(disk, "driver");
    const target = find(disk, "target");
    const type = attribute(disk, "type") ?? "file";
    return {
      device: attribute(disk, "device") ?? "disk",
      target: required(attribute(target, "dev"), "target of a <disk>"),
      ...present("bus", attribute(target, "bus")),
      type,
      source: readSource(disk, type),
      backingChain: readBackingChain(disk),
      ...present("format", attribute(driver, "type")),
      ...present("cache", attribute(driver, "cache")),
      readonly: find(disk, "readonly") !== undefined,
      shareable: find(disk, "shareable") !== undefined,
      ...(hasEncryption(disk) ? { isEncrypted: true } : {}),
      ...present("startupPolicy", attribute(find(disk, "source"), "startupPolicy")),
      ...present("mirror", readMirror(find(disk, "mirror"))),
    };
  });
}

function hasEncryption(layer: XmlElement | undefined): boolean {
  if (layer === undefined) return false;
  const encryption = find(layer, "encryption") ?? find(layer, "source", "encryption");
  return encryption !== undefined || hasEncryption(find(layer, "backingStore"));
}

function readMirror(mirror: XmlElement | undefined): DiskMirror | undefined {
  if (mirror === undefined) return undefined;
  return {
    job: attribute(mirror, "job") ?? "copy",
    source: readSource(mirror, attribute(mirror, "type") ?? "file"),
    format: attribute(find(mirror, "format"), "type") ?? "raw",
    isReady: attribute(mirror, "ready") === "yes",
  };
}

function readSource(disk: XmlElement, type: string): DiskSource {
  const source = find(disk, "source");
  if (source === undefined) return { kind: "none" };
  switch (type) {
    case "file":
      return pathSource("file", attribute(source, "file"));
    case "block":
      return pathSource("block", attribute(source, "dev"));
    case "network":
      return {
        kind: "network",
        protocol: required(attribute(source, "protocol"), "protocol of a network disk"),
        // NBD exports may have no name.
        name: attribute(source, "name") ?? "",
        hosts: findAll(source, "host").map(readHost),
        hasAuth: (find(disk, "auth") ?? find(source, "auth")) !== undefined,
        ...present("cephClient", readCephClient(disk, source)),
      };
    case "volume": {
      const pool = attribute(source, "pool");
      const volume = attribute(source, "volume");
      return pool === undefined || volume === undefined ? { kind: "none" } : { kind: "volume", pool, volume };
    }
    default:
      return { kind: "other", type };
  }
}

function readCephClient(disk: XmlElement, source: XmlElement): CephClient | undefined {
  if (attribute(source, "protocol") !== "rbd") return undefined;
  return cephClientOf(find(disk, "auth") ?? find(source, "auth"), source);
}

/** Reads the <source> of an RBD storage pool. The name is that of the Ceph pool. */
export function readCephPool(source: XmlElement | undefined): Extract<DiskSource, { kind: "network" }> {
  const auth = find(source, "auth");
  return {
    kind: "network",
    protocol: "rbd",
    name: textOf(find(source, "name")) ?? "",
    hosts: findAll(source, "host").map(readHost),
    hasAuth: auth !== undefined,
    cephClient: cephClientOf(auth, source),
  };
}

function cephClientOf(auth: XmlElement | undefined, source: XmlElement | undefined): CephClient {
  return {
    ...present("user", attribute(auth, "username")),
    ...present("secretUuid", attribute(find(auth, "secret"), "uuid")),
    ...present("secretUsage", attribute(find(auth, "secret"), "usage")),
    ...present("configFile", attribute(find(source, "config"), "file")),
  };
}

/** The chain ends with an empty <backingStore/>, or where libvirt's information ends. */
function readBackingChain(layer: XmlElement): readonly DiskSource[] {
  const backing = find(layer, "backingStore");
  const type = attribute(backing, "type");
  if (backing === undefined || type === undefined) return [];
  return [readSource(backing, type), ...readBackingChain(backing)];
}

/** Empty removable drives have a <source> without a path if they have a startup policy. */
function pathSource(kind: "file" | "block", path: string | undefined): DiskSource {
  return path === undefined ? { kind: "none" } : { kind, path };
}

function readHost(host: XmlElement): DiskHost {
  return {
    ...present("name", attribute(host, "name")),
    ...present("port", integerOf(attribute(host, "port"), "The port of a disk's <host>")),
    ...present("transport", attribute(host, "transport")),
    ...present("socket", attribute(host, "socket")),
  };
}
