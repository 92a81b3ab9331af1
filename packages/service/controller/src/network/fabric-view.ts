/**
 * Reads the current fabric and changes the VLANs of Open vSwitch ports.
 *
 * Invariants:
 * - Each change names the port's current VLANs. A port with different ones is not changed.
 * - Either all changes of a request apply or none. After an error, earlier changes are undone. The error names those
 *   that could not be undone.
 */
import type { ServiceLog, VirtualSwitch, World } from "@trunkline/ports";
import { hasTrafficRoutes } from "@trunkline/scheduler";
import { emptyFabric, indexFabric, isSamePortVlans, withManagedCluster } from "@trunkline/fabric";
import type { Fabric, ReservedVlans } from "@trunkline/fabric";
import { countText, durationText, isInStandby, messageOf, notChecked, TrunklineError } from "@trunkline/model";
import type { Snapshot, SwitchStatus, ManagerReading } from "@trunkline/model";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type {
  ClusterPlane,
  FabricAnswer,
  FabricObservations,
  FabricPlane,
  NetworkHealth,
  PortChange,
} from "../plane/control-plane.ts";
import { fabricNow, placementsOf } from "./fabric-now.ts";
import type { FabricParts } from "./fabric-now.ts";
import { healthOf } from "./network-health.ts";
import type { NetworkReading } from "./network-health.ts";
import { networkMatrix, withNodes } from "./network-matrix.ts";
import { observeFabric } from "./observe-fabric.ts";
import { readFabric } from "./read-fabric.ts";
import { reservedVlans } from "./reserved-vlans.ts";
import type { DefinedVms } from "./reserved-vlans.ts";
import { KnownNetwork } from "./known-network.ts";
import type { NetworkReadings, ObservedCluster } from "./known-network.ts";
import { managedReadings, sharedLimits, msSince } from "@trunkline/ports";
import { untilSilent } from "../knowledge/silent-hosts.ts";
import { isTestable, nodeNetworks } from "@trunkline/migration";
import { nodeTests, testedClusters } from "../knowledge/tested-clusters.ts";

const limits = {
  /** Age at which a reading proves nothing any more. */
  staleMs: 120_000,
} as const;

export interface FabricAccessOptions {
  readonly world: InformedWorld;
  readonly cluster: Pick<ClusterPlane, "snapshot"> & ObservedCluster;
  readonly log: ServiceLog;
  /** Reads the stored definitions. Absent: none is known. */
  readonly readStored?: () => Promise<DefinedVms["storedOf"]>;
}

interface View {
  readonly readings: NetworkReadings;
  readonly reading: NetworkReading;
  health?: NetworkHealth;
}

export class FabricAccess implements FabricPlane {
  readonly known: KnownNetwork;
  readonly #options: FabricAccessOptions;
  #view: View | undefined;

  constructor(options: FabricAccessOptions) {
    this.#options = options;
    this.known = new KnownNetwork(options.world, options.cluster);
  }

  async readWithHosts(signal: AbortSignal): Promise<FabricAnswer> {
    return this.#viewOf(await this.known.fresh(signal)).reading;
  }

  async current(signal?: AbortSignal): Promise<FabricAnswer> {
    return this.#viewOf(await this.known.current(signal)).reading;
  }

  async reserved(signal?: AbortSignal): Promise<ReservedVlans> {
    const { cluster, readStored } = this.#options;
    // The network must stay visible while the store fails.
    const storedOf = (await readStored?.().catch(() => undefined)) ?? (() => undefined);
    const { readings, reading, health } = this.#viewOf(await this.known.current(signal));
    const defined = { snapshot: cluster.own(), hosts: readings.hosts, running: readings.vms.placed, storedOf };
    return reservedVlans(health?.index ?? indexFabric(reading.fabric), defined);
  }

  async health(): Promise<NetworkHealth> {
    try {
      const view = this.#viewOf(await this.known.current());
      const health = (view.health ??= healthOf(view.reading));
      const ageMs = msSince(this.#options.world.clock, view.readings.readAt);
      if (ageMs < limits.staleMs || health.verdict.state === "bad") return health;
      return { ...health, verdict: notChecked(`the network was last read ${durationText(ageMs)} ago`) };
    } catch (error) {
      const why = messageOf(error);
      return { verdict: notChecked(why), findings: [], gaps: [{ subject: "the network", why }] };
    }
  }

  /** Returns the fabric with the VMs' NICs, or undefined if it would say nothing about the routes of their traffic. */
  async withRoutes(): Promise<Fabric | undefined> {
    const { world } = this.#options;
    const { traffic, settings } = world.knowledge.learned;
    const isLearned = traffic !== undefined || (settings?.sites.length ?? 0) > 0;
    if (!isLearned && !hasTrafficRoutes((await world.fabricDocument()) ?? emptyFabric)) return undefined;
    return (await this.current()).fabric;
  }

  /** Makes the next view use new samples, test results and states of hosts. Reads nothing. */
  outdate(): void {
    this.#view = undefined;
  }

  #viewOf(readings: NetworkReadings): View {
    if (this.#view?.readings === readings) return this.#view;
    const view = { readings, reading: this.#merge(readings) };
    this.#view = view;
    return view;
  }

  #merge({ readAt, document, ...read }: NetworkReadings): NetworkReading {
    const { world, cluster } = this.#options;
    const { knowledge, inventory } = world;
    const snapshot = cluster.own();
    const down = new Map<string, string>(
      snapshot.hosts.flatMap(({ name, reach }) => (reach.kind === "unreachable" ? [[name, reach.why] as const] : [])),
    );
    const placed = read.vms.placed.filter(({ host }) => !down.has(host));
    const hosts = new Map([...read.hosts].filter(([host]) => !down.has(host)));
    const hostOf = (vm: string): string | undefined => {
      const host = read.vms.hosts.get(vm);
      return host === undefined || down.has(host) ? undefined : host;
    };
    const fabric = fabricNow({
      document: document.known ? document.value : undefined,
      inventory,
      reading: { ...read.reading, learned: knowledge.learned, managed: managedReadings(world) },
      hosts,
      vms: placed.map(({ vm }) => vm),
      placements: { ...placementsOf(snapshot), get: hostOf },
    });
    const unread = [
      ...read.vms.silent,
      ...[...hosts].flatMap(([host, { links }]) => (links.known ? [] : [[host, links.why] as const])),
    ];
    // A host in standby runs no VM, and its network is tested when it wakes.
    const asleep = new Set<string>(
      snapshot.hosts.flatMap((host) => (isInStandby(host) || host.standby?.phase === "turning-off" ? [host.name] : [])),
    );
    const awake = (devices: Iterable<readonly [string, string]>) => [...devices].filter(([name]) => !asleep.has(name));
    // A host that does not answer has its own alarm.
    const unexplained = (devices: Iterable<readonly [string, string]>) =>
      awake(devices).filter(([name]) => !down.has(name) && !read.down.has(name));
    const tested = snapshot.hosts.flatMap(({ name }) => (asleep.has(name) ? [] : [name]));
    const { silent } = read.reading;
    const sources = { knowledge, inventory, fabric, readAt, silent, snapshot, hosts: tested, vms: placed };
    const nodes = testedClusters(world).map((one) => ({
      manager: one.name,
      hosts: one.reading.hosts.map(({ name }) => name),
      networks: nodeNetworks(one.reading),
      tests: nodeTests(world, one),
    }));
    return {
      fabric,
      readAt,
      documentProblem: document.known ? undefined : document.why,
      matrix: withNodes(tested.length === 0 ? undefined : networkMatrix(sources), nodes, {
        knowledge,
        snapshot: cluster.snapshot(),
      }),
      silent: new Map(awake([...unread, ...silent, ...down, ...managedGaps(world, fabric)])),
      gaps: new Map([...gapsOf("the network of", unexplained(unread)), ...gapsOf("switch", unexplained(silent))]),
    };
  }

  async read(signal: AbortSignal): Promise<FabricAnswer> {
    const { world, cluster } = this.#options;
    await cluster.observe(signal);
    return await askFabric(untilSilent(world), cluster.snapshot(), signal);
  }

  async observe(
    listenMs: number,
    signal: AbortSignal,
  ): Promise<FabricObservations & { readonly document: Fabric | undefined }> {
    const { world } = this.#options;
    const document = await world.fabricDocument();
    return { ...(await observeFabric(untilSilent(world), listenMs, signal)), document };
  }

  async switches(signal: AbortSignal): Promise<readonly SwitchStatus[]> {
    const devices = this.#options.world.physicalSwitches?.() ?? [];
    return await Promise.all(devices.map(async (device) => await device.status(signal)));
  }

  async changePorts(
    changes: readonly PortChange[],
    actor: string,
    signal: AbortSignal,
  ): Promise<readonly PortChange[]> {
    const { world, log } = this.#options;
    const changed = await changePorts(world, changes, signal);
    this.known.outdate();
    for (const { device, port } of changed) log.info(`${actor} changed the VLANs of port ${port} on ${device}`);
    return changed;
  }
}

const gapsOf = (prefix: string, unread: Iterable<readonly [string, string]>): ReadonlyMap<string, string> =>
  new Map([...unread].map(([device, why]) => [`${prefix} ${device}`, why]));

export async function askFabric(world: InformedWorld, snapshot: Snapshot, signal: AbortSignal): Promise<FabricAnswer> {
  return await answerOf(world, { reading: await readFabric(world, signal), placements: placementsOf(snapshot) });
}

/**
 * Returns the fabric with exactly this reading of a manager, even if a newer one arrives meanwhile.
 * @param freshAt hosts whose physical switches are read again first.
 */
export async function askManagedFabric(
  world: InformedWorld,
  snapshot: Snapshot,
  { reading, freshAt = [] }: { readonly reading: ManagerReading; readonly freshAt?: readonly string[] },
  signal: AbortSignal,
): Promise<FabricAnswer> {
  const read = await readFabric(world, signal, { freshAt });
  const others = (read.managed ?? []).filter(({ hosts }) => hosts[0]?.name !== reading.hosts[0]?.name);
  const managed = [...others, reading];
  return await answerOf(world, { reading: { ...read, managed }, placements: placementsOf(snapshot) });
}

/** Returns the managers that are silent, and the NICs that are neither in the fabric nor in the matrix. */
function managedGaps(world: InformedWorld, fabric: Fabric): readonly (readonly [string, string])[] {
  return (world.managedClusters?.() ?? []).flatMap(({ added, reading, silence, logins }) => {
    const inMatrix = new Set(
      logins &&
        reading?.vms.flatMap((vm) =>
          vm.nics.flatMap((nic) => (isTestable(reading, nic) ? [`${vm.name}/${nic.name}`] : [])),
        ),
    );
    const all = reading === undefined ? [] : withManagedCluster(fabric, reading).unknownNics;
    const nics = all.filter(({ name }) => !inMatrix.has(name));
    const reasons = [...Map.groupBy(nics, ({ why }) => why)].map(([why, alike]) => {
      const more = alike.length === 1 ? "" : ` and ${countText(alike.length - 1, "more NIC")}`;
      return [`${alike[0]?.name ?? ""}${more}`, why] as const;
    });
    return silence === undefined ? reasons : [[added.name, silence.why] as const, ...reasons];
  });
}

async function answerOf(
  world: InformedWorld,
  parts: Omit<FabricParts, "document" | "inventory">,
): Promise<FabricAnswer> {
  let document: Fabric | undefined;
  let documentProblem: string | undefined;
  try {
    document = await world.fabricDocument();
  } catch (error) {
    documentProblem = messageOf(error);
  }
  const fabric = fabricNow({ document, inventory: world.inventory, ...parts });
  return { fabric, silent: parts.reading.silent, documentProblem };
}

export async function changePorts(
  world: World,
  changes: readonly PortChange[],
  signal: AbortSignal,
): Promise<readonly PortChange[]> {
  const steps = changes.map((change) => ({ change, device: switchOf(world, change.device) }));
  const made: typeof steps = [];
  try {
    for (const step of steps) {
      await step.device.setPortVlans(step.change.port, step.change.before, step.change.after, signal);
      made.push(step);
      await demandTaken(step.device, step.change, signal);
    }
  } catch (error) {
    await takeBack(world, made, error);
    throw error;
  }
  return changes;
}

function switchOf(world: World, name: string): VirtualSwitch {
  const device = world.virtualSwitches().find((candidate) => candidate.name === name);
  if (device !== undefined) return device;
  throw new TrunklineError(
    "fabric.unknown",
    `${name} is not an Open vSwitch of the inventory, so Trunkline cannot change it`,
    {
      hint: "Enter the printed commands on the device.",
      details: { device: name },
    },
  );
}

async function demandTaken(device: VirtualSwitch, { port, after }: PortChange, signal: AbortSignal): Promise<void> {
  const ports = (await device.readBridges(signal)).flatMap((bridge) => bridge.ports);
  const read = ports.find((candidate) => candidate.name === port);
  if (read !== undefined && isSamePortVlans(read.vlans, after)) return;
  throw new TrunklineError("fabric.not-applied", `${device.name} did not apply the change to port ${port}`, {
    details: { device: device.name, port },
  });
}

/** Undoes changes. Has its own timeouts, because the request may have been aborted. */
async function takeBack(
  world: World,
  made: readonly { readonly change: PortChange; readonly device: VirtualSwitch }[],
  cause: unknown,
): Promise<void> {
  const left: string[] = [];
  for (const { change, device } of made.toReversed())
    try {
      const deadline = world.clock.deadline(sharedLimits.questionMs);
      await device.setPortVlans(change.port, change.after, change.before, deadline);
    } catch (error) {
      left.push(`${device.name}/${change.port}: ${messageOf(error)}`);
    }
  if (left.length === 0) return;
  throw new TrunklineError("fabric.not-applied", `${messageOf(cause)}; could not roll back: ${left.join("; ")}`, {
    cause,
    details: { left },
  });
}
