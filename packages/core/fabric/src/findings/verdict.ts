/** Sums up the findings. The absence of findings counts as good only if the whole network is known. */
import { badVerdict, goodVerdict, notChecked } from "@trunkline/model";
import type { StatusVerdict } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { endName } from "../ports.ts";
import { countText, listText } from "../words.ts";
import { checkFabric } from "./check.ts";
import type { Finding } from "./finding.ts";

export const isCriticalFinding = ({ severity, certainty }: Finding): boolean =>
  severity === "block" && certainty === "yes";

export interface NetworkGaps {
  /** Devices that could not be read. */
  readonly unread?: readonly string[];
  readonly isDocumentIgnored?: boolean;
}

export function networkVerdict(index: FabricIndex, gaps: NetworkGaps = {}): StatusVerdict {
  const findings = checkFabric(index);
  const critical = findings.filter(isCriticalFinding).length;
  const gap = gapOf(index, findings, gaps);
  if (critical > 0) return badVerdict(`${countText(critical, "critical problem")}${gap === null ? "" : `; ${gap}`}`);
  if (gap !== null) return notChecked(gap);
  const warnings = findings.filter(({ severity }) => severity === "warn").length;
  return goodVerdict(warnings === 0 ? "no problems found" : `no critical problems, ${countText(warnings, "warning")}`);
}

function gapOf(
  index: FabricIndex,
  findings: readonly Finding[],
  { unread = [], isDocumentIgnored = false }: NetworkGaps,
): string | null {
  const { devices, links } = index.fabric;
  if (unread.length > 0) return `could not read ${listText(unread.toSorted())}`;
  if (isDocumentIgnored) return "the fabric document could not be used";
  if (devices.length === 0) return "nothing could be checked, because no host or switch is known";
  if (links.length === 0) return "no link is known, so the paths between the hosts are unknown";
  const ends = links.flatMap(({ a, b }) => [a, b]);
  const linked = new Set(ends.map(({ device }) => device));
  const apart = devices.flatMap(({ name, kind }) => (kind === "host" && !linked.has(name) ? [name] : []));
  if (apart.length > 0) return `no link of ${listText(apart)} is known`;
  const unknown = ends.filter(
    (end) => index.device(end.device)?.kind === "switch" && index.port(end)?.vlans.kind === "unknown",
  );
  if (unknown.length > 0) return `the VLANs of ${listText(unknown.map(endName))} are unknown`;
  const assumed = ends.filter((end) => index.port(end)?.knowledge === "assumed" && index.port(end)?.isRouted !== true);
  if (assumed.length > 0) return `the VLANs of ${listText(assumed.map(endName))} are only assumed`;
  const uncertain = findings.filter(({ severity, certainty }) => severity !== "info" && certainty === "unknown").length;
  return uncertain === 0 ? null : `${countText(uncertain, "possible problem")} could not be confirmed or ruled out`;
}
