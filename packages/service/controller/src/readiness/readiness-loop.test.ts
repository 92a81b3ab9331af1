/** The controller finds missing networks by itself, behind a switch that nobody has added. */
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch, withoutSwitches } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test } from "vitest";
import { noSampling } from "../default-settings.ts";
import { Service } from "../index.ts";

const never = new AbortController().signal;
const h3 = hostName("h3");

const otherBridge = {
  bridges: [{ name: "br-lan", uplinks: [{ name: "up0", vlans: { kind: "trunk", trunks: "all" } }] }],
  names: { networks: { br0: "br-lan" } },
} as const;

async function stageOf({ hosts = 3, networks = 2, testIntervalMs = 180_000, hasOtherNames = false }) {
  const clock = new VirtualClock();
  const names = Array.from({ length: hosts }, (_, at) => `h${at + 1}`);
  const vlans = Array.from({ length: networks }, (_, at) => 100 + at);
  const cluster = new SimulatedCluster({
    hosts: names.map((name, at) => ({
      name,
      memoryMiB: 65_536,
      cpuThreads: 8,

      power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }],
      ...(hasOtherNames && name === h3 && otherBridge),
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
    })),
    ...oneSwitch(names, 10e9),
    vms: [
      ...vlans.map((vlan) => ({ name: `vm${vlan}`, host: "h1", memoryMiB: 256, nics: [{ vlans: [vlan] }] })),
      { name: "stopped", host: "h1", memoryMiB: 256, nics: [{ vlans: [100] }], isStopped: true },
      ...(hasOtherNames
        ? [{ name: "other", host: h3, memoryMiB: 256, nics: [{ vlans: [100], bridge: "br-lan" }] }]
        : []),
    ],
    seed: 1,
    clock,
  });
  const store = await openStore({ path: ":memory:", clock });
  const world = withoutSwitches(cluster.connect("controller").world);
  const withoutShell = new Set<string>();
  const newService = (): Service =>
    new Service({
      world: { ...world, packets: (host) => (withoutShell.has(host) ? undefined : world.packets(host)) },
      store,
      as: "service",
      observeIntervalMs: 10_000,
      maxMoves: 2,
      log: silentLog,
      network: { ...noSampling, testIntervalMs },
    });
  const device = cluster.host("h1").shared.network.devices.get("s1");
  const stage = {
    service: newService(),
    cluster,
    withoutShell,
    macEntries: () => device?.macs.size ?? 0,
    minutes: async (count: number) => await clock.sleep(count * 60_000, never),
    alarms: async () => (await stage.service.alarms.list(never)).filter(({ kind }) => kind === "network-missing"),
    verdict: async () => (await stage.service.fabric.health()).verdict.state,
    lack: (host: string, ...lacking: readonly number[]) => {
      const trunks = [20, ...vlans].filter((vlan) => !lacking.includes(vlan));
      for (const bridge of device?.bridges ?? [])
        bridge.ports = bridge.ports.map((port) =>
          port.name === `to-${host}` ? { ...port, vlans: { kind: "trunk", trunks } } : port,
        );
    },
    restart: async () => {
      await stage.service.stop(AbortSignal.abort());
      stage.service = newService();
      await stage.service.start();
    },
  };
  return { stage, clock, store };
}

type Stage = Awaited<ReturnType<typeof stageOf>>["stage"];

async function play(size: Parameters<typeof stageOf>[0], story: (stage: Stage) => Promise<void>): Promise<void> {
  const { stage, clock, store } = await stageOf(size);
  const run = async (): Promise<void> => {
    await stage.service.start();
    await stage.minutes(1);
    try {
      await story(stage);
    } finally {
      await stage.service.stop(AbortSignal.abort());
    }
  };
  await clock.run(run());
  await store.close();
}

test.each([
  ["h3", 100, "warning", "vm100 cannot migrate to h3: test frames do not pass between h3 and 2 other hosts"],
  ["h1", 100, "critical", "vm100 on h1 may be cut off: "],
  ["h3", 20, "warning", "no VM can migrate to h3: "],
])("%s loses VLAN %i: an alarm begins and ends", async (host, vlan, severity, effect) => {
  await play({}, async ({ lack, minutes, alarms, verdict }) => {
    expect([await verdict(), await alarms()]).toEqual(["good", []]);
    lack(host, vlan);
    await minutes(4);
    expect(await alarms()).toMatchObject([
      {
        host,
        severity,
        why: expect.stringMatching(`^${effect}.* Fix: `) as string,
      },
    ]);
    expect(await verdict()).toBe("bad");
    lack(host);
    await minutes(4);
    expect([await verdict(), await alarms()]).toEqual(["good", []]);
  });
});

test("a VM that cannot send is kept off the host, also after a lost shell and a restart of the controller", async () => {
  await play({}, async (stage) => {
    const start = async () => await stage.service.vms.planStart(stage.cluster.vm("stopped").id, h3, never);
    expect(await start()).toMatchObject({ host: h3 });
    stage.lack(h3, 100);
    await stage.minutes(4);
    stage.withoutShell.add(h3);
    await stage.restart();
    await stage.minutes(4);
    await expect(start()).rejects.toThrow("(VLAN 100) does not reach h3");
    stage.lack(h3);
    stage.withoutShell.clear();
    await stage.service.readiness.test(never);
    expect(await start()).toMatchObject({ host: h3 });
  });
});

test.each([
  ["vm100", [], ["warning", undefined]],
  ["vm100", [100], ["warning", "critical"]],
  ["vm101", [], ["warning"]],
])(
  "%s arrives where VLAN 100 was missing, and now %j is: the alarm follows a new test",
  async (vm, lacking, expected) => {
    await play({ testIntervalMs: 0 }, async ({ service, cluster, lack, minutes, alarms }) => {
      lack(h3, 100);
      await service.readiness.test(never);
      await minutes(2);
      lack(h3, ...lacking);
      const severities = new Set([(await alarms())[0]?.severity]);
      cluster.outsider.destroy(vm, "h1");
      cluster.outsider.startOldDefinition(vm, h3);
      for (let poll = 0; poll < 30; poll += 1) {
        await service.fabric.readWithHosts(never);
        severities.add((await alarms())[0]?.severity);
        await minutes(1 / 60);
      }
      expect([...severities]).toEqual(expected);
    });
  },
);

test("a host that cannot be tested is not good, and raises no alarm", async () => {
  await play({}, async ({ withoutShell, minutes, alarms, verdict }) => {
    withoutShell.add(h3);
    await minutes(4);
    expect(await verdict()).not.toMatch(/good|bad/);
    expect(await alarms()).toEqual([]);
  });
});

test("a network is not missed where a must rule allows none of its VMs", async () => {
  await play({}, async ({ service, lack, minutes, alarms, verdict }) => {
    await service.rules.add({ name: "away", kind: "off", level: "must", vms: ["vm100"], hosts: [h3] }, "ann");
    lack(h3, 100);
    await minutes(4);
    expect([await verdict(), await alarms()]).toEqual(["good", []]);
  });
});

test("without the repetition, a boot still starts a test", async () => {
  await play({ testIntervalMs: 0 }, async ({ cluster, lack, minutes, alarms }) => {
    lack(h3, 100);
    await minutes(10);
    expect(await alarms()).toEqual([]);
    cluster.turnOff(h3);
    await minutes(2);
    cluster.supply(h3).turnOn();
    await minutes(5);
    expect(await alarms()).toHaveLength(1);
  });
});

test("50 hosts with 100 networks are tested within the first minute, with two further MAC entries for each network", async () => {
  await play({ hosts: 50, networks: 100 }, async ({ service, macEntries }) => {
    const cells = (await service.fabric.health()).matrix?.networks.flatMap((row) => row.cells) ?? [];
    expect(cells.filter(({ state }) => state === "ok")).toHaveLength(50 * 101);
    expect(macEntries()).toBeLessThanOrEqual(3 * 100);
  });
});

test("a network with two names has one row, and its test decides a start on the host with the other name", async () => {
  await play({ networks: 1, hasOtherNames: true }, async ({ service, cluster, lack, minutes, alarms, verdict }) => {
    const start = async () => await service.vms.planStart(cluster.vm("stopped").id, h3, never);
    const rows = (await service.fabric.health()).matrix?.networks ?? [];
    expect(rows.map(({ label }) => label)).toEqual(["br0 = br-lan (VLAN 100)", "migration network"]);
    expect([await verdict(), await alarms(), (await start()).host]).toEqual(["good", [], h3]);
    lack(h3, 100);
    await minutes(4);
    expect(await alarms()).toMatchObject([{ host: h3 }]);
    await expect(start()).rejects.toThrow("does not reach h3");
  });
});

test.each([{}, { hasOtherNames: true }])(
  "a woken host waits for the networks that it had before its standby, and for no other: %j",
  async (size) => {
    await play(size, async ({ service, lack, minutes }) => {
      lack(h3, 101);
      await service.hosts.changePower(h3, "standby", "ann");
      await minutes(3);
      expect(await service.hosts.standby(h3)).toMatchObject({ phase: "asleep", networks: ["br0 100"] });
      lack(h3, 100, 101);
      await service.hosts.changePower(h3, "wake", "ann");
      await minutes(9);
      expect(await service.hosts.standby(h3)).toMatchObject({
        phase: "checking",
        why: expect.stringContaining("(VLAN 100) reached h3 before the standby, but not now") as string,
      });
      lack(h3, 101);
      await minutes(1);
      expect(await service.hosts.standby(h3)).toMatchObject({ phase: "awake" });
    });
  },
);

test("a cluster of 65 hosts finds its gap without a request", async () => {
  await play({ hosts: 65, networks: 1 }, async ({ service, lack, minutes }) => {
    lack("h3", 100);
    await minutes(4);
    const cells = (await service.fabric.current(never)).matrix?.networks[0]?.cells ?? [];
    expect(cells.filter(({ state }) => state !== "ok")).toMatchObject([{ host: h3, state: "missing" }]);
  });
});
