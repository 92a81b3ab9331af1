/**
 * Finds loops that spanning tree does not open. A broadcast frame in a loop circulates until a link is removed. A loop
 * is certain only if everything that could open it is described.
 */
import type { FabricIndex } from "../fabric-index.ts";
import type { Tri } from "../fabric.ts";
import type { Bridge, Bundle, BundleView } from "./bridges.ts";
import { passesBundle } from "./bundle-passage.ts";
import { cyclicGroups } from "./cycles.ts";
import { carriesBpdus, spanningTreeMode } from "./forwarding-trees.ts";
import { overlayTable } from "./overlay.ts";
import type { VlanDomain } from "./vlan-domain.ts";

export interface BridgingLoop {
  readonly bundles: readonly Bundle[];
  readonly links: readonly string[];
  readonly devices: readonly string[];
  readonly certainty: Tri;
  readonly message: string;
}

/** @param open bundles between forwarding bridges that spanning tree leaves open for the VLAN. */
export function loopsOf(index: FabricIndex, domain: VlanDomain, open: readonly BundleView[]): readonly BridgingLoop[] {
  const edges: { readonly a: Bridge | string; readonly b: Bridge | string; readonly view?: BundleView }[] = open.map(
    (view) => ({ a: view.near, b: view.far, view }),
  );
  // Split horizon prevents loops inside the overlay, so the overlay is one node with an edge to each member.
  for (const { name, members } of overlayTable(index, domain).overlays)
    for (const { bridge } of members) if (bridge.isForwarding) edges.push({ a: bridge, b: name });
  return cyclicGroups(edges)
    .map((group) =>
      loopOf(
        index,
        domain,
        group.flatMap(({ view }) => view ?? []),
        group.every(({ view }) => view !== undefined),
      ),
    )
    .filter((loop) => loop.links.length > 0)
    .toSorted((left, right) => ((left.links[0] ?? "") < (right.links[0] ?? "") ? -1 : 1));
}

function loopOf(
  index: FabricIndex,
  domain: VlanDomain,
  views: readonly BundleView[],
  isWithoutOverlay: boolean,
): BridgingLoop {
  const links = views.flatMap(({ bundle }) => bundle.links).toSorted();
  const bridges = [...new Set(views.flatMap(({ near, far }) => [near, far]))];
  const devices = bridges.flatMap((bridge) => bridge.devices).toSorted();
  const excuse = isWithoutOverlay ? whyUncertain(index, domain, views, bridges) : "the overlay is part of the loop";
  const ring = `${links.join(", ")} form a loop for ${domain.name} that spanning tree does not block`;
  return {
    bundles: views.map(({ bundle }) => bundle),
    links,
    devices,
    certainty: excuse === undefined ? "yes" : "unknown",
    message: excuse === undefined ? ring : `${ring}, but this is uncertain: ${excuse}`,
  };
}

function whyUncertain(
  index: FabricIndex,
  domain: VlanDomain,
  views: readonly BundleView[],
  bridges: readonly Bridge[],
): string | undefined {
  const unknownMode = bridges.find((bridge) => spanningTreeMode(index, bridge) === undefined);
  if (unknownMode !== undefined) return `the spanning tree settings of ${unknownMode.name} are unknown`;
  const [off, on] = [true, false].map((isOff) =>
    bridges.find((bridge) => (spanningTreeMode(index, bridge) === "off") === isOff),
  );
  // Some bridges without spanning tree forward BPDUs like other multicast frames, others drop them.
  if (off !== undefined && on !== undefined) return `${off.name} may forward the BPDUs of ${on.name}`;
  for (const view of views) {
    if (passesBundle(index, domain, view) === "unknown")
      return `it is unknown whether ${view.bundle.id} carries the VLAN`;
    for (const { link, id } of view.members) {
      if (link.kind !== "dci") continue;
      if (carriesBpdus(link) === "unknown") return `it is unknown whether ${id} carries BPDUs`;
      // OTV elects one edge device per VLAN, EVPN one designated forwarder. Both open loops without spanning tree.
      if (["otv", "evpn", "vxlan"].includes(link.dci?.technology ?? ""))
        return `the overlay protocol of ${id} may already block the loop`;
    }
  }
  return undefined;
}
