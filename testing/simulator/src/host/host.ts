/**
 * A simulated host: its libvirt daemon, its QEMU processes and the resources that they use. VMs continue while the
 * daemon is dead, but no events are sent.
 */
import type {
  JobKind,
  PowerReason,
  PowerState,
  DomainState,
  TransferFigures,
  Version,
  VmId,
  ControllerMark,
} from "@trunkline/model";
import type { DiskImageRef, HypervisorEvent } from "@trunkline/ports";
import { pace } from "../limits.ts";
import { isCephPath } from "./ceph.ts";
import type { Descriptions } from "./descriptions.ts";
import type { LiveDisk } from "./disk-copy.ts";
import { HostLease } from "./host-lease.ts";
import type { ImageCopy } from "./image-copy.ts";
import type { SharedState } from "./shared-state.ts";
import type { Memory } from "./ledger.ts";
import { bytesOf } from "./spec.ts";
import type { HostSpec } from "./spec.ts";
import type { DiskRefs, Vm } from "./vm.ts";

export interface HostedTransfer {
  copyEnded(copy: Copy): void;
  daemonDied(host: Host): void;
  daemonBack(host: Host): void;
  clientLost(client: Client): void;
}

export interface Client {
  readonly host: Host;
  report(event: HypervisorEvent): void;
  closeByHost(why: string): void;
}

export interface Definition {
  readonly vm: Vm;
  readonly disks: DiskRefs;
}

/** libvirt calls a guest crashed that has panicked and keeps its memory. */
export const reportedPower = (copy: Copy | undefined): PowerState =>
  copy?.reason === "panicked" ? "crashed" : (copy?.power ?? "shutoff");

export interface Copy {
  readonly vm: Vm;
  readonly host: Host;
  readonly memory: Memory;
  readonly disks: ReadonlyMap<string, LiveDisk>;
  power: "running" | "paused";
  reason: PowerReason;
  job: JobKind;
  transfer: HostedTransfer | undefined;
  isAlive: boolean;
  readonly onEnd: Set<() => void>;
  readonly ports: readonly string[];
  readonly startedMs: number;
  readonly pid: number;
  cpuTimeNs: number;
  cpuWaitNs: number;
  trafficBytes: number;
  /** The guest does nothing, and its agent does not answer. */
  isHung: boolean;
  /** Calls that wait for the VM's job while QEMU starts or exits. Undefined at other times. */
  waiters: Set<() => void> | undefined;
}

export interface Ending {
  readonly reason: Extract<PowerReason, "shutdown" | "destroyed" | "crashed" | "saved" | "failed" | "migrated-away">;
  /** Reason in the VM's state, if it differs from the reason in the event. */
  readonly stateReason?: PowerReason;
  readonly isByOutsider?: true;
  /** Why the end of the VM's newest copy is no violation. Undefined: it is one. */
  readonly excuse?: string | undefined;
}

/** `host`: libvirt's autostart. `outsider`: somebody without Trunkline, or libvirt-guests. */
export type Starter = "controller" | "host" | "outsider";

export class Host {
  readonly name: string;
  readonly uri: string;
  readonly uuid: string;
  readonly spec: HostSpec;
  readonly shared: SharedState;
  qemu: Version;
  daemon: "up" | "down" | "hung" = "up";
  power: "on" | "off" | "standby" = "on";
  readonly copies = new Map<VmId, Copy>();
  /** QEMU processes that still run, although libvirt has lost them. */
  readonly #lost = new Map<VmId, Copy>();
  #nextPid = firstPid;
  readonly #definitions = new Map<VmId, Definition>();
  /** Definitions that return if the host loses its power before their folder is written to disk. */
  readonly #unsynced = new Map<VmId, { readonly before: Definition; readonly untilMs: number }>();
  /** libvirt keeps these reasons only in the memory of its daemon. */
  readonly #stopReasons = new Map<VmId, PowerReason>();
  readonly autostarted = new Set<VmId>();
  /** By their keys. */
  readonly marks = new Map<string, ControllerMark>();
  /** False: libvirt has no driver for secrets, or its access rules forbid them. */
  takesMarks = true;
  /** Age of the memory that `virsh managedsave` has stored for a VM. The next start resumes it. */
  readonly savedMemory = new Map<VmId, number>();
  /** libvirt-guests with ON_BOOT=start: at boot, the host starts or resumes `guestsAtShutdown`. */
  resumesGuests = false;
  /** VMs that ran when the last orderly shutdown began. */
  guestsAtShutdown: readonly VmId[] = [];
  /** The real address, which may differ from the inventory. */
  migrationAddress: string | undefined;
  /** Called before a started VM runs. Returns true if an outsider is responsible for the start, whoever made it. */
  onStart: ((copy: Copy, starter: Starter) => boolean) | undefined;
  /** Called after a copy has ended. */
  onStop: ((copy: Copy, ending: Ending) => void) | undefined;
  /** Called when the signal is sent. QEMU may need minutes to exit. */
  onKill: ((copy: Copy, ending: Ending) => void) | undefined;
  readonly descriptions = new Map<VmId, Descriptions>();
  /** Copies for stopped VMs by their ID. Undefined: the ID was ended before its copy began. */
  /** Stopped VMs whose definition is on its way to another host. The job of each ends with its connection. */
  readonly leaving = new Map<VmId, { readonly isOpen: boolean }>();
  readonly imageCopies = new Map<string, ImageCopy | undefined>();
  readonly clients = new Set<Client>();
  readonly lastTransfers = new Map<VmId, TransferFigures>();
  readonly peak = { in: 0, out: 0 };
  readonly lease: HostLease | undefined;
  /** Called when another host asks this one through the storage to reset itself. Returns the effect of the reset. */
  onResetRequest: (() => () => void) | undefined;
  /** Returns the time for which a start of the VM hangs before it fails. Undefined: the start is normal. */
  startHangsMs: ((vm: Vm) => number | undefined) | undefined;
  /** The management network is cut, so libvirt and the shell cannot be reached. */
  isCutOff = false;
  cpuBusyNs = 0;
  daemonLife = 0;
  latencyMs: number = pace.latencyMs;
  #busySinceMs = 0;
  #bootedMs = -pace.upBeforeMs;
  #nextPort = 0;
  readonly #held: (() => void)[] = [];

  constructor(shared: SharedState, spec: HostSpec) {
    this.shared = shared;
    this.spec = spec;
    this.name = spec.name;
    this.qemu = spec.hypervisorVersion ?? { major: 8, minor: 2, patch: 2 };
    this.uri = spec.uri ?? `qemu+sim://${spec.name}/system`;
    this.migrationAddress = spec.migration?.address;
    this.uuid = shared.random.uuid();
    this.lease = spec.lease && new HostLease(spec.lease, shared.timers, () => this.power === "on");
  }

  get uptimeMs(): number {
    return this.shared.timers.nowMs() - this.#bootedMs;
  }

  get bootId(): string {
    return `${this.name}-${Math.round(this.#bootedMs)}`;
  }

  get answers(): boolean {
    return this.power === "on" && this.daemon === "up";
  }

  domainState(vm: VmId): DomainState {
    const copy = this.copies.get(vm);
    if (copy !== undefined) return { kind: "present", power: reportedPower(copy), reason: copy.reason, job: copy.job };
    if (this.definitions.has(vm))
      return { kind: "present", power: "shutoff", reason: this.stopReasonOf(vm), job: "none" };
    return { kind: "absent" };
  }

  stopReasonOf(vm: VmId): PowerReason {
    return this.#stopReasons.get(vm) ?? "other";
  }

  /** Returns the QEMU process of a VM, also if libvirt has lost it. */
  processOf(vm: VmId): Copy | undefined {
    return this.#lost.get(vm) ?? this.copies.get(vm);
  }

  /** Memory assigned to its VMs. */
  get memoryUsedMiB(): number {
    return [...this.copies.values()].reduce((sum, copy) => sum + copy.vm.memoryMiB, 0);
  }

  /** Memory that its VMs really use. */
  get memoryHeldMiB(): number {
    const bytes = [...this.copies.values()].reduce((sum, copy) => sum + copy.vm.memoryInUseBytes, 0);
    return Math.ceil(bytes / bytesOf(1));
  }

  get definitions(): ReadonlyMap<VmId, Definition> {
    return this.#definitions;
  }

  define(vm: Vm, disks: DiskRefs = vm.disks): void {
    const before = this.#definitions.get(vm.id);
    if (before !== undefined && this.#hasSwitched(before.disks, disks))
      this.#unsynced.set(vm.id, { before, untilMs: this.shared.timers.nowMs() + pace.folderSyncMs });
    this.#store({ vm, disks });
  }

  /** @returns false if the host has no definition of the VM. */
  undefine(vm: Vm): boolean {
    this.shared.disks.stores(vm, this.name, undefined);
    this.#unsynced.delete(vm.id);
    this.#stopReasons.delete(vm.id);
    if (!this.copies.has(vm.id)) this.descriptions.delete(vm.id);
    return this.#definitions.delete(vm.id);
  }

  /** Writes renamed definitions to disk, like `sync /etc/libvirt/qemu`. */
  syncDefinitions(): void {
    this.#unsynced.clear();
  }

  #store(definition: Definition): void {
    const { vm, disks } = definition;
    this.#definitions.set(vm.id, definition);
    const images = [...disks.values()].map(({ path }) => [path, this.shared.storage.find(this.spec, path)] as const);
    this.shared.disks.stores(vm, this.name, new Map(images));
  }

  /** True if a disk has another image with data of the same disk. */
  #hasSwitched(before: DiskRefs, after: DiskRefs): boolean {
    const holds = (ref: DiskImageRef | undefined): string | undefined =>
      ref && this.shared.storage.find(this.spec, ref.path)?.holds;
    return [...after].some(([target, ref]) => {
      const old = before.get(target);
      return old?.path !== ref.path && holds(old) !== undefined && holds(old) === holds(ref);
    });
  }

  /** True if the definition of the VM names images that other images have replaced. */
  hasOldDisks(id: VmId): boolean {
    const definition = this.#definitions.get(id);
    if (definition === undefined) return false;
    return [...definition.disks].some(([target, { path }]) => definition.vm.disks.get(target)?.path !== path);
  }

  storedDisksOf(vm: Vm): DiskRefs {
    return this.#definitions.get(vm.id)?.disks ?? vm.disks;
  }

  /** Starts a VM that has run since the host booted, for the beginning of a simulation. */
  bootWithHost(vm: Vm): Copy {
    return this.boot(vm, "outsider", this.#bootedMs);
  }

  boot(vm: Vm, starter: Starter = "controller", startedMs?: number): Copy {
    const copy = this.#make(vm, this.#open(vm, this.storedDisksOf(vm)), "booted", startedMs);
    const saved = this.savedMemory.get(vm.id);
    this.savedMemory.delete(vm.id);
    if (saved !== undefined) copy.memory.counter = saved;
    if (this.onStart?.(copy, starter) === true || starter === "outsider")
      this.shared.ledger.blameOutsider(vm.id, copy.memory);
    else this.shared.disks.boots(copy.disks.values());
    const run = (): void => {
      this.run(copy, "booted");
      // libvirt's reason is "restored", which the ports do not list.
      if (saved !== undefined) copy.reason = "other";
      this.#announce(copy, [0]);
    };
    if (vm.startMs === 0 || startedMs !== undefined) run();
    else
      this.#hold(copy, vm.startMs, () => {
        if (saved === undefined) this.shared.ledger.readsDisk(vm.id, copy.memory);
        run();
      });
    return copy;
  }

  /** Like `end`, but libvirt lists the VM until QEMU has freed its memory. The guest stops at once. */
  kill(copy: Copy, how: string, ending: Ending): void {
    this.onKill?.(copy, ending);
    if (copy.vm.exitMs === 0) return this.end(copy, how, ending);
    this.shared.ledger.pauses(copy.vm.id, copy.memory);
    this.shared.disks.pauses(copy.disks.values());
    this.#hold(copy, copy.vm.exitMs, () => this.end(copy, how, ending));
  }

  /** Runs `work` when the copy no longer starts or exits. */
  whenIdle(copy: Copy, work: () => void): void {
    if (copy.waiters === undefined) work();
    else copy.waiters.add(work);
  }

  /** Holds the VM's job until `then` has run. A later call replaces `then`. */
  #hold(copy: Copy, forMs: number, then: () => void): void {
    const waiters = new Set(copy.waiters);
    [copy.waiters, copy.job] = [waiters, copy.job === "none" ? "other" : copy.job];
    this.shared.timers.after(forMs, () => {
      if (copy.waiters !== waiters) return;
      if (copy.job === "other") copy.job = "none";
      then();
      release(copy);
    });
  }

  /** Starts a VM from its definition. @returns why the host refuses; undefined if the VM runs. */
  start(id: VmId, starter: Starter): string | undefined {
    const definition = this.#definitions.get(id);
    if (definition === undefined) return `Domain not found: no domain with matching uuid '${id}'`;
    const refusal = this.startRefusal(definition);
    if (refusal === undefined) this.boot(definition.vm, starter);
    return refusal;
  }

  /** Like `refusal`, but also tests the locks of files, and records a failed start. */
  startRefusal({ vm, disks }: Definition): string | undefined {
    const { locksFiles, storage } = this.shared;
    const [, locked] =
      [...disks].find(
        ([target, { path }]) =>
          locksFiles &&
          !isCephPath(path) &&
          this.shared.disks.rivalsFor(storage.find(this.spec, path), vm.sharedDisks.has(target)).length > 0,
      ) ?? [];
    const refusal =
      this.refusal(vm, disks) ??
      (locked &&
        `internal error: process exited while connecting to monitor: Failed to get "write" lock. Is another process using the image [${locked.path}]?`);
    if (refusal !== undefined && !this.copies.has(vm.id)) this.#stopReasons.set(vm.id, "failed");
    return refusal;
  }

  /** libvirt allows each name and each UUID once on a host. */
  nameConflict({ id, name }: Vm): string | undefined {
    const known = [...this.#definitions.values(), ...this.copies.values()];
    const other = known.find(({ vm }) => (vm.id === id) !== (vm.name === name))?.vm;
    if (other === undefined) return undefined;
    return `operation failed: domain '${other.name}' ${other.id === id ? "is already defined" : "already exists"} with uuid ${other.id}`;
  }

  /** Starts a QEMU process that waits for its storage. libvirt reports it as paused and starting up, until it fails. */
  hangInStart(vm: Vm, forMs: number): Copy {
    const copy = this.#make(vm, this.#open(vm, this.storedDisksOf(vm)), "booted");
    this.shared.timers.after(forMs, () => this.end(copy, "its start failed", { reason: "failed" }));
    return copy;
  }

  /** @param copied disks whose data arrives with the VM. */
  receive(vm: Vm, disks: DiskRefs, transfer: HostedTransfer, copied: readonly string[] = []): Copy {
    const copy = this.#make(vm, this.#open(vm, disks, copied), "incoming");
    copy.transfer = transfer;
    copy.job = "migration-in";
    this.emit({ kind: "started", vm: vm.id, byMigration: true });
    this.countMoves();
    return copy;
  }

  run(copy: Copy, reason: PowerReason): void {
    this.settleLoad();
    copy.power = "running";
    copy.reason = reason;
    this.#countTraffic();
    this.shared.ledger.runs(copy.vm.id, copy.memory);
    this.shared.disks.writes(copy.disks.values());
    const kind = reason === "booted" ? "started" : "resumed";
    this.emit({ kind, vm: copy.vm.id, byMigration: reason === "migrated" });
    if (reason === "migrated" || reason === "postcopy") this.#announce(copy, pace.announceMs);
  }

  announceAgain(copy: Copy, rounds?: "once"): void {
    this.#announce(copy, rounds === "once" ? [0] : pace.announceMs);
  }

  becomes(copy: Copy, reason: PowerReason): void {
    copy.reason = reason;
    this.emit({ kind: "resumed", vm: copy.vm.id, byMigration: reason === "migrated" });
  }

  pause(copy: Copy, reason: PowerReason): void {
    this.settleLoad();
    copy.power = "paused";
    copy.reason = reason;
    this.#countTraffic();
    this.shared.ledger.pauses(copy.vm.id, copy.memory);
    this.shared.disks.pauses(copy.disks.values());
    this.emit({ kind: "suspended", vm: copy.vm.id, byMigration: reason === "migration" });
  }

  end(copy: Copy, how: string, ending: Ending): void {
    const { reason, stateReason = reason, excuse } = ending;
    if (!copy.isAlive) return;
    this.settleLoad();
    copy.isAlive = false;
    copy.power = "paused";
    (this.#lost.get(copy.vm.id) === copy ? this.#lost : this.copies).delete(copy.vm.id);
    if (this.definitions.has(copy.vm.id)) this.#stopReasons.set(copy.vm.id, stateReason);
    else this.descriptions.delete(copy.vm.id);
    this.#countTraffic();
    for (const port of copy.ports) this.shared.network.unplug(this.name, port);
    this.shared.ledger.ended(copy.vm.id, copy.memory, how, copy.reason === "starting-up" ? "it never ran" : excuse);
    this.shared.disks.pauses(copy.disks.values());
    this.shared.disks.closes(copy.disks.values());
    for (const { copy: running } of copy.disks.values()) running?.stop();
    this.emit({ kind: "stopped", vm: copy.vm.id, byMigration: reason === "migrated-away", reason });
    this.onStop?.(copy, ending);
    const { transfer } = copy;
    copy.transfer = undefined;
    transfer?.copyEnded(copy);
    for (const listener of copy.onEnd) listener();
    release(copy);
  }

  onEnd(copy: Copy, listener: () => void): () => void {
    copy.onEnd.add(listener);
    return () => void copy.onEnd.delete(listener);
  }

  emit(event: HypervisorEvent): void {
    if (this.power !== "on" || this.daemon === "down") return;
    this.whenServing(() => {
      for (const client of this.clients) client.report(event);
    });
  }

  /** Runs work that reaches the daemon, at once or after it recovers from a hang. A dead daemon loses it. */
  whenServing(work: () => void): void {
    if (this.answers) work();
    else if (this.power === "on" && this.daemon === "hung") this.#held.push(work);
  }

  /** Handles a client that closed its connection or died: libvirt cancels its migrations. */
  lose(client: Client): void {
    this.whenServing(() => {
      for (const copy of this.copies.values()) copy.transfer?.clientLost(client);
    });
  }

  killDaemon(): void {
    if (this.power !== "on" || this.daemon === "down") return;
    this.daemon = "down";
    for (const client of this.clients) client.closeByHost(`the daemon of ${this.name} died`);
    this.#loseDaemon();
  }

  /** Kills the daemon. After its restart it reports that the VM is off, while QEMU continues with its images open. */
  loseProcess(copy: Copy): void {
    this.killDaemon();
    this.copies.delete(copy.vm.id);
    this.#lost.set(copy.vm.id, copy);
  }

  startDaemon(): void {
    if (this.power !== "on" || this.answers) return;
    const wasHung = this.daemon === "hung";
    this.daemon = "up";
    if (wasHung) for (const work of this.#held.splice(0)) work();
    else for (const copy of this.copies.values()) this.#reclaim(copy);
  }

  hangDaemon(): void {
    if (!this.answers) return;
    this.daemon = "hung";
    for (const peer of this.shared.peers) peer.mayBeSilent();
  }

  /** Why the host cannot take the VM, as an error message of libvirt or QEMU. */
  refusal(vm: Vm, disks = vm.disks): string | undefined {
    if (this.copies.has(vm.id)) return `operation failed: domain '${vm.name}' is already active`;
    if (this.leaving.get(vm.id)?.isOpen === true) return "Timed out during operation: cannot acquire state change lock";
    const conflict = this.nameConflict(vm);
    if (conflict !== undefined) return conflict;
    for (const { bridge } of vm.nics)
      if (!this.shared.network.hasBridge(this.name, bridge))
        return `Cannot get interface MTU on '${bridge}': No such device`;
    for (const { path } of disks.values()) {
      const image = this.shared.storage.find(this.spec, path);
      if (image === undefined)
        return `internal error: process exited while connecting to monitor: Could not open '${path}': No such file or directory`;
      if (this.shared.disks.locked.has(image))
        return `internal error: process exited while connecting to monitor: Failed to get shared "write" lock. Is another process using the image [${path}]?`;
    }
    if (this.memoryUsedMiB + vm.memoryMiB > this.spec.memoryMiB)
      return "internal error: process exited while connecting to monitor: cannot set up guest memory 'pc.ram': Cannot allocate memory";
    return undefined;
  }

  /** The dead daemon loses its state and the migrations that it controlled. */
  #loseDaemon(): void {
    this.marks.clear();
    this.#held.length = 0;
    this.daemonLife += 1;
    this.#stopReasons.clear();
    for (const copy of this.copies.values()) copy.transfer?.daemonDied(this);
    for (const peer of this.shared.peers) peer.daemonDied(this.name);
  }

  turnOff(power: "off" | "standby", excuse: string | undefined): void {
    if (this.power !== "on") return;
    this.power = power;
    this.lease?.hostStops();
    for (const client of this.clients) client.closeByHost(`${this.name} has no power`);
    this.#loseDaemon();
    for (const copy of [...this.copies.values(), ...this.#lost.values()])
      this.end(copy, `${this.name} went ${power}`, { reason: "crashed", excuse });
    this.#stopReasons.clear();
    this.daemon = "down";
    for (const copy of this.imageCopies.values()) copy?.end();
    this.imageCopies.clear();
    for (const { before, untilMs } of this.#unsynced.values())
      if (this.shared.timers.nowMs() < untilMs) this.#store(before);
    this.#unsynced.clear();
  }

  turnOn(): void {
    if (this.power === "on") return;
    this.power = "on";
    this.#bootedMs = this.shared.timers.nowMs();
    this.lease?.hostStarts();
    this.startDaemon();
    for (const id of this.autostarted) this.start(id, "host");
    if (this.resumesGuests) for (const id of this.guestsAtShutdown) this.start(id, "outsider");
    this.guestsAtShutdown = [];
  }

  /** Breaks all open connections. Both ends notice this by the keepalive. */
  cutManagement(isCut: boolean): void {
    this.isCutOff = isCut;
    if (!isCut) return;
    const clients = [...this.clients];
    for (const client of clients) client.closeByHost("connection closed due to keepalive timeout");
    this.shared.timers.after(pace.keepaliveMs, () => {
      for (const client of clients) this.lose(client);
    });
  }

  /** A restarted daemon takes over the running QEMU processes and cancels incomplete migrations. */
  #reclaim(copy: Copy): void {
    // libvirt kills a QEMU whose start the dead daemon had not finished (qemuProcessReconnect).
    if (copy.reason === "starting-up" && copy.waiters !== undefined)
      return this.end(copy, "its start was broken off", { reason: "failed" });
    this.recordSwitches(copy);
    if (copy.transfer === undefined) copy.job = "none";
    else copy.transfer.daemonBack(this);
  }

  /** libvirt stores the images that QEMU has switched to, if the definition still has the images from before. */
  recordSwitches(copy: Copy): void {
    for (const [target, live] of copy.disks) {
      const { unrecorded } = live;
      live.unrecorded = undefined;
      const definition = this.#definitions.get(copy.vm.id);
      if (unrecorded !== undefined && definition?.disks.get(target)?.path === unrecorded.path)
        this.define(copy.vm, new Map([...definition.disks, [target, live.ref]]));
    }
  }

  #countTraffic(): void {
    const running = [...this.copies.values()].filter((copy) => copy.power === "running");
    this.shared.network.flows.setRunning(
      this.name,
      running.map(({ vm }) => vm),
    );
    this.shared.network.setTraffic(
      this.name,
      running.reduce((sum, { vm }) => sum + vm.trafficBps, 0),
    );
  }

  /** Updates the load counters for the time since the last call. VMs share the threads that the host does not use itself. */
  settleLoad(): void {
    const now = this.shared.timers.nowMs();
    const passedMs = now - this.#busySinceMs;
    this.#busySinceMs = now;
    const { cpuThreads, ownCpuRatio = 0.02 } = this.spec;
    const running = [...this.copies.values()].filter((copy) => copy.power === "running");
    const wanted = running.reduce((sum, copy) => sum + copy.vm.cpuDemand, 0);
    const own = cpuThreads * ownCpuRatio;
    const granted = wanted === 0 ? 0 : Math.min(1, (cpuThreads - own) / wanted);
    this.cpuBusyNs += (own + wanted * granted) * passedMs * nsPerMs;
    for (const copy of running) {
      copy.cpuTimeNs += copy.vm.cpuDemand * granted * passedMs * nsPerMs;
      copy.cpuWaitNs += copy.vm.cpuDemand * (1 - granted) * passedMs * nsPerMs;
      const vlan = copy.vm.trafficBps > 0 ? copy.vm.nics[0]?.vlans[0] : undefined;
      if (copy.isHung || (vlan !== undefined && this.shared.network.cutsOff(this.name, vlan))) continue;
      copy.trafficBytes +=
        ((copy.vm.trafficBps + this.shared.network.flows.bpsOf(copy.vm)) / bitsPerByte / msPerS) * passedMs;
    }
  }

  #open(vm: Vm, disks: DiskRefs, copied: readonly string[] = []): ReadonlyMap<string, LiveDisk> {
    const opened = new Map<string, LiveDisk>();
    for (const [target, ref] of disks) {
      const image = this.shared.storage.find(this.spec, ref.path);
      const live: LiveDisk = { ref, image, copy: undefined, unrecorded: undefined };
      const use = { vm, host: this.name, path: ref.path, isShareable: vm.sharedDisks.has(target) };
      const isOwn = copied.includes(target)
        ? this.shared.disks.fills(live, use)
        : this.shared.disks.opens(live, vm.diskNames.get(target) ?? "", use);
      if (isOwn && vm.disks.get(target)?.path !== ref.path) vm.disks = new Map([...vm.disks, [target, ref]]);
      opened.set(target, live);
    }
    return opened;
  }

  countMoves(): void {
    const copies = [...this.copies.values()];
    const sending = copies.filter((copy) => copy.job === "migration-out").length;
    const arriving = copies.filter((copy) => copy.job === "migration-in").length;
    this.peak.out = Math.max(this.peak.out, sending);
    this.peak.in = Math.max(this.peak.in, arriving);
  }

  #make(
    vm: Vm,
    disks: ReadonlyMap<string, LiveDisk>,
    kind: "booted" | "incoming",
    startedMs = this.shared.timers.nowMs(),
  ): Copy {
    this.settleLoad();
    const ports = vm.nics.map((nic) => {
      const name = `vnet${this.#nextPort}`;
      this.#nextPort += 1;
      const [tag] = nic.vlans;
      const vlans =
        tag === undefined || nic.vlans.length > 1
          ? ({ kind: "trunk", trunks: nic.vlans } as const)
          : ({ kind: "access", tag } as const);
      this.shared.network.plug(this.name, nic.bridge, { name, vlans });
      return name;
    });
    const memory = this.shared.ledger.created(vm.id, this.name, kind);
    const state = { power: "paused", reason: kind === "booted" ? "starting-up" : "migration", job: "none" } as const;
    const counters = { cpuTimeNs: 0, cpuWaitNs: 0, trafficBytes: 0 };
    const copy: Copy = {
      vm,
      host: this,
      memory,
      disks,
      ...state,
      ...counters,
      transfer: undefined,
      isAlive: true,
      isHung: false,
      waiters: undefined,
      onEnd: new Set(),
      ports,
      startedMs,
      pid: this.#nextPid,
    };
    this.#nextPid += 1;
    this.copies.set(vm.id, copy);
    this.lease?.take();
    return copy;
  }

  /** QEMU announces the guest, and every switch that the frame reaches learns its location. */
  #announce(copy: Copy, timesMs: readonly number[]): void {
    for (const ms of timesMs)
      this.shared.timers.after(ms + pace.wireMs, () => {
        if (!copy.isAlive || copy.power !== "running") return;
        copy.vm.nics.forEach((nic, at) => {
          for (const vlan of nic.vlans.length > 0 ? nic.vlans : [0])
            this.shared.network.announce(this.name, copy.ports[at] ?? "", nic.mac, vlan);
        });
        this.shared.ledger.announced(copy.vm.id);
      });
  }
}

function release(copy: Copy): void {
  const { waiters = [] } = copy;
  copy.waiters = undefined;
  for (const waiter of waiters) waiter();
}

const firstPid = 1_000;
const nsPerMs = 1e6;
const msPerS = 1000;
const bitsPerByte = 8;
