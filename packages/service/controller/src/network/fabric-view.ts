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
import { emptyFabric, isSamePortVlans, withManagedCluster } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { countText, grouped, isInStandby, messageOf, TrunklineError } from "@trunkline/model";
import type { Snapshot, SwitchStatus, ManagerReading } from "@trunkline/model";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { controllerLimits } from "../limits.ts";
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
import { networkMatrix } from "./network-matrix.ts";
import { observeFabric } from "./observe-fabric.ts";
import { readFabric } from "./read-fabric.ts";
import { readLinuxHosts } from "./read-hosts.ts";
import { VmDescriptions } from "./vm-descriptions.ts";
import { sharedLimits } from "@trunkline/ports";

const limits = {
  /** Maximum age of the reading on which alarms are based. */
  healthMs: 30_000,
  /** Interval at which the hosts of a larger cluster are read while traffic is measured. */
  wholeMs: 600_000,
} as const;

export interface FabricAccessOptions {
  readonly world: InformedWorld;
  readonly cluster: Pick<ClusterPlane, "snapshot"> & { own(): Snapshot; observe(signal: AbortSignal): Promise<void> };
  readonly log: ServiceLog;
}

interface RecentReading {
  readonly atMs: number;
  readonly reading: Promise<NetworkReading>;
  health?: Promise<NetworkHealth>;
}

export class FabricAccess implements FabricPlane {
  readonly #options: FabricAccessOptions;

  readonly descriptions: VmDescriptions;
  #recent: RecentReading | undefined;
  #whole: { readonly atMs: number; readonly fabric: Fabric } | undefined;

  constructor(options: FabricAccessOptions) {
    this.#options = options;
    this.descriptions = new VmDescriptions(options.world);
  }

  async readWithHosts(signal: AbortSignal): Promise<FabricAnswer> {
    const atMs = this.#options.world.clock.nowMs();
    const reading = await this.#readAll(true, signal);
    // Alarms then report what the user has just seen. An aborted reading lists devices as unread for no reason.
    if (!signal.aborted && atMs >= (this.#recent?.atMs ?? atMs))
      this.#recent = { atMs, reading: Promise.resolve(reading) };
    return reading;
  }

  async health(): Promise<NetworkHealth> {
    const recent = this.#readRecently();
    return await (recent.health ??= healthOf(recent.reading));
  }

  /** Returns a recent fabric with the VMs' NICs, or undefined if it would say nothing about the routes of their traffic. */
  async withRoutes(): Promise<Fabric | undefined> {
    const { world } = this.#options;
    const { traffic, settings } = world.knowledge.learned;
    const isLearned = traffic !== undefined || (settings?.sites.length ?? 0) > 0;
    if (!isLearned && !hasTrafficRoutes((await world.fabricDocument()) ?? emptyFabric)) return undefined;
    return (await this.#readRecently().reading).fabric;
  }

  /** Returns a fabric with the VMs' NICs. In a large cluster, it may be some minutes old. */
  async withVms(): Promise<Fabric> {
    const { clock, inventory } = this.#options.world;
    if (inventory.hosts.length <= controllerLimits.watchedHosts) return (await this.#readRecently().reading).fabric;
    if (this.#whole === undefined || clock.nowMs() - this.#whole.atMs >= limits.wholeMs) {
      const { fabric } = await this.#readAll(false, clock.deadline(limits.wholeMs));
      this.#whole = { atMs: clock.nowMs(), fabric };
    }
    return this.#whole.fabric;
  }

  /** Makes the next question read the network again, because new samples or test results have arrived. */
  outdate(): void {
    if (this.#options.world.inventory.hosts.length <= controllerLimits.watchedHosts) this.#recent = undefined;
  }

  #readRecently(): RecentReading {
    const { clock, inventory } = this.#options.world;
    const atMs = clock.nowMs();
    if (this.#recent === undefined || atMs - this.#recent.atMs >= limits.healthMs) {
      const deadline = clock.deadline(sharedLimits.questionMs);
      const isLarge = inventory.hosts.length > controllerLimits.watchedHosts;
      this.#recent = { atMs, reading: isLarge ? this.#readSwitches(deadline) : this.#readAll(false, deadline) };
    }
    return this.#recent;
  }

  async #readSwitches(signal: AbortSignal): Promise<NetworkReading> {
    const answer = await this.read(signal);
    return { ...answer, gaps: gapsOf("switch", answer.silent), isPartial: true };
  }

  /** @param isFresh false uses the last regular reading of physical switches, and reads few known VMs again. */
  async #readAll(isFresh: boolean, signal: AbortSignal): Promise<NetworkReading> {
    const { world, cluster } = this.#options;
    await cluster.observe(signal);
    const snapshot = cluster.own();
    const up = snapshot.hosts.filter(({ reach }) => reach.kind !== "unreachable").map(({ name }) => name);
    const readAt = world.clock.timestamp();
    const reading = readFabric(world, signal, { freshAt: isFresh ? "all" : [] });
    const [hosts, { vms, placed, hosts: places, silent }] = await Promise.all([
      readLinuxHosts(world, up, reading, signal),
      this.descriptions.read(snapshot, signal, isFresh ? "many" : "few"),
      reading,
    ]);
    const unread = [...hosts].flatMap(([host, { links }]) => (links.known ? [] : [[host, links.why] as const]));
    const down = snapshot.hosts.flatMap(({ name, reach }) =>
      reach.kind === "unreachable" ? [[name, reach.why] as const] : [],
    );
    const placements = { ...placementsOf(snapshot), get: (vm: string) => places.get(vm) };
    const answer = await answerOf(world, { reading: await reading, hosts, vms, placements });
    // A host in standby runs no VM, and its network is tested when it wakes.
    const asleep = new Set<string>(
      cluster
        .own()
        .hosts.flatMap((host) => (isInStandby(host) || host.standby?.phase === "turning-off" ? [host.name] : [])),
    );
    const awake = (devices: Iterable<readonly [string, string]>) => [...devices].filter(([name]) => !asleep.has(name));
    const tested = snapshot.hosts.flatMap(({ name }) => (asleep.has(name) ? [] : [name]));
    const { knowledge } = world;
    // Judging the ports for each network on each host would block the controller of a large cluster for minutes.
    const hasOnlyPackets = world.inventory.hosts.length > controllerLimits.watchedHosts;
    return {
      ...answer,
      matrix:
        tested.length === 0 || (hasOnlyPackets && knowledge.hostChecks.size === 0)
          ? undefined
          : networkMatrix({
              knowledge,
              inventory: world.inventory,
              fabric: hasOnlyPackets ? emptyFabric : answer.fabric,
              readAt,
              silent: answer.silent,
              snapshot,
              hosts: tested,
              vms: placed,
            }),
      silent: new Map(awake([...down, ...silent, ...unread, ...answer.silent, ...managedGaps(world, answer.fabric)])),
      gaps: new Map([
        ...gapsOf("the network of", awake([...silent, ...unread])),
        ...gapsOf("switch", awake(answer.silent)),
      ]),
    };
  }

  async read(signal: AbortSignal): Promise<FabricAnswer> {
    const { world, cluster } = this.#options;
    await cluster.observe(signal);
    return await askFabric(world, cluster.snapshot(), signal);
  }

  async observe(
    listenMs: number,
    signal: AbortSignal,
  ): Promise<FabricObservations & { readonly document: Fabric | undefined }> {
    const { world } = this.#options;
    const document = await world.fabricDocument();
    return { ...(await observeFabric(world, listenMs, signal)), document };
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
    this.#recent = undefined;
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

/** Returns the managers that are silent, and the NICs that are missing in the fabric because their VLAN is unknown. */
function managedGaps(world: InformedWorld, fabric: Fabric): readonly (readonly [string, string])[] {
  return (world.managedClusters?.() ?? []).flatMap(({ added, reading, silence }) => {
    const nics = reading === undefined ? [] : withManagedCluster(fabric, reading).unknownNics;
    const reasons = [...grouped(nics, ({ why }) => why)].map(([why, alike]) => {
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
