import { figureText } from "@trunkline/model";

export { countText, figureText, listText, rateText, ratioText } from "@trunkline/model";

export function latencyText(us: number): string {
  return Math.abs(us) >= 1_000 ? `${figureText(us / 1_000)} ms` : `${figureText(us)} µs`;
}

export const bothText = (count: number): string => (count === 2 ? "both" : "all");
