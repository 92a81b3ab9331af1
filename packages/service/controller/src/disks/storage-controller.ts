import { taskId } from "@trunkline/model";
import type { DiskUseList, LeftoverStatus, Snapshot, SilentHost, StoragePlan, StoragePoolList } from "@trunkline/model";
import type { Store } from "@trunkline/ports";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { Leftovers } from "./leftovers.ts";
import type { LeftoversOptions } from "./leftovers.ts";
import { KnownStorage } from "./known-storage.ts";
import type { StoragePlane, StorageSpec } from "../plane/storage-plane.ts";
import { StorageAutomation } from "./storage-automation.ts";
import { StoragePlans } from "./storage-plans.ts";
import type { StoragePlansOptions } from "./storage-plans.ts";
import { viewStorage } from "./storage-view.ts";
import type { StorageView } from "./storage-view.ts";
import { StorageWatch } from "./storage-watch.ts";
import type { StorageWatchOptions } from "./storage-watch.ts";
import type { ParentTasks } from "../tasks/parent-tasks.ts";

export interface StorageOptions
  extends LeftoversOptions, StoragePlansOptions, Pick<StorageWatchOptions, "disksOf" | "isRestarted" | "intents"> {
  readonly world: InformedWorld;
  readonly store: Pick<Store, "disks" | "definitions" | "loads">;
  readonly snapshot: () => Snapshot;
  readonly cluster: ClusterView;
  readonly parentTasks: ParentTasks;
}

interface Storages extends StorageView {
  readonly silent: readonly SilentHost[];
  readonly readAt: string | undefined;
}

export class StorageController implements StoragePlane {
  readonly known: KnownStorage;
  readonly #options: StorageOptions;
  readonly #watch: StorageWatch;
  readonly #leftovers: Leftovers;
  readonly #plans: StoragePlans;
  readonly #automation: StorageAutomation;

  constructor(options: StorageOptions) {
    this.#options = options;
    this.known = new KnownStorage(options.world, options.snapshot);
    this.#watch = new StorageWatch({ ...options, known: this.known });
    this.#leftovers = new Leftovers(options);
    this.#plans = new StoragePlans(options);
    this.#automation = new StorageAutomation({ ...options, storage: this });
  }

  async pools(signal: AbortSignal, isFresh = false): Promise<StoragePoolList> {
    const { pools, silent, readAt } = await this.#view(isFresh, signal);
    return { items: pools, silent, readAt };
  }

  async disks(signal: AbortSignal, isFresh = false): Promise<DiskUseList> {
    const { disks, silent, readAt } = await this.#view(isFresh, signal);
    return { items: disks, silent, readAt };
  }

  async leftovers(signal: AbortSignal): Promise<readonly LeftoverStatus[]> {
    await this.#options.cluster.observe(signal);
    return await this.#leftovers.list(signal);
  }

  async removeLeftover(id: string, actor: string, signal: AbortSignal): Promise<void> {
    await this.#options.cluster.observe(signal);
    this.known.outdateSpace(await this.#leftovers.remove(id, actor, signal));
  }

  async plan(spec: StorageSpec, signal: AbortSignal): Promise<StoragePlan> {
    if (spec.kind === "drain") this.#options.world.hypervisor(spec.host);
    return await this.#plans.plan(spec, await this.#view(true, signal), signal);
  }

  async carryOut(spec: StorageSpec, actor: string, signal: AbortSignal): Promise<StoragePlan> {
    const { world, parentTasks } = this.#options;
    const plan = await this.plan(spec, signal);
    if (plan.moves.length === 0) return plan;
    const subject =
      spec.kind === "drain"
        ? ({
            kind: "storage-drain",
            title: "Drain storage pool",
            object: { kind: "other", id: spec.pool, name: spec.pool },
          } as const)
        : ({ kind: "storage-balance", title: "Balance storage pools" } as const);
    const id = taskId(subject.kind, world.random.uuid());
    const task = { ...subject, id, actor, requestedAt: world.clock.timestamp(), plannedChildren: plan.moves.length };
    return {
      ...(await parentTasks.begin(task, async () => await this.#plans.carryOut(plan, actor, signal, id))),
      task: id,
    };
  }

  watch(signal: AbortSignal): void {
    void this.#watch.run(signal);
    void this.#automation.run(signal);
  }

  observed(): ReturnType<StoragePlane["observed"]> {
    return this.#watch.observed;
  }

  async #view(isFresh: boolean, signal: AbortSignal): Promise<Storages> {
    const { world, store, snapshot, cluster } = this.#options;
    await cluster.observe(signal);
    const [{ pools, disks, silent, readAt }, proofs, histories] = await Promise.all([
      this.known.current(isFresh, signal),
      store.definitions.folderProofs(),
      store.loads.spaces(),
    ]);
    const nowMs = Date.parse(world.clock.timestamp());
    const runsOn = new Map(snapshot().vms.flatMap(({ id, host, power }) => (power === "running" ? [[id, host]] : [])));
    return { ...viewStorage({ pools, disks, proofs, histories, nowMs, runsOn }), silent, readAt };
  }
}
