/**
 * Stores how many hosts each controller can reach, so that a controller without access to the hosts gives up the lease.
 * This table needs no lease and no schema version, because its data expires after seconds.
 */
import type { Pool } from "pg";
import { postgresLimits } from "./limits.ts";

const limits = {
  reachFreshMs: 20_000,
} as const;

export interface HostReachCount {
  readonly up: number;
  readonly hosts: number;
}

export const reachTable = `create table if not exists reach (
  controller text primary key, up bigint not null, hosts bigint not null, at timestamptz not null)`;

export async function reportReach(pool: Pool, controller: string, { up, hosts }: HostReachCount): Promise<void> {
  await pool.query(
    `with forgotten as (delete from reach where at < clock_timestamp() - interval '${postgresLimits.controllerKeyMs} ms')
     insert into reach values ($1, $2, $3, clock_timestamp())
     on conflict (controller) do update set up = excluded.up, hosts = excluded.hosts, at = excluded.at`,
    [controller, up, hosts],
  );
}

export async function reachOfOthers(pool: Pool, controller: string): Promise<readonly HostReachCount[]> {
  const { rows } = await pool.query<HostReachCount>(
    `select up, hosts from reach
     where controller <> $1 and at > clock_timestamp() - interval '${limits.reachFreshMs} ms'`,
    [controller],
  );
  return rows;
}
