/**
 * Converts a predicted path to expected packet counters per link, direction and VLAN. Requests use the forward path,
 * replies the reverse path.
 */
import type { FlowPath, Path } from "@trunkline/fabric";

export type Frames = ReadonlyMap<string, number>;

export const directionKey = (link: string, from: string, to: string, vlan: number): string =>
  `${link} ${from}>${to} VLAN ${vlan}`;

export type Expectation =
  | { readonly kind: "arrives"; readonly alternatives: readonly Frames[] }
  | { readonly kind: "lost"; readonly why: string }
  | { readonly kind: "none"; readonly why: string };

export type CountedVlan = (link: string, vlan: number) => number;

export function expectationOf(
  { forward, reverse }: FlowPath,
  count: number,
  countedVlan: CountedVlan = (_, vlan) => vlan,
): Expectation {
  const [requests, replies] = [choicesOf(forward), choicesOf(reverse)];
  for (const choices of [requests, replies]) if (typeof choices === "string") return { kind: "none", why: choices };
  const paths = { requests: requests as readonly Path[], replies: replies as readonly Path[] };
  const broken = [...paths.requests, ...paths.replies].find((path) => path.kind === "broken");
  const isCertain = paths.requests.length === 1 && paths.replies.length === 1;
  if (broken?.kind === "broken" && isCertain) return { kind: "lost", why: broken.why.message };
  const pairs = paths.requests.flatMap((one) => paths.replies.map((other) => [one, other] as const));
  return { kind: "arrives", alternatives: pairs.map((pair) => framesOf(pair, count, countedVlan)) };
}

function choicesOf(path: Path): readonly Path[] | string {
  if (path.kind === "unknown") return path.why;
  if (path.kind !== "open") return [path];
  const choices = path.paths.map((one) => choicesOf(one.path));
  const silent = choices.find((one) => typeof one === "string");
  return typeof silent === "string" ? silent : (choices as readonly (readonly Path[])[]).flat();
}

function framesOf(paths: readonly Path[], count: number, countedVlan: CountedVlan): Frames {
  const frames = new Map<string, number>();
  for (const path of paths)
    for (const { link, from, to, vlan, share } of "legs" in path ? path.legs.flatMap((leg) => leg.crossings) : []) {
      const key = directionKey(link, from, to, countedVlan(link, vlan));
      frames.set(key, (frames.get(key) ?? 0) + share * count);
    }
  return frames;
}

export interface PathVerdict {
  readonly agrees: boolean;
  readonly worstRatio: number;
  readonly differing: readonly string[];
}

/**
 * Compares measured counters with the prediction. If several paths are possible, traffic may switch between two of
 * them, so mixtures of two alternatives are accepted too.
 * @param measured frames without background traffic
 * @param tolerance allowed difference per direction, relative to `count`
 */
export function compare(
  alternatives: readonly Frames[],
  measured: Frames,
  count: number,
  tolerance: number,
): PathVerdict {
  const candidates = [
    ...alternatives,
    ...alternatives.flatMap((one, at) => mixtures(one, alternatives.slice(at + 1), measured)),
  ];
  const verdicts = candidates.map((expected) => verdictOf(expected, measured, count, tolerance));
  const [best] = verdicts.toSorted((left, right) => left.worstRatio - right.worstRatio);
  return best ?? { agrees: false, worstRatio: 1, differing: ["nothing was predicted"] };
}

function verdictOf(expected: Frames, measured: Frames, count: number, tolerance: number): PathVerdict {
  const keys = [...new Set([...expected.keys(), ...measured.keys()])].sort();
  const off = keys.map((key) => {
    const [predicted, seen] = [expected.get(key) ?? 0, measured.get(key) ?? 0];
    return { key, predicted, seen, ratio: Math.abs(seen - predicted) / count };
  });
  const differing = off.filter(({ ratio }) => ratio > tolerance);
  return {
    agrees: differing.length === 0,
    worstRatio: Math.max(0, ...off.map(({ ratio }) => ratio)),
    differing: differing.map(
      ({ key, predicted, seen }) => `${key}: ${Math.round(predicted)} predicted, ${Math.round(seen)} seen`,
    ),
  };
}

/** Mixes `first` with each of the others in the proportion that fits the measurement best (least squares). */
function mixtures(first: Frames, others: readonly Frames[], measured: Frames): readonly Frames[] {
  return others.map((second) => {
    const keys = [...new Set([...first.keys(), ...second.keys(), ...measured.keys()])];
    let [above, below] = [0, 0];
    for (const key of keys) {
      const difference = (first.get(key) ?? 0) - (second.get(key) ?? 0);
      above += difference * ((measured.get(key) ?? 0) - (second.get(key) ?? 0));
      below += difference * difference;
    }
    const part = below === 0 ? 1 : Math.min(1, Math.max(0, above / below));
    return new Map(keys.map((key) => [key, part * (first.get(key) ?? 0) + (1 - part) * (second.get(key) ?? 0)]));
  });
}
