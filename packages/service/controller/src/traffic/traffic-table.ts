/** Everything that the samples have shown about the running VMs. Does no I/O. */
import { addedRates, noRates } from "@trunkline/fabric";
import type { MeasuredPeer } from "@trunkline/fabric";
import type { Known } from "@trunkline/migration";
import { grouped } from "@trunkline/model";
import type { Rates, TrafficHistory, VmId, VmObservation, VmSampling } from "@trunkline/model";
import type { RouterHello } from "@trunkline/ports";
import { gatewaysIn } from "./find-gateways.ts";
import { averagedPeers, countedRates, isExpired, totalBps, withSample } from "./history.ts";
import { ownAddresses, peersInSample, routersOf } from "./identify-peers.ts";
import type { Directory, UsedRouter } from "./identify-peers.ts";
import type { SampledVm } from "./sample-host.ts";

const limits = {
  /** Age at which the last sample of a VM is no longer used. */
  usableMs: 3_600_000,
  /** Below this rate, broadcasts make up much of a VM's counters. */
  comparableBps: 100_000,
} as const;

interface NicSigns {
  readonly addresses: readonly string[];
  readonly routers: readonly UsedRouter[];
  /** Of the last round only, the last one for each MAC address. */
  readonly hellos: readonly RouterHello[];
}

export interface VmAverages {
  readonly rates: Rates;
  readonly peers: readonly MeasuredPeer[];
}

export class TrafficTable {
  readonly histories = new Map<VmId, TrafficHistory>();
  readonly #attempts = new Map<VmId, { readonly atMs: number; readonly problem: string | null }>();
  readonly #averages = new WeakMap<TrafficHistory, VmAverages>();
  #nics = new Map<string, NicSigns>();

  attemptedAtMs(vm: VmId): number {
    return this.#attempts.get(vm)?.atMs ?? 0;
  }

  /** Adds the samples of one round. Yields after each VM, so that the caller can let other work run. */
  *add(vms: readonly VmObservation[], results: ReadonlyMap<VmId, Known<SampledVm>>, atMs: number): Iterable<void> {
    const directory = this.#learnAddresses(vms, results);
    for (const [vm, result] of results) {
      this.#attempts.set(vm, { atMs, problem: result.known ? null : result.why });
      if (!result.known) continue;
      const { counted, nics } = result.value;
      for (const [mac, { flows }] of nics) {
        const [signs, routers] = [this.#nics.get(mac), routersOf(flows, directory)];
        if (signs !== undefined && routers.length > 0) this.#nics.set(mac, { ...signs, routers });
      }
      const peers = [...nics].flatMap(([mac, { flows }]) => peersInSample(mac, flows, directory));
      this.histories.set(vm, withSample(this.histories.get(vm), { vm, atMs, counted, peers }));
      yield;
    }
    const running = new Set(vms.map(({ id }) => id));
    for (const vm of this.#attempts.keys()) if (!running.has(vm)) this.#attempts.delete(vm);
    for (const [vm, history] of this.histories) if (isExpired(history, atMs)) this.histories.delete(vm);
  }

  #learnAddresses(vms: readonly VmObservation[], results: ReadonlyMap<VmId, Known<SampledVm>>): Directory {
    const owners = new Map(vms.flatMap(({ name, macs }) => macs.map((mac) => [mac, name])));
    const samples = new Map([...results.values()].flatMap((result) => (result.known ? [...result.value.nics] : [])));
    const nics = [...owners.keys()].map((mac): [string, NicSigns] => {
      const { addresses = [], routers = [] } = this.#nics.get(mac) ?? {};
      const { flows = [], hellos = [] } = samples.get(mac) ?? {};
      const last = new Map(hellos.filter((hello) => !owners.has(hello.mac)).map((hello) => [hello.mac, hello]));
      return [
        mac,
        {
          addresses: ownAddresses(flows, addresses),
          routers: routers.filter((one) => !owners.has(one.mac)),
          hellos: [...last.values()],
        },
      ];
    });
    this.#nics = new Map(nics);
    const uses = nics.flatMap(([mac, { addresses }]) => addresses.map((address) => ({ address, vm: owners.get(mac) })));
    const users = grouped(uses, ({ address }) => address);
    const routers = new Set(
      nics.flatMap(([, nic]) =>
        [...nic.routers, ...nic.hellos.filter(({ isVirtual }) => isVirtual)].map(({ mac }) => mac),
      ),
    );
    return {
      vmWithMac: (mac) => owners.get(mac),
      vmWithAddress: (address) => {
        const own = users.get(address) ?? [];
        return own.every(({ vm }) => vm === own[0]?.vm) ? own[0]?.vm : undefined;
      },
      isRouter: (mac) => routers.has(mac),
    };
  }

  gateways(vlanOf: (mac: string) => number | undefined): ReturnType<typeof gatewaysIn> {
    return gatewaysIn([...this.#nics].map(([mac, signs]) => ({ ...signs, vlan: vlanOf(mac) ?? null })));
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
