/**
 * Returns pages of VMs from a snapshot. Large clusters have a new snapshot for nearly every request, so only the VMs of
 * the page are sorted. The cursor contains the last VM instead of a position, so that the next page is also correct in
 * a newer snapshot.
 */
import { z } from "zod";
import type { ReadInputOf, Settled, VmSortKey } from "@trunkline/api";
import type { ActivityView } from "@trunkline/controller";
import type { VmEntry, VmId, VmName, VmObservation } from "@trunkline/model";
import { cursorOf, placeOf } from "./cursors.ts";
import { asMac } from "./find-anything.ts";

export type VmListQuery = ReadInputOf<"vms.list", "query">;
type VmFilters = ReadInputOf<"vms.names", "query">;

export interface VmSources {
  readonly view: ActivityView;
  readonly addresses: ReadonlyMap<VmId, readonly string[]>;
  readonly runningSince: (vm: VmObservation) => string | undefined;
  readonly nowMs: number;
}

export interface VmPage {
  readonly items: readonly VmEntry[];
  readonly nextCursor: string | null;
  readonly total: number;
  readonly snapshot: { readonly sequence: number; readonly takenAt: string };
}

type SortValue = string | number | null;
type Place = readonly [value: SortValue, id: string, host: string];

/** @throws request.invalid */
export function vmPage(sources: VmSources, query: Settled<VmListQuery>): VmPage {
  const { view } = sources;
  const { snapshot } = view;
  const { sort, order, limit, cursor } = query;
  const after = cursor === undefined ? undefined : placeIn(cursor, sort, order);
  const isWanted = filterOf(query, sources);
  const valueOf = (vm: VmObservation): SortValue =>
    sort === "runningSince" ? (sources.runningSince(vm) ?? null) : vm[sort];
  const comes = order === "ascending" ? compare : (one: Place, other: Place) => compare(other, one);
  const first: { readonly vm: VmObservation; readonly place: Place }[] = [];
  let total = 0;
  for (const vm of query.migrating === "once" ? view.vms() : snapshot.vms) {
    if (!isWanted(vm) || (query.tasks === "only" && !view.hasTask(vm))) continue;
    total += 1;
    const place: Place = [valueOf(vm), vm.id, vm.host];
    const last = first.at(-1);
    if (after !== undefined && comes(place, after) <= 0) continue;
    if (first.length > limit && last !== undefined && comes(place, last.place) > 0) continue;
    first.splice(
      placeAmong(first, (other) => comes(other.place, place) < 0),
      0,
      { vm, place },
    );
    if (first.length > limit + 1) first.pop();
  }
  const items = first.slice(0, limit);
  const last = items.at(-1);
  const nextCursor = first.length > limit && last !== undefined ? cursorOf([sort, order, ...last.place]) : null;
  return {
    items: items.map(({ vm }) => entryOf(vm, sources)),
    nextCursor,
    total,
    snapshot: { sequence: snapshot.sequence, takenAt: snapshot.takenAt },
  };
}

export const entryOf = (vm: VmObservation, { addresses, runningSince, view }: VmSources): VmEntry => ({
  ...vm,
  addresses: addresses.get(vm.id),
  runningSince: runningSince(vm),
  activity: view.ofVm(vm),
});

/** Lists each matching VM once. */
export function vmNames(sources: VmSources, filters: Settled<VmFilters>): readonly VmName[] {
  const { view } = sources;
  const matching = Map.groupBy(view.vms().filter(filterOf(filters, sources)), ({ id }) => id);
  return [...matching.values()]
    .flatMap((copies) => copies.find((copy) => copy === view.copyOf(copy.id)) ?? copies.slice(0, 1))
    .map(({ id, name, host, power, persistent }) => ({ id, name, host, power, persistent }))
    .toSorted((one, other) => compareValues(one.name, other.name));
}

function placeAmong<T>(list: readonly T[], isBefore: (item: T) => boolean): number {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const item = list[middle];
    if (item !== undefined && isBefore(item)) low = middle + 1;
    else high = middle;
  }
  return low;
}

const orderOf = z.enum(["ascending", "descending"]);
const cursorShape = z.tuple([z.string(), orderOf, z.union([z.string(), z.number(), z.null()]), z.string(), z.string()]);

function placeIn(cursor: string, sort: VmSortKey, order: z.output<typeof orderOf>): Place {
  const shape = cursorShape.refine(([itsSort, itsOrder]) => itsSort === sort && itsOrder === order);
  const [, , value, id, host] = placeOf(cursor, shape);
  return [value, id, host];
}

/** Minimum length of a text that is searched in UUIDs: their first group. */
const uuidChars = 8;

function filterOf(
  { host, power, name, text, minUptimeS, maxUptimeS }: Settled<VmFilters>,
  { addresses, runningSince, nowMs }: VmSources,
): (vm: VmObservation) => boolean {
  const part = name?.toLowerCase();
  const wanted = text?.trim().toLowerCase() ?? "";
  const mac = asMac(wanted);
  // Short parts of names, such as "db" or "10", also occur in most addresses and UUIDs.
  const [isMac, isAddress, isUuid] = [mac.includes(":"), /[.:]/.test(wanted), wanted.length >= uuidChars];
  const has = ({ id, name: own, macs }: VmObservation): boolean =>
    own.toLowerCase().includes(wanted) ||
    (isMac && macs.some((known) => known.includes(mac))) ||
    (isAddress && addresses.get(id)?.some((address) => address.includes(wanted)) === true) ||
    (isUuid && id.includes(wanted));
  const isOldEnough = (vm: VmObservation): boolean => {
    if (minUptimeS === undefined && maxUptimeS === undefined) return true;
    const since = runningSince(vm);
    const uptimeS = since === undefined ? undefined : (nowMs - Date.parse(since)) / 1_000;
    return uptimeS !== undefined && uptimeS >= (minUptimeS ?? 0) && uptimeS <= (maxUptimeS ?? Infinity);
  };
  return (vm) =>
    (host === undefined || vm.host === host) &&
    (power === undefined || vm.power === power) &&
    (part === undefined || vm.name.toLowerCase().includes(part)) &&
    (wanted === "" || has(vm)) &&
    isOldEnough(vm);
}

function compare(one: Place, other: Place): number {
  return compareValues(one[0], other[0]) || compareValues(one[1], other[1]) || compareValues(one[2], other[2]);
}

/** Compares by code units, which does not depend on the locale. Null comes first. */
function compareValues(one: SortValue, other: SortValue): number {
  if (one === other) return 0;
  if (one === null) return -1;
  if (other === null) return 1;
  return one < other ? -1 : 1;
}
