import { indexFabric } from "../fabric-index.ts";
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import type { Fabric } from "../fabric.ts";
import { pvidOf } from "../ports.ts";
import type { FabricEnd } from "../ports.ts";
import type { Spot } from "./observation.ts";

export interface Lookup {
  readonly index: FabricIndex;
  readonly linksAt: (end: FabricEnd) => readonly LinkView[];
  /** VLAN of a frame: its tag, or the untagged VLAN of the port if the document has it. */
  readonly vlanOf: (where: Spot, tag: number | undefined) => number | undefined;
}

export const endText = ({ device, port }: Spot): string => (port === undefined ? device : `${device}/${port}`);

export function lookupOf(fabric: Fabric): Lookup {
  const index = indexFabric(fabric);
  return {
    index,
    linksAt: ({ device, port }) => index.linksOf(device).filter(({ near }) => near.port === port),
    vlanOf: ({ device, port }, tag) => {
      if (tag !== undefined && tag !== 0) return tag;
      const known = port === undefined ? undefined : index.port({ device, port });
      return known === undefined ? undefined : pvidOf(known.vlans);
    },
  };
}

/**
 * Returns the latest observation per key. If several have the same time, the last one by its JSON text is used, so the
 * result does not depend on their order.
 */
export function latestBy<T extends { readonly atMs: number }>(
  observations: readonly T[],
  key: (item: T) => string,
): readonly T[] {
  const latest = new Map<string, T>();
  for (const item of observations) {
    const known = latest.get(key(item));
    if (known === undefined || isLater(item, known)) latest.set(key(item), item);
  }
  return [...latest.values()];
}

function isLater<T extends { readonly atMs: number }>(item: T, than: T): boolean {
  if (item.atMs !== than.atMs) return item.atMs > than.atMs;
  return JSON.stringify(item) > JSON.stringify(than);
}
