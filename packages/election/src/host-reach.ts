/**
 * Chooses the leader among several controllers by the number of hosts that each can reach. The controllers exchange
 * these numbers through the database.
 */
import { hostname } from "node:os";
import { judgeLead } from "./judge-lead.ts";
import type { Logger } from "@trunkline/config";
import type { Service } from "@trunkline/controller";
import type { PostgresStore } from "@trunkline/store";
import { messageOf } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { sharedLimits } from "@trunkline/ports";

const limits = {
  /** Time after which a leader that reaches too few hosts gives up the lead. */
  reachGraceMs: 15_000,
} as const;

const self = `${hostname()} ${process.pid}`;

/** Excludes sleeping hosts, because they do not respond. */
function reachOf(service: Service): { readonly up: number; readonly hosts: number } {
  const awake = service.cluster
    .snapshot()
    .hosts.filter(({ name, reach }) => reach.kind === "up" || service.power.controller.phaseOf(name) === "awake");
  return { up: awake.filter(({ reach }) => reach.kind === "up").length, hosts: awake.length };
}

export async function reportReachAndJudge(reader: PostgresStore, service: Service): Promise<boolean> {
  const own = reachOf(service);
  await reader.reportReach(self, own);
  return judgeLead(own, await reader.reachOfOthers(self)).mayLead;
}

export interface LeadWatchOptions {
  readonly service: Service;
  readonly othersReach: PostgresStore["reachOfOthers"];
  readonly clock: Clock;
  readonly logger: Logger;
}

/** @returns the reason why this controller should give up the lead, or undefined if the signal aborted. */
export async function unfitToLead(options: LeadWatchOptions, signal: AbortSignal): Promise<string | undefined> {
  const { service, othersReach, clock, logger } = options;
  let unfitSinceMs: number | undefined;
  let reported: string | null = null;
  while (!signal.aborted) {
    await clock.sleep(sharedLimits.reachReportMs, signal).catch(() => undefined);
    try {
      const { mayLead, why } = judgeLead(reachOf(service), await othersReach(self));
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
