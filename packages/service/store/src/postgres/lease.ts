/**
 * Lease of the leading controller: one row with a token that increases with every takeover. Every write checks the
 * token, so a replaced controller cannot write. Only the database's clock decides when the lease ends.
 *
 * Writes lock the row `for key share`. This delays a takeover, which locks `for update`, but not the renewal of the
 * lease (PostgreSQL manual, "Row-Level Locks").
 *
 * The token is valid for one timeline only. A promoted standby may have lost the last takeover and would issue the same
 * token again.
 */
import { hostname } from "node:os";
import type { Pool, PoolClient, QueryResult } from "pg";
import { TrunklineError } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import type { LastHolder } from "../sqlite/lease.ts";
import { storeLimits } from "../limits.ts";
import { postgresLimits } from "./limits.ts";

const limits = {
  leaseRenewMs: 2_000,
} as const;

/**
 * The first eight digits of a WAL file name are the timeline (PostgreSQL manual, "System Administration Functions").
 */
const timelineNow = "('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint";
const end = `clock_timestamp() + interval '${postgresLimits.leaseMs} ms'`;

export interface Leader {
  readonly machine: string;
  readonly pid: number;
  readonly command: string;
  readonly since: string;
  readonly url: string | null;
  /** SHA-256 fingerprint of the API's certificate. */
  readonly certificate: string | null;
}

interface Row {
  readonly machine: string;
  readonly pid: number;
  readonly command: string;
  readonly since: string | null;
  readonly released_at: string | null;
  readonly url: string | null;
  readonly certificate: string | null;
  readonly is_held: boolean;
}

const leaseRow = "select *, until > clock_timestamp() as is_held from lease where id = 1";

export async function leaderOf(pool: Pool): Promise<Leader | undefined> {
  const { rows } = await pool.query<Row>(leaseRow);
  const [row] = rows;
  return row?.is_held === true ? leaderIn(row) : undefined;
}

const leaderIn = ({ machine, pid, command, since, url, certificate }: Row): Leader => ({
  machine,
  pid,
  command,
  since: since ?? "",
  url,
  certificate,
});

export class Lease {
  readonly lastHolder: LastHolder | null;
  readonly lost: AbortSignal;
  readonly #lost = new AbortController();
  readonly #abortController = new AbortController();
  readonly #pool: Pool;
  readonly #clock: Clock;
  readonly #mine: string;
  #endMs: number;
  #announced: readonly [string | null, string | null] = [null, null];

  private constructor(pool: Pool, clock: Clock, mine: string, endMs: number, lastHolder: LastHolder | null) {
    this.#pool = pool;
    this.#clock = clock;
    this.#mine = mine;
    this.#endMs = endMs;
    this.lastHolder = lastHolder;
    this.lost = this.#lost.signal;
    void this.#renew();
  }

  static async take(pool: Pool, clock: Clock): Promise<Lease> {
    // Checks the lease without a lock first, because a lock would wait for the leader's writes and delay the next one.
    const leader = await leaderOf(pool);
    if (leader !== undefined) throw held(leader);
    const askedMs = clock.nowMs();
    const client = await pool.connect();
    try {
      await client.query("begin");
      const { rows } = await client.query<Row>(`${leaseRow} for update`);
      const [before] = rows;
      if (before?.is_held === true) throw held(leaderIn(before));
      const taken = await client.query<{ readonly token: number; readonly timeline: number }>(
        `update lease set token = token + 1, timeline = ${timelineNow}, until = ${end}, machine = $1, pid = $2, command = $3,
           since = $4, released_at = null, url = null, certificate = null where id = 1 returning token, timeline`,
        [hostname(), process.pid, process.argv.slice(2).join(" "), clock.timestamp()],
      );
      await client.query("commit");
      const [row] = taken.rows;
      if (row === undefined || before === undefined)
        throw new TrunklineError("store.failed", "the table `lease` of the database has no entry");
      const { pid, command, since, released_at: releasedAt } = before;
      const last = since === null ? null : { pid, command, since, releasedAt };
      const mine = `id = 1 and token = ${row.token} and timeline = ${row.timeline} and timeline = ${timelineNow}`;
      client.release();
      return new Lease(pool, clock, mine, askedMs + postgresLimits.leaseMs - storeLimits.leaseMarginMs, last);
    } catch (error) {
      client.release(true);
      throw error;
    }
  }

  /** Begins a write transaction. @returns the transaction's number. @throws store.failed if the lease is lost. */
  async begin(client: PoolClient): Promise<string> {
    this.check();
    // Both statements need only one round trip. The second runs only if the first succeeds.
    const answers: unknown = await client.query(
      `begin; select pg_current_xact_id()::text as number from lease where ${this.#mine} for key share`,
    );
    const [, { rows }] = answers as [unknown, QueryResult<{ readonly number: string }>];
    const [row] = rows;
    if (row === undefined) throw this.#lose("another controller is the leader now");
    return row.number;
  }

  /** @throws store.failed if the lease is lost or has expired, for example while the process was suspended. */
  check(): void {
    if (!this.lost.aborted && this.#clock.nowMs() < this.#endMs) return;
    throw this.#lose("the lease could not be renewed in time");
  }

  /** Publishes the API's URL in the lease. If the database does not reply, the next renewal writes the URL. */
  async announce(url: string, certificate: string | null): Promise<void> {
    this.#announced = [url, certificate];
    await this.#extend();
  }

  async release(): Promise<void> {
    this.#abortController.abort();
    if (this.lost.aborted) return;
    await this.#pool
      .query(`update lease set until = '-infinity', url = null, released_at = $1 where ${this.#mine}`, [
        this.#clock.timestamp(),
      ])
      .catch(() => undefined);
  }

  async #renew(): Promise<void> {
    while (!this.lost.aborted && !this.#abortController.signal.aborted) {
      const askedMs = this.#clock.nowMs();
      const isRenewed = await this.#extend();
      if (isRenewed === false) this.#lose("another controller is the leader now");
      if (isRenewed === true) this.#endMs = askedMs + postgresLimits.leaseMs - storeLimits.leaseMarginMs;
      else if (this.#clock.nowMs() >= this.#endMs) this.#lose("the lease could not be renewed in time");
      const pauseMs = isRenewed === true ? limits.leaseRenewMs : postgresLimits.databaseRetryMs;
      await this.#clock.sleep(pauseMs, this.#abortController.signal).catch(() => undefined);
    }
  }

  async #extend(): Promise<boolean | undefined> {
    try {
      const renewal = `update lease set until = ${end}, url = $1, certificate = $2 where ${this.#mine}`;
      return (await this.#pool.query(renewal, [...this.#announced])).rowCount === 1;
    } catch {
      return undefined;
    }
  }

  #lose(why: string): Error {
    const error = new TrunklineError("store.failed", `this controller is no longer the leader: ${why}`, {
      hint: "It no longer writes to the database. Restart it, and it will follow the leader.",
    });
    if (!this.#abortController.signal.aborted) this.#lost.abort(error);
    return error;
  }
}

function held(leader: Leader): TrunklineError {
  const { machine, pid, command, since, url } = leader;
  const where = url === null ? "" : `, address ${url}`;
  return new TrunklineError(
    "store.locked",
    `a controller is already running: process ${pid} on ${machine} (${command}), leader since ${since}${where}`,
    {
      details: { ...leader },
      ...(url === null ? {} : { hint: `Send the command to that controller: ${url}` }),
    },
  );
}
