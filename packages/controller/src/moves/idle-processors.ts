/** Finds out how many processors of a host the threads of a migration may use. */
import type { IdleProcessors } from "@trunkline/migration";
import type { HostName, MoveRequest, Snapshot } from "@trunkline/model";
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
  readonly vms: readonly { readonly name: string; readonly cpuWaitRatio?: number | null | undefined }[];
}

/** Never rejects. Migrations that start together share the idle processors. */
export async function idleProcessorsOf(
  world: World,
  { snapshot, alongside }: { readonly snapshot: Snapshot; readonly alongside: readonly MoveRequest[] },
  request: MoveRequest,
  signal: AbortSignal,
): Promise<readonly IdleProcessors[]> {
  const of = async (host: HostName): Promise<IdleProcessors> => {
    const load = observedLoad(snapshot, host) ?? (await measuredLoad(world, host, signal).catch(() => undefined));
    if (load === undefined) return { host, count: undefined };
    const others = alongside.filter(({ vm, source, target }) => vm !== request.vm && [source, target].includes(host));
    const idle = load.threads * (1 - limits.reserveRatio - load.usedRatio);
    return {
      host,
      count: idle < limits.leastIdle ? 0 : idle / (1 + others.length),
      starvedVm: load.vms.find(({ cpuWaitRatio }) => (cpuWaitRatio ?? 0) > limits.starvedWaitRatio)?.name,
    };
  };
  return await Promise.all([of(request.source), of(request.target)]);
}

function observedLoad({ hosts, vms }: Snapshot, host: HostName): Load | undefined {
  const { cpuThreads = 0, cpuUsedRatio = null } = hosts.find(({ name }) => name === host)?.figures ?? {};
  if (cpuUsedRatio === null) return undefined;
  return { threads: cpuThreads, usedRatio: cpuUsedRatio, vms: vms.filter((vm) => vm.host === host) };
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
    vms: second.vms.map((vm) => ({ name: vm.name, cpuWaitRatio: waitOf(vm) })),
  };
}
