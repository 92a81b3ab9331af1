/** Where a row belongs in vSphere. Names of hosts and clusters are unique only within a datacenter of one vCenter. */
import { folded } from "../tables/table.ts";
import type { Row } from "../tables/table.ts";

/** Empty fields are unknown, because people delete columns before they pass an export on. */
export interface Location {
  readonly serverId: string;
  readonly server: string;
  readonly datacenter: string;
  readonly cluster: string;
}

export type LocatedRow<Name extends string = never> = Row<Name | keyof Location>;

export function locationOf(row: LocatedRow): Location {
  return {
    serverId: row.text("serverId").toLowerCase(),
    server: row.text("server").toLowerCase(),
    datacenter: row.text("datacenter"),
    cluster: row.text("cluster"),
  };
}

/** True if the names are equal or one is unknown. People who edit one sheet may type a name in another case. */
export const agree = (one: string, other: string): boolean =>
  one === "" || other === "" || one === other || folded(one) === folded(other);

/** The ID decides, because one vCenter may be reached by several names. */
export const mayShareServer = (one: Location, other: Location): boolean =>
  one.serverId !== "" && other.serverId !== "" ? one.serverId === other.serverId : agree(one.server, other.server);

export const mayShareDatacenter = (one: Location, other: Location): boolean =>
  mayShareServer(one, other) && agree(one.datacenter, other.datacenter);

/** Keeps the items that pass the test, unless none does. */
export function narrowed<Item>(items: readonly Item[], test: (item: Item) => boolean): readonly Item[] {
  const passing = items.length > 1 ? items.filter(test) : items;
  return passing.length > 0 ? passing : items;
}
