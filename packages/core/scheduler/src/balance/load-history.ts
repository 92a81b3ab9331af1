/**
 * Average load of VMs and hosts, so that short peaks move nothing. Older readings count less and less. The load of a VM
 * includes the time in which it waited for a processor. Also knows how long each VM has been observed. Uses the time of
 * the snapshots, not a clock.
 */
import { cpuDemandRatio } from "@trunkline/model";
import type { HostName, HostObservation, Snapshot, VmId, VmObservation } from "@trunkline/model";
import { sumOf } from "../sum-of.ts";
import type { Bursts } from "./burst-risk.ts";
import type { Traffic } from "./uplinks.ts";

interface Mean {
  readonly sinceMs: number;
  readonly value: number;
  /** Largest rise of a reading above the average. It fades within days. */
  readonly burst: number;
}

interface VmMean extends Mean {
  /** Place and time of the last reading. */
  readonly host: HostName;
  readonly readMs: number;
}

export class LoadHistory {
  readonly #windowMs: number;
  readonly #urgentMs: number;
  #takenMs = Number.NEGATIVE_INFINITY;
  #cpuRatios: ReadonlyMap<VmId, VmMean> = new Map();
  #ownThreads: ReadonlyMap<HostName, Mean> = new Map();
  #traffic: ReadonlyMap<VmId, Traffic> = new Map();
  #peakThreads = 0;

  /**
   * @param windowMs age at which a reading counts a third of a new one.
   * @param urgentMs the same for the rising load of a VM that waits for processors, and so already suffers.
   */
  constructor(windowMs: number, urgentMs = windowMs * urgentWindow) {
    this.#windowMs = windowMs;
    this.#urgentMs = urgentMs;
  }

  /** VMs that wait are noticed quickly, so the others can be averaged longer. This saves migrations for short bursts. */
  static forBalance(watchMs: number): LoadHistory {
    return new LoadHistory(watchMs * balanceWindow, watchMs * urgentWindow);
  }

  /** Forgets VMs and hosts without a reading in this snapshot, so their history starts again after a gap. */
  add(snapshot: Snapshot): void {
    const nowMs = Date.parse(snapshot.takenAt);
    if (nowMs <= this.#takenMs) return;
    const weightIn = (windowMs: number): number => 1 - Math.exp((this.#takenMs - nowMs) / windowMs);
    const [usual, urgent] = [weightIn(this.#windowMs), weightIn(this.#urgentMs)];
    const remembered = 1 - weightIn(burstMemoryMs);
    const meanOf = (before: Mean | undefined, reading: number, isWaiting = false): Mean => {
      if (before === undefined) return { sinceMs: nowMs, value: reading, burst: 0 };
      const weight = isWaiting && reading > before.value ? urgent : usual;
      const burst = Math.max(reading - before.value, before.burst * remembered);
      return { sinceMs: before.sinceMs, value: before.value + weight * (reading - before.value), burst };
    };
    const vms = snapshot.vms.flatMap((vm) => {
      const demand = cpuDemandRatio(vm);
      const before = this.#cpuRatios.get(vm.id);
      if (before !== undefined && this.#hasJustMigrated(vm, before)) return [[vm.id, before] as const];
      if (demand === null || vm.isLastSeen) return [];
      const isWaiting = (vm.cpuWaitRatio ?? 0) > notableWait;
      const { sinceMs, value, burst } = meanOf(before, demand, isWaiting);
      return [[vm.id, { sinceMs, value, burst, host: vm.host, readMs: nowMs }] as const];
    });
    const threadsOf = vmThreads(snapshot.vms);
    const own = snapshot.hosts.flatMap((host) => {
      const threads = ownThreads(host, threadsOf(host.name));
      return threads === undefined ? [] : [[host.name, meanOf(this.#ownThreads.get(host.name), threads)] as const];
    });
    this.#cpuRatios = new Map(vms);
    this.#traffic = averagedTraffic(this.#traffic, snapshot.vms, usual);
    this.#ownThreads = new Map(own);
    const threads = sumOf(snapshot.vms, ({ id, vcpus }) => vcpus * (this.#cpuRatios.get(id)?.value ?? 0));
    this.#peakThreads = threads + Math.max(0, this.#peakThreads - threads) * (1 - weightIn(peakMemoryMs));
    this.#takenMs = nowMs;
  }

  /** Replaces the use of processors by the average demand, and traffic by its average. */
  smooth(snapshot: Snapshot): Snapshot {
    const vms = snapshot.vms.map((vm): VmObservation => {
      const mean = this.#cpuRatios.get(vm.id);
      return mean === undefined || (vm.cpuUsedRatio === null && !this.#hasJustMigrated(vm, mean))
        ? vm
        : { ...vm, cpuUsedRatio: mean.value, cpuWaitRatio: 0, ...this.#traffic.get(vm.id) };
    });
    const threadsOf = vmThreads(vms);
    const hosts = snapshot.hosts.map((host): HostObservation => {
      const mean = this.#ownThreads.get(host.name);
      const { figures } = host;
      if (figures === null || figures.cpuUsedRatio === null || mean === undefined) return host;
      const cpuUsedRatio = (mean.value + threadsOf(host.name)) / Math.max(1, figures.cpuThreads);
      return { ...host, figures: { ...figures, cpuUsedRatio } };
    });
    return { ...snapshot, vms, hosts };
  }

  /** The new host needs two polls for a reading. Without its average, the VM would count with all its vCPUs until then. */
  #hasJustMigrated({ cpuUsedRatio, power, isLastSeen, host }: VmObservation, mean: VmMean): boolean {
    const isUnread = cpuUsedRatio === null && power === "running" && !isLastSeen;
    return isUnread && host !== mean.host && this.#takenMs - mean.readMs <= this.#windowMs;
  }

  /** Each VM counts with at least the usual burst of the cluster, because its own history contains only a few bursts. */
  bursts(): Bursts {
    const means = this.#cpuRatios;
    const usual = (usualBurstFactor * sumOf([...means.values()], ({ burst }) => burst)) / means.size;
    const ofVms = new Map<VmId, number>();
    for (const [id, { sinceMs, value, burst }] of means)
      if (this.#takenMs - sinceMs >= burstLearningMs)
        ofVms.set(id, Math.max(0, Math.min(Math.max(burst, usual), 1 - value)));
    return { ofVms, peakThreads: this.#peakThreads };
  }

  /** VMs with a shorter history than `forMs`, with a text that says so. */
  young({ vms }: Snapshot, forMs: number): ReadonlyMap<VmId, string> {
    const seconds = (ms: number): number => Math.round(ms / 1_000);
    return new Map(
      vms.flatMap(({ id }) => {
        const watchedMs = this.#takenMs - (this.#cpuRatios.get(id)?.sinceMs ?? this.#takenMs);
        if (watchedMs >= forMs) return [];
        return [[id, `its load has been measured for ${seconds(watchedMs)} of ${seconds(forMs)} s`] as const];
      }),
    );
  }
}

function averagedTraffic(
  before: ReadonlyMap<VmId, Traffic>,
  vms: readonly VmObservation[],
  weight: number,
): ReadonlyMap<VmId, Traffic> {
  const means = new Map<VmId, Traffic>();
  for (const { id, txBps, rxBps, isLastSeen } of vms) {
    if (txBps === null || rxBps === null || isLastSeen) continue;
    const mean = before.get(id) ?? { txBps, rxBps };
    means.set(id, {
      txBps: mean.txBps + weight * (txBps - mean.txBps),
      rxBps: mean.rxBps + weight * (rxBps - mean.rxBps),
    });
  }
  return means;
}

const urgentWindow = 0.2;
const balanceWindow = 1.8;
const burstMemoryMs = 2 * 86_400_000;
/** Time after which a rise of the load counts as lasting. Until then, it may be a burst. */
const burstLearningMs = 3_600_000;
const peakMemoryMs = 4 * 86_400_000;
const usualBurstFactor = 1.3;
const notableWait = 0.005;

function ownThreads({ figures }: HostObservation, ofVms: number): number | undefined {
  if (figures === null || figures.cpuUsedRatio === null) return undefined;
  return Math.max(0, figures.cpuUsedRatio * figures.cpuThreads - ofVms);
}

function vmThreads(vms: readonly VmObservation[]): (host: HostName) => number {
  const threads = new Map<HostName, number>();
  for (const { host, vcpus, cpuUsedRatio } of vms)
    threads.set(host, (threads.get(host) ?? 0) + vcpus * (cpuUsedRatio ?? 0));
  return (host) => threads.get(host) ?? 0;
}
