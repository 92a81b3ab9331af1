/**
 * Restarts the VMs of failed hosts. Each restart is a stored record, and a pure function calculates its next state.
 *
 * Invariants:
 * - The record contains the target before the target receives a command.
 * - Right before a start, the failed host and its power control are queried again.
 * - A VM starts only on hosts that provably have its own disks.
 */
import {
  beginRestart,
  isWaiting,
  nextRestartStep,
  placeRestarts,
  retriedRestart,
  withRestartedVm,
} from "@trunkline/scheduler";
import type { RestartPlace, RestartStatus } from "@trunkline/scheduler";
import {
  asRestarted,
  commandLine,
  failoverTaskId,
  isNamed,
  messageOf,
  powerTimeoutMs,
  remembered,
  TrunklineError,
  isBefore,
  timestampAfter,
} from "@trunkline/model";
import type { HostFailure, HostName, LastSeenVm, VmId, VmObservation, VmRestart } from "@trunkline/model";
import { momentOf, timelineOf } from "@trunkline/ports";
import { observationOf, shouldRun } from "./last-seen.ts";
import { OldCopies } from "./old-copies.ts";
import { needsOf, ranksOf, restartOrder } from "./restart-order.ts";
import { DiskPlaces } from "./disk-places.ts";
import { duplicateRisk } from "./host-starters.ts";
import { whyWaitAfterShutdown } from "./shutdown-wait.ts";
import { startElsewhere, whyHeld, unverifiedText } from "./start-elsewhere.ts";
import { isEnded, isLeftByMove, isOrderly, isStartingUp, stopLimits } from "./stops.ts";
import { failoverLimits } from "./limits.ts";
import type { VmRestartsOptions } from "./start-elsewhere.ts";
import { homeOf, homeTurns, unreadHostOf } from "./home-starts.ts";
import type { HomeTurn } from "./home-starts.ts";
import { withoutUnobserved } from "./unobserved-vms.ts";
import type { RetryConsent } from "../plane/control-plane.ts";
import { isKnown, isMoving, isRunning, runningOn, stateOn } from "./vm-whereabouts.ts";

export const nothingKnown = "the controller has no data about the VM";

export class VmRestarts {
  readonly oldCopies: OldCopies;
  readonly #options: VmRestartsOptions;
  readonly #starts = new Map<VmId, RestartStatus["outcome"]>();
  /** First and last time at which the target reported the VM as starting up. */
  readonly #startingUp = new Map<VmId, { readonly firstMs: number; readonly lastMs: number }>();
  /** VMs whose start is being ended. Their state on the target proves nothing until then. */
  readonly #ending = new Set<VmId>();
  readonly #held = new Map<VmId, { readonly atMs: number; readonly why: string | null }>();
  /** Since when the own host of each waiting VM answers. */
  readonly #homeSinceMs = new Map<VmId, number>();

  readonly #disks: DiskPlaces;

  constructor(options: VmRestartsOptions) {
    this.#options = options;
    this.oldCopies = new OldCopies(options);
    this.#disks = new DiskPlaces(options);
  }

  /** @param isOff false if the host answers again, and may never have been off. */
  async begin(failure: HostFailure, isOff: boolean): Promise<void> {
    const { host, vms } = failure;
    const { seen, intents, world } = this.#options;
    if (isOff) await seen.hostWentDown(host, vms);
    await this.#options.storedVms.read();
    for (const vm of vms) {
      const before = intents.restarts.get(vm);
      const known = seen.get(vm);
      if (known === undefined || isOrderly(known) || this.isHandled(vm, failure)) continue;
      const { name, memoryMiB } = this.#asRestarted(known);
      const begun = beginRestart({ vm, name, memoryMiB, from: host }, world.clock.timestamp());
      const oldCopies = [...new Set([...begun.oldCopies, ...(before?.oldCopies ?? [])])];
      await this.#put({ ...begun, oldCopies });
    }
  }

  /** Queues a VM whose host has booted. */
  async beginAfterBoot({ id: vm, name, memoryMiB, host: from }: LastSeenVm): Promise<void> {
    const before = this.#options.intents.restarts.get(vm);
    if (before !== undefined && before.phase !== "running" && before.phase !== "given-up") return;
    const begun = beginRestart({ vm, name, memoryMiB, from }, this.#options.world.clock.timestamp());
    await this.#put({ ...begun, afterBoot: true, oldCopies: [...new Set([from, ...(before?.oldCopies ?? [])])] });
  }

  /** Queues a VM that was killed or has crashed on a host that still answers. */
  async beginAfterCrash({ id: vm, name, memoryMiB, host: from }: LastSeenVm): Promise<void> {
    const { intents, world } = this.#options;
    const at = world.clock.timestamp();
    const begun = beginRestart({ vm, name, memoryMiB, from }, at);
    const notBefore = timestampAfter(at, stopLimits.crashPauseMs);
    const oldCopies = intents.restarts.get(vm)?.oldCopies ?? [];
    await this.#put({ ...begun, afterCrash: true, notBefore, oldCopies, why: "it was killed or has crashed" });
  }

  /** Leaves it to a person whether a VM starts whose end the controller has not seen. */
  async reportMissing(known: LastSeenVm): Promise<void> {
    const { intents, seen, world } = this.#options;
    const { id: vm, name, memoryMiB, host: from } = known;
    const before = intents.restarts.get(vm);
    if (before !== undefined && before.phase !== "running") return;
    await seen.put([{ ...known, isUnverified: true }]);
    const begun = beginRestart({ vm, name, memoryMiB, from }, world.clock.timestamp());
    await this.#put({ ...begun, phase: "given-up", oldCopies: before?.oldCopies ?? [], why: unverifiedText(name) });
  }

  /** Records a start by an operator, so that the old definition is removed when the failed host returns. */
  async startedByHand({ id: vm, name, memoryMiB, host: from }: VmObservation, target: HostName): Promise<void> {
    const begun = beginRestart({ vm, name, memoryMiB, from }, this.#options.world.clock.timestamp());
    const oldCopies = [...new Set([from, ...(this.#options.intents.restarts.get(vm)?.oldCopies ?? [])])];
    await this.#put({ ...begun, phase: "running", target, oldCopies: oldCopies.filter((host) => host !== target) });
  }

  /** True if the VM is queued for restart or was restarted after this host failed. */
  isHandled(vm: VmId, { host, silentSince }: HostFailure): boolean {
    const restart = this.#options.intents.restarts.get(vm);
    if (restart === undefined) return false;
    // A later migration has brought the VM back to this host, so it has failed again.
    const isBack = restart.target !== host && this.#options.seen.get(vm)?.host === host;
    const isAfterFailure = isBefore(timelineOf(this.#options.world.clock), silentSince, restart.since);
    // The VM was restarted on this host, which then failed again.
    const ranHere = restart.target === host && !isAfterFailure;
    if (restart.phase === "running" && (isBack || ranHere)) return false;
    const isOfHost = restart.from === host || restart.oldCopies.includes(host);
    // The snapshot may not show the new host of a VM that was just started.
    const hasStarted = restart.phase === "running" && (isOfHost || (restart.target !== host && isAfterFailure));
    return isWaiting(restart) || restart.phase === "held" || hasStarted;
  }

  /** Omits VMs that run again and whose old copies are only on hosts outside the inventory. */
  open(): readonly VmRestart[] {
    const { failures } = this.#options.intents;
    return this.#all().filter(
      ({ phase, from, oldCopies }) =>
        phase !== "running" ||
        failures.get(from) !== undefined ||
        oldCopies.some((host) => isKnown(this.#options, host)),
    );
  }

  waitingOf(host: HostName): number {
    return this.#all().filter((restart) => restart.from === host && isWaiting(restart)).length;
  }

  async retry(wanted: readonly string[], { despiteAutostart = false, acceptOutdated }: RetryConsent): Promise<void> {
    const { intents, seen } = this.#options;
    // A VM that was off has no restart, but its start needs the same consent.
    const unobserved = intents.failures.all().flatMap((failure) => failure.unobserved?.vms ?? []);
    const acceptedBy = (name: string): readonly VmId[] =>
      acceptOutdated === true
        ? unobserved.filter((vm) => vm === name || isNamed(seen.get(vm)?.name ?? "", [name]))
        : [];
    const restarts = new Set(
      wanted.flatMap((name) => (acceptedBy(name).length > 0 ? this.#matching(name) : this.#named(name))),
    );
    const accepted = new Set(wanted.flatMap(acceptedBy));
    for (const failure of intents.failures.all())
      if (failure.unobserved?.vms.some((vm) => accepted.has(vm)) === true)
        await intents.failures.put(withoutUnobserved(failure, accepted));
    const at = this.#options.world.clock.timestamp();
    for (const restart of restarts) {
      const known = this.#options.seen.get(restart.vm);
      if (known?.isUnverified === true) await this.#options.seen.put([{ ...known, isUnverified: undefined }]);
      this.#held.delete(restart.vm);
      this.#disks.forget(restart.vm);
      await this.#put(retriedRestart(restart, at, despiteAutostart));
    }
  }

  /** Cancels the restart, also on the failed host when it returns. Leaves autostart unchanged. */
  async cancel(wanted: string): Promise<void> {
    const { intents, seen } = this.#options;
    const { vm, name, phase, target } = this.#find(wanted);
    if (phase === "running") throw new TrunklineError("vm.running", `${name} was already restarted on ${target}`);
    if (phase === "starting" && target !== null && isKnown(this.#options, target))
      throw new TrunklineError("vm.busy", `${name} is starting on ${target}`);
    for (const failure of intents.failures.all())
      if (failure.vms.includes(vm))
        await intents.failures.put({ ...failure, vms: failure.vms.filter((other) => other !== vm) });
    await seen.leaveOff(vm);
    await intents.restarts.remove(vm);
  }

  async observe(signal: AbortSignal): Promise<void> {
    const open = this.#all().filter(({ phase }) => phase !== "running");
    const waiting = new Set(open.map(({ vm }) => vm));
    this.#disks.keep(waiting);
    for (const vm of this.#homeSinceMs.keys()) if (!waiting.has(vm)) this.#homeSinceMs.delete(vm);
    if (this.#all().length === 0) return;
    if (open.length > 0) {
      const { config, seen, isBootVerified, isOff, isOffByOrder } = this.#options;
      const isExpected = (host: HostName): boolean =>
        !isBootVerified(host) && !isOff(host) && !isOffByOrder(host) && isKnown(this.#options, host);
      const turn = homeTurns(
        open,
        seen.all().filter((vm) => shouldRun(vm) && isExpected(vm.host)),
        config,
      );
      const ordered = restartOrder(open, config);
      const needs = needsOf(ordered.filter(isWaiting), config.startAfter);
      const places = this.#places(ordered, needs);
      for (const restart of ordered) {
        const place = this.#withDisks(restart, places.get(restart.vm) ?? this.#noPlace(restart.vm), signal);
        try {
          if (place.wakes !== undefined && this.#options.marks.other === undefined)
            await this.#options.wakeFor([place.wakes], restart.name);
          await this.#step(restart, { place, turn }, needs.get(restart) ?? [], signal);
        } catch (error) {
          // An error of one VM must not delay the others.
          if (signal.aborted) throw error;
          this.#options.log.warn(`could not handle the restart of ${restart.name}: ${messageOf(error)}`, {
            vm: restart.vm,
          });
        }
      }
    }
    const { snapshot, intents } = this.#options;
    for (const { vm, phase, from, oldCopies } of this.#all())
      // The record prevents a second restart while the failure of its host continues.
      if (phase === "running" && oldCopies.length === 0 && intents.failures.get(from) === undefined)
        await intents.restarts.remove(vm);
    for (const { name, reach } of snapshot().hosts)
      if (reach.kind === "up" && this.oldCopies.on(name).length > 0) await this.oldCopies.clear(name, signal);
  }

  #find(wanted: string): VmRestart {
    const [restart, other] = this.#named(wanted);
    if (other === undefined) return restart;
    throw new TrunklineError("vm.ambiguous", `several VMs match "${wanted}": ${restart.vm}, ${other.vm}`);
  }

  #matching(wanted: string): readonly VmRestart[] {
    return this.#all().filter(({ vm, name }) => vm === wanted || isNamed(name, [wanted]));
  }

  #named(wanted: string): readonly [VmRestart, ...VmRestart[]] {
    const [restart, ...others] = this.#matching(wanted);
    if (restart !== undefined) return [restart, ...others];
    throw new TrunklineError("vm.unknown", `no VM "${wanted}" of a failed host is waiting for a restart`, {
      hint: "List the waiting VMs with: trunkline failover status",
    });
  }

  #all(): readonly VmRestart[] {
    return this.#options.intents.restarts.all();
  }

  async #step(restart: VmRestart, choices: Choices, needs: readonly VmRestart[], signal: AbortSignal): Promise<void> {
    const { intents } = this.#options;
    if (this.#ending.has(restart.vm)) return;
    const status = await this.#statusOf(restart, choices, signal);
    const step = nextRestartStep(restart, { ...status, startsAfter: needs.map(({ name }) => name) });
    if (intents.restarts.get(restart.vm) !== restart) return;
    if (step.restart.phase !== "starting") this.#starts.delete(restart.vm);
    if (step.restart.phase !== "starting" || step.starts) this.#startingUp.delete(restart.vm);
    if (JSON.stringify(step.restart) !== JSON.stringify(restart)) await this.#put(step.restart);
    if (step.starts) this.#start(step.restart, signal);
    if (step.endsStart === true) void this.#endStart(step.restart, signal);
  }

  /** Never rejects. The next answer of the target shows whether the start has ended. */
  async #endStart({ vm, name, target, memoryMiB }: VmRestart, signal: AbortSignal): Promise<void> {
    const { world, log } = this.#options;
    if (target === null) return;
    this.#ending.add(vm);
    log.warn(`ending the start of ${name} on ${target}, because it takes too long`, { host: target, vm });
    try {
      await world
        .hypervisor(target)
        .destroy(vm, AbortSignal.any([signal, world.clock.deadline(powerTimeoutMs(memoryMiB))]));
    } catch (error) {
      log.warn(`could not end the start of ${name} on ${target}: ${messageOf(error)}`, { host: target, vm });
    } finally {
      this.#ending.delete(vm);
    }
  }

  #startingForMs(vm: VmId, isStarting: boolean): number {
    const nowMs = this.#options.world.clock.nowMs();
    if (isStarting) this.#startingUp.set(vm, { firstMs: this.#startingUp.get(vm)?.firstMs ?? nowMs, lastMs: nowMs });
    const { firstMs = 0, lastMs = 0 } = this.#startingUp.get(vm) ?? {};
    return lastMs - firstMs;
  }

  async #statusOf(
    restart: VmRestart,
    { place, turn }: Choices,
    signal: AbortSignal,
  ): Promise<Omit<RestartStatus, "startsAfter">> {
    const { world, isOff, config } = this.#options;
    const { vm, from, target, phase } = restart;
    const last = this.#lastSeenOn(restart);
    // The result must be read before the target is queried, because the start may end during the query.
    const outcome = this.#starts.get(vm) ?? "unknown";
    const [home, there, elsewhere] = await Promise.all([
      isOff(from) ? undefined : stateOn(this.#options, from, vm, signal),
      phase === "starting" && target !== null ? stateOn(this.#options, target, vm, signal) : undefined,
      last === null ? undefined : stateOn(this.#options, last, vm, signal),
    ]);
    const isHome = home !== undefined && home.kind !== "unreachable";
    if (!isHome) this.#homeSinceMs.delete(vm);
    const known = this.#options.seen.get(vm);
    const seenOn = isRunning(elsewhere) ? last : runningOn(this.#options, vm, undefined);
    const isStarting = there?.kind === "present" && there.job !== "migration-in" && isStartingUp(there);
    return {
      ...momentOf(world.clock),
      automation: config.automation,
      whyPassive: this.#options.marks.whyPassive(),
      home: isOff(from)
        ? "off"
        : isHome && !isRunning(home)
          ? "answers"
          : isKnown(this.#options, from)
            ? "unknown"
            : "removed",
      wasStoppedAtHome:
        home?.kind === "present" && ["shutdown", "destroyed"].includes(home.reason) && this.#hasBooted(restart),
      runsOn: isRunning(there) ? target : isRunning(home) ? from : seenOn,
      startsOn: this.#startsOn(vm, phase === "starting" ? target : null),
      startingForMs: this.#startingForMs(vm, isStarting),
      mayRunOn: elsewhere?.kind === "unreachable" ? last : isHome ? this.#unreadHost(restart) : null,
      leftOn: this.#leftOn(vm),
      endedOn: this.#endedOn(vm),
      isMoving: isMoving(this.#options, vm),
      awaitsHome: known !== undefined && isOff(from) ? this.#whyAwaitsHome(restart, known) : null,
      obstacle: phase === "starting" ? null : ((await this.#whyHeld(restart)) ?? this.#whyNowhere(restart)),
      onTarget:
        there === undefined || there.kind === "unreachable"
          ? target !== null && isOff(target)
            ? "off"
            : "silent"
          : isRunning(there)
            ? "runs"
            : isStarting
              ? "starting"
              : there.kind === "present" && isEnded(there)
                ? "ended"
                : "stopped",
      outcome,
      ...(isHome && (known?.host ?? from) === from && phase !== "starting"
        ? this.#atHome(restart, turn, signal)
        : { place: place.host, placeWhy: place.why }),
    };
  }

  /** libvirt forgets at a boot why its VMs have stopped. */
  #hasBooted({ vm, from }: VmRestart): boolean {
    const { world, intents, seen, isBootVerified } = this.#options;
    const [bootedAt, stop] = [intents.boots.get(from)?.bootedAt, seen.get(vm)?.stop];
    return (
      isBootVerified(from) &&
      bootedAt !== undefined &&
      stop !== undefined &&
      !isBefore(timelineOf(world.clock), bootedAt, stop.at)
    );
  }

  #whyAwaitsHome(restart: VmRestart, known: LastSeenVm): string | null {
    const { world, snapshot, seen, intents, isOffByOrder } = this.#options;
    const stored = { records: seen.all(), failures: intents.failures.all(), boots: intents.boots.all() };
    const facts = { ...momentOf(world.clock), snapshot: snapshot(), isOffByOrder, ...stored };
    return whyWaitAfterShutdown(restart, known, facts);
  }

  #atHome(
    restart: VmRestart,
    turn: HomeTurn,
    signal: AbortSignal,
  ): Pick<RestartStatus, "place" | "placeWhy" | "homeObstacle"> {
    const { world, seen, snapshot, isBootVerified } = this.#options;
    const { vm, from } = restart;
    if (!isBootVerified(from)) return { place: null, placeWhy: `${from} is back, and its VMs are being read` };
    const known = seen.get(vm);
    const host = known === undefined ? from : homeOf(known, snapshot());
    const homeObstacle = this.#disks.ask(restart, host, signal);
    if (homeObstacle !== null) return { place: null, placeWhy: `checking the VM's disks on ${host}`, homeObstacle };
    const nowMs = world.clock.nowMs();
    const starts = this.#all().filter(({ phase, target }) => phase === "starting" && target === host).length;
    const wait = turn(restart, nowMs - remembered(this.#homeSinceMs, vm, () => nowMs), starts);
    return wait === null
      ? { place: host, placeWhy: `${host} is back and has the VM` }
      : { place: null, placeWhy: wait };
  }

  #unreadHost({ vm }: VmRestart): HostName | null {
    const { seen, snapshot, intents } = this.#options;
    const known = seen.get(vm);
    return known === undefined ? null : unreadHostOf(known, snapshot(), (host) => intents.failures.get(host));
  }

  /** The reason is cached, because definitions are large and rarely change while their host is down. */
  async #whyHeld(restart: VmRestart): Promise<string | null> {
    const nowMs = this.#options.world.clock.nowMs();
    const known = this.#held.get(restart.vm);
    if (known !== undefined && nowMs - known.atMs < failoverLimits.failureCooldownMs) return known.why;
    const text = await whyHeld(this.#options, restart);
    const retry = commandLine`trunkline failover retry ${restart.name} --despite-autostart`;
    const back = `${text ?? ""}. The VM starts when ${restart.from} is back`;
    const why =
      text?.startsWith(duplicateRisk(restart.from)) === true
        ? `${text}. After you have prevented that start, run: ${retry}`
        : text === null
          ? null
          : back;
    this.#held.set(restart.vm, { atMs: nowMs, why });
    return why;
  }

  #start(restart: VmRestart, signal: AbortSignal): void {
    const { vm, target } = restart;
    this.#starts.set(vm, "under-way");
    if (target === null) return;
    const work = startElsewhere(this.#options, { ...restart, target }, signal);
    void work.then((outcome) => this.#starts.set(vm, outcome));
  }

  #asRestarted(vm: LastSeenVm): VmObservation {
    const { storedVms, world } = this.#options;
    return asRestarted(storedVms.withRestartSize(observationOf(vm, world.clock.timestamp())));
  }

  /** Places all VMs together, so that their memory is counted once. */
  #places(
    ordered: readonly VmRestart[],
    needs: ReadonlyMap<VmRestart, readonly VmRestart[]>,
  ): ReadonlyMap<VmId, RestartPlace> {
    const { snapshot, moves, seen, isBootVerified } = this.#options;
    const starting = ordered.flatMap(({ vm, phase, target, memoryMiB }) => {
      const known = seen.get(vm);
      const { hasHugePages, hugePageKiB } = known === undefined ? {} : this.#asRestarted(known);
      return phase === "starting" && target !== null ? [{ vm, target, memoryMiB, hasHugePages, hugePageKiB }] : [];
    });
    const lost = ordered.flatMap((restart) => {
      const known = restart.phase === "lost" ? seen.get(restart.vm) : undefined;
      if (known === undefined) return [];
      const vm = { ...this.#asRestarted(known), host: restart.from, power: "running" } as const;
      const refusals = this.#disks.refusals(restart.vm);
      const cameFrom = known.host !== restart.from && isBootVerified(restart.from) ? known.host : undefined;
      return [{ restart, vm, cameFrom, isNext: (needs.get(restart) ?? []).length === 0, refusals }];
    });
    const ranks = ranksOf(ordered, this.#options.config);
    return placeRestarts({ snapshot: snapshot(), arrivals: moves.unfinished.all(), starting, lost, ranks });
  }

  /**
   * Checks that the selected host has the VM's disks. Without a selected host, checks all hosts: the VM is held if none
   * has its disks.
   */
  #withDisks(restart: VmRestart, place: RestartPlace, signal: AbortSignal): RestartPlace {
    const { vm, phase, from } = restart;
    if (phase !== "lost" && phase !== "held") return place;
    if (this.#options.isBootVerified(from) && this.#options.seen.get(vm)?.host === from) return this.#noPlace(vm);
    if (place.host === null) {
      for (const host of this.#candidates()) this.#disks.ask(restart, host, signal);
      return place;
    }
    const why = this.#disks.ask(restart, place.host, signal);
    if (why === null) return place;
    return { host: null, why: why ?? `checking whether ${place.host} has the VM's disks` };
  }

  #candidates(): readonly HostName[] {
    return this.#options.snapshot().hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : []));
  }

  #whyNowhere({ vm, from }: VmRestart): string | null {
    const refusals = this.#disks.refusals(vm);
    const hosts = this.#candidates().filter((host) => host !== from);
    if (hosts.length === 0 || !hosts.every((host) => refusals.has(host))) return null;
    const reasons = hosts.flatMap((host) => (refusals.get(host) ?? "").split("; "));
    return `${[...new Set(reasons)].join("; ")}. The VM starts when ${from} is back`;
  }

  #noPlace(vm: VmId): RestartPlace {
    const isKnown = this.#options.seen.get(vm) !== undefined;
    return { host: null, why: isKnown ? "searching for a host that can start the VM" : nothingKnown };
  }

  #startsOn(vm: VmId, besides: HostName | null): HostName | null {
    const { vms } = this.#options.snapshot();
    return (
      vms.find((one) => one.id === vm && one.host !== besides && !one.isLastSeen && isStartingUp(one))?.host ?? null
    );
  }

  /** Returns hosts with paused copies from broken migrations. During a migration, such a copy is normal. */
  #leftOn(vm: VmId): readonly HostName[] {
    if (isMoving(this.#options, vm)) return [];
    const copies = this.#options.snapshot().vms.filter(({ id, isLastSeen }) => id === vm && !isLastSeen);
    return copies.filter(isLeftByMove).map(({ host }) => host);
  }

  /** Includes copies that are not off, because Trunkline may destroy them before its start. */
  #endedOn(vm: VmId): readonly HostName[] {
    const copies = this.#options.snapshot().vms.filter(({ id }) => id === vm);
    return copies.filter((copy) => copy.power !== "shutoff" || isEnded(copy)).map(({ host }) => host);
  }

  #lastSeenOn({ vm, from }: VmRestart): HostName | null {
    const { seen, snapshot, isOff } = this.#options;
    const host = seen.get(vm)?.host;
    if (host === undefined || host === from || isOff(host)) return null;
    return snapshot().hosts.some(({ name }) => name === host) ? host : null;
  }

  async #put(restart: VmRestart): Promise<void> {
    const { intents, moveEvents, log, seen, world } = this.#options;
    const { vm, name, phase, from, target, why } = restart;
    const before = intents.restarts.get(vm);
    const isAsBefore = phase === before?.phase && target === before.target;
    // The VM's new host is recorded first, in case it fails next.
    if (phase === "running" && target !== null && !isAsBefore) await seen.came(vm, target, world.clock.timestamp());
    await intents.restarts.put(restart);
    if (isAsBefore) return;
    const where = target === null ? "" : ` on ${target}`;
    log.info(`${name}, which ran on ${from}, is ${phase}${where}${why === null ? "" : `: ${why}`}`, { vm, host: from });
    const cause = restart.afterCrash === true ? ({ afterCrash: true } as const) : {};
    const failure = intents.failures.get(from);
    const step = failure === undefined ? {} : { stepOf: failoverTaskId(failure) };
    await moveEvents.publish({ kind: "vm-restart", vm, vmName: name, from, phase, target, why, ...cause, ...step });
    if (phase === "running" && target !== null && target !== from)
      await intents.hosts.change(from, (record) => withRestartedVm(record, { vm, name, host: target }, restart.since));
  }
}

interface Choices {
  /** The host for the VM while its own host is down. */
  readonly place: RestartPlace;
  readonly turn: HomeTurn;
}
