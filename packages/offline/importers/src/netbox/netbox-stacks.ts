/**
 * Members of a virtual chassis act as one switch with a backplane that carries all VLANs (Cisco StackWise and VSS,
 * Juniper Virtual Chassis, HPE IRF). NetBox has no cables for the backplane, so links between the members are added and
 * marked as assumed.
 */
import { bareAddress, carries, disjointSets } from "@trunkline/fabric";
import type { Device, Gateway, Link, NoteList, Port, Segment } from "@trunkline/fabric";

const everyVlan = { vlans: { kind: "trunk", trunks: "all" }, knowledge: "assumed" } as const;

export function withBackplanes(
  devices: readonly Device[],
  links: readonly Link[],
  chassisOf: (device: string) => string | undefined,
  notes: NoteList,
): { readonly devices: readonly Device[]; readonly links: readonly Link[] } {
  const isInside = ({ a, b }: Link): boolean => {
    const chassis = chassisOf(a.device);
    return a.device !== b.device && chassis !== undefined && chassis === chassisOf(b.device);
  };
  const inside = new Set(links.filter(isInside).flatMap(({ a, b }) => [endKey(a), endKey(b)]));
  const joined = disjointSets<string>();
  for (const link of links) if (isInside(link) && link.isUp !== false) joined.join(link.a.device, link.b.device);
  const added: Link[] = [];
  const ports = new Map<string, Port[]>();
  const portTo = (device: string, other: string): Link["a"] => {
    const port = `stack to ${other.replaceAll("/", "-")}`;
    ports.set(device, [...(ports.get(device) ?? []), { name: port, ...everyVlan }]);
    return { device, port };
  };
  for (const members of Map.groupBy(devices, ({ name }) => chassisOf(name)).values()) {
    const [first, ...others] = members.map(({ name }) => name);
    if (first === undefined || chassisOf(first) === undefined) continue;
    if (others.length > 0)
      notes.add(
        `virtual chassis ${chassisOf(first) ?? ""}`,
        "is imported as one switch: the links between its members are assumed to carry every VLAN, because NetBox does not describe them",
      );
    for (const other of others)
      if (joined.join(first, other))
        added.push({ a: portTo(first, other), b: portTo(other, first), kind: "peer-link" });
  }
  return {
    devices: devices.map((device) => ({
      ...device,
      ports: [
        ...device.ports.map((port) =>
          inside.has(endKey({ device: device.name, port: port.name })) ? { ...port, ...everyVlan } : port,
        ),
        ...(ports.get(device.name) ?? []),
      ],
    })),
    links: [...links.map((link) => (isInside(link) ? { ...link, kind: "peer-link" as const } : link)), ...added],
  };
}

/**
 * NetBox assigns VLAN interfaces of a virtual chassis to its master, but all members route and another member can
 * become master. If no other device routes in the segment, the address becomes a gateway of all members.
 */
export function stackGateways(
  devices: readonly Device[],
  gateways: readonly Gateway[],
  segments: readonly Segment[],
  chassisOf: (device: string) => string | undefined,
): readonly Gateway[] {
  const routers = devices.filter(({ kind }) => kind !== "host");
  const members = Map.groupBy(routers, ({ name }) => chassisOf(name));
  return segments.flatMap(({ name: segment, vlan }): readonly Gateway[] => {
    const own = routers.flatMap(({ name, interfaces = [] }) =>
      interfaces.flatMap((one) =>
        one.segment === segment ? [{ device: name, address: bareAddress(one.address) }] : [],
      ),
    );
    const [chassis, ...others] = new Set(own.map(({ device }) => chassisOf(device)));
    const stack = chassis === undefined ? [] : (members.get(chassis) ?? []);
    const isRoutedPort = stack.some(({ ports }) =>
      ports.some((port) => port.isRouted === true && carries(port.vlans, vlan) === "yes"),
    );
    const isGateway = gateways.some((gateway) => gateway.segment === segment);
    if (others.length > 0 || stack.length < 2 || isRoutedPort || isGateway) return [];
    const families = Map.groupBy(own, ({ address }) => address.includes(":"));
    // With several addresses of one family, the gateway address of the hosts is unknown.
    return [...families.values()].flatMap(([only, ...more]) =>
      only === undefined || more.length > 0
        ? []
        : [
            {
              name: `${segment}-${only.address}`,
              segment,
              kind: "mlag" as const,
              address: only.address,
              members: stack.map(({ name }) => ({ device: name })),
            },
          ],
    );
  });
}

const endKey = ({ device, port }: Link["a"]): string => `${device}\u0000${port}`;
