import { centre } from "./layout.ts";
import type { Box } from "./layout.ts";

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Line {
  readonly from: Point;
  readonly to: Point;
}

const inset = 16;

/** Returns a line from edge to edge, as vertical as possible. @param at index among `count` parallel links. */
export function lineBetween(one: Box, other: Box, at = 0, count = 1): Line {
  const aside = (at - (count - 1) / 2) * 24;
  const isBeside = Math.abs(centre(one).y - centre(other).y) < (one.height + other.height) / 2;
  if (isBeside) {
    const [left, right] = one.x < other.x ? [one, other] : [other, one];
    const ends = [
      { x: left.x + left.width, y: centre(left).y + aside },
      { x: right.x, y: centre(right).y + aside },
    ] as const;
    return one.x < other.x ? { from: ends[0], to: ends[1] } : { from: ends[1], to: ends[0] };
  }
  const isBelow = one.y > other.y;
  return {
    from: { x: towards(one, other) + aside, y: isBelow ? one.y : one.y + one.height },
    to: { x: towards(other, one) + aside, y: isBelow ? other.y + other.height : other.y },
  };
}

/** The links of a box fan out from the middle of its edge. */
const towards = (box: Box, other: Box): number =>
  Math.min(box.x + box.width - inset, Math.max(box.x + inset, 0.8 * centre(box).x + 0.2 * centre(other).x));

export const pointOn = ({ from, to }: Line, part: number): Point => ({
  x: from.x + (to.x - from.x) * part,
  y: from.y + (to.y - from.y) * part,
});

/** Corners of an arrow from the start of the line to its middle, for an SVG polygon. */
export function arrowOf(line: Line, width: number): string {
  const length = Math.hypot(line.to.x - line.from.x, line.to.y - line.from.y) / 2;
  if (length === 0) return "";
  const [ux, uy] = [(line.to.x - line.from.x) / (2 * length), (line.to.y - line.from.y) / (2 * length)];
  const head = Math.min(length, width * 1.6);
  const corners: readonly (readonly [along: number, aside: number])[] = [
    [0, width / 2],
    [length - head, width / 2],
    [length - head, width],
    [length - 1, 0],
    [length - head, -width],
    [length - head, -width / 2],
    [0, -width / 2],
  ];
  return corners
    .map(([along, aside]) => [line.from.x + ux * along - uy * aside, line.from.y + uy * along + ux * aside])
    .map(([x = 0, y = 0]) => `${x.toFixed(1)},${y.toFixed(1)}`)
    .join(" ");
}
