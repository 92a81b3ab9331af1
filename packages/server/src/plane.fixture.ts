/** A simulated controller with a few hosts and VMs that only records actions, for tests of the API. */
import { emptyFabric } from "@trunkline/fabric";
import { accuracyOf } from "@trunkline/migration";
import { TrunklineError, batchId, hostName, moveId, vmId } from "@trunkline/model";
import type {
  Automation,
  BalancePlan,
  Batch,
  BatchId,
  BatchPlan,
  BulkPlan,
  BulkTask,
  Evacuation,
  HostName,
  HostObservation,
  HostProfile,
  HostStandby,
  InventoryHost,
  MoveId,
  MovePreview,
  PowerAutomation,
  PoolStatus,
  PowerOverview,
  RulePreview,
  RuleStatus,
  Snapshot,
  SwitchStatus,
  VmObservation,
  UpdateRun,
} from "@trunkline/model";
import { neverSlept, waitingHost } from "@trunkline/scheduler";
import type { MovePage } from "@trunkline/ports";
import type { DiskMovePlane } from "../../controller/src/plane/disk-move-plane.ts";
import type {
  AutomationPlane,
  BalancePlane,
  BalanceSpec,
  BatchPlane,
  BatchSpec,
  BulkPlane,
  BulkSpec,
  ClusterPlane,
  ControlPlane,
  FabricObservations,
  FabricPlane,
  HostPlane,
  MovePlane,
  MoveSpec,
  MoveView,
  PoolPlane,
  PowerSpec,
  RulePlane,
  RuleSpec,
} from "../../controller/src/plane/control-plane.ts";
import { diskMovesFixture } from "./disk-moves-plane.fixture.ts";
import { failoverPlaneFixture, hostPlansFixture } from "./failover-plane.fixture.ts";
import { storagePlaneFixture } from "./storage-plane.fixture.ts";
import { vmPlaneFixture } from "./vm-plane.fixture.ts";
import type { FabricAnswer, PortChange } from "../../controller/src/plane/control-plane.ts";

const at = "2026-03-01T12:00:00.000Z";

function observedHost(name: string): HostObservation {
  return {
    name: hostName(name),
    uri: `qemu+ssh://root@${name}/system`,
    reach: { kind: "up" },
    observedAt: at,
    figures: null,
    maintenance: "no",
  };
}

/** Returns the VM with this number. The VMs are distributed evenly over the hosts. */
export function observedVm(index: number, hosts: number): VmObservation {
  return {
    id: vmId(`6f1d9d1e-1111-4222-8333-${index.toString(16).padStart(12, "0")}`),
    name: `vm-${String(index).padStart(5, "0")}`,
    host: hostName(`h${(index % hosts) + 1}`),
    power: index % 10 === 0 ? "shutoff" : "running",
    reason: "booted",
    memoryMiB: 512 * ((index % 7) + 1),
    macs: [`52:54:00:00:00:${(index % 256).toString(16).padStart(2, "0")}`],
    persistent: true,
    vcpus: 2,
    cpuUsedRatio: index % 5 === 0 ? null : (index % 97) / 97,
    memoryInUseMiB: 256,
    rxBps: 1_000,
    txBps: 2_000,
    observedAt: at,
    isLastSeen: false,
  };
}

export function snapshotOf(hosts: number, vms: number, sequence = 1): Snapshot {
  return {
    version: 1,
    sequence,
    takenAt: at,
    hosts: Array.from({ length: hosts }, (_, index) => observedHost(`h${index + 1}`)),
    vms: Array.from({ length: vms }, (_, index) => observedVm(index, hosts)),
    inventory: { hosts: [], switches: [], links: [], probes: [], services: [] },
    automation: { paused: false },
    rules: [],
  };
}

export class PlaneFixture implements ControlPlane {
  current: Snapshot;
  /** All actions as `verb object actor`. */
  readonly actions: string[] = [];
  /** Error that the next action throws. */
  failure: unknown = undefined;
  /** The next migration request waits for this promise. */
  gate: Promise<void> = Promise.resolve();
  readonly #moves: MoveView[] = [];
  readonly #batches: Batch[] = [];
  readonly #bulkTasks: BulkTask[] = [];
  #automation: Automation = { paused: false };
  readonly #evacuations = new Map<HostName, Evacuation>();

  constructor(snapshot: Snapshot) {
    this.current = snapshot;
  }

  readonly cluster: ClusterPlane = {
    snapshot: (): Snapshot => {
      return this.current;
    },

    refresh: async (signal: AbortSignal): Promise<Snapshot> => {
      signal.throwIfAborted();
      this.current = { ...this.current, sequence: this.current.sequence + 1 };
      return this.current;
    },
  };

  readonly fabric: FabricPlane = {
    read: async (): Promise<FabricAnswer> => {
      return { fabric: emptyFabric, silent: new Map([["sw9", "it does not answer"]]) };
    },

    readWithHosts: async (signal): Promise<FabricAnswer> => await this.fabric.read(signal),

    observe: async (): Promise<FabricObservations & { readonly document: undefined }> => {
      return { observations: [], silent: new Map(), document: undefined };
    },

    switches: async (): Promise<readonly SwitchStatus[]> => {
      return [];
    },

    changePorts: async (changes: readonly PortChange[]): Promise<readonly PortChange[]> => {
      for (const { device, port } of changes) this.#act(`change ${device}/${port}`);
      return changes;
    },
  };

  readonly diskMoves: DiskMovePlane = diskMovesFixture(
    (action) => this.#act(action),
    (vm) => this.#vmOf(vm),
  );

  readonly moves: MovePlane = {
    request: async ({ target = hostName("h2"), ...spec }: MoveSpec, actor: string): Promise<MoveView> => {
      await this.gate;
      this.#act(`move ${spec.vm} ${target} ${actor}`);
      const vm = this.#vmOf(spec.vm);
      this.#hostOf(target);
      const move: MoveView = {
        request: {
          id: moveId(`m${String(this.#moves.length + 1).padStart(6, "0")}`),
          vm: vm.id,
          vmName: vm.name,
          source: vm.host,
          target,
          sourceUri: "qemu:///a",
          targetUri: "qemu:///b",
          driver: spec.driver,
          memoryMiB: vm.memoryMiB,
          isPersistent: true,
          handover: spec.handover,
          asked: { by: actor, origin: "operator", priority: spec.priority, outlivesProcess: true },
        },
        state: { phase: "queued", driver: spec.driver },
        createdAt: at,
        changedAt: at,
        report: null,
        waitsFor: [{ kind: "turn", subject: vm.name, message: "its turn has not come" }],
        maxRateBps: null,
        progress: null,
        predicted: null,
        curve: [],
      };
      this.#moves.unshift(move);
      return move;
    },

    preview: async ({ target = hostName("h2"), ...spec }: MoveSpec, signal: AbortSignal): Promise<MovePreview> => {
      signal.throwIfAborted();
      const vm = this.#vmOf(spec.vm);
      return {
        moveId: moveId("preview"),
        vm: vm.name,
        source: vm.host,
        target: this.#hostOf(target).name,
        outcome: "refused",
        runsOn: vm.host,
        checks: [{ rule: "memory-fits", severity: "block", subject: target, message: "too little", fix: "more" }],
        predicted: null,
        measured: null,
        evidence: [],
        failure: { code: "move.refused", message: "memory" },
      };
    },

    cancel: async (id: MoveId, actor: string): Promise<MoveView> => {
      this.#act(`cancel ${id} ${actor}`);
      return this.#change(await this.moves.find(id), { state: { phase: "cancelled" }, waitsFor: [] });
    },

    setPriority: async (id: MoveId, priority: number, actor: string): Promise<MoveView> => {
      this.#act(`prioritise ${id} ${priority} ${actor}`);
      const move = await this.moves.find(id);
      if (move.state.phase !== "queued") throw new TrunklineError("move.not-waiting", `the move ${id} has ended`);
      return this.#change(move, { request: { ...move.request, asked: { ...move.request.asked, priority } } });
    },

    limitRate: async (id: MoveId, maxRateBps: number, actor: string): Promise<MoveView> => {
      this.#act(`bound ${id} ${maxRateBps} ${actor}`);
      const move = await this.moves.find(id);
      if (move.report !== null) throw new TrunklineError("move.too-late", `the move ${id} is over`);
      return this.#change(move, { maxRateBps });
    },

    find: async (id: MoveId): Promise<MoveView> => {
      const move = this.#moves.find(({ request }) => request.id === id);
      if (move === undefined) throw new TrunklineError("move.unknown", `there is no move ${id}`);
      return move;
    },

    page: async ({ limit, after, vm, host, isOver, idPrefix = "" }: MovePage) => {
      const start = after === undefined ? 0 : this.#moves.findIndex(({ request }) => request.id === after) + 1;
      return this.#moves
        .slice(start)
        .filter(
          ({ request, state }) =>
            request.id.startsWith(idPrefix) &&
            (vm === undefined || request.vmName === vm || request.vm === vm) &&
            (host === undefined || request.source === host || request.target === host) &&
            (isOver === undefined || (state.phase !== "queued") === isOver),
        )
        .slice(0, limit);
    },

    accuracy: async () => {
      return accuracyOf([]);
    },

    transitions: async (id: MoveId) => {
      const { state } = await this.moves.find(id);
      return [{ sequence: 1, at, event: null, state }];
    },
  };

  readonly #updates: UpdateRun[] = [];
  readonly updates: ControlPlane["updates"] = {
    preview: async ({ hosts }) => ({
      hosts: hosts.map((host) => ({ host, updates: 3, reboot: [], isDue: true, vms: [], emptyingMs: 0, problems: [] })),
    }),
    begin: async ({ hosts, options }, actor) => {
      const run: UpdateRun = {
        id: `u${this.#updates.length + 1}`,
        requestedBy: actor,
        requestedAt: at,
        options,
        state: "running",
        why: null,
        stoppedBy: null,
        continuedAfter: 0,
        hosts: hosts.map((host) => waitingHost(this.#hostOf(host).name, at)),
      };
      this.#updates.unshift(run);
      return run;
    },
    proceed: async (id) => await this.updates.find(id),
    stop: async (id, actor) => ({ ...(await this.updates.find(id)), state: "stopped", stoppedBy: actor }),
    find: async (id) => {
      const run = this.#updates.find((one) => one.id === id);
      if (run === undefined) throw new TrunklineError("update.unknown", `there is no update run ${id}`);
      return run;
    },
    list: async (limit) => this.#updates.slice(0, limit),
  };

  readonly batches: BatchPlane = {
    preview: async ({ moves }: BatchSpec): Promise<BatchPlan> => {
      const stays = moves.map(({ vm }) => this.#vmOf(vm)).map(({ id, name }) => ({ vm: id, name, why: "it is there" }));
      return { blocked: [], steps: [], waves: [], stays, predictedMs: 0, network: [] };
    },

    request: async ({ moves, onFailure, options }: BatchSpec, actor: string): Promise<Batch> => {
      this.#act(`batch ${moves.map(({ vm }) => vm).join(" ")} ${actor}`);
      const base = { after: [], roomAfter: [], predictedMs: 1_000, state: "waiting", move: null, why: null } as const;
      const batch: Batch = {
        id: batchId(`b${String(this.#batches.length + 1).padStart(6, "0")}`),
        requestedBy: actor,
        requestedAt: at,
        onFailure,
        outlivesProcess: true,
        options,
        state: "running",
        calledOff: null,
        predictedMs: 1_000,
        steps: moves.map(({ vm, target = hostName("h1") }, step) => {
          const { id, name, host: source } = this.#vmOf(vm);
          return { ...base, step, vm: id, name, source, target: this.#hostOf(target).name };
        }),
      };
      this.#batches.unshift(batch);
      return batch;
    },

    cancel: async (id: BatchId, actor: string): Promise<Batch> => {
      this.#act(`cancel ${id} ${actor}`);
      return { ...(await this.batches.find(id)), state: "cancelled", calledOff: { kind: "cancel", why: actor } };
    },

    find: async (id: BatchId): Promise<Batch> => {
      const batch = this.#batches.find((one) => one.id === id);
      if (batch === undefined) throw new TrunklineError("batch.unknown", `there is no batch ${id}`);
      return batch;
    },

    list: async (limit: number): Promise<readonly Batch[]> => {
      return this.#batches.slice(0, limit);
    },
  };

  readonly bulk: BulkPlane = {
    preview: async ({ action, vms }: BulkSpec): Promise<BulkPlan> => {
      return { action, vms: vms.map((vm) => this.#vmOf(vm)).length, skipped: [], hosts: [] };
    },

    request: async ({ action, vms, target }: BulkSpec, actor: string): Promise<BulkTask> => {
      this.#act(`${action} ${vms.join(" ")} ${actor}`);
      const task: BulkTask = {
        id: `t${String(this.#bulkTasks.length + 1).padStart(6, "0")}`,
        action,
        target: target ?? null,
        requestedBy: actor,
        requestedAt: at,
        endedAt: null,
        state: "running",
        vms: vms.map((vm) => this.#vmOf(vm)).length,
        done: 0,
        failed: 0,
        failures: [],
      };
      this.#bulkTasks.unshift(task);
      return task;
    },

    cancel: async (id: string, actor: string): Promise<BulkTask> => {
      this.#act(`cancel ${id} ${actor}`);
      return { ...(await this.bulk.find(id)), state: "cancelled", endedAt: at };
    },

    find: async (id: string): Promise<BulkTask> => {
      const task = this.#bulkTasks.find((one) => one.id === id);
      if (task === undefined) throw new TrunklineError("bulk.unknown", `there is no task ${id}`);
      return task;
    },

    list: async (limit: number): Promise<readonly BulkTask[]> => {
      return this.#bulkTasks.slice(0, limit);
    },
  };

  readonly balance: BalancePlane = {
    plan: async ({ threshold }: BalanceSpec): Promise<BalancePlan> => {
      const score = { before: 100, after: 100, bound: 100 };
      return {
        threshold,
        score,
        terms: [],
        hosts: [],
        moves: [],
        rules: [],
        held: [],
        movesByThreshold: [0, 0, 0, 0, 0],
      };
    },
  };

  readonly rules: RulePlane = {
    list: async (): Promise<readonly RuleStatus[]> => {
      return this.current.rules.map((rule) => ({ rule, state: "kept", why: [], conflictsWith: [] }));
    },

    preview: async (spec: RuleSpec, signal: AbortSignal): Promise<RulePreview> => {
      const plan = await this.balance.plan({ threshold: 1, maxMoves: 0 }, signal);
      return { status: this.#statusOf(spec, "preview"), others: [], plan };
    },

    add: async (spec: RuleSpec, actor: string): Promise<RuleStatus> => {
      this.#act(`rule ${spec.name} ${actor}`);
      const status = this.#statusOf(spec, actor);
      this.current = { ...this.current, rules: [...this.current.rules, status.rule] };
      return status;
    },

    setEnabled: async (name: string, isEnabled: boolean, actor: string): Promise<RuleStatus> => {
      const found = this.current.rules.find((rule) => rule.name === name);
      if (found === undefined) throw new TrunklineError("rule.unknown", `there is no rule ${name}`);
      this.#act(`rule ${name} ${isEnabled ? "on" : "off"} ${actor}`);
      return { rule: { ...found, isEnabled }, state: "kept", why: [], conflictsWith: [] };
    },

    remove: async (name: string, actor: string): Promise<void> => {
      await this.rules.setEnabled(name, false, actor);
      this.current = { ...this.current, rules: this.current.rules.filter((rule) => rule.name !== name) };
    },
  };

  readonly hosts: HostPlane = {
    updates: async (host) => ({
      host: this.#hostOf(host).name,
      checkedAt: this.current.takenAt,
      manager: "apt",
      updates: [{ name: "libc6", from: "2.36-9", to: "2.36-10" }],
      removes: [],
      reboot: [],
      onOldQemu: [],
      problems: [],
    }),
    profile: async (host: HostName): Promise<HostProfile> => {
      const { name } = this.#hostOf(host);
      const notQueried = { known: false, why: "nobody was asked" } as const;
      return {
        name,
        foundAt: this.current.takenAt,
        user: { known: true, value: "root", how: "id" },
        network: notQueried,
        openVSwitch: notQueried,
        neighbours: notQueried,
        sharedStorage: notQueried,
        guests: notQueried,
        power: notQueried,
      };
    },

    add: async (host: Omit<InventoryHost, "name"> & { readonly name?: HostName }, actor: string) => {
      this.#act(`add ${host.uri} ${actor}`);
      const added = { ...observedHost(host.name ?? "own-name"), uri: host.uri };
      if (this.current.hosts.some(({ name }) => name === added.name))
        throw new TrunklineError("host.exists", `there is a host ${added.name} already`);
      if (host.uri.includes("nowhere")) throw new TrunklineError("host.unreachable", `${host.uri} does not answer`);
      this.current = { ...this.current, hosts: [...this.current.hosts, added] };
      return added;
    },

    remove: async (host: HostName, actor: string): Promise<void> => {
      this.#act(`remove ${host} ${actor}`);
      this.#hostOf(host);
      this.current = { ...this.current, hosts: this.current.hosts.filter(({ name }) => name !== host) };
    },

    previewEvacuation: async (host: HostName) => {
      return { host: this.#hostOf(host).name, blocked: [], waves: [], stays: [], predictedMs: 0, network: [] };
    },

    enterMaintenance: async (host: HostName, actor: string): Promise<Evacuation> => {
      this.#act(`enter ${host} ${actor}`);
      const { name } = this.#hostOf(host);
      const evacuation: Evacuation = { host: name, requestedBy: actor, requestedAt: at, state: "running", vms: [] };
      this.#evacuations.set(name, evacuation);
      return evacuation;
    },

    exitMaintenance: async (host: HostName, actor: string): Promise<HostObservation> => {
      this.#act(`exit ${host} ${actor}`);
      this.#evacuations.delete(host);
      return this.#hostOf(host);
    },

    returnVms: async (host: HostName, actor: string): Promise<null> => {
      this.#act(`return ${host} ${actor}`);
      return null;
    },

    maintenanceVms: async () => ({ progress: null, away: [], returning: null }),

    cutOff: () => [],
    changeQuarantine: async (host: HostName, reason: string | null, actor: string): Promise<HostObservation> => {
      const { quarantine: _, ...observed } = this.#hostOf(host);
      this.#act(`quarantine ${host} ${reason ?? "over"} ${actor}`);
      return reason === null
        ? observed
        : { ...observed, quarantine: { host, since: at, by: actor, reason, until: null } };
    },

    evacuation: async (host: HostName): Promise<Evacuation | undefined> => {
      return this.#evacuations.get(host);
    },

    planPower: async (): Promise<PowerOverview> => {
      const figures = { awakeHosts: 0, cpuRatio: 0, memoryRatio: 0, score: 100, watts: 0 };
      const outlook = { nowThreads: 0, soonThreads: 0, laterThreads: 0, riseThreads: 0, basis: "nothing was watched" };
      const plan = { takenAt: at, automation: "manual", outlook, before: figures, after: figures } as const;
      const energy = { since: at, usedWh: 0, savedWh: 0 };
      return { plan: { ...plan, actions: [], held: [], assumptions: [] }, energy, hosts: [] };
    },

    standby: async (host: HostName): Promise<HostStandby> => {
      this.#hostOf(host);
      return neverSlept(host, at);
    },

    changePower: async (host: HostName, spec: PowerSpec, actor: string, isForced = false): Promise<HostStandby> => {
      this.#act(`${spec} ${host} ${actor}${isForced ? " forced" : ""}`);
      return await this.hosts.standby(host);
    },

    setPowerAutomation: async (
      host: HostName,
      automation: PowerAutomation | null,
      actor: string,
    ): Promise<HostStandby> => {
      this.#act(`automation ${host} ${automation ?? "default"} ${actor}`);
      return { ...(await this.hosts.standby(host)), automation };
    },
  };

  readonly automation: AutomationPlane = {
    current: (): Automation => {
      return this.#automation;
    },

    pause: async (reason: string, actor: string): Promise<Automation> => {
      this.#act(`pause ${actor}`);
      this.#automation = { paused: true, since: at, by: actor, reason };
      return this.#automation;
    },

    resume: async (actor: string): Promise<Automation> => {
      this.#act(`resume ${actor}`);
      this.#automation = { paused: false };
      return this.#automation;
    },
  };

  readonly vms = vmPlaneFixture(
    (action) => this.#act(action),
    (vm) => this.#vmOf(vm),
  );

  readonly storage: ControlPlane["storage"] = storagePlaneFixture((action) => this.#act(action));

  readonly pools: PoolPlane = {
    list: async () => this.#pools(),
    set: async (spec) => {
      this.#act(`pool ${spec.name}`);
      const pool = { ...spec, vms: [] };
      this.current = { ...this.current, pools: [...(this.current.pools ?? []), pool] };
      return { pool, cpu: unused, memory: unused };
    },
    remove: async (name) => {
      this.#poolOf(name);
      this.#act(`no pool ${name}`);
      this.current = { ...this.current, pools: (this.current.pools ?? []).filter((pool) => pool.name !== name) };
    },
    assign: async (name, vms, claims) => {
      const found = this.#poolOf(name);
      const members = vms.map((vm) => this.#vmOf(vm)).map(({ id, name: known }) => ({ id, name: known, ...claims }));
      this.#act(`pool ${name} has ${vms.join(" ")}`);
      return { ...found, pool: { ...found.pool, vms: members } };
    },
    release: async (name, vm) => {
      this.#vmOf(vm);
      this.#act(`pool ${name} without ${vm}`);
      return this.#poolOf(name);
    },
  };

  #pools(): readonly PoolStatus[] {
    return (this.current.pools ?? []).map((pool) => ({ pool, cpu: unused, memory: unused }));
  }

  #poolOf(name: string): PoolStatus {
    const found = this.#pools().find(({ pool }) => pool.name === name);
    if (found === undefined) throw new TrunklineError("pool.unknown", `there is no pool ${name}`);
    return found;
  }

  #statusOf({ vms, ...spec }: RuleSpec, createdBy: string): RuleStatus {
    const members = vms.map((vm) => this.#vmOf(vm)).map(({ id, name }) => ({ id, name }));
    const rule = { ...spec, vms: members, isEnabled: true, createdAt: at, createdBy };
    return { rule, state: "kept", why: [], conflictsWith: [] };
  }

  readonly hostPlans = hostPlansFixture((host) => this.#hostOf(host).name);
  readonly failover = failoverPlaneFixture(
    (action) => this.#act(action),
    (host) => this.#hostOf(host).name,
  );

  #act(action: string): void {
    const { failure } = this;
    this.failure = undefined;
    if (failure !== undefined) throw failure;
    this.actions.push(action);
  }

  #change(move: MoveView, changes: Partial<MoveView>): MoveView {
    const changed = { ...move, ...changes };
    this.#moves[this.#moves.indexOf(move)] = changed;
    return changed;
  }

  #hostOf(name: HostName): HostObservation {
    const host = this.current.hosts.find((one) => one.name === name);
    if (host === undefined) throw new TrunklineError("host.unknown", `there is no host ${name}`);
    return host;
  }

  #vmOf(nameOrId: string): VmObservation {
    const vm = this.current.vms.find(({ name, id }) => name === nameOrId || id === nameOrId);
    if (vm === undefined) throw new TrunklineError("vm.unknown", `there is no VM ${nameOrId}`);
    return vm;
  }
}

const unused = { reserved: 0, demand: 0, entitlement: 0 } as const;
