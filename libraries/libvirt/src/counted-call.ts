/**
 * Calls with a parameter for the number of returned values. Most libvirt drivers accept only the exact number, which
 * depends on the version: for example, hosts have four memory values up to libvirt 12.2 and five since 12.3. A call
 * with 0 returns the number.
 */
import type { CallOptions, Connection } from "./connection.ts";
import type { ProcedureArgs, ProcedureName, ProcedureResult } from "./protocol/procedures.ts";

export type CountedProcedure = {
  [P in ProcedureName]: ProcedureArgs<P> extends { readonly count: number }
    ? ProcedureResult<P> extends { readonly count: number; readonly params: readonly unknown[] }
      ? P
      : never
    : never;
}[ProcedureName];

/**
 * Caches the number of a host's values per connection. The number of a domain's values can differ by domain, so it is
 * requested each time.
 */
export async function callCounted<P extends CountedProcedure>(
  connection: Connection,
  procedure: P,
  args: Omit<ProcedureArgs<P>, "count">,
  options?: CallOptions,
): Promise<ProcedureResult<P>> {
  const callWithCount = async (count: number): Promise<ProcedureResult<P>> =>
    await connection.call(procedure, { ...args, count } as ProcedureArgs<P>, options);
  const key = "dom" in args ? undefined : `${procedure} ${JSON.stringify(args)}`;
  const counts = countsOf(connection);
  const known = key === undefined ? undefined : counts.get(key);
  if (known !== undefined && known > 0) return await callWithCount(known);
  const first = await callWithCount(0);
  if (key !== undefined) counts.set(key, first.count);
  return first.count > 0 ? await callWithCount(first.count) : first;
}

const countsByConnection = new WeakMap<Connection, Map<string, number>>();

function countsOf(connection: Connection): Map<string, number> {
  const counts = countsByConnection.get(connection) ?? new Map<string, number>();
  countsByConnection.set(connection, counts);
  return counts;
}
