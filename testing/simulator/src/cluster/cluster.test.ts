import { describe, expect, it } from "vitest";
import { h1, h2, moveAll, never, open, stageOf, twoHosts } from "./cluster.fixture.ts";

describe("a migration in a simulated cluster", () => {
  it("has a reproducible timeline", async () => {
    const { clock, cluster } = stageOf();
    const { world } = cluster.connect("c1");
    const events: string[] = [];
    const work = async (): Promise<void> => {
      for (const host of [h1, h2])
        await world.hypervisor(host).watch((event) => {
          events.push(`${clock.nowMs().toFixed(1)} ${host} ${event.kind}`);
        }, never);
      const transfer = await open(world, cluster);
      await moveAll(transfer);
      events.push(`${clock.nowMs().toFixed(1)} confirmed`);
    };
    await clock.run(work());
    expect(events).toMatchInlineSnapshot(`
      [
        "378.4 h2 started",
        "380.0 h1 round",
        "4675.1 h1 round",
        "5104.8 h1 suspended",
        "5203.3 h2 changed",
        "5203.5 h2 resumed",
        "5319.2 confirmed",
      ]
    `);
    expect(cluster.historyOf("vm1")).toMatchInlineSnapshot(`
      [
        "0.000 booted on h1",
        "0.000 runs on h1",
        "377.898 incoming on h2",
        "5104.199 pauses on h1",
        "5187.148 memory complete on h2",
        "5202.960 runs on h2",
        "5318.845 moved away on h1",
      ]
    `);
    expect(cluster.copiesOf("vm1")).toEqual(["h2 running/migrated"]);
    expect(cluster.violations()).toEqual([]);
    expect(await clock.run(world.hypervisor(h2).lastTransfer(cluster.vm("vm1").id, never))).toMatchInlineSnapshot(`
      {
        "bytesSent": 595926712,
        "downtimeMs": 99,
        "rounds": 3,
        "totalMs": 4823,
      }
    `);
    expect(cluster.peaks()).toEqual({ h1: { in: 0, out: 1 }, h2: { in: 1, out: 0 } });
  });
});

describe("traffic of VMs", () => {
  it("is counted on the links between their host and their clients, and moves with the VMs", async () => {
    const { clock, cluster } = stageOf(twoHosts({ trafficBps: 80e6 }));
    const { world } = cluster.connect("c1");
    const [first] = world.virtualSwitches();
    const sentBytes = async (): Promise<number> => (await first?.counters(never))?.[0]?.sentBytes ?? Number.NaN;
    const inOneSecond = async (): Promise<number> => {
      const before = await sentBytes();
      await world.clock.sleep(1_000, never);
      return (await sentBytes()) - before;
    };
    // 80 Mbit/s for one second, and for the time of the query.
    expect((await clock.run(inOneSecond())) / 10e6).toBeCloseTo(1, 1);
    cluster.stopVm("vm1");
    cluster.startVm("vm1", "h2");
    expect(await clock.run(inOneSecond())).toBe(0);
  });
});

it("detects a VM that starts from its old disk", async () => {
  const { cluster, clock } = stageOf();
  cluster.host("h2").define(cluster.vm("vm1"));
  cluster.copyDisk("vm1", "/srv/san/vm1-new.qcow2");
  await clock.run(clock.sleep(1, never));
  cluster.stopVm("vm1");
  cluster.startVm("vm1", "h1");
  expect(cluster.violations()).toEqual([]);
  cluster.stopVm("vm1");
  cluster.startVm("vm1", "h2");
  expect(cluster.violations()).toMatchObject([
    { law: "stale-disk", message: "vm1 uses /srv/san/vm1.qcow2 on h2, which misses the guest's last writes" },
  ]);
});
