/**
 * Stores the definitions of VMs and the identity of their disks, so that other hosts can start the VMs after a failure.
 */
import { TrunklineError, messageOf } from "@trunkline/model";
import type {
  CarriedDescriptions,
  HostName,
  ImagesOfRun,
  KeptDefinitionEntry,
  BackedUpVm,
  Snapshot,
  VmDescription,
  VmDisk,
  VmId,
  VmObservation,
  Moment,
} from "@trunkline/model";
import type { Definitions, HypervisorEvent, World } from "@trunkline/ports";
import { askHosts, silentLast } from "../facts/ask-hosts.ts";
import { SharedFolders } from "../facts/disks/disk-folders.ts";
import { tryRead } from "../concurrency/try-read.ts";
import { identifyDisks } from "../facts/disks/disk-identity.ts";
import { backupOf } from "./backup-record.ts";
import { withCarried } from "./carried-snapshots.ts";
import { hasUnidentifiedImage, withKnownImages } from "./known-images.ts";
import { lostInRestart, readVmParts } from "../facts/vm-parts.ts";
import { SecondDefinitions } from "./second-definitions.ts";
import { controllerLimits } from "../limits.ts";
import { vmLimits } from "./limits.ts";
import { ImagePoll } from "./image-poll.ts";
import { StatePoll } from "./state-poll.ts";
import { imagesOfRun } from "./images-of-run.ts";
import { repeat, sharedLimits, momentOf } from "@trunkline/ports";
import { Signal } from "../concurrency/signal.ts";
import { withOwnSignal } from "../concurrency/own-signal.ts";

const limits = {
  /** Interval between attempts to read definitions until the first VM is observed, and while a first read fails. */
  definitionFirstMs: 5_000,
  /** Delay between an event and the next read. The snapshot shows the VM's new host by then. */
  definitionEventMs: 1_000,
  /** Time after which the definition of a deleted VM is removed. */
  definitionRetentionMs: 30 * 86_400_000,
  /** Interval between reads of the images that running VMs use. */
  imagePollMs: 5_000,
  /** Lengthens that interval in large clusters, because each VM may take one call. */
  imagePollMsPerVm: 10,
  /** Interval between checksums of local UEFI variables and TPM state. */
  statePollMs: 15_000,
  /** Timeout for a definition on another host. It must leave time to finish the read of the VM's own one. */
  otherCopyMs: 2_000,
  definitionHostsAtOnce: 4,
  definitionsAtOnce: 50,
} as const;

type AskedWorld = Pick<World, "inventory" | "hypervisor" | "files" | "firmware" | "processes" | "clock">;

/** What migrations will still change without an event of libvirt. */
export interface PendingChanges {
  /** VMs whose migration will turn autostart on at its target. */
  readonly autostart: () => Promise<readonly VmId[]>;
  /** The snapshots that migrations have yet to restore. */
  readonly carried: () => Promise<readonly CarriedDescriptions[]>;
}

export class DefinitionBackup {
  readonly #world: AskedWorld;
  readonly #store: Definitions;
  readonly #folders: SharedFolders;
  readonly #imagePoll: ImagePoll;
  readonly #statePoll: StatePoll;
  readonly #lostWith: (vm: VmId) => HostName | undefined;
  readonly #pending: PendingChanges;
  readonly second: SecondDefinitions;
  /** Emitted when a running VM is found to use other images. */
  readonly imagesChanged = new Signal<Pick<VmObservation, "id" | "host">>();
  /** VMs whose last query failed. The next round reads them last. */
  readonly #silent = new Set<VmId>();
  /** VMs whose definition this process has read. Earlier changes may have been missed. */
  readonly #read = new Set<VmId>();
  /** Like `#read`, but a VM stays in it while its next read is due. */
  readonly #followed = new Set<VmId>();
  /** VMs whose definition must be read again, with the number of the last event from each host. */
  readonly #changed = new Map<VmId, ReadonlyMap<HostName, number>>();
  /** The number of the last event that asked for another read of a VM. */
  readonly #askedAgain = new Map<VmId, number>();
  #events = 0;
  /** The host from which each VM has migrated since its last read. */
  readonly #departed = new Map<VmId, HostName>();
  readonly #recorded = new Set<VmId>();
  /** Stopped definitions, as `VM HOST`, that are older than the stored one because the VM ran on another host. */
  readonly #outdated = new Set<string>();
  readonly #unreadCopies = new Set<string>();
  readonly #images = new Map<VmId, string>();
  /** VMs that had autostart at their last read. */
  readonly #autostarted = new Set<VmId>();
  /** The disks of VMs at their last read. */
  readonly #disks = new Map<VmId, readonly VmDisk[]>();
  /** The copies in the snapshot of the last round, as `VM HOST`. */
  #copies: ReadonlySet<string> = new Set();
  /** The stopped copies of each VM in the last round. */
  #stopped: ReadonlyMap<VmId, readonly VmObservation[]> = new Map();
  /** Last read of each host. Reads run one after the other, so that an old result never replaces a new one. */
  readonly #reading = new Map<HostName, Promise<void>>();
  #entries: Map<VmId, KeptDefinitionEntry> | undefined;
  #wakeUp = new AbortController();

  constructor(
    world: AskedWorld,
    store: Definitions,
    lostWith: (vm: VmId) => HostName | undefined = () => undefined,
    second = new SecondDefinitions(world),
    pending: PendingChanges = { autostart: async () => [], carried: async () => [] },
  ) {
    this.#world = world;
    this.#store = store;
    this.#lostWith = lostWith;
    this.#folders = new SharedFolders(world, store);
    this.#imagePoll = new ImagePoll(world);
    this.#statePoll = new StatePoll(world);
    this.#pending = pending;
    this.second = second;
  }

  async watch(snapshot: () => Snapshot, onFailure: (why: string) => void, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const current = snapshot();
      const events = this.#events;
      try {
        await this.round(current, signal);
      } catch (error) {
        if (!signal.aborted) onFailure(`could not store copies of VM definitions: ${messageOf(error)}`);
      }
      const isUnprotected = current.vms.some(({ id }) => this.#silent.has(id) && this.#entries?.has(id) !== true);
      const pauseMs =
        current.vms.length === 0 || isUnprotected ? limits.definitionFirstMs : controllerLimits.definitionRoundMs;
      if (events === this.#events) await this.#sleep(pauseMs, signal);
      if (events !== this.#events)
        await this.#world.clock.sleep(limits.definitionEventMs, signal).catch(() => undefined);
    }
  }

  /** Notices external snapshots and new copies between two rounds. @param isWanted false while nothing would restart a VM. */
  async watchImages(
    snapshot: () => Snapshot,
    isWanted: () => boolean,
    onError: (error: unknown) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const poll = async (): Promise<void> => {
      if (!isWanted()) return;
      // The round after an event misses a new copy if the survey of its host takes longer.
      if (snapshot().vms.some(({ id, host }) => !this.#copies.has(`${id} ${host}`))) this.#wake();
      await withOwnSignal(signal, async (own) => await this.#findSilentChanges(snapshot(), "changed", own));
    };
    const pauseMs = (): number =>
      isWanted()
        ? Math.max(limits.imagePollMs, snapshot().vms.length * limits.imagePollMsPerVm)
        : controllerLimits.definitionRoundMs;
    await repeat(poll, { clock: this.#world.clock, signal, pauseMs, isLater: true, onError });
  }

  /** Reads a VM again when its UEFI variables or TPM state have changed. @param isWanted as for `watchImages`. */
  async watchStates(
    snapshot: () => Snapshot,
    isWanted: () => boolean,
    onError: (error: unknown) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock } = this.#world;
    const poll = async (own: AbortSignal): Promise<void> => {
      const ask = async (host: HostName, vms: readonly VmObservation[]): Promise<void> => {
        const ids = vms.map(({ id }) => id);
        for (const vm of await this.#statePoll.changed(host, ids, own)) this.#readAgain(vm);
      };
      const watched = snapshot().vms.filter((vm) => !vm.isLastSeen && this.#statePoll.watches(vm));
      await askHosts(watched, { hostsAtOnce: limits.definitionHostsAtOnce, clock }, ask, own);
    };
    const pauseMs = (): number => (isWanted() ? limits.statePollMs : controllerLimits.definitionRoundMs);
    await repeat(async () => await withOwnSignal(signal, poll), { clock, signal, pauseMs, isLater: true, onError });
  }

  /**
   * Handles libvirt events. Disk changes are stored first, and prevent a start on another host until the definition is
   * read again.
   */
  async heard(host: HostName, event: HypervisorEvent): Promise<void> {
    switch (event.kind) {
      case "disks-changed":
        this.#isChanged(event.vm, host);
        await this.#record(event.vm, host, event.why);
        return;
      case "started":
        if (this.#departed.get(event.vm) === host) this.#departed.delete(event.vm);
        this.#readAgain(event.vm);
        return;
      case "changed":
        this.#outdated.delete(`${event.vm} ${host}`);
        // A migration removes the definition from its source, which changes nothing for the VM.
        if (this.#departed.get(event.vm) === host) this.#readAgain(event.vm);
        else this.#isChanged(event.vm, host);
        return;
      case "stopped":
        if (event.byMigration) this.#departed.set(event.vm, host);
        // Saved memory ties the VM to its host.
        if (event.reason === "saved") this.#readAgain(event.vm);
        return;
      case "resumed":
        // libvirt sends no event for an internal snapshot, but pauses the VM for it.
        if (!event.byMigration) this.#readAgain(event.vm);
        return;
      case "suspended":
      case "round":
      case "transfer-completed":
        return;
      case "connection-lost":
        this.#departed.clear();
        return;
      default:
        event satisfies never;
    }
  }

  /** True if the VM could not restart elsewhere should its host fail now. */
  hasUnreadChange(vm: VmObservation): boolean {
    return this.#hasUnreadDefinition(vm) || this.#statePoll.isOutdated(vm.id);
  }

  #hasUnreadDefinition({ id, host }: VmObservation): boolean {
    // A migration causes events on both hosts, but changes no definition.
    return this.#changed.get(id)?.has(host) === true && this.#entries?.get(id)?.host === host;
  }

  /**
   * True if the stored record may lack a change that is older than the last polls.
   * @param takesOver the previous leader has followed the VMs until this process began to lead.
   */
  mayHaveMissed(vm: VmId, takesOver: boolean): boolean {
    return this.#statePoll.isOutdated(vm) || !(takesOver || this.#followed.has(vm));
  }

  disksOf(vm: VmId): readonly VmDisk[] {
    return this.#disks.get(vm) ?? [];
  }

  /** Reads the host's definitions soon. Otherwise, the host could fail again before the next round. */
  hostCameBack(): void {
    this.#wake();
  }

  /** Reads the definition of a running VM, and tests new folders of disks, without waiting for the next round. */
  async readNow(vm: VmObservation, hosts: Snapshot["hosts"], signal: AbortSignal): Promise<void> {
    const images = (await this.#world.hypervisor(vm.host).activeImages(signal)).get(vm.id);
    if (images !== undefined) this.#images.set(vm.id, images.join("\n"));
    await this.#readInTurn(vm.host, [vm], signal);
    await this.#folders.round(upAmong(hosts), signal);
  }

  /** Does the next round's work for a VM that has moved to another host since its definition was read. */
  async catchUp(vm: VmId, snapshot: Pick<Snapshot, "hosts" | "vms">, signal: AbortSignal): Promise<void> {
    const entries = this.#entries;
    const home = entries?.get(vm)?.host;
    const isMoved = ({ id, host }: VmObservation): boolean => id === vm && host !== home;
    if (entries === undefined || home === undefined || !snapshot.vms.some(isMoved)) return;
    for (const copy of this.#findDue(snapshot, entries, momentOf(this.#world.clock)).filter(isMoved))
      await this.#readInTurn(copy.host, [copy], signal);
  }

  async round({ hosts, vms }: Pick<Snapshot, "hosts" | "vms">, signal: AbortSignal): Promise<void> {
    this.#copies = copiesIn(vms);
    const entries = this.#entries ?? (await this.#load());
    const now = momentOf(this.#world.clock);
    const up = upAmong(hosts);
    await this.#findSilentChanges({ hosts, vms }, "all", signal);
    const due = this.#findDue({ hosts, vms }, entries, now);
    const read = async (host: HostName, asked: readonly VmObservation[]): Promise<void> =>
      await this.#readInTurn(host, asked, signal);
    const findSecond = async (): Promise<void> =>
      await this.second.round({ hosts, vms }, (vm) => entries.get(vm)?.host, signal);
    // Storage that stalls delays the reads, but a second definition with autostart must be found before its host boots.
    await Promise.all([
      findSecond(),
      askHosts(due, { hostsAtOnce: limits.definitionHostsAtOnce, clock: this.#world.clock }, read, signal),
    ]);
    const present = new Set(vms.map(({ id }) => id));
    for (const vm of this.#disks.keys()) if (!present.has(vm)) this.#disks.delete(vm);
    const gone = [...entries.values()].filter(
      ({ vm, host, readAt }) =>
        up.has(host) &&
        !present.has(vm) &&
        !isWithin(readAt, now, limits.definitionRetentionMs) &&
        this.#lostWith(vm) === undefined,
    );
    if (gone.length > 0) await this.#store.remove(gone.map(({ vm }) => vm));
    for (const { vm } of gone) {
      entries.delete(vm);
      this.#autostarted.delete(vm);
      this.#followed.delete(vm);
      this.#statePoll.forget(vm);
    }
    if (due.length > 0) await findSecond();
    await this.#folders.round(up, signal);
  }

  /** Notes which stopped copies are outdated, and returns the copies whose definition must be read. */
  #findDue(
    { hosts, vms }: Pick<Snapshot, "hosts" | "vms">,
    entries: ReadonlyMap<VmId, KeptDefinitionEntry>,
    now: Moment,
  ): readonly VmObservation[] {
    const up = upAmong(hosts);
    const active = new Set(vms.filter(({ power }) => power !== "shutoff").map(({ id }) => id));
    // The definition of a copy that a broken migration has left paused on its source is never read again.
    const usable = new Set(
      vms.flatMap(({ id, power, reason }) => (power === "shutoff" || reason === "migration" ? [] : [id])),
    );
    const areAllUp = hosts.every(({ name }) => up.has(name));
    const copies = copiesIn(vms);
    const stopped = Map.groupBy(
      vms.filter(({ power }) => power === "shutoff"),
      ({ id }) => id,
    );
    this.#stopped = stopped;
    for (const noted of [this.#outdated, this.#unreadCopies])
      for (const copy of noted) if (!copies.has(copy)) noted.delete(copy);
    for (const { id, host, power } of vms)
      if (power !== "shutoff") this.#outdated.delete(`${id} ${host}`);
      else if (active.has(id) && !this.#outdated.has(`${id} ${host}`)) {
        this.#outdated.add(`${id} ${host}`);
        // The next read records the images of this copy as outdated.
        this.#read.delete(id);
      }
    return vms.filter(({ id, host, power, isLastSeen }) => {
      if (isLastSeen || !up.has(host)) return false;
      // A stopped copy replaces the record of another host only if it is provably newer: a silent or failed host may
      // have had the newest one.
      const failed = this.#lostWith(id);
      const home = entries.get(id)?.host ?? failed ?? host;
      const isLeft = stopped.get(id)?.length === 1 && !this.#outdated.has(`${id} ${host}`);
      const isProven = areAllUp && !copies.has(`${id} ${home}`) && (failed === undefined ? isLeft : failed === host);
      const isNewest = home === host || isProven;
      const isElsewhere = (entries.get(id)?.host === host ? usable : active).has(id);
      if (power === "shutoff" && (isElsewhere || !isNewest)) return false;
      return this.#isDue(id, host, entries.get(id), now);
    });
  }

  /**
   * libvirt sends no event for an external snapshot, after which a VM writes to another image, nor for a change of
   * autostart, with which a failed host would start a VM that already runs elsewhere.
   */
  async #findSilentChanges(
    snapshot: Pick<Snapshot, "hosts" | "vms">,
    which: "all" | "changed",
    signal: AbortSignal,
  ): Promise<void> {
    const up = upAmong(snapshot.hosts);
    const vms = snapshot.vms.filter(
      ({ host, power, isLastSeen }) => up.has(host) && power !== "shutoff" && !isLastSeen,
    );
    // A migration without --persistent defines nothing, so no event wakes the rounds at its end.
    const hasMoved = ({ id, host, power }: VmObservation): boolean =>
      power === "running" && !this.#silent.has(id) && (this.#entries?.get(id)?.host ?? host) !== host;
    if (vms.some(hasMoved)) this.#wake();
    const { clock } = this.#world;
    const poll = async (host: HostName, own: readonly VmObservation[]): Promise<void> => {
      const bounded = AbortSignal.any([signal, clock.deadline(sharedLimits.questionMs)]);
      const hypervisor = this.#world.hypervisor(host);
      const [images, autostarted] = await Promise.all([
        tryRead(which === "all" ? hypervisor.activeImages(bounded) : this.#imagePoll.changed(host, own, bounded)),
        // Only a round acts on a changed autostart.
        which === "all" ? hypervisor.autostartedVms?.(bounded).catch(() => undefined) : undefined,
      ]);
      for (const { id } of own)
        if (autostarted !== undefined && autostarted.has(id) !== this.#autostarted.has(id)) this.#read.delete(id);
      if (!images.known) return;
      for (const { id } of own) {
        const current = images.value.get(id)?.join("\n");
        const before = this.#images.get(id);
        if (current === undefined || current === before) continue;
        this.#images.set(id, current);
        if (before === undefined) {
          // The definition may have been read before the first list of images.
          if (this.#read.delete(id)) this.#wake();
          continue;
        }
        this.#isChanged(id, host);
        this.imagesChanged.emit({ id, host });
        await this.#record(id, host, "the VM uses other disk images, for example because of a snapshot");
      }
    };
    await askHosts(vms, { hostsAtOnce: limits.definitionHostsAtOnce, clock }, poll, signal);
    const present = new Set(vms.map(({ id }) => id));
    for (const id of this.#images.keys()) if (!present.has(id)) this.#images.delete(id);
  }

  async #load(): Promise<Map<VmId, KeptDefinitionEntry>> {
    for (const { vm } of await this.#store.diskChanges()) this.#recorded.add(vm);
    this.#entries = new Map((await this.#store.list()).map((entry) => [entry.vm, entry]));
    return this.#entries;
  }

  #isDue(vm: VmId, host: HostName, kept: KeptDefinitionEntry | undefined, now: Moment): boolean {
    const isKnown = this.#read.has(vm) && !this.#changed.has(vm) && !this.#recorded.has(vm);
    return !isKnown || kept?.host !== host || !isWithin(kept.readAt, now, vmLimits.definitionAgeMs);
  }

  #isChanged(vm: VmId, host: HostName): void {
    this.#wake();
    this.#changed.set(vm, new Map([...(this.#changed.get(vm) ?? []), [host, this.#events]]));
  }

  #readAgain(vm: VmId): void {
    this.#read.delete(vm);
    this.#wake();
    this.#askedAgain.set(vm, this.#events);
  }

  #wake(): void {
    this.#events += 1;
    this.#wakeUp.abort();
  }

  async #sleep(ms: number, signal: AbortSignal): Promise<void> {
    this.#wakeUp = new AbortController();
    await this.#world.clock.sleep(ms, AbortSignal.any([signal, this.#wakeUp.signal])).catch(() => undefined);
  }

  async #record(vm: VmId, host: HostName, why: string): Promise<void> {
    this.#recorded.add(vm);
    await this.#store.putDiskChange({ vm, host, at: this.#world.clock.timestamp(), why });
  }

  async #readInTurn(host: HostName, vms: readonly VmObservation[], signal: AbortSignal): Promise<void> {
    const before = this.#reading.get(host) ?? Promise.resolve();
    const read = before.then(async () => await this.#readHost(host, vms, signal));
    this.#reading.set(
      host,
      read.catch(() => undefined),
    );
    await read;
  }

  async #readHost(host: HostName, vms: readonly VmObservation[], signal: AbortSignal): Promise<void> {
    const read: BackedUpVm[] = [];
    const events = this.#events;
    const autostarted = await this.#pending.autostart();
    let before = await this.#pending.carried();
    for (const vm of silentLast(vms, this.#silent).slice(0, limits.definitionsAtOnce)) {
      const bounded = AbortSignal.any([signal, this.#world.clock.deadline(sharedLimits.questionMs)]);
      const kept = await this.#readVm(vm, bounded).catch(() => null);
      if (kept === null) {
        this.#silent.add(vm.id);
        if (this.#hasUnreadDefinition(vm) && !signal.aborted)
          await this.#record(vm.id, host, "the VM's definition has changed");
        break;
      }
      this.#silent.delete(vm.id);
      // A migration may have removed or restored snapshots during the read.
      const after = await this.#pending.carried();
      if (kept !== undefined) read.push(withPending(kept, autostarted, [...before, ...after]));
      before = after;
    }
    if (read.length === 0) return;
    const unidentified = new Set(this.#world.files(host) === undefined ? [] : read.filter(hasUnidentifiedImage));
    const completed = async (kept: BackedUpVm): Promise<BackedUpVm> =>
      unidentified.has(kept) ? withKnownImages(kept, await this.#store.find(kept.vm)) : kept;
    await this.#store.put(await Promise.all(read.map(completed)));
    for (const kept of read) {
      const { vm, name, readAt } = kept;
      this.#folders.note(kept);
      this.#statePoll.note(kept);
      this.#followed.add(vm);
      this.#departed.delete(vm);
      if (kept.isAutostarted) this.#autostarted.add(vm);
      else this.#autostarted.delete(vm);
      // A VM with an unidentified image cannot fail over, so the next round tries again, after the other VMs.
      if (unidentified.has(kept)) {
        this.#read.delete(vm);
        this.#silent.add(vm);
      } else if ((this.#askedAgain.get(vm) ?? 0) <= events) {
        this.#askedAgain.delete(vm);
        this.#read.add(vm);
      }
      this.#entries?.set(vm, { vm, name, host, readAt });
      // A change during the read may be newer than the result.
      if ([...(this.#changed.get(vm)?.values() ?? [])].some((event) => event > events)) continue;
      this.#changed.delete(vm);
      if (this.#recorded.delete(vm)) await this.#store.removeDiskChange(vm);
    }
  }

  async #readVm(vm: VmObservation, signal: AbortSignal): Promise<BackedUpVm | undefined> {
    const parts = await readVmParts(this.#world, { vm }, signal);
    if (parts === undefined || (!parts.isOff && !(await this.#runsThere(vm, signal)))) return undefined;
    this.#disks.set(vm.id, parts.current.disks);
    if (!parts.stored.known) throw new TrunklineError("host.failed", parts.stored.why);
    const stored = parts.stored.value;
    if (stored?.xml === undefined) return undefined;
    const { description } = stored;
    const running = parts.isOff ? undefined : parts.current;
    const identified = await identifyDisks(this.#world.files(vm.host), description, running, signal);
    const disks = identified.map((disk) => {
      const image = parts.images.get(disk.target);
      return image?.known === false && disk.doubt === undefined
        ? { ...disk, doubt: `the backing files of the disk ${disk.target} are unknown: ${image.why}` }
        : disk;
    });
    const snapshots = parts.snapshots.known ? parts.snapshots.value : [];
    const lost = [
      ...lostInRestart(parts),
      ...(parts.snapshots.known ? [] : [`the VM's snapshots are not listed after a restart: ${parts.snapshots.why}`]),
    ];
    const before = async (): Promise<BackedUpVm | undefined> => await this.#store.find(vm.id);
    return {
      ...(await backupOf(this.#world, vm, { ...stored, xml: stored.xml }, before, signal)),
      description,
      disks,
      lastRun: await this.#lastRunOf(vm.id, running, description, signal),
      ...(snapshots.length === 0 ? {} : { snapshots }),
      ...(lost.length === 0 ? {} : { lostInRestart: lost }),
    };
  }

  /**
   * Asks the host, because the last observation can be seconds old. Until a migration has finished, its target may have
   * an old definition of the VM. That definition must not be stored.
   */
  async #runsThere({ id, host }: VmObservation, signal: AbortSignal): Promise<boolean> {
    const state = await this.#world.hypervisor(host).domainState(id, signal);
    if (state.kind === "unreachable") throw new TrunklineError("host.unreachable", `${host} does not answer`);
    if (state.kind === "absent" || state.power === "shutoff") return false;
    const isInTransit = state.power === "paused" && (state.reason === "migration" || state.reason === "starting-up");
    return !isInTransit || this.#entries?.get(id)?.host === host;
  }

  async #lastRunOf(
    vm: VmId,
    running: VmDescription | undefined,
    stored: VmDescription,
    signal: AbortSignal,
  ): Promise<ImagesOfRun | undefined> {
    const before = (await this.#store.find(vm))?.lastRun;
    if (running === undefined) return before;
    const copies = (this.#stopped.get(vm) ?? []).filter(({ isLastSeen }) => !isLastSeen);
    const others = copies.map(async ({ host }) => {
      const ask = async () =>
        await this.#world
          .hypervisor(host)
          .storedDefinition(vm, AbortSignal.any([signal, this.#world.clock.deadline(limits.otherCopyMs)]));
      // Tries twice, because an unread copy can hold a restart.
      const read = await tryRead(ask().catch(ask));
      if (read.known) this.#unreadCopies.delete(`${vm} ${host}`);
      else this.#retryCopy(`${vm} ${host}`);
      return (read.known ? read.value?.description : undefined) ?? [];
    });
    return imagesOfRun(running, [stored, ...(await Promise.all(others)).flat()], before);
  }

  /** The next round treats the copy as new. After the first failure, that round begins at once. */
  #retryCopy(copy: string): void {
    this.#outdated.delete(copy);
    if (!this.#unreadCopies.has(copy)) this.#wake();
    this.#unreadCopies.add(copy);
  }
}

/** Adds what migrations will still change, because the host may fail before the next read. */
function withPending(
  kept: BackedUpVm,
  autostarted: readonly VmId[],
  carried: readonly CarriedDescriptions[],
): BackedUpVm {
  const own = carried.filter(({ vm }) => vm === kept.vm);
  const snapshots = withCarried(kept.host, kept.snapshots ?? [], own);
  return {
    ...kept,
    ...(autostarted.includes(kept.vm) ? { isAutostarted: true } : {}),
    ...(snapshots.length === 0 ? {} : { snapshots }),
  };
}

const copiesIn = (vms: Snapshot["vms"]): ReadonlySet<string> => new Set(vms.map(({ id, host }) => `${id} ${host}`));

const upAmong = (hosts: Snapshot["hosts"]): ReadonlySet<HostName> =>
  new Set(hosts.filter(({ reach }) => reach.kind === "up").map(({ name }) => name));

const isWithin = (since: string, { at, timeline }: Moment, spanMs: number): boolean =>
  timeline.msBetween(since, at) < spanMs;
