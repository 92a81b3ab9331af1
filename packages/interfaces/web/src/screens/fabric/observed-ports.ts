import type { Difference, Fabric, Observation, Port } from "@trunkline/fabric";

/** Adds the missing ports and the ends of links that the document lacks, with their observed settings. */
export function withObservedPorts(
  document: Fabric,
  observations: readonly Observation[],
  missing: readonly Pick<Difference, "subjects">[],
): Fabric {
  const known = new Set(document.devices.flatMap(({ name, ports }) => ports.map((port) => `${name}/${port.name}`)));
  const ends = document.links.flatMap(({ a, b }) => [a, b].map(({ device, port }) => `${device}/${port}`));
  const names = new Set([...missing.flatMap(({ subjects }) => subjects), ...ends.filter((end) => !known.has(end))]);
  const added = new Map<string, Port[]>();
  for (const observation of observations) {
    if (observation.kind !== "port") continue;
    const { where, vlans, mtu } = observation;
    if (!names.delete(`${where.device}/${where.port}`)) continue;
    const port: Port = { name: where.port, vlans: vlans ?? { kind: "unknown", why: "not observed" }, mtu };
    added.set(where.device, [...(added.get(where.device) ?? []), port]);
  }
  return {
    ...document,
    devices: document.devices.map((device) => ({
      ...device,
      ports: [...device.ports, ...(added.get(device.name) ?? [])],
    })),
  };
}
