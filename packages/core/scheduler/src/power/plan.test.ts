import { hostName } from "@trunkline/model";
import type { HostName, HostObservation, HostStandby, VmObservation } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { at, host, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { ruleOf } from "../rules/rules.fixture.ts";
import type { Outlook } from "./outlook.ts";
import { planPower, whyNotWithout } from "./plan.ts";
import type { PowerInput } from "./plan.ts";
import type { PoweredHost, PowerSettings } from "./settings.ts";

const settings: PowerSettings = {
  automation: "automatic",
  lowRatio: 0.6,
  highRatio: 0.8,
  sleepWindowMs: 2_400_000,
  minHosts: 1,
  failoverHosts: 1,
  sleepsPerDay: 4,
};
const figures = { idleWatts: 200, peakWatts: 400, asleepWatts: 10, wakeMs: 180_000 };
const woke = { outcome: "succeeded", at: at(-86_400), tookMs: 120_000, method: "ipmi", why: null } as const;

const slept = (name: string, change: Partial<HostStandby> = {}): HostStandby => ({
  host: hostName(name),
  phase: "awake",
  since: at(-86_400),
  asked: null,
  why: null,
  wakesNext: false,
  orders: [],
  staysInMaintenance: false,
  size: null,
  vlans: [],
  lastExit: woke,
  slept: [],
  automation: null,
  ...change,
});

const powered = (name: string, change: Partial<PoweredHost> = {}): PoweredHost => ({
  host: hostName(name),
  automation: "automatic",
  standby: slept(name),
  hasPowerControl: true,
  figures,
  needed: null,
  services: { kind: "nothing" },
  ...change,
});

/** Constant demand for half a day. */
const steady = (threads: number, change: Partial<Outlook> = {}): Outlook => ({
  nowThreads: threads,
  soonThreads: threads,
  laterThreads: threads,
  riseThreads: 0,
  basis: "made up",
  steps: Array.from({ length: 144 }, (_, step) => ({ afterMs: (step + 1) * 300_000, value: threads, high: threads })),
  ...change,
});

const names = ["h1", "h2", "h3", "h4"];
const idle = { cpuUsedRatio: 0 };
const four = names.map((name) => host(name, 65_536, idle));
const asleep = (name: string): HostObservation => host(name, 65_536, { ...idle, reach: "unreachable" });
/** A VM that uses two of its host's 16 threads. */
const two = (line: string): VmObservation => ({ ...vm(line), vcpus: 2, cpuUsedRatio: 1 });
const eight = ["h1", "h1", "h2", "h2", "h3", "h3", "h4", "h4"].map((on, index) => two(`vm${index + 1} ${on} 2048`));

function input(change: Partial<PowerInput> = {}, hosts: readonly PoweredHost[] = []): PowerInput {
  const all = new Map<HostName, PoweredHost>(names.map((name) => [hostName(name), powered(name)]));
  for (const each of hosts) all.set(each.host, each);
  return {
    snapshot: snapshot(four, eight),
    arrivals: [],
    resting: new Map(),
    settings,
    outlook: steady(16),
    hosts: all,
    allAwake: null,
    ...change,
  };
}

const actionsOf = (planned: PowerInput): readonly string[] =>
  planPower(planned).actions.map(({ action, host: name }) => `${action} ${name}`);
const reasonOf = (planned: PowerInput, name: string): string | undefined =>
  planPower(planned).held.find((held) => held.host === name)?.reason.kind;

describe("power plan", () => {
  it.each([
    ["no further VM", 2, 0, 0],
    ["a standby, but not for a failover after it", 3, 1, 0],
    ["a standby without a failover reserve", 3, 0, 1],
    ["all VMs", 8, 1, 2],
  ])("adds up huge pages: hosts with pages for %s", (_name, vmsOfHost, failoverHosts, standbys) => {
    const hugePages = [{ pageKiB: 2_048, memoryMiB: vmsOfHost * 2_048 }];
    const hosts = four.map((one) => ({ ...one, figures: one.figures && { ...one.figures, hugePages } }));
    const vms = eight.map((one) => ({ ...one, hasHugePages: true }));
    const planned = input({ snapshot: snapshot(hosts, vms), settings: { ...settings, failoverHosts } });
    expect(actionsOf(planned)).toHaveLength(standbys);
  });

  it("puts hosts to sleep while the others can carry the demand, even if one of them fails", () => {
    const plan = planPower(input());
    expect(plan.actions.map(({ action }) => action)).toEqual(["standby", "standby"]);
    expect(plan.after).toMatchObject({ awakeHosts: 2, cpuRatio: 0.5 });
    expect(plan.after.watts).toBeLessThan(plan.before.watts - 350);
    for (const { savesJ, costsJ, vms } of plan.actions) {
      expect(savesJ).toBeGreaterThan(costsJ);
      expect(vms).toBeGreaterThanOrEqual(2);
    }
    expect(actionsOf(input({ settings: { ...settings, failoverHosts: 2 } }))).toHaveLength(1);
  });

  it("keeps a host awake that never woke, failed to wake, woke recently, is needed, or must not sleep", () => {
    const others: readonly (readonly [Partial<PoweredHost>, string])[] = [
      [{ standby: undefined }, "not-proven"],
      [{ standby: slept("h1", { lastExit: { ...woke, outcome: "failed" } }) }, "failed-wake"],
      [{ standby: slept("h1", { lastExit: { ...woke, at: at(-60) } }) }, "rested"],
      [{ standby: slept("h1", { slept: [1, 2, 3, 4].map((hour) => at(-3_600 * hour)) }) }, "wear"],
      [{ hasPowerControl: false }, "no-way"],
      [{ automation: "off" }, "automation"],
      [{ needed: { kind: "needed", message: "it is the gateway of VLAN 10" } }, "needed"],
      [{ services: { kind: "serves", what: ["Ceph (ceph-osd)"] } }, "needed"],
      [{ services: { kind: "unknown", why: "it has no shell" } }, "unknown-state"],
    ];
    for (const [change, kind] of others) {
      const planned = input({}, [powered("h1", change)]);
      expect(reasonOf(planned, "h1")).toBe(kind);
      expect(actionsOf(planned)).not.toContain("standby h1");
    }
    expect(actionsOf(input({ allAwake: "the schedule" }))).toEqual([]);
  });

  it("advises to test waking only if the test would be accepted", () => {
    const heldOf = (planned: PowerInput) => planPower(planned).held.find((held) => held.host === "h1");
    const untried = [powered("h1", { standby: undefined })];
    expect(heldOf(input({}, untried))).toMatchObject({ refusal: null, reason: { kind: "not-proven" } });
    expect(heldOf(input({}, untried))?.reason.message).toContain("trunkline host test-wake h1");
    const tight = heldOf(input({ settings: { ...settings, minHosts: 4 } }, untried));
    expect(tight?.refusal).toContain("at least 4 hosts must be awake");
    expect(tight?.reason.message).toContain("at least 4 hosts must be awake");
    expect(tight?.reason.message).not.toContain("test-wake");
  });

  it("keeps a host awake if rules prevent its VMs from leaving", () => {
    const pinned = ruleOf("pinned", "on must 1 h1");
    const planned = input({ snapshot: { ...snapshot(four, eight), rules: [pinned] } });
    expect(reasonOf(planned, "h1")).toBe("evacuation");
    expect(actionsOf(planned)).toHaveLength(2);
  });

  it("keeps a host awake that has a VM of another management system, running or not, unless the inventory allows it", () => {
    const others = eight.filter(({ host: on }) => on !== "h1");
    for (const power of ["running", "shutoff"] as const) {
      const stacked = snapshot(four, [...others, { ...two("vm1 h1 2048"), power, manager: "OpenStack" }]);
      const planned = input({ snapshot: stacked });
      expect(reasonOf(planned, "h1")).toBe("evacuation");
      expect(actionsOf(planned)).not.toContain("standby h1");
      expect(whyNotWithout(planned, hostName("h1"))).toContain(
        "vm1 cannot leave: OpenStack manages this VM; to let Trunkline manage it, add `manageVmsOf: [OpenStack]` to the inventory",
      );
      const inventory = { ...stacked.inventory, manageVmsOf: ["OpenStack"] };
      const allowed = input({ snapshot: { ...stacked, inventory } });
      expect(actionsOf(allowed)).toContain("standby h1");
      expect(whyNotWithout(allowed, hostName("h1"))).toBeNull();
    }
  });

  it("waits if the forecast is higher, or if demand was higher recently", () => {
    expect(actionsOf(input({ outlook: steady(16, { laterThreads: 40 }) }))).toEqual([]);
    const { steps } = steady(16);
    const morning = steps.map((step, index) => (index < 6 ? step : { ...step, value: 60, high: 60 }));
    expect(actionsOf(input({ outlook: steady(16, { steps: morning }) }))).toEqual([]);
  });

  it("wakes as many hosts as needed, skips those that failed to wake, and puts none to sleep", () => {
    const sleeping = ["h3", "h4"].map((name) => powered(name, { standby: slept(name, { phase: "asleep" }) }));
    const hosts = [host("h1", 65_536), host("h2", 65_536), asleep("h3"), asleep("h4")];
    const vms = eight.map((each, index) => ({ ...each, host: hostName(index % 2 === 0 ? "h1" : "h2") }));
    const withDemand = (threads: number): Partial<PowerInput> => ({
      snapshot: snapshot(hosts, vms),
      outlook: steady(16, { soonThreads: threads, laterThreads: threads }),
    });
    expect(actionsOf(input(withDemand(16), sleeping))).toEqual([]);
    expect(actionsOf(input(withDemand(30), sleeping))).toEqual(["wake h3"]);
    expect(actionsOf(input(withDemand(50), sleeping))).toEqual(["wake h3", "wake h4"]);
    const failed = powered("h3", {
      standby: slept("h3", { phase: "asleep", lastExit: { ...woke, outcome: "failed" } }),
    });
    const planned = input(withDemand(30), [...sleeping, failed]);
    expect(actionsOf(planned)).toEqual(["wake h4"]);
    expect(reasonOf(planned, "h3")).toBe("failed-wake");
  });

  it("never wakes a host that is set to off, and wakes manual hosts last", () => {
    const sleeping = (name: string, automation: PoweredHost["automation"]): PoweredHost =>
      powered(name, { automation, standby: slept(name, { phase: "asleep" }) });
    const vms = eight.map((each, index) => ({ ...each, host: hostName(index % 2 === 0 ? "h1" : "h2") }));
    const planned = (third: PoweredHost["automation"], soonThreads: number): PowerInput =>
      input(
        {
          snapshot: snapshot([host("h1", 65_536), host("h2", 65_536), asleep("h3"), asleep("h4")], vms),
          outlook: steady(16, { soonThreads }),
        },
        [sleeping("h3", third), sleeping("h4", "automatic")],
      );
    expect(actionsOf(planned("off", 50))).toEqual(["wake h4"]);
    expect(reasonOf(planned("off", 50), "h3")).toBe("automation");
    expect(actionsOf(planned("manual", 30))).toEqual(["wake h4"]);
    expect(actionsOf(planned("manual", 50))).toEqual(["wake h4", "wake h3"]);
  });

  it("puts hosts to sleep again after the network check of a woken host has failed", () => {
    const planned = (why: string | null): PowerInput =>
      input({ snapshot: snapshot(four, eight.slice(0, 6)), outlook: steady(12) }, [
        powered("h4", { standby: slept("h4", { phase: "checking", why }) }),
      ]);
    expect(actionsOf(planned(null))).toEqual([]);
    expect(actionsOf(planned("VLAN 10 is missing"))).toEqual(["standby h1"]);
  });

  it("counts waking hosts as awake, and wakes another host if one is late or has a problem", () => {
    const waking = (name: string, change: Partial<HostStandby> = {}): PoweredHost =>
      powered(name, { standby: slept(name, { phase: "waking", since: at(-60), ...change }) });
    const vms = eight.map((each, index) => ({ ...each, host: hostName(index % 2 === 0 ? "h1" : "h2") }));
    const planned = (third: PoweredHost): PowerInput =>
      input(
        {
          snapshot: snapshot([host("h1", 65_536), host("h2", 65_536), asleep("h3"), asleep("h4")], vms),
          outlook: steady(16, { soonThreads: 30 }),
        },
        [third, powered("h4", { standby: slept("h4", { phase: "asleep" }) })],
      );
    expect(actionsOf(planned(waking("h3")))).toEqual([]);
    expect(actionsOf(planned(waking("h3", { phase: "checking" })))).toEqual([]);
    const late = { since: at(-2 * (figures.wakeMs / 1_000)) };
    for (const change of [late, { why: "its libvirt did not answer" }, { staysInMaintenance: true }])
      expect(actionsOf(planned(waking("h3", change)))).toEqual(["wake h4"]);
  });

  it("wakes a host to relieve a single busy host, although the cluster as a whole has enough capacity", () => {
    const sleeping = powered("h4", { standby: slept("h4", { phase: "asleep" }) });
    const crowd = [1, 2, 3, 4].map((number) => ({ ...vm(`vm${number} h1 16000`), vcpus: 6, cpuUsedRatio: 1 }));
    const others = [5, 6].map((number) => ({ ...vm(`vm${number} h${number - 3} 55000`), vcpus: 1, cpuUsedRatio: 1 }));
    const hosts = [...four.slice(0, 3), asleep("h4")];
    const planned = input(
      {
        snapshot: snapshot(hosts, [...crowd, ...others]),
        outlook: steady(26),
        settings: { ...settings, failoverHosts: 0 },
      },
      [sleeping],
    );
    const { actions } = planPower(planned);
    expect(actions).toMatchObject([{ action: "wake", host: "h4", reason: { kind: "relief" } }]);
  });
});
