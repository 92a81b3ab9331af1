/** Decides whether the VMs of a failed host would restart without a user. Pure. */
import {
  badVerdict,
  commandLine,
  countText,
  goodVerdict,
  listText,
  noFindings,
  notChecked,
  offVerdict,
} from "@trunkline/model";
import type {
  FailoverAutomation,
  FailoverPlan,
  HostName,
  HostProtection,
  Snapshot,
  UnprotectedVm,
  StatusVerdict,
  VmAudit,
  VmRestart,
} from "@trunkline/model";
import { hostsWithUnknownVms } from "./reserve.ts";

interface ProtectionFacts {
  readonly automation: FailoverAutomation;
  readonly snapshot: Snapshot;
  readonly protection: readonly HostProtection[];
}

/** The result of the restart plans of all hosts. */
export interface FailoverDryRun {
  readonly unprotected: readonly UnprotectedVm[];
  /** Why the plans do not prove that all other VMs would restart. null: they do. */
  readonly doubt: string | null;
  /** A limit that does not concern sudden failures. Absent or null: none. */
  readonly caveat?: string | null;
}

interface ClusterFacts extends ProtectionFacts, FailoverDryRun {
  readonly restarts: readonly VmRestart[];
  readonly storeProblem: string | undefined;
  readonly otherController?: Rival | undefined;
  /** Hosts that refuse the marks of controllers. */
  readonly unmarked?: readonly HostName[];
  /** Absent: nothing was found. */
  readonly audit?: VmAudit;
}

interface Rival {
  readonly why: string;
  readonly isProven: boolean;
}

export const otherControllerVerdict = (other: Rival | undefined): StatusVerdict | undefined =>
  other && (other.isProven ? badVerdict : notChecked)(`${other.why}, so this controller restarts no VM`);

const isOff = "failover is off, so the VMs of a failed host stay off";

export function protectionVerdict(facts: ClusterFacts): StatusVerdict {
  const { automation, snapshot, protection, storeProblem, unprotected, doubt } = facts;
  const { doubled, sharedDisks, down: stopped, unread } = facts.audit ?? noFindings;
  if (doubled.length > 0) return badVerdict(`more than one copy of ${namesOf(doubled)} runs`);
  const [shared] = sharedDisks.toSorted((one, other) => Number(other.isProven) - Number(one.isProven));
  if (shared?.isProven === true) return badVerdict(`${namesOf(shared.writers)} write to one disk`);
  if (snapshot.hosts.length < 2) return notChecked("a failover needs at least two libvirt hosts");
  if (automation === "off") return offVerdict(isOff);
  if (storeProblem !== undefined) return badVerdict(storeText(storeProblem));
  const ofOther = otherControllerVerdict(facts.otherController);
  if (ofOther !== undefined) return ofOther;
  const general = whyNeverAutomatic(facts);
  if (general !== null) {
    const wait = `${general}, so VMs may wait until a user confirms that their host is off`;
    if (unprotected.length > 0) return badVerdict(`${wait}; ${namesOf(unprotected)} would not restart even then`);
    const isChoice =
      automation === "manual" && stopped.length === 0 && facts.restarts.every(({ phase }) => phase === "running");
    // The restart plans are checked in advance only if failover is automatic.
    const unchecked = automation === "manual" ? "; trunkline failover explain shows which would restart then" : "";
    return (isChoice ? offVerdict : badVerdict)(`${wait}${unchecked}`);
  }
  const used = new Set(snapshot.hosts.flatMap(({ name, maintenance }) => (maintenance === "in" ? [] : [name])));
  const up = new Set(snapshot.hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : [])));
  const unproven = protection.flatMap(({ host, by }) =>
    by === "person" && used.has(host) && up.has(host) ? host : [],
  );
  if (unproven.length > 0)
    return badVerdict(
      `a user must confirm a failure of ${listText(unproven, "or")}: no power control or lease proves it`,
    );
  if (unprotected.length > 0) return badVerdict(unprotectedText(unprotected));
  const unknown = hostsWithUnknownVms(snapshot);
  if (unknown.length > 0) return notChecked(`there is no current data of ${listText(unknown)}`);
  // An evacuation is ordered work. Its host is not fenced until it is empty.
  const emptied = snapshot.hosts.flatMap(({ name, maintenance }) => (maintenance === "entering" ? [name] : []));
  const unfenced = protection.find(
    ({ host, fenceProblem }) => fenceProblem !== undefined && up.has(host) && !emptied.includes(host),
  );
  if (unfenced !== undefined) return badVerdict(unfencedText(unfenced));
  const down = facts.restarts.filter(({ phase }) => phase !== "running");
  const stuck = down.filter(({ phase }) => phase === "held" || phase === "given-up");
  if (stuck.length > 0) return badVerdict(`${namesOf(stuck)} did not restart`);
  const left = stopped.filter(
    ({ vm, cause }) => cause !== "silent" && cause !== "lost-definition" && !down.some((restart) => restart.vm === vm),
  );
  if (left.length > 0) return badVerdict(`${namesOf(left)} stopped without a plan and did not restart`);
  if (shared !== undefined) return notChecked(`${namesOf(shared.writers)} may write to one disk`);
  if (down.length > 0) return notChecked(`${namesOf(down)} must restart first`);
  const halfBlind = protection.find(({ host, witnessProblem }) => witnessProblem !== undefined && up.has(host));
  if (halfBlind !== undefined)
    return badVerdict(`not every host could check whether ${halfBlind.host} is alive: ${halfBlind.witnessProblem}`);
  const untested = protection.flatMap(({ host, isFencingUntested }) =>
    isFencingUntested === true && up.has(host) ? host : [],
  );
  if (untested.length > 0) return notChecked(`the other hosts have not pinged ${listText(untested)} yet`);
  if (protection.some(({ host, fenceProblem }) => fenceProblem !== undefined && emptied.includes(host)))
    return notChecked(`until the evacuation of ${listText(emptied)} ends, a user must confirm a failure there`);
  if (doubt !== null) return notChecked(doubt);
  if (unread.length > 0) return notChecked(`the disks of ${listText(unread)} have not been read yet`);
  const { unmarked = [] } = facts;
  if (unmarked.length > 0) return notChecked(`another controller on ${listText(unmarked)} would not be noticed`);
  return goodVerdict(
    `a failover starts automatically${typeof facts.caveat === "string" ? `; but ${facts.caveat}` : ""}`,
  );
}

export function unprotectedText(unprotected: readonly UnprotectedVm[]): string {
  const [first] = unprotected;
  if (first === undefined) return "";
  const explain = commandLine`trunkline failover explain ${first.host}`;
  const why =
    first.why.includes(first.name) || unprotected.length === 1 ? first.why : `for ${first.name}, ${first.why}`;
  return `${namesOf(unprotected)} would not restart, because ${why}. Show the plan with: ${explain}`;
}

const namesOf = (vms: readonly { readonly name: string }[]): string => listText(vms.map(({ name }) => name));

const storeText = (problem: string): string => `a failover must record each step, but ${problem}`;

const unfencedText = ({ host, fenceProblem }: HostProtection): string =>
  `${host} would not be fenced if it fails but keeps its power: ${fenceProblem}`;

/** Returns why a user may have to confirm the failure of this host before its VMs restart. null: no reason. */
export function whyConfirmed(host: HostName, facts: ProtectionFacts): string | null {
  const general = whyNeverAutomatic(facts);
  if (general !== null) return general;
  const protection = facts.protection.find((one) => one.host === host);
  if (protection?.by === "person") return `no power control or lease proves that ${host} is off`;
  const holds = facts.snapshot.hosts.find(({ name }) => name === host)?.holds ?? [];
  const isServiced = holds.some(({ by, kind }) => by === "operator" && kind === "maintenance");
  if (isServiced) return "a host in maintenance is not powered off";
  return protection?.fenceProblem === undefined ? null : unfencedText(protection);
}

function whyNeverAutomatic({ automation, snapshot }: ProtectionFacts): string | null {
  if (automation !== "automatic") return `failover is ${automation}`;
  return snapshot.automation.paused ? "no failed host is powered off while automation is paused" : null;
}

/** @param automation undefined: no controller runs. */
export function planVerdict(
  { host, restarts, lost, confirmation = null }: FailoverPlan,
  automation: FailoverAutomation | undefined,
  snapshot: Snapshot,
  storeProblem?: string,
): StatusVerdict {
  const all = restarts.length + lost.length;
  const isUnknown = hostsWithUnknownVms(snapshot).includes(host);
  if (all === 0) return isUnknown ? notChecked(`the VMs of ${host} are unknown`) : goodVerdict("no running VMs");
  if (automation === "off") return badVerdict("no VM restarts, because failover is off");
  const staying = lost.length + restarts.filter(({ held }) => typeof held === "string").length;
  if (staying > 0) return badVerdict(`${staying} of ${countText(all, "VM")} will not restart`);
  if (automation === undefined)
    return notChecked("all VMs have a new host, but only a running controller restarts them");
  if (storeProblem !== undefined) return badVerdict(storeText(storeProblem));
  if (confirmation !== null) return badVerdict("all VMs restart after confirmation");
  const asleep = new Set(restarts.flatMap(({ target, wakesTarget }) => (wakesTarget === true ? [target] : [])));
  if (asleep.size > 0) return notChecked(`all VMs restart if ${listText([...asleep])} can be woken from standby`);
  return isUnknown ? notChecked(`the plan uses the last data of ${host}`) : goodVerdict("all VMs restart");
}
