import { actionTitle, auditTarget } from "@trunkline/api";
import { changeText } from "@trunkline/model";
import type { AuditEntry } from "@trunkline/ports";

const limits = {
  /** Entries that one request searches. The next page continues behind them. */
  batches: 40,
  batchEntries: 500,
} as const;

type Entry = AuditEntry & { readonly sequence: number };

interface AuditSearch {
  /** Number of the last entry of the previous page. */
  readonly place: number | undefined;
  readonly limit: number;
  readonly words: string | undefined;
}

/** Returns a page of the entries that contain all words. `last` is the place of the next page; undefined: there is none. */
export async function findAuditEntries<Found extends Entry>(
  read: (from: number | undefined, count: number) => Promise<readonly Found[]>,
  { place, limit, words = "" }: AuditSearch,
): Promise<{ readonly items: readonly Found[]; readonly last: number | undefined }> {
  const wanted = words
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== "");
  const count = wanted.length === 0 ? limit + 1 : limits.batchEntries;
  const items: Found[] = [];
  let last = place;
  for (let batch = 0; batch < limits.batches; batch += 1) {
    const entries = await read(last, count);
    items.push(...entries.filter((entry) => wanted.every((word) => textOf(entry).includes(word))));
    if (items.length > limit) return { items: items.slice(0, limit), last: items[limit - 1]?.sequence };
    if (entries.length < count) return { items, last: undefined };
    last = entries.at(-1)?.sequence;
  }
  return { items, last };
}

function textOf(entry: Entry): string {
  const { actor, action, subject, vms = [], changes = [] } = entry;
  const title = actionTitle(action, auditTarget(entry).verb);
  return [actor, action, title, subject, ...vms.map(({ name }) => name), ...changes.map(changeText)]
    .join(" ")
    .toLowerCase();
}
