import type { Row } from "../tables/table.ts";

/** A list in JSON, or `a, b`, `{a, b}` and `a b` in CSV. */
export function namesIn<Name extends string>(row: Row<Name>, column: Name): readonly string[] {
  const text = row.text(column);
  if (/^System\.\S+$/.test(text))
    throw row.wrong(column, "PowerShell wrote the type instead of the list; export as JSON");
  if (/^[[{]\s*["{\]]/.test(text)) {
    try {
      return [JSON.parse(text) as unknown].flat().flatMap(nameOf);
    } catch {
      throw row.wrong(column, "the list is not valid JSON");
    }
  }
  return text
    .replaceAll(/^[{[]|[\]}]$/g, "")
    .split(/[,;|\n]/)
    .map((name) => name.replaceAll(/^\s*u?'|'\s*$/g, "").trim())
    .filter((name) => name !== "");
}

function nameOf(item: unknown): readonly string[] {
  if (typeof item === "string") return [item];
  const name = typeof item === "object" && item !== null && "Name" in item ? item.Name : undefined;
  return typeof name === "string" ? [name] : [];
}
