/** Total capacity of the awake hosts. Checks whether they can carry the expected demand, also after host failures. */
import { countText } from "@trunkline/model";
import type { StandbyReason } from "@trunkline/model";
import type { BalanceHost } from "../balance/cluster.ts";
import type { PowerSettings } from "./settings.ts";

export interface FleetDemand {
  readonly threads: number;
  /** Possible rise of demand before a newly woken host can take VMs. */
  readonly riseThreads: number;
  readonly memoryMiB: number;
}

export class Fleet {
  /** For each host: 1 if it is awake and accepts VMs. */
  readonly awake: Uint8Array;
  readonly #hosts: readonly BalanceHost[];
  readonly #byMemory: readonly number[];
  readonly #byThreads: readonly number[];
  readonly #settings: PowerSettings;
  #count = 0;
  #threads = 0;
  #memoryMiB = 0;

  constructor(hosts: readonly BalanceHost[], awake: readonly boolean[], settings: PowerSettings) {
    this.#hosts = hosts;
    this.#settings = settings;
    this.awake = new Uint8Array(hosts.length);
    const numbers = hosts.map((_, host) => host);
    this.#byMemory = numbers.toSorted((one, other) => this.#memoryOf(other) - this.#memoryOf(one));
    this.#byThreads = numbers.toSorted((one, other) => this.#threadsOf(other) - this.#threadsOf(one));
    for (const [host, isAwake] of awake.entries()) if (isAwake) this.set(host, true);
  }

  get count(): number {
    return this.#count;
  }

  get threads(): number {
    return this.#threads;
  }

  get memoryMiB(): number {
    return this.#memoryMiB;
  }

  set(host: number, isAwake: boolean): void {
    if ((this.awake[host] === 1) === isAwake) return;
    const sign = isAwake ? 1 : -1;
    this.awake[host] = Number(isAwake);
    this.#count += sign;
    this.#threads += sign * this.#threadsOf(host);
    this.#memoryMiB += sign * this.#memoryOf(host);
  }

  /** @param without a host to leave out; below 0: none. @returns the missing capacity; undefined: none is missing. */
  shortage({ threads, riseThreads, memoryMiB }: FleetDemand, without = -1): StandbyReason | undefined {
    const { minHosts, failoverHosts, highRatio } = this.#settings;
    const isCounted = without >= 0 && this.awake[without] === 1;
    const count = this.#count - Number(isCounted);
    const threadsLeft = this.#threads - (isCounted ? this.#threadsOf(without) : 0);
    const memoryLeftMiB = this.#memoryMiB - (isCounted ? this.#memoryOf(without) : 0);
    const failing =
      failoverHosts === 0
        ? "without the host"
        : `if ${countText(failoverHosts, "host")} ${failoverHosts === 1 ? "fails" : "fail"}`;
    if (count === 0) return reserve("no host would be left to run VMs");
    if (count <= failoverHosts)
      return reserve(
        `only ${countText(count, "host")} would be in service, so no host is left for a failover ${failing}`,
      );
    if (count < minHosts)
      return reserve(`at least ${countText(minHosts, "host")} must be awake, and only ${count} would be`);
    const lostMiB = this.#lostCapacity(this.#byMemory, without, (host) => this.#memoryOf(host));
    if (memoryLeftMiB - lostMiB < memoryMiB)
      return reserve(`${failing}, ${gib(memoryLeftMiB - lostMiB)} are left for the ${gib(memoryMiB)} assigned to VMs`);
    if (memoryLeftMiB * maxMemoryRatio < memoryMiB)
      return reserve(
        `${percent(memoryMiB / memoryLeftMiB)} of the memory would be assigned to VMs; the maximum is ${percent(maxMemoryRatio)}`,
      );
    if (threadsLeft * highRatio < threads)
      return load(
        `the expected demand of ${threads.toFixed(1)} threads is ${percent(threads / threadsLeft)} of the remaining ${Math.round(threadsLeft)} threads; the maximum is ${percent(highRatio)}`,
      );
    const lostThreads = this.#lostCapacity(this.#byThreads, without, (host) => this.#threadsOf(host));
    if (threadsLeft - lostThreads < threads)
      return reserve(
        `${failing}, ${Math.round(threadsLeft - lostThreads)} threads are left for an expected demand of ${(Math.ceil(threads * 10) / 10).toFixed(1)}`,
      );
    if (threadsLeft < threads + riseThreads)
      return reserve(
        `demand can rise by ${riseThreads.toFixed(1)} threads before another host is awake, but only ${(threadsLeft - threads).toFixed(1)} would be free`,
      );
    return undefined;
  }

  #lostCapacity(order: readonly number[], without: number, value: (host: number) => number): number {
    let [left, sum] = [this.#settings.failoverHosts, 0];
    for (const host of order) {
      if (left === 0) break;
      if (host === without || this.awake[host] !== 1) continue;
      sum += value(host);
      left -= 1;
    }
    return sum;
  }

  #threadsOf(host: number): number {
    return this.#hosts[host]?.threads ?? 0;
  }

  #memoryOf(host: number): number {
    return this.#hosts[host]?.assignableMiB ?? 0;
  }
}

const reserve = (message: string): StandbyReason => ({ kind: "reserve", message });
const load = (message: string): StandbyReason => ({ kind: "load", message });
const percent = (ratio: number): string => `${Math.round(ratio * 100)} %`;
const gib = (mib: number): string => `${Math.round(Math.max(0, mib) / 1_024)} GiB`;

/** Maximum memory use that leaves room for new VMs. The balance score starts to fall slightly below it. */
export const maxMemoryRatio = 0.9;
