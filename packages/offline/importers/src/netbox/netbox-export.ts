/**
 * Reads saved responses of NetBox's REST API by path: `{ "dcim/devices": …, "dcim/interfaces": … }`. A response is a
 * list, a page (`count`, `next`, `results`) or a list of pages.
 */
import { importError, macText } from "@trunkline/fabric";
import type { NoteList } from "@trunkline/fabric";
import { at, entriesOf, isAbsent, isMapping, itemsOf, maybeNumber, maybeText, numberOf } from "../source.ts";
import type { Source } from "../source.ts";

export interface NetboxExport {
  readonly list: (path: string) => readonly Source[];
  readonly has: (path: string) => boolean;
  /** False if the path is missing or only some of its pages were exported. */
  readonly isComplete: (path: string) => boolean;
}

export function netboxExport(root: Source, notes: NoteList): NetboxExport {
  const lists = new Map<string, readonly Source[]>();
  const partial = new Set<string>();
  for (const [key, answer] of entriesOf(root)) {
    const path = key.replace(/^\/?(?:api\/)?/, "").replace(/\/$/, "");
    if (lists.has(path)) throw importError(key, `contains ${path}, which the export already has`);
    const objects = objectsOf(answer, (page, found, count) => {
      partial.add(path);
      notes.add(
        page,
        `has ${found} of ${count} objects: export the other pages too, each from the \`next\` field of the previous one`,
      );
    });
    lists.set(
      path,
      objects.toSorted((left, right) => numberOf(at(left, "id")) - numberOf(at(right, "id"))),
    );
  }
  return {
    list: (path) => lists.get(path) ?? [],
    has: (path) => lists.has(path),
    isComplete: (path) => lists.has(path) && !partial.has(path),
  };
}

type ReportMissing = (page: string, found: number, count: number) => void;

function objectsOf(answer: Source, reportMissing: ReportMissing): readonly Source[] {
  if (isMapping(answer)) return pagesOf([answer], reportMissing);
  const items = itemsOf(answer);
  const isPaged = items.length > 0 && items.every((item) => isMapping(item) && !isAbsent(at(item, "results")));
  return isPaged ? pagesOf(items, reportMissing) : items;
}

function pagesOf(pages: readonly Source[], reportMissing: ReportMissing): readonly Source[] {
  const objects = pages.flatMap((page) => {
    const results = at(page, "results");
    if (isAbsent(results)) throw importError(results.path, "is missing in this page of the NetBox API");
    return itemsOf(results);
  });
  const [first] = pages;
  const count = first === undefined ? undefined : maybeNumber(at(first, "count"));
  if (first !== undefined && count !== undefined && objects.length < count)
    reportMissing(first.path, objects.length, count);
  return objects;
}

export function choiceOf(source: Source): string | undefined {
  return isMapping(source) ? maybeText(at(source, "value")) : maybeText(source);
}

export function idOf(source: Source): number | undefined {
  if (isAbsent(source)) return undefined;
  return isMapping(source) ? numberOf(at(source, "id")) : maybeNumber(source);
}

export function nameOf(source: Source): string | undefined {
  if (!isMapping(source)) return undefined;
  return maybeText(at(source, "name")) ?? maybeText(at(source, "display"));
}

export function byId(objects: readonly Source[]): ReadonlyMap<number, Source> {
  return new Map(objects.map((object) => [numberOf(at(object, "id")), object]));
}

/**
 * Returns the MAC address of an interface. Since NetBox 4.2 an interface has a list of them, and `mac_address` is empty
 * unless one is primary (netbox-community/netbox#18708).
 */
export function macOf(port: Source): string | undefined {
  const listed = itemsOf(at(port, "mac_addresses"));
  const only = listed.length === 1 ? listed[0] : undefined;
  const text = maybeText(at(port, "mac_address")) ?? (only && maybeText(at(only, "mac_address")));
  return macText(text ?? "");
}
