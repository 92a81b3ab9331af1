/**
 * Imports a containerlab topology file, or the topology-data.json that `containerlab deploy` creates. The topology
 * describes only cables. VLANs, addresses and gateways are in the configurations of the nodes and stay unknown.
 */
import { emptyFabric, importError, noteList, sanitizeFabric, sortedFabric } from "@trunkline/fabric";
import type { Device, ImportResult, Link, NoteList, Port } from "@trunkline/fabric";
import { at, entriesOf, isAbsent, itemsOf, maybeText, sourceOf } from "../source.ts";
import type { Source } from "../source.ts";
import { containerlabKind } from "./kinds.ts";
import { readLink } from "./links.ts";
import type { LabEnd, LabLink } from "./links.ts";
import { dataWithDefaults } from "./variables.ts";

const unread = { kind: "unknown", why: "containerlab describes cables, not VLANs" } as const;

export function importContainerlab(data: unknown): ImportResult {
  const root = sourceOf(dataWithDefaults(data));
  const topology = isAbsent(at(root, "topology")) ? root : at(root, "topology");
  if (isAbsent(at(topology, "nodes"))) throw importError(at(topology, "nodes").path, "is missing");
  const notes = noteList();
  const devices = new Map<string, Device>();
  for (const [name, node] of entriesOf(at(topology, "nodes"))) devices.set(name, deviceOf(name, node, topology, notes));
  const ports = new Map<string, Map<string, Port>>([...devices.keys()].map((name) => [name, new Map<string, Port>()]));
  const links: Link[] = [];
  for (const link of itemsOf(at(topology, "links")).map(readLink)) {
    if (link.unknownType !== undefined)
      notes.add(link.path, `has the unknown type ${link.unknownType}; imported as an ordinary link`);
    for (const end of link.ends) addPort(end, link);
    const [a, b] = link.ends.map(({ node, port }) => ({ device: node, port }));
    if (a !== undefined && b !== undefined) links.push({ a, b });
  }
  notes.add("", "containerlab describes only cables: add VLANs, addresses, gateways, sites and speeds to the document");
  const fabric = {
    ...emptyFabric,
    devices: [...devices.values()].map((device) => ({
      ...device,
      ports: [...(ports.get(device.name)?.values() ?? [])],
    })),
    links,
  };
  return { fabric: sortedFabric(sanitizeFabric(fabric, notes)), notes: notes.sorted() };

  function addPort(end: LabEnd, link: LabLink): void {
    if (!devices.has(end.node)) {
      if (!end.isExternal) throw importError(end.path, `refers to node ${end.node}, which is not in the topology`);
      devices.set(end.node, { name: end.node, kind: "external", ports: [] });
      ports.set(end.node, new Map());
      notes.add(end.path, `leads out of the lab, to ${end.node}`);
    }
    const known = ports.get(end.node);
    if (known?.has(end.port) === true)
      throw importError(end.path, `uses ${end.node}:${end.port}, which already has a link`);
    known?.set(end.port, { name: end.port, vlans: unread, mtu: link.mtu });
  }
}

function deviceOf(name: string, node: Source, topology: Source, notes: NoteList): Device {
  const kind = kindOf(node, topology);
  const is = kind === undefined ? undefined : containerlabKind(kind);
  if (kind === undefined)
    notes.add(node.path, "has no kind, and neither do its group or the defaults; imported as a switch");
  else if (is === undefined) notes.add(node.path, `has the unknown kind ${kind}; imported as a switch`);
  const known = is ?? { kind: "switch" };
  return { name, ports: [], ...known, ...(known.kind === "host" ? {} : { unread: "addresses and routes" }) };
}

/** Returns the kind of a node. Precedence: node, group, defaults. The group may come from the defaults too. */
function kindOf(node: Source, topology: Source): string | undefined {
  const defaults = at(topology, "defaults");
  const own = maybeText(at(node, "kind"));
  if (own !== undefined) return own;
  const group = maybeText(at(node, "group")) ?? maybeText(at(defaults, "group"));
  const groups = at(topology, "groups");
  const ofGroup = group === undefined ? undefined : maybeText(at(at(groups, group), "kind"));
  return ofGroup ?? maybeText(at(defaults, "kind"));
}
