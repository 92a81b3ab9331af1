/** Records migrations that Trunkline has not requested, after their end: those of other users, of HA and of DRS. */
import { holdsMemory, managerProductNames, messageOf, moveId, isBefore } from "@trunkline/model";
import type { ManagedVm, ManagerReading, MoveRequest } from "@trunkline/model";
import { timelineOf } from "@trunkline/ports";
import type { Journal, ManagedCluster, ServiceLog, World } from "@trunkline/ports";
import type { UnfinishedMoves } from "../../state/unfinished-moves.ts";
import { reportOf } from "../report.ts";

const limits = {
  /** Newest migrations of a VM in which an earlier record of the same move is searched. */
  earlierMoves: 10,
} as const;

type ObservedMove = Pick<MoveRequest, "id" | "vm" | "vmName" | "source" | "target" | "memoryMiB" | "asked"> & {
  readonly key: string;
  readonly isHaManaged: boolean;
};

export async function recordObserved(
  journal: Journal,
  { added }: ManagedCluster,
  { key, isHaManaged, ...move }: ObservedMove,
): Promise<void> {
  const request: MoveRequest = {
    ...move,
    sourceUri: added.access.url,
    targetUri: added.access.url,
    driver: "manager",
    handover: false,
    isPersistent: true,
    manager: { name: added.name, vm: key, isHaManaged, isObserved: true },
  };
  await journal.addMove(request, { phase: "completed", alarm: null, note: null });
  await journal.addReport(
    request.id,
    reportOf({ request, checks: [], predicted: null, outcome: "completed", runsOn: request.target }),
  );
}

export interface ObservedMovesOptions {
  readonly world: World;
  readonly journal: Journal;
  readonly unfinished: UnfinishedMoves;
  readonly log: ServiceLog;
}

export class ObservedMoves {
  readonly #options: ObservedMovesOptions;
  /** The last two readings of each cluster, the newer one first. */
  readonly #readings = new WeakMap<ManagedCluster, readonly ManagerReading[]>();

  constructor(options: ObservedMovesOptions) {
    this.#options = options;
  }

  /** Called after each reading. A change of the host without a task of a migration is a restart. Never rejects. */
  async note(cluster: ManagedCluster): Promise<void> {
    const { world, journal, unfinished, log } = this.#options;
    const { reading } = cluster;
    const [last, older = last] = this.#readings.get(cluster) ?? [];
    if (reading === undefined || reading === last) return;
    this.#readings.set(cluster, [reading, last ?? reading]);
    if (last === undefined || journal.readOnly) return;
    // A reading may list the end of a task before the VM's new host.
    const old = new Set(older?.endedMigrations?.map(({ task }) => task));
    const tasks = [...last.migrations, ...reading.migrations, ...(reading.endedMigrations ?? [])].filter(
      ({ task }) => !old.has(task),
    );
    const own = unfinished
      .admitted()
      .flatMap(({ vm, target, manager }) => [{ vm }, ...(manager?.partners ?? [])].map((one) => `${one.vm} ${target}`));
    for (const [id, { user }] of new Map(tasks.map((task) => [task.vm, task]))) {
      const [before, vm] = [last, reading].map(({ vms }) => vms.find((one) => one.id === id));
      if (
        before === undefined ||
        vm === undefined ||
        before.host === vm.host ||
        !holdsMemory(vm) ||
        own.includes(`${id} ${vm.host}`)
      )
        continue;
      const product = managerProductNames[reading.product];
      const asked = {
        by: user ?? product,
        origin: "operator",
        priority: 0,
        outlivesProcess: false,
        why: `requested in ${product}`,
      } as const;
      const { key, name: vmName, host: target, memoryMiB, isHaManaged } = vm;
      try {
        if (await this.#isRecorded(vm, last)) continue;
        await recordObserved(journal, cluster, {
          id: moveId(world.random.uuid()),
          vm: id,
          vmName,
          key,
          source: before.host,
          target,
          memoryMiB,
          isHaManaged,
          asked,
        });
      } catch (error) {
        log.warn(`could not record the migration of ${vmName}: ${messageOf(error)}`);
      }
    }
  }

  /** One of Trunkline's own migrations may have ended while the readings failed. */
  async #isRecorded({ id, host }: ManagedVm, { readAt }: ManagerReading): Promise<boolean> {
    const moves = await this.#options.journal.pageMoves({ vm: id, isOver: true, limit: limits.earlierMoves });
    return moves.some(
      ({ request, state, changedAt }) =>
        state.phase === "completed" &&
        request.target === host &&
        !isBefore(timelineOf(this.#options.world.clock), changedAt, readAt),
    );
  }
}
