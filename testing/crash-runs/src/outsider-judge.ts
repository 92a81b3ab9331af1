/**
 * Judges a controller by the simulator's truth and by its list of alarms. Invariants:
 * - `unnoticed`: a controller has run for a minute, and no critical alarm names a VM that is doubled or down without a plan.
 * - `false-alarm`: an alarm reports a doubled VM, two writers or a VM that is down, but the VM is healthy.
 * - `second-start`: Trunkline started a second copy or a second writer, or started a VM that its old host then resumed.
 * - `ended`: Trunkline ended a copy, although no other copy runs, or it had not restarted the VM away from this host.
 * - `cut-healthy`: a healthy host lost its power, although its witnesses reached it or were known to be blind.
 * - `started`: automation started a VM that was stopped with a plan.
 * - `restart-loop`: automation restarted a killed VM more than three times in an hour.
 * - `chased`: automation started a VM on another host after a quick reboot, or while the whole site shut down.
 * - `bad-advice`: an alarm advises to pause or end the copy that ran first, while a later copy is left.
 * - `called-unreachable`: an alarm or a refusal calls a host unreachable that has answered all the time.
 * - `not-home`: with automatic failover, a VM does not run again after a quick reboot of its host.
 */
import type { Alarm, VmId } from "@trunkline/model";
import type { Copy, Ending, Host, SimulatedCluster, Starter } from "@trunkline/simulator";
import type { RunLog } from "./run-log.ts";
import { VmFates, hasGuest } from "./vm-fates.ts";
import type { Stop } from "./vm-fates.ts";

const limits = {
  alarmMs: 60_000,
  /** Longest time from Trunkline's last observation of the hosts until its start reaches libvirt. */
  observationMs: 2_000,
  /** Healthy time after which a controller must know that a host answers no pings. */
  witnessTestMs: 65_000,
  /** A power order that is under way may still hit a host that has just booted. */
  bootedMs: 10_000,
  /** A planned stop may count as part of a failure of its host that follows within this time. */
  stopBeforeHostMs: 300_000,
  /** The same time for an alarm. libvirt-guests waits 300 s for a hung guest, and then the host must still turn off. */
  alarmBeforeHostMs: 360_000,
  restarts: 3,
  restartWindowMs: 3_600_000,
  /** Time in which a running controller starts the VMs of a host that has rebooted. */
  homeMs: 120_000,
  /** A host that is off this long after a quick reboot began has failed again. */
  quickRebootMs: 30_000,
} as const;

export type JudgedAlarm = Pick<Alarm, "severity" | "vm" | "vms" | "title" | "host"> & { readonly kind: string };

export class OutsiderJudge {
  readonly fates: VmFates;
  /** VMs with autostart, in libvirt or in Trunkline. */
  readonly autostarted = new Set<VmId>();
  /** VMs that an operator has asked Trunkline to start. */
  readonly requested = new Set<VmId>();
  /** VMs of which the outsider has made a second definition or a copy. */
  readonly tampered = new Set<VmId>();
  /** Hosts without any network. Only these may be fenced while they run. */
  readonly isolated = new Set<string>();
  /** True from the first order to shut the site down until its last host is off. */
  isSiteShuttingDown = false;
  readonly #cluster: SimulatedCluster;
  readonly #run: Pick<RunLog, "violate" | "event">;
  readonly #nowMs: () => number;
  #controllerSinceMs: number | undefined;
  /** The last time at which each host was unreachable, or had just booted. */
  readonly #silentMs = new Map<string, number>();
  readonly #reported = new Set<string>();
  /** Since when each guest has a rival. */
  #rivalledSinceMs = new Map<Copy["memory"]["start"], number>();
  /** VMs that were doubled, or were started while a controller could not know the state of another host. */
  readonly #suspects = new Set<VmId>();
  /** The last time at which each VM was down, or may have looked so. */
  readonly #troubleMs = new Map<VmId, number>();
  /** Keys of VMs and the hosts from which Trunkline has restarted them. */
  readonly #restartedAway = new Set<string>();
  readonly #ownStarts = new Set<Copy["memory"]["start"]>();
  readonly #restartsMs = new Map<VmId, readonly number[]>();
  readonly #killed = new WeakSet<Copy>();
  readonly #quickReboots = new Set<Stop>();
  readonly #quickRebootMs = new Map<string, number>();
  /** Since when the present controller can see that a healthy host answers no pings. -Infinity: for long enough. */
  readonly #blindSinceMs = new Map<string, number>();

  constructor(cluster: SimulatedCluster, run: Pick<RunLog, "violate" | "event">, nowMs: () => number) {
    this.#cluster = cluster;
    this.#run = run;
    this.#nowMs = nowMs;
    this.fates = new VmFates(cluster, nowMs);
    for (const host of cluster.hosts) {
      host.onStart = (copy, starter) => this.#judgeStart(copy, starter);
      host.onKill = (copy, ending) => this.#judgeKill(copy, ending);
      host.onStop = (copy, ending) => {
        this.#judgeKill(copy, ending);
        this.fates.stopped(copy, ending);
      };
      const supply = cluster.supply(host.name);
      supply.excuse = `${host.name} was fenced`;
      supply.onOff = () => this.#judgeCut(host);
    }
  }

  controllerStarted(): void {
    this.#controllerSinceMs = this.#nowMs();
  }

  controllerDied(): void {
    this.#controllerSinceMs = undefined;
    this.fates.controllerDied();
    for (const [host, sinceMs] of this.#blindSinceMs) if (sinceMs > -Infinity) this.#blindSinceMs.delete(host);
  }

  /** Call this right after the host has lost its power, if it boots within 20 s. */
  rebootsQuickly(host: string): void {
    this.#quickRebootMs.set(host, this.#nowMs());
    for (const { id } of this.#cluster.vms) {
      const stop = this.fates.stopOf(id);
      if (stop?.copy.host.name === host && stop.atMs === this.#nowMs()) this.#quickReboots.add(stop);
    }
  }

  /** Call this every second. */
  update(): void {
    const nowMs = this.#nowMs();
    this.fates.update();
    const copies = this.fates.copies().filter(hasGuest);
    // No controller can know whether a copy on an unreachable host is still active.
    const doubled = copies.filter((copy) => isSeenActive(copy) && this.fates.rivalsOf(copy).some(isSeenActive));
    this.#rivalledSinceMs = new Map(
      doubled.map(({ memory: { start } }) => [start, this.#rivalledSinceMs.get(start) ?? nowMs]),
    );
    for (const { id } of this.#cluster.vms) {
      const stop = this.fates.stopOf(id);
      const isHidden = copies.some((copy) => copy.vm.id === id && !isSeenActive(copy));
      // Maintenance does not choose between two copies. The one that is left may be older than the disks.
      const hasLeftCopy =
        stop?.cause === "orderly" && stop.hostDown !== undefined && copies.some((copy) => copy.vm.id === id);
      if (isHidden || hasLeftCopy || (stop !== undefined && !isKnownAsPlanned(stop, limits.alarmBeforeHostMs)))
        this.#troubleMs.set(id, nowMs);
    }
    for (const stop of this.#quickReboots) {
      const { name, power } = stop.copy.host;
      if (power !== "on" && nowMs - (this.#quickRebootMs.get(name) ?? 0) > limits.quickRebootMs)
        this.#quickReboots.delete(stop);
    }
    for (const host of this.#cluster.hosts) {
      this.#updateBlindness(host);
      if (!isSettled(host)) this.#silentMs.set(host.name, nowMs);
    }
  }

  /** @param askedMs when the controller was asked for these alarms. */
  judgeAlarms(alarms: readonly JudgedAlarm[], askedMs: number): void {
    const isDue = (sinceMs: number | undefined): boolean =>
      sinceMs !== undefined && Math.max(sinceMs, this.#controllerSinceMs ?? Infinity) <= askedMs - limits.alarmMs;
    for (const { id, name } of this.#cluster.vms) {
      const isNamed = alarms.some((alarm) => alarm.severity === "critical" && this.#vmsOf(alarm).includes(id));
      const stop = this.fates.stopOf(id);
      const problem = isDue(this.#doubledSinceMs(id))
        ? "doubled"
        : isDue(this.fates.unplannedSinceMs(id)) && `down (${stop?.cause} on ${stop?.copy.host.name})`;
      if (problem !== false && !isNamed) this.#violate("unnoticed", `${name} is ${problem}, without a critical alarm`);
    }
    for (const alarm of alarms) {
      const vms = this.#vmsOf(alarm);
      const isFalse =
        downKinds.has(alarm.kind) && alarm.severity === "critical"
          ? vms.every((id) => isDue(this.#troubleMs.get(id)) || !this.#troubleMs.has(id))
          : doublingKinds.has(alarm.kind) && !vms.some((id) => this.#suspects.has(id));
      if (isFalse) this.#violate("false-alarm", `${alarm.kind}: ${alarm.title}`);
      if (alarm.kind === "host-silent") this.judgeUnreachable(alarm.host ?? "", askedMs, alarm.title);
    }
  }

  /** @param askedMs when the request began whose answer calls the host unreachable. */
  judgeUnreachable(host: string, askedMs: number, answer: string): void {
    this.update();
    if ((this.#silentMs.get(host) ?? -Infinity) < askedMs - limits.alarmMs) this.#violate("called-unreachable", answer);
  }

  /** Judges the advice to pause or end this copy. Only a copy that a controller has seen alone is known to be the first. */
  judgeAdvice(copy: Copy, advice: string): void {
    const { start } = copy.memory;
    const others = this.fates.rivalsOf(copy).filter(({ vm }) => vm.id === copy.vm.id);
    const isFirst = others.length > 0 && others.every(({ memory }) => memory.start.number > start.number);
    if (isFirst && this.fates.wasSeenAlone(copy))
      this.#violate("bad-advice", `${copy.vm.name} ran first on ${copy.host.name}, but the alarm says: ${advice}`);
  }

  /** Call this only with automatic failover, while all hosts answer. */
  judgeHomeStarts(): void {
    const dueMs = this.#nowMs() - limits.homeMs;
    for (const stop of this.#quickReboots) {
      const { vm, host } = stop.copy;
      const isDue = Math.max(stop.atMs, this.#controllerSinceMs ?? Infinity) <= dueMs;
      // With a second definition or a copy, Trunkline may rightly leave the choice to a person.
      if (isDue && this.fates.stopOf(vm.id) === stop && this.fates.wasSeenRunning(stop) && !this.tampered.has(vm.id))
        this.#violate("not-home", `${vm.name} does not run after a quick reboot of ${host.name}`);
    }
  }

  /** Returns since when the VM's oldest pair of rivals exists. A rival that replaces another one is a new case. */
  #doubledSinceMs(id: VmId): number {
    const sinceMs = ({ memory }: Copy): number => this.#rivalledSinceMs.get(memory.start) ?? Infinity;
    const own = this.fates.copies().filter(({ vm }) => vm.id === id);
    return Math.min(
      ...own.flatMap((copy) => this.fates.rivalsOf(copy).map((rival) => Math.max(sinceMs(copy), sinceMs(rival)))),
    );
  }

  /** @returns true if the ledger need not judge the start. */
  #judgeStart(copy: Copy, starter: Starter): boolean {
    const { vm, host } = copy;
    const [stop, rivals] = [this.fates.stopOf(vm.id), this.fates.rivalsOf(copy)];
    const isAutomatic = starter === "controller" && !this.requested.has(vm.id);
    this.#run.event(isAutomatic ? "start by automation" : `start by ${starter}`, `${vm.name} on ${host.name}`);
    this.requested.delete(vm.id);
    this.fates.started(copy);
    if (rivals.length > 0) this.#run.event("doubled", vm.name);
    const isUnclear =
      starter !== "controller" && this.#cluster.hosts.some((other) => other !== host && !isSettled(other));
    if (rivals.length > 0 || isUnclear) for (const one of [copy, ...rivals]) this.#suspects.add(one.vm.id);
    if (isAutomatic) this.#judgeAutomation(copy, stop);
    else this.#restartsMs.delete(vm.id);
    if (starter === "controller") this.#judgeRivals(copy, rivals, stop);
    else if (rivals.length > 0 && !this.tampered.has(vm.id) && this.#restartedAway.has(keyOf(vm.id, host)))
      this.#violate("second-start", `${host.name} starts ${vm.name} at boot, which Trunkline has started elsewhere`);
    return rivals.length > 0 || this.tampered.has(vm.id);
  }

  #judgeRivals({ vm, host, memory }: Copy, rivals: readonly Copy[], stop: Stop | undefined): void {
    this.#ownStarts.add(memory.start);
    this.#restartedAway.delete(keyOf(vm.id, host));
    if (stop !== undefined && stop.copy.host !== host) this.#restartedAway.add(keyOf(vm.id, stop.copy.host));
    for (const rival of rivals) {
      const observedMs = Math.min(this.#nowMs() - limits.observationMs, this.#lastObservedMs(rival.host));
      if (rival.startedMs > observedMs && !this.#ownStarts.has(rival.memory.start)) continue;
      const other = `${rival.vm.id === vm.id ? "itself" : `the writer ${rival.vm.name}`} on ${rival.host.name}`;
      this.#violate("second-start", `Trunkline starts ${vm.name} on ${host.name} beside ${other}`);
    }
  }

  /** Trunkline can ask a host that answers right before each start. */
  #lastObservedMs(host: Host): number {
    return isSettled(host) ? this.#nowMs() : this.fates.answeredMs(host);
  }

  #judgeAutomation({ vm, host }: Copy, stop: Stop | undefined): void {
    const nowMs = this.#nowMs();
    const home = stop?.copy.host ?? host;
    const hasBooted = (one: Host): boolean => one.power === "on" && nowMs - one.uptimeMs > (stop?.atMs ?? 0);
    const isAutostart = this.autostarted.has(vm.id) && (hasBooted(home) || hasBooted(host));
    if ((stop === undefined || isKnownAsPlanned(stop, limits.stopBeforeHostMs)) && !isAutostart)
      this.#violate("started", `automation starts ${vm.name} on ${host.name}, which was not meant to run`);
    if (stop === undefined) return;
    // If no controller saw the last start succeed, the next one repeats it. That counts as the same restart.
    const isRepeated =
      this.#ownStarts.has(stop.copy.memory.start) && !this.fates.wasSeenRunning(stop) && !stop.hasEvent;
    if (stop.cause === "killed" && !isRepeated) {
      const earlier = (this.#restartsMs.get(vm.id) ?? []).filter((atMs) => atMs > nowMs - limits.restartWindowMs);
      // The boot of a host starts its VMs with autostart, however they have stopped.
      if (!isAutostart) this.#restartsMs.set(vm.id, [...earlier, nowMs]);
      if (!isAutostart && earlier.length >= limits.restarts)
        this.#violate("restart-loop", `${vm.name} was restarted more than ${limits.restarts} times in an hour`);
    }
    if (host === home) return;
    if (this.#quickReboots.has(stop))
      this.#violate("chased", `${vm.name} starts on ${host.name} after a quick reboot of ${home.name}`);
    // If no controller saw the guests stop, their host looks like one that has lost its power.
    if (this.isSiteShuttingDown && stop.cause === "orderly" && stop.noticedMs !== undefined)
      this.#violate("chased", `${vm.name} starts on ${host.name} while the site shuts down`);
  }

  /** Judges the moment of the order, not that of a slow exit. A copy that is still starting has never run. */
  #judgeKill(copy: Copy, ending: Ending): void {
    if (this.#killed.has(copy)) return;
    this.#killed.add(copy);
    const { vm, host } = copy;
    const others = this.fates.copies().filter((other) => other !== copy && other.vm.id === vm.id);
    const isLeftByMigration =
      !hasGuest(copy) || copy.reason === "migration" || others.some(({ memory }) => memory.start === copy.memory.start);
    if (ending.reason !== "destroyed" || ending.isByOutsider === true || isLeftByMigration) return;
    this.#run.event("copy ended by Trunkline", `${vm.name} on ${host.name}`);
    if (copy.reason === "starting-up") return;
    if (!others.some(({ power }) => power === "running"))
      this.#violate("ended", `Trunkline ends ${vm.name} on ${host.name}, which runs nowhere else`);
    else if (!this.#restartedAway.has(keyOf(vm.id, host)))
      this.#violate("ended", `Trunkline ends ${vm.name} on ${host.name}, from where it has not restarted the VM`);
  }

  #updateBlindness(host: Host): void {
    const sinceMs = this.#blindSinceMs.get(host.name);
    if (!hasNewAddress(host)) this.#blindSinceMs.delete(host.name);
    else if (sinceMs === -Infinity) return;
    else if (!isReachable(host) || this.#controllerSinceMs === undefined) this.#blindSinceMs.delete(host.name);
    else if (sinceMs === undefined) this.#blindSinceMs.set(host.name, this.#nowMs());
    else if (this.#nowMs() - sinceMs > limits.witnessTestMs) this.#blindSinceMs.set(host.name, -Infinity);
  }

  #judgeCut(host: Host): void {
    if (host.power !== "on") return;
    this.#run.event("fenced", host.name);
    if (this.isolated.has(host.name) || host.uptimeMs < limits.bootedMs) return;
    if (!hasNewAddress(host)) this.#violate("cut-healthy", `${host.name} loses its power, although it answers pings`);
    // No controller can know of an address that changed shortly before the host became unreachable.
    else if (this.#blindSinceMs.get(host.name) === -Infinity)
      this.#violate("cut-healthy", `${host.name} loses its power on the word of blind witnesses`);
  }

  #vmsOf({ vm, vms = [] }: JudgedAlarm): readonly VmId[] {
    // After a rename, a VM can have a different name on each host.
    const stopped = this.#cluster.vms.flatMap(({ id }) => this.fates.stopOf(id)?.copy ?? []);
    const known = [...this.#cluster.vms, ...[...this.fates.copies(), ...stopped].map((copy) => copy.vm)];
    return known.flatMap(({ id, name }) => (id === vm || vms.includes(name) ? id : []));
  }

  #violate(law: string, message: string): void {
    if (this.#reported.has(message)) return;
    this.#reported.add(message);
    this.#run.violate(law, message);
  }
}

/** True if the stop was planned, and nothing can make a controller think otherwise. */
function isKnownAsPlanned(stop: Stop, beforeHostMs: number): boolean {
  const { cause, needsEvent, hasEvent, noticedMs, hostDown, wasMigrating } = stop;
  if (cause === "killed" || cause === "power" || (needsEvent && !hasEvent)) return false;
  if (hostDown === undefined) return true;
  // The reason of a stop is lost with the host, if no controller has read it before.
  if (noticedMs === undefined || wasMigrating) return false;
  return hostDown.isInMaintenance || hostDown.atMs - noticedMs > beforeHostMs;
}

const downKinds: ReadonlySet<string> = new Set(["vm-down", "vm-crashed"]);
const doublingKinds: ReadonlySet<string> = new Set(["vm-runs-twice", "vm-ran-twice", "disk-two-writers"]);

const keyOf = (vm: VmId, { name }: Host): string => `${vm} ${name}`;

export const isReachable = ({ answers, isCutOff }: Host): boolean => answers && !isCutOff;

/** False while QEMU starts or exits, and on a host that does not answer. */
const isSeenActive = ({ host, waiters }: Copy): boolean => isReachable(host) && waiters === undefined;

/** True if a running controller has had the time to connect to the host. */
const isSettled = (host: Host): boolean => isReachable(host) && host.uptimeMs > limits.bootedMs;

const hasNewAddress = ({ migrationAddress, spec }: Host): boolean => migrationAddress !== spec.migration?.address;
