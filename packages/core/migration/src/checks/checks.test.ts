import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CheckResult, CheckRule, Severity } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { emptyFabric } from "@trunkline/fabric";
import { checkTables } from "@trunkline/model";
import type { CheckCase } from "./cases/check-case.fixture.ts";
import { computeCases } from "./cases/compute.fixture.ts";
import { distanceCases } from "./cases/distance.fixture.ts";
import { guestPathCases } from "./cases/guest-path.fixture.ts";
import { hostEquipmentCases } from "./cases/host-equipment.fixture.ts";
import { hostNeedsCases } from "./cases/host-needs.fixture.ts";
import { migrationNetworkCases } from "./cases/migration-network.fixture.ts";
import { nicAttachmentCases } from "./cases/nic-attachment.fixture.ts";
import { placeCases } from "./cases/place.fixture.ts";
import { snapshotCases } from "./cases/snapshots.fixture.ts";
import { storageCases } from "./cases/storage.fixture.ts";
import { versionCases } from "./cases/version.fixture.ts";
import { vlanCases } from "./cases/vlan.fixture.ts";
import { checkMove, checkStart } from "./checks.ts";
import type { MoveFacts } from "./facts.ts";
import { disk, fabric, facts, host, networking, noNeeds, otherVm, proof, vm } from "./facts.fixture.ts";
import { known, unknown } from "./known.ts";

const trunk20 = { kind: "trunk", trunks: [20] } as const;

const cases: readonly CheckCase[] = [
  ...distanceCases(),
  ...placeCases(),
  ...snapshotCases(),
  ...computeCases(),
  ...storageCases(),
  ...versionCases(),
  ...hostNeedsCases(),
  ...hostEquipmentCases(),
  ...nicAttachmentCases(),
  ...vlanCases(),
  ...guestPathCases(),
  ...migrationNetworkCases(),
];

const order: readonly Severity[] = ["block", "warn", "unknown", "pass"];
const worstOf = (results: readonly CheckResult[], rule: string): Severity | "silent" =>
  order.find((severity) => results.some((result) => result.rule === rule && result.severity === severity)) ?? "silent";

describe("checks", () => {
  for (const [rule, when, change, worst] of cases)
    it(`${rule}: ${when}: ${worst}`, () => {
      expect(worstOf(checkMove(facts(change)), rule)).toBe(worst);
    });

  it("every rule has a case with a problem and one without", () => {
    const rules = new Set(cases.map(([rule]) => rule));
    const isQuiet = (worst: string): boolean => worst === "pass" || worst === "silent";
    const lacking = [...rules].filter((rule) => {
      const verdicts = cases.filter(([name]) => name === rule).map(([, , , worst]) => worst);
      return !verdicts.some(isQuiet) || verdicts.every(isQuiet);
    });
    expect(lacking).toEqual([]);
    const reported = new Set(cases.flatMap(([, , change]) => checkMove(facts(change)).map((result) => result.rule)));
    expect([...reported].filter((rule) => !rules.has(rule))).toEqual([]);
  });

  it("are sorted by severity, and each block has a fix", () => {
    for (const [, , change] of cases) {
      const results = checkMove(facts(change));
      const ranks = results.map((result) => order.indexOf(result.severity));
      expect(ranks).toEqual(ranks.toSorted((a, b) => a - b));
      expect(results.filter((result) => result.severity === "block" && (result.fix ?? "") === "")).toEqual([]);
    }
  });

  it("are independent: one wrong fact never makes another rule block", () => {
    const alone = cases.filter(([, , change]) => Object.keys(change).length === 1 && !("vm" in change));
    for (const [rule, when, change, worst] of alone.filter(([, , , severity]) => severity === "block")) {
      const blocking = new Set(
        checkMove(facts(change)).flatMap((result) => (result.severity === "block" ? [result.rule] : [])),
      );
      expect([when, worst, [...blocking]]).toEqual([when, "block", [rule]]);
    }
  });

  it("name the port, the VLAN, the lost peers and the command", () => {
    const [first] = checkMove(facts({ fabric: fabric({ "sw1/p2": trunk20 }) }));
    expect(first).toEqual({
      rule: "vlan-trunked",
      severity: "block",
      subject: "sw1/p2",
      message: "port p2 of switch sw1 does not carry VLAN 10: on h2, web1 would not reach its peers at sw1",
      fix: "ovs-vsctl --db=unix:/run/sw1.sock add port p2 trunks 10",
    });
  });

  it("print complete commands if a command can fix the problem", () => {
    const twin = otherVm({ name: "web1", power: "shutoff" });
    const neighbour = { name: "br1", make: "openvswitch", datapathType: "netdev" } as const;
    const repairs: readonly (readonly [string, Partial<MoveFacts>, string])[] = [
      [
        "bridge-present",
        { targetNetworking: networking({ bridges: [] }) },
        "ovs-vsctl --db=unix:/run/h2.sock add-br br0",
      ],
      [
        "bridge-present",
        { targetNetworking: networking({ bridges: [neighbour] }) },
        "ovs-vsctl --db=unix:/run/h2.sock add-br br0 -- set bridge br0 datapath_type=netdev",
      ],
      [
        "bridge-present",
        { targetNetworking: networking({ bridges: [neighbour] }), fabric: emptyFabric },
        "on h2: ovs-vsctl add-br br0 -- set bridge br0 datapath_type=netdev",
      ],
      [
        "identity-collision",
        { targetHost: known(host({ vms: [twin] })) },
        `on h2: virsh domrename web1 web1-${twin.id}`,
      ],
      ["job-in-progress", { vm: vm({ job: "migration-out" }) }, "on h1: virsh domjobinfo web1"],
    ];
    for (const [rule, change, fix] of repairs)
      expect(checkMove(facts(change)).find((check) => check.rule === rule && check.severity === "block")).toMatchObject(
        {
          fix,
        },
      );
  });

  it("of a good move match the golden file", () => {
    const path = join(import.meta.dirname, "__golden__", "good-move.txt");
    const text = checkMove(facts())
      .map(({ rule, severity, subject, message }) => `${severity} ${rule} (${subject}): ${message}\n`)
      .join("");
    if (process.env["UPDATE_GOLDEN"] === "1") writeFileSync(path, text);
    expect(text).toBe(readFileSync(path, "utf8"));
  });

  it("have a row in the manual for each block and warning", () => {
    const rows = Object.values(checkTables).flatMap((table) =>
      Object.entries<readonly { readonly severity: Severity }[]>(table).flatMap(([rule, ofRule]) =>
        ofRule.map(({ severity }) => `${rule} ${severity}`),
      ),
    );
    const reported = cases.flatMap(([rule, , , worst]) =>
      worst === "block" || worst === "warn" ? [`${rule} ${worst}`] : [],
    );
    expect(reported.filter((row) => !rows.includes(row))).toEqual([]);
  });
});

describe("a start", () => {
  it("needs a medium that only a migration may omit", () => {
    const verdictWith = (policy: "optional" | "requisite"): Severity | "silent" => {
      const cd = disk({ target: "sda", device: "cdrom", backing: { kind: "file", path: "/iso/tools.iso" } });
      const needs = { ...noNeeds, optionalMedia: [{ target: "sda", policy }] };
      const absent = proof({ kind: "absent", by: "no such file" }, { target: "sda" });
      return worstOf(checkStart(facts({ vm: vm({ disks: [cd], needs }), disks: [absent] })), "disk-reachable");
    };
    expect([verdictWith("optional"), verdictWith("requisite")]).toEqual(["warn", "block"]);
  });

  it("need the security driver only if the definition names it", () => {
    const verdictWith = (isGenerated: boolean) => {
      const needs = { ...noNeeds, securityLabels: [{ model: "apparmor", isGenerated }] };
      const equipment = known({ tpmBackends: [], securityModels: ["none", "dac"] });
      return worstOf(checkStart(facts({ vm: vm({ needs }), equipment })), "security-driver");
    };
    expect([verdictWith(true), verdictWith(false)]).toEqual(["warn", "block"]);
  });
});

describe("findings of the fabric", () => {
  const finding = (rule: CheckRule, severity: Severity, subject: string): CheckResult => ({
    rule,
    severity,
    subject,
    message: "a description says so",
  });
  const rulesOf = (results: readonly CheckResult[]): readonly string[] => results.map(({ rule }) => rule);

  it("are added to the checks, worst first", () => {
    const [first] = checkMove(facts(), [finding("stateful-asymmetry", "block", "fw1")]);
    expect(first?.rule).toBe("stateful-asymmetry");
  });

  it("are omitted if a check has already named the port", () => {
    const broken = facts({ fabric: fabric({ "sw1/p2": { kind: "trunk", trunks: [20] } }) });
    expect(rulesOf(checkMove(broken, [finding("vlan-path", "block", "sw1/p2")]))).not.toContain("vlan-path");
    expect(rulesOf(checkMove(facts(), [finding("vlan-path", "block", "leaf9/p1")]))).toContain("vlan-path");
  });

  it("do not count for the migration network after a packet test", () => {
    const described = [finding("move-network", "block", "h2"), finding("move-network", "warn", "h1/up0")];
    expect(rulesOf(checkMove(facts(), described)).filter((rule) => rule === "move-network")).toHaveLength(1);
    const { migrationNetwork } = facts();
    const untried = facts({ migrationNetwork: { ...migrationNetwork, reaches: unknown("no shell") } });
    expect(checkMove(untried, described)[0]).toMatchObject({ rule: "move-network", severity: "block" });
  });

  it("add no uncertainty to a packet test", () => {
    const { migrationNetwork } = facts();
    for (const isOpen of [true, false]) {
      const tried = facts({ migrationNetwork: { ...migrationNetwork, isPortOpen: known(isOpen) } });
      expect(rulesOf(checkMove(tried, [finding("move-network", "unknown", "h2")]))).not.toContain("move-network");
    }
  });
});
