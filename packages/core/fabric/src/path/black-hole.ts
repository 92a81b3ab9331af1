/**
 * Estimates how long traffic misses an endpoint after it resumed on the target.
 *
 * Switches learn the new location from an announcement or from the endpoint's next frame. Without either, they send
 * frames to the old location until the MAC entry expires. An interconnect that does not flood unknown addresses then
 * never finds the endpoint. Host routes change some time after the endpoint's first frame. Until then, packets go to
 * the routers of the old site: a detour in a stretched segment, a black hole in others.
 */
import type { FabricIndex, Placement } from "../fabric-index.ts";
import { attachedTo } from "../fabric-index.ts";
import type { Flow, Link } from "../fabric.ts";
import { policyOf } from "./destination.ts";
import { flowEnds } from "./flow-ends.ts";
import { flowPathIn } from "./flow-path.ts";
import type { Crossing, FlowImpact, FlowPath, Path } from "../traffic-path.ts";

type BlackHole = FlowImpact["blackHole"];

/** Recommended ageing time of MAC entries (IEEE 802.1Q-2018, 8.8.3). */
const macAgeingMs = 300_000;

export function blackHoleOf(index: FabricIndex, flow: Flow, placement: Placement, after: FlowPath): BlackHole {
  const holes = (["forward", "reverse"] as const).flatMap((path) => {
    const endpoint = path === "forward" ? flow.to : flow.from;
    const target = attachedTo(index, placement, endpoint);
    if (target === undefined || target === index.endpoint(endpoint)?.device || !arrives(after[path])) return [];
    return [unannounced(index, endpoint, target, after[path]), lateRoutes(index, flow, path, endpoint, placement)];
  });
  // The longest black hole counts. One without a known end is the longest.
  const [worst] = holes
    .filter((hole) => hole.kind === "until")
    .toSorted((left, right) => (right.ms ?? Number.POSITIVE_INFINITY) - (left.ms ?? Number.POSITIVE_INFINITY));
  return worst ?? { kind: "none" };
}

function unannounced(index: FabricIndex, endpoint: string, target: string, path: Path): BlackHole {
  const announces = index.device(target)?.announces ?? "yes";
  const crossings = lastCrossings(path);
  if (announces === "yes" || crossings.length === 0) return { kind: "none" };
  const cause =
    announces === "no"
      ? `${target} does not send reverse ARP for ${endpoint}`
      : `it is unknown whether ${target} sends reverse ARP for ${endpoint}`;
  const closed = crossings.find(({ link }) => !floods(index.link(link)));
  if (closed !== undefined)
    return {
      kind: "until",
      why: `${cause}, and ${closed.link} does not flood unknown unicast: ${endpoint} is unreachable until it sends a packet`,
    };
  return {
    kind: "until",
    ms: macAgeingMs,
    why: `${cause}: ${endpoint} is unreachable until it sends a packet or the switches forget its old port`,
  };
}

/** Tells whether the link floods unknown unicast frames. OTV does not by default. */
function floods(link: Link | undefined): boolean {
  const flooding = link?.dci?.floodsUnknownUnicast ?? (link?.dci?.technology === "otv" ? "no" : "yes");
  return flooding !== "no";
}

function lateRoutes(
  index: FabricIndex,
  flow: Flow,
  path: "forward" | "reverse",
  endpoint: string,
  placement: Placement,
): BlackHole {
  const ends = flowEnds(index, flow, { placement });
  const nic = ends.kind === "known" ? (path === "forward" ? ends.to : ends.from).nic : undefined;
  const policy = nic === undefined ? undefined : policyOf(index, nic.segment);
  if (policy === undefined || policy.mode === "prefix") return { kind: "none" };
  const stale = flowPathIn(index, flow, { placement, routedPlacement: new Map() });
  if (arrives(stale[path])) return { kind: "none" };
  return {
    kind: "until",
    ms: policy.convergeMs,
    why: `host routes for ${endpoint} lead to its old site until the network has learned the address in the new one`,
  };
}

const arrives = (path: Path): boolean =>
  path.kind === "known" || (path.kind === "open" && path.paths.some((branch) => arrives(branch.path)));

function lastCrossings(path: Path): readonly Crossing[] {
  if (path.kind === "open") return path.paths.flatMap((branch) => lastCrossings(branch.path));
  return path.kind === "known" ? (path.legs.at(-1)?.crossings ?? []) : [];
}
