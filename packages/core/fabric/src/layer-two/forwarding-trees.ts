/**
 * Calculates which bundles spanning tree blocks for a VLAN. Bridges in mode rstp, rpvst or mst participate. A bridge
 * with mode off or without a described mode forwards no BPDUs, and neither does OTV, so the tree ends there. Each
 * region of connected bridges has its own tree.
 *
 * Between two bridges in mode rpvst, the tree contains the links that carry the VLAN. Otherwise the tree contains all
 * links, so it may block the only link with the VLAN. `isPerVlan` distinguishes the two cases. Ports that their device
 * reports as blocked always count as blocked. Results are uncertain only for links on a cycle.
 */
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { platformOf } from "../fabric.ts";
import type { Device, Link, Platform, Tri } from "../fabric.ts";
import { listText } from "../words.ts";
import { bridgeTable } from "./bridges.ts";
import type { Bridge, Bundle, BundleView } from "./bridges.ts";
import { passesBundle } from "./bundle-passage.ts";
import { cyclicGroups, disjointSets } from "./cycles.ts";
import { defaultBridgePriority, pathCost, spanningTree } from "./spanning-tree.ts";
import type { CostMethod, SpanningTreeOutcome, TreeBridge } from "./spanning-tree.ts";
import { bundlesOfVlan } from "./vlan-bundles.ts";
import type { VlanDomain } from "./vlan-domain.ts";

export interface ForwardingTrees {
  /** Blocked bundles with the bridge that blocks them. Without `root` if the device itself reported the state. */
  readonly blocked: ReadonlyMap<Bundle, Closed>;
  /** Bundles on cycles whose state is uncertain. */
  readonly doubtful: ReadonlyMap<Bundle, UncertainRing>;
  /** Bundles in trees of this VLAN only. Blocking one of them never cuts off the VLAN. */
  readonly perVlan: ReadonlySet<Bundle>;
  readonly rootOf: ReadonlyMap<Bridge, Bridge>;
}

interface Closed {
  readonly at: Bridge;
  readonly root?: Bridge;
}

export interface UncertainRing {
  readonly doubts: readonly string[];
  readonly bundles: readonly BundleView[];
}

type Mode = NonNullable<Device["spanningTree"]>["mode"] | undefined;

const trees = memoTable<ForwardingTrees>("spanning trees");
const treesByDomain = memoTable<ForwardingTrees>("spanning trees by domain");
const modes = memoTable<Mode>("modes of spanning tree");

export function forwardingTrees(index: FabricIndex, domain: VlanDomain): ForwardingTrees {
  return index.remember(treesByDomain, domain, () =>
    index.remember(trees, treeName(index, domain), () => makeTrees(index, domain)),
  );
}

/** Returns undefined if no mode is described, or if the members of the MLAG domain have different modes. */
export function spanningTreeMode(index: FabricIndex, bridge: Bridge): Mode {
  return index.remember(modes, bridge, () => {
    const declared = new Set(bridge.devices.map((device) => index.device(device)?.spanningTree?.mode));
    const [mode] = declared;
    return declared.size === 1 ? mode : undefined;
  });
}

/** Returns whether the link carries BPDUs. Cables and fibres do, OTV filters them at its edge. */
export function carriesBpdus({ kind, dci }: Link): Tri {
  if (kind !== "dci") return "yes";
  if (dci?.carriesBpdus !== undefined) return dci.carriesBpdus;
  if (dci?.technology === "dark-fibre") return "yes";
  return dci?.technology === "otv" ? "no" : "unknown";
}

/** VLANs with identical trees share the cached result. */
function treeName(index: FabricIndex, domain: VlanDomain): string {
  const { bridges } = bridgeTable(index);
  const modeOfBridge = bridges.map((bridge) => [bridge, spanningTreeMode(index, bridge)] as const);
  if (modeOfBridge.some(([, mode]) => mode === "rpvst")) return `of ${domain.key}`;
  return modeOfBridge
    .flatMap(([bridge, mode]) => (mode === "mst" ? instanceOf(index, domain, bridge).id : []))
    .join(" ");
}

function makeTrees(index: FabricIndex, domain: VlanDomain): ForwardingTrees {
  const found = {
    blocked: new Map<Bundle, Closed>(),
    doubtful: new Map<Bundle, UncertainRing>(),
    perVlan: new Set<Bundle>(),
    rootOf: new Map<Bridge, Bridge>(),
  };
  const candidates = new Set(bundlesOfVlan(index, domain));
  const members = bridgeTable(index).bundles.filter(
    (view) => (candidates.has(view) || !isPerVlan(index, view)) && takesPart(index, domain, view),
  );
  for (const view of members) if (isPerVlan(index, view)) found.perVlan.add(view.bundle);
  for (const region of regionsOf(members)) addRegion(index, domain, region, found);
  for (const { bundle, near, far, members: links } of bridgeTable(index).bundles) {
    const at = links.some(({ nearPort }) => nearPort?.isBlocked === true)
      ? near
      : links.some(({ farPort }) => farPort?.isBlocked === true)
        ? far
        : undefined;
    if (at !== undefined && !found.blocked.has(bundle)) found.blocked.set(bundle, { at });
  }
  return found;
}

function takesPart(index: FabricIndex, domain: VlanDomain, view: BundleView): boolean {
  const isSpoken = [view.near, view.far].every((bridge) => isBridgeWithTree(index, bridge));
  if (!isSpoken || view.members.some(({ link }) => carriesBpdus(link) === "no")) return false;
  return !isPerVlan(index, view) || passesBundle(index, domain, view) !== "no";
}

function isBridgeWithTree(index: FabricIndex, bridge: Bridge): boolean {
  const mode = spanningTreeMode(index, bridge);
  return bridge.isForwarding && mode !== undefined && mode !== "off";
}

const isPerVlan = (index: FabricIndex, { near, far }: BundleView): boolean =>
  spanningTreeMode(index, near) === "rpvst" && spanningTreeMode(index, far) === "rpvst";

interface Region {
  readonly bridges: readonly Bridge[];
  readonly bundles: readonly BundleView[];
}

function regionsOf(bundles: readonly BundleView[]): readonly Region[] {
  const sets = disjointSets<Bridge>();
  for (const { near, far } of bundles) sets.join(near, far);
  const regions = new Map<Bridge, { bridges: Set<Bridge>; bundles: BundleView[] }>();
  for (const view of bundles) {
    const name = sets.find(view.near);
    const region = regions.get(name) ?? { bridges: new Set(), bundles: [] };
    regions.set(name, region);
    region.bundles.push(view);
    region.bridges.add(view.near).add(view.far);
  }
  return [...regions.values()].map((region) => ({ bridges: [...region.bridges], bundles: region.bundles }));
}

function addRegion(
  index: FabricIndex,
  domain: VlanDomain,
  { bridges, bundles }: Region,
  found: {
    readonly blocked: Map<Bundle, Closed>;
    readonly doubtful: Map<Bundle, UncertainRing>;
    readonly rootOf: Map<Bridge, Bridge>;
  },
): void {
  const asTree = new Map(bridges.map((bridge) => [bridge, treeBridge(index, domain, bridge)]));
  const asBridge = new Map([...asTree].map(([bridge, tree]) => [tree, bridge]));
  /** @param assumed cost method for bridges without a described method. Defaults to the method of their platform. */
  const outcomeWith = (assumed?: CostMethod): SpanningTreeOutcome | undefined => {
    const links = bundles.flatMap(({ bundle, near, far, members }) => {
      const [a, b] = [asTree.get(near), asTree.get(far)];
      if (a === undefined || b === undefined) return [];
      const speedBps = speedOf(members);
      const [cost, costAtB] = [near, far].map((bridge) =>
        pathCost(speedBps, describedMethod(index, bridge) ?? assumed ?? defaultMethod(index, bridge)),
      );
      return [{ id: bundle.id, a, b, cost: cost ?? 0, ...(costAtB !== undefined && { costAtB }) }];
    });
    return spanningTree([...asTree.values()], links);
  };
  const outcome = outcomeWith();
  const root = outcome === undefined ? undefined : asBridge.get(outcome.root);
  if (outcome === undefined || root === undefined) return;
  for (const bridge of bridges) found.rootOf.set(bridge, root);
  for (const { bundle } of bundles) {
    const at = asBridge.get(outcome.blocked.get(bundle.id) ?? outcome.root);
    if (at !== undefined && outcome.blocked.has(bundle.id)) found.blocked.set(bundle, { at, root });
  }
  const rings = cyclicGroups(bundles.map((view) => ({ a: view.near, b: view.far, view })));
  // Short and long path costs give the same tree if all links have the same speed.
  const undescribed = bridges.filter((bridge) => describedMethod(index, bridge) === undefined);
  const isMethodRelevant = undescribed.length > 0 && new Set(bundles.map(({ members }) => speedOf(members))).size > 1;
  const others = isMethodRelevant && rings.length > 0 ? [outcomeWith("short"), outcomeWith("long")] : [];
  for (const ring of rings.map((edges) => edges.map(({ view }) => view))) {
    const isByMethod = others.some((other) =>
      ring.some(({ bundle: { id } }) => other?.blocked.has(id) !== outcome.blocked.has(id)),
    );
    const doubts = [
      ...outcome.doubts,
      ...(isByMethod ? [costMethodUncertainty(undescribed)] : []),
      ...uncertaintiesAbout(index, domain, bridges, ring),
    ];
    if (doubts.length > 0) for (const { bundle } of ring) found.doubtful.set(bundle, { doubts, bundles: ring });
  }
}

function uncertaintiesAbout(
  index: FabricIndex,
  domain: VlanDomain,
  bridges: readonly Bridge[],
  ring: readonly BundleView[],
): readonly string[] {
  const uncertainties: string[] = [];
  const spoken = new Set(bridges.flatMap((bridge) => spanningTreeMode(index, bridge) ?? []));
  if (spoken.size > 1)
    uncertainties.push(`connected bridges use different spanning tree modes: ${[...spoken].sort().join(", ")}`);
  const instances = new Set(bridges.map((bridge) => instanceOf(index, domain, bridge).id));
  if (spoken.has("mst") && instances.size > 1)
    uncertainties.push(
      `${domain.name} is in different MST instances: ${[...instances].toSorted((a, b) => a - b).join(", ")}`,
    );
  for (const view of ring) {
    const { bundle, members } = view;
    if (isPerVlan(index, view) && passesBundle(index, domain, view) === "unknown")
      uncertainties.push(`it is unknown whether ${bundle.id} carries ${domain.name} and belongs to its spanning tree`);
    if (members.some(({ link }) => carriesBpdus(link) === "unknown"))
      uncertainties.push(`it is unknown whether ${bundle.id} carries BPDUs`);
    if (members.some(({ capacityBps }) => capacityBps === undefined))
      uncertainties.push(`the speed of ${bundle.id}, which determines its path cost, is unknown`);
  }
  return uncertainties;
}

function treeBridge(index: FabricIndex, domain: VlanDomain, bridge: Bridge): TreeBridge {
  const settings = bridge.devices.flatMap((device) => index.device(device)?.spanningTree ?? []);
  const macs = settings.flatMap(({ mac }) => mac?.toLowerCase().replaceAll(/[^0-9a-f]/g, "") ?? []);
  const [mac] = macs.toSorted();
  const isKnown = mac !== undefined && macs.length === bridge.devices.length;
  const priority = Math.min(...bridge.devices.map((device) => priorityOf(index, domain, device)));
  return { name: bridge.name, priority, ...(isKnown ? { mac } : {}) };
}

function priorityOf(index: FabricIndex, domain: VlanDomain, name: string): number {
  const setting = index.device(name)?.spanningTree;
  const common = setting?.priority ?? defaultBridgePriority;
  if (setting?.mode === "rpvst") return setting.priorityByVlan?.[domain.vlanAt(name) ?? 0] ?? common;
  return setting?.mode === "mst" ? (instanceAt(index, domain, name).priority ?? common) : common;
}

/** Members of an MLAG domain must have the same instances, so the first member is enough. */
const instanceOf = (index: FabricIndex, domain: VlanDomain, bridge: Bridge): { readonly id: number } =>
  instanceAt(index, domain, bridge.devices[0] ?? bridge.name);

function instanceAt(
  index: FabricIndex,
  domain: VlanDomain,
  device: string,
): { readonly id: number; readonly priority?: number } {
  const vlan = domain.vlanAt(device);
  const instances = index.device(device)?.spanningTree?.instances ?? [];
  const found = instances.find(({ vlans }) => vlan !== undefined && vlans.includes(vlan));
  return found ?? instances.find(({ id }) => id === 0) ?? { id: 0 };
}

/** Adds the speeds of all group members (IEEE 802.1AX). Uses the slower direction of each link. */
function speedOf(members: BundleView["members"]): number {
  const speed = (capacity: number | undefined): number => capacity ?? presumedBps;
  return members.reduce(
    (sum, { link }) => sum + Math.min(speed(link.capacityBps), speed(link.capacityBackBps ?? link.capacityBps)),
    0,
  );
}

/** Assumed speed of links without a known speed. Their cycle is reported as uncertain. */
const presumedBps = 10e9;

/** MST always uses long costs (Cisco Nexus 6000 Layer 2 configuration guide, "Configuring the Port Cost"). */
function describedMethod(index: FabricIndex, bridge: Bridge): CostMethod | undefined {
  if (spanningTreeMode(index, bridge) === "mst") return "long";
  const [method, ...others] = new Set(bridge.devices.map((device) => index.device(device)?.spanningTree?.costMethod));
  return others.length === 0 ? method : undefined;
}

/**
 * Platforms with short costs by default: Cisco except for MST, and Linux bridges (torvalds/linux, net/bridge/br_if.c,
 * port_cost).
 */
const shortByDefault: ReadonlySet<Platform | undefined> = new Set(["ios", "nx-os", "linux-bridge"]);

const defaultMethod = (index: FabricIndex, { devices }: Bridge): CostMethod =>
  devices.some((device) => shortByDefault.has(platformOf(index.device(device)))) ? "short" : "long";

const costMethodUncertainty = (bridges: readonly Bridge[]): string =>
  `the spanning tree path cost method (short or long) of ${listText(bridges.map(({ name }) => name))} is unknown, so it is unknown which links are blocked: add spanningTree.costMethod to the fabric document`;
