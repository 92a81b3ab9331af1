import type { LinkOnMap } from "@trunkline/fabric";

export interface LinkSorting {
  /** `load`: the direction with the higher load. */
  readonly by: string;
  readonly isDescending: boolean;
}

/** Links with unknown figures come last. */
export function sortLinks(
  links: readonly LinkOnMap[],
  names: ReadonlyMap<string, string>,
  { by, isDescending }: LinkSorting,
): readonly LinkOnMap[] {
  const nameOf = ({ id }: LinkOnMap): string => names.get(id) ?? id;
  const direction = isDescending ? -1 : 1;
  const byName = (one: LinkOnMap, other: LinkOnMap): number => nameOf(one).localeCompare(nameOf(other));
  if (by === "name") return links.toSorted((one, other) => direction * byName(one, other));
  const figureOf = ({ capacityBps, aToB, bToA }: LinkOnMap): number | null => {
    if (by === "capacity") return capacityBps;
    if (by === "outbound") return aToB.ratio;
    if (by === "inbound") return bToA.ratio;
    return aToB.ratio === null && bToA.ratio === null ? null : Math.max(aToB.ratio ?? 0, bToA.ratio ?? 0);
  };
  return links.toSorted((one, other) => {
    const [left, right] = [figureOf(one), figureOf(other)];
    if (left === null || right === null) return Number(left === null) - Number(right === null) || byName(one, other);
    return direction * (left - right) || byName(one, other);
  });
}
