import { isRoutedPort, overlayOf } from "./compile-evpn.ts";
import { hostInterfaces } from "./compile-network.ts";
import { withPrefixLength } from "./ipv4.ts";
import type { LinuxBridgePlan } from "./lab-plan.ts";
import { known } from "./lookup.ts";
import type { Lookup } from "./lookup.ts";
import type { HostSpec } from "./schema.ts";

export function compileLinuxBridges(lookup: Lookup): readonly LinuxBridgePlan[] {
  const { hosts, switches } = lookup.topology;
  const ofHosts = hosts.flatMap((host) => {
    const interfaces = hostInterfaces(host);
    return Object.entries(host.bridges).map(([name, segment]) => {
      const address = interfaces.find((migrationInterface) => migrationInterface.segment === segment)?.address;
      const { subnet } = lookup.segment(segment);
      return {
        ...bridgeOf(lookup, host.name, name, segment),
        ...(address === undefined ? {} : { address: withPrefixLength(address, subnet) }),
      };
    });
  });
  const ofSwitches = switches
    .filter(({ network }) => network !== "open-vswitch")
    .flatMap((spec) => {
      const ends = endsAt(lookup, spec.name).filter((end) => !isRoutedPort(lookup.topology, end));
      return [...new Set(ends.flatMap(({ access }) => access ?? []))].map((segment) => {
        const { vlanId } = lookup.segment(segment);
        const bridge = bridgeOf(lookup, spec.name, switchBridgeName(vlanId), segment);
        return spec.network === "evpn" ? { ...bridge, overlay: overlayOf(vlanId) } : bridge;
      });
    });
  return [...ofHosts, ...ofSwitches];
}

export function migrationPortOf(lookup: Lookup, host: HostSpec): string {
  const bridge = Object.entries(host.bridges).find(([, segment]) => segment === "migration");
  const port = endsAt(lookup, host.name).find(({ access }) => access === "migration")?.port;
  return known(bridge?.[0] ?? port, `a migration port of ${host.name}`);
}

export const switchBridgeName = (vlanId: number): string => `vlan${vlanId}`;

function bridgeOf(lookup: Lookup, device: string, name: string, segment: string): LinuxBridgePlan {
  const ends = endsAt(lookup, device).filter(({ access }) => access === segment);
  return {
    node: lookup.node(device),
    name,
    segment: lookup.segment(segment),
    ports: ends.map(({ port }) => port),
  };
}

const endsAt = (lookup: Lookup, device: string) =>
  lookup.topology.links.flatMap(({ a, b }) => [a, b]).filter((end) => end.device === device);
