/** Simulated hosts with a network for VMs and another one for migrations. */
import { expect, test } from "vitest";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const names = ["h1", "h2", "h3"];
const h1 = hostName("h1");
const never = new AbortController().signal;
const [vmVlan, migrationVlan] = [10, 20];
const access = (tag: number) => ({ kind: "access", tag }) as const;

const switches = (): Pick<ClusterSpec, "switches" | "links"> => {
  const all = [
    { name: "vms", port: "up0", vlan: vmVlan },
    { name: "migrations", port: "up1", vlan: migrationVlan },
  ];
  return {
    switches: all.map(({ name, vlan }) => ({
      name,
      ports: names.map((host) => ({ name: `to-${host}`, vlans: access(vlan) })),
    })),
    links: all.flatMap(({ name, port }) =>
      names.map((device) => ({ a: { device, port }, b: { device: name, port: `to-${device}` }, rateBps: 1e9 })),
    ),
  };
};

test("VMs leave a host whose VM network has no link, and the host accepts VMs again after its repair", async () => {
  const clock = new VirtualClock();
  const vm = { memoryMiB: 1_024, dirtyRateBps: 50e6, workingSetMiB: 16, persistent: true };
  const cluster = new SimulatedCluster({
    hosts: plainHosts(names).map((host) => ({
      ...host,
      bridges: [
        { name: "br0", uplinks: [{ name: "up0", vlans: access(vmVlan) }] },
        { name: "br1", uplinks: [{ name: "up1", vlans: access(migrationVlan) }] },
      ],
    })),
    ...switches(),
    vms: ["vm1", "vm2"].map((name) => ({ ...vm, name, host: "h1", nics: [{ bridge: "br0", vlans: [vmVlan] }] })),
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({ world, store, observeIntervalMs: 2_000, maxMoves: 4, log: silentLog, as: "service" });
  const holds = () => service.cluster.snapshot().hosts.find(({ name }) => name === h1)?.holds ?? [];
  const placesOf = () => ["vm1", "vm2"].flatMap((name) => cluster.runningOn(name));

  await clock.run(
    (async () => {
      await service.start();
      await clock.sleep(60_000, never);
      expect(holds()).toEqual([]);
      expect(placesOf()).toEqual(["h1", "h1"]);

      cluster.setLink("h1", "vms", false);
      await clock.sleep(120_000, never);
      expect(holds()).toMatchObject([{ by: "network", why: expect.stringContaining("br0 has no link") }]);
      expect(placesOf()).toHaveLength(2);
      expect(placesOf()).not.toContain("h1");
      expect(service.hosts.cutOff()).toMatchObject([{ host: h1, bridges: ["br0"], whyKept: null }]);

      cluster.setLink("h1", "vms", true);
      await clock.sleep(240_000, never);
      expect(holds()).toHaveLength(1);
      await clock.sleep(90_000, never);
      expect(holds()).toEqual([]);
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
});
