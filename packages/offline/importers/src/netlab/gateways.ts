import { bareAddress, isSameAddress } from "@trunkline/fabric";
import type { Gateway, GatewayMember, NoteList } from "@trunkline/fabric";
import type { Cabling } from "./cabling.ts";
import { isHost, nodesOf, segmentAt } from "./devices.ts";
import type { SegmentTable } from "./segments.ts";
import type { NetlabGateway, NetlabInterface, NetlabNode, NetlabTopology } from "./topology.ts";

export interface GatewayTable {
  readonly gateways: readonly Gateway[];
  readonly find: (segment: string, addresses: readonly string[], path: string) => string | undefined;
}

/** Default group of VRRP and netlab (netsim, module gateway). */
const defaultGroup = 1;

export function gatewayTable(
  topology: NetlabTopology,
  cabling: Cabling,
  segments: SegmentTable,
  notes: NoteList,
): GatewayTable {
  const gateways = new Map<string, Gateway>();
  const keyOf = (segment: string, address: string): string => `${segment}-${bareAddress(address)}`;
  for (const node of nodesOf(topology).filter((candidate) => !isHost(candidate)))
    for (const port of node.interfaces) {
      const { gateway } = port;
      const segment = segmentAt(node, port, cabling, segments);
      if (gateway?.protocol === undefined || segment === undefined) continue;
      const kind = kindOf(gateway.protocol);
      if (kind === undefined) {
        notes.add(gateway.path, `uses the unknown protocol ${gateway.protocol}`);
        continue;
      }
      for (const address of gateway.addresses) {
        const name = keyOf(segment, address);
        const known = gateways.get(name) ?? emptyGateway(name, segment, kind, address, node, gateway);
        gateways.set(name, { ...known, members: [...known.members, memberOf(node, port, gateway, address)] });
      }
    }
  addSingleRouters();
  return {
    gateways: [...gateways.values()],
    find: (segment, addresses, path) => {
      const found = addresses.map((address) => keyOf(segment, address)).find((name) => gateways.has(name));
      if (found === undefined && addresses.length > 0)
        notes.add(path, `is ${addresses.join(", ")}, but no node of segment ${segment} has this address`);
      return found;
    },
  };

  function emptyGateway(
    name: string,
    segment: string,
    kind: Gateway["kind"],
    address: string,
    node: NetlabNode,
    declared: NetlabGateway,
  ): Gateway {
    const group = declared.group ?? node.vrrpGroup ?? topology.vrrpGroup ?? defaultGroup;
    return {
      name,
      segment,
      kind,
      address: bareAddress(address),
      ...(kind === "anycast" && declared.mac !== undefined ? { mac: declared.mac } : {}),
      ...(kind === "vrrp" ? { group } : {}),
      members: [],
    };
  }

  /** A next hop without a gateway protocol is the address of a single router. */
  function addSingleRouters(): void {
    for (const host of nodesOf(topology).filter(isHost))
      for (const port of host.interfaces) {
        const segment = segmentAt(host, port, cabling, segments);
        if (segment === undefined || port.gateway === undefined) continue;
        for (const address of port.gateway.addresses) {
          const name = keyOf(segment, address);
          const router = gateways.has(name) ? undefined : routerWith(segment, address);
          if (router === undefined) continue;
          const bare = bareAddress(address);
          const members = [{ device: router, address: bare }];
          gateways.set(name, { name, segment, kind: "static", address: bare, members });
        }
      }
  }

  function routerWith(segment: string, address: string): string | undefined {
    return nodesOf(topology).find(
      (node) =>
        !isHost(node) &&
        node.interfaces.some(
          (port) =>
            port.addresses.some((own) => isSameAddress(own, address)) &&
            segmentAt(node, port, cabling, segments) === segment,
        ),
    )?.name;
  }
}

function kindOf(protocol: string): "vrrp" | "anycast" | undefined {
  return protocol === "vrrp" || protocol === "anycast" ? protocol : undefined;
}

function memberOf(node: NetlabNode, port: NetlabInterface, gateway: NetlabGateway, address: string): GatewayMember {
  const isV6 = address.includes(":");
  const own = port.addresses.find((candidate) => candidate.includes(":") === isV6);
  return {
    device: node.name,
    ...(own === undefined ? {} : { address: bareAddress(own) }),
    priority: gateway.priority,
    preempts: gateway.preempts,
  };
}
