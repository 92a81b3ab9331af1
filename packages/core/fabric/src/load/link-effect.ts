/** Names the one link whose lasting change matters most after a migration. */
import type { LinkEffect, NetworkReport } from "@trunkline/model";
import type { FabricIndex, Placement } from "../fabric-index.ts";
import { trafficIndex } from "../measured/with-traffic.ts";
import type { PlannedMove } from "../traffic-path.ts";
import { LastingLoads } from "./lasting-loads.ts";
import { linkTable } from "./link-table.ts";
import { pathsOf } from "./paths.ts";
import { noticeableBps } from "./vm-uplinks.ts";

/** A link weighs more, the more hosts depend on it. */
export const linkWeights = { ofHost: 1, betweenSwitches: 3, betweenSites: 8 } as const;

export function linkWeight(index: FabricIndex, ends: readonly string[], isBetweenSites: boolean): number {
  const isOfHost = ends.some((device) => index.device(device)?.kind === "host");
  return linkWeights[isBetweenSites ? "betweenSites" : isOfHost ? "ofHost" : "betweenSwitches"];
}

export type MoveEffect = Pick<NetworkReport, "effect" | "effectUnknown">;

/** Returns the effect of each move after the moves before it. */
export function linkEffects(
  fabric: FabricIndex,
  moves: readonly PlannedMove[],
  placement?: Placement,
): readonly MoveEffect[] {
  const index = trafficIndex(fabric);
  const lasting = new LastingLoads(index, pathsOf(index), { placement });
  return moves.map((move) => {
    const effect = largestOf(index, lasting.arrive([move]));
    const effectUnknown = lasting.whyPartial([move.endpoint]);
    return { ...(effect && { effect }), ...(effectUnknown !== undefined && { effectUnknown }) };
  });
}

/** If traffic moves from one link to another, the sign of the total decides which of them is named. */
function largestOf(index: FabricIndex, change: ReadonlyMap<number, number>): LinkEffect | undefined {
  const { directions } = linkTable(index);
  const parts = [...change].map(([at, bps]) => {
    const { link = "", from = "", to = "" } = directions[at] ?? {};
    return {
      link,
      between: [from, to].toSorted(),
      isBetweenSites: index.linkFrom(link, from)?.isBetweenSites === true,
      bps,
    };
  });
  const effects = [...Map.groupBy(parts, ({ between }) => between.join("\0")).values()]
    .map((own): LinkEffect => ({
      links: [...new Set(own.map(({ link }) => link))].toSorted(),
      between: own[0]?.between ?? [],
      isBetweenSites: own.some(({ isBetweenSites }) => isBetweenSites),
      predictedBps: Math.round(own.reduce((sum, { bps }) => sum + bps, 0)),
    }))
    .filter(({ predictedBps }) => Math.abs(predictedBps) >= noticeableBps);
  const weighted = ({ between, isBetweenSites, predictedBps }: LinkEffect): number =>
    predictedBps * linkWeight(index, between, isBetweenSites);
  const sign = effects.reduce((sum, effect) => sum + weighted(effect), 0) <= -noticeableBps ? -1 : 1;
  return effects.toSorted((one, other) => sign * (weighted(other) - weighted(one)))[0];
}
