/**
 * Numbers all link directions, so that loads can be stored in arrays. Numbers follow the sorted link ids, and each link
 * has two consecutive directions. Members of a link group are a bundle from the view of the sending end, which selects
 * the member.
 */
import type { Device } from "../fabric.ts";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import { linkId } from "../migration-path.ts";
import type { FabricEnd } from "../ports.ts";
import { otherTrafficBps } from "@trunkline/model";

export interface LinkDirection {
  readonly link: string;
  readonly from: string;
  readonly to: string;
  readonly capacityBps?: number;
  readonly moveBudgetBps?: number;
  readonly measuredBps?: number;
  readonly bundle?: Bundle;
}

export interface Bundle {
  readonly owner: string;
  readonly lag: string;
}

export interface LinkTable {
  readonly directions: readonly LinkDirection[];
  /** @returns undefined for unknown links or ends. */
  readonly numberOf: (link: string, from: string) => number | undefined;
  readonly membersOf: (bundle: Bundle) => readonly number[];
}

const tables = memoTable<LinkTable>("link directions by number");

export function linkTable(index: FabricIndex): LinkTable {
  return index.remember(tables, "", () => makeTable(index));
}

function makeTable(index: FabricIndex): LinkTable {
  const directions: LinkDirection[] = [];
  const numbers = new Map<string, number>();
  for (const id of index.fabric.links.map(linkId).toSorted()) {
    const link = index.link(id);
    if (link === undefined || numbers.has(id) || link.a.device === link.b.device) continue;
    const devices = [link.a.device, link.b.device].toSorted();
    numbers.set(id, directions.length);
    for (const device of devices) {
      const view = index.linkFrom(id, device);
      if (view !== undefined) directions.push(directionOf(index, view));
    }
  }
  const members = new Map<string, number[]>();
  directions.forEach(({ bundle }, at) => {
    if (bundle === undefined) return;
    const own = members.get(bundleKey(bundle)) ?? [];
    members.set(bundleKey(bundle), own);
    own.push(at);
  });
  return {
    directions,
    membersOf: (bundle) => members.get(bundleKey(bundle)) ?? [],
    numberOf: (link, from) => {
      const first = numbers.get(link);
      if (first === undefined) return undefined;
      if (directions[first]?.from === from) return first;
      return directions[first + 1]?.from === from ? first + 1 : undefined;
    },
  };
}

function directionOf(index: FabricIndex, { id, link, near, far, capacityBps }: LinkView): LinkDirection {
  const bundle = bundleOf(index.device(near.device), index.port(near)?.lag, near);
  const moveBudgetBps = link.moveBudget?.rateBps;
  const measuredBps = otherTrafficBps(link.measured, near === link.a);
  return {
    link: id,
    from: near.device,
    to: far.device,
    capacityBps,
    moveBudgetBps,
    measuredBps,
    bundle,
  };
}

const bundleKey = ({ owner, lag }: Bundle): string => `${owner} ${lag}`;

function bundleOf(
  device: Device | undefined,
  lag: string | undefined,
  { device: name }: FabricEnd,
): Bundle | undefined {
  return lag === undefined ? undefined : { owner: device?.mlag ?? name, lag };
}
