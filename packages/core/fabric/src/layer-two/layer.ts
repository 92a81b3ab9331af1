/**
 * Active topology of a VLAN: the bundles that frames may take from each bridge, after VLAN settings and spanning tree.
 * Forwarding bridges are calculated once per VLAN. Hosts are added on demand to save memory in large fabrics.
 *
 * Steps always exist in both directions. A step leads to another VLAN domain if native VLANs differ or two segments use
 * the same number.
 */
import { remembered } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { FabricEnd } from "../ports.ts";
import type { Bridge, BundleView } from "./bridges.ts";
import { bridgeTable } from "./bridges.ts";
import { bundleJoint, bundlePassage, passesBundle } from "./bundle-passage.ts";
import type { BridgingLoop } from "./loops.ts";
import { loopsOf } from "./loops.ts";
import { forwardingTrees, spanningTreeMode } from "./forwarding-trees.ts";
import type { Joint } from "./passage.ts";
import { bundlesOfVlan } from "./vlan-bundles.ts";
import type { VlanDomain } from "./vlan-domain.ts";

export interface Step {
  readonly view: BundleView;
  readonly domain: VlanDomain;
  /**
   * "unknown" if a port has unknown VLANs, or if spanning tree may block this bundle in favour of a link without the
   * VLAN.
   */
  readonly carries: "yes" | "unknown";
  readonly doubts: readonly string[];
  readonly assumed: readonly FabricEnd[];
}

export interface Layer {
  readonly domain: VlanDomain;
  readonly loops: readonly BridgingLoop[];
  readonly stepsOf: (bridge: Bridge) => readonly Step[];
}

const layers = memoTable<Layer>("layers");
const ends = memoTable<Map<Bridge, readonly Step[]>>("steps of bridges");

export function layerOf(index: FabricIndex, domain: VlanDomain): Layer {
  return index.remember(layers, domain, () => makeLayer(index, domain));
}

export function stepsFrom(index: FabricIndex, domain: VlanDomain, bridge: Bridge): readonly Step[] {
  const known = index.remember(ends, domain, () => new Map());
  return remembered(known, bridge, () => allStepsOf(index, domain, bridge));
}

function allStepsOf(index: FabricIndex, domain: VlanDomain, bridge: Bridge): readonly Step[] {
  const between = bridge.isForwarding ? layerOf(index, domain).stepsOf(bridge) : [];
  const others = bridgeTable(index)
    .bundlesOf(bridge)
    .filter(({ far }) => !bridge.isForwarding || !far.isForwarding);
  return [...between, ...others.flatMap((view) => stepsOver(index, domain, view))].toSorted((left, right) =>
    left.view.bundle.id < right.view.bundle.id ? -1 : 1,
  );
}

/** Rapid PVST+ detects different native VLANs by its BPDUs, and blocks the trunk for both VLANs. */
export function isJointBlocked(index: FabricIndex, joint: Joint, view: BundleView): boolean {
  return (
    joint.cause === "native-mismatch" &&
    [view.near, view.far].every((bridge) => spanningTreeMode(index, bridge) === "rpvst") &&
    [joint.here.end, joint.there.end].every((end: FabricEnd) => index.port(end)?.vlans.kind === "trunk")
  );
}

function makeLayer(index: FabricIndex, domain: VlanDomain): Layer {
  const { bundlesOf } = bridgeTable(index);
  const between = ({ near, far }: BundleView): boolean => near.isForwarding && far.isForwarding;
  const open = bundlesOfVlan(index, domain).filter((view) => between(view) && isOpen(index, domain, view));
  const loops = loopsOf(index, domain, open);
  const uncertaintiesByLoop = new Map(loops.flatMap((loop) => loop.bundles.map((bundle) => [bundle, loop.message])));
  const steps = new Map<Bridge, readonly Step[]>();
  const stepsAt = (bridge: Bridge): readonly Step[] =>
    bundlesOf(bridge)
      .filter(between)
      .flatMap((view) => stepsOver(index, domain, view))
      .map((step): Step => {
        const uncertainty = uncertaintiesByLoop.get(step.view.bundle);
        return uncertainty === undefined ? step : { ...step, doubts: [...step.doubts, uncertainty] };
      });
  return { domain, loops, stepsOf: (bridge) => remembered(steps, bridge, () => stepsAt(bridge)) };
}

function isOpen(index: FabricIndex, domain: VlanDomain, view: BundleView): boolean {
  return passesBundle(index, domain, view) !== "no" && !forwardingTrees(index, domain).blocked.has(view.bundle);
}

export const stepBack = (step: Step, domain: VlanDomain): Step => ({ ...step, view: step.view.back(), domain });

/** Returns at most one step: a bundle either keeps frames in their VLAN or moves them to a single other VLAN. */
export function stepsOver(index: FabricIndex, domain: VlanDomain, view: BundleView): readonly Step[] {
  const trees = forwardingTrees(index, domain);
  if (trees.blocked.has(view.bundle)) return [];
  const doubts = trees.doubtful.get(view.bundle)?.doubts ?? [];
  const carries = passesBundle(index, domain, view);
  if (carries !== "no") {
    const assumed = bundlePassage(index, domain, view)?.assumed ?? [];
    return [{ view, domain, carries: mayBeCutOff(index, domain, view) ? "unknown" : carries, doubts, assumed }];
  }
  const joint = bundleJoint(index, domain, view);
  if (joint === undefined || isJointBlocked(index, joint, view)) return [];
  if (forwardingTrees(index, joint.domain).blocked.has(view.bundle)) return [];
  return [{ view, domain: joint.domain, carries: "yes", doubts, assumed: [] }];
}

const cuts = memoTable<boolean>("rings that may cut a VLAN off");

/** True if spanning tree may block this bundle and leave only a bundle without the VLAN open. */
export function mayBeCutOff(index: FabricIndex, domain: VlanDomain, view: BundleView): boolean {
  const trees = forwardingTrees(index, domain);
  const ring = trees.doubtful.get(view.bundle);
  if (ring === undefined || trees.perVlan.has(view.bundle)) return false;
  return index.remember(cuts, `${domain.key}\n${ring.bundles[0]?.bundle.id ?? ""}`, () =>
    ring.bundles.some((member) => passesBundle(index, domain, member) !== "yes"),
  );
}
