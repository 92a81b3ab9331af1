import type { HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import { activeCablesOf } from "./vlan-proof-place.ts";
import type { UplinkVlan } from "./vlan-proof-place.ts";

/**
 * Time to listen for LLDP. It is long enough only for data that lldpd has stored, because switches send LLDP frames
 * every 30 s.
 */
const listenMs = 1_000;

/** Names the switch ports of the uplinks' active cables. VLANs of a bond that uses several cables are set on the LAG. */
export async function switchPortOf(
  world: Pick<World, "neighbours">,
  host: HostName,
  uplinks: readonly UplinkVlan[],
  signal: AbortSignal,
): Promise<string | undefined> {
  const groups = uplinks.map((uplink) => (uplink.cables.length === 0 ? [uplink.port] : activeCablesOf(uplink)));
  const cables = [...new Set(groups.flat())].toSorted();
  const received = await tryRead(world.neighbours(host, cables, listenMs, signal));
  if (!received.known) return undefined;
  const ports = received.value.flatMap((seen) =>
    seen.kind === "neighbor" && cables.includes(seen.where.port)
      ? [`port ${seen.ports[0] ?? "of unknown name"} of switch ${seen.names[0] ?? seen.mac ?? "without a name"}`]
      : [],
  );
  if (ports.length === 0) return undefined;
  const names = [...new Set(ports)].join(" and ");
  return groups.some((group) => group.length > 1) ? `the LAG that contains ${names}` : names;
}
