/** The peers of a VM with their paths, and rule trombone-egress for measured traffic that crosses a link and returns. */
import type { TrafficPeer } from "@trunkline/model";
import type { FabricIndex } from "../../fabric-index.ts";
import type { Flow } from "../../fabric.ts";
import { flowsInOrder, flowsOfEndpoints } from "../../load/flow-loads.ts";
import { directionAt } from "../../load/flow-track.ts";
import type { Track } from "../../load/flow-track.ts";
import { sharedTracks } from "../../load/flow-tracks.ts";
import { linkTable } from "../../load/link-table.ts";
import { pathsOf } from "../../load/paths.ts";
import { endpointOfPeer, isDescribedPeer } from "../../measured/measured-flows.ts";
import { measuredVm, trafficIndex } from "../../measured/with-traffic.ts";
import { flowPath } from "../../path/flow-path.ts";
import { countText, listText, rateText } from "../../words.ts";
import type { Finding } from "../finding.ts";
import { defaultPolicy } from "../policy.ts";
import type { MoveSituation } from "../situation.ts";

export function peersOf(fabric: FabricIndex, vm: string): readonly TrafficPeer[] {
  const index = trafficIndex(fabric);
  const flows = flowsOfEndpoints(index, [vm]);
  const partnerOf = ({ from, to }: Flow): string => (from === vm ? to : from);
  const own = (measuredVm(index, vm)?.peers ?? []).filter(
    (peer) => peer.kind !== "vm" && !isDescribedPeer(index, vm, peer),
  );
  // Many addresses share the flow to their router, but each is listed.
  const outside = own.map((peer): TrafficPeer => {
    const { kind, name, sentBps, receivedBps, steady } = peer;
    const flow = flows.find((one) => partnerOf(one) === endpointOfPeer(index, peer));
    const many = kind === "routed" ? "others behind the gateway" : "others in the segment";
    return {
      name: name || many,
      host: null,
      source: "measured",
      sentBps,
      receivedBps,
      steady,
      ...routeOf(index, vm, flow),
    };
  });
  const named = flows.flatMap((flow): readonly TrafficPeer[] => {
    const { name = "", kind, device = null } = index.endpoint(partnerOf(flow)) ?? {};
    if (flow.measured !== undefined && kind !== "vm") return [];
    const seen = (there: number, back: number) =>
      flow.from === vm ? { sentBps: there, receivedBps: back } : { sentBps: back, receivedBps: there };
    const rates = seen(flow.rateBps, flow.reverseRateBps ?? 0);
    const steady =
      flow.measured === undefined ? rates : seen(flow.measured.steady.sentBps, flow.measured.steady.receivedBps);
    const source = flow.measured === undefined ? "document" : "measured";
    return [{ name, host: kind === "vm" ? device : null, source, ...rates, steady, ...routeOf(index, vm, flow) }];
  });
  return [...named, ...outside].toSorted(
    (one, other) => other.sentBps + other.receivedBps - one.sentBps - one.receivedBps,
  );
}

function routeOf(index: FabricIndex, vm: string, flow: Flow | undefined): Pick<TrafficPeer, "path" | "detour"> {
  if (flow === undefined) return { path: null, detour: null };
  const paths = flowPath(index, flow);
  const outward = flow.from === vm ? paths.forward : paths.reverse;
  if (outward.kind !== "known") return { path: null, detour: null };
  const devices = outward.legs.flatMap(({ crossings }) => [...new Set(crossings.map(({ to }) => to))]);
  const { forward, reverse } = sharedTracks(index, pathsOf(index), undefined)(flow);
  const hairpin = hairpinOf(index, forward) ?? hairpinOf(index, reverse);
  const isFar = paths.siteCrossings.forward + paths.siteCrossings.reverse > 0;
  return {
    path: [index.endpoint(vm)?.device ?? "", ...devices],
    detour: hairpin === undefined ? (isFar ? "crosses between the sites" : null) : hairpinText(hairpin),
  };
}

interface Hairpin {
  readonly from: string;
  readonly to: string;
  readonly isBetweenSites: boolean;
}

/** Finds a link that the track crosses in both directions. Only a switch with hosts offers a better place. */
function hairpinOf(index: FabricIndex, track: Track): Hairpin | undefined {
  const { directions } = linkTable(index);
  const isHost = (device: string): boolean => index.device(device)?.kind === "host";
  const crossed = [...track.shares.keys()].flatMap((place) => directions[directionAt(track, place)] ?? []);
  for (const [at, { link, from, to }] of crossed.entries()) {
    if (isHost(from) || !crossed.slice(at).some((back) => back.from === to && back.to === from)) continue;
    const isBetweenSites = index.linkFrom(link, from)?.isBetweenSites === true;
    if (isBetweenSites || index.linksOf(to).some(({ far }) => isHost(far.device))) return { from, to, isBetweenSites };
  }
  return undefined;
}

const hairpinText = ({ from, to, isBetweenSites }: Hairpin): string =>
  `goes from ${from} to ${to}${isBetweenSites ? " in another site" : ""} and back, to reach the gateway`;

interface Trombone extends Hairpin {
  readonly flow: Flow;
  readonly bps: number;
}

function trombonesOf(
  index: FabricIndex,
  flows: readonly Flow[],
  placement?: MoveSituation["placement"],
): readonly Trombone[] {
  const tracksOf = sharedTracks(index, pathsOf(index), placement);
  return flows.flatMap((flow) => {
    if (flow.measured?.isRouted === false) return [];
    const { forward, reverse } = tracksOf(flow);
    const { sentBps = flow.rateBps, receivedBps = flow.reverseRateBps ?? 0 } = flow.measured?.steady ?? {};
    const [there, back] = [hairpinOf(index, forward), hairpinOf(index, reverse)];
    const hairpin = there ?? back;
    return hairpin === undefined ? [] : [{ ...hairpin, flow, bps: (there ? sentBps : 0) + (back ? receivedBps : 0) }];
  });
}

const isMeasured = ({ measured }: Flow): boolean => measured !== undefined;

export interface TrombonePath extends Hairpin {
  /** The largest first. */
  readonly flows: readonly Flow[];
  readonly bps: number;
  readonly title: string;
  readonly why: string;
}

/** Returns the trombones of measured and described flows, one for each link and the largest first. */
export function trombonePaths(fabric: FabricIndex, placement?: MoveSituation["placement"]): readonly TrombonePath[] {
  const index = trafficIndex(fabric);
  return notableOf(trombonesOf(index, flowsInOrder(index), placement))
    .map(({ first: { flow, ...hairpin }, largest, bps }) => ({
      ...hairpin,
      bps,
      flows: largest.map((one) => one.flow),
      title: `a trombone between ${flow.from} and ${flow.to}${largest.length === 1 ? "" : `, and ${countText(largest.length - 1, "other pair")}`}`,
      why: `${rateText(bps)} ${hairpinText(hairpin)}`,
    }))
    .toSorted((one, other) => other.bps - one.bps);
}

export const measuredTrombones = (index: FabricIndex): readonly Finding[] =>
  index.fabric.measured === undefined ? [] : findingsOf(trombonesOf(index, flowsInOrder(index).filter(isMeasured)), "");

export function measuredTromboneOf(fabric: FabricIndex, vm: string): string | undefined {
  const index = trafficIndex(fabric);
  return findingsOf(trombonesOf(index, flowsOfEndpoints(index, [vm]).filter(isMeasured)), "")[0]?.message;
}

/** Leaves out trombones between sites, which `tromboneMoves` reports. */
export function newTrombones(index: FabricIndex, { placement, flowsOf }: MoveSituation): readonly Finding[] {
  const flows = [...new Set([...placement.keys()].flatMap(flowsOf))].filter(isMeasured);
  const before = new Set(trombonesOf(index, flows).map(({ flow }) => flow));
  const added = trombonesOf(index, flows, placement).filter(
    ({ flow, isBetweenSites }) => !isBetweenSites && !before.has(flow),
  );
  return findingsOf(added, "after the migration, ");
}

/** Groups the trombones by their link, and leaves out the groups with little traffic. */
function notableOf(trombones: readonly Trombone[]) {
  return [...Map.groupBy(trombones, hairpinText)].flatMap(([text, own]) => {
    const bps = own.reduce((sum, one) => sum + one.bps, 0);
    const largest = own.toSorted((one, other) => other.bps - one.bps);
    const [first] = largest;
    return first === undefined || bps < defaultPolicy.tromboneRateBps ? [] : [{ text, first, largest, bps }];
  });
}

function findingsOf(trombones: readonly Trombone[], when: string): readonly Finding[] {
  return notableOf(trombones).flatMap(({ text, first, largest, bps }): readonly Finding[] => {
    const { from, to, flow } = first;
    const more = largest.length === 1 ? "" : ` and of ${countText(largest.length - 1, "other pair")}`;
    return [
      {
        rule: "trombone-egress",
        severity: "warn",
        certainty: "yes",
        subjects: [from, to, flow.from, flow.to],
        message: `${when}the traffic between ${flow.from} and ${flow.to}${more} ${text}: ${rateText(bps)}`,
        figures: [{ name: "traffic with a detour", before: bps, unit: "bps" }],
        evidence: [`measured: ${listText(largest.map((one) => `${one.flow.name} (${rateText(one.bps)})`))}`],
        advice: `run the VMs on hosts near ${to}, or let a router at ${from} forward too; trunkline balance shows useful migrations`,
      },
    ];
  });
}
