import { countText, grouped, listText, tableLines } from "@trunkline/model";
import type { MatrixRow, NetworkMatrix } from "@trunkline/model";
import type { Lines } from "./lines.ts";

/** A larger cluster gets one column for each state instead of each host. */
const hostColumns = 8;

const words = { ok: "ok", missing: "MISSING", unknown: "unknown" } as const;

export function matrixLines({ hosts, networks, readiness }: NetworkMatrix): Lines {
  const columns =
    hosts.length <= hostColumns
      ? hosts.map((title, at) => ({ title, value: ({ cells }: MatrixRow) => words[cells[at]?.state ?? "unknown"] }))
      : Object.keys(words).map((state) => ({
          title: state.toUpperCase(),
          value: ({ cells }: MatrixRow) => countText(cells.filter((cell) => cell.state === state).length, "host"),
        }));
  const open = networks.flatMap(({ label, cells }) =>
    cells.flatMap((cell) => (cell.state === "ok" ? [] : [{ ...cell, label }])),
  );
  const reasons = [...grouped(open, ({ host, message, fix }) => `${host} ${message} ${fix}`).values()].flatMap(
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
