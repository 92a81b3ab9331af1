/** Trombones and busy links. They raise no alarm, because every VM stays reachable. */
import { rateText, ratioText } from "@trunkline/model";
import type { StatusVerdict } from "@trunkline/model";
import type { FabricIndex } from "../../fabric-index.ts";
import { busyLinks, linksOnMap } from "../../load/link-figures.ts";
import type { BusyLink } from "../../load/link-figures.ts";
import { countText } from "../../words.ts";
import { trombonePaths } from "./traffic-peers.ts";

export interface TrafficProblem {
  readonly id: string;
  readonly kind: "trombone" | "busy-link";
  readonly severity: "warning";
  readonly title: string;
  readonly why: string;
  readonly rateBps: number;
  readonly devices: readonly string[];
}

const namedLinks = 2;

/** Migrations are no reason for a warning: they are ordered, and give way to other traffic. */
export function trafficProblems(index: FabricIndex): readonly TrafficProblem[] {
  return [
    ...trombonePaths(index).map(({ from, to, title, why, bps }): TrafficProblem => ({
      id: `trombone:${from} ${to}`,
      kind: "trombone",
      severity: "warning",
      title,
      why,
      rateBps: bps,
      devices: [from, to],
    })),
    ...loadProblem(busyLinks(linksOnMap(index))),
  ];
}

function loadProblem(links: readonly BusyLink[]): readonly TrafficProblem[] {
  const [fullest] = links;
  if (fullest === undefined) return [];
  const title = `traffic fills ${countText(links.length, "link")} up to ${ratioText(fullest.ratio)}`;
  const why = links
    .slice(0, namedLinks)
    .map(({ from, to, bps, ratio }) => {
      const load = ratio > 1 ? `a demand of ${rateText(bps)} for` : `${rateText(bps)} of`;
      return `${load} ${rateText(bps / ratio)} from ${from} to ${to}`;
    })
    .join("; ");
  const devices = [...new Set(links.flatMap(({ from, to }) => [from, to]))];
  return [{ id: "busy-link", kind: "busy-link", severity: "warning", title, why, rateBps: fullest.bps, devices }];
}

/** Replaces the warning of the network's verdict. The state stays, because scripts and exit codes depend on it. */
export function withTrafficWarning<Verdict extends StatusVerdict>(
  verdict: Verdict,
  [first, ...more]: readonly TrafficProblem[],
): Verdict {
  const others = more.length === 0 ? "" : `; ${countText(more.length, "more warning")}`;
  return { ...verdict, warning: first && `${first.title}${others}` };
}
