/** Calculates the path of a frame over ports that certainly carry its segment. bridged-path.ts describes the rules. */
import type { FabricIndex } from "../fabric-index.ts";
import type { FabricEnd } from "../ports.ts";
import type { Bridge } from "./bridges.ts";
import { bridgeTable, routedEnds } from "./bridges.ts";
import { isIdleStandby } from "./host-networks.ts";
import type { Step } from "./layer.ts";
import { stepBack, stepsFrom } from "./layer.ts";
import type { Hop, Place } from "./next-hops.ts";
import { hopsTo } from "./next-hops.ts";
import { overlayTable } from "./overlay.ts";
import type { KnownBridgedPath, Stretch, Trip } from "./stretches.ts";
import { stretchesOf, summed } from "./stretches.ts";
import type { VlanDomain } from "./vlan-domain.ts";
import { domainOfSegment } from "./vlan-domain.ts";

export function knownPath(index: FabricIndex, segment: string, from: string, to: string): KnownBridgedPath | undefined {
  const domain = domainOfSegment(index, segment);
  const { bridgeOf } = bridgeTable(index);
  const [start, end] = [bridgeOf(from), bridgeOf(to)];
  if (start === undefined || end === undefined) return undefined;
  if ([from, to].some((device) => domain.vlanAt(device) === undefined)) return undefined;
  if (from === to) return summed([], { doubts: [], assumed: [] });
  const lasts = accesses(index, { domain, bridge: end }, start);
  const trip: Trip = { index, domain, from, to };
  const routes = accesses(index, { domain, bridge: start }, end).map((first) => routesOf(trip, first, lasts));
  const viable = routes.filter(({ paths }) => paths.length > 0);
  if (viable.length === 0) return undefined;
  const stretches: Stretch[] = [];
  const uncertainties = new Set<string>(routes.flatMap((route) => route.doubts));
  const assumed = new Set<FabricEnd>();
  for (const { paths } of viable)
    for (const path of paths) {
      const share = 1 / viable.length / paths.length;
      for (const stretch of path.stretches)
        stretches.push(share === 1 ? stretch : { ...stretch, share: stretch.share * share });
      for (const hop of path.hops) {
        if (hop.kind !== "bundle") continue;
        for (const uncertainty of hop.step.doubts) uncertainties.add(uncertainty);
        for (const port of hop.step.assumed) assumed.add(port);
      }
    }
  return summed(stretches, { doubts: [...uncertainties].toSorted(), assumed: sortedEnds(assumed) });
}

/** The paths that start with a given uplink of the source: one per uplink of the destination. */
interface Routes {
  readonly paths: readonly { readonly hops: readonly Hop[]; readonly stretches: readonly Stretch[] }[];
  readonly doubts: readonly string[];
}

function routesOf(trip: Trip, first: Access, lasts: readonly Access[]): Routes {
  const paths: Routes["paths"][number][] = [];
  const doubts = [...first.doubts];
  for (const last of first.isArrived ? [first] : lasts) {
    const hops = joined(trip.index, first, last);
    const stretches = hops === undefined || passesRoutedPort(trip, hops) ? undefined : stretchesOf(trip, hops);
    if (hops !== undefined && stretches !== undefined) paths.push({ hops, stretches });
    else doubts.push(`frames sent through ${uplinkOf(first)} do not reach ${uplinkOf(last)}`);
    doubts.push(...last.doubts);
  }
  return { paths, doubts };
}

const passesRoutedPort = ({ index, from, to }: Trip, hops: readonly Hop[]): boolean =>
  hops.some(
    (hop) =>
      hop.kind === "bundle" &&
      routedEnds(index, hop.step.view.bundle.links).some(({ device }) => device !== from && device !== to),
  );

const uplinkOf = ({ step, core }: Access): string => step?.view.bundle.id ?? core.bridge.name;

interface Access {
  readonly step: Step | undefined;
  readonly domain: VlanDomain;
  readonly core: Place;
  readonly isArrived: boolean;
  readonly doubts: readonly string[];
}

function accesses(index: FabricIndex, place: Place, otherEnd: Bridge): readonly Access[] {
  const isAtEnd = place.bridge === otherEnd;
  // A host that is a VTEP of the segment uses the tunnel, regardless of the VLANs on its uplinks.
  const isVtep = overlayTable(index, place.domain).membershipsOf(place.bridge).length > 0;
  if (place.bridge.isForwarding || isVtep || isAtEnd)
    return [{ step: undefined, domain: place.domain, core: place, isArrived: isAtEnd, doubts: [] }];
  const steps = stepsFrom(index, place.domain, place.bridge).filter(
    ({ view }) => !isIdleStandby(index, place.domain, view),
  );
  // A direct cable between two hosts takes precedence over switches.
  const direct = steps.filter(({ view, domain, carries }) => {
    return view.far === otherEnd && !otherEnd.isForwarding && domain === place.domain && carries === "yes";
  });
  const usable =
    direct.length > 0 ? direct : steps.filter(({ view, carries }) => view.far.isForwarding && carries === "yes");
  const doubts =
    steps.length > 1
      ? [
          `${place.bridge.name} has ${steps.length} separate uplinks for ${place.domain.name}, and it is unknown which one a VM uses`,
        ]
      : [];
  return usable.map((step) => ({
    step,
    domain: place.domain,
    core: { domain: step.domain, bridge: step.view.far },
    isArrived: direct.length > 0,
    doubts,
  }));
}

function joined(index: FabricIndex, first: Access, last: Access): readonly Hop[] | undefined {
  const head: readonly Hop[] = first.step === undefined ? [] : [{ kind: "bundle", step: first.step }];
  if (first.isArrived) return head;
  const middle = hopsTo(index, first.core, last.core);
  if (middle === undefined) return undefined;
  if (last.step === undefined) return [...head, ...middle];
  return [...head, ...middle, { kind: "bundle", step: stepBack(last.step, last.domain) }];
}

function sortedEnds(ends: ReadonlySet<FabricEnd>): readonly FabricEnd[] {
  const byText = new Map([...ends].map((end) => [`${end.device}/${end.port}`, end]));
  return [...byText].toSorted(([left], [right]) => (left < right ? -1 : 1)).map(([, end]) => end);
}
