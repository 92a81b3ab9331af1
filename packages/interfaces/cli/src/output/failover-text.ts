import { commandLine, countText, failoverVerdicts, listText, tableLines } from "@trunkline/model";
import type {
  Column,
  FailoverPlan,
  FailoverStatus,
  HostFailure,
  HostProtection,
  PlannedRestart,
  VmRestart,
} from "@trunkline/model";
import { fenceAfterMs } from "@trunkline/scheduler";
import { verdictLine } from "./verdict-text.ts";
import { duration, memory } from "./units.ts";
import type { Lines } from "./lines.ts";

const columns: readonly Column<PlannedRestart>[] = [
  { title: "VM", value: ({ name }) => name },
  { title: "MEMORY", value: ({ memoryMiB }) => memory(memoryMiB), isNumber: true },
  { title: "HOST", value: ({ target, held }) => (typeof held === "string" ? "–" : target) },
  { title: "WHY", value: ({ reason, held }) => (typeof held === "string" ? "would not restart" : reason) },
];

export function failoverText(
  { host, restarts, lost, protection, confirmation, verdict }: FailoverPlan,
  verbose = false,
): Lines {
  const summary =
    verdict?.summary ?? `${restarts.length} of ${countText(restarts.length + lost.length, "VM")} have a new host`;
  const head = `if ${host} fails: ${verdict?.state === "not-checked" ? "not checked: " : ""}${summary}`;
  if (restarts.length + lost.length === 0) return head;
  return [
    head,
    ...(restarts.length === 0 ? [] : ["restart order:", tableLines(restarts, columns)]),
    ...warningsOf(restarts, verbose).map((text) => `  warn   ${text}`),
    ...lost.map(({ name, why }) => `  block  ${name}: ${why}`),
    ...(typeof confirmation === "string" && protection?.by !== "person" ? [`  warn   ${confirmation}`] : []),
    ...(protection === undefined ? [] : [protectionText(protection), ...leaseLines(protection)]),
  ];
}

function warningsOf(restarts: readonly PlannedRestart[], verbose: boolean): readonly string[] {
  const shown = restarts.flatMap(({ name, warnings, pathWarnings = [] }) =>
    warnings.filter((text) => verbose || !pathWarnings.includes(text)).map((text) => `${name}: ${text}`),
  );
  const names = restarts.filter(({ pathWarnings }) => pathWarnings !== undefined).map(({ name }) => name);
  if (verbose || names.length === 0) return shown;
  return [
    ...shown,
    `${listText(names)} would have a worse network path; details: trunkline failover explain --verbose`,
  ];
}

const protectionText = ({ host, by, withinS, why }: HostProtection): string =>
  withinS === null
    ? `  a person must first confirm that ${host} is off: ${why}`
    : `  ${proofs[by]} would prove within ${withinS} s that ${host} is off`;

const leaseLines = ({ host, why, leaseProblem, warnings = [] }: HostProtection): readonly string[] =>
  [...(leaseProblem === undefined || leaseProblem === why ? [] : [leaseProblem]), ...warnings].map(
    (text) => `  warn   ${host}: ${text}`,
  );

export const restartsText = (vms: readonly VmRestart[]): Lines =>
  tableLines(vms, [
    { title: "VM", value: ({ name }) => name },
    { title: "FROM", value: ({ from }) => from },
    { title: "STATE", value: ({ phase }) => phase },
    { title: "HOST", value: ({ target }) => target ?? "–" },
    { title: "WHY", value: ({ why }) => why ?? "" },
  ]);

export function failoverStatusText(status: FailoverStatus, plans: readonly FailoverPlan[], now: string): Lines {
  const { automation, hosts, vms, protection = [] } = status;
  const head = `failover is ${automation}; ${hosts.length === 0 ? "no host is failing" : countText(hosts.length, "host is failing", "hosts are failing")}`;
  const proofOf = (name: string) => protection.find(({ host }) => host === name)?.by;
  const next = hosts.map((one) => nextText(one, automation, proofOf(one.host), now)).filter((text) => text !== "");
  return [
    head,
    ...failoverVerdicts(status).map((one) => verdictLine(one.subject, one)),
    ...(hosts.length === 0 ? [] : [tableLines(hosts, hostColumns(now))]),
    ...next,
    ...(vms.length === 0 ? [] : ["", restartsText(vms)]),
    ...(hosts.length > 0 || protection.length === 0
      ? []
      : [tableLines(protection, protectionColumns), ...protection.flatMap(leaseLines)]),
    ...plans.flatMap((plan) => ["", failoverText(plan)]),
  ];
}

const proofs = { power: "its power control", lease: "its lease", person: "a person" } as const;

const protectionColumns: readonly Column<HostProtection>[] = [
  { title: "HOST", value: ({ host }) => host },
  { title: "PROVEN OFF BY", value: ({ by }) => proofs[by] },
  { title: "WITHIN", value: ({ withinS }) => (withinS === null ? "–" : `${withinS} s`), isNumber: true },
  {
    title: "WHY",
    value: ({ why, fenceProblem }) =>
      why ?? (fenceProblem === undefined ? "" : `only after a power loss: ${fenceProblem}`),
  },
];

const failureWords: Partial<Record<HostFailure["phase"], string>> = { silent: "unreachable", emptied: "off" };

const hostColumns = (now: string): readonly Column<HostFailure>[] => [
  { title: "HOST", value: ({ host }) => host },
  { title: "STATE", value: ({ phase }) => failureWords[phase] ?? phase },
  {
    title: "UNREACHABLE FOR",
    value: ({ silentSince }) => duration(secondsSince(silentSince, now) * 1_000),
    isNumber: true,
  },
  { title: "WHY", value: ({ why, proof }) => why ?? (proof === null ? "" : proofText(proof)) },
];

const proofText = ({ by, name }: NonNullable<HostFailure["proof"]>): string =>
  by === "person" ? `${name} confirmed that the host is off` : name;

function nextText(
  { host, phase, silentSince, isAlive }: HostFailure,
  automation: FailoverStatus["automation"],
  by: HostProtection["by"] | undefined,
  now: string,
): string {
  if (isAlive === true) return `  ${host} still runs: check its libvirt and its management network`;
  if (phase === "unproven")
    return `  if you are sure that ${host} is off: ${commandLine`trunkline host confirm-off ${host}`}`;
  if (automation !== "automatic" || (phase !== "silent" && phase !== "suspect")) return "";
  if (by === "person") return "";
  if (by === "lease")
    return `  the VMs of ${host} restart when its lease is dead, unless it answers or other hosts reach it`;
  return `  ${host} will be powered off in ${Math.max(0, fenceAfterMs / 1_000 - secondsSince(silentSince, now))} s, unless it answers, other hosts reach it, or it is proven off before`;
}

const secondsSince = (at: string, now: string): number =>
  Math.max(0, Math.round((Date.parse(now) - Date.parse(at)) / 1_000));
