import { expect, it } from "vitest";
import { known } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import type { HostSpec } from "@trunkline/simulator";
import { never, phasesOf } from "./failover.fixture.ts";
import type { Played } from "./failover.fixture.ts";

const h1 = hostName("h1");

interface Pings {
  /** Pings that get no answer, as "h2 10.20.0.1". */
  readonly lost: Set<string>;
  count: number;
  before?: (to: string) => void;
}

const newPings = (): Pings => ({ lost: new Set(), count: 0 });
const oldAddress = ["h2 10.20.0.1", "h3 10.20.0.1"];

const withPings =
  (pings: Pings) =>
  (world: World): World => ({
    ...world,
    packets: (from: HostName) => {
      const packets = world.packets(from);
      return (
        packets && {
          ...packets,
          isAlive: async (route, signal) => {
            pings.count += 1;
            pings.before?.(route.to);
            return pings.lost.has(`${from} ${route.to}`) ? known(false) : await packets.isAlive(route, signal);
          },
        }
      );
    },
  });

/** h1 keeps its power and its VM, but no network reaches it. */
function isolate({ cluster }: Pick<Played, "cluster">): void {
  cluster.supply(h1).excuse = "isolated";
  cluster.host(h1).onResetRequest = () => () => cluster.turnOff(h1);
  cluster.cutManagement(h1, true);
  cluster.setLink(h1, "s1", false);
}

const isRestarted = ({ cluster }: Played): boolean => cluster.runningOn("web1").some((host) => host !== h1);

const fences: [string, Partial<HostSpec>][] = [
  ["a power control", {}],
  ["a lease", { power: [], lease: {} }],
];

it.each(fences)("with %s, blind witnesses spoil the verdict, and a healthy host keeps running", async (_, spec) => {
  const pings = newPings();
  await phasesOf(
    async ({ cluster, clock, service }) => {
      expect(service.failover.status().verdict?.state).toBe("good");
      for (const route of oldAddress) pings.lost.add(route);
      await clock.sleep(15_000, never);
      expect(service.failover.status().verdict).toMatchObject({
        state: "bad",
        summary: expect.stringMatching(/h2 and h3 got no answer from 10\.20\.0\.1 .* host set h1 --migration-address/),
      });
      cluster.host(h1).onResetRequest = () => () => cluster.turnOff(h1);
      cluster.cutManagement(h1, true);
      await clock.sleep(600_000, never);
      expect(cluster.runningOn("web1")).toEqual([h1]);
      expect(service.failover.status().hosts).toMatchObject([{ why: expect.stringContaining("10.20.0.1") }]);
    },
    { worldOf: withPings(pings), hostOf: () => spec },
  );
});

it.each(fences)("with %s, a host that is proven off fails over although its witnesses are blind", async (_, spec) => {
  await phasesOf(
    async (played) => {
      played.cluster.turnOff(h1);
      await played.clock.sleep(300_000, never);
      expect(isRestarted(played)).toBe(true);
    },
    { worldOf: withPings({ lost: new Set(oldAddress), count: 0 }), hostOf: () => spec },
  );
});

it("one blind witness is named, the other one is enough, and the verdict recovers", async () => {
  const pings = newPings();
  await phasesOf(
    async (played) => {
      const verdictAfter = async (ms: number) => {
        await played.clock.sleep(ms, never);
        return played.service.failover.status().verdict;
      };
      pings.lost.add("h3 10.20.0.1");
      expect(await verdictAfter(25_000)).toMatchObject({
        state: "bad",
        summary: expect.stringContaining(": h3 got no answer from 10.20.0.1"),
      });
      pings.lost.clear();
      expect(await verdictAfter(25_000)).toMatchObject({ state: "good" });
      pings.lost.add("h2 10.20.0.1");
      await verdictAfter(25_000);
      isolate(played);
      await verdictAfter(300_000);
      expect(isRestarted(played)).toBe(true);
    },
    { worldOf: withPings(pings) },
  );
});

it.each<[string, readonly string[], string, boolean]>([
  ["seeing witnesses", [], "10.20.0.1", true],
  ["blind witnesses", oldAddress, "10.20.0.1", false],
  ["an untested address in the inventory", [], "10.20.0.99", false],
])("a controller that starts during a failure knows of %s", async (_, lost, address, isFenced) => {
  await phasesOf(
    async (played) => {
      const { world, clock } = played;
      await played.restartController(() => {
        isolate(played);
        const hosts = world.inventory.hosts.map((host) =>
          host.name === h1 ? { ...host, migration: { ...host.migration, address } } : host,
        );
        Object.assign(world, { inventory: { ...world.inventory, hosts } });
      });
      await clock.sleep(300_000, never);
      expect(isRestarted(played)).toBe(isFenced);
    },
    { worldOf: withPings({ lost: new Set(lost), count: 0 }) },
  );
});

it("a test during which the host fails keeps its witnesses", async () => {
  const pings = newPings();
  await phasesOf(
    async (played) => {
      pings.before = (to) => {
        if (to !== "10.20.0.1") return;
        delete pings.before;
        isolate(played);
      };
      await played.clock.sleep(300_000, never);
      expect(isRestarted(played)).toBe(true);
    },
    { worldOf: withPings(pings) },
  );
});

it("results from before a time of manual failover do not count", async () => {
  await phasesOf(async (played) => {
    played.configure({ automation: "manual" });
    await played.clock.sleep(60_000, never);
    isolate(played);
    played.configure({ automation: "automatic" });
    await played.clock.sleep(300_000, never);
    expect(isRestarted(played)).toBe(false);
  });
});

it("an empty host that could not be fenced spoils the verdict, unless it is in maintenance", async () => {
  await phasesOf(
    async ({ clock, service }) => {
      expect(service.failover.status().verdict).toMatchObject({
        state: "bad",
        summary: expect.stringContaining("h3 would not be fenced"),
      });
      await service.hosts.enterMaintenance(hostName("h3"), "ann");
      await clock.sleep(60_000, never);
      expect(service.failover.status().verdict?.state).toBe("good");
    },
    { worldOf: withPings({ lost: new Set(["h1 10.20.0.3", "h2 10.20.0.3"]), count: 0 }) },
  );
});

it("an empty, healthy host costs one ping in 10 s", async () => {
  const pings = newPings();
  await phasesOf(
    async ({ clock }) => {
      pings.count = 0;
      await clock.sleep(100_000, never);
      expect(pings.count).toBeLessThanOrEqual(3 * 10);
    },
    { worldOf: withPings(pings), vms: [] },
  );
});
