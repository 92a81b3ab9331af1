import { isDiskMoveCancellable, storageLinks } from "@trunkline/migration";
import { TrunklineError, defined, isBlocked, moveId, taskId } from "@trunkline/model";
import type { DiskMovePreview, ErrorCode, MoveId } from "@trunkline/model";
import type { JournalDiskMove, MovePage, Store, World } from "@trunkline/ports";
import type { ClusterView } from "../hosts/cluster-view.ts";
import { chooseVm } from "../state/choose-vm.ts";
import type { MoveEvents } from "../state/move-events.ts";
import { judgeDiskMove, routeOf } from "./disk-move-judge.ts";
import { planDiskMove } from "./disk-move-plan.ts";
import type { DiskMovePlane, DiskMoveSpec, DiskMoveView } from "../plane/disk-move-plane.ts";
import type { DiskMoveQueue } from "./disk-move-queue.ts";
import { diskMoveReport, refusalOf } from "./disk-move-report.ts";
import type { TaskLog } from "../state/task-log.ts";

export interface DiskMoveRequestsOptions {
  readonly world: World;
  readonly store: Store;
  readonly cluster: ClusterView;
  readonly diskQueue: DiskMoveQueue;
  readonly moveEvents: MoveEvents;
  readonly taskLog: TaskLog;
  readonly outlivesProcess: boolean;
}

export class DiskMoveRequests implements DiskMovePlane {
  readonly #options: DiskMoveRequestsOptions;

  constructor(options: DiskMoveRequestsOptions) {
    this.#options = options;
  }

  async request(spec: DiskMoveSpec, actor: string, signal: AbortSignal): Promise<DiskMoveView> {
    const { cluster, diskQueue, world } = this.#options;
    cluster.requireReady();
    const vm = chooseVm(cluster.snapshot(), spec.vm, undefined);
    const { plan } = await planDiskMove(world, { ...spec, vm }, signal);
    const route = await routeOf({ world, snapshot: cluster.snapshot() }, vm, plan, signal);
    const at = world.clock.timestamp();
    const request = this.#requestOf(spec, vm, plan, actor);
    await diskQueue.request({
      request,
      state: { phase: "queued" },
      steps: [],
      createdAt: at,
      changedAt: at,
      report: null,
      links: storageLinks({ ...route, bps: 0 }).map(({ link, from }) => ({ link, from })),
    });
    return await this.find(request.id);
  }

  async preview(spec: DiskMoveSpec, signal: AbortSignal): Promise<DiskMovePreview> {
    const { cluster, world, store } = this.#options;
    await cluster.observe(signal);
    const vm = chooseVm(cluster.snapshot(), spec.vm, undefined);
    const judged = await judgeDiskMove(
      { world, store, snapshot: cluster.snapshot() },
      vm,
      { ...spec, by: "preview" },
      signal,
    );
    const request = this.#requestOf(spec, vm, judged.plan, "preview");
    const refused = isBlocked(judged.checks);
    const report = diskMoveReport({ request, state: { phase: "cancelled" }, judged, steps: [] });
    return refused
      ? { ...report, outcome: "refused", failure: refusalOf(judged.checks) }
      : { ...report, outcome: "ready" };
  }

  async cancel(id: MoveId, actor: string): Promise<DiskMoveView> {
    const { diskQueue, moveEvents, taskLog } = this.#options;
    const { state, request } = await this.find(id);
    if (isDiskMoveCancellable(state)) moveEvents.remark(request, `${actor} cancels the disk move`);
    // The copy ends without waiting for the store, which may hang.
    const [, isDone] = isDiskMoveCancellable(state)
      ? await Promise.all([taskLog.markCancelled(taskId("disk-move", id), actor), diskQueue.cancel(id)])
      : [undefined, false];
    return await this.#changed(id, isDone, "move.too-late", "can no longer be cancelled");
  }

  async setPriority(id: MoveId, priority: number, actor: string): Promise<DiskMoveView> {
    const isDone = await this.#options.diskQueue.reprioritise(id, priority);
    const move = await this.#changed(id, isDone, "move.not-waiting", "is no longer queued");
    this.#options.moveEvents.remark(move.request, `${actor} sets the priority to ${priority}`);
    return move;
  }

  async limitRate(id: MoveId, maxRateBps: number, actor: string): Promise<DiskMoveView> {
    const { request, state } = await this.find(id);
    if (request.plan.offline !== undefined && state.phase !== "queued")
      throw new TrunklineError("move.too-late", `${request.vmName} is off, so the rate of its copy cannot change`, {
        hint: "Cancel the disk move, and request it again with another rate.",
      });
    const isDone = await this.#options.diskQueue.limitRate(id, maxRateBps);
    const move = await this.#changed(id, isDone, "move.too-late", "no longer copies data");
    this.#options.moveEvents.remark(move.request, `${actor} limits the rate to ${maxRateBps / 1e6} Mbit/s`);
    return move;
  }

  async find(id: MoveId): Promise<DiskMoveView> {
    const move = await this.#options.store.disks.findMove(id);
    if (move === undefined) throw new TrunklineError("move.unknown", `there is no disk move ${id}`);
    return this.#viewOf(move);
  }

  async page(page: MovePage): Promise<readonly DiskMoveView[]> {
    return (await this.#options.store.disks.pageMoves(page)).map((move) => this.#viewOf(move));
  }

  #requestOf(
    spec: DiskMoveSpec,
    { id: vm, name: vmName, host }: ReturnType<typeof chooseVm>,
    plan: JournalDiskMove["request"]["plan"],
    by: string,
  ): JournalDiskMove["request"] {
    const { world, outlivesProcess } = this.#options;
    const { vm: _, disk, to, priority, parent, origin = "operator", ...options } = spec;
    return {
      ...options,
      id: moveId(world.random.uuid()),
      vm,
      vmName,
      host,
      hostUri: world.hypervisor(host).uri,
      disk,
      to,
      plan,
      asked: { by, origin, priority, outlivesProcess, ...defined({ parent }) },
    };
  }

  async #changed(id: MoveId, isDone: boolean, code: ErrorCode, why: string): Promise<DiskMoveView> {
    const move = await this.find(id);
    if (isDone) return move;
    throw new TrunklineError(code, `the disk move ${id} of ${move.request.vmName} is ${move.state.phase} and ${why}`);
  }

  #viewOf(move: JournalDiskMove): DiskMoveView {
    const { request, state, steps, createdAt, changedAt, report } = move;
    return { request, state, steps, createdAt, changedAt, report, ...this.#options.diskQueue.queueStatusOf(move) };
  }
}
