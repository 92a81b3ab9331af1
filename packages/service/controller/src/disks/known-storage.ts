/** The last reading of the storage pools and disks of each host. The storage watch keeps it current. */
import type { HostName, SilentHost, Snapshot } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { VmDisks } from "@trunkline/ports";
import { CatchUp } from "../concurrency/catch-up.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { untilSilent } from "../knowledge/silent-hosts.ts";
import type { HostPool } from "./inspect-pools.ts";
import { readStorage } from "./read-storage.ts";
import type { HostStorages } from "./read-storage.ts";

const limits = {
  /** Age at which a host is read again. */
  ageMs: 300_000,
  /** The same after a failure. */
  retryMs: 30_000,
} as const;

interface HostReading {
  readonly dueMs: number;
  readonly readAt: string;
  readonly pools: readonly HostPool[];
  readonly disks: readonly VmDisks[] | undefined;
  readonly silence: SilentHost | undefined;
}

export interface StorageReading extends HostStorages {
  /** The oldest reading of a host. */
  readonly readAt: string | undefined;
}

export class KnownStorage {
  readonly #world: InformedWorld;
  readonly #snapshot: () => Snapshot;
  readonly #catchUp: CatchUp;
  readonly #hosts = new Map<HostName, HostReading>();
  readonly #outdated = new Set<HostName>();
  #isWatched = false;

  constructor(world: InformedWorld, snapshot: () => Snapshot) {
    this.#world = untilSilent(world);
    this.#snapshot = snapshot;
    this.#catchUp = new CatchUp(world.clock, async () => await this.#read());
  }

  /** Makes the next view read these hosts again. */
  outdate(hosts: readonly HostName[]): void {
    for (const host of hosts) this.#outdated.add(host);
    this.#catchUp.outdate();
  }

  /** After a file was written or deleted. The hosts that share a file system with this one show its free space too. */
  outdateSpace(host: HostName): void {
    const spaces = new Set(this.#hosts.get(host)?.pools.map(({ space }) => space));
    const sharing = [...this.#hosts].filter(([, { pools }]) => pools.some(({ space }) => spaces.has(space)));
    this.outdate([host, ...sharing.map(([name]) => name)]);
  }

  /** Reads the hosts that are due. */
  async poll(signal: AbortSignal): Promise<StorageReading> {
    await this.#catchUp.read(signal);
    this.#isWatched = true;
    return await this.#merged(signal);
  }

  async current(isFresh: boolean, signal: AbortSignal): Promise<StorageReading> {
    if (isFresh || !this.#isWatched) {
      for (const { name } of this.#snapshot().hosts) this.#outdated.add(name);
      await this.#catchUp.read(signal);
    } else await this.#catchUp.afterActions();
    return await this.#merged(signal);
  }

  async #merged(signal: AbortSignal): Promise<StorageReading> {
    const { hosts } = this.#snapshot();
    const down = hosts.filter(({ reach }) => reach.kind === "unreachable");
    const others = hosts
      .filter((host) => !down.includes(host))
      .map(({ name }) => [name, this.#hosts.get(name)] as const);
    // Asks no host, and only says why these are left out.
    const { silent } = await readStorage(this.#world, { hosts: down }, signal);
    const unread = others.flatMap(
      ([host, own]) => own?.silence ?? (own ? [] : { host, why: "it has not been read yet" }),
    );
    return {
      pools: others.flatMap(([, own]) => own?.pools ?? []),
      disks: new Map(others.flatMap(([host, own]) => (own?.disks === undefined ? [] : [[host, own.disks] as const]))),
      silent: [...silent, ...unread].toSorted((one, other) => (one.host < other.host ? -1 : 1)),
      readAt: others.flatMap(([, own]) => own?.readAt ?? []).toSorted()[0],
    };
  }

  async #read(): Promise<void> {
    const { clock } = this.#world;
    const [nowMs, readAt, all] = [clock.nowMs(), clock.timestamp(), this.#snapshot().hosts];
    const hosts = all.filter(({ name }) => this.#outdated.has(name) || (this.#hosts.get(name)?.dueMs ?? 0) <= nowMs);
    this.#outdated.clear();
    const rounds = Math.ceil(hosts.length / sharedLimits.hostsAskedAtOnce) + 1;
    const { pools, disks, silent } = await readStorage(
      this.#world,
      { hosts },
      clock.deadline(rounds * sharedLimits.questionMs),
    );
    for (const { name } of hosts) {
      const silence = silent.find(({ host }) => host === name);
      const dueMs = nowMs + (silence === undefined ? limits.ageMs : limits.retryMs);
      const own = pools.filter(({ host }) => host === name);
      this.#hosts.set(name, { dueMs, readAt, pools: own, disks: disks.get(name), silence });
    }
    const names = new Set(all.map(({ name }) => name));
    for (const host of this.#hosts.keys()) if (!names.has(host)) this.#hosts.delete(host);
  }
}
