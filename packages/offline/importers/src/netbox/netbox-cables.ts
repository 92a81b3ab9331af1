/**
 * Converts NetBox's cables to links. Follows cables through patch panels: from a front port to its rear port and back,
 * keeping the position. Follows circuits if the export contains both terminations.
 */
import { linkId } from "@trunkline/fabric";
import type { Link, NoteList } from "@trunkline/fabric";
import { append } from "@trunkline/model";
import { limits } from "../limits.ts";
import { at, isAbsent, itemsOf, maybeFlag, maybeNumber, maybeText, numberOf, textOf } from "../source.ts";
import type { Source } from "../source.ts";
import type { DeviceTable, NetboxInterface } from "./netbox-devices.ts";
import { choiceOf, idOf } from "./netbox-export.ts";
import type { NetboxExport } from "./netbox-export.ts";

interface Termination {
  readonly type: string;
  readonly id: number;
}

interface Hop {
  readonly far: Termination;
  readonly isUp: boolean;
}

type Behind = { readonly next: Termination } | { readonly why: string };

const keyOf = ({ type, id }: Termination): string => `${type}:${id}`;

export interface Cabling {
  readonly links: readonly Link[];
  readonly unknown: ReadonlySet<number>;
}

export function cablingOf(netbox: NetboxExport, devices: DeviceTable, notes: NoteList): Cabling {
  const hops = hopTable(netbox, notes);
  const panels = panelTable(netbox, notes);
  const circuits = circuitTable(netbox);
  const absent = absentInterfaces(netbox, devices);
  const links = new Map<string, Link>();
  const unknown = new Set<number>();
  for (const port of netbox.list("dcim/interfaces")) {
    const start = devices.interfaceAt(numberOf(at(port, "id")));
    if (start?.isPort !== true) continue;
    const link = follow(start, { type: "dcim.interface", id: numberOf(at(port, "id")) });
    if (link === undefined) continue;
    // A path with a gap can show a planned cable from one end only, so either end can mark the link as down.
    const first = links.get(linkId(link)) ?? link;
    links.set(linkId(link), link.isUp === false ? { ...first, isUp: false } : first);
  }
  return { links: [...links.values()], unknown };

  function follow(start: NetboxInterface, from: Termination): Link | undefined {
    const positions: number[] = [];
    let isUp = true;
    let isLeased = false;
    let current = from;
    for (let count = 0; count < limits.patchedCables; count += 1) {
      const hop = hops.get(keyOf(current));
      if (hop === undefined) return ended(start, current, from, "is not connected to anything else", isUp);
      isUp &&= hop.isUp;
      if (hop.far.type === "dcim.interface") {
        const end = devices.interfaceAt(hop.far.id);
        if (end?.isPort !== true)
          return ended(start, hop.far, from, "is not an imported port", isUp, !absent.has(hop.far.id));
        return linkOf(start, end, isUp, isLeased);
      }
      isLeased ||= hop.far.type === "circuits.circuittermination";
      const behind = behindOf(hop.far, positions);
      if ("why" in behind) return ended(start, hop.far, from, behind.why, isUp, passives.has(hop.far.type));
      current = behind.next;
    }
    return ended(start, current, from, `is more than ${limits.patchedCables} cables away`, isUp);
  }

  function behindOf(termination: Termination, positions: number[]): Behind {
    switch (termination.type) {
      case "dcim.frontport":
        return panels.rearOf(termination.id, positions);
      case "dcim.rearport":
        return panels.frontOf(termination.id, positions);
      case "circuits.circuittermination":
        return circuits.get(termination.id) ?? { why: "is a circuit whose other end is missing in the export" };
      case breakout.type:
        return { why: "has several ends" };
      default:
        return { why: "does not forward frames" };
    }
  }

  /**
   * @param isUp false if one of the cables followed so far is planned.
   * @param mayPass true if VM traffic may pass the object at the end of the cable.
   */
  function ended(
    start: NetboxInterface,
    where: Termination,
    from: Termination,
    why: string,
    isUp: boolean,
    mayPass = true,
  ): Link | undefined {
    const farEnd = farEndOf(start);
    // NetBox reports a path as reachable only if all its cables have the status `connected`.
    const isReachable = maybeFlag(at(start.source, "connected_endpoints_reachable")) !== false;
    if (farEnd !== undefined) return linkOf(start, farEnd, isUp && isReachable, false);
    if (where !== from && where !== breakout)
      notes.add(start.source.path, `has a cable, but ${where.type} ${where.id} ${why}; no link was added`);
    if (isUp && mayPass && (where !== from || isPlugged(start.source))) unknown.add(start.id);
    return undefined;
  }

  /** NetBox calculates the connected interface through panels and circuits. */
  function farEndOf({ source }: NetboxInterface): NetboxInterface | undefined {
    const [far, ...others] = itemsOf(at(source, "connected_endpoints"));
    const isInterface = maybeText(at(source, "connected_endpoints_type")) === "dcim.interface";
    const end =
      far === undefined || !isInterface || others.length > 0 ? undefined : devices.interfaceAt(idOf(far) ?? 0);
    return end?.isPort === true ? end : undefined;
  }

  /** A port without cable data counts as unplugged only if the export contains all cables. */
  function isPlugged(port: Source): boolean {
    if (maybeFlag(at(port, "mark_connected")) === true || !isAbsent(at(port, "wireless_link"))) return true;
    const cable = at(port, "cable");
    return cable.value === undefined ? !netbox.isComplete("dcim/cables") : cable.value !== null;
  }
}

const breakout: Termination = { type: "dcim.cable", id: 0 };

const passives: ReadonlySet<string> = new Set([
  "dcim.frontport",
  "dcim.rearport",
  "circuits.circuittermination",
  breakout.type,
]);

/** Returns interfaces without VM traffic: management interfaces, and interfaces of devices that are not installed. */
function absentInterfaces(netbox: NetboxExport, devices: DeviceTable): ReadonlySet<number> {
  const known = new Set(netbox.list("dcim/devices").map((device) => numberOf(at(device, "id"))));
  const ports = netbox.list("dcim/interfaces").filter((port) => {
    const isOfAbsentDevice = devices.interfaceAt(numberOf(at(port, "id"))) === undefined;
    return isOfAbsentDevice ? known.has(idOf(at(port, "device")) ?? 0) : maybeFlag(at(port, "mgmt_only")) === true;
  });
  return new Set(ports.map((port) => numberOf(at(port, "id"))));
}

function linkOf(start: NetboxInterface, end: NetboxInterface, isUp: boolean, isLeased: boolean): Link {
  const rates = [start.rateBps, end.rateBps].flatMap((rate) => rate ?? []);
  return {
    a: { device: start.device, port: start.name },
    b: { device: end.device, port: end.name },
    ...(isLeased ? { kind: "dci" as const } : {}),
    ...(rates.length === 0 ? {} : { capacityBps: Math.min(...rates) }),
    ...(isUp ? {} : { isUp: false }),
  };
}

/**
 * Maps each cable end to the opposite end. Breakout cables with several ends stay unresolved, because that needs a
 * cable profile.
 */
function hopTable(netbox: NetboxExport, notes: NoteList): ReadonlyMap<string, Hop> {
  const hops = new Map<string, Hop>();
  for (const cable of netbox.list("dcim/cables")) {
    const isUp = choiceOf(at(cable, "status")) !== "planned";
    const [a, b] = [terminationsOf(cable, "a"), terminationsOf(cable, "b")];
    const [first] = a;
    const [second] = b;
    if (first === undefined || second === undefined || a.length > 1 || b.length > 1) {
      notes.add(cable.path, `has ${a.length} and ${b.length} ends, and it is unknown how they are connected; left out`);
      for (const end of [...a, ...b]) if (!hops.has(keyOf(end))) hops.set(keyOf(end), { far: breakout, isUp });
      continue;
    }
    hops.set(keyOf(first), { far: second, isUp });
    hops.set(keyOf(second), { far: first, isUp });
  }
  return hops;
}

/** NetBox has lists of terminations since 3.3, single fields before. */
function terminationsOf(cable: Source, side: "a" | "b"): readonly Termination[] {
  const list = at(cable, `${side}_terminations`);
  if (!isAbsent(list))
    return itemsOf(list).map((end) => ({ type: textOf(at(end, "object_type")), id: numberOf(at(end, "object_id")) }));
  const type = maybeText(at(cable, `termination_${side}_type`));
  const id = maybeNumber(at(cable, `termination_${side}_id`));
  return type === undefined || id === undefined ? [] : [{ type, id }];
}

interface PanelTable {
  readonly rearOf: (front: number, positions: number[]) => Behind;
  readonly frontOf: (rear: number, positions: number[]) => Behind;
}

/**
 * Maps front ports to rear ports and positions. Since NetBox 4.5 front ports have a list of mappings, of which only a
 * single entry is supported.
 */
function panelTable(netbox: NetboxExport, notes: NoteList): PanelTable {
  const rearOfFront = new Map<number, { readonly rear: number; readonly position: number }>();
  const frontOfRear = new Map<string, number>();
  const positionsOfRear = new Map<number, number>();
  for (const rear of netbox.list("dcim/rear-ports"))
    positionsOfRear.set(numberOf(at(rear, "id")), maybeNumber(at(rear, "positions")) ?? 1);
  for (const front of netbox.list("dcim/front-ports")) {
    const mappings = itemsOf(at(front, "rear_ports"));
    const mapping = mappings.length === 0 ? front : mappings[0];
    if (mappings.length > 1) notes.add(front.path, "is split over several rear positions; left out");
    const rear = mapping === undefined ? undefined : idOf(at(mapping, "rear_port"));
    if (mapping === undefined || rear === undefined || mappings.length > 1) continue;
    const position = maybeNumber(at(mapping, "rear_port_position")) ?? 1;
    const id = numberOf(at(front, "id"));
    rearOfFront.set(id, { rear, position });
    frontOfRear.set(`${rear}:${position}`, id);
  }
  return {
    rearOf: (front, positions) => {
      const behind = rearOfFront.get(front);
      if (behind === undefined) return { why: "is a front port whose rear port is missing in the export" };
      if ((positionsOfRear.get(behind.rear) ?? 1) > 1) positions.push(behind.position);
      return { next: { type: "dcim.rearport", id: behind.rear } };
    },
    frontOf: (rear, positions) => {
      const position = (positionsOfRear.get(rear) ?? 1) > 1 ? positions.pop() : 1;
      if (position === undefined)
        return { why: "is a rear port with several positions, and it is unknown which one is used" };
      const front = frontOfRear.get(`${rear}:${position}`);
      if (front === undefined) return { why: `is a rear port without a front port at position ${position}` };
      return { next: { type: "dcim.frontport", id: front } };
    },
  };
}

function circuitTable(netbox: NetboxExport): ReadonlyMap<number, { readonly next: Termination }> {
  const ends = new Map<number, number[]>();
  for (const termination of netbox.list("circuits/circuit-terminations")) {
    const circuit = idOf(at(termination, "circuit"));
    if (circuit !== undefined) append(ends, circuit, numberOf(at(termination, "id")));
  }
  const others = new Map<number, { readonly next: Termination }>();
  for (const [first, second] of ends.values()) {
    if (first === undefined || second === undefined) continue;
    others.set(first, { next: { type: "circuits.circuittermination", id: second } });
    others.set(second, { next: { type: "circuits.circuittermination", id: first } });
  }
  return others;
}
