/**
 * Remembers who or what placed each VM on its host, and since when the guest runs.
 *
 * Trunkline records its own starts, migrations and restarts with their reason. Starts by other programs are found in the
 * events of the hosts. For VMs that ran before, the hosts report the start time of the VM's process.
 */
import { keptPlaces, messageOf } from "@trunkline/model";
import type {
  ClusterEvent,
  HostName,
  LoggedEvent,
  Snapshot,
  VmId,
  VmObservation,
  VmPlacement,
  VmPlacements,
  VmPowerResult,
} from "@trunkline/model";
import { timelineOf } from "@trunkline/ports";
import type { ServiceLog, Store, World } from "@trunkline/ports";
import { askHosts } from "../facts/ask-hosts.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";

const limits = {
  places: keptPlaces,
  /** A start by Trunkline and the event that reports it are at most this far apart. */
  sameStartMs: 120_000,
  /** Interval between queries for start times. Each host is asked once, and again after it was unreachable. */
  startTimesMs: 30_000,
  /** Interval until the first host has answered. */
  firstStartTimesMs: 1_000,
  hostsAtOnce: 8,
} as const;

export interface PlacementTrackerOptions {
  readonly world: Pick<World, "clock" | "processes">;
  readonly store: Pick<Store, "intents" | "journal" | "events">;
  readonly snapshot: () => Snapshot;
  readonly unfinished: Pick<UnfinishedMoves, "all">;
  readonly log: ServiceLog;
}

type Place = Omit<VmPlacement, "at" | "from"> & { readonly from?: HostName | null };

export class PlacementTracker {
  readonly #options: PlacementTrackerOptions;
  readonly #since = new Map<VmId, string>();
  /** Start times from the store. They count after the host has confirmed that the VM was not restarted since. */
  readonly #stored = new Map<VmId, string>();
  readonly #asked = new Set<HostName>();
  /** Writes run one after the other, because each adds to the stored list. */
  #last: Promise<void> = Promise.resolve();

  constructor(options: PlacementTrackerOptions) {
    this.#options = options;
  }

  async load(): Promise<void> {
    for (const { vm, runningSince } of await this.#options.store.intents.placements())
      if (runningSince !== null) this.#stored.set(vm, runningSince);
  }

  listen(): () => void {
    return this.#options.store.events.onAppend((logged) => this.#onEvent(logged));
  }

  runningSince({ id, power }: Pick<VmObservation, "id" | "power">): string | undefined {
    return power === "running" || power === "paused" ? this.#since.get(id) : undefined;
  }

  async of(vm: VmId): Promise<VmPlacements> {
    await this.#last;
    const known = await this.#options.store.intents.findPlacements(vm);
    return { vm, runningSince: this.#since.get(vm) ?? null, places: known?.places ?? [] };
  }

  started({ vm, host, why }: VmPowerResult, by: string): void {
    this.#begins(vm);
    this.#add(vm, { host, cause: "start", by, why: why ?? null });
  }

  restarted(vm: VmId): void {
    this.#begins(vm);
    this.#change(vm, (places) => places);
  }

  /** Reads the start times of VMs that ran before Trunkline observed them. */
  async watch(signal: AbortSignal): Promise<void> {
    const { world, snapshot } = this.#options;
    while (!signal.aborted) {
      const { hosts, vms } = snapshot();
      const due = new Set(
        // Hosts of a manager have no ports to ask for their processes.
        hosts.flatMap(({ name, reach, manager }) =>
          reach.kind === "up" && manager === undefined && !this.#asked.has(name) ? [name] : [],
        ),
      );
      const running = vms.filter(({ host, power }) => due.has(host) && power === "running");
      const { clock } = world;
      await askHosts(
        running,
        { hostsAtOnce: limits.hostsAtOnce, clock },
        async (host, some) => await this.#ask(host, some, signal),
        signal,
      );
      const pauseMs = this.#asked.size === 0 ? limits.firstStartTimesMs : limits.startTimesMs;
      await clock.sleep(pauseMs, signal).catch(() => undefined);
    }
  }

  /** Reads when the processes of the VMs started. An incoming migration also starts a process. */
  async #ask(host: HostName, vms: readonly VmObservation[], signal: AbortSignal): Promise<void> {
    const answer = await this.#options.world.processes(host)?.vmStartTimes(signal);
    if (signal.aborted) return;
    this.#asked.add(host);
    if (answer?.known !== true) return;
    for (const { id, name, reason } of vms) {
      const process = answer.value.get(name);
      if (process === undefined || this.#since.has(id)) continue;
      const stored = this.#stored.get(id);
      // The guest may have restarted later, or have started earlier on another host.
      if (stored !== undefined && (stored >= process || reason !== "booted")) this.#since.set(id, stored);
      else if (reason === "booted") this.#since.set(id, process);
    }
  }

  #onEvent({ at, event }: LoggedEvent): void {
    switch (event.kind) {
      case "vm":
        this.#observed(event, at);
        break;
      case "host-reach":
        if (event.reach.kind === "up") this.#asked.delete(event.host);
        break;
      case "guest-reset":
        this.restarted(event.vm);
        break;
      case "vm-restart":
        if (event.phase !== "running" || event.target === null) break;
        this.#begins(event.vm);
        this.#add(event.vm, { host: event.target, cause: "failover", from: event.from, by: null, why: event.why });
        break;
      case "move-reported":
        if (event.outcome === "completed") this.#queue(async () => await this.#migrated(event));
        break;
      default:
    }
  }

  #observed({ vm, host, change, power }: Extract<ClusterEvent, { readonly kind: "vm" }>, at: string): void {
    const { snapshot, unfinished } = this.#options;
    if (change === "power" && power !== "running" && power !== "paused") this.#since.delete(vm);
    if (unfinished.all().some((move) => move.vm === vm)) return;
    if (change === "gone") this.#forget(vm);
    if (change === "gone" || power !== "running") return;
    const seen = snapshot().vms.find((copy) => copy.id === vm && copy.host === host);
    const hasBooted = seen?.reason === "booted";
    // A paused VM that continues is not placed again.
    if (seen === undefined || (change === "power" && !hasBooted)) return;
    if (hasBooted && !this.#since.has(vm)) this.#since.set(vm, at);
    this.#add(vm, { host, cause: "outside", by: null, why: null });
  }

  /** Forgets a deleted VM. A VM that is on another host, or may be on a silent one, keeps its history. */
  #forget(vm: VmId): void {
    const { snapshot, store } = this.#options;
    if (snapshot().vms.some((copy) => copy.id === vm)) return;
    this.#since.delete(vm);
    this.#queue(async () => await store.intents.removePlacements(vm));
  }

  async #migrated({ move: id }: Extract<ClusterEvent, { readonly kind: "move-reported" }>): Promise<void> {
    const move = await this.#options.store.journal.findMove(id);
    if (move === undefined) return;
    const { vm, source, target, asked, choice } = move.request;
    const { by, origin } = asked;
    const why = asked.why ?? choice?.why ?? null;
    await this.#put(vm, { host: target, cause: "migration", from: source, by, origin, why, move: id });
  }

  #begins(vm: VmId): void {
    this.#since.set(vm, this.#options.world.clock.timestamp());
  }

  #add(vm: VmId, place: Place): void {
    this.#queue(async () => await this.#put(vm, place));
  }

  async #put(vm: VmId, place: Place): Promise<void> {
    const at = this.#options.world.clock.timestamp();
    await this.#write(vm, (places) => {
      const [latest, ...earlier] = places;
      // A migration is reported again if its VM becomes reachable later.
      if (place.move !== undefined && places.some(({ move }) => move === place.move)) return places;
      const isSame =
        latest?.host === place.host &&
        timelineOf(this.#options.world.clock).msBetween(latest.at, at) < limits.sameStartMs &&
        isOne(latest, place);
      // The entry that knows the cause stays.
      if (isSame && place.cause === "outside") return places;
      const from = place.from ?? null;
      return [{ ...place, from, at }, ...(isSame ? earlier : places)].slice(0, limits.places);
    });
  }

  #change(vm: VmId, next: (places: readonly VmPlacement[]) => readonly VmPlacement[]): void {
    this.#queue(async () => await this.#write(vm, next));
  }

  async #write(vm: VmId, next: (places: readonly VmPlacement[]) => readonly VmPlacement[]): Promise<void> {
    const { intents } = this.#options.store;
    const places = next((await intents.findPlacements(vm))?.places ?? []);
    await intents.putPlacements({ vm, runningSince: this.#since.get(vm) ?? null, places });
  }

  /** Placements are only shown, so an error is logged and delays nothing. */
  #queue(work: () => Promise<void>): void {
    this.#last = this.#last
      .then(work)
      .catch((error: unknown) => this.#options.log.warn(`could not store the placement of a VM: ${messageOf(error)}`));
  }
}

/**
 * True if two placements are the same start. A start by Trunkline is also reported as an event of the host, before or
 * after.
 */
const isOne = (latest: VmPlacement, { cause }: Place): boolean => latest.cause === "outside" || cause === "outside";
