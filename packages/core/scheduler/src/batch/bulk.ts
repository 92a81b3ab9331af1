/**
 * Decides which of many selected VMs an action changes, and why it leaves out the others. For migrations, estimates how
 * the VMs spread over the hosts, from memory, CPU and rules. Pure: asks no host, so that a plan for 20,000 VMs takes
 * less than a second. The checks of a migration run right before each VM migrates.
 */
import { holdsMemory } from "@trunkline/model";
import type { BulkAction, BulkPlan, HostName, Snapshot, VmId, VmObservation } from "@trunkline/model";
import { currentCopy } from "../activity/current-copy.ts";
import { vmRefusal } from "../activity/vm-activity.ts";
import type { VmFacts } from "../activity/vm-activity.ts";
import { withoutRoom } from "../evacuation/arrival.ts";
import type { Arrival } from "../evacuation/arrival.ts";
import { cheapestFirst, Rooms } from "../placement/rooms.ts";
import { limits } from "../limits.ts";
import { BulkDuration } from "./bulk-duration.ts";
import type { BulkPace } from "./bulk-duration.ts";
import type { Candidate } from "../placement/rooms.ts";

export interface BulkInput {
  readonly action: BulkAction;
  readonly vms: readonly VmId[];
  /** For `migrate`. Absent: the best host for each VM. */
  readonly target?: HostName;
  /** True if VMs without a stored definition may be stopped, which deletes them. */
  readonly mayVanish: boolean;
  /** True if a migration also moves VMs that are off. */
  readonly mayBeOff?: boolean;
  /** Returns the work that concerns a VM. Absent: none. */
  readonly factsOf?: (vm: VmObservation) => VmFacts;
  readonly snapshot: Snapshot;
  readonly arrivals: readonly Arrival[];
  readonly pace?: BulkPace;
}

export interface BulkChoice {
  readonly plan: BulkPlan;
  /** VMs that the action changes, in the requested order. */
  readonly vms: readonly VmObservation[];
}

export function planBulk(input: BulkInput): BulkChoice {
  const copies = copiesOf(input);
  const moving = new Set(input.arrivals.map(({ vm }) => vm));
  const reasons = new Map<VmId, string>();
  for (const id of new Set(input.vms)) {
    const vm = copies.get(id);
    const why = vm === undefined ? "Not found on any host" : whyNot(input, vm, moving);
    if (why !== undefined) reasons.set(id, why);
  }
  const ready = [...copies.values()].filter(({ id }) => !reasons.has(id));
  const duration = input.pace === undefined ? undefined : new BulkDuration(input.pace);
  const isMigration = input.action === "migrate";
  const hosts = isMigration ? spread(input, ready, reasons, duration) : ownHosts(ready);
  const vms = ready.filter(({ id }) => !reasons.has(id));
  const left = [...reasons].map(([id, why]) => ({ why, name: copies.get(id)?.name ?? id }));
  const skipped = [...Map.groupBy(left, ({ why }) => why)].map(([why, some]) => ({
    why,
    vms: some.length,
    names: some.slice(0, limits.namedVms).map(({ name }) => name),
  }));
  const predictedMs = isMigration ? duration?.totalMs() : undefined;
  return {
    plan: { action: input.action, vms: vms.length, names: vms.map(({ name }) => name), skipped, hosts, predictedMs },
    vms,
  };
}

/** One entry per VM, because a migrating or restarted VM exists on two hosts. */
function copiesOf({ vms, snapshot }: BulkInput): ReadonlyMap<VmId, VmObservation> {
  const wanted = new Set(vms);
  const copies = Map.groupBy(
    snapshot.vms.filter(({ id }) => wanted.has(id)),
    ({ id }) => id,
  );
  return new Map(
    [...wanted].flatMap((id) => {
      const all = copies.get(id) ?? [];
      const vm = currentCopy(all.some(isCurrent) ? all.filter(isCurrent) : all);
      return vm === undefined ? [] : [[id, vm] as const];
    }),
  );
}

const isCurrent = ({ isLastSeen }: VmObservation): boolean => !isLastSeen;

function whyNot(
  { action, target, mayVanish, mayBeOff = false, factsOf = (vm) => ({ vm }) }: BulkInput,
  vm: VmObservation,
  moving: ReadonlySet<VmId>,
): string | undefined {
  const refusal = vmRefusal(factsOf(vm), action);
  if (refusal?.code === "host.managed") return refusal.summary;
  if (vm.isLastSeen) return `${vm.host} is unreachable`;
  if (moving.has(vm.id)) return "A migration is already running or queued";
  if (refusal !== null) return refusal.summary;
  if (action === "migrate") {
    if (!holdsMemory(vm) && !(mayBeOff && vm.power === "shutoff")) return "Not running";
    return vm.host === target ? `Already on ${target}` : undefined;
  }
  const stops = action === "shutdown" || action === "power-off";
  return stops && !vm.persistent && !mayVanish ? "Transient: the VM would be deleted when it stops" : undefined;
}

type HostRow = BulkPlan["hosts"][number];

function ownHosts(vms: readonly VmObservation[]): readonly HostRow[] {
  return [...Map.groupBy(vms, ({ host }) => host)]
    .map(([host, some]) => ({ host, leaving: some.length, arriving: 0, memoryRatio: null }))
    .toSorted(busiestFirst);
}

const busiestFirst = (one: HostRow, other: HostRow): number =>
  other.arriving + other.leaving - one.arriving - one.leaving || (one.host < other.host ? -1 : 1);

/** Adds the VMs that fit nowhere to `reasons`. */
function spread(
  { target, snapshot, arrivals }: BulkInput,
  vms: readonly VmObservation[],
  reasons: Map<VmId, string>,
  duration: BulkDuration | undefined,
): readonly HostRow[] {
  const room = new Rooms(snapshot, arrivals, vms);
  const hosts = new HostsByLoad(
    room,
    snapshot.hosts.map(({ name }) => name),
  );
  const [leaving, arriving] = [new Map<HostName, number>(), new Map<HostName, number>()];
  const count = (counts: Map<HostName, number>, host: HostName): void =>
    void counts.set(host, (counts.get(host) ?? 0) + 1);
  // Large VMs first, because small ones still fit into the gaps.
  for (const vm of vms.map(withoutRoom).toSorted((one, other) => other.memoryMiB - one.memoryMiB)) {
    const found = target === undefined ? hosts.bestFor(vm) : room.candidateOn(vm, target)?.host;
    if (found === undefined) {
      reasons.set(vm.id, `Not enough free memory, or a rule forbids it, on ${target ?? "every other host"}`);
      continue;
    }
    duration?.add(vm, found);
    room.place(vm, found);
    room.depart(vm);
    hosts.changed(found);
    hosts.changed(vm.host);
    count(leaving, vm.host);
    count(arriving, found);
  }
  return [...new Set([...leaving.keys(), ...arriving.keys()])]
    .map((host) => ({
      host,
      leaving: leaving.get(host) ?? 0,
      arriving: arriving.get(host) ?? 0,
      memoryRatio: room.memoryRatioOf(host) ?? null,
    }))
    .toSorted(busiestFirst);
}

interface Entry {
  readonly host: HostName;
  readonly load: number;
}

/** Binary heap with the least loaded host first. Entries become outdated when a load changes, and are then ignored. */
class HostsByLoad {
  readonly #room: Rooms;
  readonly #entries: Entry[] = [];

  constructor(room: Rooms, hosts: readonly HostName[]) {
    this.#room = room;
    for (const host of hosts) this.changed(host);
  }

  changed(host: HostName): void {
    const load = this.#room.loadOf(host);
    if (load !== undefined) this.#push({ host, load });
  }

  bestFor(vm: VmObservation): HostName | undefined {
    const tried = new Map<HostName, Entry>();
    let found: Candidate | undefined;
    // A busier host can be cheaper only because of rules or the network.
    while ((found === undefined || found.ruleCost + found.network > 0) && tried.size < limits.bulkTargetsTried) {
      const entry = this.#pop();
      if (entry === undefined) break;
      if (tried.has(entry.host) || this.#room.loadOf(entry.host) !== entry.load) continue;
      tried.set(entry.host, entry);
      const candidate = this.#room.candidateOn(vm, entry.host);
      if (candidate !== undefined && (found === undefined || cheapestFirst(candidate, found) < 0)) found = candidate;
    }
    for (const entry of tried.values()) this.#push(entry);
    return found?.host;
  }

  #push(entry: Entry): void {
    const entries = this.#entries;
    let at = entries.length;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const above = entries[parent];
      if (above === undefined || above.load <= entry.load) break;
      entries[at] = above;
      at = parent;
    }
    entries[at] = entry;
  }

  #pop(): Entry | undefined {
    const entries = this.#entries;
    const [first] = entries;
    const last = entries.pop();
    if (last === undefined || entries.length === 0) return first;
    let at = 0;
    for (;;) {
      const [left, right] = [entries[2 * at + 1], entries[2 * at + 2]];
      const isRight = left !== undefined && right !== undefined && right.load < left.load;
      const below = isRight ? right : left;
      if (below === undefined || below.load >= last.load) break;
      entries[at] = below;
      at = 2 * at + (isRight ? 2 : 1);
    }
    entries[at] = last;
    return first;
  }
}
