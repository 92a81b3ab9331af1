/**
 * Calculates the bandwidth that flows leave for moves on each link. Flows take precedence. Only on hosts with traffic
 * shaping do moves have a share of their own, and only for traffic that the host sends.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { loadAt } from "./flow-loads.ts";
import type { FlowLoads } from "./flow-loads.ts";
import { shapeHost, trafficClasses } from "./host-shaping.ts";
import { linkTable } from "./link-table.ts";

export interface MoveBandwidth {
  readonly bps: number;
  /** "shares" if traffic shaping of the host changes the result. */
  readonly by: "link" | "shares";
  readonly isCapacityKnown: boolean;
}

export type MoveBandwidths = (direction: number) => MoveBandwidth;

/** Caches its results, so create a new one after each change of the loads. */
export function moveBandwidths(index: FabricIndex, loads: FlowLoads): MoveBandwidths {
  const rooms = new Map<number, MoveBandwidth>();
  return (direction) => {
    const known = rooms.get(direction);
    if (known !== undefined) return known;
    const room = roomOf(index, loads, direction);
    rooms.set(direction, room);
    return room;
  };
}

function roomOf(index: FabricIndex, loads: FlowLoads, direction: number): MoveBandwidth {
  const { from, capacityBps } = linkTable(index).directions[direction] ?? { from: "" };
  const isCapacityKnown = capacityBps !== undefined;
  const leftBps = Math.max(0, (capacityBps ?? Infinity) - loadAt(loads, direction));
  const device = index.device(from);
  const shaping = device?.kind === "host" ? (device.shaping ?? []) : [];
  if (shaping.length === 0) return { bps: leftBps, by: "link", isCapacityKnown };
  const ofClass = (name: (typeof trafficClasses)[number]): number =>
    Math.max(0, loads.byClassBps[direction * trafficClasses.length + trafficClasses.indexOf(name)] ?? 0);
  const limitBps = shaping.find(({ name }) => name === "migration")?.limitBps ?? Infinity;
  // Without a capacity, shares cannot be calculated, but a limit still applies.
  const classBps = isCapacityKnown
    ? shapeHost(
        shaping,
        { migration: Infinity, vm: ofClass("vm"), storage: ofClass("storage"), management: ofClass("management") },
        capacityBps,
      ).migration
    : limitBps;
  // Subtracts described flows of the migration class.
  const bps = Math.max(0, classBps - ofClass("migration"));
  return { bps, by: isSame(bps, leftBps) ? "link" : "shares", isCapacityKnown };
}

const isSame = (left: number, right: number): boolean =>
  left === right || Math.abs(left - right) <= rounding * Math.max(left, right);

const rounding = 1e-9;
