/**
 * Checks the decoders and encoders with one hostile packet. Decoders must throw nothing but PacketError, the size of
 * the result must be proportional to the packet, and encoded layers must decode to the same values.
 */
import { PacketError } from "../errors.ts";
import type { Frame } from "../frame/decode-frame.ts";
import { decodeFrame } from "../frame/decode-frame.ts";
import type { Layer } from "../frame/layer.ts";
import { MAX_LAYERS, MAX_VALUES_PER_BYTE, MAX_VALUES_PER_LAYER } from "../limits.ts";
import { roundTrip } from "./round-trip.ts";
import type { RoundTripResult, RoundTripScope } from "./round-trip.ts";

/** Packets up to this size are not counted in quick runs, because their results cannot grow much. */
const quicklyCountedBytes = 512;

export interface Examination {
  readonly frame: Frame;
  readonly encoded: readonly RoundTripResult[];
}

/**
 * @param scope "messages" skips the round trip of Ethernet and IP headers and the size check of small packets, which
 * take most of the time.
 * @throws Error, but not PacketError, if the packet reveals a defect of this package.
 */
export function examine(bytes: Uint8Array, scope: RoundTripScope = "all"): Examination {
  return examineFrame(bytes, decodeFrame(bytes), scope);
}

/** Like `examine`, for a frame that is already decoded. Benchmarks use it to time the decoder alone. */
export function examineFrame(bytes: Uint8Array, frame: Frame, scope: RoundTripScope): Examination {
  const { layers, problem } = frame;
  if (layers.length > MAX_LAYERS) throw new Error(`${layers.length} layers are more than ${MAX_LAYERS}`);
  if (problem !== undefined) assertProblem(problem, bytes.length);
  if (scope === "all" || bytes.length > quicklyCountedBytes) assertSize(layers, bytes.length);
  return { frame, encoded: roundTrip(bytes, frame, scope) };
}

function assertSize(layers: readonly Layer[], length: number): void {
  const limit = MAX_VALUES_PER_LAYER * (layers.length + 1) + MAX_VALUES_PER_BYTE * length;
  const values = countValues(layers, limit);
  if (values > limit) throw new Error(`more than ${limit} values were read from ${length} bytes`);
}

function assertProblem(problem: PacketError, length: number): void {
  if (!(problem instanceof PacketError)) throw new Error("the problem is no PacketError");
  const { protocol, field, offset, hint } = problem;
  if (protocol === "" || field === "" || hint === "")
    throw new Error(`a problem without place or hint: ${problem.message}`);
  if (!(offset >= 0 && offset <= length)) throw new Error(`a problem outside of ${length} bytes: ${problem.message}`);
}

function countValues(value: unknown, limit: number): number {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return 1;
  let count = 1;
  for (const name in value) {
    count += countValues(Reflect.get(value, name), limit - count);
    if (count > limit) return count;
  }
  return count;
}
