/** Tests the VLANs that a guest tags itself again after its migration, and full-sized frames that were lost before. */
import type { MoveFacts } from "@trunkline/migration";
import type { World } from "@trunkline/ports";
import { hasArrived, isLost, testBothWays } from "../../facts/network/frame-test.ts";
import type { NicAddresses } from "./guest-addresses.ts";
import type { LostFrames } from "./reach.ts";

export async function lostFrames(
  world: World,
  { guestTraffic }: Pick<MoveFacts, "guestTraffic">,
  nics: readonly NicAddresses[],
  signal: AbortSignal,
): Promise<readonly LostFrames[]> {
  const lost: LostFrames[] = [];
  for (const { ends, tags } of nics.filter((nic) => nic.tags.length > 0)) {
    const [{ nic }] = ends;
    const before = guestTraffic?.find(({ mac }) => mac === nic.mac)?.vlans;
    const results = await testBothWays(
      world,
      ends,
      tags.map((tag) => ({ tag })),
      signal,
    );
    for (const [at, vlan] of tags.entries()) {
      const found = before?.known === true ? before.value.find((one) => one.vlan === vlan) : undefined;
      const workedBefore = hasArrived(found?.arrives) || found?.worksOnSource === true;
      const staysLost = isLost(found?.arrives) && !hasArrived(results[at]);
      if (isLost(results[at]) || staysLost) lost.push({ nic: nic.mac, vlan, workedBefore });
      // Test frames do not pass the VM's port.
      else if (found?.droppedAt === "port") lost.push({ nic: nic.mac, vlan, workedBefore: false });
    }
  }
  for (const { ends } of nics) {
    const [{ nic }] = ends;
    const before = guestTraffic?.find(({ mac }) => mac === nic.mac)?.fullSize;
    if (before === undefined || !isLost(before.arrives)) continue;
    const { bytes, worksOnSource } = before;
    const [result] = await testBothWays(world, ends, [{ tag: 0, bytes }], signal);
    const workedBefore = worksOnSource === true && nic.mtu !== undefined;
    if (!hasArrived(result)) lost.push({ nic: nic.mac, bytes, workedBefore });
  }
  return lost;
}
