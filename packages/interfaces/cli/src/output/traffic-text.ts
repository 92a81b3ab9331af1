import {
  busiestLinkText,
  lastingEffectText,
  networkFacts,
  protocolText,
  samplingText,
  tableLines,
} from "@trunkline/model";
import type { BatchPlan, MovePreview, NetworkAnswer, TrafficStatus, VmTraffic } from "@trunkline/model";
import { factLines, rate } from "./units.ts";
import { paragraphs } from "./lines.ts";
import type { Lines } from "./lines.ts";
import { colours } from "./colours.ts";

const factColours = { pass: colours.green, warn: colours.yellow, block: colours.red, unknown: colours.cyan } as const;

function rowOf({ title, severity, figure, detail, step }: NetworkAnswer): readonly [string, string] {
  return [title, `${factColours[severity](figure)}: ${detail}${step === undefined ? "" : `; to find out: ${step}`}`];
}

/** The lines VLAN, Uplink and Gateway of several migrations. Plans without them name their busiest link. */
export const planFactLines = ({ facts, links }: Pick<BatchPlan, "facts" | "links">): readonly string[] =>
  factLines(facts?.map(rowOf) ?? [["Busiest link", busiestLinkText(links)]]);

/** The lines VLAN, Uplink and Gateway. A migration that was never checked has none. */
export function networkFactLines(report: MovePreview, verbose: boolean): readonly string[] {
  const { network, outcome } = report;
  if (network === undefined) return [];
  if (report.isSummary === true) return factLines([["Details", "have expired (retention.detailDays)"]]);
  const rows = networkFacts(report).map(rowOf);
  // The line of the gateway has the effect between the sites.
  const hasEffect = outcome !== "refused" && (verbose || network.effect?.isBetweenSites === false);
  return factLines([...rows, ["Lasting effect", hasEffect ? lastingEffectText(network) : undefined]]);
}

/** Only those of these lines that warn. */
export const networkWarningLines = (report: MovePreview): readonly string[] =>
  report.network === undefined
    ? []
    : factLines(
        networkFacts(report)
          .filter(({ severity }) => severity === "warn" || severity === "block")
          .map(rowOf),
      );

export function peersText(traffic: VmTraffic, verbose = false): Lines {
  const { peers } = traffic;
  const state = `Traffic is ${samplingText(traffic)}`;
  if (peers.length === 0) return state;
  const rows = tableLines(
    peers,
    [
      { title: "PEER", value: ({ name }) => name },
      { title: "HOST", value: ({ host }) => host ?? "–" },
      { title: "SENT", value: ({ sentBps }) => rate(sentBps), isNumber: true },
      { title: "RECEIVED", value: ({ receivedBps }) => rate(receivedBps), isNumber: true },
      {
        title: "STEADY",
        value: ({ steady }) => rate(steady.sentBps + steady.receivedBps),
        isNumber: true,
        isDetail: true,
      },
      { title: "SOURCE", value: ({ source }) => source, isDetail: peers.every(({ source }) => source === "measured") },
      { title: "PATH", value: ({ path }) => path?.join(" > ") ?? "unknown", isDetail: true },
      { title: "TROMBONE", value: ({ path, detour }) => detour ?? (path === null ? "unknown" : "none") },
    ],
    verbose,
  );
  return [state, rows];
}

export function trafficStatusText({ isOn, hosts, gateways }: TrafficStatus): Lines {
  if (!isOn) return "traffic is not measured; turn it on with: trunkline setting set network.measureTraffic true";
  return paragraphs([
    tableLines(hosts, [
      { title: "HOST", value: ({ host }) => host },
      { title: "VMS", value: ({ vms, measuredVms }) => `${measuredVms} of ${vms}`, isNumber: true },
      { title: "TRAFFIC", value: samplingText },
    ]),
    gateways.length === 0
      ? "no gateway was found yet"
      : tableLines(gateways, [
          { title: "GATEWAY", value: ({ address, mac }) => address ?? mac },
          { title: "VLAN", value: ({ vlan }) => String(vlan ?? "unknown"), isNumber: true },
          { title: "PROTOCOL", value: protocolText },
          { title: "ACTIVE ROUTER", value: ({ routers }) => routers.join(", ") || "–" },
          { title: "AT", value: ({ devices }) => devices.join(", ") || "unknown" },
        ]),
  ]);
}
