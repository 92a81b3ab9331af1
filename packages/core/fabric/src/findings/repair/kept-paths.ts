/**
 * Compares the fabric before and after a repair. All existing connections must keep working.
 *
 * For each affected segment: the broadcast domain stays connected, no loop appears, VLANs are not joined, and endpoints
 * keep their gateway. For pairs of endpoints: both directions still arrive, over any routers. Small fabrics are checked
 * for all pairs, large fabrics for a sample.
 */
import { memoTable } from "../../fabric-index.ts";
import type { FabricIndex } from "../../fabric-index.ts";
import type { Endpoint } from "../../fabric.ts";
import type { Finding } from "../finding.ts";
import { segmentMtuFindings } from "../mtu-path.ts";
import { gatewayChoice } from "../../gateway/choice.ts";
import { memberDevices } from "../../layer-two/members.ts";
import { areJoined, partOf } from "../../layer-two/segment-parts.ts";
import { segmentTopology } from "../../layer-two/segment-topology.ts";
import { limits } from "../../limits.ts";
import { flowPaths } from "../../path/flow-path.ts";
import type { Path } from "../../traffic-path.ts";
import type { Objection } from "./objection.ts";

export function lostPaths(before: FabricIndex, after: FabricIndex, touched: readonly string[]): readonly Objection[] {
  const harmed = touched.flatMap((segment) => [
    ...partedDomain(before, after, segment),
    ...newFaults(before, after, segment),
    ...lostGateways(before, after, segment),
    ...newNarrowPorts(before, after, segment),
  ]);
  return harmed.length > 0 ? harmed : lostPairs(before, after, new Set(touched));
}

function partedDomain(before: FabricIndex, after: FabricIndex, segment: string): readonly Objection[] {
  const parts = new Map<number, string>();
  for (const device of [...memberDevices(before, segment)].toSorted()) {
    const part = partOf(before, segment, device);
    if (part === undefined) continue;
    const first = parts.get(part) ?? device;
    parts.set(part, first);
    if (!areJoined(after, segment, first, device))
      return [{ at: device, why: `it would no longer reach ${first} in ${segment}` }];
  }
  return [];
}

function newFaults(before: FabricIndex, after: FabricIndex, segment: string): readonly Objection[] {
  const [now, then] = [segmentTopology(before, segment), segmentTopology(after, segment)];
  const ring = then.loops.find(({ links }) => !now.loops.some((loop) => loop.links.join() === links.join()));
  const join = then.joins.find(({ link }) => !now.joins.some((known) => known.link === link));
  return [
    ...(ring === undefined
      ? []
      : [
          {
            at: ring.links[0] ?? segment,
            why: `the change would create a loop for ${segment} that spanning tree is not known to block`,
          },
        ]),
    ...(join === undefined ? [] : [{ at: join.link, why: `the change would join ${segment} with another VLAN` }]),
  ];
}

function newNarrowPorts(before: FabricIndex, after: FabricIndex, segment: string): readonly Objection[] {
  const blocks = (index: FabricIndex): readonly Finding[] =>
    segmentMtuFindings(index, segment).filter(({ severity }) => severity === "block");
  const known = new Set(blocks(before).flatMap(({ subjects }) => subjects));
  return blocks(after).flatMap(({ subjects: [at = segment] }) =>
    known.has(at)
      ? []
      : [
          {
            at,
            why: `its MTU is too small for ${segment} (MTU ${after.segment(segment)?.mtu ?? ""}): raise it first`,
          },
        ],
  );
}

function lostGateways(before: FabricIndex, after: FabricIndex, segment: string): readonly Objection[] {
  const devices = [...new Set(before.endpointsIn(segment).map(({ device }) => device))].toSorted();
  return before.gatewaysIn(segment).flatMap((gateway) => {
    const cut = devices.find(
      (device) =>
        isThere(gatewayChoice(before, gateway, device).kind) && !isThere(gatewayChoice(after, gateway, device).kind),
    );
    return cut === undefined ? [] : [{ at: cut, why: `it might lose its gateway ${gateway.name}` }];
  });
}

const isThere = (kind: ReturnType<typeof gatewayChoice>["kind"]): boolean => kind === "known" || kind === "one-of";

function lostPairs(before: FabricIndex, after: FabricIndex, touched: ReadonlySet<string>): readonly Objection[] {
  for (const [from, to] of pairsOf(before, touched)) {
    const flow = { name: `${from} to ${to}`, from, to, rateBps: 0 };
    const now = flowPaths(before, flow, {});
    if (!arrives(now.forward) && !arrives(now.reverse)) continue;
    const then = flowPaths(after, flow, {});
    if ((arrives(now.forward) && !arrives(then.forward)) || (arrives(now.reverse) && !arrives(then.reverse)))
      return [{ at: from, why: `packets between it and ${to} might no longer arrive` }];
  }
  return [];
}

const arrives = (path: Path): boolean =>
  path.kind === "known" || (path.kind === "open" && path.paths.every((one) => arrives(one.path)));

const representativeTables = memoTable<readonly Endpoint[]>("endpoints that stand for others");

/** Endpoints with the same location and segments are checked only once. */
function representativesOf(index: FabricIndex): readonly Endpoint[] {
  const representatives = new Map<string, Endpoint>();
  for (const endpoint of index.fabric.endpoints.toSorted((left, right) => (left.name < right.name ? -1 : 1))) {
    const nics = endpoint.nics.map(({ segment, gateway, forwarder }) => [segment, gateway, forwarder].join(" "));
    const key = [endpoint.device, endpoint.port ?? "", ...nics].join("\n");
    if (!representatives.has(key)) representatives.set(key, endpoint);
  }
  return [...representatives.values()];
}

function pairsOf(index: FabricIndex, touched: ReadonlySet<string>): readonly (readonly [string, string])[] {
  const all = index.remember(representativeTables, "", () => representativesOf(index));
  const isNear = ({ nics }: Endpoint): boolean => nics.some(({ segment }) => touched.has(segment));
  // A sample is spent on endpoints in the largest part of their segment, because they have the most paths to lose.
  const isConnected = ({ device, nics }: Endpoint): boolean =>
    nics.some(({ segment }) => partOf(index, segment, device) === 0);
  const isSmall = all.length ** 2 <= 2 * limits.pairsHeld;
  const near = isSmall ? all : sample(all.filter(isNear).filter(isConnected), Math.sqrt(limits.pairsSampled));
  // Each further segment needs its own topology after the repair, which is the largest cost in a large fabric.
  const further = new Set(
    sample([...new Set(all.flatMap(({ nics }) => nics[0]?.segment ?? []))], limits.segmentsSampled),
  );
  const partners = all.filter((endpoint) => isNear(endpoint) || further.has(endpoint.nics[0]?.segment ?? ""));
  const others = isSmall ? all : sample(partners.filter(isConnected), Math.sqrt(limits.pairsSampled));
  return near.flatMap(({ name: from }, at) =>
    others.flatMap(({ name: to }, other) => (from === to || (isSmall && other < at) ? [] : [[from, to] as const])),
  );
}

function sample<Item>(items: readonly Item[], count: number): readonly Item[] {
  const step = Math.max(1, items.length / count);
  return items.filter((_, at) => Math.floor(at / step) !== Math.floor((at - 1) / step));
}
