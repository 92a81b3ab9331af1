/**
 * Reads a Linux bridge's MAC table on hosts that do not permit captures. `bridge -s -j fdb show` needs no privileges and shows the port and age of each
 * address.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { Clock, HostShell } from "@trunkline/ports";
import { z } from "zod";
import { jsonList } from "../discovery/json-list.ts";
import { inSystemPath, lastLine, sharedLimits } from "@trunkline/ports";
import { factLimits } from "./limits.ts";

export interface LearnedAddress {
  readonly mac: string;
  readonly port: string;
  /** VLAN-aware bridges only. */
  readonly vlan?: number;
  readonly ageS: number;
}

const entrySchema = z.object({
  mac: z.string(),
  ifname: z.string(),
  vlan: z.number().int().optional(),
  updated: z.number().nonnegative(),
  state: z.string().default(""),
});

/** @returns undefined if the text is not a MAC table. Excludes static entries and the host's own addresses. */
export const parseLearned = (text: string): readonly LearnedAddress[] | undefined =>
  jsonList(text, entrySchema)
    ?.filter(({ state }) => state === "")
    .map(({ mac, ifname: port, vlan, updated: ageS }) => ({
      mac: mac.toLowerCase(),
      port,
      ageS,
      vlan,
    }));

/** @returns the first matching address seen since the call; undefined after the timeout. */
export async function awaitLearned(
  shell: HostShell,
  { bridge, seconds, fits }: { bridge: string; seconds: number; fits: (entry: LearnedAddress) => boolean },
  clock: Clock,
  signal: AbortSignal,
): Promise<Known<LearnedAddress | undefined>> {
  const startedMs = clock.nowMs();
  const table = inSystemPath(["bridge", "-s", "-j", "fdb", "show", "br", bridge]);
  for (;;) {
    try {
      const { status, stdout, stderr } = await shell.run(table, { timeoutMs: sharedLimits.shellMs, signal });
      const learned = status === 0 ? parseLearned(stdout) : undefined;
      if (learned === undefined) return unknown(lastLine(stderr) || `the MAC table of ${bridge} could not be read`);
      const passedS = (clock.nowMs() - startedMs) / 1000;
      // Ages are rounded down to whole seconds.
      const found = learned.find((entry) => entry.ageS + 1 <= passedS && fits(entry));
      if (found !== undefined || passedS >= seconds) return known(found);
      await clock.sleep(factLimits.vlanCallMs, signal);
    } catch (error) {
      return unknown(messageOf(error));
    }
  }
}
