import { parseXml } from "./document.ts";
import { readCephPool } from "./domain-disks.ts";
import type { DiskSource } from "./domain-disks.ts";
import { attribute, elementsOf, find, textOf } from "./tree.ts";
import type { XmlElement } from "./tree.ts";
import { integerOf, present, required } from "./values.ts";

export interface PoolDescription {
  readonly name: string;
  /** For example "dir", "netfs", "logical" or "rbd". */
  readonly type: string;
  readonly path?: string;
  /** Only for the type "rbd": the Ceph pool with its monitors and user. */
  readonly ceph?: Extract<DiskSource, { kind: "network" }>;
  readonly capacityBytes: number;
  readonly availableBytes: number;
  /** The free space has wrapped around, as after a thin volume larger than it was created. Both figures are then 0. */
  readonly isSpaceUnknown?: true;
}

export interface VolumeDescription {
  readonly name: string;
  readonly path: string;
  readonly format?: string;
  readonly capacityBytes: number;
  readonly allocatedBytes: number;
  readonly backing?: string;
}

export function parseStoragePool(xml: string): PoolDescription {
  const pool = parseXml(xml);
  const [capacityBytes, availableBytes] = [bytesOf(pool, "capacity"), bytesOf(pool, "available")];
  return {
    name: required(textOf(find(pool, "name")), "name of a <pool>"),
    type: required(attribute(pool, "type"), "type of a <pool>"),
    ...present("path", textOf(find(pool, "target", "path"))),
    ...(attribute(pool, "type") === "rbd" ? { ceph: readCephPool(find(pool, "source")) } : {}),
    ...(Number.isSafeInteger(capacityBytes) && Number.isSafeInteger(availableBytes)
      ? { capacityBytes, availableBytes }
      : { capacityBytes: 0, availableBytes: 0, isSpaceUnknown: true }),
  };
}

export function parseStorageVolume(xml: string): VolumeDescription {
  const volume = parseXml(xml);
  return {
    name: required(textOf(find(volume, "name")), "name of a <volume>"),
    path: required(textOf(find(volume, "target", "path")), "path of a <volume>"),
    ...present("format", attribute(find(volume, "target", "format"), "type")),
    capacityBytes: bytesOf(volume, "capacity"),
    allocatedBytes: bytesOf(volume, "allocation"),
    ...present("backing", textOf(find(volume, "backingStore", "path"))),
  };
}

/** Returns all paths of images in the description of a domain, snapshot or checkpoint. */
export function imagePathsIn(document: string | XmlElement): readonly string[] {
  const element = typeof document === "string" ? parseXml(document) : document;
  const isImage = element.name === "source" || element.name === "memory";
  const paths = isImage ? [attribute(element, "file"), attribute(element, "dev")] : [];
  return [...paths.filter((path) => path !== undefined), ...elementsOf(element).flatMap(imagePathsIn)];
}

/** libvirt writes these sizes in bytes, without exception. They have 64 bits, so the largest ones are rounded. */
function bytesOf(parent: XmlElement, name: string): number {
  const text = textOf(find(parent, name));
  return /^\d{16,20}$/.test(text ?? "") ? Number(text) : (integerOf(text, `The size in <${name}>`) ?? 0);
}
