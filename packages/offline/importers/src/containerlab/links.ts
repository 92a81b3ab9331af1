/**
 * Reads containerlab links in all notations: a pair of `node:interface`, the extended form with a type, and the form of
 * topology-data.json. Ends that are not nodes of the topology (the lab host, its management network, a macvlan parent,
 * a VXLAN peer) are external.
 */
import { importError } from "@trunkline/fabric";
import { at, isAbsent, isMapping, itemsOf, maybeNumber, maybeText, textOf } from "../source.ts";
import type { Source } from "../source.ts";

export interface LabEnd {
  readonly path: string;
  readonly node: string;
  readonly port: string;
  readonly isExternal: boolean;
}

export interface LabLink {
  readonly path: string;
  /** A dummy interface has only one end. */
  readonly ends: readonly LabEnd[];
  readonly mtu: number | undefined;
  readonly unknownType?: string;
}

/** Names that containerlab accepts instead of a node. They mean an external end, such as the lab host. */
const specialNames: ReadonlySet<string> = new Set(["host", "mgmt-net", "macvlan"]);

const innerTypes: ReadonlySet<string> = new Set(["brief", "veth", "veth-stitch"]);

/** Link types with one node and an external end. */
const outsideTypes: ReadonlySet<string> = new Set(["host", "mgmt-net", "macvlan", "vxlan", "vxlan-stitch"]);

export function readLink(link: Source): LabLink {
  const type = maybeText(at(link, "type"))?.trim().toLowerCase() ?? "brief";
  const mtu = maybeNumber(at(link, "mtu"));
  const { path } = link;
  if (!isAbsent(at(link, "a"))) return { path, ends: exportedEnds(link), mtu };
  const endpoints = at(link, "endpoints");
  if (isMapping(endpoints)) return { path, ends: exportedEnds(endpoints), mtu };
  if (innerTypes.has(type) || !isAbsent(endpoints)) {
    const ends = itemsOf(endpoints).map((end) => (isMapping(end) ? readEnd(end) : briefEnd(end)));
    if (ends.length !== 2) throw importError(endpoints.path, `has ${ends.length} ends instead of two`);
    return {
      path,
      ends: ends.some(({ node }) => node === "dummy") ? ends.filter(({ node }) => node !== "dummy") : ends,
      mtu,
      ...(innerTypes.has(type) || outsideTypes.has(type) ? {} : { unknownType: type }),
    };
  }
  const near = readEnd(at(link, "endpoint"));
  if (type === "dummy") return { path, ends: [near], mtu };
  if (!outsideTypes.has(type))
    throw importError(`${path}.type`, `has the type ${type}, which containerlab does not support`);
  return { path, ends: [near, outsideEnd(link, type)], mtu };
}

function briefEnd(end: Source): LabEnd {
  const text = textOf(end);
  const split = text.indexOf(":");
  if (split < 1 || split === text.length - 1)
    throw importError(end.path, `is ${JSON.stringify(text)}; write an end as node:interface`);
  const node = text.slice(0, split);
  const port = text.slice(split + 1);
  return {
    path: end.path,
    node: node === "macvlan" ? `macvlan:${port}` : node,
    port,
    isExternal: specialNames.has(node),
  };
}

function readEnd(end: Source): LabEnd {
  const node = textOf(at(end, "node"));
  return { path: end.path, node, port: textOf(at(end, "interface")), isExternal: specialNames.has(node) };
}

function exportedEnds(ends: Source): readonly LabEnd[] {
  return [readEnd(at(ends, "a")), readEnd(at(ends, "z"))];
}

function outsideEnd(link: Source, type: string): LabEnd {
  const { path } = link;
  if (type === "vxlan" || type === "vxlan-stitch") {
    const remote = textOf(at(link, "remote"));
    return { path, node: `vxlan:${remote}`, port: `vni-${textOf(at(link, "vni"))}`, isExternal: true };
  }
  const port = textOf(at(link, "host-interface"));
  return { path, node: type === "macvlan" ? `macvlan:${port}` : type, port, isExternal: true };
}
