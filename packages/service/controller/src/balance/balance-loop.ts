/**
 * Balances the load of the cluster. A pure function plans the migrations, and this loop requests them as a batch.
 *
 * Invariants:
 * - Nothing is requested while automation is paused or an earlier batch is running.
 * - A load must be observed for `watchMs` before a VM migrates because of it.
 */
import { LoadHistory, isStillUseful, isWithinHours, slowDisksOf } from "@trunkline/scheduler";
import type { ExpectedLoads } from "@trunkline/scheduler";
import { countText, messageOf } from "@trunkline/model";
import type {
  BalanceAutomation,
  BalancePlan,
  BalanceThreshold,
  MoveRequest,
  Recommendation,
  Rule,
  Snapshot,
} from "@trunkline/model";
import { withOwnSignal } from "../concurrency/own-signal.ts";
import { SharedWork } from "../concurrency/shared-work.ts";
import type { BatchController } from "../moves/batch-controller.ts";
import type { PreviewedMoves } from "../state/recent-previews.ts";
import type { RunningBatches } from "../state/running-batches.ts";
import { balancePlan } from "./balance-plan.ts";
import type { BalanceOptions } from "./balance-plan.ts";
import { BalanceShadow } from "./balance-shadow.ts";
import { DiskWaitWatch } from "./disk-wait-watch.ts";
import { LoadForecast } from "./load-forecast.ts";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { BalancePlane, BalanceRequest, BalanceSpec, BatchSpec } from "../plane/control-plane.ts";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";
import type { ServiceLog } from "@trunkline/ports";
import { repeat } from "@trunkline/ports";

export interface BalanceSettings {
  readonly automation: BalanceAutomation;
  readonly threshold: BalanceThreshold;
  readonly intervalMs: number;
  /** Minimum time to observe a load before a VM migrates. The averaging periods follow from it. */
  readonly watchMs: number;
  readonly restMs?: number;
  readonly maxMoves: number;
  /** Second threshold that is only logged for comparison, see `BalanceShadow`. 0 disables it. */
  readonly shadowThreshold: BalanceThreshold | 0;
  readonly olderQemu?: boolean;
  readonly memoryOvercommit?: number;
  readonly spreadMemory?: boolean;
  /** Times when VMs migrate automatically for load. Absent or empty: always. */
  readonly hours?: readonly string[];
  readonly timeZone?: string;
  /** Time for which a plan considers past loads. Absent or 0: none. */
  readonly forecastMs?: number;
}

export interface BalanceLoopOptions extends Omit<BalanceOptions, "snapshot" | "resting" | "horizonMs"> {
  readonly settings: BalanceSettings;
  readonly snapshot: () => Snapshot;
  readonly cluster: ClusterView;
  readonly batches: RunningBatches;
  readonly batchRequests: BatchController;
  readonly log: ServiceLog;
  /** While hosts are updated, VMs move for must rules only, because they return to their hosts. */
  readonly isUpdating?: () => boolean;
}

export class BalanceLoop implements BalancePlane {
  readonly #options: BalanceLoopOptions;
  readonly #history: LoadHistory;
  readonly #shadow: BalanceShadow | undefined;
  readonly #asked = new SharedWork<BalancePlan>();
  readonly #abortController = new AbortController();
  readonly #forecast: LoadForecast;
  readonly #diskWaits: DiskWaitWatch;
  #accepted: PreviewedMoves | undefined;
  #refining: Promise<void> | undefined;
  #soon = new AbortController();
  #watching: Promise<void> | undefined;

  constructor(options: BalanceLoopOptions) {
    this.#options = options;
    this.#history = LoadHistory.forBalance(options.settings.watchMs);
    this.#forecast = new LoadForecast(options.store.loads, (error) => {
      options.log.warn(`could not read past loads, so the balance uses the current ones: ${messageOf(error)}`);
    });
    this.#diskWaits = new DiskWaitWatch(options.world, options.settings.watchMs);
    const { shadowThreshold } = options.settings;
    this.#shadow = shadowThreshold === 0 ? undefined : new BalanceShadow(shadowThreshold, options.log);
  }

  start(): void {
    this.#watching ??= this.#watch();
  }

  async stop(): Promise<void> {
    this.#abortController.abort();
    await Promise.all([this.#watching, this.#refining]);
  }

  /** @param accepted the migrations of a preview. The next plan makes these or none. */
  pollSoon(accepted?: PreviewedMoves): void {
    this.#accepted = accepted;
    this.#soon.abort();
  }

  async plan(request: BalanceRequest, signal: AbortSignal): Promise<BalancePlan> {
    const spec = { ...request, threshold: request.threshold ?? this.#options.settings.threshold };
    await this.#options.cluster.refreshLoads(signal);
    // Plans are shared, because every open balance page requests one after each migration.
    const plan = await this.#asked.ask(
      `${spec.threshold} ${spec.maxMoves} ${spec.checksMs ?? ""} ${spec.isQuick ?? ""}`,
      async (wanted) => await this.#planOf(spec, AbortSignal.any([wanted, this.#abortController.signal])),
      signal,
    );
    if (spec.isQuick !== true) return plan;
    if (plan.isIncomplete === true) this.#refining ??= this.#refine(spec);
    return this.#refining === undefined ? plan : { ...plan, isIncomplete: true };
  }

  /** Makes the complete plan, whose measurements the next quick plans use. */
  async #refine({ threshold, maxMoves }: BalanceSpec): Promise<void> {
    const { signal } = this.#abortController;
    await withOwnSignal(signal, async (own) => void (await this.#planOf({ threshold, maxMoves }, own))).catch(
      (error: unknown) => {
        if (!signal.aborted)
          this.#options.log.warn(`could not measure the guests for the balance: ${messageOf(error)}`);
      },
    );
    this.#refining = undefined;
  }

  /** @param rules replaces the current rules. @param only the migrations that the plan may contain. */
  async planWith(
    rules: readonly Rule[],
    spec: BalanceSpec,
    signal: AbortSignal,
    only?: PreviewedMoves,
  ): Promise<BalancePlan> {
    return await this.#planOf(spec, signal, { rules }, only);
  }

  /** True if a migration of this loop no longer helps. The queue asks right before the migration starts. */
  async isObsolete({ id, vm, target, asked }: MoveRequest): Promise<boolean> {
    const { batches, unfinished, cluster, settings } = this.#options;
    const steps =
      asked.origin === "drs"
        ? [...batches.values()].find((batch) => batch.steps.some(({ move }) => move === id))?.steps
        : undefined;
    // A temporary migration has no gain of its own.
    if (steps?.filter((step) => step.vm === vm).length !== 1) return false;
    const expected = await this.#expected(this.#history.smooth(cluster.own()));
    const arrivals = [...unfinished.running.values()].flatMap(({ request, hasBegun }) => (hasBegun ? [request] : []));
    const later = steps.flatMap((step) =>
      step.vm !== vm && step.target !== null && (step.state === "waiting" || step.state === "moving")
        ? [{ vm: step.vm, target: step.target }]
        : [],
    );
    return !isStillUseful({ ...expected, arrivals, resting: new Map() }, settings.threshold, { vm, target }, later);
  }

  async #planOf(
    spec: BalanceSpec,
    signal: AbortSignal,
    other: Partial<Snapshot> = {},
    only?: PreviewedMoves,
  ): Promise<BalancePlan> {
    const expected = await this.#expected({ ...this.#history.smooth(this.#options.snapshot()), ...other });
    const { watchMs } = this.#options.settings;
    return await balancePlan(
      { ...this.#options, ...expected, resting: new Map(), horizonMs: watchMs, only },
      spec,
      signal,
    );
  }

  async #expected(snapshot: Snapshot): Promise<ExpectedLoads & Pick<BalanceOptions, "bursts" | "spreadMemory">> {
    const expected = await this.#forecast.expected(snapshot, this.#options.settings.forecastMs ?? 0);
    return {
      ...expected,
      bursts: this.#history.bursts(),
      spreadMemory: this.#options.settings.spreadMemory,
    };
  }

  async #watch(): Promise<void> {
    const { world, settings, log } = this.#options;
    const { signal } = this.#abortController;
    const onError = (error: unknown): void => log.warn(`could not balance the cluster: ${messageOf(error)}`);
    const poll = async (): Promise<void> => {
      // Changes during the plan start another round.
      this.#soon = new AbortController();
      world.knowledge.slowDisks = slowDisksOf(this.#diskWaits.waitsMs());
      const snapshot = this.#options.snapshot();
      this.#history.add(snapshot);
      this.#diskWaits
        .observe(this.#options.cluster.own(), signal)
        .then(() => (world.knowledge.diskLatenciesMs = this.#diskWaits.latenciesMs()), onError);
      await this.#balance(signal);
    };
    const clock = {
      sleep: async (ms: number, stopSignal: AbortSignal) =>
        await world.clock.sleep(ms, AbortSignal.any([stopSignal, this.#soon.signal])),
    };
    await repeat(poll, { clock, signal, pauseMs: settings.intervalMs, isLater: true, onError });
  }

  async #balance(signal: AbortSignal): Promise<void> {
    const { settings, batches, batchRequests, log } = this.#options;
    // In the clusters of managers, recommendations are only advice.
    const current = this.#options.cluster.own();
    // Rules can enable automatic balancing for some VMs.
    const acts =
      settings.automation !== "manual" ||
      current.rules.some(({ kind, isEnabled }) => isEnabled && (kind === "full" || kind === "partial"));
    if (!acts && this.#shadow === undefined) return;
    if (current.automation.paused || batches.isUnderWay("drs")) return;
    const accepted = this.#accepted;
    this.#accepted = undefined;
    const { hours = [], timeZone = "UTC" } = settings;
    const resting = isWithinHours(hours, timeZone, current.takenAt)
      ? this.#history.young(current, settings.watchMs)
      : new Map(current.vms.map(({ id }) => [id, `load balancing runs only at ${hours.join(", ")} (${timeZone})`]));
    const expected = await this.#expected(this.#history.smooth(current));
    const { snapshot } = expected;
    const automation = acts ? { automation: settings.automation } : {};
    const planAt = async (threshold: BalanceThreshold, only?: PreviewedMoves): Promise<BalancePlan> =>
      await balancePlan(
        { ...this.#options, ...expected, resting, only, horizonMs: settings.watchMs, ...automation },
        { threshold, maxMoves: settings.maxMoves },
        signal,
      );
    const threshold = this.#options.isUpdating?.() === true ? 1 : settings.threshold;
    const plan = acts ? await planAt(threshold, accepted) : undefined;
    if (accepted !== undefined && plan !== undefined && plan.moves.length < accepted.length)
      log.info("balancing: not all migrations of the rule's preview can be made now; the next check plans again");
    if (this.#shadow !== undefined)
      this.#shadow.compare(plan?.moves ?? [], (await planAt(this.#shadow.threshold)).moves);
    if (plan === undefined || plan.moves.length === 0) return;
    const { moves, score } = plan;
    const points = (value: number): string => value.toFixed(1);
    log.info(
      `balancing: ${countText(moves.length, "migration")}, score ${points(score.before)} to ${points(score.after)}`,
    );
    for (const { name, source, target, reason } of moves)
      log.info(`balancing: ${name} from ${source} to ${target}: ${reason}`);
    await batchRequests.request(specOf(moves, snapshot.rules), "drs", signal, { origin: "drs" });
  }
}

/** VMs with rules migrate one after the other, because a rule may allow a migration only after the previous one. */
function specOf(moves: readonly Recommendation[], rules: readonly Rule[]): BatchSpec {
  const ruled = new Set(rules.flatMap(({ vms }) => vms.map(({ id }) => id)));
  let before: readonly string[] = [];
  // The batch plans its own temporary migrations.
  const specs = moves
    .filter(({ isTemporary }) => !isTemporary)
    .map(({ vm, target, reason }) => {
      if (!ruled.has(vm)) return { vm, target, reason, after: [] };
      const spec = { vm, target, reason, after: before };
      before = [vm];
      return spec;
    });
  return { moves: specs, onFailure: "continue", options: defaultMoveOptions };
}
