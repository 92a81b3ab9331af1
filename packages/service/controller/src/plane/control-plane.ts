/**
 * Interface of the controller for the HTTP API, the command line and tests. Errors are TrunklineErrors with the codes
 * of model/errors.ts and leave no partial changes.
 */
import type { Fabric, Finding, Observation, PortVlans, FabricIndex, ReservedVlans } from "@trunkline/fabric";
import type {
  Accuracy,
  Alarm,
  Automation,
  BalancePlan,
  BalanceThreshold,
  Batch,
  BatchId,
  BatchPlan,
  BulkAction,
  BulkPlan,
  BulkTask,
  CopyPoint,
  CpuBaseline,
  Evacuation,
  EvacuationPlan,
  FailoverPlan,
  FailoverStatus,
  HostCompatibility,
  HostMigrationSettings,
  HostName,
  HostObservation,
  HostProfile,
  HostStandby,
  HostSystem,
  HostUpdates,
  InventoryHost,
  LastSeenVm,
  LeaseSetup,
  LinkCurve,
  LinkPoint,
  LoadSample,
  MaintenanceVms,
  MoveId,
  MoveOptions,
  MovePreview,
  NameChanges,
  NetworkMatrix,
  OnFailure,
  PoolStatus,
  PortRef,
  PowerAutomation,
  PowerOverview,
  Prediction,
  ProblemList,
  RememberedNames,
  ResourceClaims,
  ResourcePool,
  RuleKind,
  RuleLevel,
  RulePreview,
  RuleStatus,
  Slowdown,
  Snapshot,
  StandbyPreview,
  StatusVerdict,
  SwitchStatus,
  TimedLoad,
  TrafficStatus,
  VmAudit,
  VmId,
  VmObservation,
  VmTargets,
  VmTraffic,
  WaitReason,
} from "@trunkline/model";
import type { JournalMove, LoadSubject, MovePage, TransferProgress, Transition } from "@trunkline/ports";
import type { DiskMovePlane } from "./disk-move-plane.ts";
import type { DrillPlane } from "./drill-plane.ts";
import type { StoragePlane } from "./storage-plane.ts";
import type { UpdatePlane } from "./update-plane.ts";
import type { VmPlane } from "./vm-plane.ts";
import type { CutOffHost } from "@trunkline/scheduler";
import type { ManagerPlane } from "./manager-plane.ts";
import type { PowerControlPlane, SshPlane, SwitchPlane } from "./setup-plane.ts";
import type { TaskPlane } from "./task-plane.ts";
import type { ActivityPlane } from "./activity-plane.ts";

export interface FabricAnswer {
  readonly fabric: Fabric;
  readonly silent: ReadonlyMap<string, string>;
  readonly documentProblem?: string | undefined;
  /** When the switches were read. Absent: just now. */
  readonly readAt?: string | undefined;
  /** Absent if no libvirt host was read. */
  readonly matrix?: NetworkMatrix | undefined;
}

export interface NetworkHealth extends Pick<FabricAnswer, "matrix" | "readAt"> {
  readonly verdict: StatusVerdict;
  readonly findings: readonly Finding[];
  /** Absent if the network could not be read. */
  readonly index?: FabricIndex;
  /** True if every host and switch was read, so that a device or port that `index` lacks does not exist. */
  readonly isWhole?: boolean;
  /** Parts that could not be read. Omits hosts and managers, which have their own alarms. */
  readonly gaps: readonly { readonly subject: string; readonly why: string }[];
}

export interface FabricObservations {
  readonly observations: readonly Observation[];
  readonly silent: ReadonlyMap<string, string>;
}

export interface PortChange {
  readonly device: string;
  readonly port: string;
  readonly before: PortVlans;
  readonly after: PortVlans;
}

export interface MoveSpec extends MoveOptions {
  /** Default: a new ID. */
  readonly id?: MoveId;
  /** Name or UUID. */
  readonly vm: string;
  /** Target host. If absent, placement selects a host. */
  readonly target?: HostName;
  /** True if the request waits for other migrations of the VM. Otherwise it is rejected while one is pending. */
  readonly queue?: boolean;
  /** ID of the task that requests the migration. */
  readonly parent?: string;
}

export interface MaintenanceOptions {
  /** VMs that are off move, too. Default: their definitions stay on the host. */
  readonly movesStopped?: boolean;
  /** Names or UUIDs of VMs that are shut down and started on another host if they cannot move while they run. */
  readonly shutDown?: readonly string[];
  /** For a preview: keeps to the targets of the last one, as the evacuation would. Default: chooses them again. */
  readonly keepsTargets?: boolean;
}

export interface BatchSpec {
  readonly moves: readonly BatchMoveSpec[];
  readonly onFailure: OnFailure;
  readonly options: MoveOptions;
  /** Disks that only a VM's host has are copied with the VM. */
  readonly copiesDisks?: boolean;
}

export interface BatchMoveSpec {
  /** Name or UUID. */
  readonly vm: string;
  readonly target?: HostName;
  /** VMs of the batch, by name or UUID, that must migrate first. */
  readonly after: readonly string[];
  readonly reason?: string;
}

export interface BulkSpec {
  readonly action: BulkAction;
  /** Names or UUIDs. */
  readonly vms: readonly string[];
  /** For `migrate`. Absent: the best host for each VM. */
  readonly target?: HostName;
  readonly options: MoveOptions;
  /** Allows stopping VMs without a stored definition, which are then deleted. */
  readonly mayVanish: boolean;
}

export interface BalanceSpec {
  readonly threshold: BalanceThreshold;
  readonly maxMoves: number;
  /** Time after which a plan that measures busy guests begins no further check. Absent: no limit. */
  readonly checksMs?: number;
  /** Busy guests are measured after the answer, which is then incomplete. */
  readonly isQuick?: boolean;
}

/** `test-wake` puts the host into standby and wakes it immediately. */
export type PowerSpec = "standby" | "wake" | "test-wake";

export interface RuleSpec {
  readonly name: string;
  readonly kind: RuleKind;
  readonly level: RuleLevel;
  /** Names or UUIDs. */
  readonly vms: readonly string[];
  readonly hosts: readonly HostName[];
  /** For `apart`: requires different fault domains. */
  readonly per?: "domain";
  /** Replaces the rule with this name. */
  readonly replace?: boolean;
}

export interface PoolSpec extends Omit<ResourcePool, "vms"> {
  /** Names or UUIDs of all members. Absent: they stay as they are. */
  readonly vms?: readonly string[] | undefined;
  /** Refuses to change an existing pool. */
  readonly isNew?: boolean;
}

export interface MoveQueueStatus {
  readonly waitsFor: readonly WaitReason[];
  readonly maxRateBps: number | null;
  readonly progress: TransferProgress | null;
  readonly predicted: Prediction | null;
  readonly curve: readonly CopyPoint[];
}

export interface MoveView extends JournalMove, MoveQueueStatus {}

export interface HostPlansPlane {
  compatibility(host: HostName, other: HostName, signal: AbortSignal): Promise<HostCompatibility>;
  /** @param hosts empty: all hosts with libvirt. @throws host.unknown. */
  cpuBaseline(hosts: readonly string[], signal: AbortSignal): Promise<CpuBaseline>;
  failover(host: HostName, signal: AbortSignal): Promise<FailoverPlan>;
  /** @throws host.unknown. */
  standby(host: HostName, action: StandbyPreview["action"], signal: AbortSignal): Promise<StandbyPreview>;
}

export interface PoolPlane {
  list(signal: AbortSignal): Promise<readonly PoolStatus[]>;
  /** Adds or changes a pool. @throws pool.unknown, pool.invalid, pool.not-admitted, store.failed. */
  set(spec: PoolSpec, actor: string, signal: AbortSignal): Promise<PoolStatus>;
  /** @throws pool.unknown, pool.invalid, store.failed. */
  remove(name: string, actor: string): Promise<void>;
  /** @param vms names or UUIDs. @throws the errors of `set`, vm.unknown, vm.ambiguous. */
  assign(
    name: string,
    vms: readonly string[],
    claims: ResourceClaims,
    actor: string,
    signal: AbortSignal,
  ): Promise<PoolStatus>;
  /** @throws pool.unknown, vm.unknown, store.failed. */
  release(name: string, vm: string, actor: string): Promise<PoolStatus>;
}

export interface LeaseChange {
  readonly action: "prepare" | "undo" | "try-watchdog";
  readonly path?: string | undefined;
  readonly dryRun: boolean;
}

export interface RetryConsent {
  /** The failed host will not start the VMs as well. */
  readonly despiteAutostart?: boolean;
  /** The VMs may lose the changes of images, UEFI variables and TPM state that the controller has missed. */
  readonly acceptOutdated?: boolean;
}

export interface FailoverPlane {
  status(): FailoverStatus;
  /** Like `status`, but first waits a few seconds for restart plans that match the present cluster. */
  checkedStatus(): Promise<FailoverStatus>;
  /** Compares what runs with what should run. Without a controller, finds only doubled VMs and shared disks. */
  audit(signal: AbortSignal): Promise<VmAudit>;
  /** Returns the VMs that should be on a host which no longer has them. They can start from their stored definitions. */
  missingVms(): Promise<readonly VmObservation[]>;
  /** Leaves out the last known copies of VMs that a failover has restarted on other hosts. */
  withoutOldCopies(snapshot: Snapshot): Snapshot;
  /** Returns the VMs that did not get libvirt's autostart back before their host left the inventory. */
  lostAutostarts(): readonly LastSeenVm[];
  powerProblems(): readonly { readonly host: HostName; readonly why: string }[];
  /**
   * Records a person's confirmation that the host is off, and restarts its VMs on other hosts.
   * @param force accepts it even if the power control reports "on".
   * @throws host.unknown, failover.alive, failover.off, store.failed.
   */
  confirmOff(host: HostName, by: string, force: boolean, signal: AbortSignal): Promise<FailoverStatus>;
  /**
   * Configures or removes the lease of a host on shared storage, or tries the host's watchdog.
   * @throws host.unknown, host.unreachable, lease.refused.
   */
  changeLease(host: HostName, change: LeaseChange, by: string, signal: AbortSignal): Promise<LeaseSetup>;
  /**
   * Tries again to restart VMs of failed hosts. Hosts on which an earlier attempt failed are included.
   * @param vms names or UUIDs; `*` matches any text.
   * @throws vm.unknown, store.failed.
   */
  retry(vms: readonly string[], consent: RetryConsent, actor: string): Promise<FailoverStatus>;
  /**
   * Cancels the restart of a VM, or accepts that it is off, has crashed or ran twice. @param vm name or UUID. @throws vm.unknown, vm.ambiguous, vm.busy, vm.running,
   * store.failed.
   */
  cancel(vm: string, actor: string): Promise<FailoverStatus>;
}

export interface ClusterPlane {
  /** Immutable. */
  snapshot(): Snapshot;
  refresh(signal: AbortSignal): Promise<Snapshot>;
}

export interface MovePlane {
  /** Checks the other hosts for a running VM. Changes nothing. @throws vm.unknown. */
  targets(vm: VmId, signal: AbortSignal): Promise<VmTargets>;
  /**
   * Queues a migration and returns immediately. Without a target, first checks which hosts could take the VM.
   * @throws vm.unknown, vm.ambiguous, vm.busy, host.unknown, host.in-maintenance, move.refused, queue.full,
   * store.failed.
   */
  request(spec: MoveSpec, actor: string, signal?: AbortSignal): Promise<MoveView>;
  /** Changes nothing. */
  preview(spec: MoveSpec, signal: AbortSignal): Promise<MovePreview>;
  /** @throws move.unknown, move.too-late. */
  cancel(id: MoveId, actor: string): Promise<MoveView>;
  /** @throws move.unknown, move.not-waiting. */
  setPriority(id: MoveId, priority: number, actor: string): Promise<MoveView>;
  /** Maximum rate in bits per second. @throws move.unknown, move.too-late. */
  limitRate(id: MoveId, maxRateBps: number, actor: string): Promise<MoveView>;
  /** @throws move.unknown. */
  find(id: MoveId): Promise<MoveView>;
  page(page: MovePage): Promise<readonly MoveView[]>;
  /** Compares predictions with results. Omits migrations without a prediction. */
  accuracy(of: Pick<MovePage, "vm" | "host">): Promise<Accuracy>;
  /** @throws move.unknown. */
  transitions(id: MoveId): Promise<readonly Transition[]>;
}

export interface BatchPlane {
  /** Changes nothing. @throws vm.unknown, vm.ambiguous, host.unknown, usage.invalid. */
  preview(spec: BatchSpec, signal: AbortSignal): Promise<BatchPlan>;
  /** @throws the errors of `preview`, and batch.refused if a VM cannot migrate and the batch must stop on failure. */
  request(spec: BatchSpec, actor: string, signal: AbortSignal): Promise<Batch>;
  /** Running migrations finish if they cannot be cancelled. @throws batch.unknown, batch.over. */
  cancel(id: BatchId, actor: string): Promise<Batch>;
  /** @throws batch.unknown. */
  find(id: BatchId): Promise<Batch>;
  /** Newest first. */
  list(limit: number): Promise<readonly Batch[]>;
}

export interface BulkPlane {
  /** Changes nothing and reads no host. @throws vm.unknown, vm.ambiguous, host.unknown. */
  preview(spec: BulkSpec): Promise<BulkPlan>;
  /** @throws the errors of `preview`, store.failed. */
  request(spec: BulkSpec, actor: string): Promise<BulkTask>;
  /** VMs whose action has begun are not interrupted, except for queued migrations. @throws bulk.unknown, bulk.over. */
  cancel(id: string, actor: string): Promise<BulkTask>;
  /** @throws bulk.unknown. */
  find(id: string): Promise<BulkTask>;
  /** Newest first. */
  list(limit: number): Promise<readonly BulkTask[]>;
}

/** Without a threshold, the setting `balance.threshold` applies. */
export type BalanceRequest = Pick<BalanceSpec, "maxMoves"> & Partial<BalanceSpec>;

export interface BalancePlane {
  /** Changes nothing. */
  plan(request: BalanceRequest, signal: AbortSignal): Promise<BalancePlan>;
}

/** The names in one rule, pool or setting that match nothing. */
export interface UnmatchedNames {
  readonly place: { readonly kind: "rule" | "pool" | "setting"; readonly name: string };
  readonly names: readonly string[];
  readonly problem: string;
  readonly fix: string;
}

export interface RulePlane {
  /** Searches the enabled rules, the pools and the settings. Uses the last survey of the hosts. */
  unmatchedNames(): Promise<readonly UnmatchedNames[]>;
  list(signal: AbortSignal): Promise<readonly RuleStatus[]>;
  /** Changes nothing. @throws the errors of `add`, except store.failed. */
  preview(spec: RuleSpec, signal: AbortSignal): Promise<RulePreview>;
  /** @throws rule.exists, rule.invalid, vm.unknown, vm.ambiguous, host.unknown, store.failed. */
  add(spec: RuleSpec, actor: string): Promise<RuleStatus>;
  /** @throws rule.unknown, store.failed. */
  setEnabled(name: string, isEnabled: boolean, actor: string): Promise<RuleStatus>;
  /** @throws rule.unknown, store.failed. */
  remove(name: string, actor: string): Promise<void>;
}

export type NewHost = Omit<InventoryHost, "name"> & { readonly name?: HostName };

export type HostGroup = readonly [HostName, ...HostName[]];

export interface HostPlane {
  /** @throws host.unknown. */
  profile(host: HostName, signal: AbortSignal): Promise<HostProfile>;
  /** @throws host.unknown. */
  system(host: HostName, signal: AbortSignal): Promise<HostSystem>;
  /** Refreshes the package lists of the host, and installs nothing. @throws host.unknown, host.unreachable, host.failed. */
  updates(host: HostName, signal: AbortSignal): Promise<HostUpdates>;
  /**
   * Without a name, uses the hostname. @throws host.invalid, host.exists, host.unreachable, host.failed, store.failed.
   */
  add(host: NewHost, actor: string): Promise<HostObservation>;
  /** Returns the address on which migrations would arrive, if the host has none set and shares a network with another. */
  proposedMigrationAddress(host: HostName): string | undefined;
  /** @throws host.unknown, host.declared; host.invalid or host.failed unless the host reports this address. */
  setMigrationAddress(host: HostName, address: string, signal: AbortSignal): Promise<void>;
  /** @throws host.unknown, host.declared. */
  setMigrationSettings(host: HostName, changes: HostMigrationSettings): Promise<void>;
  /** @throws host.unknown. */
  names(host: HostName): RememberedNames;
  /** @throws host.unknown, host.declared; host.invalid if the host lacks a network or folder. */
  setNames(host: HostName, changes: NameChanges, signal: AbortSignal): Promise<void>;
  /** Removes an added host, whose VMs keep running. @throws host.unknown, host.declared, host.busy. */
  remove(host: HostName, actor: string): Promise<void>;

  previewEvacuation(host: HostName, signal: AbortSignal, options?: MaintenanceOptions): Promise<EvacuationPlan>;
  /** Plans the evacuations of several hosts together. None of them is a target. @throws host.unknown, usage.invalid. */
  previewEvacuations(hosts: HostGroup, signal: AbortSignal, options: MaintenanceOptions): Promise<EvacuationPlan>;
  /** @throws the errors of the preview, and maintenance.blocked if a VM cannot leave. Nothing changes then. */
  enterMaintenanceOf(
    hosts: HostGroup,
    actor: string,
    signal: AbortSignal,
    options: MaintenanceOptions & { readonly allowsBlocked: boolean },
  ): Promise<readonly Evacuation[]>;
  /** Retries a stuck evacuation. Idempotent. @throws host.unknown, host.unreachable. */
  enterMaintenance(host: HostName, actor: string, options?: MaintenanceOptions): Promise<Evacuation>;
  /** Cancels queued migrations of the evacuation. Running ones finish, and VMs return only with `returnVms`. */
  exitMaintenance(host: HostName, actor: string): Promise<HostObservation>;
  /**
   * Moves the VMs back that left the host because of maintenance or a failover. null: no VM can return.
   * @throws host.unknown, host.in-maintenance, host.in-quarantine, batch.refused if no VM passes its checks.
   */
  returnVms(host: HostName, actor: string, signal: AbortSignal): Promise<Batch | null>;
  /** @throws host.unknown. */
  maintenanceVms(host: HostName): Promise<MaintenanceVms>;
  evacuation(host: HostName): Promise<Evacuation | undefined>;
  /** @param reason null ends the quarantine. @throws host.unknown, store.failed. */
  changeQuarantine(host: HostName, reason: string | null, actor: string): Promise<HostObservation>;

  /** Hosts whose VM network has no link. */
  cutOff(): readonly CutOffHost[];

  planPower(signal: AbortSignal): Promise<PowerOverview>;
  /** @throws host.unknown. */
  standby(host: HostName): Promise<HostStandby>;
  /**
   * Starts the change and returns immediately.
   * @param isForced ignores services that the host provides to other machines.
   * @throws host.unknown, host.not-awake, power.no-way, power.needed, store.failed.
   */
  changePower(host: HostName, spec: PowerSpec, actor: string, isForced?: boolean): Promise<HostStandby>;
  /** @param automation null uses the setting of the cluster. @throws host.unknown, store.failed. */
  setPowerAutomation(host: HostName, automation: PowerAutomation | null, actor: string): Promise<HostStandby>;
}

export interface FabricPlane {
  /** Reads all switches. The answer lists silent switches and an unreadable fabric document. */
  read(signal: AbortSignal): Promise<FabricAnswer>;
  /** Like read(), but also reads the Linux bridges of all hosts and the NICs of their running and paused VMs. */
  readWithHosts(signal: AbortSignal): Promise<FabricAnswer>;
  /** Returns the same from the last reading. Only a process without the regular readings reads the network. */
  current(signal: AbortSignal): Promise<FabricAnswer>;
  /** The VLANs that stopped VMs and failovers need, in addition to those of `current`. */
  reserved(signal: AbortSignal): Promise<ReservedVlans>;
  /** Checks the result of `current`. Never rejects. */
  health(): Promise<NetworkHealth>;
  /** @param listenMs time to wait for LLDP packets; 0 disables LLDP. @throws fabric.missing, fabric.invalid. */
  observe(
    listenMs: number,
    signal: AbortSignal,
  ): Promise<FabricObservations & { readonly document: Fabric | undefined }>;
  switches(signal: AbortSignal): Promise<readonly SwitchStatus[]>;
  /** Applies all changes or none. @throws fabric.unknown, fabric.changed, fabric.not-applied, host.unreachable. */
  changePorts(changes: readonly PortChange[], actor: string, signal: AbortSignal): Promise<readonly PortChange[]>;
}

export interface ReadinessPlane {
  /** Tests the networks and the settings of all hosts that answer. `FabricPlane.current` returns the results. */
  test(signal: AbortSignal): Promise<void>;
}

export interface TrafficPlane {
  status(): TrafficStatus;
  ofVm(vm: { readonly id: VmId; readonly name: string }): Promise<VmTraffic>;
}

export interface AutomationPlane {
  current(): Automation;
  pause(reason: string, actor: string): Promise<Automation>;
  resume(actor: string): Promise<Automation>;
}

/** Samples of the last hour, oldest first. */
export interface LoadPlane {
  of(host: HostName): readonly LoadSample[];
  readonly links: {
    /** The direction that leaves the given end. */
    pointsOf(link: string, from: PortRef, nowMs: number): readonly LinkPoint[];
    curvesOf(move: MoveId): readonly LinkCurve[] | undefined;
  };
  /** The slot of 15 minutes that is not stored yet. */
  readonly averages: { openSlotOf(subject: LoadSubject, now: string): TimedLoad | undefined };
  readonly vms: { of(vm: VmId): readonly LoadSample[] };
}

export interface AlarmPlane {
  list(signal: AbortSignal): Promise<readonly Alarm[]>;
  /** @throws alarm.unknown, store.failed. */
  acknowledge(id: string, by: string, comment: string, signal: AbortSignal): Promise<Alarm>;
  /** Names of the configured notification channels. */
  channels(): readonly string[];
  /** Sends a test alarm to every receiver. */
  test(): Promise<readonly { readonly name: string; readonly problem: string | null }[]>;
}

export interface ProblemPlane {
  /** Asks no host while a controller runs. */
  list(signal: AbortSignal): Promise<ProblemList>;
}

export interface SlowdownPlane {
  /** Likely causes first. Empty if the VM does not run. @throws vm.unknown */
  of(vm: VmId, signal: AbortSignal): Promise<readonly Slowdown[]>;
}

export interface ControlPlane {
  readonly activities: ActivityPlane;
  readonly slowdowns: SlowdownPlane;
  readonly problems: ProblemPlane;
  readonly drills: DrillPlane;
  readonly alarms: AlarmPlane;
  readonly tasks: TaskPlane;
  readonly loads: LoadPlane;
  readonly cluster: ClusterPlane;
  readonly hosts: HostPlane;
  readonly hostPlans: HostPlansPlane;
  readonly vms: VmPlane;
  readonly moves: MovePlane;
  readonly diskMoves: DiskMovePlane;
  readonly batches: BatchPlane;
  readonly bulk: BulkPlane;
  readonly balance: BalancePlane;
  readonly rules: RulePlane;
  readonly pools: PoolPlane;
  readonly failover: FailoverPlane;
  readonly updates: UpdatePlane;
  readonly fabric: FabricPlane;
  readonly readiness: ReadinessPlane;
  readonly traffic: TrafficPlane;
  readonly storage: StoragePlane;
  readonly automation: AutomationPlane;
  readonly managers: ManagerPlane;
  readonly ssh: SshPlane;
  readonly switches: SwitchPlane;
  readonly powerControls: PowerControlPlane;
}
