import { expect, test } from "vitest";
import { hostName } from "@trunkline/model";
import type { Hypervisor, World } from "@trunkline/ports";
import { never, phasesOf } from "../failover/failover.fixture.ts";

/** libvirt counts the cache of ZFS as used memory. The shell of the simulated host reports the real figure. */
function addCache(hypervisor: Hypervisor): void {
  const survey = hypervisor.survey.bind(hypervisor);
  hypervisor.survey = async (...words) => ({ ...(await survey(...words)), memoryFreeMiB: 100 });
}

test.each([
  [true, 1],
  [false, 0],
])("caches count as free memory if the hosts can be asked: %s", async (hasShell, placed) => {
  const worldOf = (world: World): World => {
    for (const { name } of world.inventory.hosts) addCache(world.hypervisor(name));
    return hasShell ? world : Object.assign(world, { system: () => undefined });
  };
  await phasesOf(
    async ({ service }) => {
      expect((await service.failover.plan(hostName("h1"), never)).restarts).toHaveLength(placed);
      expect((await service.hosts.previewEvacuation(hostName("h1"), never)).waves.flat()).toHaveLength(placed);
    },
    { worldOf },
  );
});
