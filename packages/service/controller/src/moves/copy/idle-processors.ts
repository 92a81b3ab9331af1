/** Finds out how many processors of a host the threads of a migration may use. */
import type { IdleProcessors } from "@trunkline/migration";
import type { HostName, MoveRequest, Snapshot, VmId } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { HostSurvey, World } from "@trunkline/ports";

const limits = {
  /** Share of their time that the vCPUs of a starved guest wait for a processor. */
  starvedWaitRatio: 0.1,
  /** Share of the processors that stays free for guests that become busier. */
  reserveRatio: 0.1,
  /** A host with fewer idle threads counts as fully used. */
  leastIdle: 0.5,
  sampleMs: 300,
} as const;

interface Load {
  readonly threads: number;
  readonly usedRatio: number;
  readonly vms: readonly {
    readonly id: VmId;
    readonly name: string;
    readonly usedThreads?: number | undefined;
    readonly cpuWaitRatio?: number | null | undefined;
  }[];
}

/**
 * Never rejects. Migrations that run together share the idle processors.
 * @param arrived VMs whose migration has just ended. Like migrating VMs, they wait for processors for a moment, while
 * their QEMU starts and their guest catches up. That does not show that the host is short of processors.
 */
export async function idleProcessorsOf(
  world: World,
  { snapshot, alongside }: { readonly snapshot: Snapshot; readonly alongside: readonly MoveRequest[] },
  request: MoveRequest,
  arrived: readonly VmId[],
  signal: AbortSignal,
): Promise<readonly IdleProcessors[]> {
  const of = async (host: HostName): Promise<IdleProcessors> => {
    const load = observedLoad(snapshot, host) ?? (await measuredLoad(world, host, signal).catch(() => undefined));
    if (load === undefined) return { host, count: undefined };
    const others = alongside.filter(({ vm, source, target }) => vm !== request.vm && [source, target].includes(host));
    const moving = new Set([...arrived, ...others.map(({ vm }) => vm)]);
    // The host's load includes the threads of the other migrations, whose share must not be subtracted twice.
    const usedRatio = others.length === 0 ? load.usedRatio : Math.min(load.usedRatio, guestsRatioOf(load));
    const idle = load.threads * (1 - limits.reserveRatio - usedRatio);
    const settled = load.vms.filter(({ id }) => !moving.has(id));
    return {
      host,
      count: idle < limits.leastIdle ? 0 : idle / (1 + others.length),
      starvedVm: settled.find(({ cpuWaitRatio }) => (cpuWaitRatio ?? 0) > limits.starvedWaitRatio)?.name,
    };
  };
  return await Promise.all([of(request.source), of(request.target)]);
}

/** A VM whose load is unknown may use the whole host. */
const guestsRatioOf = ({ threads, vms }: Load): number =>
  vms.reduce((sum, { usedThreads = threads }) => sum + usedThreads, 0) / threads;

function observedLoad({ hosts, vms }: Snapshot, host: HostName): Load | undefined {
  const { cpuThreads = 0, cpuUsedRatio = null } = hosts.find(({ name }) => name === host)?.figures ?? {};
  if (cpuUsedRatio === null) return undefined;
  const running = vms
    .filter((vm) => vm.host === host && vm.power === "running")
    .map((vm) => ({ ...vm, usedThreads: vm.cpuUsedRatio === null ? vm.vcpus : vm.cpuUsedRatio * vm.vcpus }));
  return { threads: cpuThreads, usedRatio: cpuUsedRatio, vms: running };
}

/** A command without a running controller has read each host only once, which shows no load. */
async function measuredLoad(world: World, host: HostName, signal: AbortSignal): Promise<Load | undefined> {
  const { clock } = world;
  const bounded = AbortSignal.any([signal, clock.deadline(sharedLimits.questionMs)]);
  const first = await world.hypervisor(host).survey(new Map(), bounded);
  const firstMs = clock.nowMs();
  await clock.sleep(limits.sampleMs, bounded);
  const before = new Map(first.vms.map((vm) => [vm.id, vm]));
  const second = await world.hypervisor(host).survey(before, bounded);
  const passedNs = (clock.nowMs() - firstMs) * 1e6;
  if (first.cpuBusyNs === undefined || second.cpuBusyNs === undefined) return undefined;
  const waitOf = ({ id, cpuWaitNs = 0, vcpus }: HostSurvey["vms"][number]): number =>
    (cpuWaitNs - (before.get(id)?.cpuWaitNs ?? cpuWaitNs)) / passedNs / vcpus;
  return {
    threads: second.cpuThreads,
    usedRatio: (second.cpuBusyNs - first.cpuBusyNs) / passedNs / second.cpuThreads,
    vms: second.vms.map((vm) => ({ id: vm.id, name: vm.name, cpuWaitRatio: waitOf(vm) })),
  };
}
