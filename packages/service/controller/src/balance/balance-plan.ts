/**
 * Plans the balance and checks each recommended migration with its target host. Migrations start only when a caller
 * requests a batch.
 */
import { hostsApart } from "@trunkline/fabric";
import { TrunklineError, holdsMemory } from "@trunkline/model";
import type {
  BalanceAutomation,
  BalancePlan,
  HostName,
  Recommendation,
  Snapshot,
  VmId,
  Moment,
} from "@trunkline/model";
import { balanceSearch } from "@trunkline/scheduler";
import type { BalanceInput, BalanceSearch } from "@trunkline/scheduler";
import type { MoveSummary, Store } from "@trunkline/ports";
import type { DirtyRateWatch, DirtyRates } from "../facts/dirty-rate-watch.ts";
import type { PacketTests } from "../facts/network/packet-tests.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { AutomationPolicy } from "../moves/judged-move.ts";
import { fabricNow, placementsOf } from "../network/fabric-now.ts";
import type { BalanceSpec } from "../plane/control-plane.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { defaultMoveOptions, moveVerdicts } from "../moves/planned-verdict.ts";
import type { Verdicts } from "../moves/planned-verdict.ts";
import type { RateLimiter } from "../moves/copy/rate-limiter.ts";
import { controllerLimits } from "../limits.ts";
import { momentOf } from "@trunkline/ports";

const limits = {
  /** Rounds of checks for hosts that seem to lack the VLANs. In a large cluster, most hosts are in other racks. */
  unlikelyRounds: 16,
} as const;

export interface BalanceOptions {
  readonly world: InformedWorld;
  readonly store: Store;
  readonly snapshot: Snapshot;
  readonly resting: ReadonlyMap<VmId, string>;
  /** Assumed time for which a migration is beneficial. */
  readonly horizonMs: number;
  readonly settings?: { readonly restMs?: number };
  readonly rising?: ReadonlySet<HostName>;
  readonly bursts?: BalanceInput["bursts"];
  readonly automation?: BalanceAutomation;
  readonly spreadMemory?: boolean;
  /** The plan may contain only these migrations. */
  readonly only?: readonly Pick<Recommendation, "vm" | "target">[] | undefined;
  readonly unfinished: UnfinishedMoves;
  readonly dirtyRate: DirtyRateWatch;
  readonly vlanProofs: PacketTests;
  readonly rates: RateLimiter;
  readonly policy: AutomationPolicy;
}

export async function balancePlan(
  options: BalanceOptions,
  spec: BalanceSpec,
  signal: AbortSignal,
): Promise<BalancePlan> {
  let skipped = 0;
  const dirtyRate =
    spec.isQuick === true
      ? options.dirtyRate.withoutWaiting(() => {
          skipped += 1;
        })
      : options.dirtyRate;
  const plan = await searchAndCheck(options, dirtyRate, spec, signal);
  return skipped > 0 ? { ...plan, isIncomplete: true } : plan;
}

async function searchAndCheck(
  options: BalanceOptions,
  dirtyRate: DirtyRates,
  { threshold, maxMoves, checksMs = Infinity }: BalanceSpec,
  signal: AbortSignal,
): Promise<BalancePlan> {
  const { world, store, snapshot, unfinished } = options;
  const beganMs = world.clock.nowMs();
  // Only measurements outlast a plan. Without one, the next plan would stop at the same point.
  const isLate = (): boolean => world.clock.nowMs() - beganMs > checksMs && options.dirtyRate.lastLongMs > beganMs;
  const recent = await store.journal.summaries();
  const restMs = options.settings?.restMs;
  const context = { ...options, dirtyRate, alongside: unfinished.admitted() };
  const verdicts = moveVerdicts(context, defaultMoveOptions, "drs");
  const input: BalanceInput = {
    snapshot,
    threshold,
    maxMoves,
    arrivals: unfinished.all(),
    automation: options.automation,
    leftHosts: leftHosts(recent, momentOf(world.clock), restMs),
    resting: new Map([...options.resting, ...vmsInCooldown(recent, momentOf(world.clock), restMs)]),
    verdicts: verdicts.known,
    isApart: withinClusters(snapshot, () => false),
    horizonMs: options.horizonMs,
    rising: options.rising,
    bursts: options.bursts,
    spreadMemory: options.spreadMemory,
  };
  const checkedPlan = (): BalancePlan => balanceSearch({ ...input, onlyChecked: true }).plan();
  if (options.only !== undefined) {
    const questions = options.only.flatMap(({ vm: id, target }) =>
      snapshot.vms.filter((vm) => vm.id === id && holdsMemory(vm)).map((vm) => ({ vm, target })),
    );
    await verdicts.ask(questions, signal);
    return checkedPlan();
  }
  const searched = async (given: BalanceInput, rounds = Infinity): Promise<BalancePlan | undefined> => {
    let search: BalanceSearch | undefined;
    let round = 0;
    await verdicts.answer(() => {
      search = search?.again() ?? balanceSearch(given);
      round += 1;
      return isLate() || round > rounds ? [] : search.questions;
    }, signal);
    return search?.questions.length === 0 ? search.plan() : undefined;
  };
  const isUnlikely = await apartNow(world, snapshot, verdicts, signal);
  let hasSkipped = false;
  const isApart = withinClusters(snapshot, (source, target) => {
    const skips = isUnlikely(source, target);
    hasSkipped ||= skips;
    return skips;
  });
  const plan = await searched({ ...input, isApart });
  if (plan === undefined) return { ...checkedPlan(), isIncomplete: true };
  // Hosts that seem to lack the VLANs come last, but only their checks rule them out.
  return plan.moves.length > 0 || !hasSkipped ? plan : ((await searched(input, limits.unlikelyRounds)) ?? plan);
}

/** No VM leaves or enters the cluster of a manager. */
function withinClusters(
  { hosts }: Snapshot,
  isApart: NonNullable<BalanceInput["isApart"]>,
): NonNullable<BalanceInput["isApart"]> {
  const managers = new Map<string, string>(
    hosts.flatMap(({ name, manager }) => (manager ? [[name, manager.name]] : [])),
  );
  if (managers.size === 0) return isApart;
  return (source, target) => managers.get(source) !== managers.get(target) || isApart(source, target);
}

/** Without the fabric document, hosts may share unknown links, so that every migration must be checked. */
async function apartNow(
  world: InformedWorld,
  snapshot: Snapshot,
  verdicts: Verdicts,
  signal: AbortSignal,
): Promise<NonNullable<BalanceInput["isApart"]>> {
  const reading = await verdicts.planView.reading(signal);
  const { inventory } = world;
  const migrationInterfaces = new Map<string, readonly number[]>(
    inventory.hosts.map(({ name, migration }) => [
      name,
      [migration, ...(migration?.also ?? [])].flatMap((migrationInterface) => migrationInterface?.vlan ?? []),
    ]),
  );
  try {
    const document = await world.fabricDocument();
    const fabric = fabricNow({ document, inventory, reading, placements: placementsOf(snapshot) });
    return hostsApart(fabric, (host) => migrationInterfaces.get(host) ?? []);
  } catch (error) {
    if (error instanceof TrunklineError) return () => false;
    throw error;
  }
}

/** Recently migrated VMs stay where they are, because their measured load may come from the migration. */
export function vmsInCooldown(
  recent: readonly MoveSummary[],
  { at, timeline }: Moment,
  restMs: number = controllerLimits.balanceCooldownMs,
): ReadonlyMap<VmId, string> {
  const resting = new Map<VmId, string>();
  for (const { request, changedAt, report } of recent) {
    const sinceChangeMs = timeline.msBetween(changedAt, at);
    if (report?.outcome !== "completed" || sinceChangeMs >= restMs || resting.has(request.vm)) continue;
    const minutes = Math.max(1, Math.round(sinceChangeMs / 60_000));
    const cooldownMinutes = Math.ceil(restMs / 60_000);
    resting.set(
      request.vm,
      `the VM was migrated ${minutes} min ago; the balancer waits ${cooldownMinutes} min after a migration`,
    );
  }
  return resting;
}

/** Balancing does not return a VM to a host that it has recently left, to avoid repeated migrations. */
export function leftHosts(
  recent: readonly MoveSummary[],
  { at, timeline }: Moment,
  restMs: number = controllerLimits.balanceCooldownMs,
): ReadonlyMap<VmId, readonly HostName[]> {
  const left = new Map<VmId, readonly HostName[]>();
  for (const { request, changedAt, report } of recent)
    if (
      report?.outcome === "completed" &&
      timeline.msBetween(changedAt, at) < restMs * controllerLimits.balanceReturnRests
    )
      left.set(request.vm, [...(left.get(request.vm) ?? []), request.source]);
  return left;
}
