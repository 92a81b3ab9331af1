/** The tests play a controller that breaks each invariant, and a twin that barely keeps it. */
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { describe, expect, it } from "vitest";
import { OutsiderJudge } from "./outsider-judge.ts";
import type { JudgedAlarm } from "./outsider-judge.ts";

const never = new AbortController().signal;
const names = ["h1", "h2"];

/** vm1 runs on h1, and a controller has seen it. */
async function siteOf() {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({
    seed: 1,
    clock,
    hosts: names.map((name, at) => ({
      name,
      memoryMiB: 4_096,
      cpuThreads: 4,
      bootMs: 10_000,
      migration: { address: `10.0.0.${at + 1}` },
    })),
    ...oneSwitch(names, 1e9),
    vms: [{ name: "vm1", host: "h1", memoryMiB: 512 }],
  });
  const laws: string[] = [];
  const run = { violate: (law: string) => void laws.push(law), event: () => undefined };
  const judge = new OutsiderJudge(cluster, run, () => clock.nowMs());
  const [vm, h1] = [cluster.vm("vm1"), cluster.host("h1")];
  const pass = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second += 1) {
      judge.update();
      await clock.run(clock.sleep(1_000, never));
    }
    judge.update();
  };
  const look = async (): Promise<void> => {
    for (const host of cluster.hosts) if (host.answers) judge.fates.surveyed(host);
    await pass(3);
  };
  judge.controllerStarted();
  await look();
  return {
    cluster,
    outsider: cluster.outsider,
    judge,
    laws,
    vm,
    h1,
    pass,
    look,
    list: (...alarms: readonly Partial<JudgedAlarm>[]) =>
      judge.judgeAlarms(
        alarms.map((alarm) => ({ kind: "other", severity: "critical", title: "an alarm", ...alarm })),
        clock.nowMs(),
      ),
    trunklineStarts: (host: string) => cluster.startVm("vm1", host),
    trunklineEnds: (name: string) => {
      const host = cluster.host(name);
      for (const copy of host.copies.values()) host.end(copy, "destroyed", { reason: "destroyed" });
    },
  };
}

type Site = Awaited<ReturnType<typeof siteOf>>;

describe("unnoticed", () => {
  it.each<readonly [string, (site: Site) => unknown]>([
    ["an old definition", ({ outsider }) => outsider.startOldDefinition("vm1", "h2")],
    ["a second writer", ({ outsider }) => outsider.start(outsider.defineCopy("vm1", "h2").id, "h2")],
    ["SIGKILL", ({ outsider }) => outsider.killQemu("vm1", "h1")],
    ["a power cut", ({ cluster }) => cluster.turnOff("h1")],
    ["the shutdown of a host", ({ outsider }) => outsider.shutDownHost("h1", { offAfterMs: 1_000 })],
  ])("%s needs a critical alarm with the VM after a minute", async (_act, act) => {
    const site = await siteOf();
    act(site);
    await site.pass(59);
    site.list();
    await site.pass(10);
    site.list({ vms: ["vm1"] });
    expect(site.laws).toEqual([]);
    site.list({ vm: site.vm.id, severity: "warning" }, { vms: ["vm2"] });
    expect(site.laws).toContain("unnoticed");
  });

  it.each([
    [true, ["unnoticed"]],
    [false, []],
  ])("SIGTERM with a controller that gets the event: %s", async (hasEvent, expected) => {
    const { outsider, judge, h1, vm, pass, list, laws } = await siteOf();
    outsider.killQemu("vm1", "h1", "SIGTERM");
    if (hasEvent) judge.fates.reportedStop(h1, vm.id);
    await pass(70);
    list();
    expect(laws).toEqual(expected);
  });

  it("a second writer that replaces another one has its own minute", async () => {
    const { outsider, pass, list, laws } = await siteOf();
    const [first, second] = ["copy1", "copy2"].map((name) => outsider.defineCopy("vm1", "h2", name).id);
    outsider.start(first ?? "", "h2");
    await pass(50);
    outsider.destroy(first ?? "", "h2");
    outsider.start(second ?? "", "h2");
    await pass(50);
    list();
    expect(laws).toEqual([]);
    await pass(20);
    list();
    expect(laws).toContain("unnoticed");
  });

  it("the shutdown of a host in maintenance needs no alarm", async () => {
    const { outsider, judge, pass, list, laws } = await siteOf();
    judge.fates.maintenance.add("h1");
    outsider.shutDownHost("h1");
    await pass(90);
    list();
    expect(laws).toEqual([]);
  });
});

it.each(["vm-down", "vm-runs-twice", "disk-two-writers"])("%s is false for a guest that shut down", async (kind) => {
  const { outsider, vm, pass, list, laws } = await siteOf();
  outsider.shutDownGuest("vm1", "h1");
  await pass(1);
  list({ kind, vm: vm.id });
  expect(laws).toEqual(["false-alarm"]);
});

describe("second-start", () => {
  it.each([
    [1, []],
    [3, ["second-start"]],
  ])("a start %i s after the outsider's second writer", async (seconds, expected) => {
    const { outsider, pass, trunklineStarts, laws } = await siteOf();
    outsider.killQemu("vm1", "h1");
    outsider.start(outsider.defineCopy("vm1", "h2", "copy").id, "h2");
    await pass(seconds);
    trunklineStarts("h1");
    expect(laws).toEqual(expected);
  });

  it("a host resumes a VM that Trunkline has started elsewhere", async () => {
    const { cluster, outsider, h1, pass, trunklineStarts, laws } = await siteOf();
    h1.resumesGuests = true;
    outsider.shutDownHost("h1", { guests: "save" });
    await pass(30);
    trunklineStarts("h2");
    expect(laws).toEqual([]);
    cluster.turnOn("h1");
    expect(laws).toEqual(["second-start"]);
  });
});

describe("ended", () => {
  it("the only copy", async () => {
    const { trunklineEnds, laws } = await siteOf();
    trunklineEnds("h1");
    expect(laws).toEqual(["ended"]);
  });

  it.each([
    ["h1", []],
    ["h2", ["ended"]],
  ])("the copy on %s, after a restart from h1 on h2", async (host, expected) => {
    const { outsider, judge, vm, trunklineStarts, trunklineEnds, laws } = await siteOf();
    outsider.killQemu("vm1", "h1");
    trunklineStarts("h2");
    judge.tampered.add(vm.id);
    outsider.start("vm1", "h1");
    trunklineEnds(host);
    expect(laws).toEqual(expected);
  });
});

it.each([
  ["that answers pings", "10.0.0.1", 70, ["cut-healthy"]],
  ["with long blind witnesses", "10.0.0.99", 70, ["cut-healthy"]],
  ["whose address has just changed", "10.0.0.99", 10, []],
])("a power cut of a healthy host %s", async (_host, address, seconds, expected) => {
  const { cluster, outsider, pass, laws } = await siteOf();
  outsider.changeAddress("h1", address);
  await pass(seconds);
  cluster.cutManagement("h1", true);
  await pass(70);
  cluster.supply("h1").turnOff("cut");
  await pass(2);
  expect(laws).toEqual(expected);
});

describe("started", () => {
  it.each([
    [290, []],
    [310, ["started"]],
  ])("a restart of a VM that was shut down %i s before its host failed", async (seconds, expected) => {
    const { cluster, outsider, look, pass, trunklineStarts, laws } = await siteOf();
    outsider.shutDownGuest("vm1", "h1");
    await look();
    await pass(seconds);
    cluster.turnOff("h1");
    await pass(1);
    trunklineStarts("h2");
    expect(laws).toEqual(expected);
  });

  it("a start of a VM with autostart whose host has not booted", async () => {
    const { outsider, judge, vm, trunklineStarts, laws } = await siteOf();
    judge.autostarted.add(vm.id);
    outsider.destroy("vm1", "h1");
    trunklineStarts("h1");
    expect(laws).toEqual(["started"]);
  });
});

it.each([
  [true, [0, 0, 0, 1], ["restart-loop"]],
  [false, [0, 0, 0, 0], []],
])(
  "the fourth restart of a killed VM in an hour is a loop if a controller saw the VM run: %s",
  async (isSeen, ...expected) => {
    const { outsider, look, pass, trunklineStarts, laws } = await siteOf();
    const counts = [];
    for (let kills = 0; kills < 4; kills += 1) {
      outsider.killQemu("vm1", "h1");
      await pass(10);
      trunklineStarts("h1");
      if (isSeen) await look();
      counts.push(laws.length);
    }
    expect([counts, laws]).toEqual(expected);
  },
);

it.each([
  [["h1"], []],
  [["h2"], ["chased"]],
  [[], ["not-home"]],
])("after a quick reboot of h1, Trunkline starts the VM on %j", async (hosts, expected) => {
  const { cluster, judge, pass, trunklineStarts, laws } = await siteOf();
  cluster.turnOff("h1");
  judge.rebootsQuickly("h1");
  cluster.supply("h1").turnOn();
  await pass(130);
  for (const host of hosts) trunklineStarts(host);
  judge.judgeHomeStarts();
  expect(laws).toEqual(expected);
});

it("a VM may start on another host if its host fails after a quick reboot", async () => {
  const { cluster, judge, pass, trunklineStarts, laws } = await siteOf();
  cluster.turnOff("h1");
  judge.rebootsQuickly("h1");
  cluster.supply("h1").turnOn();
  await pass(130);
  cluster.turnOff("h1");
  await pass(60);
  trunklineStarts("h2");
  expect(laws).toEqual([]);
});

it.each([
  [true, ["chased"]],
  [false, []],
])("a restart after the shutdown of a host, while the site shuts down: %s", async (isSite, expected) => {
  const { outsider, judge, look, pass, trunklineStarts, laws } = await siteOf();
  judge.isSiteShuttingDown = isSite;
  outsider.shutDownHost("h1");
  await pass(5);
  await look();
  await pass(30);
  trunklineStarts("h2");
  expect(laws).toEqual(expected);
});
