/** Placement rules of a simulated cluster in virtual time. Migrations match their preview, and automation breaks no must rule. */
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import type { HostName, RuleKind, RuleLevel, RuleStatus } from "@trunkline/model";
import type { Store } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, demoCluster } from "@trunkline/simulator";

const minuteMs = 60_000;
const maxBatches = 100;
let clock: VirtualClock;
let cluster: SimulatedCluster;
let store: Store;
let service: Service;

function start(automation: "manual" | "full"): Service {
  const balance = {
    automation,
    threshold: 3,
    intervalMs: minuteMs,
    watchMs: 3 * minuteMs,
    maxMoves: 10,
    shadowThreshold: 0,
  } as const;
  const { world } = cluster.connect("ruling");
  return new Service({ world, store, as: "service", observeIntervalMs: 10_000, maxMoves: 4, balance, log: silentLog });
}

beforeEach(async () => {
  clock = new VirtualClock();
  // Routes and flows take most of the time of a plan, and rules do not depend on them.
  const { fabric: _, ...demo } = demoCluster(1);
  cluster = new SimulatedCluster({ ...demo, seed: 1, clock });
  store = await openStore({ path: ":memory:", clock });
  service = start("full");
  await clock.run(service.start());
});
afterEach(async () => {
  await clock.run(service.stop(AbortSignal.abort()));
  await store.close();
});

const signal = (): AbortSignal => new AbortController().signal;
const pass = async (minutes: number): Promise<void> => {
  await clock.run(clock.sleep(minutes * minuteMs, signal()));
};
const spec = (kind: RuleKind, vms: readonly string[], hosts: readonly HostName[] = [], level: RuleLevel = "must") => ({
  name: `${kind}-${vms.join("-")}`,
  kind,
  level,
  vms,
  hosts,
});
const placeOf = (vm: string): HostName | undefined =>
  service.cluster.snapshot().vms.find(({ name }) => name === vm)?.host;
const vmsOn = (host: HostName): readonly string[] =>
  service.cluster
    .snapshot()
    .vms.filter((vm) => vm.host === host && vm.power === "running")
    .map(({ name }) => name);
const ruleStates = async (): Promise<readonly RuleStatus["state"][]> =>
  (await service.rules.list(signal())).map(({ state }) => state);
const moved = async (): Promise<readonly string[]> =>
  (await store.intents.listBatches(maxBatches))
    .toReversed()
    .flatMap(({ steps }) => steps.map(({ name, target, state }) => `${name} ${target} ${state}`));
/** A host with two VMs at least. */
function crowdedHost(): readonly [HostName, readonly string[]] {
  for (const { name } of service.cluster.snapshot().hosts) if (vmsOn(name).length >= 2) return [name, vmsOn(name)];
  throw new Error("no host has two VMs");
}

describe("a new must rule", () => {
  it("starts exactly the migrations of its preview at once, and no others later", async () => {
    await pass(1);
    const [, [one = "", other = ""]] = crowdedHost();
    const { plan, status } = await clock.run(service.rules.preview(spec("apart", [one, other]), signal()));
    expect(status).toMatchObject({ state: "broken" });
    expect(plan.moves).toHaveLength(1);
    expect(await moved()).toEqual([]);
    expect(await ruleStates()).toEqual([]);
    await clock.run(service.rules.add(spec("apart", [one, other]), "ann"));
    await pass(2);
    expect(await moved()).toEqual(plan.moves.map(({ name, target }) => `${name} ${target} moved`));
    expect(await ruleStates()).toEqual(["kept"]);
    expect(placeOf(one)).not.toBe(placeOf(other));
    await pass(10);
    // Load balancing may have migrated other VMs.
    const ofRule = (await moved()).filter((line) => [one, other].some((vm) => line.startsWith(`${vm} `)));
    expect(ofRule).toHaveLength(1);
  });

  it("is previewed with the moves that it causes, apart from those for other rules", async () => {
    await pass(1);
    await clock.run(service.automation.pause("the first rule must stay broken", "ann"));
    const [host, [one = "", other = "", third = ""]] = crowdedHost();
    const elsewhere = service.cluster.snapshot().hosts.find(({ name }) => name !== host)?.name ?? host;
    await clock.run(service.rules.add(spec("apart", [one, other]), "ann"));
    const free = await clock.run(service.rules.preview(spec("off", [third], [elsewhere]), signal()));
    expect([free.plan.moves.length, free.caused]).toEqual([1, []]);
    const { plan, caused } = await clock.run(service.rules.preview(spec("off", [third], [host]), signal()));
    expect(plan.moves).toHaveLength(2);
    expect(plan.moves.filter(({ vm }) => caused?.includes(vm)).map(({ name }) => name)).toEqual([third]);
  });

  it("is respected by an evacuation, which keeps a group of VMs together", async () => {
    await pass(1);
    const [host, [one = "", other = ""]] = crowdedHost();
    await clock.run(service.rules.add(spec("together", [one, other]), "ann"));
    await clock.run(service.hosts.enterMaintenance(host, "ann"));
    await pass(8);
    expect(vmsOn(host)).toEqual([]);
    expect(placeOf(one)).toBe(placeOf(other));
    expect(await ruleStates()).toEqual(["kept"]);
  });

  it("keeps a VM on a host in maintenance if the rule excludes all other hosts, and the preview contains this reason", async () => {
    await pass(1);
    const [host, [one = ""]] = crowdedHost();
    await clock.run(service.rules.add(spec("on", [one], [host]), "ann"));
    const plan = await clock.run(service.hosts.previewEvacuation(host, signal()));
    const blocked = plan.blocked.find(({ name }) => name === one);
    expect(blocked?.why).toContain(`rule on-${one} says that ${one} must run on ${host}`);
    await clock.run(service.hosts.enterMaintenance(host, "ann"));
    await pass(8);
    expect(vmsOn(host)).toEqual([one]);
  });

  it("blocks a requested migration to an excluded host, and leads to a warning before a migration that separates a group", async () => {
    await pass(1);
    const [host, [one = "", other = ""]] = crowdedHost();
    const target = service.cluster.snapshot().hosts.find(({ name }) => name !== host)?.name ?? host;
    await clock.run(service.rules.add(spec("together", [one, other]), "ann"));
    await clock.run(service.rules.add(spec("on", [one], [host]), "ann"));
    const options = { driver: "client", mode: "auto", handover: true, priority: 0, target } as const;
    const verdictOn = async (vm: string): Promise<readonly string[]> =>
      (await clock.run(service.moves.preview({ ...options, vm }, signal()))).checks
        .filter(({ rule }) => rule === "placement-rules")
        .map(({ severity }) => severity);
    expect(await verdictOn(other)).toEqual(["warn"]);
    expect(await verdictOn(one)).toContain("block");
  });

  it("can be overridden by a person, and the report of the migration contains the name of this person", async () => {
    await pass(1);
    const [host, [one = ""]] = crowdedHost();
    await clock.run(service.rules.add(spec("on", [one], [host]), "ann"));
    const move = { vm: one, driver: "client", mode: "auto", handover: true, priority: 0 } as const;
    const target = service.cluster.snapshot().hosts.find(({ name }) => name !== host)?.name ?? host;
    const endOf = async (accept: readonly string[]) => {
      const { request } = await service.moves.request({ ...move, target, accept }, "ann");
      await pass(3);
      const record = await store.journal.findMove(request.id);
      return record?.report;
    };
    expect(await endOf([])).toMatchObject({ outcome: "refused" });
    expect(placeOf(one)).toBe(host);
    const report = await endOf(["placement-rules"]);
    expect(report?.outcome).toBe("completed");
    expect(report?.checks.find(({ rule }) => rule === "placement-rules")).toMatchObject({
      severity: "warn",
      message: expect.stringMatching(/must run on .*; accepted by ann$/),
    });
  });
});

describe("rules", () => {
  it("survive a restart of the controller, and are refused if they are invalid", async () => {
    await pass(1);
    const [host, [one = "", other = ""]] = crowdedHost();
    await clock.run(service.rules.add(spec("off", [one], [host], "should"), "ann"));
    const adding = async (bad: ReturnType<typeof spec>): Promise<string> => {
      try {
        await clock.run(service.rules.add(bad, "ann"));
        return "added";
      } catch (error) {
        return String((error as { code?: string }).code);
      }
    };
    expect(await adding(spec("off", [one], [host]))).toBe("rule.exists");
    expect(await adding(spec("apart", [one]))).toBe("rule.invalid");
    expect(await adding(spec("apart", [one, other], [host]))).toBe("rule.invalid");
    expect(await adding(spec("on", [other]))).toBe("rule.invalid");
    expect(await adding(spec("on", [other], [hostName("nowhere")]))).toBe("host.unknown");
    expect(await adding(spec("stay", ["nobody"]))).toBe("vm.unknown");
    await clock.run(service.stop(AbortSignal.abort()));
    service = start("manual");
    await clock.run(service.start());
    expect((await service.rules.list(signal())).map(({ rule }) => rule.name)).toEqual([`off-${one}`]);
    expect(await clock.run(service.rules.setEnabled(`off-${one}`, false, "ann"))).toMatchObject({ state: "disabled" });
    await clock.run(service.rules.remove(`off-${one}`, "ann"));
    expect(await service.rules.list(signal())).toEqual([]);
  });
});

it("a rule that has the name of a VM gets a warning, unless it contains this VM", async () => {
  const [first = "", ...others] = service.cluster
    .snapshot()
    .vms.slice(0, 3)
    .map(({ name }) => name);
  const warningsOf = async (name: string, vms: readonly string[]) =>
    (await clock.run(service.rules.add({ ...spec("stay", vms), name }, "ann"))).warnings ?? [];
  expect(await warningsOf(first, others)).toEqual([expect.stringContaining(`does not apply to the VM ${first}`)]);
  expect(await warningsOf(others[0] ?? "", others)).toEqual([]);
});
