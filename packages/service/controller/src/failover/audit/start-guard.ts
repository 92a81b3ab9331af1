/**
 * Refuses a start that would give a disk a second writer, with the comparison of the audit.
 *
 * Invariant: a VM counts as a writer from the moment at which its start is allowed. So of two simultaneous starts with
 * a common disk, one is refused.
 */
import { TrunklineError, holdsMemory, listText } from "@trunkline/model";
import type { HostName, SharedDisk, Snapshot, VmDescription, VmId } from "@trunkline/model";
import { timelineOf } from "@trunkline/ports";
import type { FailoverOptions } from "../failover-options.ts";
import type { LastSeenTracker } from "../last-seen-tracker.ts";
import { ran } from "../stops.ts";
import { indexOfWriters, sharedWith } from "./disk-writers.ts";
import type { Writer, WriterIndex } from "./disk-writers.ts";
import { identifyWritten, writtenInBackup } from "./open-disks.ts";
import type { OpenDisks } from "./open-disks.ts";

const limits = {
  /** Time after a start within which a survey may still have been answered before the start. */
  surveyLagMs: 5_000,
  /** Maximum age of the surveys before a start. */
  surveyAgeMs: 1_000,
} as const;

export interface StartGuardOptions extends Pick<
  FailoverOptions,
  "world" | "store" | "snapshot" | "isOffByOrder" | "refreshHosts"
> {
  readonly seen: LastSeenTracker;
  readonly disks: OpenDisks;
  readonly isOff: (host: HostName) => boolean;
}

interface Claim {
  readonly writer: Writer;
  /** Absent while the start is under way. */
  endedAt?: string;
}

interface Writers {
  readonly index: WriterIndex;
  /** VMs on answering hosts whose disks are unknown. */
  readonly unread: readonly Omit<Writer, "disks">[];
}

export class StartGuard {
  readonly #options: StartGuardOptions;
  readonly #claims = new Set<Claim>();
  #cached: { readonly state: string; readonly writers: Promise<Writers> } | undefined;

  constructor(options: StartGuardOptions) {
    this.#options = options;
  }

  /** Identifies the disks that a definition names on a host. */
  async writerOn(host: HostName, { id, name, disks }: VmDescription, signal: AbortSignal): Promise<Writer> {
    const [written = []] = await identifyWritten(this.#options.world.files(host), [disks], signal);
    return { vm: id, name, host, disks: written };
  }

  /** @returns null if the VM would be the only writer of its disks. */
  async whyNot(writer: Writer, signal: AbortSignal): Promise<string | null> {
    return this.#judge(writer, await this.#writers(signal));
  }

  /** Runs `start` unless the VM would be a second writer. @throws vm.no-place, and the errors of `start`. */
  async allow(writer: Writer, start: () => Promise<void>, signal: AbortSignal): Promise<void> {
    await this.#surveyAgain();
    const why = this.#judge(writer, await this.#writers(signal));
    if (why !== null) throw secondWriterError(writer, why);
    const claim: Claim = { writer };
    this.#claims.add(claim);
    try {
      await start();
    } catch (error) {
      // After any other error, the VM may have started.
      if (error instanceof TrunklineError && error.code === "host.failed") this.#claims.delete(claim);
      throw error;
    } finally {
      claim.endedAt = this.#options.world.clock.timestamp();
    }
  }

  /** libvirt sends no event about another program's start until it has ended, which can take minutes. */
  async #surveyAgain(): Promise<void> {
    const { world, snapshot, refreshHosts } = this.#options;
    const now = world.clock.timestamp();
    const due = snapshot().hosts.filter(
      ({ reach, observedAt }) =>
        reach.kind === "up" && timelineOf(world.clock).msBetween(observedAt ?? now, now) >= limits.surveyAgeMs,
    );
    if (due.length > 0) await refreshHosts(due.map(({ name }) => name));
  }

  #judge(writer: Writer, { index, unread }: Writers): string | null {
    const claims = this.#openClaims();
    const own = claims.find(
      ({ writer: { vm, host }, endedAt }) => vm === writer.vm && host !== writer.host && !endedAt,
    );
    if (own !== undefined) return `the VM is being started on ${own.writer.host}`;
    const starting = indexOfWriters(claims.map((claim) => claim.writer));
    const [shared] = [...sharedWith(index, writer), ...sharedWith(starting, writer)];
    if (shared !== undefined) return sharedText(shared);
    const others = unread.filter(({ vm }) => vm !== writer.vm && !claims.some((claim) => claim.writer.vm === vm));
    return others.length === 0 || writer.disks.length === 0
      ? null
      : `could not read the disks of ${namesOf(others)}, which may include a disk of this VM`;
  }

  /** A claim ends when the surveys of its host show the result of the start. */
  #openClaims(): readonly Claim[] {
    const { world, snapshot, isOff, disks } = this.#options;
    const { hosts, vms } = snapshot();
    for (const claim of this.#claims) {
      const { writer, endedAt } = claim;
      if (endedAt === undefined) continue;
      const host = hosts.find(({ name }) => name === writer.host);
      const copy = vms.find(({ id, host: place }) => id === writer.vm && place === writer.host);
      const isSurveyed = timelineOf(world.clock).msBetween(endedAt, host?.observedAt ?? endedAt) >= limits.surveyLagMs;
      const isKnown = copy === undefined || !holdsMemory(copy) || disks.of(copy) !== undefined;
      if (host === undefined || isOff(host.name) || (isSurveyed && isKnown)) this.#claims.delete(claim);
    }
    return [...this.#claims];
  }

  /** Ends the claims of a VM that has stopped, so that another VM can take its disk at once. */
  stopped(host: HostName, vm: VmId): void {
    for (const claim of this.#claims)
      if (claim.endedAt !== undefined && claim.writer.vm === vm && claim.writer.host === host)
        this.#claims.delete(claim);
  }

  /** The plans of a failover ask for every VM and target, so the index is kept until a writer changes. */
  async #writers(signal: AbortSignal): Promise<Writers> {
    const { disks, seen, isOff, isOffByOrder } = this.#options;
    const before = this.#options.snapshot();
    disks.follow(before.vms);
    await disks.read(before.hosts, signal);
    signal.throwIfAborted();
    const { hosts, vms } = this.#options.snapshot();
    disks.follow(vms);
    const silent = hosts.flatMap(({ name, reach }) =>
      reach.kind === "up" || isOff(name) || isOffByOrder(name) ? [] : [name],
    );
    const state = JSON.stringify([disks.version, seen.version, silent, hosts.map(({ reach }) => reach.kind)]);
    const known = this.#cached?.state === state ? this.#cached.writers : undefined;
    const writers = known ?? this.#collect(vms, new Set(silent));
    this.#cached = { state, writers };
    return await writers.catch((error: unknown) => {
      this.#cached = undefined;
      throw error;
    });
  }

  /** The VMs of a silent host may still run, unless the host is proven off. */
  async #collect(vms: Snapshot["vms"], silent: ReadonlySet<HostName>): Promise<Writers> {
    const { disks, seen, store } = this.#options;
    const active = vms.filter((vm) => holdsMemory(vm) && (!vm.isLastSeen || silent.has(vm.host)));
    const described = new Set(active.flatMap((copy) => (disks.of(copy) === undefined ? [] : [copy.id])));
    const unobserved = seen.all().filter((vm) => ran(vm) && silent.has(vm.host) && !described.has(vm.id));
    const [writers, unread]: [Writer[], Omit<Writer, "disks">[]] = [[], []];
    for (const copy of [...active, ...unobserved]) {
      const { id: vm, name, host } = copy;
      const read = disks.of(copy);
      if (read === undefined && described.has(vm)) continue;
      const kept = read === undefined ? await store.definitions.find(vm) : undefined;
      const known = read ?? (kept && writtenInBackup(kept));
      if (known !== undefined) writers.push({ vm, name, host, disks: known });
      else if (!silent.has(host)) unread.push({ vm, name, host });
    }
    return { index: indexOfWriters(writers), unread };
  }
}

const namesOf = (writers: readonly Omit<Writer, "disks">[]): string =>
  listText([...new Set(writers.map(({ name, host }) => `${name} on ${host}`))]);

const sharedText = ({ image, writers, isProven }: SharedDisk): string =>
  isProven
    ? `its disk ${image} is in use by ${namesOf(writers.slice(1))}, and a second writer would destroy the data`
    : `its disk ${image} may be in use by ${namesOf(writers.slice(1))}, and nothing proves that the disks differ`;

export const secondWriterError = ({ name, host }: Writer, why: string): TrunklineError =>
  new TrunklineError("vm.no-place", `${name} cannot start on ${host}: ${why}`, {
    hint: "Give the VM its own disk, or stop the other VM first. A disk for a cluster file system needs <shareable/> in every definition.",
  });
