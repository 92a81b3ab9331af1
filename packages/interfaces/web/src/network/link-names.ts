import { linkId } from "@trunkline/fabric";
import type { Link } from "@trunkline/fabric";
import { unreadSwitches } from "@trunkline/model";

/** Hides the internal name of the switches that have not been added. */
export const deviceName = (name: string): string => (name === unreadSwitches ? "switches" : name);

/** Names links by their devices, for example "rack-a ↔ router-north". Parallel links also get the name of their port. */
export function linkNames(links: readonly Link[]): ReadonlyMap<string, string> {
  const nameOf = ({ a, b }: Link): string => `${deviceName(a.device)} ↔ ${deviceName(b.device)}`;
  const counts = new Map<string, number>();
  for (const link of links) counts.set(nameOf(link), (counts.get(nameOf(link)) ?? 0) + 1);
  return new Map(
    links.map((link) => [
      linkId(link),
      counts.get(nameOf(link)) === 1 ? nameOf(link) : `${nameOf(link)} (${link.a.port})`,
    ]),
  );
}
