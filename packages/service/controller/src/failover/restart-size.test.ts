/** Plan, capacity and restart count the memory of the stored definition. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { never, phasesOf, web1 } from "./failover.fixture.ts";

const h1 = hostName("h1");
const vms = [web1, ...["h2", "h3"].map((host) => ({ ...web1, name: `on-${host}`, host, memoryMiB: 4_096 }))];

/** As after `virsh setmaxmem web1 --config`. */
const withStoredSize =
  (memoryMiB: number) =>
  (world: World): World =>
    Object.create(world, {
      hypervisor: {
        value: (host: typeof h1) => {
          const real = world.hypervisor(host);
          const storedDefinition: typeof real.storedDefinition = async (vm, signal) => {
            const stored = await real.storedDefinition(vm, signal);
            const isChanged = stored?.description.name === "web1";
            return isChanged ? { ...stored, description: { ...stored.description, memoryMiB } } : stored;
          };
          return new Proxy(real, {
            get: (target, key) => {
              const value: unknown = key === "storedDefinition" ? storedDefinition : Reflect.get(target, key);
              return typeof value === "function" ? (value.bind(target) as unknown) : value;
            },
          });
        },
      },
    }) as World;

it.each([
  [6_144, false],
  [2_048, true],
])("a VM that runs with 1 GiB and would start with %i MiB restarts: %s", async (memoryMiB, restarts) => {
  await phasesOf(
    async ({ cluster, clock, service }) => {
      const plan = await service.failover.plan(h1, never);
      expect(restarts ? plan.restarts : plan.lost).toMatchObject([{ name: "web1", memoryMiB }]);
      const { unprotected = [], reserve } = await service.failover.checkedStatus();
      expect(unprotected.some(({ name }) => name === "web1")).toBe(!restarts);
      expect(reserve?.warning?.startsWith("if h1 fails") ?? false).toBe(!restarts);
      cluster.turnOff(h1);
      await clock.sleep(180_000, never);
      expect(cluster.runningOn("web1")).toHaveLength(restarts ? 1 : 0);
    },
    { vms, worldOf: withStoredSize(memoryMiB) },
  );
});
