/** The real service measures a simulated cluster in virtual time. The router is at sw1. */
import { checkFabric, emptyFabric, indexFabric, linkLoads, nicState, withTraffic } from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { demoCluster, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, it } from "vitest";
import { noSampling } from "../default-settings.ts";
import { linkHistory, Service } from "../index.ts";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";

const never = new AbortController().signal;
const trunk = (name: string) => ({ name, vlans: { kind: "trunk", trunks: "all" } }) as const;
const speed = (bps: number) => ({ rateBps: bps, capacityBps: bps });
const twoRacks: ClusterSpec = {
  hosts: [1, 2].map((at) => ({
    name: `h${at}`,
    memoryMiB: 16_384,
    cpuThreads: 16,
    migration: { address: `10.20.0.${at}`, vlan: 20 },
  })),
  switches: ["sw1", "sw2"].map((name) => ({ name, ports: [trunk("host"), trunk("isl")] })),
  links: [
    ...[1, 2].map((at) => ({
      a: { device: `h${at}`, port: "up0" },
      b: { device: `sw${at}`, port: "host" },
      ...speed(10e9),
    })),
    { a: { device: "sw1", port: "isl" }, b: { device: "sw2", port: "isl" }, ...speed(1e9) },
  ],
  vms: [
    { name: "web", host: "h2", memoryMiB: 1_024, peersBps: { db: 200e6 } },
    { name: "db", host: "h2", memoryMiB: 1_024, nics: [{ vlans: [30] }] },
  ],
};

async function stageOf(spec: ClusterSpec, measureTraffic: boolean) {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const cluster = new SimulatedCluster({ ...spec, seed: 1, clock });
  const network = { ...noSampling, measureTraffic };
  const minutes = async (count: number): Promise<void> => await clock.sleep(count * 60_000, never);
  const serve = async (play: (service: Service) => Promise<void>): Promise<void> => {
    const { world } = cluster.connect("controller");
    const service = new Service({
      world,
      store,
      network,
      as: "service",
      observeIntervalMs: 10_000,
      maxMoves: 16,
      log: silentLog,
    });
    const whole = async (): Promise<void> => {
      await service.start();
      try {
        await play(service);
      } finally {
        await service.stop(AbortSignal.abort());
      }
    };
    await clock.run(whole());
  };
  return { clock, store, cluster, network, minutes, serve, [Symbol.asyncDispose]: async () => await store.close() };
}

it("finds a trombone, recommends its removal, and measures the predicted effect", async () => {
  await using stage = await stageOf(twoRacks, true);
  await stage.serve(async (service) => {
    await stage.minutes(5);
    expect(await service.traffic.ofVm(stage.cluster.vm("web"))).toMatchObject({
      notMeasured: null,
      explainedRatio: expect.closeTo(1),
      peers: [{ name: "db", sentBps: 200e6, detour: expect.stringContaining("from sw2 to sw1") }],
    });
    expect(await service.slowdowns.of(stage.cluster.vm("web").id, never)).toContainEqual(
      expect.objectContaining({ cause: "detour", state: "bad" }),
    );
    const { fabric } = await service.fabric.readWithHosts(never);
    const rulesOf = (measured: typeof fabric.measured) =>
      checkFabric(indexFabric({ ...fabric, measured }))
        .map(({ rule }) => rule)
        .toSorted();
    expect(rulesOf(fabric.measured)).toEqual([...rulesOf(undefined), "trombone-egress"].toSorted());
    const relief = { target: "h1", effect: { between: ["sw1", "sw2"], predictedBps: -400e6 } };
    expect((await service.balance.plan({ threshold: 3, maxMoves: 10 }, never)).moves).toMatchObject([relief, relief]);

    const { request } = await service.moves.request(
      { ...defaultMoveOptions, vm: "web", target: hostName("h1") },
      "ann",
    );
    await stage.minutes(2);
    const { effect, loads = [] } = (await service.moves.find(request.id)).report?.network ?? {};
    expect(effect).toMatchObject({ ...relief.effect, measuredBps: expect.closeTo(-400e6, -6), otherMigrations: 0 });
    const { links } = linkLoads(indexFabric(fabric), { moves: [{ endpoint: "web", target: "h1" }] });
    expect(loads).toHaveLength(6);
    for (const { link, from, afterBps } of loads)
      expect(afterBps).toBeCloseTo(links.find((one) => one.link === link && one.from === from)?.afterBps ?? -1e9, -6);

    await stage.minutes(25);
    for (const span of ["hour", "day"] as const) {
      const { items, migrations } = await linkHistory({ ...stage, plane: service }, { port: "sw2/isl", span });
      expect(items.at(-1)?.forwardBps).toBeCloseTo(200e6, -6);
      expect(migrations).toMatchObject([{ vm: "web" }]);
    }
  });
});

it("keeps the sums over a restart, and deletes them when sampling is turned off", async () => {
  await using stage = await stageOf(twoRacks, true);
  await stage.serve(async () => await stage.minutes(5));
  await stage.serve(async (service) => {
    await stage.minutes(0.5);
    expect((await service.traffic.ofVm(stage.cluster.vm("web"))).peers).toMatchObject([{ steady: { sentBps: 200e6 } }]);
    stage.network.measureTraffic = false;
    await stage.minutes(2);
  });
  expect((await stage.store.intents.deviceReadings()).flatMap(({ traffic = [] }) => traffic)).toEqual([]);
});

it("reports a host without a shell as not measured", async () => {
  await using stage = await stageOf(
    { ...twoRacks, hosts: twoRacks.hosts.map((host) => ({ ...host, hasNoShell: true })) },
    true,
  );
  await stage.serve(async (service) => {
    await stage.minutes(2);
    expect(service.traffic.status().hosts).toMatchObject([
      { measuredVms: 0, explainedRatio: null, notMeasured: expect.any(String) },
    ]);
    const { network } = await service.moves.preview(
      { ...defaultMoveOptions, vm: "web", target: hostName("h1") },
      never,
    );
    expect(network?.effectUnknown).toBe("the route of the traffic of web is unknown");
    expect(network?.loads?.[0]).toMatchObject({ from: "sw2", to: "sw1", afterBps: null });
  });
});

it("prefers a described flow to the measured one, and applies sites and capacities", async () => {
  const flows = [{ name: "typed", from: "web", to: "db", rateBps: 5e6 }];
  await using stage = await stageOf({ ...twoRacks, fabric: { ...emptyFabric, flows } }, true);
  Object.assign(stage.network, { sites: ["sw1=north", "sw2=south"], capacities: ["sw2/isl=200M"] });
  await stage.serve(async (service) => {
    await stage.minutes(2);
    const index = indexFabric(withTraffic((await service.fabric.readWithHosts(never)).fabric));
    expect(index.fabric.flows).toEqual(flows);
    // VLAN 77 has no segment, and must not end at the border of a site.
    expect(nicState(index, { nic: {}, vlan: 77, peer: "h2" }, "h1").state).toBe("connected");
    const { checks } = await service.moves.preview({ ...defaultMoveOptions, vm: "web", target: hostName("h1") }, never);
    expect(checks.filter(({ rule, severity }) => severity === "block" || rule === "move-limits")).toEqual([]);
    expect(index.siteOf("h2")).toBe("south");
    expect(index.link("sw1/isl--sw2/isl")?.capacityBps).toBe(200e6);
  });
});

it("predicts the duration of a batch over one link between sites within 20 %", async () => {
  await using stage = await stageOf(demoCluster(1), false);
  await stage.serve(async (service) => {
    await stage.minutes(1);
    const north = service.cluster
      .snapshot()
      .vms.filter(({ host, name }) => ["ada", "grace"].includes(host) && /^(?:web|app|mail)/.test(name));
    const moves = north.map(({ name }, at) => ({
      vm: name,
      target: hostName(at % 2 === 0 ? "edsger" : "barbara"),
      after: [],
    }));
    const batch = await service.batches.request(
      { moves, onFailure: "continue", options: defaultMoveOptions },
      "ann",
      never,
    );
    await stage.minutes(3);
    const ends = (await service.moves.page({ limit: 100 })).map(({ changedAt }) => Date.parse(changedAt));
    expect(ends.length).toBeGreaterThan(5);
    const tookMs = Math.max(...ends) - Date.parse(batch.requestedAt);
    expect(Math.abs(batch.predictedMs / tookMs - 1)).toBeLessThan(0.2);
  });
});
