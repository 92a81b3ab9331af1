/**
 * Reduces a fabric to facts that switches cannot report: sites, routers, gateways, endpoints, tunnels and link filters.
 * Ports, cables and VLANs are left to discovery.
 */
import { endName } from "@trunkline/fabric";
import type { Device, Fabric, Port } from "@trunkline/fabric";

export function rolesOf(fabric: Fabric): Fabric {
  const links = fabric.links.filter((link) => link.kind === "dci" || link.filters !== undefined);
  const tunnels = new Set(links.flatMap(({ a, b, kind }) => (kind === "dci" ? [a, b] : [])).map(endName));
  const named = new Set([
    ...links.flatMap(({ a, b }) => [a, b]).map(endName),
    ...fabric.endpoints.flatMap(({ device, port }) => (port === undefined ? [] : [endName({ device, port })])),
  ]);
  const devices = fabric.devices.map(
    ({ bridge: _bridge, ovsdb: _ovsdb, platform: _platform, migration: _migration, ports, ...role }): Device => ({
      ...role,
      ports: ports.flatMap((port): readonly Port[] => {
        const end = endName({ device: role.name, port: port.name });
        if (role.kind === "router" || port.isRouted === true || tunnels.has(end)) return [port];
        return named.has(end) ? [{ name: port.name, vlans: { kind: "unknown", why: "the switch tells them" } }] : [];
      }),
    }),
  );
  return { ...fabric, devices, links };
}
