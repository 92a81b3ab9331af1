import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { bridgedPath } from "../layer-two/bridged-path.ts";
import type { SegmentReach } from "../layer-two/segment-reach.ts";
import { endName } from "../ports.ts";
import type { Path } from "../traffic-path.ts";

const stretches = memoTable<Path>("bridged stretches");

/** The result does not contain the device `to`. The caller adds it as a waypoint with its role. */
export function bridged(index: FabricIndex, segment: string, from: string, to: string): Path {
  // Paths between two hosts are not cached: they are too many and rarely requested twice. Each host has paths to few
  // routers.
  if (isHost(index, from) && isHost(index, to)) return find(index, segment, from, to);
  return index.remember(stretches, `${segment}\u0000${from}\u0000${to}`, () => find(index, segment, from, to));
}

const isHost = (index: FabricIndex, device: string): boolean => index.device(device)?.kind === "host";

function find(index: FabricIndex, segment: string, from: string, to: string): Path {
  const path = bridgedPath(index, segment, from, to);
  switch (path.kind) {
    case "known":
      return {
        kind: "known",
        waypoints: [],
        legs: [{ segment, from, to, crossings: path.crossings }],
        latencyUs: path.latencyUs,
        mtu: path.mtu,
        ...(path.certainty === "yes" || path.doubts.length === 0 ? {} : { doubts: path.doubts }),
      };
    case "no-reach":
      return {
        kind: "broken",
        waypoints: [],
        legs: [],
        why: { kind: "no-reach", segment, from, to, message: reachText(path.reach, segment, from, to) },
      };
    case "unknown":
      return { kind: "unknown", why: path.why };
  }
}

function reachText(reach: SegmentReach, segment: string, from: string, to: string): string {
  const what = `${segment} does not connect ${from} and ${to}`;
  switch (reach.kind) {
    case "missing": {
      const gaps = reach.gaps.map((gap) =>
        gap.kind === "device"
          ? `VLAN ${gap.vlan} is not ${gap.isInTunnel === true ? "extended over VXLAN" : "defined"} on ${gap.device}`
          : `VLAN ${gap.vlan} is missing on ${endName(gap.port)}`,
      );
      return `${what}: ${gaps.join(", ")}`;
    }
    case "disconnected":
    case "unknown":
      return `${what}: ${reach.why}`;
    case "reached":
      return what;
  }
}
