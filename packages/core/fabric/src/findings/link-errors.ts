/**
 * Rule link-errors: port counters show damaged or dropped frames on a link. TCP slows down on loss, so a few lost
 * frames in ten thousand halve the speed of a migration (Mathis et al. 1997: throughput falls with the square root of
 * the loss).
 */
import type { FabricIndex } from "../fabric-index.ts";
import type { Link } from "../fabric.ts";
import { linkId } from "../migration-path.ts";
import { endName } from "../ports.ts";
import { figureText } from "../words.ts";
import { carryingLinks } from "./carry-graph.ts";
import type { Finding } from "./finding.ts";
import { endsOf, ordered } from "./ordered.ts";
import { defaultPolicy } from "./policy.ts";

export function linkErrors(index: FabricIndex): readonly Finding[] {
  const isUsed = usedByMoves(index);
  return ordered(index).links.flatMap((link): readonly Finding[] => {
    const { errorRatio = 0, dropRatio = 0, measuredAt } = link.measured ?? {};
    const losses = [
      { ratio: errorRatio, what: "damaged", advice: "check the cable, transceivers and duplex mode at both ends" },
      {
        ratio: dropRatio,
        what: "dropped",
        advice: "add capacity to the link, or limit the bandwidth of migrations over it",
      },
    ].filter(({ ratio }) => ratio >= defaultPolicy.lossRatio);
    if (losses.length === 0) return [];
    const ends = endsOf(link).map(endName);
    const lost = losses.map(({ ratio, what }) => `${figureText(ratio * 100)} % ${what}`).join(", ");
    return [
      {
        rule: "link-errors",
        severity: isUsed(link) ? "warn" : "info",
        certainty: "yes",
        subjects: [...ends, linkId(link)],
        message: `frames between ${ends.join(" and ")} are lost (${lost}): connections over this link are slow`,
        evidence: [`port counters, read at ${measuredAt ?? "an unknown time"}`],
        advice: losses.map(({ advice }) => advice).join("; "),
      },
    ];
  });
}

function usedByMoves(index: FabricIndex): (link: Link) => boolean {
  const segments = new Set(index.fabric.devices.flatMap(({ migration }) => migration?.segment ?? []));
  const links = new Set([...segments].flatMap((segment) => carryingLinks(index, segment)));
  return (link) =>
    segments.size === 0
      ? [link.a, link.b].some(({ device }) => index.device(device)?.kind === "host")
      : links.has(linkId(link));
}
