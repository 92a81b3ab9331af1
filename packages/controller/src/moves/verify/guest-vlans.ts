/** Tests the VLANs that a guest tags itself again after its migration. */
import type { MoveFacts } from "@trunkline/migration";
import type { World } from "@trunkline/ports";
import { hasArrived, isLost, testBothWays } from "../../facts/frame-test.ts";
import type { NicAddresses } from "./guest-addresses.ts";
import type { LostVlan } from "./reach.ts";

export async function lostVlans(
  world: World,
  { guestTraffic }: Pick<MoveFacts, "guestTraffic">,
  nics: readonly NicAddresses[],
  signal: AbortSignal,
): Promise<readonly LostVlan[]> {
  const lost: LostVlan[] = [];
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
      if (isLost(results[at])) lost.push({ nic: nic.mac, vlan, workedBefore });
      // Test frames do not pass the VM's port.
      else if (found?.droppedAt === "port") lost.push({ nic: nic.mac, vlan, workedBefore: false });
    }
  }
  return lost;
}
