/** Reads ports and MAC tables of the switches, and LLDP neighbours of the hosts on request. */
import type { Observation } from "@trunkline/fabric";
import { messageOf } from "@trunkline/model";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { macObservations, portObservations } from "./fabric-observations.ts";
import { readFabric } from "./read-fabric.ts";
import type { FabricObservations } from "../plane/control-plane.ts";

/**
 * @param listenMs time to wait for LLDP packets, which are sent every 30 s by default (IEEE 802.1AB, 9.2.5.6). 0
 * disables LLDP.
 */
export async function observeFabric(
  world: InformedWorld,
  listenMs: number,
  signal: AbortSignal,
): Promise<FabricObservations> {
  const atMs = Date.parse(world.clock.timestamp());
  const { devices, silent } = await readFabric(world, signal);
  const unheard = new Map(silent);
  const hosts = new Set<string>(world.inventory.hosts.map((host) => host.name));
  const readable = world.virtualSwitches().filter(({ name, canReadMacTable }) => canReadMacTable && !silent.has(name));
  const tables = readable.map(async (device) => {
    try {
      return macObservations(device.name, await device.macTable(signal), atMs);
    } catch (error) {
      unheard.set(device.name, messageOf(error));
      return [];
    }
  });
  const received = (listenMs === 0 ? [] : world.inventory.hosts).map(
    async ({ name }): Promise<readonly Observation[]> => {
      const uplinks = world.inventory.links.flatMap(({ a, b }) => [a, b]).filter(({ device }) => device === name);
      try {
        return await world.neighbours(
          name,
          uplinks.map(({ port }) => port),
          listenMs,
          signal,
        );
      } catch (error) {
        unheard.set(name, messageOf(error));
        return [];
      }
    },
  );
  const seen = await Promise.all([...tables, ...received]);
  return { observations: [...portObservations(devices, { atMs, hosts }), ...seen.flat()], silent: unheard };
}
