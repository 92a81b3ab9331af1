/**
 * Converts a move to network load: hosts, number of streams, possible paths, and the maximum speed of a stream for its
 * TCP window and round-trip time.
 */
import { attachedTo } from "../fabric-index.ts";
import type { FabricIndex, Placement } from "../fabric-index.ts";
import type { Known, PlannedMove, Path } from "../traffic-path.ts";
import { streamChoices } from "./elephant.ts";
import type { StreamChoices } from "./elephant.ts";
import { linkTable } from "./link-table.ts";
import type { Paths } from "./paths.ts";

export interface MoveLoad extends PlannedMove {
  /** Bytes to transfer. Defaults to the endpoint's memory size. */
  readonly bytes?: number;
  readonly maxRateBps?: number;
  /** Number of TCP connections: one in QEMU, or the number of multifd channels. Default 1. */
  readonly streams?: number;
  /** TCP window per stream. Defaults to no limit. */
  readonly windowBytes?: number;
  /** Weight of a stream in the sharing. Use 1/RTT if round-trip times differ much. Default 1. */
  readonly weight?: number;
  /** The host of a VM that is no endpoint of the fabric. */
  readonly source?: string;
}

export type RoutedMove =
  | {
      readonly kind: "laid";
      readonly move: MoveLoad;
      readonly choices: StreamChoices;
      readonly streams: number;
      readonly windowBps?: number;
      readonly doubts: readonly string[];
    }
  | { readonly kind: "unplaced"; readonly move: MoveLoad; readonly why: string };

export function routeMove(
  index: FabricIndex,
  paths: Paths,
  move: MoveLoad,
  placement: Placement | undefined,
): RoutedMove {
  const unplaced = (why: string): RoutedMove => ({ kind: "unplaced", move, why });
  const source = attachedTo(index, placement, move.endpoint) ?? move.source;
  if (source === undefined) return unplaced(`the fabric has no endpoint ${move.endpoint}`);
  if (source === move.target) return unplaced(`${move.endpoint} is already on ${move.target}`);
  const path = paths.memoryPath(source, move.target);
  const choices = streamChoices(linkTable(index), path);
  if (typeof choices === "string") return unplaced(choices);
  const window = windowBound(move, path, () => paths.memoryPath(move.target, source));
  return {
    kind: "laid",
    move,
    choices,
    streams: Math.max(1, Math.floor(move.streams ?? 1)),
    ...(window.known && window.value < Infinity ? { windowBps: window.value } : {}),
    doubts: [...((path.kind === "known" ? path.doubts : undefined) ?? []), ...(window.known ? [] : [window.why])],
  };
}

/** A stream sends at most one window per round trip. */
function windowBound({ windowBytes }: MoveLoad, path: Path, back: () => Path): Known<number> {
  if (windowBytes === undefined) return { known: true, value: Infinity };
  const [outbound, inbound] = [latencyOf(path), latencyOf(back())];
  if (!outbound.known) return windowUnknown(outbound.why);
  if (!inbound.known) return windowUnknown(inbound.why);
  const roundTripUs = outbound.value + inbound.value;
  return { known: true, value: (windowBytes * bitsPerByte * microsecondsPerSecond) / roundTripUs };
}

const latencyOf = (path: Path): Known<number> =>
  path.kind === "known" ? path.latencyUs : { known: false, why: "the return path is unknown" };

const windowUnknown = (why: string): Known<number> => ({
  known: false,
  why: `the throughput that the TCP window allows is unknown: ${why}`,
});

const bitsPerByte = 8;
const microsecondsPerSecond = 1e6;
