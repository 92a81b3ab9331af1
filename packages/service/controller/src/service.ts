/**
 * Wires the components of a controller together. `World` provides hosts, switches and the clock, real or simulated.
 * `Store` is the database. `components.ts` starts and stops them.
 *
 * A `service` settles interrupted migrations, continues the queue and runs the automation. A `command` only settles
 * interrupted migrations and runs one request.
 */
import { setMaxListeners } from "node:events";
import { isDrillVm } from "@trunkline/model";
import type { ClusterEvent, HostName, Snapshot } from "@trunkline/model";
import { clusterOfHost, controllerClock, momentOf, timelineOf } from "@trunkline/ports";
import type { HypervisorEvent, World } from "@trunkline/ports";
import { isOffByOrder } from "@trunkline/scheduler";
import { withKnowledge } from "./knowledge/knowledge.ts";
import type { MoveContext } from "./moves/judged-move.ts";
import { moveBack } from "./moves/move-back.ts";
import type { Verdicts } from "./moves/planned-verdict.ts";
import type { VmPlane } from "./plane/vm-plane.ts";
import { ReadinessLoop } from "./readiness/readiness-loop.ts";
import { AutomationSwitch } from "./state/automation.ts";
import { BalanceLoop } from "./balance/balance-loop.ts";
import { ClusterEventWriter } from "./state/cluster-event-writer.ts";
import { ClusterView } from "./hosts/cluster-view.ts";
import { Signal } from "./concurrency/signal.ts";
import type { ControlPlane } from "./plane/control-plane.ts";
import { CurrentIntents } from "./state/current-intents.ts";
import {
  manualBalance,
  manualPower,
  manualStorage,
  manualUpdates,
  noSampling,
  noThresholds,
  restartsNothing,
} from "./default-settings.ts";
import { DirtyRateWatch } from "./facts/dirty-rate-watch.ts";
import { PacketTests } from "./facts/network/packet-tests.ts";
import { DiskMoveQueue } from "./disks/disk-move-queue.ts";
import { DiskMoveRequests } from "./disks/disk-move-requests.ts";
import { StoredVms } from "./state/stored-vms.ts";
import { Failover } from "./failover/failover.ts";
import { settlingWorld } from "./failover/settling-world.ts";
import { withFailover, withOrder } from "./hosts/cluster-changes.ts";
import { Collector } from "./hosts/collector.ts";
import { CutOffHosts } from "./maintenance/cut-off-hosts.ts";
import { HostController } from "./hosts/host-controller.ts";
import { sshRequests, switchRequests } from "./host-requests/device-logins.ts";
import { PowerControlRequests } from "./host-requests/power-control-requests.ts";
import { HostPlans } from "./host-requests/host-plans.ts";
import { HostRequests } from "./host-requests/host-requests.ts";
import { MaintenanceController } from "./maintenance/maintenance-controller.ts";
import { PowerLoop } from "./power/power-loop.ts";
import { QuarantineController } from "./maintenance/quarantine-controller.ts";
import { VmReturns } from "./maintenance/vm-returns.ts";
import { controllerLimits } from "./limits.ts";
import { BatchController } from "./moves/batch-controller.ts";
import { CutOffVms } from "./moves/cut-off-vms.ts";
import { MoveEvents } from "./state/move-events.ts";
import { MoveQueue } from "./moves/move-queue.ts";
import { MoveRequests } from "./moves/move-requests.ts";
import { startVerdicts } from "./moves/planned-verdict.ts";
import { RateLimiter } from "./moves/copy/rate-limiter.ts";
import { RunningBatches } from "./state/running-batches.ts";
import { UnfinishedMoves } from "./state/unfinished-moves.ts";
import { FabricAccess } from "./network/fabric-view.ts";
import { NetworkLoop } from "./network/network-loop.ts";
import { StorageController } from "./disks/storage-controller.ts";
import { CpuEnforcer } from "./rules/cpu-enforcer.ts";
import { PoolController } from "./rules/pool-controller.ts";
import { RuleController } from "./rules/rule-controller.ts";
import type { ServiceOptions } from "./service-options.ts";
import { UpdateController } from "./updates/update-controller.ts";
import { BulkTasks } from "./vms/bulk-tasks.ts";
import { PlacementTracker } from "./vms/placement-tracker.ts";
import { SecondDefinitions } from "./definitions/second-definitions.ts";
import { ManagedAlarms } from "./managers/managed-alarms.ts";
import { ManagedClusters } from "./managers/managed-clusters.ts";
import { ManagerRequests } from "./managers/manager-requests.ts";
import { componentsOf } from "./components.ts";
import { Lifecycle } from "./concurrency/component.ts";
import { LoadRecord } from "./hosts/load-record.ts";
import { TaskLog } from "./state/task-log.ts";
import { taskKinds } from "./task-kinds.ts";
import { ParentTasks } from "./tasks/parent-tasks.ts";
import { Tasks } from "./tasks/tasks.ts";
import type { Parts } from "./components.ts";
import type { ProcessRole } from "./concurrency/component.ts";
import { AlarmList } from "./alarms/alarm-list.ts";
import { AlarmWatch } from "./alarms/alarm-watch.ts";
import { Slowdowns } from "./alarms/slowdowns.ts";
import { StoreErrors } from "./alarms/store-errors.ts";
import { Problems } from "./alarms/problems.ts";
import { untilSilent } from "./knowledge/silent-hosts.ts";
import { keepViews } from "./keep-views.ts";
import { ObservedMoves } from "./moves/managed/observed-moves.ts";
import { PlacementFacts } from "./hosts/placement-facts.ts";
import type { WakeFor } from "./state/wake-for.ts";
import { EffectWatch } from "./traffic/effect-watch.ts";
import { TrafficLoop } from "./traffic/traffic-loop.ts";
import { StartPlanner } from "./vms/start-planner.ts";
import { VmDefinitions } from "./vms/vm-definitions.ts";
import { VmInspector } from "./vms/vm-inspector.ts";
import { VmPower } from "./vms/vm-power.ts";
import { livePolicy } from "./moves/judged-move.ts";
import { Drills } from "./drill/drills.ts";
import { withoutDrill } from "./drill/without-drill.ts";
import { HostMarks } from "./hosts/host-marks.ts";
import { isOwnVm } from "./hosts/own-vm.ts";
import { canSleepAndWake } from "./power/power-plan.ts";
import { Activities } from "./state/activities.ts";

export class Service implements ControlPlane {
  readonly activities: Activities;
  readonly collector: Collector;
  readonly cluster: ClusterView;
  readonly hosts: HostRequests;
  readonly hostPlans: HostPlans;
  readonly vms: VmPlane;
  readonly moves: MoveRequests;
  readonly diskMoves: DiskMoveRequests;
  readonly moveEvents: MoveEvents;
  readonly batches: BatchController;
  readonly bulk: BulkTasks;
  readonly balance: BalanceLoop;
  readonly rules: RuleController;
  readonly pools: PoolController;
  readonly power: PowerLoop;
  readonly failover: Failover;
  readonly updates: UpdateController;
  readonly fabric: FabricAccess;
  readonly network: Pick<NetworkLoop, "readAgain" | "migrations">;
  readonly readiness: ReadinessLoop;
  readonly traffic: TrafficLoop;
  readonly storage: StorageController;
  readonly automation: AutomationSwitch;
  readonly managers: ManagerRequests;
  readonly ssh: ControlPlane["ssh"];
  readonly switches: ControlPlane["switches"];
  readonly powerControls: PowerControlRequests;
  readonly tasks: Tasks;
  readonly alarms: AlarmWatch;
  readonly slowdowns: Slowdowns;
  readonly problems: Problems;
  readonly drills: Drills;
  readonly storeErrors: StoreErrors;
  readonly loads: LoadRecord;
  readonly #parts: Parts;
  readonly #role: ProcessRole;
  readonly #lifecycle: Lifecycle;
  readonly #quarantine: QuarantineController;

  constructor(given: ServiceOptions) {
    const { machine = "this machine" } = given;
    const clock = controllerClock(given.world.clock);
    this.storeErrors = new StoreErrors(clock, machine);
    const options = {
      ...given,
      world: Object.create(given.world, { clock: { value: clock } }) as World,
      store: this.storeErrors.watched(given.store),
    };
    const { store, log } = options;
    const managed = new ManagedClusters({
      world: withKnowledge(options.world, options.network),
      log,
      stateOf: (host) => intents.stateOf(host),
      onEvents: (events) => void eventWriter.add(events),
    });
    const { world } = managed;
    const questions = new AbortController();
    const stopSignal = questions.signal;
    const outlivesProcess = options.as === "service";
    setMaxListeners(controllerLimits.concurrentQuestions, stopSignal);

    const moveEvents = new MoveEvents(store.events, log);
    const taskLog = new TaskLog({ store: store.tasks, clock, log });
    const parentTasks = new ParentTasks({ store: store.tasks, clock, log, taskLog });
    const intents = new CurrentIntents({ store: store.intents, clock, taskLog, log });
    const network = (this.network = new NetworkLoop(world, store));
    this.loads = new LoadRecord((vm) => world.knowledge.diskLatenciesMs.get(vm), network.record);
    const isReadOnly = store.journal.readOnly;
    const eventWriter = new ClusterEventWriter({
      clock: world.clock,
      events: isReadOnly ? undefined : store.events,
      log,
    });
    const isOff = (host: HostName): boolean =>
      isOffByOrder(host, { standby: intents.standbys.get(host)?.phase, updates: this.updates.newest });
    const hostEvents = new Signal<{ readonly host: HostName; readonly event: HypervisorEvent }>();
    const collector = Collector.continued(options.collector, {
      world,
      intervalMs: options.observeIntervalMs,
      limits: options.observeLimits ?? {},
      onEvents: (events) => {
        for (const event of events)
          if (event.kind === "host-reach" && outlivesProcess) world.knowledge.silent.note(event.host, event.reach);
        // Each command connects to the hosts again, which is no change in the cluster.
        const news = events.filter(
          (event) => outlivesProcess || event.kind !== "host-reach" || event.reach.kind !== "up",
        );
        const explained = news.map((event) => withFailover(event, intents, () => collector.current()));
        void eventWriter.add(explained.map((event) => withOrder(event, isOff, this.updates.newest)));
      },
      onHostEvent: (host, event) => void (("vm" in event && isDrillVm(event.vm)) || hostEvents.emit({ host, event })),
      intents,
      links: () => network.links,
    });

    const unfinished = new UnfinishedMoves();
    const batches = new RunningBatches();
    const dirtyRate = new DirtyRateWatch(world);
    const vlanProofs = new PacketTests(world, world.knowledge.networks);
    const rates = new RateLimiter(world);
    const hosts = new HostController({ world, store, moves: { unfinished }, collector, log });
    const balanceSettings = options.balance ?? manualBalance;
    const policy = livePolicy(balanceSettings, options.migration);
    const storedVms = new StoredVms(store.definitions);
    const facts = new PlacementFacts({
      world,
      storedVms,
      surveyed: () => collector.current(),
      memoryOvercommit: () => policy.memoryOvercommit ?? 1,
      stoppedVmsOf: (host) => intents.standbys.get(host)?.stoppedVms ?? [],
      evacuatedFrom: (host) => intents.evacuations.get(host)?.vms.map(({ vm }) => vm) ?? [],
      awayFromController: () => {
        const { automation, firstVms } = options.failover ?? restartsNothing;
        return automation === "off" || options.hasSharedStore === true ? [] : firstVms;
      },
      readFabric: async () => await this.fabric.withRoutes(),
    });
    const cluster = new ClusterView({ facts, hosts, managed, clock: world.clock, isReadOnly });
    const wakeFor: WakeFor = async (asleep, vmName) => await this.power.controller.wakeFor(asleep, vmName);
    const second = new SecondDefinitions(world);
    const allHosts = (): Snapshot => cluster.snapshot();
    // Most components need libvirt or a shell, so they do not see the clusters of managers.
    const ownHosts = (): Snapshot => cluster.own();
    const protectedVms = (): Snapshot => withoutDrill(cluster.own());
    const context = (): MoveContext => ({
      world: untilSilent(world),
      store,
      dirtyRate,
      vlanProofs,
      rates,
      policy,
      snapshot: allHosts(),
      alongside: unfinished.admitted(),
    });
    const verdictsFor = (purpose: "start" | "restart"): Verdicts =>
      startVerdicts({ ...context(), snapshot: ownHosts() }, purpose);
    const refreshHosts = async (some: readonly HostName[]): Promise<void> =>
      void (await Promise.allSettled([collector.refreshHosts(some, stopSignal), managed.refresh(some, stopSignal)]));
    const storeProblem = () => options.storeProblem?.() ?? this.storeErrors.problem;
    const marks = new HostMarks({
      world,
      store,
      stored: intents.otherMarks,
      machine,
      snapshot: ownHosts,
      log,
    });
    const whyPassive = (): string | null => marks.whyPassive();

    const failover = new Failover({
      marks,
      storedVms,
      world,
      store,
      log,
      intents,
      moveEvents,
      taskLog,
      outlivesProcess,
      snapshot: protectedVms,
      refreshHosts,
      startVerdicts: verdictsFor,
      storeProblem: () => storeProblem()?.why,
      second,
      wakeFor,
      moves: { unfinished },
      config: options.failover ?? restartsNothing,
      hasSharedStore: options.hasSharedStore === true,
      reservedHosts: () => (options.power ?? manualPower).failoverHosts,
      isOffByOrder: isOff,
      hasUnreadChange: (vm) => definitions.hasUnreadChange(vm),
      mayHaveMissed: (vm) => definitions.mayHaveMissed(vm, options.takesOver === true),
    });
    const definitions: VmDefinitions = new VmDefinitions({
      world,
      store,
      log,
      snapshot: protectedVms,
      second,
      failover,
    });
    const diskQueue = new DiskMoveQueue({
      world,
      store,
      moveEvents,
      taskLog,
      snapshot: ownHosts,
      disksChange: async (host, vm, why) => await definitions.disksChange(host, vm, why),
      readDefinition: async (host, vm, signal) => await definitions.readDefinition(host, vm, signal),
    });
    const cutOffVms = new CutOffVms({
      world,
      store,
      log,
      snapshot: ownHosts,
      moveBack: async (request): Promise<void> =>
        await moveBack({ world, snapshot: allHosts(), queue, wakeFor }, request),
    });
    const isMigrating = (): boolean => unfinished.admitted().length > 0;
    const effects = new EffectWatch({ journal: store.journal, isMigrating, now: () => momentOf(clock), log });
    network.observed.listen(() => void effects.observe(network.links ?? []));
    const queue = new MoveQueue({
      store,
      dirtyRate,
      vlanProofs,
      rates,
      policy,
      unfinished,
      batches,
      moveEvents,
      taskLog,
      snapshot: allHosts,
      refreshHosts,
      // After an error of other work, a migration may still start, because it stores each step before it acts.
      storeProblem: () => options.storeProblem?.()?.why,
      otherWork: diskQueue,
      world: settlingWorld(world, (host) => failover.isOff(host)),
      maxMoves: options.maxMoves,
      isObsolete: async (request) => await this.balance.isObsolete(request),
      setNames: async (...words) => await hosts.setNames(...words),
      settleBatches: async () => await this.batches.settle(),
      onReport: (report, request) => {
        if (request.manager === undefined && !isDrillVm(request.vm)) void failover.moved(report, request);
        cutOffVms.note(report, request);
        if (report.reached === false) this.readiness.testAgain(request.target);
        effects.note(report);
        network.noteEnd(report);
        options.onReport?.(report);
      },
    });
    const maintenance = new MaintenanceController({
      world,
      store,
      log,
      stopSignal,
      intents,
      cluster,
      unfinished,
      context,
      outlivesProcess,
      snapshot: allHosts,
      wakeFor,
      moves: queue,
      requestDiskMove: async (...words) => await this.diskMoves.request(...words),
      diskMoveOf: (vm) => diskQueue.ofVm(vm),
      isReleasedByUpdate: (host) => this.updates.hasReleased(host),
      power: async (...words) => await this.vms.power(...words),
    });
    const cutOff = new CutOffHosts({
      world,
      log,
      intents,
      snapshot: ownHosts,
      maintenance,
      isEnabled: () => options.failover?.emptyCutOffHosts !== false,
    });
    const batchRequests = new BatchController({
      world,
      store,
      log,
      cluster,
      unfinished,
      batches,
      taskLog,
      context,
      outlivesProcess,
      snapshot: allHosts,
      wakeFor,
      moves: queue,
    });
    // Balancing and standby wait for a drill as they do for updates.
    const isUpdating = (): boolean => this.updates.isUnderWay() || this.drills.isRunning;
    const balance = new BalanceLoop({
      world,
      store,
      dirtyRate,
      vlanProofs,
      rates,
      policy,
      log,
      cluster,
      unfinished,
      batches,
      snapshot: allHosts,
      batchRequests,
      settings: balanceSettings,
      isUpdating,
    });
    const quarantine = new QuarantineController({ world, log, intents, outlivesProcess, snapshot: ownHosts, balance });
    const power = new PowerLoop({
      whyPassive,
      world,
      store,
      networksAt: async (host, signal) => await this.readiness.networksAt(host, signal),
      policy: balanceSettings,
      log,
      intents,
      snapshot: ownHosts,
      refreshHosts,
      moves: queue,
      config: options.power ?? manualPower,
      maintenance,
      isUpdating,
      isOffByOrder: isOff,
      isKeptOn: (host) => this.updates.keepsOn(host),
    });
    const placements = new PlacementTracker({ world, store, log, unfinished, snapshot: allHosts });
    const activities: Activities = new Activities({
      snapshot: () => failover.withoutOldCopies(allHosts()),
      intents,
      unfinished,
      batches,
      taskLog,
      diskJobs: () => diskQueue.jobs(),
      bulkVms: () => this.bulk.unfinishedVms(),
      updateRun: () => this.updates.newest,
      waitingRestart: (vm) => failover.waitingRestart(vm),
      isSwitching: (vm) => vms.isSwitching(vm),
      isOwnVm: (vm) => isOwnVm(world, vm),
      isOff: (host) => failover.isOff(host) || isAsleep(host),
      canSleepAndWake: (host) => canSleepAndWake(world, host),
    });
    this.activities = activities;
    this.moves = new MoveRequests({
      activities,
      stopSignal,
      intents,
      cluster,
      moveEvents,
      taskLog,
      context,
      outlivesProcess,
      wakeFor,
      moves: queue,
    });
    const isAsleep = (host: HostName): boolean => power.controller.phaseOf(host) === "asleep";
    const planner = new StartPlanner({
      world,
      store,
      cluster,
      unfinished,
      snapshot: ownHosts,
      startVerdicts: verdictsFor,
      failover,
      isAsleep,
    });
    const inspector = new VmInspector({ world: untilSilent(world), cluster, snapshot: ownHosts, failover });
    const vms = new VmPower({
      world,
      store,
      log,
      cluster,
      unfinished,
      snapshot: ownHosts,
      refreshHosts,
      wakeFor,
      placements,
      failover,
      planner,
      definitions,
      isAsleep,
      moves: this.moves,
      stopSignal,
      activities,
    });

    this.collector = collector;
    this.cluster = cluster;
    const returns = new VmReturns({
      world,
      store,
      intents,
      cluster,
      unfinished,
      batches,
      batchRequests,
    });
    const updates = new UpdateController({
      whyPassive,
      world,
      store,
      log,
      intents,
      cluster,
      unfinished,
      taskLog,
      snapshot: ownHosts,
      refreshHosts,
      maintenance,
      returns,
      isOffByOrder: isOff,
      standby: power.controller,
      whyNeeded: async (host, moves) => {
        const capacity = failover.capacityWithout(host, moves);
        return capacity?.state === "bad" ? capacity.summary : await power.against(host);
      },
      onUpdated: options.onHostUpdated,
      power: async (...words) => await vms.power(...words),
      settings: {
        ...manualUpdates,
        ...options.updates,
        get hours() {
          return options.updates?.hours ?? manualUpdates.hours;
        },
        get timeZone() {
          return options.updates?.timeZone ?? manualUpdates.timeZone;
        },
      },
    });
    this.updates = updates;
    const powerControls = new PowerControlRequests({ world, store, intents, hosts, standby: power.controller });
    this.powerControls = powerControls;
    this.ssh = sshRequests(world);
    this.switches = switchRequests(world);
    this.hosts = new HostRequests({
      activities,
      world,
      stopSignal,
      intents,
      cluster,
      hosts,
      maintenance,
      quarantine,
      power,
      powerControls,
      returns,
      updates,
      cutOff,
      autostarts: failover.autostarts,
      failover: outlivesProcess ? failover : undefined,
    });
    this.hostPlans = new HostPlans({
      context: async (signal) => (await cluster.observe(signal), context()),
      arrivals: () => unfinished.all(),
      power,
      failover: outlivesProcess ? failover : undefined,
    });
    this.vms = {
      definitions: definitions.definitions.bind(definitions),
      definition: definitions.definition.bind(definitions),
      secondDefinitions: second.lasting.bind(second),
      placements: placements.of.bind(placements),
      runningSince: placements.runningSince.bind(placements),
      addresses: inspector.addresses.bind(inspector),
      lookUpAddress: inspector.lookUpAddress.bind(inspector),
      details: inspector.details.bind(inspector),
      openConsole: inspector.openConsole.bind(inspector),
      planStart: planner.plan.bind(planner),
      power: vms.power.bind(vms),
      setAutostart: vms.setAutostart.bind(vms),
    };
    this.bulk = new BulkTasks({
      activities,
      world,
      store,
      log,
      stopSignal,
      cluster,
      unfinished,
      taskLog,
      outlivesProcess,
      snapshot: allHosts,
      vms,
      moves: this.moves,
      queue,
      maxMoves: options.maxMoves,
      concurrent: policy.concurrent,
    });
    this.diskMoves = new DiskMoveRequests({ world, store, cluster, moveEvents, taskLog, outlivesProcess, diskQueue });
    this.moveEvents = moveEvents;
    this.batches = batchRequests;
    this.balance = balance;
    this.rules = new RuleController({
      activities,
      world,
      intents,
      cluster,
      unfinished,
      moveEvents,
      snapshot: allHosts,
      balance,
      settings: { failover: options.failover, network: options.network },
      networkHealth: async () => await this.fabric.health(),
      warningsOf: (rules) => failover.warningsOfRules(rules),
    });
    const enforcer = new CpuEnforcer({
      whyPassive,
      world,
      log,
      snapshot: ownHosts,
      pools: () => intents.pools.all(),
      isMigrating: (vm) => unfinished.admitted().some((move) => move.vm === vm),
      settings: options.pools,
    });
    this.pools = new PoolController({ intents, cluster, moveEvents, snapshot: ownHosts, enforcer });
    this.power = power;
    this.failover = failover;
    this.fabric = new FabricAccess({
      world,
      cluster,
      log,
      readStored: async () => {
        // Only a controller keeps the stored definitions current.
        if (!outlivesProcess) return () => undefined;
        await storedVms.read();
        return (vm) => (definitions.hasUnreadChange(vm) ? undefined : storedVms.all.get(vm.id)?.description);
      },
    });
    this.readiness = new ReadinessLoop({
      world,
      store,
      log,
      snapshot: ownHosts,
      observe: async (signal) => await cluster.observe(signal),
      descriptions: this.fabric.known.descriptions,
      settings: options.network ?? noSampling,
      migration: options.migration,
      migrations: () => unfinished.admitted(),
    });
    this.traffic = new TrafficLoop({
      world,
      log,
      snapshot: ownHosts,
      settings: options.network ?? noSampling,
      fabric: this.fabric,
      publish: async (events) => await eventWriter.add(events),
    });
    this.storage = new StorageController({
      world,
      store,
      log,
      intents,
      cluster,
      snapshot: ownHosts,
      isMoving: (vm) => diskQueue.ofVm(vm) !== undefined || unfinished.all().some((move) => move.vm === vm),
      disksOf: (vm) => definitions.disksOf(vm),
      isRestarted: (vm) => intents.restarts.get(vm)?.phase === "running",
      diskMoves: this.diskMoves,
      parentTasks,
      settings: options.storage ?? manualStorage,
    });
    this.automation = new AutomationSwitch(intents, eventWriter, world.clock);
    const managedAlarms = new ManagedAlarms(world, allHosts);
    const release = async (host: HostName, actor: string): Promise<void> => await maintenance.exit(host, actor);
    this.managers = new ManagerRequests({
      world,
      cluster,
      unfinished,
      moveEvents,
      managed,
      alarms: managedAlarms,
      release,
    });
    const { bulk, moves, diskMoves, storage, loads, fabric, readiness } = this;
    this.drills = new Drills({
      world,
      log,
      cluster,
      fabric,
      readiness,
      moves,
      context,
      refreshHosts,
      taskLog,
      tasks: store.tasks,
    });
    const withTasks = {
      drills: this.drills,
      intents,
      queue,
      diskQueue,
      batches: batchRequests,
      bulk,
      maintenance,
      power,
      updates,
      parentTasks,
    };
    const kinds = taskKinds({ ...withTasks, store, moves, diskMoves });
    const tasks = new Tasks({ store: store.tasks, clock, taskLog, kinds });
    const observing = { eventWriter, facts, collector, hosts, managed, cluster, network, questions, placements, loads };
    const { alarms: sending } = options;
    const alarmLoads = { of: (host: HostName) => loads.of(host), thresholds: sending ?? noThresholds };
    const ownProblems = () => ({
      otherController: marks.other,
      unmarkedHosts: marks.unmarked(),
      storeProblem: storeProblem(),
      overload: collector.ownDelay.overload,
      timeline: timelineOf(clock),
    });
    const list = new AlarmList(this, store, alarmLoads, ownProblems);
    const hasManagers = (): boolean => cluster.snapshot().hosts.some(({ manager }) => manager !== undefined);
    const publish = (events: readonly ClusterEvent[]): void => void eventWriter.add(events);
    const alarms = new AlarmWatch({
      publish,
      list,
      store: store.intents,
      clock,
      log,
      sending,
      hasManagers,
      storeProblem,
    });
    this.storeErrors.began.listen(() => (this.problems.check(), alarms.checkNow()));
    this.tasks = tasks;
    this.alarms = alarms;
    this.slowdowns = new Slowdowns(untilSilent(world), this);
    this.problems = new Problems({
      plane: this,
      returnable: () => returns.afterFailovers(),
      onChange: (event) => (publish([event]), alarms.checkNow()),
      clock,
      log,
    });
    this.#parts = {
      ...withTasks,
      ...observing,
      tasks,
      rates,
      marks,
      failover,
      balance,
      cutOff,
      cutOffVms,
      definitions,
      inspector,
      storage,
      alarms,
      problems: this.problems,
      fabric: this.fabric,
      enforcer,
      traffic: this.traffic,
      readiness: this.readiness,
    };
    this.#role = isReadOnly ? "reader" : options.as;
    this.#lifecycle = new Lifecycle(componentsOf(this.#parts, options), log);
    this.#quarantine = quarantine;

    marks.changed.listen((other) => {
      intents.yieldTo(other);
      this.problems.check();
      if (cluster.isOpen) this.#observed([]);
    });
    taskLog.cancelled.listen(() => {
      diskQueue.withdrawCancelled();
      queue.pump();
    });
    hostEvents.listen(({ host, event }) => definitions.heard(host, event));
    hostEvents.listen(({ host, event }) => failover.onHostEvent(host, event));
    definitions.imagesChanged.listen(({ id, host }) => failover.disks.outdate(host, id));
    keepViews({ ...this.#parts, world, events: store.events, hostEvents, moveEvents, unfinished });
    hostEvents.listen(({ event }) => enforcer.heard(event));
    eventWriter.written.listen((events) => this.#observed(events));
    const observedMoves = new ObservedMoves({ world, journal: store.journal, unfinished, log });
    managed.changed.listen(({ cluster: changed, isBack }) => {
      managedAlarms.note(changed);
      if (outlivesProcess) void observedMoves.note(changed);
      if (isBack) for (const host of changed.added.hosts) queue.hostCameBack(host);
      // A foreign migration may have ended.
      if (cluster.isOpen) this.#observed([]);
    });
    queue.freed.listen(() => this.#pumpPlans());
    diskQueue.changed.listen(() => {
      queue.pump();
      this.#pumpPlans();
    });
  }

  /**
   * Resolves when the controller accepts requests. VMs of interrupted migrations remain blocked until those are
   * settled.
   */
  async start(): Promise<void> {
    await this.#lifecycle.start(this.#role);
    this.#pumpPlans();
  }

  /** Stops the service. Running migrations may finish until `timeout` aborts, then they are cancelled if possible. */
  async stop(timeout: AbortSignal): Promise<void> {
    await this.#lifecycle.stop(timeout);
  }

  #observed(events: readonly ClusterEvent[]): void {
    const { queue, diskQueue, hosts, managed, maintenance, questions } = this.#parts;
    for (const event of events)
      if (event.kind === "host-reach") {
        if (clusterOfHost(managed.world, event.host) !== undefined) {
          if (event.reach.kind === "up") queue.hostCameBack(event.host);
          continue;
        }
        void this.#quarantine.heard(event.host, event.reach);
        if (event.reach.kind !== "up") continue;
        queue.hostCameBack(event.host);
        diskQueue.heard(event.host);
        this.readiness.testAgain(event.host);
        this.power.controller.heard(event.host);
        this.failover.heard(event.host);
        this.#parts.definitions.hostCameBack();
        maintenance.hostCameBack();
        if (this.cluster.isOpen) void hosts.leaveOutDuplicates(questions.signal).catch(() => undefined);
      }
    queue.pump();
    this.#pumpPlans();
  }

  #pumpPlans(): void {
    if (!this.cluster.isOpen) return;
    const { maintenance, batches, bulk, parentTasks } = this.#parts;
    for (const tasks of [maintenance, batches, bulk, parentTasks]) tasks.pump();
  }
}
