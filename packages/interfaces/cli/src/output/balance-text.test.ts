import { expect, it } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import type { BalancePlan } from "@trunkline/model";
import { balanceText } from "./balance-text.ts";
import { terminalText } from "./lines.ts";

const pressure = (cpuRatio: number, score: number) => ({ cpuRatio, memoryRatio: 0.25, uplinkRatio: null, score });
const [ada, grace] = [hostName("ada"), hostName("grace")];
const vms = { before: 1, after: 1 };
const plan: BalancePlan = {
  threshold: 3,
  score: { before: 76.84, after: 96.1, bound: 99.2 },
  terms: [
    { name: "contention", before: 10.1, after: 0 },
    { name: "headroom", before: 13.06, after: 3.9 },
  ],
  hosts: [
    { host: ada, closed: null, vms, before: pressure(1.244, 64.6), after: pressure(0.794, 93.4) },
    { host: grace, closed: "grace is in maintenance", vms, before: pressure(0.2, 100), after: pressure(0.65, 97.5) },
  ],
  moves: [
    {
      vm: vmId("00000000-0000-4000-8000-000000000001"),
      name: "web-01",
      source: ada,
      target: grace,
      isTemporary: false,
      cost: 0.4,
      mends: [],
      gain: 96.8,
      level: 2,
      predicted: { totalMs: 9_120, downtimeMs: 100, bytes: 0, rounds: 3, converges: true, basis: "made up" },
      reason: "124 % of the threads of ada are asked for",
    },
  ],
  rules: [
    { name: "db-pair", level: "must", state: "broken", breaches: { before: 1, after: 1 }, why: ["vm1, vm2 on ada"] },
  ],
  held: [{ host: ada, move: null, why: "no move helps" }],
  movesByThreshold: [0, 1, 1, 1, 2],
};

it("the text of a balance plan contains the score with its parts, the hosts, each migration with its reason, and skipped hosts", () => {
  expect(terminalText(balanceText(plan, true)).split("\n")).toEqual([
    "1 migration recommended at threshold 3",
    expect.stringMatching(/^  web-01 from ada to grace: takes 9.1 s, pauses the VM for \d+ ms$/),
    "      124 % of the threads of ada are asked for",
    "      gains 96.8 points and costs 0.4; recommended from threshold 2",
    "  broken   rule db-pair",
    "      vm1, vm2 on ada",
    "  skipped  ada: no move helps",
    "  balance score, of 100: 76.8, afterwards 96.1",
    "  best possible score: 99.2",
    "  points lost to contention: 10.1, afterwards 0.0",
    "  points lost to headroom: 13.1, afterwards 3.9",
    "  migrations at the thresholds 1 to 5: 0, 1, 1, 1, 2",
    "",
    "HOST     CPU  AFTER  MEMORY  AFTER  SCORE  AFTER",
    "ada    124 %   79 %    25 %   25 %   64.6   93.4",
    "grace   20 %   65 %    25 %   25 %  100.0   97.5  grace is in maintenance",
  ]);
});

it("points appear only on request", () => {
  expect(terminalText(balanceText(plan))).not.toMatch(/points|score/i);
});

it("a cluster without hosts has no score", () => {
  expect(terminalText(balanceText({ ...plan, hosts: [], moves: [] }))).toBe("there are no hosts to balance");
});
