/**
 * The dry run of a failover: plans the restart of a host's VMs with the checks and the placement of the restart queue,
 * and changes nothing. With automatic failover, the plans of all hosts are kept current for the verdict and the alarms.
 * These use the stored definitions, and repeat a check only when its definition or a fact of its target changes.
 */
import { otherManager } from "@trunkline/migration";
import { isBlocked, isNamed, listText, messageOf, remembered } from "@trunkline/model";
import type {
  CheckResult,
  FailoverPlan,
  HostName,
  PlannedRestart,
  Snapshot,
  UnprotectedVm,
  VmId,
  VmObservation,
} from "@trunkline/model";
import { repeat } from "@trunkline/ports";
import { failoverQuestions, noPrediction, planFailover } from "@trunkline/scheduler";
import type { FailoverDryRun, FailoverInput, MoveVerdict, PlacementQuestion } from "@trunkline/scheduler";
import { isOwnMachine } from "../hosts/host-services.ts";
import { isOwnVm } from "../hosts/own-vm.ts";
import type { Verdicts } from "../moves/planned-verdict.ts";
import type { FailoverOptions } from "./failover-options.ts";
import type { LastSeenTracker } from "./last-seen-tracker.ts";
import type { StartGuard } from "./audit/start-guard.ts";
import type { Autostarts } from "./autostarts.ts";
import { duplicateRisk } from "./host-starters.ts";
import type { HostStarters } from "./host-starters.ts";
import { observationOf } from "./last-seen.ts";
import { RestartChecks, isCheckedByPlacement } from "./restart-checks.ts";
import { lostWithHost, ran } from "./stops.ts";
import { needsOf, ranksOf, restartOrder } from "./restart-order.ts";
import { whyHeld } from "./start-elsewhere.ts";
import { withOwnSignal } from "../concurrency/own-signal.ts";
import { Signal } from "../concurrency/signal.ts";
import { RestartFacts } from "./restart-facts.ts";

const limits = {
  /** Interval between comparisons of the cluster with the state for which the plans were made. */
  planPollMs: 10_000,
  /** Age at which a plan is repeated with the present free memory. */
  planAgeMs: 300_000,
  /** Age at which a failed check is repeated, because its cause may have been temporary. */
  failedAgeMs: 60_000,
  /** Age at which a passed check is repeated, for changes of single files. */
  passedAgeMs: 3_600_000,
  /** Longest time that a request waits for current plans. */
  planWaitMs: 8_000,
  /** Time limit for the plan of one host. The next attempt continues with the answers so far. */
  planMs: 300_000,
  /** Each round checks one host for each VM that has no place yet. */
  planRounds: 256,
  /** libvirt serves five calls of a connection at a time, and the plans must not delay the observation of hosts. */
  checksAtOnce: 4,
} as const;

export interface FailoverPlansOptions extends FailoverOptions {
  readonly seen: LastSeenTracker;
  readonly guard: StartGuard;
  readonly starters: HostStarters;
  readonly autostarts: Pick<Autostarts, "startedByController">;
  readonly isBootVerified: (host: HostName) => boolean;
  readonly tryFencing: (host: HostName, signal: AbortSignal) => Promise<void>;
}

interface Answer extends MoveVerdict {
  readonly untilMs: number;
  /** The answer is valid while `#basisOf` returns this text. */
  readonly basis: string;
}

/** Checks and data that are reused for the plans of all hosts in one pass. */
interface Pass {
  /** The checks of the running VM, which can send packets. Only a plan on request uses them. */
  readonly live?: Verdicts;
  readonly restart: RestartChecks;
  /** A text for each VM that changes with its stored definition. */
  readonly versions: ReadonlyMap<VmId, string>;
}

const withoutChecks: MoveVerdict = { checks: [], predicted: noPrediction };

export class FailoverPlans {
  /** Emits after a pass that has made plans. */
  readonly planned = new Signal<void>();
  readonly facts: RestartFacts;
  readonly #options: FailoverPlansOptions;
  readonly #plans = new Map<
    HostName,
    FailoverPlan & { readonly untilMs: number; readonly unattended: string | null }
  >();
  /** By VM and target. */
  readonly #answers = new Map<VmId, Map<HostName, Answer>>();
  #planned: { readonly state: string; readonly definitions: string } | undefined;
  #refreshing: Promise<void> | undefined;

  constructor(options: FailoverPlansOptions) {
    this.#options = options;
    this.facts = new RestartFacts(options.world);
  }

  /** Repeats all checks. If the host does not answer, uses the stored definitions of its VMs. */
  async of(host: HostName, signal: AbortSignal): Promise<FailoverPlan> {
    const { snapshot, starters, startVerdicts, seen } = this.#options;
    if (snapshot().hosts.some(({ name, reach }) => name === host && reach.kind === "up"))
      await starters.read(host, signal);
    for (const { id } of seen.on(host)) this.#answers.delete(id);
    const [live, restart] = [startVerdicts("restart"), new RestartChecks(this.#options)];
    return await this.#plan(host, { live, restart, versions: await this.#versions() }, signal);
  }

  dryRun(): FailoverDryRun {
    const { config, snapshot, world, starters } = this.#options;
    if (config.automation !== "automatic") return { unprotected: [], doubt: null };
    const own = snapshot().vms.filter(
      (vm) => ran(vm) && !vm.isLastSeen && otherManager(vm, world.inventory) === undefined,
    );
    const running = new Set(own.map(({ id, host }) => `${id} ${host}`));
    const unprotected: UnprotectedVm[] = [];
    const uncertain: string[] = [];
    for (const { host, lost, restarts, unattended } of this.#plans.values()) {
      const held = restarts.flatMap(({ vm, name, held: why }) => (typeof why === "string" ? [{ vm, name, why }] : []));
      for (const { vm, name, why } of [...lost, ...held])
        if (running.has(`${vm} ${host}`))
          unprotected.push({
            vm,
            name,
            host,
            ...(unattended === null ? { why } : { why: unattended, failsWithController: true }),
          });
      for (const { vm, name, wakesTarget } of restarts)
        if (wakesTarget === true && running.has(`${vm} ${host}`)) uncertain.push(name);
    }
    if (uncertain.length > 0)
      return {
        unprotected,
        doubt: `${listText(uncertain)} would restart after a host has woken from standby, which cannot be checked before`,
      };
    const unread = own.filter(this.#options.hasUnreadChange).map(({ name }) => name);
    if (unread.length > 0) return { unprotected, doubt: `a change of ${listText(unread)} has not been read yet` };
    if (this.#planned?.state !== this.#state() || this.#isUnsettled())
      return { unprotected, doubt: "the restart plans are being checked after a change" };
    const hosts = [...new Set(own.map(({ host }) => host))];
    return { unprotected, doubt: starters.doubt(hosts), caveat: starters.caveat(hosts) };
  }

  async watch(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options.world;
    const refresh = async (): Promise<void> => await this.#refreshOnce(signal);
    await repeat(refresh, { clock, signal, pauseMs: limits.planPollMs, onError: () => undefined });
  }

  /** Waits a few seconds for plans that match the present cluster. */
  async update(signal: AbortSignal): Promise<void> {
    const { config, world } = this.#options;
    if (config.automation !== "automatic" || this.#isUnsettled()) return;
    const isDone = new AbortController();
    // A pass that is under way may have begun before the last change.
    void Promise.resolve(this.#refreshing)
      .then(async () => await this.#refreshOnce(signal))
      .then(() => isDone.abort());
    await world.clock.sleep(limits.planWaitMs, isDone.signal).catch(() => undefined);
  }

  /** Never rejects. */
  async #refreshOnce(signal: AbortSignal): Promise<void> {
    this.#refreshing ??= withOwnSignal(signal, async (own) => await this.#refresh(own))
      .catch((error: unknown) => {
        this.#planned = undefined;
        if (!signal.aborted) this.#options.log.warn(`could not plan the restarts of a failover: ${messageOf(error)}`);
      })
      .finally(() => {
        this.#refreshing = undefined;
      });
    await this.#refreshing;
  }

  async #refresh(signal: AbortSignal): Promise<void> {
    const {
      config,
      snapshot,
      world: { clock },
    } = this.#options;
    if (config.automation !== "automatic") {
      this.#planned = undefined;
      this.#plans.clear();
      return;
    }
    if (this.#isUnsettled()) return;
    const versions = await this.#versions();
    await this.facts.read(snapshot(), this.#options.storedVms.all, signal);
    const [state, definitions] = [this.#state(), JSON.stringify([...versions])];
    if (this.#planned?.state !== state || this.#planned.definitions !== definitions) this.#planned = undefined;
    const vms = snapshot().vms.filter((vm) => ran(vm) && !vm.isLastSeen);
    const [hosts, ids] = [new Set(vms.map(({ host }) => host)), new Set(vms.map(({ id }) => id))];
    for (const host of this.#plans.keys()) if (!hosts.has(host)) this.#plans.delete(host);
    for (const vm of this.#answers.keys()) if (!ids.has(vm)) this.#answers.delete(vm);
    const isDue = (host: HostName): boolean =>
      this.#planned === undefined || (this.#plans.get(host)?.untilMs ?? 0) <= clock.nowMs();
    const due = new Set([...hosts].filter(isDue));
    if (due.size === 0 && this.#planned !== undefined) return;
    const pass = { restart: new RestartChecks(this.#options), versions };
    const unproven = vms.filter(({ id, host }) => due.has(host) && !this.#hasPlace(id, pass));
    if (unproven.length > 0) await pass.restart.prepare(unproven, signal);
    for (const host of due) {
      if (this.#isUnsettled()) return;
      const bounded = AbortSignal.any([signal, clock.deadline(limits.planMs)]);
      await withOwnSignal(bounded, async (own) => void (await this.#plan(host, pass, own)));
      // A plan from known answers waits for nothing, so requests need a turn.
      await clock.sleep(0, signal);
    }
    this.#planned = { state, definitions };
    this.planned.emit();
  }

  /** A real failover goes first, and changes the cluster anyway. */
  #isUnsettled(): boolean {
    const { intents, snapshot, isBootVerified } = this.#options;
    return (
      intents.failures.all().some(({ phase }) => phase === "silent" || phase === "suspect" || phase === "fencing") ||
      intents.restarts.all().some(({ phase }) => phase === "starting") ||
      snapshot().hosts.some(({ name, reach }) => reach.kind === "up" && !isBootVerified(name))
    );
  }

  /** Returns a text that changes with everything in memory on which the plans depend, except the load. */
  #state(): string {
    const { snapshot, seen, config, intents, world } = this.#options;
    const { hosts, vms, rules, pools, automation } = snapshot();
    return JSON.stringify([
      hosts.map(({ name, reach, holds, standby }) => [
        name,
        reach.kind,
        holds?.length,
        standby?.canWake,
        intents.failures.get(name)?.phase,
        intents.starters.get(name)?.found,
        this.facts.versionOf(name),
      ]),
      vms.map(({ id, host, power, memoryMiB }) => {
        const known = seen.get(id);
        return [id, host, power, memoryMiB, known?.host, known?.power, known?.hostStartsIt];
      }),
      [rules, pools, automation, config.firstVms, config.startAfter, world.knowledge.readinessVersion],
    ]);
  }

  async #versions(): Promise<Pass["versions"]> {
    const { definitions } = this.#options.store;
    const { storedVms } = this.#options;
    const [, changes, proofs] = await Promise.all([
      storedVms.read(),
      definitions.diskChanges(),
      definitions.folderProofs(),
    ]);
    const changed = new Set(changes.map(({ vm }) => vm));
    return new Map(
      storedVms.all.entries().map(([vm, { readAt }]) => [vm, `${readAt} ${changed.has(vm)} ${proofs.length}`]),
    );
  }

  /** A stopped copy on the target can have the VM's name or its saved memory. */
  #basisOf(vm: VmId, target: HostName, { versions }: Pass): string {
    const { seen, world, snapshot } = this.#options;
    const stopped = stoppedVmsOf(snapshot()).get(target);
    return `${versions.get(vm)} ${seen.get(vm)?.host} ${this.facts.versionOf(target)} ${world.knowledge.readinessVersion} ${stopped}`;
  }

  #validAnswer(vm: VmId, target: HostName, pass: Pass): Answer | undefined {
    const answer = this.#answers.get(vm)?.get(target);
    const isValid = answer !== undefined && answer.untilMs > this.#options.world.clock.nowMs();
    return isValid && answer.basis === this.#basisOf(vm, target, pass) ? answer : undefined;
  }

  #hasPlace(vm: VmId, pass: Pass): boolean {
    return [...(this.#answers.get(vm) ?? [])].some(
      ([target, { checks }]) => !isBlocked(checks) && this.#validAnswer(vm, target, pass) !== undefined,
    );
  }

  async #plan(host: HostName, pass: Pass, signal: AbortSignal): Promise<FailoverPlan> {
    const { snapshot, seen, world, moves, config, tryFencing, storedVms } = this.#options;
    const current = snapshot();
    const listed = current.vms.filter((vm) => vm.host === host);
    // The snapshot lacks the VMs of a host that failed before this controller started, and shows others as stopped.
    const isSilent = current.hosts.some(({ name, reach }) => name === host && reach.kind !== "up");
    const lost = isSilent
      ? lostWithHost(seen.on(host)).filter(({ id }) => !listed.some((vm) => vm.id === id && ran(vm)))
      : [];
    const stored = lost.map((vm) =>
      storedVms.withRestartSize({ ...observationOf(vm, current.takenAt), power: "running" }),
    );
    const vms = [...listed, ...stored].filter(ran);
    const isUp = vms.some(({ isLastSeen }) => !isLastSeen);
    if (isUp && config.automation === "automatic" && pass.live !== undefined) await tryFencing(host, signal);
    const unattended = isUp ? await this.#whyUnattended(host, vms, signal) : null;
    const held = new Map<VmId, string | null>();
    for (const { id } of vms) held.set(id, unattended ?? (await this.#whyHeld(id, host, isUp)));

    // An answer must not expire between two rounds of the plan.
    const answers = new Map(
      vms.map(({ id }) => {
        const targets = [...(this.#answers.get(id)?.keys() ?? [])];
        const valid = targets.flatMap((target) => {
          const answer = this.#validAnswer(id, target, pass);
          return answer === undefined ? [] : [[target, answer] as const];
        });
        return [id, new Map(valid)];
      }),
    );
    const { live, restart } = pass;
    // The verdict needs any possible target. The best one changes with the load, and each change would cost checks.
    const proven = new Set(live === undefined ? vms.flatMap(({ id }) => (this.#hasPlace(id, pass) ? [id] : [])) : []);
    const input: FailoverInput = {
      host,
      snapshot: {
        ...current,
        vms: [...current.vms.filter((vm) => vm.host !== host || !lost.some(({ id }) => id === vm.id)), ...stored],
      },
      arrivals: moves.unfinished.all(),
      ranks: heldLast(
        ranksOf(
          vms.map(({ id, name, memoryMiB }) => ({ vm: id, name, memoryMiB })),
          config,
        ),
        held,
      ),
      verdictOf: (vm, target) =>
        live === undefined && held.get(vm) !== null ? withoutChecks : answers.get(vm)?.get(target),
      isUnlikely: (vm, target) =>
        proven.has(vm) ? answers.get(vm)?.has(target) !== true : (live ?? restart).isUnlikely(vm, target),
    };
    for (let round = 0; round < limits.planRounds; round += 1) {
      const open = [...failoverQuestions(input)];
      if (open.length === 0) break;
      await restart.prepare(
        open.map(({ vm }) => vm),
        signal,
      );
      while (open.length > 0) {
        const some = open.splice(0, limits.checksAtOnce);
        await live?.ask(some, signal);
        for (const question of some) {
          const [{ vm, target }, isHeld] = [question, held.get(question.vm.id) !== null];
          const answer = await this.#answer(question, isHeld, pass, signal);
          answers.get(vm.id)?.set(target, answer);
          if (!isHeld) remembered(this.#answers, vm.id, () => new Map<HostName, Answer>()).set(target, answer);
        }
      }
    }
    const placed = planFailover(input);
    const plan = { ...placed, restarts: this.#inOrder(placed.restarts, held, this.#options.starters.caveat([host])) };
    const hasGap = plan.lost.length > 0 || [...held.values()].some((why) => why !== null);
    const untilMs = world.clock.nowMs() + (hasGap ? limits.failedAgeMs : limits.planAgeMs);
    if (isUp) this.#plans.set(host, { ...plan, untilMs, unattended });
    return plan;
  }

  async #whyHeld(vm: VmId, from: HostName, isUp: boolean): Promise<string | null> {
    const { seen, autostarts } = this.#options;
    const why = await whyHeld(this.#options, { vm, from });
    const known = seen.get(vm);
    const isTemporary =
      isUp && why === duplicateRisk(from) && known !== undefined && autostarts.startedByController()(known);
    return isTemporary ? `${why}; wait a minute for the controller to take this autostart over` : why;
  }

  async #answer({ vm, target }: PlacementQuestion, isHeld: boolean, pass: Pass, signal: AbortSignal): Promise<Answer> {
    const { live, restart } = pass;
    const basis = this.#basisOf(vm.id, target, pass);
    const found = (live?.of(vm.id, target)?.checks ?? []).filter(
      (check) => check.severity !== "pass" && !isCheckedByPlacement(check),
    );
    const why = isHeld || isBlocked(found) ? null : await restart.whyNot({ vm: vm.id, from: vm.host, target }, signal);
    signal.throwIfAborted();
    const checks: readonly CheckResult[] =
      why === null ? found : [{ rule: "restart", severity: "block", subject: target, message: why }];
    const ageMs = isBlocked(checks) ? limits.failedAgeMs : limits.passedAgeMs;
    return { checks, predicted: noPrediction, basis, untilMs: this.#options.world.clock.nowMs() + ageMs };
  }

  /** Returns a reason if the only controller would fail with the host. */
  async #whyUnattended(host: HostName, vms: readonly VmObservation[], signal: AbortSignal): Promise<string | null> {
    const { world, intents, hasSharedStore } = this.#options;
    if (hasSharedStore || world.ownMachine === undefined) return null;
    const own = vms.find((vm) => isOwnVm(world, vm));
    if (own !== undefined) return `the controller runs in ${own.name}, and would fail with ${host}`;
    if (intents.boots.get(host)?.id !== world.ownMachine.bootId) return null;
    const facts = await world.processes(host)?.services(signal);
    return facts?.known === true && isOwnMachine(facts.value, world.ownMachine)
      ? `the controller runs on ${host}, and would fail with it`
      : null;
  }

  /** Sorts the restarts by start order, and adds what each VM would wait for. */
  #inOrder(
    restarts: readonly PlannedRestart[],
    reasons: ReadonlyMap<VmId, string | null>,
    caveat: string | null,
  ): readonly PlannedRestart[] {
    const { config } = this.#options;
    const ordered = restartOrder(restarts, config);
    const needs = needsOf(ordered, config.startAfter);
    return ordered.map((restart) => {
      const held = reasons.get(restart.vm) ?? null;
      return {
        ...restart,
        held,
        warnings: [
          ...restart.warnings,
          ...(held === null ? [] : [`the VM would not restart automatically: ${held}`]),
          ...(caveat === null ? [] : [caveat]),
        ],
        startsAfter: (needs.get(restart) ?? []).map(({ name }) => name),
        isMonitored: isNamed(restart.name, config.monitoredVms),
      };
    });
  }
}

/** A held VM takes no room from the VMs that restart. */
function heldLast(ranks: ReadonlyMap<VmId, number>, held: ReadonlyMap<VmId, string | null>): ReadonlyMap<VmId, number> {
  if (held.values().every((why) => why === null)) return ranks;
  const others = ranks.values().reduce((most, rank) => Math.max(most, rank), 0) + 1;
  return new Map(held.entries().flatMap(([vm, why]) => (why === null ? [[vm, ranks.get(vm) ?? others] as const] : [])));
}

const stoppedVms = new WeakMap<Snapshot["vms"], ReadonlyMap<HostName, string>>();

function stoppedVmsOf({ vms }: Snapshot): ReadonlyMap<HostName, string> {
  const known = stoppedVms.get(vms);
  if (known !== undefined) return known;
  const byHost = Map.groupBy(
    vms.filter(({ power }) => power === "shutoff"),
    ({ host }) => host,
  );
  const texts = new Map([...byHost].map(([host, own]) => [host, own.map(({ name, reason }) => name + reason).join()]));
  stoppedVms.set(vms, texts);
  return texts;
}
