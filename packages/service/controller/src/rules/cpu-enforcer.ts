/**
 * Applies the CPU shares and limits of resource pools to the running VMs. A migration takes the values along. A VM that
 * starts gets them in the next round.
 */
import { messageOf } from "@trunkline/model";
import type { CpuControl, HostName, ResourcePool, Snapshot, VmCpuControl, VmId, VmObservation } from "@trunkline/model";
import { repeat, sharedLimits } from "@trunkline/ports";
import type { HypervisorEvent, ServiceLog, World } from "@trunkline/ports";
import { cpuControlsOf } from "@trunkline/scheduler";

const limits = {
  roundMs: 2_000,
  /** Interval at which applied values are set again, because anyone can change them on the host. */
  renewMs: 300_000,
  /** Pause after a host has refused the values of a VM. */
  retryMs: 30_000,
} as const;

export interface PoolSettings {
  readonly enforceCpu: boolean;
}

export interface CpuEnforcerOptions {
  /** Why this controller must leave the hosts to another one. null: it need not. */
  readonly whyPassive: () => string | null;
  readonly world: Pick<World, "hypervisor" | "clock">;
  readonly snapshot: () => Pick<Snapshot, "vms">;
  readonly pools: () => readonly ResourcePool[];
  /** libvirt does not change a VM during its migration. */
  readonly isMigrating: (vm: VmId) => boolean;
  readonly settings: PoolSettings | undefined;
  readonly log: ServiceLog;
}

interface Attempt {
  readonly host: HostName;
  /** null: the former values were to be restored. */
  readonly control: CpuControl | null;
  readonly atMs: number;
  readonly why: string | null;
}

interface Change {
  readonly vm: VmObservation;
  readonly control: CpuControl | null;
}

export class CpuEnforcer {
  readonly #options: CpuEnforcerOptions;
  /** VMs that have or may have values of Trunkline. null: their values are unknown. */
  readonly #attempts = new Map<VmId, Attempt | null>();
  /** Hosts whose VMs were checked for values from an earlier controller. */
  readonly #checkedHosts = new Set<HostName>();

  constructor(options: CpuEnforcerOptions) {
    this.#options = options;
  }

  watch(signal: AbortSignal): void {
    const { world, settings, log } = this.#options;
    if (settings === undefined) return;
    const onError = (error: unknown): void => log.warn(`could not apply the CPU limits of pools: ${messageOf(error)}`);
    const poll = async (): Promise<void> => {
      if (this.#options.whyPassive() === null) await this.#round(signal);
    };
    void repeat(poll, {
      clock: world.clock,
      signal,
      pauseMs: limits.roundMs,
      onError,
    });
  }

  heard(event: HypervisorEvent): void {
    if (event.kind === "started" && this.#attempts.has(event.vm)) this.#attempts.set(event.vm, null);
  }

  /** @returns the state of each running VM in a pool; undefined while the setting is off. */
  statuses(): ReadonlyMap<VmId, VmCpuControl> | undefined {
    if (this.#options.settings?.enforceCpu !== true) return undefined;
    const running = this.#running();
    const wanted = cpuControlsOf(this.#options.pools(), running);
    return new Map(
      running.flatMap(({ id, name, host, isLastSeen }): [VmId, VmCpuControl][] => {
        const control = wanted.get(id);
        if (control === undefined) return [];
        const attempt = this.#attempts.get(id);
        const known = attempt?.host === host && !isLastSeen ? attempt : undefined;
        const why = known?.why ?? null;
        const state = why !== null ? "failed" : isSame(known?.control ?? null, control) ? "applied" : "pending";
        return [[id, { id, name, ...control, state, why }]];
      }),
    );
  }

  async #round(signal: AbortSignal): Promise<void> {
    const { settings, pools, isMigrating, world } = this.#options;
    const isOn = settings?.enforceCpu === true;
    if (!isOn && pools().length === 0 && this.#attempts.size === 0) return;
    const running = this.#running();
    this.#suspectEarlierValues(running, isOn);
    const ids = new Set(running.map(({ id }) => id));
    for (const id of this.#attempts.keys()) if (!ids.has(id) && !isMigrating(id)) this.#attempts.delete(id);
    const wanted = cpuControlsOf(isOn ? pools() : [], running);
    const nowMs = world.clock.nowMs();
    const changes = running
      .map((vm): Change => ({ vm, control: wanted.get(vm.id) ?? null }))
      .filter((change) => !change.vm.isLastSeen && this.#isDue(change, nowMs) && !isMigrating(change.vm.id));
    // Lower limits come first, so that a pool does not exceed its limit in between.
    const byDirection = Map.groupBy(
      changes,
      ({ vm, control }) => threadsOf(control) > threadsOf(this.#attempts.get(vm.id)?.control ?? null),
    );
    for (const isRaise of [false, true]) {
      const byHost = Map.groupBy(byDirection.get(isRaise) ?? [], ({ vm }) => vm.host);
      await Promise.all([...byHost.values()].map(async (ofHost) => await this.#applyAll(ofHost, signal)));
    }
  }

  /** An earlier controller may have changed VMs that are no longer in a pool, or before the setting was turned off. */
  #suspectEarlierValues(running: readonly VmObservation[], isOn: boolean): void {
    const fresh = running.filter(({ host }) => !this.#checkedHosts.has(host));
    if (fresh.length === 0) return;
    const pooled = new Set(this.#options.pools().flatMap(({ vms }) => vms.map(({ id }) => id)));
    for (const { id, host } of fresh) {
      this.#checkedHosts.add(host);
      if ((isOn || pooled.has(id)) && !this.#attempts.has(id)) this.#attempts.set(id, null);
    }
  }

  #isDue({ vm, control }: Change, nowMs: number): boolean {
    const attempt = this.#attempts.get(vm.id);
    if (attempt === undefined) return control !== null;
    if (attempt === null || attempt.host !== vm.host) return true;
    if (attempt.why !== null) return nowMs - attempt.atMs >= limits.retryMs;
    return !isSame(attempt.control, control) || nowMs - attempt.atMs >= limits.renewMs;
  }

  /** All VMs of a host share one time limit, so that a host that hangs delays a round only once. */
  async #applyAll(changes: readonly Change[], signal: AbortSignal): Promise<void> {
    const bounded = AbortSignal.any([signal, this.#options.world.clock.deadline(sharedLimits.questionMs)]);
    for (const change of changes) if (!bounded.aborted) await this.#apply(change, bounded);
  }

  async #apply({ vm: { id, name, host }, control }: Change, signal: AbortSignal): Promise<void> {
    const { world, log } = this.#options;
    const before = this.#attempts.get(id);
    let why: string | null = null;
    try {
      const hypervisor = world.hypervisor(host);
      if (hypervisor.controlCpu !== undefined) await hypervisor.controlCpu(id, control, signal);
      else if (control !== null) why = `${host} does not support CPU shares and limits`;
    } catch (error) {
      why = messageOf(error);
    }
    if (why !== null && why !== before?.why)
      log.warn(`could not set the CPU shares and limit of ${name}: ${why}`, { host });
    if (why === null && control === null) this.#attempts.delete(id);
    else this.#attempts.set(id, { host, control, why, atMs: world.clock.nowMs() });
  }

  /** During a migration, the copy that runs counts. */
  #running(): readonly VmObservation[] {
    const active = this.#options.snapshot().vms.filter(({ power }) => power === "running" || power === "paused");
    const rank = ({ power, isLastSeen }: VmObservation): number => (isLastSeen ? 0 : 2) + Number(power === "running");
    return [...new Map(active.toSorted((one, other) => rank(one) - rank(other)).map((vm) => [vm.id, vm])).values()];
  }
}

const threadsOf = (control: CpuControl | null): number => control?.limitThreads ?? Infinity;

const isSame = (one: CpuControl | null, other: CpuControl | null): boolean =>
  one?.shares === other?.shares && one?.limitThreads === other?.limitThreads;
