import { note } from "./print.ts";

/**
 * Cuts a list of the newest entries to its limit, and says so on standard error.
 * @param items contains one entry more than `limit` if older ones exist.
 */
export function cutList<Item>(
  items: readonly Item[],
  limit: number,
  next = "",
): { items: readonly Item[]; isCut: boolean } {
  const isCut = items.length > limit;
  if (isCut) note(`only the newest ${limit} entries are shown${next === "" ? "" : `; ${next}`}`);
  return { items: items.slice(0, limit), isCut };
}
