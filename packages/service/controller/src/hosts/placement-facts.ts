/**
 * Adds to the snapshot what placement needs and libvirt's surveys lack: caches, overcommitment, the sizes after a
 * restart, the members of rules with patterns, the groups of private networks, the VMs that avoid the controller, the
 * stopped VMs of hosts in standby, and the routes of the VMs' traffic.
 */
import type { Fabric } from "@trunkline/fabric";
import { holdsMemory, isInStandby, isNamed } from "@trunkline/model";
import type { HostName, Rule, Snapshot, VmId, VmObservation } from "@trunkline/model";
import { repeat } from "@trunkline/ports";
import { awayFromController, withFabric, withMatchingVms } from "@trunkline/scheduler";
import type { StoredVms } from "../state/stored-vms.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { HostCaches } from "./host-caches.ts";
import { isOwnVm } from "./own-vm.ts";
import { PrivateNetworks } from "./private-networks.ts";

const pollMs = 30_000;

export interface PlacementFactsOptions {
  readonly world: InformedWorld;
  readonly surveyed: () => Snapshot;
  readonly storedVms: StoredVms;
  readonly memoryOvercommit: () => number;
  readonly stoppedVmsOf: (host: HostName) => readonly VmObservation[];
  /** The VMs of the host's evacuation, also those that have left. */
  readonly evacuatedFrom: (host: HostName) => readonly VmId[];
  /** Patterns of the VMs that should not fail together with this controller. */
  readonly awayFromController: () => readonly string[];
  /** Resolves to undefined if no gateways, sites or flows are known. */
  readonly readFabric: () => Promise<Fabric | undefined>;
}

export class PlacementFacts {
  readonly #options: PlacementFactsOptions;
  readonly #caches: HostCaches;
  readonly #privateNetworks: PrivateNetworks;
  #fabric: Fabric | undefined;
  #last: { readonly sources: readonly unknown[]; readonly snapshot: Snapshot } | undefined;

  constructor(options: PlacementFactsOptions) {
    this.#options = options;
    this.#caches = new HostCaches(options.world);
    this.#privateNetworks = new PrivateNetworks(options.world, options.evacuatedFrom);
  }

  /** Returns the same object until something changes. */
  current(): Snapshot {
    const { surveyed, memoryOvercommit, stoppedVmsOf, storedVms } = this.#options;
    const [seen, ratio] = [surveyed(), memoryOvercommit()];
    const { slowDisks } = this.#options.world.knowledge;
    const patterns = this.#options.awayFromController();
    const sources = [
      seen,
      storedVms.all,
      ratio,
      patterns.join("\n"),
      slowDisks,
      this.#caches.readings,
      this.#privateNetworks.rules,
      this.#fabric,
    ];
    if (this.#last?.sources.every((source, at) => source === sources[at]) === true) return this.#last.snapshot;
    const cached = this.#caches.addTo(seen).hosts;
    const hosts =
      slowDisks.size === 0 ? cached : cached.map((host) => ({ ...host, slowDisks: slowDisks.get(host.name) }));
    // A controller that started during the standby has never seen these VMs.
    const asleep = hosts.flatMap((host) => (host.figures === null && isInStandby(host) ? stoppedVmsOf(host.name) : []));
    const listed = asleep.length === 0 ? seen.vms : [...seen.vms, ...asleep.map((vm) => ({ ...vm, isLastSeen: true }))];
    const sized = listed.map((vm) => (holdsMemory(vm) ? storedVms.withRestartSize(vm) : vm));
    // Other caches depend on the identity of the list.
    const vms = sized.every((vm, at) => vm === listed[at]) ? listed : sized;
    const snapshot = withFabric(
      {
        ...seen,
        hosts:
          ratio === 1
            ? hosts
            : hosts.map((host) => ({ ...host, figures: host.figures && { ...host.figures, memoryOvercommit: ratio } })),
        vms,
        rules: [
          ...withMatchingVms(seen.rules, vms),
          ...this.#privateNetworks.rules,
          ...this.#rulesOfController(vms, patterns),
        ],
      },
      this.#fabric,
    );
    this.#last = { sources, snapshot };
    return snapshot;
  }

  #rulesOfController(vms: readonly VmObservation[], patterns: readonly string[]): readonly Rule[] {
    const own = patterns.length === 0 ? undefined : vms.find((vm) => isOwnVm(this.#options.world, vm));
    if (own === undefined) return [];
    const first = new Map(vms.flatMap((vm) => (isNamed(vm.name, patterns) ? [[vm.id, vm] as const] : [])));
    return awayFromController(own, [...first.values()]);
  }

  /** Never rejects. */
  async readCaches(): Promise<void> {
    await this.#caches.read(this.#options.surveyed());
  }

  /** Never rejects. */
  async readPrivateNetworks(): Promise<void> {
    await this.#privateNetworks.read(this.#options.surveyed());
  }

  /** Never rejects: if the network cannot be read, its last routes apply. */
  async readRoutes(): Promise<void> {
    this.#fabric = await this.#options.readFabric().catch(() => this.#fabric);
  }

  /** Keeps the facts current for decisions that cannot wait for them, such as a failover. */
  async watch(signal: AbortSignal): Promise<void> {
    const poll = async (): Promise<void> => {
      await Promise.all([this.readCaches(), this.readRoutes(), this.#options.storedVms.read()]);
      this.#privateNetworks.update(this.#options.surveyed());
    };
    await repeat(poll, { clock: this.#options.world.clock, signal, pauseMs: pollMs, onError: () => undefined });
  }
}
