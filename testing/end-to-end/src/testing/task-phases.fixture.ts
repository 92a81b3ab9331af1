/** Runs one piece of work for each kind of task, and stops in each phase that its stored records go through. */
import type { Service } from "@trunkline/controller";
import { taskCluster, taskWork } from "@trunkline/crash-runs";
import type { TaskWork } from "@trunkline/crash-runs";
import { hostName } from "@trunkline/model";
import type { TaskKindName } from "@trunkline/model";
import type { ClusterSpec, VirtualClock, SimulatedCluster } from "@trunkline/simulator";

export interface Stage {
  readonly controller: Service;
  readonly cluster: SimulatedCluster;
  readonly clock: VirtualClock;
}

export interface Work extends TaskWork {
  readonly name: string;
  readonly spec: ClusterSpec;
}

const never = new AbortController().signal;

const storageBalance: TaskWork = {
  kind: "storage-balance",
  request: async ({ storage }) => await storage.carryOut({ kind: "balance" }, "ann", never),
};

/** The simulator cannot run the guest of a drill. Its only VM is that guest, which no page shows. */
export const kindsWithoutWork: readonly TaskKindName[] = ["drill"];

export const everyWork: readonly Work[] = [
  ...Object.entries<TaskWork>(taskWork).map(([name, work]) => ({
    ...work,
    name,
    spec: taskCluster({ ...work, vms: 3 }),
  })),
  {
    ...storageBalance,
    name: "storage balance",
    spec: { ...taskCluster(storageBalance), poolBytes: { san: 3.3 * 2 ** 30 } },
  },
];

const limits = {
  /** A migration passes some phases in a few milliseconds. */
  copyStepMs: 5,
  stepMs: 200,
  steps: 40_000,
  /** Time in which a task must begin. A failover waits for the silence of its host. */
  beginMs: 300_000,
} as const;

/** Describes the state of the work from its records. The activities, which the tests examine, are not used. */
async function phaseOf({ controller }: Stage): Promise<string | undefined> {
  const tasks = await controller.tasks.open(100);
  if (tasks.length === 0) return undefined;
  const moves = await controller.moves.page({ isOver: false, limit: 100 });
  const disks = await controller.diskMoves.page({ isOver: false, limit: 100 });
  const job = [...moves, ...disks].find(({ request }) => request.vmName === "vm1");
  const standbys = controller.cluster.snapshot().hosts.flatMap(({ standby }) => standby?.phase ?? []);
  const update = controller.updates.newest?.hosts.find(({ host }) => host === hostName("h1"))?.phase;
  const failover = tasks.find(({ kind }) => kind === "failover")?.result.replace(/\..*/s, "");
  const parents = tasks.flatMap(({ kind }) => (kind === "move" || kind === "disk-move" ? [] : [kind]));
  // The phases of a migration are covered by the single migration. Within other work, two of them are enough.
  const jobPhase = parents.length === 0 || job?.state.phase === "queued" ? job?.state.phase : job && "under way";
  return [...new Set(parents), ...standbys, update, failover, jobPhase].filter(Boolean).join(", ");
}

/** Starts the work, and yields at the first moment of each phase. Virtual time stands still until the next call. */
export async function* phasesOf(stage: Stage, work: Work): AsyncGenerator<string> {
  const { controller, cluster, clock } = stage;
  const rest = async (leastMs = 0): Promise<void> => {
    await clock.sleep(leastMs, never);
    for (let step = 0; step < limits.steps && (await controller.tasks.open(1)).length > 0; step += 1)
      await clock.sleep(1_000, never);
  };
  await clock.run(work.prepare?.(controller, rest) ?? Promise.resolve());
  let refusal: unknown;
  work.request(controller, cluster).catch((error: unknown) => (refusal = error));
  const [seen, endMs] = [new Set<string>(), clock.nowMs() + limits.beginMs];
  for (let step = 0; step < limits.steps; step += 1) {
    const phase = await phaseOf(stage);
    if (phase === undefined && seen.size > 0) return;
    if (phase === undefined && (refusal !== undefined || clock.nowMs() > endMs))
      throw new Error(`${work.name} did not begin`, { cause: refusal });
    if (phase !== undefined && !seen.has(phase)) {
      seen.add(phase);
      yield phase;
    }
    const isQuick = seen.size === 0 ? step < 100 : work.kind === "move" || work.kind === "disk-move";
    await clock.pass(isQuick ? limits.copyStepMs : limits.stepMs);
  }
  throw new Error(`${work.name} did not end`);
}
