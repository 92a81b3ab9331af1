/**
 * The one list of problems, with the verdicts. `status`, the pages and the notifications all follow it, and each change
 * is an event. It is calculated from what the controller knows, and asks no host.
 */
import { trafficProblems, withTrafficWarning } from "@trunkline/fabric";
import type { FabricIndex, TrafficProblem } from "@trunkline/fabric";
import {
  commandLine,
  countText,
  failoverVerdicts,
  hostPage,
  listText,
  messageOf,
  problemOfAlarm,
  problemsText,
  showRecommendations,
} from "@trunkline/model";
import type { AwayVm, ClusterEvent, ClusterProblem, ClusterVerdict, HostName, ProblemList } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { Clock, ServiceLog } from "@trunkline/ports";
import { Reconciler } from "../concurrency/reconciler.ts";
import type { ControlPlane, NetworkHealth, ProblemPlane } from "../plane/control-plane.ts";

const limits = {
  /** Time in which changes are gathered before the list is calculated. */
  gatherMs: 100,
  /** After a calculation, the next one waits this many times as long, but at most `restMs`. */
  restTimes: 4,
  restMs: 1_000,
} as const;

export interface ProblemsOptions {
  readonly plane: Pick<ControlPlane, "alarms" | "cluster" | "fabric" | "failover" | "updates">;
  /** The VMs that can return to each host which is back after a failover. */
  readonly returnable: () => ReadonlyMap<HostName, readonly AwayVm[]>;
  readonly onChange: (event: ClusterEvent) => void;
  readonly clock: Clock;
  readonly log: Pick<ServiceLog, "warn">;
}

/** The verdict whose reason a kind of problem gives. */
const subjects: Partial<Readonly<Record<ClusterProblem["kind"], ClusterVerdict["subject"]>>> = {
  "network-missing": "network",
  "network-fault": "network",
  trombone: "network",
  "busy-link": "network",
  "vm-unprotected": "failover-protection",
  "failover-unprotected": "failover-protection",
  "failover-reserve": "failover-capacity",
};

export class Problems implements ProblemPlane {
  /** The result of the last calculation. Each regular reading of the network renews it. */
  latest: (Pick<ProblemList, "problems" | "verdicts"> & Pick<NetworkHealth, "matrix">) | undefined;
  readonly #options: ProblemsOptions;
  readonly #loop: Reconciler<"list">;
  #traffic: { readonly index: FabricIndex; readonly problems: readonly TrafficProblem[] } | undefined;
  #published: { readonly text: string; readonly turn: number } | undefined;
  #turns = 0;
  #isStarted = false;

  constructor(options: ProblemsOptions) {
    this.#options = options;
    const { clock, log } = options;
    this.#loop = new Reconciler({
      clock,
      step: async (_, signal) => {
        await clock.sleep(limits.gatherMs, signal);
        const beganMs = clock.nowMs();
        await this.list(clock.deadline(sharedLimits.questionMs));
        await clock.sleep(Math.min(limits.restMs, limits.restTimes * (clock.nowMs() - beganMs)), signal);
        return "rest";
      },
      onFailure: (_, error) => (log.warn(`could not list the problems: ${messageOf(error)}`), "rest"),
    });
  }

  start(): void {
    this.#isStarted = true;
    this.check();
  }

  async stop(): Promise<void> {
    this.#isStarted = false;
    await this.#loop.stop();
  }

  /** Calculates the list soon, because something has changed. */
  check(): void {
    if (this.#isStarted) void this.#loop.reconcile("list");
  }

  async list(signal: AbortSignal): Promise<ProblemList> {
    const { plane, returnable } = this.#options;
    const turn = (this.#turns += 1);
    const items = await plane.alarms.list(signal);
    const health = await plane.fabric.health();
    const traffic = this.#trafficOf(health);
    const problems: readonly ClusterProblem[] = [
      ...items.map(problemOfAlarm),
      ...traffic.map((one) => ({ ...one, since: null, isAlarm: false, action: showRecommendations })),
      ...[...returnable()].map(([host, vms]) => offerOf(host, vms)),
    ];
    const listed = new Set(problems.map(({ kind }) => subjects[kind]));
    const verdicts = this.#verdicts({ subject: "network", ...withTrafficWarning(health.verdict, traffic) }).map((one) =>
      listed.has(one.subject) && (one.state === "bad" || one.warning !== undefined) ? { ...one, isListed: true } : one,
    );
    if (this.#isStarted) this.#publish(turn, problems, verdicts, health);
    return { items, verdicts, problems, networkReadAt: health.readAt };
  }

  #trafficOf({ index }: NetworkHealth): readonly TrafficProblem[] {
    if (index !== this.#traffic?.index) this.#traffic = index && { index, problems: trafficProblems(index) };
    return this.#traffic?.problems ?? [];
  }

  #verdicts(network: ClusterVerdict): readonly ClusterVerdict[] {
    const { cluster, failover, updates } = this.#options.plane;
    const { hosts } = cluster.snapshot();
    // Managers restart and update their own hosts.
    if (hosts.length > 0 && hosts.every(({ manager }) => manager !== undefined)) return [network];
    return [...failoverVerdicts(failover.status()), network, { subject: "updates", ...updates.pending().verdict }];
  }

  /** Rates and averages change all the time, and are no reason for an event. */
  #publish(
    turn: number,
    problems: readonly ClusterProblem[],
    verdicts: readonly ClusterVerdict[],
    { matrix }: NetworkHealth,
  ): void {
    const text = JSON.stringify([
      problems.map(({ id, severity, title, isAlarm, acknowledged }) => [id, severity, isAlarm && title, acknowledged]),
      verdicts.map(({ state, isOff, isCritical }) => [state, isOff, isCritical]),
      matrix?.networks.map(({ id, cells }) => [id, cells.map(({ state }) => state)]),
    ]);
    const before = this.#published;
    if (before !== undefined && before.turn > turn) return;
    this.#published = { text, turn };
    this.latest = { problems, verdicts, matrix };
    if (text !== before?.text) this.#options.onChange({ kind: "problems", summary: problemsText(problems, verdicts) });
  }
}

const offerOf = (host: HostName, vms: readonly AwayVm[]): ClusterProblem => ({
  id: `vms-can-return:${host}`,
  kind: "vms-can-return",
  severity: "info",
  title: `${host} is back, and ${countText(vms.length, "VM")} can return to it`,
  why: `a failover has restarted ${listText(vms.map(({ name }) => name))} on other hosts`,
  since: null,
  host,
  isAlarm: false,
  action: {
    label: "Return the VMs …",
    page: `${hostPage(host)}/maintenance`,
    command: commandLine`trunkline host maintenance exit ${host} --return`,
  },
});
