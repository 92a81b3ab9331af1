/**
 * Chooses the host on which a stopped VM starts. Hosts are ranked as in first-place.ts, but the definition stays on its
 * host unless another host is clearly better. Pure: the caller checks whether a host can open the VM's disks and meets
 * its other requirements.
 *
 * INVARIANT: no host is chosen while the VM runs anywhere, or may run on a silent host.
 */
import { holdsMemory } from "@trunkline/model";
import type { HostName, Snapshot, StartPlan, VmId, VmObservation } from "@trunkline/model";
import type { Arrival } from "./arrival.ts";
import { firstPlaceOf } from "./first-place.ts";

export interface StartQuestion {
  readonly vm: VmId;
  readonly snapshot: Snapshot;
  readonly arrivals: readonly Arrival[];
  readonly host?: HostName;
  /** Hosts that are silent because they sleep. No VM ran on them when they were put to sleep. */
  readonly asleep: ReadonlySet<HostName>;
  /** A failed host that is proven off, and on which the VM was stopped. The VM starts from its stored definition. */
  readonly failedHome?: HostName | undefined;
  /** Why the definition cannot leave its host; absent: it can. */
  readonly tie?: string;
  /** Why the host cannot take the definition; null: it can. Undefined: not checked yet. */
  readonly verdictOf: (host: HostName) => string | null | undefined;
}

export type StartAnswer =
  | { readonly kind: "start"; readonly plan: StartPlan }
  | { readonly kind: "ask"; readonly host: HostName }
  | { readonly kind: "runs"; readonly host: HostName; readonly name: string; readonly sleeps?: true }
  | { readonly kind: "doubt"; readonly name: string; readonly hosts: readonly HostName[] }
  | { readonly kind: "unknown" }
  | { readonly kind: "nowhere"; readonly name: string; readonly others: StartPlan["others"] };

/** A definition moves to another host only if that host has this much more left of its scarcest resource. */
const minAdvantage = 0.1;

export function startPlaceOf(question: StartQuestion): StartAnswer {
  const { vm, snapshot, arrivals, host: wanted } = question;
  const copies = snapshot.vms.filter(({ id }) => id === vm);
  const [first] = copies;
  if (first === undefined) return { kind: "unknown" };
  const running = runningCopy(question, first.name, copies);
  if (running !== undefined) return running;
  const defined = copies.filter(({ isLastSeen }) => !isLastSeen);
  const definition = defined[0] ?? copies.find(({ host }) => host === question.failedHome);
  if (definition === undefined) return { kind: "doubt", name: first.name, hosts: copies.map(({ host }) => host) };

  const place = firstPlaceOf(definition, snapshot, arrivals);
  const others = new Map(place.closed.map(({ host, why }) => [host, why]));
  const ranked = place.hosts.filter(({ host }) => wanted === undefined || host === wanted);
  const fullness = ({ memoryRatio, cpuRatio }: (typeof ranked)[number]): number => Math.max(memoryRatio, cpuRatio);
  const own = new Set(defined.map(({ host }) => host));
  const home = ranked.find(({ host }) => own.has(host));
  for (const candidate of ranked) {
    const { host } = candidate;
    const isHome = own.has(host);
    if (!isHome && home !== undefined && fullness(home) - fullness(candidate) <= minAdvantage) {
      others.set(host, "hardly more free capacity than the host that has its definition");
      continue;
    }
    if (!isHome && question.tie !== undefined) {
      others.set(host, `its definition cannot go there: ${question.tie}`);
      continue;
    }
    const verdict = isHome ? null : question.verdictOf(host);
    if (verdict === undefined) return { kind: "ask", host };
    if (verdict !== null) {
      others.set(host, verdict);
      continue;
    }
    const percent = (ratio: number): string => `${Math.round(ratio * 100)} %`;
    const room = `memory ${percent(candidate.memoryRatio)}, CPU ${percent(candidate.cpuRatio)} afterwards`;
    const why = wanted === host ? "the requested host" : isHome ? "its current host" : "most free capacity";
    const plan: StartPlan = {
      vm,
      name: definition.name,
      host,
      definitionFrom: isHome ? null : definition.host,
      why: `${why}: ${room}`,
      others: [...others].flatMap(([other, reason]) => (other === host ? [] : [{ host: other, why: reason }])),
    };
    return { kind: "start", plan };
  }
  if (wanted !== undefined && !others.has(wanted)) others.set(wanted, "the host is unknown");
  const reasons = [...others].map(([host, why]) => ({ host, why }));
  return { kind: "nowhere", name: first.name, others: reasons.filter(({ host }) => (wanted ?? host) === host) };
}

type RunningCopy = Extract<StartAnswer, { readonly kind: "runs" | "doubt" }>;

/** Returns where a VM with a suspended copy runs or may run as well. Undefined: this copy is the only one. */
export function otherRunningCopy(
  question: Pick<StartQuestion, "snapshot" | "asleep">,
  suspended: VmObservation,
): RunningCopy | undefined {
  const { id, name, host } = suspended;
  const others = question.snapshot.vms.filter((copy) => copy.id === id && copy.host !== host);
  return runningCopy(question, name, others);
}

function runningCopy(
  question: Pick<StartQuestion, "snapshot" | "asleep" | "failedHome">,
  name: string,
  copies: readonly VmObservation[],
): RunningCopy | undefined {
  const running = copies.find((copy) => holdsMemory(copy) && !copy.isLastSeen);
  if (running !== undefined)
    return { kind: "runs", host: running.host, name, ...(running.reason === "sleeping" ? { sleeps: true } : {}) };
  const hosts = hostsInDoubt(question, copies);
  return hosts.length > 0 ? { kind: "doubt", name, hosts } : undefined;
}

/** Silent hosts with a copy of the VM, running or not, and silent hosts whose VMs were never observed. */
function hostsInDoubt(
  { snapshot, asleep, failedHome }: Pick<StartQuestion, "snapshot" | "asleep" | "failedHome">,
  copies: readonly VmObservation[],
): readonly HostName[] {
  const lastSeen = new Set(copies.map(({ host }) => host));
  return snapshot.hosts.flatMap(({ name, reach, figures }) =>
    reach.kind === "up" || asleep.has(name) || name === failedHome || (figures !== null && !lastSeen.has(name))
      ? []
      : [name],
  );
}
