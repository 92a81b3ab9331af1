/**
 * Persistent data: migrations, operator settings, events and accounts. Only one writer at a time.
 *
 * Duties of all parts:
 * 1. A write is atomic and resolves only when the data would survive the death of this process.
 * 2. A failed write rejects with `store.failed`, and the store remains usable.
 * 3. Opening a second writer fails with `store.locked` and names the current writer. A dead writer is replaced.
 */
import type { FabricPort, Link } from "@trunkline/fabric";
import type {
  DiskMoveState,
  EarlierChecks,
  MoveEvent,
  MoveState,
  NetworkTest,
  Observation,
} from "@trunkline/migration";
import type {
  AlarmRecord,
  Automation,
  Batch,
  BatchId,
  BulkRecord,
  CarriedDescriptions,
  ClusterEvent,
  DiskChange,
  DiskLeftover,
  DiskMoveReport,
  DiskMoveRequest,
  DiskMoveStep,
  FolderProof,
  HostName,
  HostRecord,
  InventoryHost,
  KeptDefinitionEntry,
  BackedUpVm,
  LastSeenVm,
  LinkEffect,
  LoggedEvent,
  MoveId,
  MoveReport,
  MoveRequest,
  PowerLedger,
  ReplacedDefinition,
  ResourcePool,
  Role,
  Rule,
  Scope,
  TrafficHistory,
  UpdateRun,
  ValueChange,
  VmId,
  VmPlacements,
  VmRestart,
  ManagedHostNetwork,
} from "@trunkline/model";
import type { HostLink } from "./host/host-link.ts";
import type { LoadHistory } from "./load-history.ts";
import type { TaskChange, TaskRecords } from "./task-records.ts";

export interface Store {
  /** Is the same for each process that opens this store, and differs for a copy in another place. */
  readonly identity: string;
  readonly journal: Journal;
  readonly events: EventLog;
  readonly intents: Intents;
  readonly accounts: Accounts;
  readonly audit: AuditLog;
  readonly answers: AnswerLog;
  readonly loads: LoadHistory;
  readonly definitions: Definitions;
  readonly disks: DiskRecords;
  readonly tasks: TaskRecords;
  /** Writes a consistent copy while the store is in use. The file must not exist. */
  backup(path: string): Promise<void>;
  close(): Promise<void>;
}

/**
 * Migration journal. Each step is recorded before it is executed. Records of one migration keep their order and are
 * never changed. Only the request of a queued migration can be amended. Each record is also written to the event log
 * and to the task of the migration, in the same transaction.
 */
export interface Journal {
  readonly readOnly: boolean;
  addMove(request: MoveRequest, state: MoveState): Promise<void>;
  /** Replaces the request of a queued migration, because the VM's host is known only when the migration starts. */
  amend(id: MoveId, request: MoveRequest): Promise<void>;
  /** The last state removes a report that calls the result unknown. */
  append(id: MoveId, event: MoveEvent, state: MoveState): Promise<void>;
  addReport(id: MoveId, report: MoveReport): Promise<void>;
  /** Replaces the lasting effect in the report. Writes no event, because the migration ended long before. */
  addEffect(id: MoveId, effect: LinkEffect): Promise<void>;
  listMoves(limit: number): Promise<readonly JournalMove[]>;
  pageMoves(page: MovePage): Promise<readonly JournalMove[]>;
  /** The last 1,000 finished migrations, newest first. Loops use this, because it reads only what has changed. */
  summaries(): Promise<readonly MoveSummary[]>;
  findMove(id: MoveId): Promise<JournalMove | undefined>;
  transitions(id: MoveId): Promise<readonly Transition[]>;
  unfinished(): Promise<readonly JournalMove[]>;
  /** Ended migrations without a report, because the process died before writing it. */
  unreported(): Promise<readonly JournalMove[]>;
  /** Returns the descriptions that migrations have not restored yet. */
  carried(): Promise<readonly CarriedDescriptions[]>;
  /** Adds the descriptions that a migration carries, or replaces them. */
  putCarried(descriptions: CarriedDescriptions): Promise<void>;
  removeCarried(id: MoveId): Promise<void>;
  close(): Promise<void>;
}

export interface MovePage {
  readonly limit: number;
  readonly after?: MoveId;
  /** Name or UUID. */
  readonly vm?: string;
  readonly host?: HostName;
  readonly isOver?: boolean;
  readonly idPrefix?: string;
}

export interface JournalMove {
  readonly request: MoveRequest;
  readonly state: MoveState;
  readonly createdAt: string;
  readonly changedAt: string;
  readonly report: MoveReport | null;
}

export interface MoveSummary {
  readonly request: Pick<MoveRequest, "id" | "vm" | "vmName" | "source" | "target" | "isTrial"> & {
    readonly asked: Pick<MoveRequest["asked"], "origin">;
  };
  readonly changedAt: string;
  readonly report: Pick<MoveReport, "moveId" | "vm" | "source" | "target" | "outcome" | "reached" | "failure"> | null;
  /** The links that carried the migration, or whose load it changed. */
  readonly links?: readonly string[];
}

export type DiskMoveSummary = Pick<JournalDiskMove, "request" | "state" | "changedAt">;

export interface Transition {
  readonly sequence: number;
  readonly at: string;
  readonly event: MoveEvent | null;
  readonly state: MoveState;
}

/**
 * Event log with consecutive numbers. A reader continues after its last number and receives all later events, or an
 * error if some were deleted.
 */
export interface EventLog {
  append(event: ClusterEvent): Promise<LoggedEvent>;
  appendAll(events: readonly ClusterEvent[]): Promise<void>;
  since(sequence: number, limit: number): Promise<readonly LoggedEvent[]>;
  /** Numbers of the oldest and newest event in the store. Both are 0 if the log is empty. */
  range(): Promise<{ readonly oldest: number; readonly newest: number }>;
  /** Calls the listener after each write, in the order of the numbers. @returns Function that removes the listener. */
  onAppend(listener: (event: LoggedEvent) => void): () => void;
}

/** The last VLANs that were read from a switch (`ports`) or a Linux host (`links`). */
export interface DeviceReading {
  readonly device: string;
  /** When the device last reported its network. Blocks and traffic have their own times. */
  readonly readAt?: string;
  readonly ports?: readonly FabricPort[];
  readonly links?: readonly HostLink[];
  /** For the host of a manager: its last network without pending changes. */
  readonly network?: ManagedHostNetwork;
  /** The cables that a switch has reported by LLDP or CDP. */
  readonly cables?: readonly Link[];
  /** The sampled traffic of the VMs on a host. */
  readonly traffic?: readonly TrafficHistory[];
  /** The losses and blocks that nothing has disproved at a host. */
  readonly observations?: readonly Observation[];
  /** Schema 26 and earlier: the networks that did not reach a host in its last test, by their ID. */
  readonly missingNetworks?: Readonly<Record<string, NetworkTest & { readonly group?: string }>>;
  /** Schema 26 and earlier: blocks about the network of a host, by the ID of the VM that was checked. */
  readonly blocks?: Readonly<Record<string, EarlierChecks>>;
}

/**
 * Desired state set by operators, and the progress towards it. `put` methods add a record or replace the record with
 * the same key. Lists are sorted by their key, except batches. A `change` is stored in the transaction of its record.
 */
export interface Intents {
  hosts(): Promise<readonly InventoryHost[]>;
  putHost(host: InventoryHost): Promise<void>;
  removeHost(host: HostName): Promise<void>;
  automation(): Promise<Automation>;
  putAutomation(automation: Automation): Promise<void>;
  hostRecords(): Promise<readonly HostRecord[]>;
  putHostRecord(record: HostRecord, change?: TaskChange): Promise<void>;
  removeHostRecord(host: HostName, change?: TaskChange): Promise<void>;
  rules(): Promise<readonly Rule[]>;
  putRule(rule: Rule): Promise<void>;
  removeRule(name: string): Promise<void>;
  pools(): Promise<readonly ResourcePool[]>;
  putPool(pool: ResourcePool): Promise<void>;
  removePool(name: string): Promise<void>;
  /** Settings that were changed at runtime. Keys are the configuration field names joined by dots. */
  settings(): Promise<Readonly<Record<string, string | number | boolean | readonly string[]>>>;
  putSettings(settings: Readonly<Record<string, string | number | boolean | readonly string[]>>): Promise<void>;
  alarms(): Promise<readonly AlarmRecord[]>;
  putAlarm(record: AlarmRecord): Promise<void>;
  removeAlarm(id: string): Promise<void>;
  deviceReadings(): Promise<readonly DeviceReading[]>;
  putDeviceReading(reading: DeviceReading): Promise<void>;
  removeDeviceReading(device: string): Promise<void>;
  restarts(): Promise<readonly VmRestart[]>;
  putRestart(restart: VmRestart): Promise<void>;
  removeRestart(vm: VmId): Promise<void>;
  powerLedger(): Promise<PowerLedger | undefined>;
  putPowerLedger(ledger: PowerLedger): Promise<void>;
  placements(): Promise<readonly VmPlacements[]>;
  findPlacements(vm: VmId): Promise<VmPlacements | undefined>;
  putPlacements(placements: VmPlacements): Promise<void>;
  removePlacements(vm: VmId): Promise<void>;
  addBulkTask(record: BulkRecord, vms: readonly VmId[], change?: TaskChange): Promise<void>;
  /** Replaces the record of a task that `addBulkTask` has added. */
  putBulkTask(record: BulkRecord, change?: TaskChange): Promise<void>;
  findBulkTask(id: string): Promise<BulkRecord | undefined>;
  /** Newest first. */
  listBulkTasks(limit: number): Promise<readonly BulkRecord[]>;
  /** Oldest first, with all VMs of the task. */
  runningBulkTasks(): Promise<readonly (readonly [BulkRecord, readonly VmId[]])[]>;
  putUpdateRun(run: UpdateRun, change?: TaskChange): Promise<void>;
  findUpdateRun(id: string): Promise<UpdateRun | undefined>;
  /** Newest first. */
  listUpdateRuns(limit: number): Promise<readonly UpdateRun[]>;
  putBatch(batch: Batch, change?: TaskChange): Promise<void>;
  findBatch(id: BatchId): Promise<Batch | undefined>;
  /** Newest first. */
  listBatches(limit: number): Promise<readonly Batch[]>;
  /** Oldest first. */
  runningBatches(): Promise<readonly Batch[]>;
}

/** Last known definitions of VMs. `put` methods add records or replace those with the same key, in one write. */
export interface Definitions {
  /** Returns all stored definitions, sorted by the VM's name. */
  list(): Promise<readonly KeptDefinitionEntry[]>;
  find(vm: VmId): Promise<BackedUpVm | undefined>;
  put(definitions: readonly BackedUpVm[]): Promise<void>;
  remove(vms: readonly VmId[]): Promise<void>;
  /** Returns definitions of the VM on other hosts that the current one replaced, newest first. */
  replaced(vm: VmId): Promise<readonly ReplacedDefinition[]>;
  putReplaced(definition: ReplacedDefinition): Promise<void>;
  diskChanges(): Promise<readonly DiskChange[]>;
  putDiskChange(change: DiskChange): Promise<void>;
  removeDiskChange(vm: VmId): Promise<void>;
  folderProofs(): Promise<readonly FolderProof[]>;
  putFolderProof(proof: FolderProof): Promise<void>;
  removeFolderProof(proof: FolderProof): Promise<void>;
  lastSeen(): Promise<readonly LastSeenVm[]>;
  putLastSeen(vms: readonly LastSeenVm[]): Promise<void>;
  removeLastSeen(vms: readonly VmId[]): Promise<void>;
}

export interface DiskRecords {
  /** Adds a disk move, or replaces its record, together with an event. Each state is stored before its effects run. */
  putMove(move: JournalDiskMove): Promise<void>;
  /** The last 1,000 disk moves, newest first. Loops use this, because it reads only what has changed. */
  summaries(): Promise<readonly DiskMoveSummary[]>;
  findMove(id: MoveId): Promise<JournalDiskMove | undefined>;
  /** Newest first. @throws move.unknown for an unknown `after`. */
  pageMoves(page: MovePage): Promise<readonly JournalDiskMove[]>;
  /** Oldest first, without a limit. */
  unfinishedMoves(): Promise<readonly JournalDiskMove[]>;
  leftovers(): Promise<readonly DiskLeftover[]>;
  putLeftover(leftover: DiskLeftover): Promise<void>;
  removeLeftover(id: string): Promise<void>;
}

export interface JournalDiskMove {
  readonly request: DiskMoveRequest;
  readonly state: DiskMoveState;
  /** State changes, oldest first. */
  readonly steps: readonly DiskMoveStep[];
  readonly createdAt: string;
  readonly changedAt: string;
  /** Stored together with the last state. */
  readonly report: DiskMoveReport | null;
  /** Links to network storage that carry the copy, each with the device that sends. */
  readonly links?: readonly { readonly link: string; readonly from: string }[];
  /** Rate that the budgets of these links granted. */
  readonly shareBps?: number;
}

/** User accounts and credentials. Secrets are stored only as hashes. */
export interface Accounts {
  users(): Promise<readonly UserRecord[]>;
  putUser(user: UserRecord): Promise<void>;
  removeUser(name: string): Promise<void>;
  credentials(): Promise<readonly CredentialRecord[]>;
  findCredential(secretHash: string): Promise<CredentialRecord | undefined>;
  putCredential(credential: CredentialRecord): Promise<void>;
  removeCredential(id: string): Promise<void>;
}

export interface UserRecord {
  readonly name: string;
  readonly role: Role;
  /** Password hash: scrypt with its parameters and salt. For OpenID users, the provider's user ID. */
  readonly passwordHash: string;
  readonly createdAt: string;
}

export interface CredentialRecord {
  readonly id: string;
  readonly kind: "token" | "login";
  readonly actor: string;
  readonly role: Role;
  readonly secretHash: string;
  readonly createdAt: string;
  readonly expiresAt: string | null;
  readonly scopes?: readonly Scope[];
}

/** Audit log of all actions in order, including refused ones. Each entry contains the hash of the previous entry. */
export interface AuditLog {
  append(entry: AuditEntry): Promise<void>;
  page(before: number | undefined, limit: number, span?: TimeSpan): Promise<readonly AuditRecord[]>;
  since(after: number, limit: number, span?: TimeSpan): Promise<readonly AuditRecord[]>;
  /**
   * Adds missing hashes, then deletes entries before `olderThan` in batches and records the deletion.
   * @param olderThan Null: deletes nothing.
   * @returns true if more work may remain.
   */
  tidy(olderThan: string | null): Promise<boolean>;
}

export interface TimeSpan {
  readonly since?: Date;
  readonly until?: Date;
}

export interface AuditRecord extends AuditEntry {
  readonly sequence: number;
  /** Hash of the previous entry. Null for the first entry. Missing, like `hash`, if the entry has no hash yet. */
  readonly previous?: string | null;
  readonly hash?: string;
}

export interface AuditEntry {
  readonly at: string;
  readonly actor: string;
  readonly role: Role | "none";
  readonly action: string;
  readonly subject: string;
  /** Names at that time of the VMs whose UUIDs the subject contains. */
  readonly vms?: readonly NamedVm[];
  readonly status: number;
  readonly reason?: string;
  /** Old and new values. Secrets are left out. */
  readonly changes?: readonly ValueChange[];
  readonly requestId: string;
  readonly address?: string;
}

export interface NamedVm {
  readonly id: VmId;
  readonly name: string;
}

/**
 * Answers to requests that change something, by idempotency key. A repeated request gets the same answer and has no
 * further effect.
 */
export interface AnswerLog {
  find(actor: string, key: string): Promise<StoredAnswer | undefined>;
  put(answer: StoredAnswer): Promise<void>;
  remove(actor: string, key: string): Promise<void>;
  removeOlderThan(at: string): Promise<void>;
}

export interface StoredAnswer {
  readonly actor: string;
  readonly key: string;
  /** Hash of method, path and body. Detects different requests with the same key. */
  readonly fingerprint: string;
  /** Null while the first request is running. After a crash its result is unknown. */
  readonly answer: { readonly status: number; readonly body: string } | null;
  readonly at: string;
}
