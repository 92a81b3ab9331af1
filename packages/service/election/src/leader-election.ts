/**
 * Leader election among controllers that share a PostgreSQL database.
 *
 * - The leader is the controller that holds the database's lease. Each write carries the lease's fencing token, so a
 *   former leader cannot write (store/src/postgres/lease.ts).
 * - Every other controller follows: it waits in `waitForLead`, and takes the lease as soon as nobody holds it.
 * - A controller that reaches clearly fewer hosts than another one (judge-lead.ts) does not take the lease. If it holds
 *   the lease, `unfitToLead` makes it step down. The controllers exchange these numbers through the database.
 *
 * `trunkline serve` runs the election in cli/src/serve/take-lead.ts.
 */
import { hostname } from "node:os";
import type { Logger } from "@trunkline/config";
import { TrunklineError, messageOf } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { Clock } from "@trunkline/ports";
import { storeLimits } from "@trunkline/store";
import type { PostgresStore } from "@trunkline/store";
import { judgeLead } from "./judge-lead.ts";
import type { Reach } from "./judge-lead.ts";
import type { LeaderWatch } from "./leader-watch.ts";

const limits = {
  /** Interval at which a follower registers its key in the database again. */
  introduceMs: 60_000,
  /** Time after which a leader that reaches too few hosts gives up the lead. */
  reachGraceMs: 15_000,
} as const;

const self = `${hostname()} ${process.pid}`;

interface CandidateOptions {
  readonly reach: () => Reach;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface FollowerOptions<Store> extends CandidateOptions {
  readonly database: Pick<PostgresStore, "introduce" | "reportReach" | "reachOfOthers">;
  readonly watch: LeaderWatch;
  /** The leader checks forwarded requests with this key. */
  readonly key: { readonly controller: string; readonly publicKey: string };
  /** Takes the lease and opens the store for writing. @throws store.locked while another controller leads. */
  readonly takeOver: () => Promise<Store>;
}

/** @returns the store whose lease this controller has taken, or undefined if the signal aborted. */
export async function waitForLead<Store>(
  options: FollowerOptions<Store>,
  signal: AbortSignal,
): Promise<Store | undefined> {
  const { database, watch, key, takeOver, clock, logger } = options;
  let introducedMs = clock.nowMs();
  let reportedMs = -Infinity;
  let mayLead = true;
  while (!signal.aborted) {
    if (clock.nowMs() - reportedMs > sharedLimits.reachReportMs) {
      reportedMs = clock.nowMs();
      mayLead = await reportReachAndJudge(options).catch(() => true);
    }
    if (clock.nowMs() - introducedMs > limits.introduceMs) {
      introducedMs = clock.nowMs();
      await database.introduce(key.controller, key.publicKey).catch(() => undefined);
    }
    if ((await watch.observe()) && mayLead) {
      const store = await unlessLocked(takeOver, logger);
      if (store !== undefined) return store;
    }
    await clock.sleep(storeLimits.leasePollMs, signal).catch(() => undefined);
  }
  return undefined;
}

async function reportReachAndJudge({ database, reach }: FollowerOptions<unknown>): Promise<boolean> {
  const own = reach();
  await database.reportReach(self, own);
  return judgeLead(own, await database.reachOfOthers(self)).mayLead;
}

/** Tries to take the lead. Another controller may have taken over first, or the database may have failed again. */
async function unlessLocked<Store>(takeOver: () => Promise<Store>, logger: Logger): Promise<Store | undefined> {
  try {
    return await takeOver();
  } catch (error) {
    if (!(error instanceof TrunklineError) || error.code !== "store.locked")
      logger.warn({ err: error }, "this controller could not take over as the leader");
    return undefined;
  }
}

export interface LeaderOptions extends CandidateOptions {
  readonly othersReach: PostgresStore["reachOfOthers"];
}

/** @returns the reason why this controller should give up the lead, or undefined if the signal aborted. */
export async function unfitToLead(options: LeaderOptions, signal: AbortSignal): Promise<string | undefined> {
  const { reach, othersReach, clock, logger } = options;
  let unfitSinceMs: number | undefined;
  let reported: string | null = null;
  while (!signal.aborted) {
    await clock.sleep(sharedLimits.reachReportMs, signal).catch(() => undefined);
    try {
      const { mayLead, why } = judgeLead(reach(), await othersReach(self));
      unfitSinceMs = mayLead ? undefined : (unfitSinceMs ?? clock.nowMs());
      if (unfitSinceMs !== undefined && clock.nowMs() - unfitSinceMs >= limits.reachGraceMs)
        return why ?? "this controller cannot reach its hosts";
      if (why !== null && reported === null) logger.warn(why);
      reported = why;
    } catch (error) {
      // Only log errors of the database, because the renewal of the lease detects them too.
      logger.debug(`the state of other controllers could not be read: ${messageOf(error)}`);
    }
  }
  return undefined;
}
