/**
 * Finds the path of migration traffic between the migration interfaces of two hosts. The path is bridged if both
 * interfaces are in one segment. Otherwise the gateway of the source's segment routes it.
 */
import { parseInterfaceAddress } from "../address/ip.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { at } from "./compose.ts";
import { direction } from "./direction.ts";
import { endpointDestination } from "./destination.ts";
import type { FlowEnd } from "./flow-ends.ts";
import { senderKeyOf } from "./flow-ends.ts";
import type { Path } from "../traffic-path.ts";

export function memoryPath(index: FabricIndex, sourceHost: string, targetHost: string): Path {
  if (sourceHost === targetHost) return { kind: "unknown", why: `source and target are both ${sourceHost}` };
  const [source, target] = [migrationEndOf(index, sourceHost), migrationEndOf(index, targetHost)];
  if (source === undefined)
    return { kind: "unknown", why: `${sourceHost} has no known interface in the migration network` };
  if (target === undefined)
    return { kind: "unknown", why: `${targetHost} has no known interface in the migration network` };
  return direction(index, source, target, [], new Map());
}

function migrationEndOf(index: FabricIndex, host: string): FlowEnd | undefined {
  const migrationInterface = index.device(host)?.migration;
  if (migrationInterface === undefined) return undefined;
  const { segment, address } = migrationInterface;
  const nic = { segment, addresses: [address] };
  return {
    name: host,
    device: host,
    isOutside: false,
    segment,
    address,
    nic,
    standing: at({ device: host, role: "endpoint", name: host }),
    senderKey: senderKeyOf(host, segment, nic, parseInterfaceAddress(address)?.version),
    destination: endpointDestination(index, {
      device: host,
      segment,
      home: segment,
      address,
      routed: { site: index.siteOf(host), segment },
    }),
  };
}
