/** Moves units from the cells of a table to its header, so that spreadsheets can calculate with the figures. */

type Rows = readonly (readonly string[])[];

/** The unit of a column, and the factor to it, for each unit that the pages show. */
const units = new Map<string, readonly [unit: string, factor: number]>([
  ["%", ["%", 1]],
  ["GiB", ["GiB", 1]],
  ["kWh", ["kWh", 1]],
  ["Mbit/s", ["Mbit/s", 1]],
  ["Gbit/s", ["Mbit/s", 1_000]],
  ["ms", ["s", 0.001]],
  ["s", ["s", 1]],
  ["min", ["s", 60]],
  ["h", ["s", 3_600]],
  ["days", ["s", 86_400]],
]);

/** A column stays as it is unless all its filled cells are figures of one quantity. The first row is the header. */
export function withPlainNumbers([titles = [], ...rows]: Rows): Rows {
  const columnUnits = titles.map((_, at) => {
    const found = new Set(
      rows
        .map((row) => row[at] ?? "")
        .filter((text) => text !== "")
        .map((text) => figureOf(text)?.unit),
    );
    return found.size === 1 ? [...found][0] : undefined;
  });
  return [
    titles.map((title, at) => (columnUnits[at] === undefined ? title : `${title} (${columnUnits[at]})`)),
    ...rows.map((row) =>
      row.map((text, at) => (columnUnits[at] === undefined ? text : String(figureOf(text)?.value ?? ""))),
    ),
  ];
}

/** Reads "1,024 GiB" or "12 min 34 s". */
function figureOf(text: string): { readonly value: number; readonly unit: string } | undefined {
  const parts = text.split(/ (?=\d)/).map((part) => {
    const [, digits = "", name = ""] = /^(-?[\d,]+(?:\.\d+)?) (\S+)$/.exec(part) ?? [];
    const [unit, factor = 0] = units.get(name) ?? [];
    return { unit, value: Number(digits.replaceAll(",", "")) * factor };
  });
  const unit = parts[0]?.unit;
  if (unit === undefined || (parts.length > 1 && parts.some((part) => part.unit !== "s"))) return undefined;
  return { unit, value: Number(parts.reduce((sum, { value }) => sum + value, 0).toFixed(6)) };
}
