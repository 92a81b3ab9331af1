import { expect, test } from "vitest";
import { TrunklineError, hostName, messageOf } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { never, phasesOf, web1 } from "../failover/failover.fixture.ts";

const h1 = hostName("h1");

function withUnknownCpus(world: World): World {
  for (const { name } of world.inventory.hosts)
    world.hypervisor(name).compareCpu = async () => {
      throw new TrunklineError("host.failed", "the comparison is not supported");
    };
  return world;
}

test.each([
  ["known", undefined, 1],
  ["unknown", withUnknownCpus, 0],
])(
  "with %s CPUs, maintenance migrates a VM, and load balancing and standby take no risk",
  async (_, worldOf, optional) => {
    await phasesOf(
      async ({ service, clock, cluster }) => {
        expect((await service.hosts.previewEvacuation(h1, never)).waves.flat()).toHaveLength(1);
        await service.rules.add({ name: "away", kind: "off", level: "should", vms: ["web1"], hosts: [h1] }, "ann");
        expect((await service.balance.plan({ threshold: 3, maxMoves: 10 }, never)).moves).toHaveLength(optional);
        const standby = await service.hosts.changePower(h1, "standby", "ann").then(() => "begins", messageOf);
        expect(standby).toMatch(optional === 0 ? /must stay on: web1 cannot leave.*do not take this risk/ : /^begins$/);
        await clock.sleep(120_000, never);
        expect(cluster.runningOn("web1").filter((host) => host !== h1)).toHaveLength(optional);
      },
      { worldOf },
    );
  },
);

test.each([
  ["little", 8e7, false],
  ["nearly as fast as the link sends", 9e8, true],
])(
  "load balancing measures for long only if the verdict needs it: a guest writes %s",
  async (_, dirtyRateBps, isLong) => {
    await phasesOf(
      async ({ service, clock }) => {
        await service.rules.add({ name: "away", kind: "off", level: "should", vms: ["web1"], hosts: [h1] }, "ann");
        const beganMs = clock.nowMs();
        expect((await service.balance.plan({ threshold: 3, maxMoves: 10 }, never)).moves).toHaveLength(1);
        expect(clock.nowMs() - beganMs > 8_000).toBe(isLong);
      },
      { vms: [{ ...web1, memoryMiB: 4_096, workingSetMiB: 1_024, cpuDemand: 0.8, dirtyRateBps }] },
    );
  },
);
