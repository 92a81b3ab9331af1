import { stripVTControlCharacters } from "node:util";
import type { CheckRule, MoveReport } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { hostName, moveId } from "@trunkline/model";
import { checkLines, readyText, reportText } from "./text.ts";
import { terminalText } from "./lines.ts";

const report: MoveReport = {
  moveId: moveId("m1"),
  vm: "vm1",
  source: hostName("h1"),
  target: hostName("h2"),
  outcome: "completed",
  runsOn: hostName("h2"),
  checks: [],
  predicted: null,
  measured: { moveMs: 900, phases: {} },
  evidence: [],
  failure: null,
};

describe("the text of a report", () => {
  it("contains the command that shows the migration", () => {
    expect(terminalText(reportText(report))).toContain("trunkline migration show m1");
    expect(terminalText(reportText({ ...report, outcome: "failed", measured: null }))).toContain(
      "trunkline migration show m1",
    );
  });

  it("begins with the result, and shows passed verifications only if it is verbose", () => {
    const evidence = [{ rule: "runs-once", severity: "pass", subject: "vm1", message: "h1 has no copy" }] as const;
    const done = { ...report, evidence, measured: { moveMs: 11_576, downtimeMs: 108.4, rounds: 3, phases: {} } };
    expect(stripVTControlCharacters(terminalText(reportText(done))).split("\n")).toEqual([
      "vm1 migrated from h1 to h2",
      "  Duration          11.6 s",
      "  Downtime          108 ms",
      "  Verification      1 of 1 checks pass",
      "  details: trunkline migration show m1",
    ]);
    expect(terminalText(reportText(done, true))).toMatch(/Rounds +3[^]*h1 has no copy/);
  });

  it.each([
    [12_000, /Compression +saved about 12/],
    [-1_500, /Compression +cost about 1.5 s/],
  ])("states a gain of %i ms by compression", (savedByCompressionMs, line) => {
    const measured = { moveMs: 9_000, phases: {}, savedByCompressionMs };
    expect(terminalText(reportText({ ...report, measured }, true))).toMatch(line);
  });

  it("shows the outage of a client and lost packets only if they matter", () => {
    const quiet = { moveMs: 900, downtimeMs: 80, phases: {}, clientGapMs: 90, packetsLost: 0, framesHandedOver: 0 };
    const textOf = (measured: typeof quiet, verbose = false) =>
      terminalText(reportText({ ...report, measured }, verbose));
    expect(textOf(quiet).split("\n")).toHaveLength(4);
    expect(textOf(quiet, true)).toMatch(/Client outage +90 ms\n +Lost packets +0$/m);
    expect(textOf(quiet, true)).not.toContain("Handed over");
    expect(textOf({ ...quiet, clientGapMs: 30_000, packetsLost: 7 })).toMatch(/outage +30 s\n +Lost packets +7/);
  });

  it("says once that it is unknown whether the VM is reached", () => {
    const finding = { rule: "reached", severity: "unknown", subject: "vm1", message: "it has no address" } as const;
    const text = terminalText(reportText({ ...report, reached: null, evidence: [finding] }));
    expect(text.match(/unknown/g)).toHaveLength(1);
    expect(text).toContain("it has no address");
  });

  it("states that the VM runs on neither host", () => {
    const failure = { code: "move.failed", message: "neither host has a running copy: the QEMU process is gone" };
    const text = terminalText(reportText({ ...report, outcome: "failed", runsOn: null, failure }));
    expect(text).toContain("the VM runs on neither host");
  });

  it("states where the VM runs after a refused migration, if a host runs it", () => {
    const refused = { ...report, outcome: "refused", measured: null } as const;
    expect(terminalText(reportText({ ...refused, runsOn: hostName("h1") }))).toContain(
      "nothing was changed, the VM runs on h1",
    );
    expect(terminalText(reportText({ ...refused, runsOn: null }))).toMatch(/nothing was changed$/m);
  });

  it("begins with the fact that the VM is unreachable, and the command that migrates it back", () => {
    const fix = "trunkline migrate vm1 --to h1";
    const finding = {
      rule: "reached",
      severity: "warn",
      subject: "vm1",
      message: "it does not answer h3",
      fix,
    } as const;
    const [first, second, third] = terminalText(reportText({ ...report, reached: false, evidence: [finding] })).split(
      "\n",
    );
    expect(first).toContain("cannot be reached");
    expect(second).toContain("it does not answer h3");
    expect(third).toContain(fix);
  });

  it.each([
    ["was refused", { ...report, outcome: "refused", measured: null }],
    ["had nothing to do", { ...report, measured: null }],
  ] as const)("contains no command that shows the migration if it %s", (_why, unrecorded) => {
    expect(terminalText(reportText(unrecorded))).not.toContain("migration show");
  });
});

describe("the text of checks", () => {
  const unasked = (rule: CheckRule) =>
    ({ rule, severity: "unknown", subject: "vm1", message: "h2 was silent" }) as const;
  const block = {
    rule: "target-reachable",
    severity: "block",
    subject: "h2",
    message: "h2 is silent",
    fix: "wake it",
  } as const;

  it("combines all checks that failed because the target is silent", () => {
    const text = terminalText(checkLines([block, unasked("identity-collision"), unasked("cpu-compatible")], false));
    expect(text.match(/silent/g)).toHaveLength(1);
    expect(text).toContain("fix: wake it");
    expect(text).toContain("2 more checks could not run, because h2 is unreachable");
  });

  it("names in each summary what is unknown about the network and the data", () => {
    const checks = [unasked("vlan-heard"), unasked("disk-reachable"), unasked("cpu-compatible")];
    expect(readyText({ ...report, checks })).toBe(
      "vm1 can migrate to h2, but it is unknown whether the network reaches vm1 on the target (vlan-heard); it is unknown whether the target has the data of vm1 (disk-reachable); the result of a check of vm1 is unknown (cpu-compatible); nothing was changed",
    );
    expect(readyText({ ...report, checks: [] })).toBe("vm1 can migrate to h2; nothing was changed");
    expect(terminalText(checkLines(checks, false))).toContain(
      "0 of 3 checks pass; it is unknown whether the network reaches the VM",
    );
  });

  it("contains the fix of a warning only if all checks are listed", () => {
    const warning = { ...block, severity: "warn", fix: "drop VRRP" } as const;
    expect(terminalText(checkLines([warning], false))).not.toContain("drop VRRP");
    expect(terminalText(checkLines([warning], true))).toContain("fix: drop VRRP");
  });

  it("lists all checks separately if the target answers", () => {
    expect(terminalText(checkLines([block, unasked("cpu-compatible")], false))).toContain("cpu-compatible");
  });
});

it("the messages of checks begin in one column, even after a long name", () => {
  const checks = (["snapshots", "identity-collision"] as const).map(
    (rule) => ({ rule, severity: "pass", subject: "vm1", message: "fine" }) as const,
  );
  const lines = stripVTControlCharacters(terminalText(checkLines(checks, true))).split("\n");
  expect(lines.map((line) => line.indexOf("fine"))).toEqual([31, 31]);
});
