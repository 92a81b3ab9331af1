import * as fc from "fast-check";
import type { CheckResult, CheckRule, Snapshot, VmObservation } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { emptyFabric } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { clusterOf } from "../balance/cluster.ts";
import { balanceSearch } from "../balance/plan.ts";
import type { BalanceInput } from "../balance/plan.ts";
import { isStillUseful } from "../balance/still-useful.ts";
import { targetsOf } from "../balance/targets.ts";
import { planBulk } from "../batch/bulk.ts";
import { planBatch } from "../batch/plan.ts";
import { firstPlaceOf } from "../evacuation/first-place.ts";
import { KnownVerdicts } from "../evacuation/known-verdicts.ts";
import { planEvacuation } from "../evacuation/plan.ts";
import { at, host, predicted, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { beginEvacuation, nextEvacuationSteps } from "../evacuation/steps.ts";
import { planFailover } from "../failover/plan-failover.ts";
import { RestartRoom } from "../power/restart-room.ts";
import { WhatIf } from "../power/what-if.ts";
import { withMatchingVms, withMissingVms } from "../rules/members.ts";
import { RuleIndex } from "../rules/rule-index.ts";
import { ruleOf, rulesOf } from "../rules/rules.fixture.ts";
import { candidatesFor } from "./rooms.ts";
import { withFabric } from "./traffic-costs.ts";

const h1 = hostName("h1");
const verdictOf = () => ({ checks: [], predicted: predicted(1_000) });
const inputOf = (cluster: Snapshot) => ({ snapshot: cluster, arrivals: [], resting: new Map(), verdictOf, host: h1 });
const hosts = (count: number, memoryMiB = 32_768) =>
  Array.from({ length: count }, (_, index) => host(`h${index + 1}`, memoryMiB, { cpuUsedRatio: null }));

/** The host that each caller chooses for the only VM of h1. */
function choices(cluster: Snapshot, moved: VmObservation): Readonly<Record<string, string | undefined>> {
  const input = inputOf(cluster);
  const others = { ...cluster, vms: cluster.vms.filter(({ id }) => id !== moved.id) };
  const emptied = new WhatIf(
    clusterOf(input),
    new Uint8Array(cluster.hosts.length).fill(1),
    1,
    Infinity,
    Infinity,
  ).empty(0);
  return {
    automatic: candidatesFor(moved, cluster, []).fit[0]?.host,
    start: firstPlaceOf({ ...moved, power: "shutoff" }, others).hosts.find((one) => one.host !== h1)?.host,
    batch: planBatch({ ...input, specs: [{ vm: moved, after: [] }] }).steps[0]?.target,
    bulk: planBulk({ ...input, action: "migrate", vms: [moved.id], mayVanish: false }).plan.hosts.find(
      ({ arriving }) => arriving > 0,
    )?.host,
    preview: planEvacuation(input).waves[0]?.[0]?.target,
    evacuation: nextEvacuationSteps(beginEvacuation(h1, "ann", at(0)), cluster, [], verdictOf).request[0]?.target,
    balancing: targetsOf(input, moved.id)?.targets.find(({ gain }) => gain !== null)?.host,
    standby: emptied.kind === "emptied" ? emptied.moves[0]?.target : undefined,
    failover: planFailover(input).restarts[0]?.target,
  };
}

const disagreeing = (chosen: ReturnType<typeof choices>, expected: string | undefined) =>
  Object.entries(chosen).filter(([, name]) => name !== expected);

function balanced(cluster: Snapshot, more: Partial<BalanceInput> = {}) {
  const verdicts = new KnownVerdicts();
  for (const { id } of cluster.vms) for (const { name } of cluster.hosts) verdicts.add(id, name, verdictOf());
  return balanceSearch({ ...inputOf(cluster), verdicts, threshold: 3, ...more }).plan();
}

it("all callers agree on whether a VM fits", async () => {
  const size = fc.integer({ min: 1, max: 8 }).map((gib) => gib * 1_024);
  const drawn = fc.record({
    neededMiB: size,
    present: fc.array(fc.tuple(size, fc.constantFrom("running", "paused", "shutoff")), { minLength: 1, maxLength: 4 }),
    memoryFreeMiB: size.map((mib) => 2 * mib),
    memoryOvercommit: fc.constantFrom(1, 1.5),
    state: fc.constantFrom({}, {}, {}, {}, { maintenance: "in" as const }, { reach: "unreachable" as const }),
    rule: fc.constantFrom("apart should 1,2", "on must 1 h1,h2", "off should 1 h2", "apart must 1,2", "off must 1 h2"),
  });
  const answers = new Set<boolean>();
  await fc.assert(
    fc.property(drawn, ({ neededMiB, present, memoryFreeMiB, memoryOvercommit, state, rule }) => {
      const target = host("h2", 16_384, { ...state, memoryFreeMiB });
      const moved = vm(`vm1 h1 ${neededMiB}`);
      const cluster = snapshot(
        [host("h1", 16_384), { ...target, figures: target.figures && { ...target.figures, memoryOvercommit } }],
        [moved, ...present.map(([mib, power], index) => `vm${index + 2} h2 ${mib} ${power}`)],
      );
      const assignedMiB = present.reduce((sum, [mib, power]) => sum + (power === "shutoff" ? 0 : mib), neededMiB);
      const isForbidden = rule === "off must 1 h2" || (rule === "apart must 1,2" && present[0]?.[1] !== "shutoff");
      const fits =
        Object.keys(state).length === 0 &&
        !isForbidden &&
        neededMiB <= memoryFreeMiB &&
        assignedMiB <= 16_384 * memoryOvercommit;
      answers.add(fits);
      expect(disagreeing(choices({ ...cluster, rules: rulesOf(rule) }, moved), fits ? "h2" : undefined)).toEqual([]);
    }),
    { numRuns: 1_000 },
  );
  expect(answers.size).toBe(2);
});

describe("the network", () => {
  const trunk = (name: string) => ({ name, vlans: { kind: "trunk", trunks: "all" } }) as const;
  const names = ["h1", "h2", "h3", "router"];
  /** h3 is in another site, behind a link of 1 Gbit/s. */
  const sites: Fabric = {
    ...emptyFabric,
    sites: [{ name: "near" }, { name: "far" }],
    segments: [{ name: "web", vlan: 10, subnets: ["10.0.0.0/24"] }],
    devices: [
      ...names.map(
        (name) =>
          ({
            name,
            kind: name === "router" ? "router" : "host",
            site: name === "h3" ? "far" : "near",
            ports: [trunk("up")],
          }) as const,
      ),
      { name: "switch", kind: "switch", site: "near", ports: names.map(trunk) },
    ],
    links: names.map((device) => ({
      a: { device, port: "up" },
      b: { device: "switch", port: device },
      capacityBps: device === "h3" ? 1e9 : 1e10,
    })),
    endpoints: [1, 2].map((number) => ({
      name: `vm${number}`,
      kind: "vm",
      device: `h${number}`,
      nics: [{ segment: "web", addresses: [`10.0.0.1${number}`] }],
    })),
  };
  const withGateway: Fabric = {
    ...sites,
    gateways: [{ name: "gw", segment: "web", kind: "static", address: "10.0.0.1", members: [{ device: "router" }] }],
  };
  const withFlow: Fabric = {
    ...sites,
    flows: [{ name: "queries", from: "vm1", to: "vm2", rateBps: 4e8, reverseRateBps: 4e8 }],
  };
  const web = (on: string, bps = 4e8): VmObservation => ({ ...vm(`vm1 ${on} 2048`), txBps: bps, rxBps: bps });
  const clusterWith = (moved: VmObservation, fabric?: Fabric, other = vm("vm2 h2 8192")) =>
    withFabric(snapshot(hosts(3), [moved, other]), fabric);

  it.each([
    ["nothing", undefined, "h3"],
    ["a gateway", withGateway, "h2"],
    ["a flow", withFlow, "h2"],
  ])("decides the host of every caller if %s is known", (_, fabric, expected) => {
    expect(disagreeing(choices(clusterWith(web("h1"), fabric), web("h1")), expected)).toEqual([]);
  });

  it("keeps a VM in its site if only the sites are known", () => {
    expect(planEvacuation(inputOf(clusterWith(web("h1"), sites))).waves[0]?.[0]).toMatchObject({
      target: "h2",
      reason: expect.stringContaining("shortest network paths"),
    });
  });

  it("makes load balancing end a busy detour, and leave an idle one", () => {
    const busy = balanced(clusterWith(web("h3"), withGateway));
    expect(busy.moves.map(({ reason }) => reason)).toEqual([
      "on h3, it exchanges 400 Mbit/s with its gateway between the sites; the path from h1 is shorter",
    ]);
    expect(busy.score.after).toBeCloseTo(100);
    const idle = balanced(clusterWith(web("h3", 1e5), withGateway));
    expect([idle.moves.length, idle.held.length, Math.round(idle.score.before)]).toEqual([0, 1, 87]);
  });

  it.each([
    ["an unknown site", {}, []],
    ["the same site", { site: "far" }, []],
    ["the site of the gateway", { site: "near" }, ["h4"]],
  ])("promises a shorter path from a host without known links only if its site proves it: %s", (_, place, targets) => {
    const added = { name: "h4", kind: "host", ports: [], ...place } as const;
    const fabric = { ...withGateway, devices: [...sites.devices, added] };
    const vms = [web("h3"), "vm2 h2 32000", "vm3 h1 32000"];
    const { moves } = balanced(withFabric(snapshot(hosts(4), vms), fabric));
    expect(moves.flatMap(({ name, target }) => (name === "vm1" && target === "h4" ? target : []))).toEqual(targets);
  });

  it("keeps a host from standby, but not a VM from its restart, if only the far site has room", () => {
    const chosen = choices(clusterWith(web("h1"), withGateway, vm("vm2 h2 32000")), web("h1"));
    expect(disagreeing(chosen, "h3")).toEqual([["standby", undefined]]);
  });
});

describe("an evacuation", () => {
  const cluster = snapshot(hosts(3), ["vm1 h1 1024", "vm2 h1 1024", "vm3 h2 8192"]);
  const check = (rule: CheckRule, severity: CheckResult["severity"]) => ({
    ...verdictOf(),
    checks: [{ rule, severity, subject: "vm", message: rule }],
  });
  const backup = (id: string) => (id === vmNumber(1) ? check("job-in-progress", "block") : verdictOf());

  it.each([
    ["cpu-compatible", "h2"],
    ["spanning-tree", "h2"],
    ["connection-tracking", "h2"],
    ["guest-clock", "h3"],
  ] as const)("with an unknown %s on the emptiest host chooses %s", (rule, expected) => {
    const plan = planEvacuation({
      ...inputOf(cluster),
      verdictOf: (_, target) => (target === "h3" ? check(rule, "unknown") : verdictOf()),
    });
    expect(plan.waves.flat().map(({ target }) => target)).toEqual([expected, expected]);
  });

  it("waits 15 minutes for a backup", () => {
    const alone = snapshot(hosts(2), ["vm1 h1 1024"]);
    const { evacuation } = nextEvacuationSteps(beginEvacuation(h1, "ann", at(0)), alone, [], backup);
    const stateAt = (second: number) =>
      nextEvacuationSteps(evacuation, { ...alone, takenAt: at(second) }, [], backup).evacuation.state;
    expect([stateAt(899), stateAt(900)]).toEqual(["running", "stuck"]);
  });

  it("for standby moves no VM if one cannot leave", () => {
    const stepOf = (isOptional?: true) =>
      nextEvacuationSteps(beginEvacuation(h1, "ann", at(0), { isOptional }), cluster, [], backup);
    expect(stepOf(true)).toMatchObject({ evacuation: { state: "stuck" }, request: [] });
    expect(stepOf().request).toHaveLength(1);
  });
});

it.each([
  ["pass", "h2"],
  ["unknown", "h3"],
] as const)("if the VLAN check of the emptiest host says %s, an evacuation takes %s", (severity, expected) => {
  const check: CheckResult = { rule: "vlan-trunked", severity, subject: "h2", message: "VLAN 10" };
  const { waves } = planEvacuation({
    ...inputOf(snapshot(hosts(3), ["vm1 h1 4096", "vm2 h3 16000"])),
    verdictOf: (_vm, target) => ({ ...verdictOf(), checks: target === "h2" ? [check] : [] }),
  });
  expect(waves[0]?.[0]?.target).toBe(expected);
});

it("a failover restarts a group on a host with room for all of it", () => {
  const cluster = snapshot([...hosts(2), host("h3", 6_000)], ["vm1 h1 4096", "vm2 h1 4096", "vm3 h2 24000"]);
  const { restarts } = planFailover(inputOf({ ...cluster, rules: rulesOf("together must 1,2") }));
  expect(restarts.map(({ target }) => target)).toEqual(["h2", "h2"]);
});

it.each([
  [24_000, "reserve"],
  [16_000, undefined],
])("standby keeps the only room for a VM of %i MiB: %s", (memoryMiB, kind) => {
  const cluster = snapshot(hosts(4), [`vm1 h1 ${memoryMiB}`, "vm2 h2 12000", "vm3 h3 12000"]);
  expect(new RestartRoom(cluster, [], 1).tryToSleep(hostName("h4"), [])?.kind).toBe(kind);
});

describe("load balancing", () => {
  const crowded = (count: number, memoryMiB: number) =>
    snapshot(
      hosts(2),
      Array.from({ length: count }, (_, index) => `vm${index + 1} h1 ${memoryMiB}`),
    );

  it("relieves a nearly full host, explains an uneven cluster, and spreads it on request", () => {
    expect(balanced(crowded(8, 4_000)).moves).toHaveLength(1);
    expect(balanced(crowded(8, 3_000))).toMatchObject({
      moves: [],
      held: [{ why: expect.stringContaining("balance.spreadMemory") }],
    });
    expect(balanced(crowded(8, 3_000), { spreadMemory: true }).moves.length).toBeGreaterThanOrEqual(3);
  });

  it.each([
    [16_000, false],
    [500, true],
  ])("counts memory outside of VMs, such as that of containers: %i MiB are free", (memoryFreeMiB, isRelieved) => {
    const own = [host("h1", 32_768, { cpuUsedRatio: null, memoryFreeMiB }), ...hosts(2).slice(1)];
    expect(balanced({ ...crowded(4, 4_000), hosts: own }).moves.length > 0).toBe(isRelieved);
  });

  it("spreads a should rule with more VMs than hosts", () => {
    const { moves, rules } = balanced({ ...crowded(6, 1_024), rules: rulesOf("apart should 1,2,3,4,5,6") });
    expect([moves.length, rules[0]?.state, rules[0]?.breaches]).toEqual([3, "kept", { before: 3, after: 0 }]);
  });

  it("drops a migration whose reason has ended", () => {
    const isUseful = (cluster: Snapshot) =>
      isStillUseful(inputOf(cluster), 3, { vm: vmNumber(1), target: hostName("h2") }, []);
    expect([
      isUseful({ ...crowded(2, 1_024), rules: rulesOf("off should 1 h1") }),
      isUseful(crowded(2, 1_024)),
    ]).toEqual([true, false]);
  });
});

describe("a rule", () => {
  const statusOf = (rule: Snapshot["rules"][number], vms: readonly (string | VmObservation)[]) => {
    const cluster = snapshot(hosts(3), vms);
    return withMissingVms(
      new RuleIndex({ ...cluster, rules: withMatchingVms([rule], cluster.vms) }, []).statuses(),
      cluster,
    )[0];
  };
  const rule = ruleOf("apart", "apart must 1,2");

  it("with a pattern covers new VMs", () => {
    const ofWeb = { ...rule, vms: [], patterns: ["web-*"] };
    expect(statusOf(ofWeb, ["web-1 h1 1", "old-web-2 h1 1"])?.state).toBe("kept");
    expect(statusOf(ofWeb, ["web-1 h1 1", "web-2 h1 1"])?.state).toBe("broken");
  });

  it("names a member that has vanished, and is broken if another VM has its name", () => {
    expect(statusOf(rule, ["vm1 h1 1"])).toMatchObject({ state: "kept", why: ["no host has its member vm2"] });
    expect(statusOf(rule, ["vm1 h1 1", { ...vm("vm9 h1 1"), name: "vm2" }])).toMatchObject({
      state: "broken",
      missing: [{ name: "vm2" }],
    });
  });
});
