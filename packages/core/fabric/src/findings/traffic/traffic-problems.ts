/** Trombones and busy links. They raise no alarm, because every VM stays reachable. */
import { rateText, ratioText } from "@trunkline/model";
import type { StatusVerdict } from "@trunkline/model";
import type { FabricIndex } from "../../fabric-index.ts";
import { busyLinks, linksOnMap } from "../../load/link-figures.ts";
import type { BusyLink, LinkOnMap } from "../../load/link-figures.ts";
import { countText } from "../../words.ts";
import { trombonePaths } from "./traffic-peers.ts";
import type { TrombonePath } from "./traffic-peers.ts";

export interface TrafficProblem {
  readonly id: string;
  readonly kind: "trombone" | "busy-link" | "migration-load";
  readonly severity: "warning";
  readonly title: string;
  readonly why: string;
  readonly rateBps: number;
  readonly devices: readonly string[];
}

const namedLinks = 2;

/** @param links and `trombones` are those of `index`. Pass them to include running migrations or a newer placement. */
export function trafficProblems(
  index: FabricIndex,
  links: Iterable<LinkOnMap> = linksOnMap(index),
  trombones: readonly TrombonePath[] = trombonePaths(index),
): readonly TrafficProblem[] {
  const busy = busyLinks(links);
  return [
    ...trombones.map(({ from, to, title, why, bps }): TrafficProblem => ({
      id: `trombone:${from} ${to}`,
      kind: "trombone",
      severity: "warning",
      title,
      why,
      rateBps: bps,
      devices: [from, to],
    })),
    ...loadProblem(
      "busy-link",
      busy.filter(({ hasMigration }) => !hasMigration),
    ),
    ...loadProblem(
      "migration-load",
      busy.filter(({ hasMigration }) => hasMigration),
    ),
  ];
}

function loadProblem(kind: "busy-link" | "migration-load", links: readonly BusyLink[]): readonly TrafficProblem[] {
  const [fullest] = links;
  if (fullest === undefined) return [];
  const cause = kind === "busy-link" ? "traffic fills" : "migrations fill";
  const title = `${cause} ${countText(links.length, "link")} up to ${ratioText(fullest.ratio)}`;
  const why = links
    .slice(0, namedLinks)
    .map(({ from, to, bps, ratio }) => `${rateText(bps)} of ${rateText(bps / ratio)} from ${from} to ${to}`)
    .join("; ");
  const devices = [...new Set(links.flatMap(({ from, to }) => [from, to]))];
  return [{ id: kind, kind, severity: "warning", title, why, rateBps: fullest.bps, devices }];
}

/** Replaces the warning of the network's verdict. The state stays, because scripts and exit codes depend on it. */
export function withTrafficWarning<Verdict extends StatusVerdict>(
  verdict: Verdict,
  [first, ...more]: readonly TrafficProblem[],
): Verdict {
  const others = more.length === 0 ? "" : `; ${countText(more.length, "more warning")}`;
  return { ...verdict, warning: first && `${first.title}${others}` };
}
