/**
 * Converts the fabric to bridges and bundles of links. A bridge is a device, or all devices of an MLAG domain, which
 * act as one (IEEE 802.1AX-2014, clause 9). A bundle is a link group (same `lag` name on both sides) or a single link.
 * Links that are down or have a disabled port are omitted. Links within an MLAG domain are peer links regardless of
 * their kind.
 *
 * Only switches forward between ports. Hosts, routers and firewalls with two uplinks do not, because a virtual switch
 * never forwards frames between uplinks. The exception is a host with spanning tree.
 */
import { append, remembered } from "@trunkline/model";
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Link } from "../fabric.ts";
import { linkId } from "../migration-path.ts";
import type { FabricEnd } from "../ports.ts";

export interface Bridge {
  readonly key: string;
  readonly name: string;
  readonly devices: readonly string[];
  readonly isForwarding: boolean;
}

export interface Bundle {
  readonly id: string;
  readonly links: readonly string[];
}

export interface BundleView {
  readonly bundle: Bundle;
  readonly near: Bridge;
  readonly far: Bridge;
  readonly members: readonly LinkView[];
  readonly nearDevices: readonly string[];
  readonly farDevices: readonly string[];
  readonly back: () => BundleView;
}

export interface BridgeTable {
  readonly bridges: readonly Bridge[];
  readonly bridgeOf: (device: string) => Bridge | undefined;
  readonly bundles: readonly BundleView[];
  readonly bundlesOf: (bridge: Bridge) => readonly BundleView[];
  readonly peerLinksOf: (device: string) => readonly BundleView[];
  readonly bundleOf: (link: string) => Bundle | undefined;
}

const bridgeTables = memoTable<BridgeTable>("bridges and bundles");

export function bridgeTable(index: FabricIndex): BridgeTable {
  return index.remember(bridgeTables, "", () => makeTable(index));
}

export function lagMembers(index: FabricIndex, link: string): readonly string[] {
  return bridgeTable(index).bundleOf(link)?.links ?? [link];
}

const routedTables = memoTable<ReadonlyMap<string, readonly FabricEnd[]>>("routed ports of switches by link");

/** Returns the routed ports of switches at the ends of a bundle. A VLAN ends there: it reaches only the switch itself. */
export function routedEnds(index: FabricIndex, [first = ""]: Bundle["links"]): readonly FabricEnd[] {
  const isRouted = (end: FabricEnd): boolean => index.port(end)?.isRouted === true && forwards(index, end.device);
  const table = index.remember(
    routedTables,
    "",
    () => new Map(index.fabric.links.map((link) => [linkId(link), [link.a, link.b].filter(isRouted)])),
  );
  return table.get(first) ?? [];
}

function makeTable(index: FabricIndex): BridgeTable {
  const byDevice = bridgesByDevice(index);
  const outer = new Map<Bridge, BundleView[]>();
  const inner = new Map<string, BundleView[]>();
  const byLink = new Map<string, Bundle>();
  const bundles: BundleView[] = [];
  for (const [forward, back] of bundleViews(index, byDevice)) {
    for (const link of forward.bundle.links) byLink.set(link, forward.bundle);
    if (forward.near !== forward.far) bundles.push(forward);
    for (const view of [forward, back])
      if (view.near !== view.far) append(outer, view.near, view);
      else for (const device of view.nearDevices) append(inner, device, view);
  }
  return {
    bridges: [...new Set(byDevice.values())].toSorted((left, right) => (left.name < right.name ? -1 : 1)),
    bridgeOf: (device) => byDevice.get(device),
    bundles,
    bundlesOf: (bridge) => outer.get(bridge) ?? [],
    peerLinksOf: (device) => inner.get(device) ?? [],
    bundleOf: (link) => byLink.get(link),
  };
}

function bridgesByDevice(index: FabricIndex): ReadonlyMap<string, Bridge> {
  const domains = new Map<string, string[]>();
  for (const { name, mlag } of index.fabric.devices) if (mlag !== undefined) append(domains, mlag, name);
  const table = new Map<string, Bridge>();
  for (const [name, members] of domains) {
    const devices = members.toSorted();
    const bridge: Bridge = {
      key: devices[0] ?? name,
      name,
      devices,
      isForwarding: devices.some((device) => forwards(index, device)),
    };
    for (const device of devices) table.set(device, bridge);
  }
  for (const { name } of index.fabric.devices)
    if (!table.has(name)) table.set(name, { key: name, name, devices: [name], isForwarding: forwards(index, name) });
  return table;
}

function forwards(index: FabricIndex, name: string): boolean {
  const device = index.device(name);
  if (device === undefined) return false;
  const mode = device.spanningTree?.mode ?? "off";
  return device.kind === "switch" || (device.kind === "host" && mode !== "off");
}

function bundleViews(
  index: FabricIndex,
  byDevice: ReadonlyMap<string, Bridge>,
): readonly (readonly [BundleView, BundleView])[] {
  const groups = new Map<string, Map<string, LinkView>>();
  for (const link of index.fabric.links) {
    const id = linkId(link);
    if (link.a.device === link.b.device || !isUsable(index, link)) continue;
    const isInner = byDevice.get(link.a.device) === byDevice.get(link.b.device);
    const keys = [link.a, link.b].map((end) => groupKey(index, isInner ? undefined : byDevice, end));
    // Starts at the side with the smaller key, so the result does not depend on the order of the document.
    const start = (keys[0] ?? "") <= (keys[1] ?? "") ? link.a : link.b;
    const view = index.linkFrom(id, start.device);
    if (view === undefined) continue;
    remembered(groups, keys.toSorted().join(" "), () => new Map()).set(id, view);
  }
  return [...groups.values()]
    .flatMap((members) => pairOfViews(index, byDevice, [...members.values()]) ?? [])
    .toSorted(([left], [right]) => (left.bundle.id < right.bundle.id ? -1 : 1));
}

function isUsable(index: FabricIndex, { isUp, a, b }: Link): boolean {
  return isUp !== false && index.port(a)?.isEnabled !== false && index.port(b)?.isEnabled !== false;
}

function groupKey(index: FabricIndex, byDevice: ReadonlyMap<string, Bridge> | undefined, end: FabricEnd): string {
  const lag = index.port(end)?.lag;
  const place = byDevice?.get(end.device)?.name ?? end.device;
  return JSON.stringify(lag === undefined ? ["port", end.device, end.port] : ["lag", place, lag]);
}

/** Wrapped in an array so that flatMap keeps the pair. */
function pairOfViews(
  index: FabricIndex,
  byDevice: ReadonlyMap<string, Bridge>,
  unsorted: readonly LinkView[],
): readonly [readonly [BundleView, BundleView]] | undefined {
  const members = unsorted.toSorted((left, right) => (left.id < right.id ? -1 : 1));
  const [first] = members;
  const near = byDevice.get(first?.near.device ?? "");
  const far = byDevice.get(first?.far.device ?? "");
  if (first === undefined || near === undefined || far === undefined) return undefined;
  const back = members.flatMap((view) => index.linkFrom(view.id, view.far.device) ?? []);
  const bundle: Bundle = { id: first.id, links: members.map(({ id }) => id) };
  const [nearDevices, farDevices] = [devicesOf(members), devicesOf(back)];
  const forward: BundleView = { bundle, near, far, members, nearDevices, farDevices, back: () => andBack };
  const andBack: BundleView = {
    bundle,
    near: far,
    far: near,
    members: back,
    nearDevices: farDevices,
    farDevices: nearDevices,
    back: () => forward,
  };
  return [[forward, andBack]];
}

const devicesOf = (views: readonly LinkView[]): readonly string[] =>
  [...new Set(views.map(({ near }) => near.device))].toSorted();
