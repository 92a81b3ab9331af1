import { isBefore, timestampAfter, pauseText } from "@trunkline/model";
import type { AlarmRecord, HostName, Snapshot, UpdateRun, Timeline } from "@trunkline/model";
import { isWithinHours } from "../power/hours.ts";
import { assumedHostMs } from "./duration.ts";

const limits = {
  /** A host may always begin this early in a window. Otherwise a short window would never be used. */
  windowStartMs: 600_000,
} as const;

export interface HoldBackInput {
  readonly run: Pick<UpdateRun, "requestedAt" | "hosts">;
  readonly alarms: readonly AlarmRecord[];
  readonly snapshot: Snapshot;
  readonly timeline: Timeline;
  readonly failures: readonly HostName[];
  readonly isOffByOrder: (host: HostName) => boolean;
  readonly unsettled: readonly string[];
  /** When hosts may leave service. Empty: always. */
  readonly hours: readonly string[];
  readonly timeZone: string;
}

/** Returns why no further host may leave service now, or null if one may. */
export function whyNoNextHost({
  run,
  alarms,
  snapshot,
  timeline,
  failures,
  isOffByOrder,
  unsettled,
  hours,
  timeZone,
}: HoldBackInput): string | null {
  const { automation, hosts } = snapshot;
  if (automation.paused) return pauseText(automation);
  const isOpenIn = (ms: number): boolean => isWithinHours(hours, timeZone, timestampAfter(snapshot.takenAt, ms));
  const window = updateWindowText(hours, timeZone);
  if (!isOpenIn(0)) return window;
  if (!isOpenIn(hostMs(run)) && isOpenIn(-limits.windowStartMs)) return `${window}, and it would not be ready in time`;
  const silent = hosts.find(({ name, reach }) => reach.kind === "unreachable" && !isOffByOrder(name));
  if (silent !== undefined) return `${silent.name} does not answer`;
  const [failed] = failures;
  if (failed !== undefined) return `the failure of ${failed} is being handled`;
  const [vm] = unsettled;
  if (vm !== undefined) return `the result of the last migration of ${vm} is unknown`;
  const raised = alarms.find(
    ({ alarm, raisedAt, endedAt }) =>
      alarm.severity === "critical" &&
      alarm.acknowledged === undefined &&
      endedAt === null &&
      isBefore(timeline, run.requestedAt, raisedAt),
  );
  return raised === undefined ? null : `a new critical alarm is not acknowledged: ${raised.alarm.title}`;
}

/** Duration of the fastest updated host. Others may have waited for an operator. */
function hostMs({ hosts }: Pick<UpdateRun, "hosts">): number {
  const durations = hosts
    .filter(({ phase, after }) => phase === "done" && after !== null)
    .map(({ tookMs }) => Object.values({ ...tookMs, waiting: 0, failed: 0 }).reduce((sum, ms) => sum + ms, 0));
  return durations.length === 0 ? assumedHostMs : Math.min(...durations);
}

export const updateWindowText = (hours: readonly string[], timeZone: string): string =>
  `hosts are updated only at ${hours.join(", ")} (${timeZone})`;
