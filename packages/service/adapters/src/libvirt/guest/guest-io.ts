import { numberParam } from "@trunkline/libvirt";
import type { TypedParam } from "@trunkline/libvirt";

/** @returns undefined if statistics are incomplete. */
export function ioBytesOf(params: readonly TypedParam[]): number | undefined {
  if (["rd_bytes", "net.count"].some((name) => numberParam(params, name) === undefined)) return undefined;
  return params
    .filter(({ field }) => /^(?:(?:rd|wr)_bytes|net\.\d+\.tx\.bytes)$/.test(field))
    .reduce((sum, { field }) => sum + (numberParam(params, field) ?? 0), 0);
}
