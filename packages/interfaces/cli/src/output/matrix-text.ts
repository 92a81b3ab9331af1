import { countText, listText, tableLines } from "@trunkline/model";
import type { MatrixCell, MatrixRow, NetworkMatrix } from "@trunkline/model";
import type { Lines } from "./lines.ts";

/** A larger cluster gets one column for each state instead of each host. */
const hostColumns = 8;

const words = { ok: "ok", missing: "MISSING", unknown: "unknown" } as const;

const wordOf = (cell: MatrixCell | undefined): string =>
  cell?.isOtherCluster === true ? "–" : words[cell?.state ?? "unknown"];

export function matrixLines({ hosts, networks, readiness }: NetworkMatrix): Lines {
  const columns =
    hosts.length <= hostColumns
      ? hosts.map((title, at) => ({ title, value: ({ cells }: MatrixRow) => wordOf(cells[at]) }))
      : Object.keys(words).map((state) => ({
          title: state.toUpperCase(),
          value: ({ cells }: MatrixRow) =>
            countText(cells.filter((cell) => cell.state === state && cell.isOtherCluster !== true).length, "host"),
        }));
  const open = networks.flatMap(({ label, cells }) =>
    cells.flatMap((cell) => (cell.state === "ok" || cell.isOtherCluster === true ? [] : [{ ...cell, label }])),
  );
  const reasons = [...Map.groupBy(open, ({ host, message, fix }) => `${host} ${message} ${fix}`).values()].flatMap(
    (alike) =>
      alike.slice(0, 1).map(({ host, message, fix }) => ({
        message: `${listText(alike.map(({ label }) => label))} on ${host}: ${message}`,
        fix,
      })),
  );
  const problems = [...reasons, ...readiness.flatMap(({ checks }) => checks)];
  return [
    "",
    tableLines(networks, [
      { title: "NETWORK", value: ({ label }) => label },
      { title: "VMS", value: ({ vms }) => (vms.length === 0 ? "–" : String(vms.length)), isNumber: true },
      ...columns,
    ]),
    problems.length === 0 ? [] : "",
    problems.map(({ message, fix }) => [message, fix === undefined ? [] : `  fix: ${fix}`]),
  ];
}
