/**
 * Records which image has the newest data of each disk, and detects violations:
 * 1. A VM starts only from the newest image of its own disk (`wrong-disk`, `stale-disk`).
 * 2. VMs that share a disk write to one image (`split-disk`).
 * 3. No image is removed or overwritten that a VM has open, that a definition names, or that alone has the newest data
 *    (`removed-in-use`).
 * 4. Only an outsider starts a VM on a disk that another VM has open, unless the disk is shareable (`two-writers`).
 */
import { remembered } from "@trunkline/model";
import type { DiskImageRef } from "@trunkline/ports";
import type { Ledger } from "./ledger.ts";
import type { DiskImage } from "./storage.ts";
import type { Vm } from "./vm.ts";

interface Use {
  readonly vm: Vm;
  readonly host: string;
  readonly path: string;
}

interface OpenUse extends Use {
  readonly isShareable: boolean;
}

interface LiveDisk {
  ref: DiskImageRef;
  image: DiskImage | undefined;
  readonly copy: { readonly image: DiskImage } | undefined;
}

export class DiskLedger {
  /** Images that the copy for a stopped VM has locked. */
  readonly locked = new Set<DiskImage>();
  readonly #nowMs: () => number;
  readonly #ledger: Ledger;
  readonly #newest = new Map<string, DiskImage>();
  readonly #open = new Map<LiveDisk, OpenUse>();
  /** Disks that VMs write to, with the name of the disk that their image contains. */
  readonly #writing = new Map<LiveDisk, string>();
  readonly #writers = new Map<string, Set<LiveDisk>>();
  readonly #stored = new Map<string, readonly (Use & { readonly image: DiskImage | undefined })[]>();

  constructor(nowMs: () => number, ledger: Ledger) {
    this.#nowMs = nowMs;
    this.#ledger = ledger;
  }

  setNewest(image: DiskImage): void {
    this.#newest.set(image.holds, image);
  }

  /** @returns true if the image contains this disk. */
  opens(live: LiveDisk, disk: string, use: OpenUse): boolean {
    const { image } = live;
    const { vm, host, path } = use;
    this.#open.set(live, use);
    const newest = this.#newest.get(disk);
    if (image === newest) return true;
    if (image?.holds !== disk) {
      const what = image === undefined ? "nothing" : `the disk of ${image.holds}`;
      this.#ledger.violate("wrong-disk", vm.id, `${vm.name} uses ${path} on ${host}, which is ${what}`);
      return false;
    }
    if (newest !== undefined && this.#ageOf(image) < this.#ageOf(newest))
      this.#ledger.violate(
        "stale-disk",
        vm.id,
        `${vm.name} uses ${path} on ${host}, which misses the guest's last writes`,
      );
    this.#newest.set(disk, image);
    return true;
  }

  /** A migration copies the disk into this image. @returns false, because the image is incomplete. */
  fills(live: LiveDisk, use: OpenUse): false {
    this.#open.set(live, use);
    return false;
  }

  /** Returns the active VMs that have the image open, except those that may share it with a shareable disk. */
  rivalsFor(image: DiskImage | undefined, isShareable: boolean): readonly Use[] {
    if (image === undefined) return [];
    return [...this.#open].flatMap(([live, use]) =>
      live.image === image && !(isShareable && use.isShareable) ? use : [],
    );
  }

  /** Called when a VM boots by another hand than an outsider's. */
  boots(disks: Iterable<LiveDisk>): void {
    for (const live of disks) {
      const use = this.#open.get(live);
      const rival = use && this.rivalsFor(live.image, use.isShareable).find(({ vm }) => vm.id !== use.vm.id);
      if (use !== undefined && rival !== undefined)
        this.#ledger.violate(
          "two-writers",
          use.vm.id,
          `${use.vm.name} starts on ${use.host} with ${use.path}, which ${rival.vm.name} has open on ${rival.host}`,
        );
    }
  }

  writes(disks: Iterable<LiveDisk>): void {
    for (const live of disks) {
      const { image } = live;
      const use = this.#open.get(live);
      if (image === undefined || use === undefined) continue;
      const writers = remembered(this.#writers, image.holds, () => new Set<LiveDisk>());
      for (const other of writers)
        if (other.image !== image)
          this.#ledger.violate(
            "split-disk",
            use.vm.id,
            `${use.vm.name} writes to ${use.path}, and ${this.#open.get(other)?.vm.name ?? "?"} to another image of this disk`,
          );
      writers.add(live);
      this.#writing.set(live, image.holds);
    }
  }

  pauses(disks: Iterable<LiveDisk>): void {
    for (const live of disks) {
      const holds = this.#writing.get(live);
      if (holds === undefined) continue;
      this.#writing.delete(live);
      this.#writers.get(holds)?.delete(live);
      if (live.image !== undefined) live.image.writtenMs = this.#nowMs();
    }
  }

  closes(disks: Iterable<LiveDisk>): void {
    for (const live of disks) this.#open.delete(live);
  }

  /** QEMU switches a disk to a complete copy. */
  switches(live: LiveDisk, ref: DiskImageRef, image: DiskImage): void {
    const { image: old } = live;
    const use = this.#open.get(live);
    const isWriting = this.#writing.has(live);
    this.pauses([live]);
    image.holds = old?.holds ?? "";
    image.writtenMs = old?.writtenMs;
    live.ref = ref;
    live.image = image;
    this.setNewest(image);
    if (use !== undefined) this.#open.set(live, { ...use, path: ref.path });
    if (isWriting) this.writes([live]);
  }

  /** @param images undefined: the host has no definition of the VM. */
  stores(vm: Vm, host: string, images: ReadonlyMap<string, DiskImage | undefined> | undefined): void {
    const key = `${host} ${vm.id}`;
    if (images === undefined) this.#stored.delete(key);
    else
      this.#stored.set(
        key,
        [...images].map(([path, image]) => ({ vm, host, path, image })),
      );
  }

  isOpen(image: DiskImage): boolean {
    return (
      this.locked.has(image) ||
      [...this.#open.keys()].some((live) => live.image === image || live.copy?.image === image)
    );
  }

  isUsed(image: DiskImage): boolean {
    return this.isOpen(image) || [...this.#stored.values()].flat().some((use) => use.image === image);
  }

  /** Called before an image is removed or overwritten. */
  loses(image: DiskImage, path: string): void {
    const reportViolation = ({ vm, host }: Use, why: string): void =>
      this.#ledger.violate("removed-in-use", vm.id, `${path} was removed on ${host}, but ${vm.name} ${why}`);
    const opened = [...this.#open].find(([live]) => live.image === image || live.copy?.image === image)?.[1];
    const stored = [...this.#stored.values()].flat();
    const named = stored.find((use) => use.image === image);
    if (opened !== undefined) reportViolation(opened, "has it open");
    else if (named !== undefined) reportViolation(named, "is defined with it");
    else {
      const loser = this.loserOf(image);
      if (loser !== undefined) reportViolation(loser, "has no other image with its last writes");
    }
  }

  /** Returns the VM whose last writes are only in this image, although its definition names another one. */
  loserOf(image: DiskImage): Use | undefined {
    if (this.#newest.get(image.holds) !== image) return undefined;
    const others = [...this.#stored.values()].flat().filter((use) => use.image?.holds === image.holds);
    const isWhole = others.some((use) => use.image !== undefined && this.#ageOf(use.image) >= this.#ageOf(image));
    return isWhole ? undefined : others[0];
  }

  #ageOf(image: DiskImage): number {
    const isWritten = [...this.#writing.keys()].some((live) => live.image === image);
    return isWritten ? this.#nowMs() : (image.writtenMs ?? -1);
  }
}
