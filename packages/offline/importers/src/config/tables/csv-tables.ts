/** Reads the CSV files that users write: cables, and the sites of switches. Writes the CSV of the open trunks. */
import { csvField } from "@trunkline/model";
import type { OpenTrunk } from "../config-import.ts";
import type { Line } from "../text/saved-lines.ts";

export interface CableRow {
  readonly device: string;
  readonly port: string;
  readonly neighbour: string;
  readonly neighbourPort: string;
  readonly line: number;
}

export type CsvTable =
  /** Without a header, the table counts only if its rows name known switches. */
  | { readonly kind: "cables"; readonly rows: readonly CableRow[]; readonly hasHeader: boolean }
  | {
      readonly kind: "sites";
      readonly rows: readonly { readonly device: string; readonly site: string; readonly line: number }[];
    };

export function openTrunksCsv(trunks: readonly OpenTrunk[]): string {
  const rows = trunks.map(({ device, port, description = "" }) => [device, port, "", "", description]);
  return [["device", "port", "neighbour", "neighbour port", "description"], ...rows]
    .map((row) => `${row.map(cellText).join(",")}\n`)
    .join("");
}

/** Users fill the file in with an editor too, so only the cells that need quotes get them. */
function cellText(text: string): string {
  const field = csvField(text.replaceAll(/\p{C}/gu, " "));
  return /^"[^",;]*"$/.test(field) ? field.slice(1, -1) : field;
}

export function csvTableOf(text: string): CsvTable | undefined {
  const [head = ""] = /^(?!sep=|#)[^\r\n]*[,;\t][^\r\n]*/m.exec(text.slice(0, 4096).replace(/^\uFEFF/, "")) ?? [];
  const [separator = ","] = [",", ";", "\t"].toSorted(
    (left, right) => head.split(right).length - head.split(left).length,
  );
  const titles = cellsOf(head, separator).map((title) =>
    title
      .toLowerCase()
      .replaceAll(/[^a-z\d]+/g, " ")
      .trim(),
  );
  const where = (pattern: RegExp): readonly number[] =>
    titles.flatMap((title, at) => (pattern.test(title) ? [at] : []));
  const side = "(?:(?:local|remote|peer|neighbou?r|source|src|target|dst|destination|from|to|side|[abz12]) ?)*";
  const ports = where(new RegExp(`^${side}(?:node |device |switch )?(?:port|interface|intf) ?${side}$`));
  const devices = where(new RegExp(`^${side}(?:device|switch|node|host|hostname|neighbou?r|peer) ?${side}(?:name)?$`));
  const [site] = where(/^(?:site|location|data ?cent(?:er|re))$/);
  const hasHeader = ports.length === 2 && devices.length === 2;
  const isOfSites = devices.length === 1 && site !== undefined && titles.length === 2;
  if (!hasHeader && !isOfSites && (titles.length < 4 || titles.length > 5)) return undefined;
  const lines: readonly Pick<Line, "number" | "text">[] = text
    .replace(/^\uFEFF/, "")
    .split(/\r\n?|\n/)
    .map((line, at) => ({ number: at + 1, text: line }))
    .filter((line) => !/^(?:sep=|#)/.test(line.text) && (line.text !== head || !(hasHeader || isOfSites)));
  const order = isOfSites
    ? [devices[0], site]
    : hasHeader
      ? [devices[0], ports[0], devices[1], ports[1]]
      : [0, 1, 2, 3];
  const rows = lines.flatMap(({ number, text: row }) => {
    const cells = cellsOf(row, separator);
    const [device = "", port = "", neighbour = "", neighbourPort = ""] = order.map((at) => cells[at ?? 0]);
    return device === "" || port === "" ? [] : [{ device, port, neighbour, neighbourPort, line: number }];
  });
  if (isOfSites) return { kind: "sites", rows: rows.map(({ device, port, line }) => ({ device, site: port, line })) };
  return { kind: "cables", rows: rows.filter(({ neighbour }) => neighbour !== ""), hasHeader };
}

function cellsOf(row: string, separator: string): readonly string[] {
  const cell = new RegExp(`(?:^|${separator})(?: *"((?:[^"]|"")*)"|([^${separator}]*))`, "g");
  return [...(row.startsWith(separator) ? ` ${row}` : row).slice(0, 4096).matchAll(cell)].map(
    ([, quoted, plain = ""]) => (quoted?.replaceAll('""', '"') ?? plain).trim(),
  );
}
