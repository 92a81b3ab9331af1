/** The three answers about the network of a migration. Commands print them as lines, and pages show them as tiles. */
import { propertiesOf } from "../check-tables/rules.ts";
import { unreadSwitches } from "../network.ts";
import type { CheckResult, Severity } from "../records/check.ts";
import type { BatchPlan } from "../records/batch.ts";
import type { NetworkAnswer } from "../records/evacuation.ts";
import type { GatewayUse, MoveReport } from "../records/move-report.ts";
import { durationText } from "./duration-text.ts";
import { listText } from "./list-text.ts";
import { rateText, ratioText } from "./rate-text.ts";

export interface NetworkFact extends NetworkAnswer {
  /** The checks that this answer sums up, so that they need no warning of their own. */
  readonly covers: readonly CheckResult[];
}

type Judged = Pick<MoveReport, "target" | "checks" | "predicted" | "network" | "reached"> &
  Partial<Pick<MoveReport, "measured">>;
type Answer = Omit<NetworkFact, "title" | "covers"> & Partial<Pick<NetworkFact, "covers">>;

export function networkFacts(report: Judged): readonly [vlan: NetworkFact, uplink: NetworkFact, gateway: NetworkFact] {
  const [vlan, gateway] = [vlanOf(report), gatewayOf(report)];
  const isCutOff = vlan.severity === "block" && gateway.severity === "unknown";
  return [
    { title: "VLAN", covers: [], ...vlan },
    { title: "Uplink", covers: [], ...uplinkOf(report) },
    { title: "Gateway", covers: [], ...gateway, ...(isCutOff && { step: "repair the network first" }) },
  ];
}

export interface JudgedPlan extends Pick<BatchPlan, "blocked" | "links" | "network" | "predictedMs"> {
  readonly moves: readonly (Judged & { readonly name: string })[];
  /** Lasting change of the traffic between the sites after all migrations. */
  readonly addedBps: number;
}

/** Returns the worst result of any VM in a plan. Link loads and trombones are summed over all migrations. */
export function planFacts({
  moves,
  blocked,
  links,
  network,
  predictedMs,
  addedBps,
}: JudgedPlan): readonly NetworkAnswer[] {
  const slowest =
    moves.find(({ predicted }) => predicted?.converges === false && predicted.bytes > 0) ??
    moves.find(({ predicted }) => predicted?.bytes !== 0) ??
    moves[0];
  if (slowest === undefined) return [];
  const refused = blocked
    .flatMap(({ name, candidates }) =>
      candidates.map(({ host, checks }) => ({ name, ...vlanOf({ target: host, checks, predicted: null }) })),
    )
    .filter(({ severity }) => severity === "block");
  const vlans = moves.map((move) => ({ name: move.name, ...vlanOf(move) }));
  const names = [...new Set(moves.flatMap((move) => move.network?.networks?.map(({ name }) => name) ?? []))];
  const { severity, figure, detail, step } = uplinkOf({
    target: slowest.target,
    checks: [...network, ...moves.flatMap(({ checks }) => checks)],
    predicted: slowest.predicted && { ...slowest.predicted, totalMs: predictedMs },
    network: { links: [], flows: [], loads: links },
  });
  const detours = answers("detour", network);
  const gateways = moves.map((move) => {
    const answer = gatewayOf({ ...move, checks: [...answers("gateway", move.checks), ...detours] }, addedBps);
    // A warning about the whole plan names its VMs itself.
    return { ...answer, name: detours.some(({ message }) => message === answer.detail) ? undefined : move.name };
  });
  return [
    { title: "VLAN", ...summedUp([...refused, ...vlans], names.length === 0 ? undefined : arrivalText(names)) },
    { title: "Uplink", severity, figure: figure.replace(/^(.+) for /, "up to $1 during "), detail, step },
    { title: "Gateway", ...summedUp(gateways) },
  ];
}

function summedUp(all: readonly (Answer & { readonly name: string | undefined })[], passed?: string): Answer {
  const worst = worstOf(all);
  if (worst === undefined) {
    const distinct = (field: "figure" | "detail"): readonly string[] => [...new Set(all.map((one) => one[field]))];
    const [first = "", ...others] = distinct("detail");
    const detail = others.length > 1 ? `${first}; the other VMs pass, too` : [first, ...others].join("; ");
    return { severity: "pass", figure: passed ?? listText(distinct("figure")), detail };
  }
  const { severity, figure, detail, step } = worst;
  const vms = new Set(all.flatMap((one) => (one.detail === detail ? (one.name ?? []) : [])));
  return { severity, figure, detail: vms.size === 0 ? detail : `${detail} (${listText([...vms])})`, step };
}

const arrivalText = (networks: readonly string[]): string =>
  `${listText(networks) || "network"} ${networks.length > 1 ? "arrive" : "arrives"}`;

const steps = {
  switches: "trunkline network switch add",
  traffic: "trunkline setting set network.measureTraffic true",
  sites: "trunkline network site SITE SWITCH",
  capacity: "trunkline network capacity DEVICE/PORT RATE",
  controller: "trunkline serve",
} as const;

const unknown = (detail: string, step: string): Answer => ({ severity: "unknown", figure: "unknown", detail, step });

const worstOf = <Rated extends { readonly severity: Severity }>(checks: readonly Rated[]): Rated | undefined =>
  (["block", "warn", "unknown"] as const).flatMap((wanted) => checks.filter(({ severity }) => severity === wanted))[0];

/** A message names the fault before its colon, and the consequence after it. */
const faultOf = ({ message }: CheckResult): string => message.split(": ", 1)[0] ?? message;

const answers = (question: ReturnType<typeof propertiesOf>["answers"], checks: readonly CheckResult[]) =>
  checks.filter(({ rule }) => propertiesOf(rule).answers === question);

const mentions = ({ subject, message }: CheckResult, name: string): boolean =>
  ` ${subject} ${message} `.replaceAll(/[/,;()]|: /g, " ").includes(` ${name} `);

function vlanOf({ target, checks, network, reached }: Judged): Answer {
  if (reached === false)
    return { severity: "block", figure: "cut off", detail: `the network does not reach the VM on ${target}` };
  const networks = network?.networks;
  const namedIn = (found: readonly CheckResult[]): readonly string[] =>
    (networks ?? []).flatMap(({ name, mac }) =>
      networks?.length === 1 || found.some((check) => mentions(check, name) || mentions(check, mac)) ? name : [],
    );
  const worst = worstOf(
    checks.filter(
      ({ rule }) => propertiesOf(rule).topics.includes("network") && propertiesOf(rule).answers !== "gateway",
    ),
  );
  if (worst?.severity === "unknown") return unknown(worst.message, worst.fix ?? steps.switches);
  if (worst !== undefined) {
    const { severity, rule } = worst;
    const names = listText(namedIn([worst])) || "network";
    // An untagged network has the name of its bridge, and the bridge itself is not missing.
    const gap = /^(?:VLAN |network$)/.test(names) ? "missing" : "unreachable";
    const fault = severity === "warn" ? "at risk" : propertiesOf(rule).answers === "vlan" ? gap : "blocked";
    return { severity, figure: `${names} ${fault}`, detail: faultOf(worst) };
  }
  if (networks?.length === 0) return { severity: "pass", figure: "not needed", detail: "the VM has no connected NIC" };
  const proofs = answers("vlan", checks);
  const proven = namedIn(proofs);
  if (proofs.length === 0 || proven.length < (networks?.length ?? 0))
    return unknown(`not every network of the VM was tested on ${target}`, steps.switches);
  const byPackets = proofs.filter(({ rule }) => rule === "vlan-heard");
  const isTested = byPackets.length > 0 && networks !== undefined && namedIn(byPackets).length === proven.length;
  return {
    severity: "pass",
    figure: arrivalText(proven),
    detail:
      proofs.find(({ restsOn }) => restsOn !== undefined)?.restsOn ??
      (isTested ? "tested with packets" : "according to the configuration"),
  };
}

function uplinkOf({ checks, predicted, network, measured = null }: Judged): Answer {
  const worst = worstOf(answers("uplink", checks));
  if (worst?.severity === "block") return { severity: "block", figure: "blocked", detail: faultOf(worst) };
  if (predicted?.bytes === 0) return { severity: "pass", figure: "not used", detail: "nothing is copied" };
  const [busiest] = network?.loads ?? [];
  if (busiest === undefined || predicted === null)
    return unknown(
      "the load of the links between the hosts cannot be predicted",
      `${steps.controller}, and ${steps.switches}`,
    );
  const { from, to, capacityBps, beforeBps, peakBps } = busiest;
  const link = from === unreadSwitches ? `into ${to}` : to === unreadSwitches ? `out of ${from}` : `${from} to ${to}`;
  const load = capacityBps === null ? rateText(peakBps) : ratioText(peakBps / capacityBps);
  const figure = `${measured === null ? "" : "predicted "}${load} ${predicted.converges ? `for ${durationText(predicted.totalMs)}` : "without end"}`;
  if (worst?.severity === "warn") return { severity: "warn", figure, detail: faultOf(worst) };
  if (capacityBps === null) return { ...unknown(`${link}, of unknown capacity`, steps.capacity), figure };
  const where = `${link} (${rateText(capacityBps)})`;
  if (beforeBps === null)
    return { ...unknown(`${where}; no controller has measured other traffic yet`, steps.controller), figure };
  if (worst !== undefined) return { ...unknown(worst.message, worst.fix ?? steps.switches), figure };
  return {
    severity: peakBps >= capacityBps || !predicted.converges ? "warn" : "pass",
    figure,
    detail: `${where}, with ${rateText(beforeBps)} of other traffic`,
  };
}

function gatewayOf({ checks, network }: Judged, change = betweenSitesBps(network)): Answer {
  const { networks, gateways = [] } = network ?? {};
  const fault = worstOf(answers("gateway", checks));
  if (fault?.severity === "block") return { severity: "block", figure: "blocked", detail: faultOf(fault) };
  if (fault?.severity === "warn") return { severity: "warn", figure: "at risk", detail: faultOf(fault) };
  if (networks?.length === 0) return { severity: "pass", figure: "not needed", detail: "the VM has no connected NIC" };
  const covers = answers("detour", checks).filter(({ severity }) => severity === "warn");
  const remote = gateways.filter(({ place }) => place === "other-site");
  const figure = `${change < 0 ? "−" : "+"}${rateText(Math.abs(change))} between the sites`;
  const [first] = covers;
  if (remote.length > 0) {
    const detail = `${routersText(remote)} stays in the other site`;
    return { severity: "warn", figure: change > 0 ? figure : "trombone", detail, covers };
  }
  if (first !== undefined)
    return { severity: "warn", figure: change > 0 ? figure : "longer paths", detail: first.message, covers: [first] };
  const doubt = fault ?? worstOf(answers("detour", checks));
  if (doubt !== undefined) return unknown(doubt.message, steps.switches);
  if (gateways.length === 0)
    return network?.isTrafficMeasured === true
      ? unknown("the measured traffic shows no gateway in a known VLAN", steps.switches)
      : unknown("no gateway of the VM is known yet", steps.traffic);
  const open = gateways.find(({ place }) => place === "unknown");
  if (open !== undefined)
    return open.routers.length === 0
      ? unknown(`the router of ${open.address} was not found`, steps.switches)
      : unknown(`${routersText([open])}; the sites are not set`, steps.sites);
  const isLocal = gateways.every(({ place }) => place === "same-site");
  return {
    severity: "pass",
    figure: change === 0 ? (isLocal ? "no trombone" : "same path") : figure,
    detail: `${routersText(gateways)}${isLocal ? ", in the target's site" : ", from the same switch"}`,
  };
}

const betweenSitesBps = (network: Judged["network"]): number =>
  network?.effect?.isBetweenSites === true ? network.effect.predictedBps : 0;

const routersText = (gateways: readonly GatewayUse[]): string =>
  listText(gateways.map(({ address, routers }) => `${address} on ${listText(routers, "or")}`));
