/** The matrices of VLANs and hosts or switches, and the VMs that some hosts would cut off. */
import { rangeText } from "@trunkline/fabric";
import type { FabricReport } from "./data/report.ts";
import type { ClusterMatrix, MatrixCell, MatrixRow, VlanMatrix } from "./data/vlan-matrix.ts";
import { joined, markup } from "./markup.ts";
import type { Content, Markup } from "./markup.ts";
import {
  counted,
  empty,
  nameList,
  numberText,
  omitted,
  problemLink,
  section,
  shortened,
  shortName,
  shown,
  table,
} from "./parts.ts";

const signs: Readonly<Record<MatrixCell["state"], string>> = {
  ok: "✓",
  cut: "✕",
  standby: "!",
  unknown: "?",
  undefined: "✕",
  absent: "–",
};

/** Columns of one table that fit on a printed page, and tables of one matrix. */
const columnsInTable = 16;
const tablesOfMatrix = 3;
const healthyRowsOfLongTable = 8;
/** Clusters with a matrix on the page. */
const matricesShown = 20;

const legend = (entries: readonly (readonly [MatrixCell["state"], string])[]): Markup =>
  markup`<p class="legend">${entries.map(([state, text]) => markup`<span><b class="cell ${state}">${signs[state]}</b> ${text}</span>`)}</p>`;

export function matrixSection(report: FabricReport): Markup {
  const { clusters, switchVlans } = report;
  if (switchVlans !== null)
    return section(
      "vlans",
      "VLANs on each switch",
      "If an RVTools export gives the networks of the VMs, this section shows the hosts that each VLAN reaches, and the hosts on which each VM would be cut off.",
      switchVlans.rows.length === 0
        ? empty("No switch lists its VLANs.")
        : [
            legend([
              ["ok", "defined"],
              ["undefined", "used by a port or SVI, but not defined; with a number: does not cross VXLAN"],
              ["absent", "not defined"],
              ["unknown", "unknown"],
            ]),
            matrix(report, switchVlans, "switch", "switches"),
          ],
    );
  const worstFirst = clusters.toSorted((a, b) => weightOf(b) - weightOf(a));
  const drawn = worstFirst.filter(
    (cluster, at) => at < matricesShown && (weightOf(cluster) > 0 || clusters.length <= 3),
  );
  const clean = worstFirst.filter((cluster) => weightOf(cluster) === 0 && !drawn.includes(cluster));
  return section(
    "vlans",
    "VLANs on each host",
    "A VM can migrate to a host only if the host has its port group, and every trunk from there to the rest of the VLAN carries it.",
    [
      legend([
        ["ok", "works"],
        ["cut", "cut off"],
        ["standby", "fails on the standby uplink"],
        ["unknown", "unknown"],
        ["absent", "not used"],
      ]),
      drawn.map((cluster) => clusterPart(report, cluster)),
      clean.length > 0 &&
        markup`<div class="names">Every VLAN reaches every host in ${counted(clean.length, "cluster")}: ${nameList(clean.map(({ name }) => name))}</div>`,
      omitted(clusters.length - drawn.length - clean.length, "more cluster"),
    ],
  );
}

const isFaulty = ({ state }: MatrixCell): boolean => state === "cut" || state === "standby" || state === "undefined";

const weightOf = ({ rows }: VlanMatrix): number =>
  rows.some(({ cells }) => cells.some(isFaulty))
    ? 2
    : Number(rows.some(({ cells }) => cells.some(({ state }) => state === "unknown")));

function clusterPart(report: FabricReport, cluster: ClusterMatrix): Markup {
  const { name, vms, columns, cutOff } = cluster;
  const rows = cutOff.slice(0, shown.rows).map((group): readonly Content[] => [
    [
      nameList(group.vms),
      group.cutOffNow.length > 0 && markup`<div class="now">Cut off now: ${nameList(group.cutOffNow)}</div>`,
    ],
    nameList(group.hosts.map(shortName)),
    rangeText(group.vlans),
    joined(
      group.problems.slice(0, 6).map((number) => problemLink(report, number)),
      " ",
    ),
  ]);
  return markup`<h3>${name === "" ? "Hosts without a cluster" : `Cluster ${name}`} <span class="quiet">${counted(columns.flat().length, "host")}, ${counted(vms, "VM")}</span></h3>${[
    matrix(report, cluster, "host", "hosts"),
    rows.length > 0 && table(["These VMs", "would be cut off on", "VLAN", "Problem"], rows),
    omitted(cutOff.length - rows.length, "more group of VMs", "more groups of VMs"),
  ]}`;
}

function matrix(report: FabricReport, { columns, rows }: VlanMatrix, one: string, many: string): Content {
  const isBad = (at: number): number => Number(rows.some(({ cells }) => cells.slice(at, at + 1).some(isFaulty)));
  const order = [...columns.keys()];
  if (columns.length > columnsInTable) order.sort((a, b) => isBad(b) - isBad(a));
  const pages = Array.from({ length: Math.min(tablesOfMatrix, Math.ceil(order.length / columnsInTable)) }, (_, page) =>
    order.slice(page * columnsInTable, (page + 1) * columnsInTable),
  );
  const hidden = order.slice(tablesOfMatrix * columnsInTable).flatMap((at) => columns[at] ?? []);
  return [
    pages.map((places) => {
      const own = {
        columns: places.map((at) => columns[at] ?? []),
        rows: rows.map((row) => ({ ...row, cells: places.flatMap((at) => row.cells[at] ?? []) })),
      };
      return matrixTable(report, own);
    }),
    omitted(hidden.length, `more ${one}`, `more ${many}`),
  ];
}

function matrixTable(report: FabricReport, { columns, rows }: VlanMatrix): Content {
  const alike = [
    ...Map.groupBy(rows, (row) =>
      rows.length <= shown.rows ? row : row.cells.map(({ state, problem }) => `${state}${problem}`).join(),
    ).values(),
  ];
  const isBad = ([row]: readonly MatrixRow[]): number => Number(row?.cells.some(isFaulty));
  const most = Math.min(2 * shown.rows, alike.filter(isBad).length + healthyRowsOfLongTable);
  const lines = alike.length <= shown.rows ? alike : alike.sort((a, b) => isBad(b) - isBad(a)).slice(0, most);
  const hasVms = rows.some(({ vms }) => vms > 0);
  const titles = columns.map(
    ([first = "", ...others]) => `${shortened(shortName(first), 22)}${others.length > 0 ? ` +${others.length}` : ""}`,
  );
  const isTurned = titles.join("").length + 3 * titles.length > 90;
  const cell = ({ state, why, problem }: MatrixCell): Markup =>
    markup`<td class="cell ${state}"${why !== undefined && markup` title="${why}"`}>${signs[state]}${state !== "unknown" && problem !== undefined && [" ", problemLink(report, problem)]}</td>`;
  const body = lines.map((group) => {
    const vms = group.reduce((sum, row) => sum + row.vms, 0);
    return markup`<tr><th scope="row">${shortened(rangeText(group.map(({ vlan }) => vlan)).replaceAll(",", ", "), 60)}</th><td>${rowName(group)}</td>${hasVms && markup`<td class="number">${vms > 0 && numberText(vms)}</td>`}${group[0]?.cells.map(cell)}</tr>\n`;
  });
  const shared = columns.flatMap((devices, at) =>
    devices.length > 1
      ? [markup`<div class="names"><b>${titles[at]}:</b> ${nameList(devices.map(shortName))}</div>`]
      : [],
  );
  return [
    markup`<table class="matrix"><thead><tr><th scope="col">VLAN</th><th scope="col">Name</th>${hasVms && markup`<th class="number" scope="col">VMs</th>`}${titles.map((title) => markup`<th class="device${isTurned && " turned"}" scope="col"><span>${title}</span></th>`)}</tr></thead><tbody>${body}</tbody></table>`,
    shared,
    omitted(rows.length - lines.flat().length, "more VLAN"),
  ];
}

function rowName([row, ...others]: readonly MatrixRow[]): Content {
  if (row === undefined || others.length > 0)
    return markup`<span class="quiet">${counted(others.length + 1, "network")} alike</span>`;
  return [row.network ?? row.segment, row.isMigration && markup` <span class="quiet">(migrations)</span>`];
}
