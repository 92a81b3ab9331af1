/** Joins what the fabric and a physical switch know about the ports of one device. */
import { rangeText } from "@trunkline/fabric";
import type { Fabric, Link, PortVlans } from "@trunkline/fabric";
import type { SwitchStatus } from "@trunkline/model";

export interface PortRow {
  readonly name: string;
  readonly description: string | undefined;
  /** Undefined: nothing reports the state. */
  readonly state: "up" | "down" | "disabled" | "blocked" | undefined;
  readonly vlans: PortVlans;
  readonly peer: { readonly device: string; readonly port: string; readonly page: string | undefined } | undefined;
  readonly lag: string | undefined;
  readonly mtu: number | undefined;
  readonly speedBps: number | undefined;
  readonly receivedBps: number | null;
  readonly sentBps: number | null;
}

export const switchPage = (name: string): string => `/switches/${encodeURIComponent(name)}`;

export function portRowsOf(fabric: Fabric, device: string, status?: SwitchStatus): readonly PortRow[] {
  const ports = new Map(fabric.devices.find(({ name }) => name === device)?.ports.map((port) => [port.name, port]));
  const reading = status?.answer?.reading;
  const read = new Map(reading?.ports.map((port) => [port.name, port]));
  const loads = new Map(status?.loads.map((load) => [load.port, load]));
  const links = new Map<string, Link>();
  for (const link of fabric.links)
    for (const end of [link.a, link.b]) if (end.device === device) links.set(end.port, link);
  const kinds = new Map(fabric.devices.map(({ name, kind }) => [name, kind]));
  const pageOf = (name: string): string | undefined => {
    const kind = kinds.get(name);
    if (kind === "host") return `/hosts/${encodeURIComponent(name)}`;
    return kind === undefined || kind === "external" ? undefined : switchPage(name);
  };
  return [...new Set([...read.keys(), ...ports.keys()])].map((name): PortRow => {
    const [port, physical, link, load] = [ports.get(name), read.get(name), links.get(name), loads.get(name)];
    const isA = link?.a.device === device && link.a.port === name;
    const neighbour = reading?.neighbours.find(({ localPort }) => localPort === name);
    const peer =
      (isA ? link.b : link?.a) ??
      (neighbour && { device: neighbour.system || neighbour.chassis, port: neighbour.port });
    const { fromABps = null, fromBBps = null } = link?.measured ?? {};
    const isUp = physical?.oper === undefined || physical.oper === "unknown" ? link?.isUp : physical.oper === "up";
    const isDisabled = physical?.admin === "down" || port?.isEnabled === false;
    return {
      name,
      description: physical?.alias,
      state: isDisabled ? "disabled" : isUp === false ? "down" : port?.isBlocked === true ? "blocked" : isUp && "up",
      vlans: port?.vlans ?? { kind: "unknown", why: "the switch reports no VLANs for this port" },
      peer: peer && { ...peer, page: pageOf(peer.device) },
      lag: physical?.lag ?? port?.lagInterface ?? port?.lag,
      mtu: physical?.mtu ?? port?.mtu,
      speedBps: physical?.speedBps ?? link?.capacityBps,
      receivedBps: load?.receivedBps ?? (isA ? fromBBps : fromABps),
      sentBps: load?.sentBps ?? (isA ? fromABps : fromBBps),
    };
  });
}

export function untaggedOf(vlans: PortVlans): readonly number[] {
  if (vlans.kind !== "trunk") return vlans.kind === "access" ? [vlans.tag] : [];
  const native = vlans.native === undefined || vlans.isNativeTagged === true ? [] : [vlans.native];
  return [...new Set([...native, ...(vlans.untagged ?? [])])];
}

export function taggedText(vlans: PortVlans): string {
  if (vlans.kind !== "trunk") return "None";
  if (vlans.trunks === "all") return "All";
  const untagged = untaggedOf(vlans);
  return listText(vlans.trunks.filter((vlan) => !untagged.includes(vlan)));
}

export const listText = (vlans: readonly number[]): string =>
  vlans.length === 0 ? "None" : rangeText(vlans).replaceAll(/,\s*/g, ", ");
