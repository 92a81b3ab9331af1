/** Finds the VM with an IP address in the neighbour tables (ARP, NDP) of this machine, hosts and switches. Works for guests without an agent or DHCP lease. */
import type { Snapshot, VmObservation } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { controllerLimits } from "../../limits.ts";

const limits = {
  neighbourPingMs: 1_000,
} as const;

export type NeighbourTables = Pick<World, "vantagePoints" | "physicalSwitches">;

export async function guestByAddress(
  world: NeighbourTables,
  { vms }: Snapshot,
  address: string,
  signal: AbortSignal,
): Promise<VmObservation | undefined> {
  const byMac = new Map(
    vms.filter(({ power }) => power === "running").flatMap((vm) => vm.macs.map((mac) => [mac.toLowerCase(), vm])),
  );
  if (byMac.size === 0) return undefined;
  const points = world.vantagePoints().slice(0, controllerLimits.vantagePoints);
  const lookUp = async (): Promise<VmObservation | undefined> => {
    const ofPoints = points.map(async (point) => {
      const neighbours = await point.neighbours([...byMac.keys()], signal);
      return neighbours.find((neighbour) => neighbour.address === address)?.mac;
    });
    const ofSwitches = (world.physicalSwitches?.() ?? []).map(async (device) => await device.macOf?.(address, signal));
    const answers = await Promise.all(
      [...ofPoints, ...ofSwitches].map(async (one) => await one.catch(() => undefined)),
    );
    return answers.flatMap((mac) => byMac.get(mac?.toLowerCase() ?? "") ?? [])[0];
  };
  const known = await lookUp();
  if (known !== undefined || signal.aborted) return known;
  // Tables contain only recent neighbours. A ping adds the address even if it is not answered.
  await Promise.all(
    points.map(async (point) => {
      const watch = point.ask(address, "");
      await watch.nextAnswer(limits.neighbourPingMs);
      await watch.stop();
    }),
  );
  return signal.aborted ? undefined : await lookUp();
}
