/** Path of a flow as numbers: link directions and their shares. */
import type { Path } from "../traffic-path.ts";
import type { LinkTable } from "./link-table.ts";

export interface FlowTrack {
  readonly forward: Track;
  readonly reverse: Track;
}

/** Path of one direction of a flow. Links that are crossed twice are listed twice. */
export interface Track {
  /**
   * Numbers of link directions. Negative values are placeholders for entries of `own`, so read them with `directionAt`.
   */
  readonly places: Int32Array;
  /** Share of the flow on each direction, multiplied by the probability of the path. */
  readonly shares: Float64Array;
  /** Link directions of the two end hosts, for tracks that are shared between similar flows. */
  readonly own?: readonly [Int32Array, Int32Array];
  readonly isUnsure: boolean;
  /** Set if a part of the flow is on no link. Contains the last reason if there are several. */
  readonly lost?: LostTrack;
}

export function directionAt({ places, own }: Track, at: number): number {
  const place = places[at] ?? 0;
  if (place >= 0 || own === undefined) return place;
  const hole = -place - 1;
  return ((hole & 1) === 0 ? own[0] : own[1])[hole >> 1] ?? 0;
}

export const holeFor = (end: 0 | 1, n: number): number => -(2 * n + end) - 1;

export const withEndsSwapped = (track: Track): Track => ({
  ...track,
  places: track.places.map((place) => (place >= 0 ? place : -((-place - 1) ^ 1) - 1)),
});

export interface LostTrack {
  /** "broken" if the flow does not arrive, "unknown" if its links are unknown. */
  readonly kind: "broken" | "unknown";
  readonly why: string;
}

export function trackOf(table: LinkTable, path: Path): Track {
  const track: Growing = { places: [], shares: [], isUnsure: false, lost: undefined };
  follow(table, path, 1, track);
  const { isUnsure, lost } = track;
  const [places, shares] = [Int32Array.from(track.places), Float64Array.from(track.shares)];
  return lost === undefined ? { places, shares, isUnsure } : { places, shares, isUnsure, lost };
}

interface Growing {
  readonly places: number[];
  readonly shares: number[];
  isUnsure: boolean;
  lost: LostTrack | undefined;
}

function follow(table: LinkTable, path: Path, probability: number, track: Growing): void {
  switch (path.kind) {
    case "known":
      if (probability < 1 || (path.doubts ?? []).length > 0) track.isUnsure = true;
      for (const { crossings } of path.legs)
        for (const { link, from, share } of crossings) {
          const at = table.numberOf(link, from);
          if (at === undefined) continue;
          track.places.push(at);
          track.shares.push(share * probability);
        }
      return;
    case "open":
      for (const one of path.paths) follow(table, one.path, probability * one.probability, track);
      return;
    case "broken":
      track.lost = { kind: "broken", why: path.why.message };
      return;
    case "unknown":
      track.lost = { kind: "unknown", why: path.why };
  }
}
