/** Everything that the samples have shown about the running VMs. Does no I/O. */
import { addedRates, noRates } from "@trunkline/fabric";
import type { MeasuredPeer } from "@trunkline/fabric";
import type { Known } from "@trunkline/migration";
import type { Rates, TrafficHistory, VmId, VmSampling } from "@trunkline/model";
import { gatewaysIn } from "./find-gateways.ts";
import { averagedPeers, countedRates, isExpired, totalBps, withSample } from "./history.ts";
import { ownAddresses, peersInSample, routersOf } from "./identify-peers.ts";
import { peerDirectories } from "./peer-directory.ts";
import type { NicSigns } from "./peer-directory.ts";
import type { Guest, SampledVm } from "./sample-host.ts";

const limits = {
  /** Age at which the last sample of a VM is no longer used. */
  usableMs: 3_600_000,
  /** Below this rate, broadcasts make up much of a VM's counters. */
  comparableBps: 100_000,
} as const;

export interface VmAverages {
  readonly rates: Rates;
  readonly peers: readonly MeasuredPeer[];
}

export class TrafficTable {
  readonly histories = new Map<VmId, TrafficHistory>();
  readonly #attempts = new Map<VmId, { readonly atMs: number; readonly problem: string | null }>();
  readonly #averages = new WeakMap<TrafficHistory, VmAverages>();
  /** By the ID of the VM and the MAC address, which a copy of a VM may share. */
  #nics = new Map<string, NicSigns>();

  attemptedAtMs(vm: VmId): number {
    return this.#attempts.get(vm)?.atMs ?? 0;
  }

  /** Adds the samples of one round. Yields after each VM, so that the caller can let other work run. */
  *add(vms: readonly Guest[], results: ReadonlyMap<VmId, Known<SampledVm>>, atMs: number): Iterable<void> {
    this.#nics = this.#signsWith(vms, results, atMs);
    const directoryOf = peerDirectories([...this.#nics.values()]);
    for (const [vm, result] of results) {
      this.#attempts.set(vm, { atMs, problem: result.known ? null : result.why });
      if (!result.known) continue;
      const { counted, nics } = result.value;
      const peers = [...nics].flatMap(([mac, { flows }]) => {
        const signs = this.#nics.get(`${vm} ${mac}`);
        if (signs === undefined) return [];
        const directory = directoryOf(signs);
        const routers = routersOf(flows, directory);
        if (routers.length > 0) this.#nics.set(`${vm} ${mac}`, { ...signs, routers });
        return peersInSample(mac, flows, directory);
      });
      this.histories.set(vm, withSample(this.histories.get(vm), { vm, atMs, counted, peers }));
      yield;
    }
    const running = new Set(vms.map(({ id }) => id));
    for (const vm of this.#attempts.keys()) if (!running.has(vm)) this.#attempts.delete(vm);
    for (const [vm, history] of this.histories) if (isExpired(history, atMs)) this.histories.delete(vm);
  }

  #signsWith(vms: readonly Guest[], results: ReadonlyMap<VmId, Known<SampledVm>>, atMs: number): Map<string, NicSigns> {
    const ofVms = new Set(vms.flatMap(({ macs }) => macs));
    const isForeign = ({ mac }: { readonly mac: string }): boolean => !ofVms.has(mac);
    const signsOf = ({ id, name }: Guest, mac: string): NicSigns => {
      const [result, before] = [results.get(id), this.#nics.get(`${id} ${mac}`)];
      const { flows, hellos = [] } = (result?.known === true ? result.value.nics.get(mac) : undefined) ?? {};
      const last = flows === undefined ? before?.sample : { atMs, flows };
      const sample = last !== undefined && atMs - last.atMs <= limits.usableMs ? last : undefined;
      return {
        vm: name,
        mac,
        sample,
        addresses: ownAddresses(sample?.flows ?? []),
        routers: before?.routers.filter(isForeign) ?? [],
        hellos: [...new Map(hellos.filter(isForeign).map((hello) => [hello.mac, hello])).values()],
      };
    };
    return new Map(vms.flatMap((vm) => vm.macs.map((mac) => [`${vm.id} ${mac}`, signsOf(vm, mac)])));
  }

  gateways(vlanOf: (mac: string) => number | undefined): ReturnType<typeof gatewaysIn> {
    return gatewaysIn([...this.#nics.values()].map((signs) => ({ ...signs, vlan: vlanOf(signs.mac) ?? null })));
  }

  /** Returns undefined if the VM has no recent sample. */
  averagesOf(vm: VmId, nowMs: number): VmAverages | undefined {
    const history = this.histories.get(vm);
    if (history === undefined || nowMs - history.sampledAtMs > limits.usableMs) return undefined;
    const averages = this.#averages.get(history) ?? { rates: countedRates(history), peers: averagedPeers(history) };
    this.#averages.set(history, averages);
    return averages;
  }

  samplingOf(vm: VmId, nowMs: number): VmSampling {
    const history = this.averagesOf(vm, nowMs) && this.histories.get(vm);
    return {
      measuredAt: history === undefined ? null : new Date(history.sampledAtMs).toISOString(),
      notMeasured: this.#attempts.get(vm)?.problem ?? (history === undefined ? "there is no recent sample yet" : null),
      explainedRatio: this.explainedRatio([vm], nowMs),
    };
  }

  explainedRatio(vms: readonly VmId[], nowMs: number): number | null {
    const all = vms.flatMap((vm) => this.averagesOf(vm, nowMs) ?? []);
    const countedBps = totalBps(all.map(({ rates }) => rates).reduce(addedRates, noRates));
    const sampledBps = totalBps(all.flatMap(({ peers }) => peers).reduce(addedRates, noRates));
    return countedBps < limits.comparableBps ? null : Math.min(1, sampledBps / countedBps);
  }
}
