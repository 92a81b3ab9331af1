import { expect, it } from "vitest";
import type { CheckRule } from "../check-tables/rules.ts";
import { hostName } from "../ids.ts";
import type { CheckResult, Severity } from "../records/check.ts";
import type { NetworkReport } from "../records/move-report.ts";
import type { Prediction } from "../records/prediction.ts";
import { networkFacts, planFacts } from "./network-facts.ts";

const check = (rule: CheckRule, severity: Severity, message: string): CheckResult => ({
  rule,
  severity,
  subject: "vm1",
  message,
});
const heard = check("vlan-heard", "pass", "VLAN 10 of br0 is carried");
const load = { link: "a", from: "h1", to: "sw1", capacityBps: 1e9, beforeBps: 2e8, peakBps: 9e8, afterBps: 0 };
const gateway = { address: "10.0.0.1", routers: ["r1"], place: "same-site" } as const;
const two = [10, 100].map((vlan) => ({ name: `VLAN ${vlan}`, mac: `mac-${vlan}` }));

const factsOf = (checks: readonly CheckResult[], network: Partial<NetworkReport> = {}, reached?: boolean) =>
  networkFacts({
    target: hostName("h2"),
    checks,
    reached,
    predicted: { bytes: 1e9, totalMs: 6_000, converges: true } as Prediction,
    network: { links: [], flows: [], networks: two.slice(0, 1), loads: [load], gateways: [gateway], ...network },
  });

it("a healthy migration has three answers with values", () => {
  expect(
    factsOf([heard]).map(({ title, severity, figure, detail }) => `${title} ${severity} ${figure}: ${detail}`),
  ).toEqual([
    "VLAN pass VLAN 10 arrives: tested with packets",
    "Uplink pass 90 % for 6 s: h1 to sw1 (1 Gbit/s), with 200 Mbit/s of other traffic",
    "Gateway pass no trombone: 10.0.0.1 on r1, in the target's site",
  ]);
});

it.each([
  ["no test", factsOf([])[0]],
  ["an untested second VLAN", factsOf([heard], { networks: two })[0]],
  ["an unread firewall", factsOf([heard, check("bridge-firewall", "unknown", "no root")])[0]],
  ["no link", factsOf([], { loads: [] })[1]],
  ["no capacity", factsOf([], { loads: [{ ...load, capacityBps: null }] })[1]],
  ["no counters", factsOf([], { loads: [{ ...load, beforeBps: null }] })[1]],
  ["no gateway", factsOf([], { gateways: [] })[2]],
  ["no sites", factsOf([], { gateways: [gateway, { ...gateway, place: "unknown" }] })[2]],
])("with %s, the answer is unknown and names a step", (_, fact) => {
  expect(fact).toMatchObject({ severity: "unknown", step: expect.stringMatching(/^trunkline /) });
});

it("names only the VLAN that is missing", () => {
  const block = check("vlan-trunked", "block", "port 2 does not carry VLAN 100: vm1 would be cut off");
  expect(factsOf([heard, block], { networks: two })[0]).toMatchObject({
    severity: "block",
    figure: "VLAN 100 missing",
  });
});

it("does not call a bridge missing if its packets are lost", () => {
  const networks = [{ name: "br-vm", mac: "mac" }];
  expect(factsOf([check("vlan-heard", "block", "no packet")], { networks })[0].figure).toBe("br-vm unreachable");
});

it("a failed verification overrides the checks", () => {
  expect(factsOf([heard], {}, false)[0].severity).toBe("block");
});

it("the warnings of one distant gateway are one answer", () => {
  const covers = (["trombone-egress", "trombone-ingress", "chatty-peers"] as const).map((rule) =>
    check(rule, "warn", rule),
  );
  const effect = { links: [], between: [], isBetweenSites: true, predictedBps: 56e7 };
  expect(factsOf(covers, { gateways: [{ ...gateway, place: "other-site" }], effect })[2]).toMatchObject({
    severity: "warn",
    figure: "+560 Mbit/s between the sites",
    covers,
  });
});

it("a plan has the worst answer of its VMs, and the load of all migrations together", () => {
  const move = (name: string, checks: readonly CheckResult[], place: "same-site" | "other-site" = "same-site") => ({
    name,
    checks,
    target: hostName("h2"),
    predicted: { bytes: 1e9, totalMs: 6_000, converges: true } as Prediction,
    network: { links: [], flows: [], networks: two.slice(0, 1), gateways: [{ ...gateway, place }] },
  });
  const linesWith = (second: ReturnType<typeof move>) =>
    planFacts({
      moves: [move("a", [heard]), second],
      blocked: [],
      links: [load],
      network: [],
      predictedMs: 12_000,
      addedBps: 0,
    }).map(({ severity, figure, detail }) => `${severity} ${figure}: ${detail}`);
  const uplink = "pass up to 90 % during 12 s: h1 to sw1 (1 Gbit/s), with 200 Mbit/s of other traffic";
  expect(linesWith(move("b", [heard]))).toEqual([
    "pass VLAN 10 arrives: tested with packets",
    uplink,
    "pass no trombone: 10.0.0.1 on r1, in the target's site",
  ]);
  expect(linesWith(move("b", [], "other-site"))).toEqual([
    "unknown unknown: not every network of the VM was tested on h2 (b)",
    uplink,
    "warn trombone: 10.0.0.1 on r1 stays in the other site (b)",
  ]);
});
