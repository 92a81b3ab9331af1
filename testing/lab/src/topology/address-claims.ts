import type { DocumentPath } from "./problem.ts";
import type { TopologyParts } from "./parts.ts";

export type Claim = { readonly path: DocumentPath; readonly value: string };

/**
 * `segmentPath` is the position of the segment's name. Hosts and the SAN have none, because their segments follow from
 * their role.
 */
export type AddressClaim = Claim & { readonly segment: string; readonly segmentPath?: DocumentPath };

export function addressClaims(parts: TopologyParts): readonly AddressClaim[] {
  const roles = ["management", "migration", "storage"] as const;
  const withInterfaces = [...parts.switches, ...parts.routers, ...parts.clients];
  const virtual = parts.gateways.filter((gateway) => gateway.value.kind !== "static");
  return [
    ...parts.hosts.flatMap((host) =>
      roles.flatMap((role) => {
        const value = host.value.addresses[role];
        return value === undefined ? [] : [{ path: [...host.path, "addresses", role], value, segment: role }];
      }),
    ),
    ...(parts.san
      ? [{ path: [...parts.san.path, "address"], value: parts.san.value.address, segment: "storage" }]
      : []),
    ...withInterfaces.flatMap((device) =>
      device.value.interfaces.map(({ address, segment }, index) =>
        claim([...device.path, "interfaces", index], address, segment),
      ),
    ),
    ...[...virtual, ...parts.clients, ...parts.vms].map(({ path, value }) => claim(path, value.address, value.segment)),
  ];
}

function claim(path: DocumentPath, value: string, segment: string): AddressClaim {
  return { path: [...path, "address"], value, segment, segmentPath: [...path, "segment"] };
}
