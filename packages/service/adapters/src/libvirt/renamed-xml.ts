/** Reads and replaces the networks and images that the XML of a domain or of a snapshot names. */
import {
  attribute,
  buildXml,
  element,
  elementsOf,
  find,
  mapElements,
  parseXml,
  set,
  withAttribute,
} from "@trunkline/libvirt";
import type { XmlElement } from "@trunkline/libvirt";
import { defined, renameOfImage, renamedNic } from "@trunkline/model";
import type { DiskBacking, NamedParts, NicSource, Renames } from "@trunkline/model";

/** Only these elements lead to NICs and images. Others, such as `<metadata>`, may contain anything. */
const containers = new Set(["domainsnapshot", "domain", "inactiveDomain", "devices", "disks", "revertDisks"]);
const layers = new Set(["disk", "backingStore"]);

export function renamedXml(xml: string, renames: Renames | undefined): string {
  if (renames === undefined) return xml;
  const rename = (node: XmlElement): XmlElement => {
    if (node.name === "interface") return withNetwork(node, renames);
    if (containers.has(node.name)) return mapElements(node, rename);
    const image = imageOf(node);
    const found = image && renameOfImage(image, renames);
    if (!layers.has(node.name)) return found === undefined ? node : withAttribute(node, "file", found.path);
    if (found === undefined) return mapElements(node, rename);
    const layer = withImage(node, found.to);
    return found.copy === undefined || node.name !== "disk" ? mapElements(layer, rename) : asCopy(layer, found.copy);
  };
  return buildXml(rename(parseXml(xml)));
}

export function namedPartsOf(xml: string): NamedParts {
  const below = (node: XmlElement): readonly XmlElement[] =>
    containers.has(node.name) || layers.has(node.name) ? [node, ...elementsOf(node).flatMap(below)] : [node];
  const nodes = below(parseXml(xml));
  return {
    nics: nodes.filter(({ name }) => name === "interface").map(networkOf),
    images: nodes.flatMap((node) => imageOf(node) ?? []),
  };
}

function networkOf(nic: XmlElement): NicSource {
  const [bridge, network, portGroup] = ["bridge", "network", "portgroup"].map((name) =>
    attribute(find(nic, "source"), name),
  );
  return defined({ bridge, network, portGroup });
}

function imageOf(node: XmlElement): DiskBacking | undefined {
  const source = node.name === "memory" ? node : layers.has(node.name) ? find(node, "source") : undefined;
  const [file, dev, pool, volume] = ["file", "dev", "pool", "volume"].map((name) => attribute(source, name));
  if (pool !== undefined && volume !== undefined) return { kind: "volume", pool, volume };
  if (file !== undefined) return { kind: "file", path: file };
  return dev === undefined ? undefined : { kind: "block", path: dev };
}

function withNetwork(nic: XmlElement, renames: Renames): XmlElement {
  const before = networkOf(nic);
  const after = renamedNic(before, renames);
  if (after === before) return nic;
  const { bridge, network, portGroup: portgroup, isOpenVSwitch } = after;
  const source = withAttributes(element("source"), { bridge, network, portgroup });
  const moved = set(withAttribute(nic, "type", network === undefined ? "bridge" : "network"), source);
  const port = find(nic, "virtualport");
  if (isOpenVSwitch === true) return set(moved, withAttribute(port ?? element("virtualport"), "type", "openvswitch"));
  return mapElements(moved, (child) =>
    child === port && attribute(port, "type") === "openvswitch" ? undefined : child,
  );
}

/** Keeps the other contents of `<source>`, such as encryption and security labels. */
function withImage(layer: XmlElement, image: DiskBacking): XmlElement {
  const source = withAttributes(find(layer, "source") ?? element("source"), {
    file: image.kind === "file" ? image.path : undefined,
    dev: image.kind === "block" ? image.path : undefined,
    pool: image.kind === "volume" ? image.pool : undefined,
    volume: image.kind === "volume" ? image.volume : undefined,
  });
  return set(withAttribute(layer, "type", image.kind), source);
}

/** Describes a new image that has all data of the disk. */
function asCopy(disk: XmlElement, { format, sliceBytes }: NonNullable<Renames["images"][number]["copy"]>): XmlElement {
  const without = (node: XmlElement, name: string): XmlElement =>
    mapElements(node, (child) => (child.name === name ? undefined : child));
  const whole = without(without(find(disk, "source") ?? element("source"), "slices"), "dataStore");
  const driver = find(disk, "driver") ?? element("driver", { name: "qemu" });
  const source = sliceBytes === undefined ? whole : set(whole, sliceOfSize(sliceBytes));
  // Only qcow2 has a metadata cache.
  const formatted = withAttribute(format === "qcow2" ? driver : without(driver, "metadata_cache"), "type", format);
  return set(set(without(disk, "backingStore"), source), formatted);
}

/** Limits a disk to the beginning of a larger device. */
export const sliceOfSize = (bytes: number): XmlElement =>
  element("slices", {}, [element("slice", { type: "storage", offset: 0, size: bytes })]);

const withAttributes = (node: XmlElement, values: Readonly<Record<string, string | undefined>>): XmlElement =>
  Object.entries(values).reduce((changed, [name, value]) => withAttribute(changed, name, value), node);
