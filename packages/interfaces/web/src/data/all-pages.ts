import { TrunklineError } from "@trunkline/model";
import { limits } from "../limits.ts";
import { plural } from "../show/units.ts";

interface ListPage<T> {
  readonly items: readonly T[];
  readonly nextCursor: string | null;
}

type PageQuery = { readonly limit: number; readonly cursor: string | undefined };

/** Reads all pages of a list for an export. @throws request.too-large, because a shortened file would look complete. */
export async function allPages<T>(read: (page: PageQuery) => Promise<ListPage<T>>): Promise<readonly T[]> {
  const all: T[] = [];
  for (let cursor: string | null | undefined; cursor !== null;) {
    if (all.length >= limits.exportRows)
      throw new TrunklineError("request.too-large", `the list has more than ${plural(limits.exportRows, "row")}`, {
        hint: "Use the filters to shorten it.",
      });
    const { items, nextCursor }: ListPage<T> = await read({ limit: limits.exportPageSize, cursor });
    all.push(...items);
    cursor = nextCursor;
  }
  return all;
}
