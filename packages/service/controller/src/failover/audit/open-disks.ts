/**
 * Keeps the writable disks of every active copy of a VM. Reads them when a copy appears, and again after an event about
 * the VM. The stored definitions are not enough: they lack second copies, and disks that were attached to a running VM.
 */
import { holdsMemory } from "@trunkline/model";
import type { BackedUpVm, HostName, ImageObservation, Snapshot, VmDisk, VmId, VmObservation } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { HostFiles, World } from "@trunkline/ports";
import { forEachHost } from "../../concurrency/for-each-host.ts";
import { pathOf } from "../../facts/disks/disk-identity.ts";
import { isWrittenTo } from "../../facts/disks/disk-place.ts";
import { identifyFiles } from "../../facts/disks/identify-files.ts";
import { areAsListed } from "../last-seen.ts";
import { isLeftByMove, isStartingUp } from "../stops.ts";
import type { WrittenDisk } from "./disk-writers.ts";

const limits = {
  /** VMs in one question to a host. */
  vmsAtOnce: 50,
  /** Pause before a failed read is repeated. */
  retryMs: 5_000,
  /** Pause before a disk that its host could not identify is read again. */
  unseenMs: 60_000,
  /** Age at which the disks are read again without an event. */
  ageMs: 3_600_000,
} as const;

type AskedWorld = Pick<World, "hypervisor" | "files" | "clock">;

export type Copy = Pick<VmObservation, "id" | "host">;

interface Entry {
  readonly copy: Copy;
  disks: readonly WrittenDisk[] | undefined;
  dueMs: number;
  /** Number of events about the copy. An answer is outdated if this number has changed during the question. */
  events: number;
}

export class OpenDisks {
  readonly #world: AskedWorld;
  readonly #entries = new Map<string, Entry>();
  readonly #reading = new Map<HostName, Promise<void>>();
  #listed: Snapshot["vms"] = [];
  #version = 0;

  constructor(world: AskedWorld) {
    this.#world = world;
  }

  /** Changes with the list of VMs, and whenever `of` may return something else. */
  get version(): number {
    return this.#version;
  }

  /** Also returns the last known disks of a VM whose host does not answer. */
  of(copy: Copy): readonly WrittenDisk[] | undefined {
    return this.#entries.get(keyOf(copy))?.disks;
  }

  /** @param vm absent: all VMs of the host. */
  outdate(host: HostName, vm?: VmId): void {
    const entries = vm === undefined ? this.#entries.values() : [this.#entries.get(keyOf({ id: vm, host }))];
    for (const entry of entries)
      if (entry?.copy.host === host) {
        entry.dueMs = 0;
        entry.events += 1;
      }
  }

  /** Adds the copies that have appeared, and forgets those that have ended. */
  follow(vms: Snapshot["vms"]): void {
    const isListed = vms === this.#listed || areAsListed(vms, this.#listed);
    this.#listed = vms;
    if (isListed) return;
    this.#version += 1;
    const active = vms.filter(holdsMemory);
    const keys = new Set(active.map(keyOf));
    for (const key of this.#entries.keys()) if (!keys.has(key)) this.#entries.delete(key);
    for (const copies of Map.groupBy(active, ({ id }) => id).values())
      for (const vm of copies) {
        // libvirt 11.0 to 11.4 describe an incoming VM only after its arrival. Until then, only the source writes.
        const mayBeArriving = copies.length > 1 && (isStartingUp(vm) || isLeftByMove(vm));
        if (!this.#entries.has(keyOf(vm)) && !mayBeArriving)
          this.#entries.set(keyOf(vm), { copy: { id: vm.id, host: vm.host }, disks: undefined, dueMs: 0, events: 0 });
      }
  }

  isDue(): boolean {
    const nowMs = this.#world.clock.nowMs();
    for (const { dueMs } of this.#entries.values()) if (dueMs <= nowMs) return true;
    return false;
  }

  /** Reads the copies that are due on the hosts that answer. Never rejects. */
  async read(hosts: Snapshot["hosts"], signal: AbortSignal): Promise<void> {
    const up = new Set(hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : [])));
    const nowMs = this.#world.clock.nowMs();
    const due: Entry[] = [];
    for (const entry of this.#entries.values()) if (entry.dueMs <= nowMs && up.has(entry.copy.host)) due.push(entry);
    const byHost = Map.groupBy(due, ({ copy }) => copy.host);
    await forEachHost(byHost, async ([host, entries]) => {
      await this.#reading.get(host);
      if (!this.#reading.has(host))
        this.#reading.set(
          host,
          this.#readHost(host, entries, signal).finally(() => this.#reading.delete(host)),
        );
      await this.#reading.get(host);
    });
  }

  async #readHost(host: HostName, entries: readonly Entry[], signal: AbortSignal): Promise<void> {
    const { clock } = this.#world;
    const due = entries.filter(({ dueMs }) => dueMs <= clock.nowMs());
    while (due.length > 0) {
      const some = due.splice(0, limits.vmsAtOnce).map((entry) => ({ entry, events: entry.events }));
      const ids = some.map(({ entry }) => entry.copy.id);
      const found = await this.#ask(host, ids, signal).catch(() => undefined);
      if (signal.aborted) return;
      for (const { entry, events } of some) {
        const disks = found?.get(entry.copy.id);
        entry.disks = disks ?? entry.disks;
        if (entry.events === events) entry.dueMs = clock.nowMs() + this.#validMs(host, disks);
      }
      this.#version += 1;
    }
  }

  #validMs(host: HostName, disks: readonly WrittenDisk[] | undefined): number {
    if (disks === undefined) return limits.retryMs;
    const isUnseen = disks.some(({ path, image }) => path !== undefined && image?.place.kind === "unseen");
    return isUnseen && this.#world.files(host) !== undefined ? limits.unseenMs : limits.ageMs;
  }

  /** @throws host.unreachable, host.failed, host.unknown. */
  async #ask(host: HostName, vms: readonly VmId[], signal: AbortSignal): Promise<Map<VmId, readonly WrittenDisk[]>> {
    const bounded = AbortSignal.any([signal, this.#world.clock.deadline(sharedLimits.questionMs)]);
    const open = [...(await this.#world.hypervisor(host).openDisks(vms, bounded))];
    const written = await identifyWritten(
      this.#world.files(host),
      open.map(([, disks]) => disks),
      bounded,
    );
    return new Map(open.map(([vm], at) => [vm, written[at] ?? []]));
  }
}

const keyOf = ({ id, host }: Copy): string => `${id} ${host}`;

const isWritten = (disk: VmDisk): boolean => isWrittenTo(disk) && disk.backing.kind !== "empty";

/** Identifies the writable disks of several VMs of one host, with one command for all files. */
export async function identifyWritten(
  files: HostFiles | undefined,
  disksOfVms: readonly (readonly VmDisk[])[],
  signal: AbortSignal,
): Promise<readonly (readonly WrittenDisk[])[]> {
  const places = new Map<VmDisk, string | ImageObservation | undefined>();
  for (const disk of disksOfVms.flat().filter(isWritten)) places.set(disk, await pathOf(files, disk.backing, signal));
  const paths = [...new Set([...places.values()].filter((place) => typeof place === "string"))];
  const images = paths.length === 0 ? [] : await identifyFiles(files, paths, signal);
  return disksOfVms.map((disks) =>
    disks.filter(isWritten).map((disk) => {
      const place = places.get(disk);
      const found = typeof place === "string" ? { path: place, image: images[paths.indexOf(place)] } : { image: place };
      return { backing: disk.backing, isShareable: disk.isShareable === true, ...found };
    }),
  );
}

/** Returns the writable disks of a stored definition, as the VM's last host has identified them. */
export const writtenInBackup = ({ description, disks }: BackedUpVm): readonly WrittenDisk[] =>
  (description?.disks ?? []).filter(isWritten).map(({ target, backing, isShareable = false }) => {
    const { path, image } = disks?.find((disk) => disk.target === target)?.images[0] ?? {};
    return { backing, isShareable, path, image };
  });
