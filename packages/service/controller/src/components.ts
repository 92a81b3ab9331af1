/**
 * All background work of a controller: every loop and queue that it starts and stops, in one list. `trunkline serve`,
 * single commands, the crash runs and the tests all start from this list.
 */
import type { AlarmWatch } from "./alarms/alarm-watch.ts";
import type { BalanceLoop } from "./balance/balance-loop.ts";
import type { Component } from "./concurrency/component.ts";
import type { DiskMoveQueue } from "./disks/disk-move-queue.ts";
import type { StorageController } from "./disks/storage-controller.ts";
import type { Failover } from "./failover/failover.ts";
import type { ClusterView } from "./hosts/cluster-view.ts";
import type { Collector } from "./hosts/collector.ts";
import { attachHosts, inTime } from "./hosts/first-survey.ts";
import { recordLoads, storeOpenSlot } from "./hosts/record-loads.ts";
import type { LoadRecord } from "./hosts/load-record.ts";
import type { HostController } from "./hosts/host-controller.ts";
import type { ManagedClusters } from "./managers/managed-clusters.ts";
import type { CutOffHosts } from "./maintenance/cut-off-hosts.ts";
import type { MaintenanceController } from "./maintenance/maintenance-controller.ts";
import type { BatchController } from "./moves/batch-controller.ts";
import type { CutOffVms } from "./moves/cut-off-vms.ts";
import type { MoveQueue } from "./moves/move-queue.ts";
import type { RateLimiter } from "./moves/copy/rate-limiter.ts";
import type { NetworkLoop } from "./network/network-loop.ts";
import type { PowerLoop } from "./power/power-loop.ts";
import type { ReadinessLoop } from "./readiness/readiness-loop.ts";
import type { CpuEnforcer } from "./rules/cpu-enforcer.ts";
import type { ServiceOptions } from "./service-options.ts";
import type { ClusterEventWriter } from "./state/cluster-event-writer.ts";
import type { CurrentIntents } from "./state/current-intents.ts";
import type { ParentTasks } from "./tasks/parent-tasks.ts";
import { applyRetention } from "./tasks/retention.ts";
import type { Tasks } from "./tasks/tasks.ts";
import type { UpdateController } from "./updates/update-controller.ts";
import type { BulkTasks } from "./vms/bulk-tasks.ts";
import type { PlacementTracker } from "./vms/placement-tracker.ts";
import type { PlacementFacts } from "./hosts/placement-facts.ts";
import type { TrafficLoop } from "./traffic/traffic-loop.ts";
import type { VmDefinitions } from "./vms/vm-definitions.ts";
import type { VmInspector } from "./vms/vm-inspector.ts";
import type { Problems } from "./alarms/problems.ts";
import type { FabricAccess } from "./network/fabric-view.ts";
import type { Drills } from "./drill/drills.ts";
import type { HostMarks } from "./hosts/host-marks.ts";

export interface Parts {
  readonly eventWriter: ClusterEventWriter;
  readonly intents: CurrentIntents;
  readonly collector: Collector;
  readonly hosts: HostController;
  readonly managed: ManagedClusters;
  readonly cluster: ClusterView;
  readonly facts: PlacementFacts;
  readonly network: NetworkLoop;
  readonly readiness: ReadinessLoop;
  readonly traffic: TrafficLoop;
  /** Aborts all questions to hosts that are still open. */
  readonly questions: AbortController;
  readonly rates: RateLimiter;
  readonly tasks: Tasks;
  readonly parentTasks: ParentTasks;
  readonly placements: PlacementTracker;
  readonly diskQueue: DiskMoveQueue;
  readonly queue: MoveQueue;
  readonly marks: HostMarks;
  readonly failover: Failover;
  readonly maintenance: MaintenanceController;
  readonly batches: BatchController;
  readonly bulk: BulkTasks;
  readonly balance: BalanceLoop;
  readonly cutOff: CutOffHosts;
  readonly cutOffVms: CutOffVms;
  readonly power: PowerLoop;
  readonly updates: UpdateController;
  readonly definitions: VmDefinitions;
  readonly inspector: VmInspector;
  readonly storage: StorageController;
  readonly enforcer: CpuEnforcer;
  readonly loads: LoadRecord;
  readonly alarms: AlarmWatch;
  readonly problems: Problems;
  readonly drills: Drills;
  readonly fabric: FabricAccess;
}

/** Components start in this order, and stop in the reverse order. */
export function componentsOf(parts: Parts, options: ServiceOptions): readonly Component[] {
  const { eventWriter, intents, collector, cluster, network, questions, rates, tasks, parentTasks, placements } = parts;
  const { diskQueue, queue, failover, maintenance, batches, bulk, balance, cutOff, power, updates } = parts;
  const { managed, storage, loads, alarms, enforcer, definitions, inspector } = parts;
  const { world, store, log, as } = options;
  return [
    { name: "event log", stop: async () => await eventWriter.end() },
    {
      name: "stored records",
      startsIn: "reader",
      start: async () => {
        await attachHosts(world, await store.intents.hosts());
        await intents.load();
        managed.load();
        await updates.load();
        await power.load();
      },
    },
    {
      name: "last readings of the network",
      startsIn: "reader",
      start: async () => await network.readings.load(),
      stop: async () => await network.readings.save(),
    },
    { name: "boots of hosts", startsIn: "service", start: async () => await failover.load() },
    { name: "tasks and their cancellations", startsIn: "command", start: async () => await tasks.load() },
    {
      name: "observation of hosts",
      // A controller that follows the leader only reads the store, but keeps observing.
      startsIn: as === "service" ? "reader" : "service",
      start: () => collector.start(),
      stop: async () => await collector.stop(),
    },
    {
      name: "open questions to hosts, switches and managers",
      stop: async () => {
        questions.abort();
        await network.stop();
        await managed.stop();
      },
    },
    // Stops after all work that needs the marks, but while the hosts are still connected.
    { name: "marks on the hosts", stop: async () => await parts.marks.stop() },
    { name: "rate limits of migrations", stop: () => rates.close() },
    {
      name: "history of placements",
      startsIn: "command",
      start: async () => {
        if (as === "service") await placements.load();
        placements.listen();
      },
    },
    {
      name: "queues of migrations and disk moves",
      startsIn: "command",
      start: async () => {
        await queue.load(as);
        await diskQueue.load(as);
      },
      stop: async (timeout) => {
        await queue.drain(timeout);
        await queue.stop();
        await diskQueue.stop();
      },
    },
    {
      name: "first survey and failover",
      startsIn: "command",
      start: async () => await surveyOnce(parts, options),
      stop: async () => await failover.stop(),
    },
    {
      name: "evacuations",
      startsIn: "command",
      start: async () => await maintenance.load(),
      stop: async () => await maintenance.stop(),
    },
    {
      name: "batches",
      startsIn: "command",
      start: async () => await batches.load(),
      stop: async () => await batches.stop(),
    },
    {
      name: "drains and balances of storage",
      startsIn: "command",
      start: async () => await parentTasks.load(),
      stop: async () => await parentTasks.stop(),
    },
    {
      name: "bulk tasks",
      startsIn: "command",
      start: async () => await bulk.load(),
      stop: async () => await bulk.stop(),
    },
    {
      name: "tests of VMs that a migration has cut off",
      startsIn: "service",
      start: async (stopped) => await parts.cutOffVms.start(stopped),
    },
    {
      name: "admission of requests and queued migrations",
      startsIn: "command",
      start: () => {
        queue.open();
        cluster.open();
      },
    },
    { name: "drill", stop: async () => await parts.drills.stop() },
    {
      name: "observation of the network",
      startsIn: "service",
      start: () => {
        network.start(() => cluster.own());
        parts.fabric.known.poll();
      },
    },
    {
      name: "sampling of traffic",
      startsIn: "service",
      start: (stopped) => parts.traffic.start(stopped),
      stop: () => parts.traffic.store(),
    },
    {
      name: "tests of hosts and networks",
      startsIn: "service",
      start: (stopped) => void parts.readiness.watch(stopped),
    },
    { name: "observation of managers", startsIn: "service", start: () => void managed.watch(questions.signal) },
    {
      name: "caches of hosts and routes of traffic",
      startsIn: "service",
      start: (stopped) => void parts.facts.watch(stopped),
    },
    { name: "stuck evacuations", startsIn: "service", start: (stopped) => void maintenance.watchStuck(stopped) },
    {
      name: "load balancing",
      startsIn: "service",
      start: () => balance.start(),
      stop: async () => await balance.stop(),
    },
    {
      name: "evacuation of hosts without a VM network",
      startsIn: "service",
      start: () => cutOff.start(),
      stop: async () => await cutOff.stop(),
    },
    {
      name: "standby and power management",
      startsIn: "service",
      start: () => power.start(),
      stop: async () => await power.stop(),
    },
    {
      name: "host updates",
      startsIn: "service",
      start: () => updates.start(),
      stop: async () => await updates.stopSteps(),
    },
    { name: "backup of VM definitions", startsIn: "service", start: (stopped) => definitions.keepDefinitions(stopped) },
    {
      name: "addresses and start times of guests",
      startsIn: "service",
      start: (stopped) => {
        inspector.watchAddresses(stopped);
        void placements.watch(stopped);
      },
    },
    { name: "CPU shares and limits of pools", startsIn: "service", start: (stopped) => enforcer.watch(stopped) },
    { name: "storage watch and automation", startsIn: "service", start: (stopped) => storage.watch(stopped) },
    {
      name: "load history",
      startsIn: "service",
      start: (stopped) => void recordLoads({ clock: world.clock, history: store.loads, cluster, loads, log }, stopped),
      stop: async () => await storeOpenSlot({ clock: world.clock, history: store.loads, loads }),
    },
    {
      name: "problems and alarms",
      startsIn: "service",
      start: () => {
        if (options.alarms === undefined) return;
        alarms.start(options.alarms);
        parts.problems.start();
      },
      stop: async () => void (await Promise.all([parts.problems.stop(), alarms.stop()])),
    },
    {
      name: "retention of finished tasks and of the audit log",
      startsIn: "service",
      start: (stopped) => void applyRetention({ clock: world.clock, store, log, settings: options.retention }, stopped),
    },
  ];
}

/** Settles interrupted migrations and reads every host once. VMs of unsettled migrations remain blocked. */
async function surveyOnce(
  { queue, diskQueue, hosts, managed, network, marks, failover, questions: { signal } }: Parts,
  { world: { clock }, as, takesOver, collector }: ServiceOptions,
): Promise<void> {
  const isSettled = queue.settleAllInterrupted();
  if (collector !== undefined) await inTime(isSettled, clock);
  const surveyed = hosts.refresh(signal);
  const managersRead = as === "service" ? managed.first(signal) : managed.refresh("all", signal);
  const marked = as === "service" ? marks.startAfter(surveyed) : surveyed;
  // Failover starts early, because some interrupted migrations can be settled only after a host is confirmed off.
  if (as === "service") failover.startAfter(surveyed);
  await Promise.all([
    takesOver === true ? inTime(marked, clock) : marked,
    managersRead.then(async () => await network.first()),
  ]);
  if (as === "command") await Promise.all([isSettled, diskQueue.settled()]);
}
