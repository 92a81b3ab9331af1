/**
 * Provides the alarms about managers and their clusters. It notes each change of a VM's host, whoever caused it, and
 * checks the change until it has proven harmless.
 */
import { commandLine, managerProductNames, messageOf } from "@trunkline/model";
import type { Alarm, ManagedVm, ManagerReading, Snapshot, VmId, Timeline } from "@trunkline/model";
import { timelineOf } from "@trunkline/ports";
import type { ManagedCluster } from "@trunkline/ports";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { askManagedFabric } from "../network/fabric-view.ts";
import { networkAlarms } from "./network-alarms.ts";
import type { Relocation } from "./network-alarms.ts";
import { nodeTests, testedCluster } from "../knowledge/tested-clusters.ts";

const limits = {
  /** Time for which a change with unknown checks is checked again, because a switch may not have been read yet. */
  unknownMs: 300_000,
  /** Time for which a VM may have the lock of a migration without a running task. */
  lockMs: 60_000,
} as const;

interface History {
  /** Each VM as it was on the last host on which it had no alarm. */
  readonly homes: Map<VmId, ManagedVm>;
  readonly relocations: Map<VmId, Relocation>;
  readonly lockedSince: Map<VmId, string>;
}

export class ManagedAlarms {
  readonly #world: InformedWorld;
  readonly #snapshot: () => Snapshot;
  /** By the manager's name, so that a new login ends no alarm. */
  readonly #histories = new Map<string, History>();
  readonly #results = new WeakMap<ManagerReading, { readonly tested: unknown; readonly alarms: readonly Alarm[] }>();

  constructor(world: InformedWorld, snapshot: () => Snapshot) {
    this.#world = world;
    this.#snapshot = snapshot;
  }

  /** Called after each reading. */
  note({ added, reading }: ManagedCluster): void {
    if (reading === undefined) return;
    const before = this.#histories.get(added.name);
    const history: History = { homes: new Map(), relocations: new Map(), lockedSince: new Map() };
    const hosts = new Set(reading.hosts.map(({ name }) => name));
    const migrating = new Set(reading.migrations.map(({ vm }) => vm));
    for (const vm of reading.vms) {
      const { id, host, power, lock } = vm;
      const known = before?.homes.get(id);
      const home =
        known !== undefined && known.host !== host && hosts.has(known.host) && power !== "shutoff" ? known : vm;
      history.homes.set(id, home);
      if (home !== vm)
        history.relocations.set(
          id,
          before?.relocations.get(id) ?? { from: home.host, nics: home.nics, since: reading.readAt },
        );
      if (lock === "migrate" && vm.isContainer !== true && !migrating.has(id))
        history.lockedSince.set(id, before?.lockedSince.get(id) ?? reading.readAt);
    }
    this.#histories.set(added.name, history);
  }

  async list(signal: AbortSignal): Promise<readonly Alarm[]> {
    const clusters = this.#world.managedClusters?.() ?? [];
    const alarms = await Promise.all(clusters.map(async (cluster) => await this.#ofReading(cluster, signal)));
    return [...clusters.flatMap(silentManager), ...clusters.flatMap(failedLogins), ...alarms.flat()];
  }

  /**
   * The network is checked once for each reading and each packet test. The alarms of an old reading stay, because nothing
   * has ended them.
   */
  async #ofReading(cluster: ManagedCluster, signal: AbortSignal): Promise<readonly Alarm[]> {
    const { added, reading } = cluster;
    const nodes = testedCluster(cluster);
    const tested = nodes && this.#world.knowledge.testedPlaces;
    const history = this.#histories.get(added.name);
    if (reading === undefined || history === undefined) return [];
    const known = this.#results.get(reading);
    if (known !== undefined && known.tested === tested) return known.alarms;
    try {
      const { fabric } = await askManagedFabric(this.#world, this.#snapshot(), { reading }, signal);
      const { alarms, harmless } = networkAlarms(
        fabric,
        reading,
        history.relocations,
        nodes && nodeTests(this.#world, nodes),
      );
      const newest = this.#histories.get(added.name);
      for (const vm of harmless.size === 0 ? [] : reading.vms) {
        const { id } = vm;
        const ageMs = timelineOf(this.#world.clock).msBetween(
          history.relocations.get(id)?.since ?? reading.readAt,
          reading.readAt,
        );
        if (newest !== history || !harmless.has(id) || (harmless.get(id) === false && ageMs < limits.unknownMs))
          continue;
        history.homes.set(id, vm);
        history.relocations.delete(id);
      }
      const all = [...alarms, ...leftLocks(reading, history, timelineOf(this.#world.clock))];
      this.#results.set(reading, { tested, alarms: all });
      return all;
    } catch (error) {
      const title = `could not check the network of ${added.name}`;
      const about = { title, why: messageOf(error), since: null };
      return [{ id: `not-known:manager ${added.name}`, kind: "not-known", severity: "warning", ...about }];
    }
  }
}

function silentManager({ added, reading, silence }: ManagedCluster): readonly Alarm[] {
  if (silence === undefined) return [];
  const age = reading === undefined ? "has not been read" : `was last read at ${reading.readAt}`;
  return [
    {
      id: `manager-silent:${added.name}`,
      kind: "manager-silent",
      severity: "warning",
      title: `${managerProductNames[added.access.product]} ${added.name} cannot be read, so its data is old`,
      why: `${silence.why}; the cluster ${age}, and its hosts may be working normally`,
      since: silence.since,
    },
  ];
}

function failedLogins({ added, logins }: ManagedCluster): readonly Alarm[] {
  return added.hosts.flatMap((host): readonly Alarm[] => {
    const { state, why, fix } = logins?.statusOf(host) ?? {};
    if (state !== "failed") return [];
    const about = { title: `could not log in to ${host}, so no packets are tested there`, since: null, host };
    return [
      {
        id: `not-known:login ${host}`,
        kind: "not-known",
        severity: "warning",
        why: [why, fix].filter(Boolean).join(". "),
        ...about,
      },
    ];
  });
}

function leftLocks({ vms, readAt }: ManagerReading, { lockedSince }: History, timeline: Timeline): readonly Alarm[] {
  return vms.flatMap(({ id, key, name, host }): readonly Alarm[] => {
    const since = lockedSince.get(id);
    if (since === undefined || timeline.msBetween(since, readAt) < limits.lockMs) return [];
    const title = `${name} is locked for a migration, but no migration is running`;
    const why = `Trunkline never unlocks a VM. Check that only ${host} runs the VM, then enter there: ${commandLine`qm unlock ${key}`}`;
    return [{ id: `vm-locked:${id}`, kind: "vm-locked", severity: "warning", title, why, since, vm: id, host }];
  });
}
