/** Notices changes of UEFI variables and TPM state, for which libvirt sends no event. */
import type { BackedUpState, BackedUpVm, HostName, VmId, VmObservation } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { isOnShare } from "./judge-state.ts";

const limits = {
  /** A copy that has differed from its file for this long counts as outdated. A new read normally takes seconds. */
  outdatedAfterMs: 60_000,
  /** Interval for files that could not be read, because sudo logs each refusal. */
  unreadableMs: 300_000,
} as const;

interface Watched {
  readonly host: HostName;
  readonly files: readonly BackedUpState[];
  askedMs: number;
  /** Since when no poll has confirmed the copies. */
  doubtSinceMs: number | undefined;
}

type PolledWorld = Pick<World, "firmware" | "clock">;

export class StatePoll {
  readonly #world: PolledWorld;
  readonly #watched = new Map<VmId, Watched>();

  constructor(world: PolledWorld) {
    this.#world = world;
  }

  note({ vm, host, stateFiles = [] }: BackedUpVm): void {
    const files = stateFiles.filter((file) => !isOnShare(file));
    const before = this.#watched.get(vm);
    // A failed read keeps the earlier copy, and therefore the doubt.
    const isAsBefore = before?.host === host && checksumsOf(before.files) === checksumsOf(files);
    const doubtSinceMs = isAsBefore ? before.doubtSinceMs : undefined;
    if (files.length === 0) this.#watched.delete(vm);
    else this.#watched.set(vm, { host, files, askedMs: this.#world.clock.nowMs(), doubtSinceMs });
  }

  forget(vm: VmId): void {
    this.#watched.delete(vm);
  }

  watches({ id, host }: Pick<VmObservation, "id" | "host">): boolean {
    return this.#watched.get(id)?.host === host;
  }

  isOutdated(vm: VmId): boolean {
    const sinceMs = this.#watched.get(vm)?.doubtSinceMs;
    return sinceMs !== undefined && this.#world.clock.nowMs() - sinceMs >= limits.outdatedAfterMs;
  }

  /** Returns the VMs whose files must be read again. Runs one command on the host. */
  async changed(host: HostName, vms: readonly VmId[], signal: AbortSignal): Promise<readonly VmId[]> {
    const nowMs = this.#world.clock.nowMs();
    const due = vms.flatMap((vm) => {
      const watched = this.#watched.get(vm);
      if (watched === undefined) return [];
      const isRetry = nowMs - watched.askedMs >= limits.unreadableMs;
      if (isRetry) watched.askedMs = nowMs;
      return [
        { vm, watched, files: watched.files.filter(({ checksum }) => isRetry || checksum !== undefined), isRetry },
      ];
    });
    const paths = due.flatMap(({ files }) => files.map(({ path }) => path));
    if (paths.length === 0) return [];
    const answer = await this.#world.firmware(host)?.checksums(paths, signal);
    const sums = answer?.known === true ? answer.value : new Map<string, never>();
    return due.flatMap(({ vm, watched, files, isRetry }) => {
      const differing = files.filter(({ path, checksum }) => sums.get(path) !== checksum);
      watched.doubtSinceMs = differing.length === 0 ? undefined : (watched.doubtSinceMs ?? nowMs);
      const uncopied = files.filter(
        ({ whyNoCopy, checksum }) => isRetry && whyNoCopy !== undefined && checksum !== null,
      );
      return [...differing, ...uncopied].some(({ path }) => typeof sums.get(path) === "string") ? [vm] : [];
    });
  }
}

const checksumsOf = (files: readonly BackedUpState[]): string => files.map(({ checksum }) => checksum).join();
