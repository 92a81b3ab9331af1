/**
 * Groups hosts that are equal for the network except for names. A flow from one host takes the same path as from
 * another, with the links of its own host. Only plain hosts are compared: they do not bridge, route or offer services.
 * All properties of the host, its links and their ports must be equal, except capacities, which do not affect paths.
 * All other devices are unique.
 */
import { append } from "@trunkline/model";
import type { Device } from "../fabric.ts";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import type { FabricEnd } from "../ports.ts";
import { linkTable } from "./link-table.ts";

export interface EquivalentHost {
  readonly group: number;
  /** Two hosts that represent the group. Equal if the group has only one host. */
  readonly first: string;
  readonly second: string;
  /**
   * Directions of the host's own links, alternating outgoing and incoming. The order is the same for all hosts of a
   * group.
   */
  readonly own: Int32Array;
}

const tables = memoTable<ReadonlyMap<string, EquivalentHost>>("hosts that are alike");

export function equivalentHost(index: FabricIndex, device: string): EquivalentHost | undefined {
  return index.remember(tables, "", () => groupAll(index)).get(device);
}

function groupAll(index: FabricIndex): ReadonlyMap<string, EquivalentHost> {
  const busy = busyDevices(index);
  const groups = new Map<string, string[]>();
  const links = new Map<string, readonly number[]>();
  for (const device of index.fabric.devices.toSorted((left, right) => (left.name < right.name ? -1 : 1))) {
    const own = isPlain(index, device, busy) ? plainHost(index, device) : undefined;
    append(groups, own === undefined ? `only ${device.name}` : `like ${own.description}`, device.name);
    links.set(device.name, own?.links ?? []);
  }
  const table = new Map<string, EquivalentHost>();
  for (const [number, [, members]] of [...groups].entries())
    for (const name of members) {
      const [first = name, second = first] = members;
      table.set(name, { group: number, first, second, own: Int32Array.from(links.get(name) ?? []) });
    }
  return table;
}

function busyDevices(index: FabricIndex): ReadonlySet<string> {
  return new Set([
    ...index.fabric.gateways.flatMap(({ members }) => members.map(({ device }) => device)),
    ...index.fabric.services.map(({ device }) => device),
  ]);
}

function isPlain(index: FabricIndex, device: Device, busy: ReadonlySet<string>): boolean {
  const hasMore =
    device.mlag !== undefined ||
    device.spanningTree !== undefined ||
    device.vtep !== undefined ||
    (device.interfaces ?? []).length > 0 ||
    (device.routes ?? []).length > 0 ||
    (device.discards ?? []).length > 0;
  const isBesideHost = index.linksOf(device.name).some(({ far }) => index.device(far.device)?.kind !== "switch");
  return device.kind === "host" && !hasMore && !busy.has(device.name) && !isBesideHost;
}

function plainHost(
  index: FabricIndex,
  device: Device,
): { readonly description: string; readonly links: readonly number[] } {
  const views = index
    .linksOf(device.name)
    .map((view) => ({ view, text: linkText(index, view) }))
    .toSorted((left, right) => (left.text < right.text ? -1 : left.text > right.text ? 1 : 0));
  const [near, far] = [groupNumbers(), groupNumbers()];
  const links = views.map(({ view, text }) => [text, near(index.port(view.near)?.lag), far(lagText(index, view.far))]);
  const { numberOf } = linkTable(index);
  return {
    description: JSON.stringify([device.site, device.vlans, device.networks, links]),
    links: views.flatMap(({ view }) => {
      const [out, into] = [numberOf(view.id, device.name), numberOf(view.id, view.far.device)];
      return out === undefined || into === undefined ? [] : [out, into];
    }),
  };
}

function linkText(index: FabricIndex, { link, near, far, latencyUs, isBetweenSites }: LinkView): string {
  const { kind, isUp, dci, filters } = link;
  const ports = [near, far].map((end) => {
    const { vlans, mtu, isEnabled, knowledge } = index.port(end) ?? {};
    return [vlans, mtu, isEnabled, knowledge];
  });
  return JSON.stringify([far.device, ports, kind, isUp, dci, filters, latencyUs, isBetweenSites]);
}

/** Numbers link groups in order of appearance, because their names differ between hosts. */
function groupNumbers(): (lag: string | undefined) => number | null {
  const numbers = new Map<string, number>();
  return (lag) => {
    if (lag === undefined) return null;
    const known = numbers.get(lag) ?? numbers.size;
    numbers.set(lag, known);
    return known;
  };
}

function lagText(index: FabricIndex, end: FabricEnd): string | undefined {
  const lag = index.port(end)?.lag;
  return lag === undefined ? undefined : `${index.device(end.device)?.mlag ?? end.device} ${lag}`;
}
