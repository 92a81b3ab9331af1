/**
 * Keeps the last VLANs that were read from each switch and host. They stand in as assumptions while a device cannot be
 * read, so that a proven gap holds until a newer reading disproves it.
 */
import type { FabricDevice, FabricPort } from "@trunkline/fabric";
import type { Known } from "@trunkline/migration";
import type { HostLink, World } from "@trunkline/ports";

interface LastReadings {
  readonly switches: Map<string, readonly FabricPort[]>;
  readonly hosts: Map<string, readonly HostLink[]>;
}

const readings = new WeakMap<World, LastReadings>();

function readingsOf(world: World): LastReadings {
  const last = readings.get(world) ?? { switches: new Map(), hosts: new Map() };
  readings.set(world, last);
  return last;
}

/** Records the ports that were read. Returns the earlier reading of those whose VLANs are unknown now. */
export function recordPorts(world: World, { name, ports }: FabricDevice): readonly FabricPort[] {
  const { switches } = readingsOf(world);
  const read = ports.filter(({ vlans }) => vlans.kind !== "unknown");
  const unread = new Set(ports.flatMap((port) => (port.vlans.kind === "unknown" ? [port.name] : [])));
  const earlier = (switches.get(name) ?? []).filter((port) => read.length === 0 || unread.has(port.name));
  switches.set(name, [...read, ...earlier]);
  return earlier;
}

/** Records the network devices of a host. If an earlier reading has facts that this one lacks, returns both merged. */
export function recordLinks(
  world: World,
  host: string,
  links: Known<readonly HostLink[]>,
): readonly HostLink[] | undefined {
  const { hosts } = readingsOf(world);
  if (!links.known) return hosts.get(host);
  const earlier = new Map(hosts.get(host)?.map(({ name, portVlans }) => [name, portVlans]));
  const merged = links.value.map((link) => {
    const portVlans = link.portVlans?.kind === "unknown" ? earlier.get(link.name) : undefined;
    return portVlans === undefined || portVlans.kind === "unknown" ? link : { ...link, portVlans };
  });
  hosts.set(host, merged);
  return merged.some((link, at) => link !== links.value[at]) ? merged : undefined;
}
