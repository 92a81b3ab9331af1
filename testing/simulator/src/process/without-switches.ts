import type { World } from "@trunkline/ports";

/** Shows a cluster as a user sees it who has added only the hosts. */
export const withoutSwitches = (world: World): World => ({
  ...world,
  inventory: { ...world.inventory, links: [], switches: [] },
  virtualSwitches: () =>
    world.virtualSwitches().filter(({ name }) => world.inventory.hosts.some((host) => host.name === name)),
});
