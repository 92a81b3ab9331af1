/**
 * Rule move-bandwidth: links that migrations fill while flows need them, and links that the flows fill after the move.
 * A memory stream without a limit takes all available bandwidth.
 */
import type { FabricIndex } from "../../fabric-index.ts";
import type { LinkLoad, LinkLoadReport } from "../../load/link-load.ts";
import { linkLoadsOver } from "../../load/link-load.ts";
import type { MoveLoad } from "../../load/move-streams.ts";
import { pathsOf } from "../../load/paths.ts";
import type { Paths } from "../../load/paths.ts";
import type { Finding } from "../finding.ts";
import type { MoveSituation } from "../situation.ts";
import { figureText, listText, ratioText, rateText } from "../../words.ts";

export function moveBandwidth(index: FabricIndex, situation: MoveSituation): readonly Finding[] {
  const { planned, policy } = situation;
  if (planned.length === 0) return [];
  const { moveRateBps } = policy;
  const moves = planned
    .slice(0, Math.max(1, policy.concurrentMoves))
    .map((move): MoveLoad => (moveRateBps === undefined ? move : { ...move, maxRateBps: moveRateBps }));
  const isWhole = moves.length === planned.length;
  const request = { seed: policy.seed, scope: "changed" } as const;
  const during = linkLoadsOver(index, isWhole ? impactPaths(index, situation) : pathsOf(index), { ...request, moves });
  const after = isWhole ? during : linkLoadsOver(index, impactPaths(index, situation), { ...request, moves: planned });
  return [
    ...during.links.flatMap((load) => fullWhileMoving(index, during, load, policy)),
    ...after.links.flatMap((load) => fullAfterwards(load, policy.utilisationRatio)),
  ];
}

/** Uses the flow paths that the move analysis has already calculated. */
function impactPaths(index: FabricIndex, { placement, impactOf }: MoveSituation): Paths {
  const paths = pathsOf(index);
  return {
    ...paths,
    flowPaths: (flow, where) => {
      // A flow that represents several similar flows is not in the index, so its path is calculated for the requested
      // places.
      const isItself = index.flow(flow.name) === flow;
      if (!isItself || (!placement.has(flow.from) && !placement.has(flow.to))) return paths.flowPaths(flow, where);
      const { before, after } = impactOf(flow);
      return where === undefined ? before : after;
    },
  };
}

function fullWhileMoving(
  index: FabricIndex,
  report: LinkLoadReport,
  load: LinkLoad,
  { utilisationRatio, flowsRatio, movesGiveWay }: MoveSituation["policy"],
): readonly Finding[] {
  const { base, during } = load.utilisation;
  const { capacityBps, baseBps, duringBps } = load;
  if (!base.known || !during.known || capacityBps === undefined || duringBps === undefined) return [];
  if (load.moves.length === 0 || during.value < utilisationRatio || base.value < flowsRatio) return [];
  const roomBps = capacityBps * utilisationRatio - baseBps;
  if (movesGiveWay === true && roomBps > 0) return [];
  const rates = report.moves.filter(({ endpoint }) => load.moves.includes(endpoint));
  const lost = load.displacedBps === undefined ? "" : `, other traffic loses ${rateText(load.displacedBps)}`;
  const uncertainties = [...load.doubts, ...rates.flatMap((rate) => ("doubts" in rate ? rate.doubts : []))];
  return [
    {
      rule: "move-bandwidth",
      severity: "warn",
      certainty: uncertainties.length === 0 ? "yes" : "unknown",
      subjects: [load.link, load.from, ...load.moves],
      message: `migrating ${listText(load.moves.map((name) => `${name}${memoryText(index, name)}`))} loads ${load.link} from ${load.from} to ${ratioText(during.value)}, together with ${rateText(baseBps)} of other traffic${lost}; ${roomBps > 0 ? `limit the migration to ${rateText(roomBps)}` : "the link is full even without the migration"}`,
      figures: [
        { name: "load", before: baseBps, after: duringBps, unit: "bps" },
        { name: "utilisation", before: base.value, after: during.value, unit: "ratio" },
      ],
      evidence: [
        ...rates.map(
          (rate) =>
            `${rate.endpoint}: ${rate.kind === "unknown" ? rate.why : `${rateText(rate.bps)}, limited by ${rate.limitedBy}`}`,
        ),
        ...new Set(uncertainties),
      ],
      advice:
        roomBps > 0
          ? `limit the migration to ${rateText(roomBps)}, or migrate when there is less traffic`
          : "migrate when there is less traffic",
    },
  ];
}

function memoryText(index: FabricIndex, endpoint: string): string {
  const memoryMiB = index.endpoint(endpoint)?.memoryMiB;
  return memoryMiB === undefined ? "" : ` (${figureText(memoryMiB / 1024)} GiB)`;
}

function fullAfterwards(load: LinkLoad, utilisationRatio: number): readonly Finding[] {
  const { base } = load.utilisation;
  const { capacityBps } = load;
  if (!base.known || capacityBps === undefined) return [];
  const afterRatio = load.afterBps / capacityBps;
  if (afterRatio < utilisationRatio || afterRatio <= base.value || base.value >= utilisationRatio) return [];
  return [
    {
      rule: "move-bandwidth",
      severity: "warn",
      certainty: load.doubts.length === 0 ? "yes" : "unknown",
      subjects: [load.link, load.from],
      message: `after the migration, ${load.link} from ${load.from} needs ${rateText(load.afterBps)} of its ${rateText(capacityBps)}; before, it needs ${rateText(load.baseBps)}`,
      figures: [
        { name: "load", before: load.baseBps, after: load.afterBps, unit: "bps" },
        { name: "utilisation", before: base.value, after: afterRatio, unit: "ratio" },
      ],
      evidence: load.doubts,
      advice: "choose another target, or leave the VM where it is",
    },
  ];
}
