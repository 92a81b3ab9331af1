/**
 * Selects the NICs that two endpoints use to communicate.
 *
 * Endpoints with a common segment use that segment. Otherwise each uses a NIC whose segment has a gateway. The segment
 * name breaks ties, so the order of the document does not matter. Both sides use the same address family, IPv4 if
 * possible.
 */
import { assert } from "@trunkline/model";
import { parseInterfaceAddress } from "../address/ip.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Endpoint, Nic } from "../fabric.ts";

export type Family = 4 | 6;

export interface NicFacts {
  readonly nic: Nic | undefined;
  readonly addresses: readonly { readonly text: string; readonly version: Family | undefined }[];
  readonly keyOf: (family: Family | undefined) => string;
  readonly order: string;
  readonly families: ReadonlySet<Family>;
  readonly isRouted: boolean;
}

export interface NicPair {
  readonly from: NicFacts;
  readonly to: NicFacts;
  readonly family: Family | undefined;
}

const factsTable = memoTable<readonly NicFacts[]>("NICs of an endpoint");

export function communicatingNics(index: FabricIndex, from: Endpoint, to: Endpoint): NicPair {
  let best: RankedPair | undefined;
  for (const fromNic of nicsOf(index, from))
    for (const toNic of nicsOf(index, to)) {
      const pair = rankedPair(fromNic, toNic);
      if (best === undefined || isBefore(pair, best)) best = pair;
    }
  assert(best !== undefined, "an endpoint speaks by a NIC, or by none");
  return best;
}

interface RankedPair extends NicPair {
  readonly rank: number;
}

function rankedPair(from: NicFacts, to: NicFacts): RankedPair {
  const family = commonFamily(from, to);
  const isOneSegment = from.nic !== undefined && from.nic.segment === to.nic?.segment;
  const rank = (family === "none" ? 8 : 0) + (isOneSegment ? 0 : from.isRouted && to.isRouted ? 2 : 4);
  return { from, to, family: family === "none" ? undefined : family, rank };
}

function isBefore(left: RankedPair, right: RankedPair): boolean {
  if (left.rank !== right.rank) return left.rank < right.rank;
  if (left.from.order !== right.from.order) return left.from.order < right.from.order;
  return left.to.order < right.to.order;
}

function commonFamily({ families: left }: NicFacts, { families: right }: NicFacts): Family | undefined | "none" {
  const isOpen = left.size === 0 || right.size === 0;
  for (const family of [4, 6] as const) {
    const count = Number(left.has(family)) + Number(right.has(family));
    if (count === 2 || (isOpen && count === 1)) return family;
  }
  return isOpen ? undefined : "none";
}

function nicsOf(index: FabricIndex, { name, nics }: Endpoint): readonly NicFacts[] {
  return index.remember(factsTable, name, () =>
    (nics.length === 0 ? [undefined] : nics).map((nic, place) => factsOf(index, name, nic, place)),
  );
}

function factsOf(index: FabricIndex, endpoint: string, nic: Nic | undefined, place: number): NicFacts {
  const addresses = (nic?.addresses ?? [])
    .toSorted()
    .map((text) => ({ text, version: parseInterfaceAddress(text)?.version }));
  const key = `${endpoint}\u0000${place}`;
  const keys = new Map([4, 6, undefined].map((family) => [family, `${key}\u0000${family ?? ""}`]));
  return {
    nic,
    addresses,
    keyOf: (family) => keys.get(family) ?? key,
    order: nic === undefined ? "" : [nic.segment, nic.mac ?? "", ...addresses.map(({ text }) => text)].join("\u0000"),
    families: new Set(addresses.flatMap(({ version }) => version ?? [])),
    isRouted: nic === undefined || index.gatewaysIn(nic.segment).length > 0,
  };
}
