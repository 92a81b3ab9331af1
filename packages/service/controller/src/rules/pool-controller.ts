/**
 * Invariant: a change that would reserve more than is available is rejected, unless an existing shortage does not grow.
 */
import { capacityOf, poolStatusesOf, shortagesOf } from "@trunkline/scheduler";
import type { Shortage } from "@trunkline/scheduler";
import { TrunklineError, vmsNamed } from "@trunkline/model";
import type { PoolStatus, PoolVm, ResourceClaims, ResourcePool, Snapshot } from "@trunkline/model";
import type { CurrentIntents } from "../state/current-intents.ts";
import { chooseVm } from "../state/choose-vm.ts";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { PoolPlane, PoolSpec } from "../plane/control-plane.ts";
import type { MoveEvents } from "../state/move-events.ts";
import type { CpuEnforcer } from "./cpu-enforcer.ts";
import { ruleLimits } from "./limits.ts";

const limits = {
  /** Maximum number of pools, because every plan checks all of them. */
  pools: 1_000,
} as const;

const noClaim = { shares: "normal", reservation: 0, limit: null } as const;
const noClaims: ResourceClaims = { cpu: noClaim, memory: noClaim };

export interface PoolControllerOptions {
  readonly intents: CurrentIntents;
  readonly snapshot: () => Snapshot;
  readonly moveEvents: MoveEvents;
  readonly cluster: ClusterView;
  readonly enforcer: CpuEnforcer;
}

export class PoolController implements PoolPlane {
  readonly #options: PoolControllerOptions;

  constructor(options: PoolControllerOptions) {
    this.#options = options;
  }

  get #pools(): CurrentIntents["pools"] {
    return this.#options.intents.pools;
  }

  async list(signal: AbortSignal): Promise<readonly PoolStatus[]> {
    await this.#options.cluster.observe(signal);
    return this.#statuses();
  }

  #statuses(): readonly PoolStatus[] {
    const statuses = poolStatusesOf({ ...this.#options.snapshot(), pools: this.#pools.all() });
    const controls = this.#options.enforcer.statuses();
    if (controls === undefined) return statuses;
    return statuses.map((status) => ({
      ...status,
      cpuControls: status.pool.vms.flatMap(({ id }) => controls.get(id) ?? []),
    }));
  }

  async set({ vms, isNew = false, ...spec }: PoolSpec, actor: string, signal: AbortSignal): Promise<PoolStatus> {
    await this.#options.cluster.observe(signal);
    return await this.#pools.inTurn(async () => {
      if (spec.parent !== null) this.#find(spec.parent);
      const known = this.#pools.get(spec.name);
      if (known !== undefined && isNew)
        throw new TrunklineError("pool.exists", `a pool named ${spec.name} already exists`);
      if (known === undefined && this.#pools.all().length >= limits.pools)
        throw new TrunklineError("pool.invalid", `the limit of ${limits.pools} pools is reached`);
      refuseLimits(spec, spec.name);
      this.#refuseCircle(spec);
      const before = known?.vms ?? [];
      if (vms === undefined) return await this.#keep([{ ...spec, vms: before }], actor);
      // A member keeps its own claims, also if its host no longer has it.
      const members = vms.map((wanted) => vmsNamed(before, wanted)[0] ?? this.#memberOf(wanted, noClaims));
      return await this.#keep(this.#withMembers({ ...spec, vms: [] }, members), actor);
    });
  }

  /** VMs in the request leave their previous pool. */
  async assign(
    name: string,
    vms: readonly string[],
    claims: ResourceClaims,
    actor: string,
    signal: AbortSignal,
  ): Promise<PoolStatus> {
    await this.#options.cluster.observe(signal);
    return await this.#pools.inTurn(async () => {
      const pool = this.#find(name);
      refuseLimits(claims, "a VM");
      const members = vms.map((wanted) => this.#memberOf(wanted, claims));
      return await this.#keep(this.#withMembers(pool, members), actor);
    });
  }

  #memberOf(wanted: string, claims: ResourceClaims): PoolVm {
    const { id, name } = chooseVm(this.#options.snapshot(), wanted, undefined);
    return { id, name, ...claims };
  }

  /** Returns the pool with these further members, and then the pools that they leave. */
  #withMembers(pool: ResourcePool, members: readonly PoolVm[]): readonly ResourcePool[] {
    const joined = new Map(members.map((member) => [member.id, member]));
    const without = (one: ResourcePool): ResourcePool => ({ ...one, vms: one.vms.filter(({ id }) => !joined.has(id)) });
    const left = this.#pools.all().filter((one) => one.name !== pool.name && one.vms.some(({ id }) => joined.has(id)));
    return [{ ...pool, vms: [...without(pool).vms, ...joined.values()] }, ...left.map(without)];
  }

  async release(name: string, wanted: string, actor: string): Promise<PoolStatus> {
    return await this.#pools.inTurn(async () => {
      const pool = this.#find(name);
      const released = vmsNamed(pool.vms, wanted);
      const vms = pool.vms.filter((vm) => !released.includes(vm));
      if (vms.length === pool.vms.length)
        throw new TrunklineError("vm.unknown", `${wanted} is not in the pool ${name}`);
      return await this.#keep([{ ...pool, vms }], actor);
    });
  }

  async remove(name: string, by: string): Promise<void> {
    await this.#pools.inTurn(async () => {
      this.#find(name);
      const inner = this.#pools
        .all()
        .filter(({ parent }) => parent === name)
        .map((one) => one.name);
      if (inner.length > 0)
        throw new TrunklineError(
          "pool.invalid",
          `the pool ${name} contains other pools: ${inner.join(", ")}. Remove them first`,
        );
      await this.#pools.remove(name);
      await this.#options.moveEvents.publish({ kind: "pool", pool: name, change: "removed", by });
    });
  }

  async #keep(changed: readonly ResourcePool[], by: string): Promise<PoolStatus> {
    this.#admit(replaced(this.#pools.all(), changed));
    // Stores the pools that lose a VM first, so that no VM is ever in two pools.
    for (const pool of changed.toReversed()) {
      await this.#pools.put(pool);
      await this.#options.moveEvents.publish({ kind: "pool", pool: pool.name, change: "set", by });
    }
    const status = this.#statuses().find(({ pool }) => pool.name === changed[0]?.name);
    if (status === undefined) throw new TrunklineError("pool.unknown", "the pool was removed in the meantime");
    return status;
  }

  #admit(pools: readonly ResourcePool[]): void {
    const capacity = capacityOf(this.#options.snapshot().hosts);
    const before = shortagesOf(this.#pools.all(), capacity);
    const worse = shortagesOf(pools, capacity).filter((now) => {
      const known = before.find(({ pool, resource }) => pool === now.pool && resource === now.resource);
      return known === undefined || now.reserved - now.available > known.reserved - known.available;
    });
    if (worse.length === 0) return;
    const problems = worse.map(shortageText);
    throw new TrunklineError("pool.not-admitted", problems.join("; "), { details: { problems } });
  }

  #refuseCircle({ name, parent }: PoolSpec): void {
    for (let above = parent; above !== null; above = this.#find(above).parent)
      if (above === name) throw new TrunklineError("pool.invalid", `the pool ${name} cannot contain itself`);
  }

  #find(name: string): ResourcePool {
    const pool = this.#pools.get(name);
    if (pool !== undefined) return pool;
    throw new TrunklineError("pool.unknown", `there is no pool ${name}`, {
      details: {
        known: this.#pools
          .all()
          .map((one) => one.name)
          .slice(0, ruleLimits.namesInError),
      },
    });
  }
}

function replaced(pools: readonly ResourcePool[], changed: readonly ResourcePool[]): readonly ResourcePool[] {
  const byName = new Map([...pools, ...changed].map((pool) => [pool.name, pool]));
  return [...byName.values()];
}

function refuseLimits({ cpu, memory }: ResourceClaims, whose: string): void {
  for (const [{ reservation, limit }, what] of [
    [cpu, "threads"],
    [memory, "MiB"],
  ] as const)
    if (limit !== null && limit < reservation)
      throw new TrunklineError(
        "pool.invalid",
        `the limit of ${whose} (${limit} ${what}) is lower than its reservation (${reservation} ${what})`,
      );
}

function shortageText({ pool, resource, reserved, available }: Shortage): string {
  const unit = resource === "cpu" ? "threads" : "MiB";
  const where = pool === null ? "the cluster has only" : `the pool ${pool} may reserve only`;
  return `the reservations need ${reserved} ${unit}, but ${where} ${available}`;
}
