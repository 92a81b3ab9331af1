import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { shellLeases } from "../../../adapters/src/host/leases/shell-leases.ts";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";
import { phasesOf } from "./failover.fixture.ts";

const never = new AbortController().signal;
const names = ["h1", "h2", "h3"];

it("a login that hangs on a host without power delays neither its proof nor the release of other leases", async () => {
  const clock = new VirtualClock();
  const hosts = plainHosts(names).map((host) => ({ ...host, lease: {} }));
  const cluster = new SimulatedCluster({ hosts, ...oneSwitch(names, 1e9), vms: [], seed: 1, clock });
  const { world: plain } = cluster.connect("controller");
  const hanging = shellLeases({
    run: async (_, { signal }) => {
      await clock.sleep(600_000, signal);
      throw new Error("no login");
    },
  });
  const leases: World["leases"] = (host) => (cluster.host(host).power === "on" ? plain.leases(host) : hanging);
  const world = Object.create(plain, { leases: { value: leases } }) as World;
  const store = await openStore({ path: ":memory:", clock });
  const failover = { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] } as const;
  const options = { world, store, failover, observeIntervalMs: 5_000, maxMoves: 2, log: silentLog };
  const service = new Service({ ...options, as: "service" });
  await clock.run(
    (async () => {
      await service.start();
      await clock.sleep(10_000, never);
      cluster.turnOff("h1");
      await clock.sleep(60_000, never);
      expect(service.failover.status().hosts).toMatchObject([
        { host: hostName("h1"), why: expect.stringContaining("ends in") as string },
      ]);
      for (const name of ["h2", "h3"]) cluster.cutLeases(name, true);
      await clock.sleep(150_000, never);
      await service.stop(AbortSignal.abort());
    })(),
  );
  expect(["h2", "h3"].map((name) => cluster.host(name).power)).toEqual(["on", "on"]);
  await store.close();
});

it("a storage outage resets no host with an unknown watchdog, and its lease is used again afterwards", async () => {
  const clock = new VirtualClock();
  const hosts = plainHosts(names).map((host) => ({ ...host, lease: { slowWatchdog: "wdat_wdt" } as const }));
  const cluster = new SimulatedCluster({ hosts, ...oneSwitch(names, 1e9), vms: [], seed: 1, clock });
  const { world } = cluster.connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const failover = { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] } as const;
  const options = { world, store, failover, observeIntervalMs: 5_000, maxMoves: 2, log: silentLog };
  const service = new Service({ ...options, as: "service" });
  const boots = (): readonly string[] =>
    names.map((name) => `${cluster.host(name).power} ${cluster.host(name).bootId}`);
  const problems = () => service.failover.status().protection?.map(({ leaseProblem }) => leaseProblem);
  const all = (text: string) => names.map(() => expect.stringContaining(text) as string);
  const before = boots();
  await clock.run(
    (async () => {
      await service.start();
      await clock.sleep(10_000, never);
      for (const name of names) cluster.cutLeases(name, true);
      await clock.sleep(240_000, never);
      expect(boots()).toEqual(before);
      expect(problems()).toEqual(all("its lease is released"));
      for (const name of names) cluster.cutLeases(name, false);
      await clock.sleep(240_000, never);
      expect(problems()).toEqual(all("not known when its watchdog wdat_wdt"));
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
});

it("a change of a lease does not get the result of a dry run that is under way", async () => {
  const h1 = hostName("h1");
  const undone: boolean[] = [];
  const worldOf = (plain: World, clock: VirtualClock): World => {
    const undo = async (dryRun: boolean): Promise<readonly never[]> => {
      await clock.sleep(1_000, never);
      undone.push(dryRun);
      return [];
    };
    return Object.create(plain, { leaseInstaller: { value: () => ({ ...plain.leaseInstaller(h1), undo }) } }) as World;
  };
  await phasesOf(
    async ({ service: { failover } }) => {
      const change = async (dryRun: boolean) =>
        await failover.changeLease(h1, { action: "undo", dryRun }, "ann", never);
      await Promise.all([change(true), change(false)]);
      expect(undone).toEqual([true, false]);
    },
    { worldOf },
  );
});

it.each([true, false])("a slow change reports its own end to dry runs that poll; it fails: %s", async (fails) => {
  const h1 = hostName("h1");
  const worldOf = (plain: World, clock: VirtualClock): World => {
    const undo = async (dryRun: boolean) => {
      if (dryRun) return [];
      await clock.sleep(40_000, never);
      if (fails) throw new Error("sanlock did not give the lease back");
      return [{ file: "/etc/restored", before: "", after: null }];
    };
    return Object.create(plain, { leaseInstaller: { value: () => ({ ...plain.leaseInstaller(h1), undo }) } }) as World;
  };
  await phasesOf(
    async ({ service: { failover } }) => {
      const undo = async (dryRun: boolean, actor = "admin") =>
        await failover.changeLease(h1, { action: "undo", dryRun }, actor, never);
      expect([(await undo(false)).state, (await undo(true)).state]).toEqual(["working", "working"]);
      expect(await undo(true, "other")).toMatchObject({ state: "none", changes: [] });
      await expect(failover.changeLease(h1, { action: "prepare", dryRun: false }, "admin", never)).rejects.toThrow(
        "Remove lease",
      );
      const end = await undo(true).then(
        ({ changes, isDryRun }) => (isDryRun === true ? "a plan" : changes[0]?.file),
        String,
      );
      expect(end).toContain(fails ? "did not give the lease back" : "/etc/restored");
      expect(await undo(true)).toMatchObject({ changes: [], isDryRun: true });
    },
    { worldOf },
  );
});
