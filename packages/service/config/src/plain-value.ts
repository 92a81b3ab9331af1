import { parseDuration } from "@trunkline/model";

/** Converts `5m`, `90%` and the level `automatic` of balancing to the stored form. The schema judges all other values. */
export function plainValue<Value>(path: string, value: Value): Value | string | number {
  if (typeof value !== "string") return value;
  if (path === "balance.automation" && value === "automatic") return "full";
  if (path.endsWith("Ms")) return parseDuration(value) ?? value;
  return path.endsWith("Ratio") && /^\d+(?:\.\d+)? ?%$/.test(value) ? Number.parseFloat(value) / 100 : value;
}
