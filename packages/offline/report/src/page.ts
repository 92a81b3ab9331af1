/** The report as one HTML page without scripts or external resources. */
import type { FabricReport } from "./data/report.ts";
import { filesSection, uncheckedSection } from "./input-sections.ts";
import { evacuationSection, sprawlSection } from "./load-sections.ts";
import { markup } from "./markup.ts";
import type { Markup } from "./markup.ts";
import { matrixSection } from "./matrix-section.ts";
import { counted, numberText } from "./parts.ts";
import { problemsSection } from "./problems-section.ts";
import { style } from "./style.ts";
import { topologySection } from "./topology-picture.ts";
import { tromboneSection } from "./trombone-section.ts";
import { verdictOf } from "./verdict.ts";

/** The start of every report. The command replaces an existing file without --force only if it starts like this. */
export const pageStart = markup`<!doctype html>\n<!-- trunkline fabric report -->\n`;

export function reportPage(report: FabricReport, createdAt: Date): string {
  const created = `${createdAt.toISOString().slice(0, 16).replace("T", " ")} UTC`;
  return markup`${pageStart}<html lang="en"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Network report, ${created}</title><style>${style}</style></head>
<body>${header(report, created)}<main>${[
    problemsSection(report),
    topologySection(report),
    matrixSection(report),
    tromboneSection(report),
    evacuationSection(report),
    sprawlSection(report),
    uncheckedSection(report),
    filesSection(report),
  ]}</main>
<footer>Created by <code>trunkline network report</code> from saved files. No device was contacted, so the running network may differ.</footer>
</body></html>\n`.toString();
}

export const countsText = ({
  counts: { sites, switches, hosts, vms, vlans, links },
}: FabricReport): readonly string[] => [
  ...(sites > 0 ? [counted(sites, "site")] : []),
  counted(switches, "switch", "switches"),
  counted(links, "link"),
  counted(vlans, "VLAN"),
  counted(hosts, "host"),
  counted(vms, "VM"),
];

function header(report: FabricReport, created: string): Markup {
  const { tone, headline, critical, warnings, restrictedVms } = verdictOf(report);
  const { counts, trombones, unchecked, files, clusters } = report;
  /** A tile without a number stands for a question that the input cannot answer. */
  const tile = (target: string, count: number | undefined, toneIfAny: string, one: string, many: string): Markup =>
    markup`<a class="tile ${count !== undefined && count > 0 && toneIfAny}" href="#${target}"><b>${count === undefined ? "?" : numberText(count)}</b>${count === 1 ? one : many}</a>`;
  const isOpen =
    clusters.length === 0 ||
    unchecked.some(({ kind }) => kind === "vm-networks") ||
    clusters.some(({ rows }) => rows.some(({ cells }) => cells.some(({ state }) => state === "unknown")));
  const unused = files.filter(({ kind }) => kind === "unused").length;
  return markup`<header><div class="title"><h1>Network report</h1><span>${created}</span></div>
<p class="quiet">${countsText(report).join(" · ")}${unused > 0 && markup` · <a href="#files">${counted(unused, "file")} not used</a>`}</p>
<p class="verdict ${tone}">${headline}</p>
<div class="tiles">${[
    tile("problems", critical, "block", "critical problem", "critical problems"),
    tile("problems", warnings, "warn", "warning", "warnings"),
    tile(
      "vlans",
      restrictedVms === 0 && isOpen ? undefined : restrictedVms,
      "warn",
      "VM cannot run on every host",
      "VMs cannot run on every host",
    ),
    tile(
      "trombones",
      counts.sites < 2 && trombones.length === 0 && isOpen ? undefined : trombones.length,
      "warn",
      "detour to a gateway",
      "detours to a gateway",
    ),
    tile("unchecked", unchecked.length, "unknown", "gap in the input", "gaps in the input"),
  ]}</div>
<nav aria-label="Sections"><a href="#problems">What would break</a><a href="#topology">Topology</a><a href="#vlans">VLANs</a><a href="#trombones">Trombones</a><a href="#evacuations">Link load</a><a href="#sprawl">VLAN sprawl</a><a href="#unchecked">Not checked</a><a href="#files">Files</a></nav></header>\n`;
}
