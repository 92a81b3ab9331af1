import { unknown, whyNeeded } from "@trunkline/migration";
import type { DiskMoveEffect, DiskMoveEvent, DiskObservation, ImageName } from "@trunkline/migration";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { DiskMoveRequest, DiskPlace, HostName, MoveFailure, Snapshot, VmId } from "@trunkline/model";
import { noShell, sharedLimits } from "@trunkline/ports";
import type {
  DiskCopyOrder,
  DiskCopyProgress,
  DiskImageRef,
  DiskPlaces,
  HostFiles,
  Store,
  StoredDiskChange,
  World,
} from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { readFileNeeds } from "../facts/disks/disk-users.ts";
import { placeOfCephImage } from "../facts/disks/network-disks.ts";
import { diskHostOf } from "./disk-move-plan.ts";
import type { DiskHost } from "./disk-move-plan.ts";
import {
  createImage,
  isUnlistedFile,
  isZeroed,
  preallocateImage,
  removeImage,
  requireWholeCopy,
} from "./image-files.ts";
import { noteLeftover } from "./note-leftover.ts";
import { progressOf, withOfflineCopy } from "./offline-copy.ts";

const limits = {
  retryMs: 500,
  /** Time after which Linux has written a changed folder without being asked (vm.dirty_expire_centisecs). */
  unflushedMs: 30_000,
} as const;

export interface DiskEffectsOptions {
  readonly world: World;
  readonly store: Pick<Store, "disks">;
  readonly snapshot: () => Snapshot;
  /** Prevents that other hosts start the VM from its old image. */
  readonly disksChange: (host: HostName, vm: VmId, why: string) => Promise<void>;
  /** Lets other hosts start the VM from its new image. */
  readonly readDefinition: (host: HostName, vm: VmId, signal: AbortSignal) => Promise<void>;
  readonly request: DiskMoveRequest;
  readonly copies: (progress: DiskCopyProgress) => void;
  /** Aborted when the controller stops. `signal` is aborted later, so that a paused guest can be resumed first. */
  readonly leaving: AbortSignal;
  readonly isSwitchOrdered: () => boolean;
  readonly signal: AbortSignal;
}

export class DiskEffects {
  readonly #options: DiskEffectsOptions;
  readonly #host: DiskHost;
  #wakeUp = new AbortController();
  #isFlushed = false;
  #pausedAtMs: number | undefined;
  pauseMs: number | undefined;

  constructor(options: DiskEffectsOptions) {
    this.#options = options;
    this.#host = diskHostOf(options.world, options.request.host);
  }

  wake(): void {
    this.#wakeUp.abort();
  }

  async run(effect: DiskMoveEffect, pace: Pick<DiskCopyOrder, "rateBps">): Promise<DiskMoveEvent> {
    const { request, world } = this.#options;
    const { vm, disk, plan } = request;
    const signal = this.#deadline();
    switch (effect.kind) {
      case "make-volume":
        return await this.#try("made", async () => {
          if (plan.to.ceph !== undefined)
            return await this.#files().createCephImage(plan.to.ceph, plan.capacityBytes, signal);
          await createImage(world, request.host, plan, signal);
        });
      case "start-copy":
        return await this.#try("copy-started", async () => {
          const { from, to, capacityBytes, offline } = plan;
          if (offline !== undefined) {
            const order = { id: request.id, from, to, isZeroed: await isZeroed(world, request.host, to, signal) };
            return await this.#files().startImageCopy({ role: "copy", ...order, ...offline, ...pace }, signal);
          }
          const { synchronousWrites } = effect;
          await this.#host.startDiskCopy({ vm, target: disk, to, capacityBytes, ...pace, synchronousWrites }, signal);
        });
      case "look":
        await this.#sleep(effect.afterMs);
        return { kind: "sighted", sight: await this.#observeAndFlush() };
      case "end-copy":
        if (plan.offline !== undefined) return await this.#tried(async () => await this.#unlock());
        return await this.#tried(async () => await this.#host.cancelDiskCopy(vm, disk, signal));
      case "switch":
        return await this.#switch(effect.pauses);
      case "store-live":
        this.#isFlushed = false;
        return await this.#tried(async () => await this.#host.storeLiveDisk(vm, disk, signal));
      case "store-new":
        this.#isFlushed = false;
        return await this.#tried(async () => await this.#host.storeUsedImage?.(this.#change, signal));
      case "reopen":
        // The duration depends on the VM's memory, so the calls have their own timeouts.
        return await this.#tried(async () => await this.#host.reopenDisk?.(this.#change, this.#options.signal));
      case "resume": {
        const resumed = await tryRead(this.#host.resume(vm, signal));
        if (!resumed.known) return await this.#tried(async () => await Promise.reject(new Error(resumed.why)));
        if (this.#pausedAtMs !== undefined)
          this.pauseMs = (this.pauseMs ?? 0) + Math.round(world.clock.nowMs() - this.#pausedAtMs);
        return { kind: "resumed" };
      }
      case "prove":
        return await this.#prove();
      case "clean":
        await this.#unlock();
        await this.#clean(effect.removes);
        return { kind: "cleaned" };
    }
  }

  async #switch(pauses: boolean): Promise<DiskMoveEvent> {
    const { request, world, disksChange } = this.#options;
    const { host, vm, disk, plan } = request;
    await disksChange(host, vm, `the VM was switched to another image of its disk ${disk}`);
    const signal = this.#deadline();
    if (pauses) this.#pausedAtMs = world.clock.nowMs();
    const done = await tryRead(
      (async () => {
        if (plan.offline !== undefined) return await this.#storeCopy(signal);
        if (pauses) await this.#host.suspend(vm, signal);
        await this.#host.switchDisk(vm, disk, signal);
      })(),
    );
    return { kind: "sighted", sight: await this.#observeAndFlush(), problem: done.known ? undefined : done.why };
  }

  /** Asks for the locks again, because the journal may have taken long since the last answer. */
  async #storeCopy(signal: AbortSignal): Promise<void> {
    const { id, host, plan } = this.#options.request;
    await requireWholeCopy(this.#options.world, [host, host], plan, signal);
    const copy = await this.#files().imageCopy(id, signal);
    if (!copy.known || copy.value.kind !== "ready")
      throw new TrunklineError("host.failed", copy.known ? "the copy has ended" : copy.why);
    await this.#host.storeCopiedDisk(this.#change, signal);
  }

  get #change(): StoredDiskChange {
    const { vm, disk, plan } = this.#options.request;
    return { vm, target: disk, fromPath: plan.from.path, to: plan.to, capacityBytes: plan.capacityBytes };
  }

  /**
   * Ends the copy for a stopped VM, so that the VM can start again.
   * @throws host.failed, host.unreachable: the disk move then continues from its journal.
   */
  async #unlock(): Promise<void> {
    const { id, plan } = this.#options.request;
    if (plan.offline !== undefined) await this.#files().endImageCopy(id, this.#deadline());
  }

  /**
   * libvirt does not flush the folder of its definitions, so a loss of power could restore the old definition. So this
   * flushes the folder before the guest continues.
   */
  async #observeAndFlush(): Promise<DiskObservation> {
    const observation = await this.#observe();
    const { request, world, leaving } = this.#options;
    const isOffline = request.plan.offline !== undefined;
    if (observation.kind !== "present" || observation.stored !== "new" || this.#isFlushed) return observation;
    // A VM that has stopped since the switch would start from the new image.
    const usesNew = observation.live === "new" || observation.isMisreported === true;
    const isSwitched = isOffline || usesNew || observation.power === "off";
    if (!isSwitched) return observation;
    if ((await this.#flush()) || !isOffline) return observation;
    // No guest waits, so the journal calls the new image the newest one only when the definition is safe.
    await world.clock.sleep(limits.unflushedMs, leaving);
    this.#isFlushed = true;
    return await this.#observe();
  }

  async #flush(): Promise<boolean> {
    const { world, request } = this.#options;
    const flushed = await world.files(request.host)?.flushDefinitions(this.#deadline());
    this.#isFlushed = flushed?.known === true;
    return this.#isFlushed;
  }

  async #prove(): Promise<DiskMoveEvent> {
    const { request, disksChange, readDefinition, world, leaving } = this.#options;
    const { host, vm, disk, plan } = request;
    if (!this.#isFlushed) await world.clock.sleep(limits.unflushedMs, leaving);
    await disksChange(host, vm, `the VM uses another image of its disk ${disk}`);
    // After an error, the VM stays protected from a start elsewhere until the next regular read.
    await Promise.all([tryRead(readDefinition(host, vm, this.#deadline())), this.#leave(plan.from, plan.to.path)]);
    // The locks have kept the old image as it was copied until it is recorded.
    await this.#unlock();
    const thin = await preallocateImage(world, host, plan, this.#deadline());
    const note = thin === undefined ? null : `${thin.message}. To reserve it ${thin.fix}`;
    return { kind: "proved", sight: await this.#observe(), note };
  }

  /**
   * Cleans up after a disk move that did not complete. Somebody may have switched the VM to the new image, or to a
   * third one.
   */
  async #clean(removes: boolean): Promise<void> {
    const { request } = this.#options;
    const { to, from } = request.plan;
    const signal = this.#deadline();
    const places = await tryRead(this.#placesOn(request.host));
    const usedPath = (places.known ? (places.value?.live ?? places.value?.stored)?.path : undefined) ?? from.path;
    if (usedPath !== from.path) await this.#leave(from, usedPath, `${request.id}-old`);
    if (usedPath === to.path) return;
    if (await this.#isAbsent(to, signal)) return;
    if (removes && (await tryRead(this.#remove(to))).known) return;
    await this.#leave(to, usedPath);
  }

  async #isAbsent({ kind, path, ceph }: DiskImageRef, signal: AbortSignal): Promise<boolean> {
    const { world, request } = this.#options;
    if (ceph !== undefined) return (await placeOfCephImage(world.files(request.host), ceph, signal)).kind === "absent";
    const room = kind === "file" ? await tryRead(this.#host.roomFor(path, signal)) : undefined;
    if (room?.known !== true || room.value?.hasFile !== false) return false;
    const exists = await isUnlistedFile(world, request.host, path, signal);
    return exists.known && !exists.value;
  }

  /** @throws host.failed if the host has no shell. */
  #files(): HostFiles {
    const { world, request } = this.#options;
    const files = world.files(request.host);
    if (files === undefined) throw new TrunklineError("host.failed", noShell);
    return files;
  }

  /** @throws leftover.needed, host.failed, host.unreachable. */
  async #remove(place: DiskPlace): Promise<void> {
    const { path, ceph } = place;
    const { world, request, signal } = this.#options;
    const reasons = whyNeeded(await readFileNeeds(world, { host: request.host, path, ceph }, signal));
    if (reasons.length > 0) throw new TrunklineError("leftover.needed", reasons.join("; "));
    if (ceph === undefined) await removeImage(world, request.host, place, this.#deadline());
    else await this.#files().removeCephImage(ceph, signal);
  }

  async #leave(
    { kind, path, format, ceph }: DiskImageRef,
    usedPath: string,
    id: string = this.#options.request.id,
  ): Promise<void> {
    const { world, store, request } = this.#options;
    const { host, vm, vmName, plan } = request;
    const room = kind === "file" ? await tryRead(this.#host.roomFor(path, this.#deadline())) : undefined;
    const bytes = (room?.known === true ? room.value?.file?.allocatedBytes : undefined) ?? plan.allocatedBytes;
    const replacedBy = { host, path: usedPath };
    await noteLeftover(world, store.disks, { id, host, path, vm, vmName, replacedBy, format, ceph, bytes });
  }

  /** Asks for the copy last, so that a copy that holds its locks has held them while libvirt answered. */
  async #observe(): Promise<DiskObservation> {
    const { world, request, copies } = this.#options;
    const observation = await this.#observeVm();
    if (request.plan.offline === undefined || observation.kind !== "present") return observation;
    const copy = (await world.files(request.host)?.imageCopy(request.id, this.#deadline())) ?? unknown(noShell);
    if (!copy.known) return { kind: "silent", why: copy.why };
    const progress = progressOf(copy.value, request.plan);
    if (progress !== undefined) copies(progress);
    return withOfflineCopy(observation, copy.value, request);
  }

  async #observeVm(): Promise<DiskObservation> {
    const { request } = this.#options;
    const home = await tryRead(this.#placesOn(request.host));
    if (home.known && home.value?.live !== undefined) return await this.#confirmed(home.value);
    const host = this.#presentHost();
    const elsewhere = host === undefined ? undefined : await tryRead(this.#placesOn(host));
    if (elsewhere?.known === true && elsewhere.value?.live !== undefined) return this.#observationOf(elsewhere.value);
    if (!home.known) return { kind: "silent", why: home.why };
    if (home.value !== undefined) {
      const lost = await this.#lostProcess();
      return lost === undefined ? this.#observationOf(home.value) : { kind: "silent", why: lost };
    }
    const silent = this.#silentHost();
    return silent === undefined ? { kind: "gone" } : { kind: "silent", why: `${silent} does not answer` };
  }

  /** A switch counts as failed only if QEMU agrees. */
  async #confirmed(places: DiskPlaces): Promise<DiskObservation> {
    const { request, isSwitchOrdered } = this.#options;
    const observation = this.#observationOf(places);
    const mayHaveSwitched = isSwitchOrdered() || places.hasStaleCopy === true;
    if (observation.kind !== "present" || observation.live !== "old" || observation.copy !== "none" || !mayHaveSwitched)
      return observation;
    if (this.#host.usesImage === undefined) return observation;
    const usesNew = await tryRead(this.#host.usesImage(request.vm, request.plan.to.path, this.#deadline()));
    if (!usesNew.known) return { kind: "silent", why: usesNew.why };
    return usesNew.value ? { ...observation, isMisreported: true, hasStaleCopy: places.hasStaleCopy } : observation;
  }

  /** libvirt 9.0 loses a running VM if it is killed while it ends the copy. QEMU then still has the images open. */
  async #lostProcess(): Promise<string | undefined> {
    const { world, request } = this.#options;
    const { host, vm, vmName } = request;
    const pid = await world.processes(host)?.qemuPid(vm, this.#deadline());
    if (pid?.known === false)
      return `libvirt on ${host} reports that ${vmName} is off, but it is unknown whether its QEMU process still runs: ${pid.why}`;
    if (pid?.value === undefined) return undefined;
    return `libvirt on ${host} reports that ${vmName} is off, but its QEMU process ${pid.value} still runs. Start the VM after this process has ended`;
  }

  async #placesOn(host: HostName): Promise<DiskPlaces | undefined> {
    const { world, request } = this.#options;
    return await diskHostOf(world, host).diskPlaces(request.vm, request.disk, this.#deadline());
  }

  /** Returns another host that runs the VM, for example after a failover. */
  #presentHost(): HostName | undefined {
    const { snapshot, request } = this.#options;
    return snapshot().vms.find(
      ({ id, host, power, isLastSeen }) =>
        id === request.vm && host !== request.host && !isLastSeen && (power === "running" || power === "paused"),
    )?.host;
  }

  #silentHost(): HostName | undefined {
    return this.#options.snapshot().hosts.find(({ reach }) => reach.kind !== "up")?.name;
  }

  #observationOf({ power, live, stored, copy }: DiskPlaces): DiskObservation {
    const { from, to } = this.#options.request.plan;
    const nameOf = (image: DiskImageRef | undefined): ImageName =>
      image === undefined ? "none" : image.path === to.path ? "new" : image.path === from.path ? "old" : "other";
    const isOurs = copy?.to.path === to.path;
    if (copy !== undefined && isOurs) this.#options.copies(copy);
    return {
      kind: "present",
      power: live === undefined ? "off" : power === "paused" ? "paused" : "running",
      live: nameOf(live),
      stored: nameOf(stored),
      copy: !isOurs ? "none" : copy.isReady ? "ready" : "running",
    };
  }

  async #try(kind: "made" | "copy-started", work: () => Promise<void>): Promise<DiskMoveEvent> {
    try {
      await work();
      return { kind };
    } catch (error) {
      this.#options.signal.throwIfAborted();
      const isCertain = error instanceof TrunklineError && error.code === "host.failed";
      return { kind: "call-failed", failure: failureOf(error), isCertain };
    }
  }

  /** The next answer of the host shows whether the call had an effect. */
  async #tried(work: () => Promise<void>): Promise<DiskMoveEvent> {
    const done = await tryRead(work());
    if (!done.known) await this.#sleep(limits.retryMs);
    return { kind: "tried" };
  }

  async #sleep(ms: number): Promise<void> {
    const { world, signal } = this.#options;
    const wakeUp = (this.#wakeUp = new AbortController());
    if (ms > 0) await world.clock.sleep(ms, AbortSignal.any([signal, wakeUp.signal])).catch(() => undefined);
    signal.throwIfAborted();
  }

  #deadline(): AbortSignal {
    const { world, signal } = this.#options;
    return AbortSignal.any([signal, world.clock.deadline(sharedLimits.questionMs)]);
  }
}

const failureOf = (error: unknown): MoveFailure =>
  error instanceof TrunklineError
    ? { code: error.code, message: error.message, details: error.details }
    : { code: "internal.defect", message: messageOf(error) };
