/** Counts drawn frames in a browser trace (Chromium's Trace Event Format). */

interface Trace {
  readonly traceEvents: readonly { readonly name: string; readonly ts?: number }[];
}

export const marks = { began: "pan-began", ended: "pan-ended" } as const;

export interface Frames {
  readonly perSecond: number;
  readonly longestMs: number;
}

export function framesOf(trace: string): Frames {
  const { traceEvents } = JSON.parse(trace) as Trace;
  const at = (wanted: string): number => traceEvents.find(({ name }) => name === wanted)?.ts ?? Number.NaN;
  const [beganUs, endedUs] = [at(marks.began), at(marks.ended)];
  const drawn = traceEvents
    .flatMap(({ name, ts }) => (name === "DrawFrame" && ts !== undefined && ts >= beganUs && ts <= endedUs ? [ts] : []))
    .toSorted((one, other) => one - other);
  const edges = [beganUs, ...drawn, endedUs];
  const gapsUs = edges.slice(1).map((ts, index) => ts - (edges[index] ?? ts));
  return { perSecond: drawn.length / ((endedUs - beganUs) / usPerS), longestMs: Math.max(...gapsUs) / usPerMs };
}

const usPerS = 1e6;
const usPerMs = 1e3;
