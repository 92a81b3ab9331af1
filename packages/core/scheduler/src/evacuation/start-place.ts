/**
 * Chooses the host on which a stopped VM starts. Hosts are ranked as in first-place.ts, but the definition stays on its
 * host unless another host is clearly better. Pure: the caller checks whether a host can open the VM's disks and meets
 * its other requirements.
 *
 * INVARIANT: no host is chosen while the VM runs anywhere, or may run on a silent host.
 */
import { holdsMemory, isInStandby } from "@trunkline/model";
import type { HostName, Snapshot, StartPlan, VmId, VmObservation } from "@trunkline/model";
import type { Arrival } from "./arrival.ts";
import { startCandidates } from "./first-place.ts";
import { costOf } from "../placement/rooms.ts";
import type { Candidate } from "../placement/rooms.ts";
import { choiceText, costText } from "../placement/choice.ts";
import { fullnessPoints } from "../balance/points-lost.ts";

export interface StartQuestion {
  readonly vm: VmId;
  readonly snapshot: Snapshot;
  readonly arrivals: readonly Arrival[];
  readonly host?: HostName;
  /** Hosts that are silent because they sleep. No VM ran on them when they were put to sleep. */
  readonly asleep: ReadonlySet<HostName>;
  /** A failed host that is proven off, and on which the VM was stopped. The VM starts from its stored definition. */
  readonly failedHome?: HostName | undefined;
  /** The host to which a user last migrated the VM. The VM stays there if it fits and no rule objects. */
  readonly placedOn?: HostName | undefined;
  /** Why the definition cannot leave its host; absent: it can. */
  readonly tie?: string;
  /** Why the host cannot take the definition; null: it can. Undefined: not checked yet. */
  readonly verdictOf: (host: HostName) => string | null | undefined;
}

export type StartAnswer =
  | { readonly kind: "start"; readonly plan: StartPlan }
  | { readonly kind: "ask"; readonly host: HostName }
  | ({ readonly kind: "runs" } & Pick<VmObservation, "host" | "name" | "power" | "reason">)
  | { readonly kind: "doubt"; readonly name: string; readonly hosts: readonly HostName[] }
  | { readonly kind: "wake"; readonly host: HostName; readonly name: string }
  | { readonly kind: "unknown" }
  | { readonly kind: "nowhere"; readonly name: string; readonly others: StartPlan["others"] };

/** A definition moves only to a host that costs this much less: a tenth of its scarcer resource. */
const minAdvantage = fullnessPoints(0.1, 0);

export function startPlaceOf(question: StartQuestion): StartAnswer {
  const { vm, snapshot, arrivals, host: wanted } = question;
  const copies = snapshot.vms.filter(({ id }) => id === vm);
  const [first] = copies;
  if (first === undefined) return { kind: "unknown" };
  const isWaking = (host: HostName): boolean =>
    snapshot.hosts.some((one) => one.name === host && isInStandby(one) && one.standby?.canWake === true);
  const running = runningCopy(question, first.name, copies);
  // Nothing starts before the host answers, so waiting for it is safe.
  const [unseen] = running?.kind === "doubt" && running.hosts.every(isWaking) ? running.hosts : [];
  if (unseen !== undefined) return { kind: "wake", host: unseen, name: first.name };
  if (running !== undefined) return running;
  const defined = copies.filter(({ isLastSeen }) => !isLastSeen);
  const definition = defined[0] ?? copies.find(({ host }) => host === question.failedHome);
  const sleeping = copies.find(({ host }) => isWaking(host));
  if (definition === undefined && sleeping !== undefined)
    return { kind: "wake", host: sleeping.host, name: first.name };
  if (definition === undefined) return { kind: "doubt", name: first.name, hosts: copies.map(({ host }) => host) };

  const { fit, unfit, asleep } = startCandidates(definition, snapshot, arrivals);
  const others = new Map(unfit.map(({ host, check }) => [host, check.message]));
  const isWanted = ({ host }: Candidate): boolean => wanted === undefined || host === wanted;
  const ranked = fit.filter(isWanted);
  const own = new Set(defined.map(({ host }) => host));
  const home = ranked.find(({ host }) => own.has(host));
  for (const candidate of ranked) {
    const { host } = candidate;
    const isHome = own.has(host);
    if (!isHome && home !== undefined && home.host === question.placedOn && home.ruleCost === candidate.ruleCost) {
      others.set(host, `a user has migrated the VM to ${home.host}`);
      continue;
    }
    if (
      !isHome &&
      home !== undefined &&
      home.ruleCost === candidate.ruleCost &&
      costOf(home) - costOf(candidate) <= minAdvantage
    ) {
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
    const open = ranked.filter((one) => !others.has(one.host));
    const given = wanted === host ? "the requested host" : isHome ? "its current host" : undefined;
    const plan: StartPlan = {
      vm,
      name: definition.name,
      host,
      definitionFrom: isHome ? null : definition.host,
      why: given === undefined ? choiceText(candidate, open) : `${given}: ${costText(candidate)}`,
      others: [...others].flatMap(([other, reason]) => (other === host ? [] : [{ host: other, why: reason }])),
    };
    return { kind: "start", plan };
  }
  const spare = asleep.find((one) => isWanted(one) && (question.tie === undefined || own.has(one.host)));
  if (spare !== undefined) return { kind: "wake", host: spare.host, name: first.name };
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
    return { kind: "runs", host: running.host, name, power: running.power, reason: running.reason };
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
