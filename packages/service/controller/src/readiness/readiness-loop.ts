/** Tests all hosts when a host or a network is new, after a boot or a wake-up, at an interval, and on request. */
import { networksOfNic, nodeNetworks } from "@trunkline/migration";
import type { NetworkUser, PlacedVm } from "@trunkline/migration";
import { holdsMemory, messageOf } from "@trunkline/model";
import type { HostName, Snapshot } from "@trunkline/model";
import { repeat } from "@trunkline/ports";
import type { ServiceLog, Store } from "@trunkline/ports";
import { withOwnSignal } from "../concurrency/own-signal.ts";
import { SharedWork } from "../concurrency/shared-work.ts";
import { Signal } from "../concurrency/signal.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { NetworkSettings } from "../network/measurements.ts";
import type { VmDescriptions } from "../network/vm-descriptions.ts";
import { testHosts } from "./test-hosts.ts";
import type { HostsToTest } from "./test-hosts.ts";
import { testNetworksAt } from "./networks-at-host.ts";
import type { NetworkAtHost } from "./networks-at-host.ts";
import { testedClusters } from "../knowledge/tested-clusters.ts";
import { testNodes } from "./test-nodes.ts";

const limits = {
  /** Interval at which the loop looks for a reason to test. */
  pollMs: 10_000,
  /** A changed result is tested again after this time, because a switch port may still be starting. */
  afterChangeMs: 30_000,
  testMs: 240_000,
} as const;

export interface ReadinessLoopOptions extends Pick<HostsToTest, "migrations"> {
  readonly world: InformedWorld;
  readonly store: Pick<Store, "definitions">;
  readonly log: ServiceLog;
  readonly snapshot: () => Snapshot;
  /** Makes the snapshot current. */
  readonly observe: (signal: AbortSignal) => Promise<void>;
  readonly descriptions: VmDescriptions;
  readonly settings: NetworkSettings;
  readonly migration?: HostsToTest["settings"];
}

export class ReadinessLoop {
  readonly tested = new Signal<void>();
  readonly #options: ReadinessLoopOptions;
  readonly #work = new SharedWork<void>();
  #last = { atMs: -Infinity, subjects: new Set<string>(), hasChanged: false, version: 0 };

  constructor(options: ReadinessLoopOptions) {
    this.#options = options;
  }

  async watch(signal: AbortSignal): Promise<void> {
    const { world, log } = this.#options;
    const poll = async (own: AbortSignal): Promise<void> => {
      if (await this.#isDue(own)) await this.test(own);
    };
    const onError = (error: unknown): void => log.warn(`could not test the networks of the hosts: ${messageOf(error)}`);
    await repeat(async () => await withOwnSignal(signal, poll), {
      clock: world.clock,
      signal,
      pauseMs: limits.pollMs,
      onError,
    });
  }

  /** For a host that may have booted with another configuration, or on which a VM was cut off. */
  testAgain(host: HostName): void {
    this.#last.subjects.delete(host);
  }

  async test(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options.world;
    await this.#work.ask(
      "all",
      async (wanted) => await this.#test(AbortSignal.any([wanted, clock.deadline(limits.testMs)])),
      signal,
    );
  }

  /** Tests now whether the networks of the running VMs reach this host. */
  async networksAt(host: HostName, signal: AbortSignal): Promise<readonly NetworkAtHost[]> {
    const { world, snapshot, descriptions } = this.#options;
    const running = new Set(snapshot().vms.flatMap(({ id, power }) => (power === "running" ? [id] : [])));
    const { placed } = await descriptions.read(snapshot(), signal, "few");
    return await testNetworksAt(
      world,
      host,
      placed.filter((user) => user.host !== host && running.has(user.vm.id)),
      signal,
    );
  }

  async #test(signal: AbortSignal): Promise<void> {
    const { world, migrations, observe } = this.#options;
    await observe(signal);
    const [hosts, vms] = [this.#hosts(), await this.#vms(signal)];
    const version = world.knowledge.readinessVersion;
    const guests = this.#nodeGuests();
    // A test that fails is repeated as soon as one with a changed result.
    this.#last = {
      atMs: world.clock.nowMs(),
      subjects: new Set(this.#subjects(vms)),
      hasChanged: true,
      version: Infinity,
    };
    try {
      await Promise.all([
        testHosts(world, { hosts, vms, migrations, settings: this.#options.migration }, signal),
        ...testedClusters(world).map(async (cluster) => await testNodes(world, cluster, signal)),
      ]);
    } finally {
      world.knowledge.testedPlaces = Map.groupBy([...vms, ...guests], ({ vm }) => vm.id);
      for (const node of this.#nodes()) this.#last.subjects.add(node);
    }
    this.#last.hasChanged = version !== world.knowledge.readinessVersion;
    this.#last.version = world.knowledge.networks.version;
    this.tested.emit();
  }

  async #isDue(signal: AbortSignal): Promise<boolean> {
    const {
      world,
      settings: { testIntervalMs = 0 },
    } = this.#options;
    const { atMs, subjects, hasChanged } = this.#last;
    const ageMs = world.clock.nowMs() - atMs;
    if ((hasChanged && ageMs >= limits.afterChangeMs) || (testIntervalMs > 0 && ageMs >= testIntervalMs)) return true;
    // Another test has found a gap or a repair, which may concern more hosts.
    if (world.knowledge.networks.version > this.#last.version) return true;
    for (const { reading, logins } of testedClusters(world)) {
      const failed = reading.hosts.flatMap(({ name }) => (logins.statusOf(name).state === "failed" ? [name] : []));
      await logins.verify(failed, "later", signal);
    }
    // The migrations of HA and of other users were not tested before.
    if (this.#nodeGuests().some((guest) => world.knowledge.hasArrivedSinceTest(guest))) return true;
    if (this.#nodes().some((node) => !subjects.has(node))) return true;
    const vms = await this.#vms(signal);
    return this.#subjects(vms).some((subject) => !subjects.has(subject)) || vms.some((vm) => this.#isNewInGap(vm));
  }

  /** A VM usually arrives in a missing network because the switch was repaired. */
  #isNewInGap(placed: PlacedVm): boolean {
    const { knowledge } = this.#options.world;
    return (
      knowledge.hasArrivedSinceTest(placed) &&
      this.#networksOf(placed).some((id) => knowledge.networks.reach(id, placed.host)?.state === "missing")
    );
  }

  /** Returns the hosts, the networks and the MTUs in them. */
  #subjects(vms: readonly PlacedVm[]): readonly string[] {
    const sizes = vms.flatMap(({ vm }) => vm.nics.flatMap(({ mtu }) => (mtu === undefined ? [] : [`MTU ${mtu}`])));
    const ofNodes = testedClusters(this.#options.world).flatMap(({ reading }) => nodeNetworks(reading));
    return [...this.#hosts(), ...vms.flatMap((vm) => this.#networksOf(vm)), ...sizes, ...ofNodes.map(({ id }) => id)];
  }

  /** Returns each Proxmox node with the state of its login. */
  #nodes(): readonly string[] {
    return testedClusters(this.#options.world).flatMap(({ reading, logins }) =>
      reading.hosts.map(({ name }) => `${name} ${logins.statusOf(name).state}`),
    );
  }

  #nodeGuests(): readonly NetworkUser[] {
    return testedClusters(this.#options.world).flatMap(({ reading }) =>
      nodeNetworks(reading).flatMap(({ users }) => users),
    );
  }

  #networksOf({ vm, host }: PlacedVm): readonly string[] {
    const { knowledge, inventory } = this.#options.world;
    return vm.nics
      .flatMap((nic) => networksOfNic(nic, knowledge.bridges.get(host), host, inventory))
      .map(({ id }) => id);
  }

  #hosts(): readonly HostName[] {
    return this.#options.snapshot().hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : []));
  }

  /** Includes the VMs of failed hosts, which need another host most. */
  async #vms(signal: AbortSignal): Promise<readonly PlacedVm[]> {
    const { snapshot, descriptions, store } = this.#options;
    const vms = [...(await descriptions.read(snapshot(), signal, "none")).placed];
    for (const { id, host } of snapshot().vms.filter((vm) => vm.isLastSeen && holdsMemory(vm))) {
      const vm = (await store.definitions.find(id))?.description;
      if (vm !== undefined) vms.push({ vm, host });
    }
    return vms;
  }
}
