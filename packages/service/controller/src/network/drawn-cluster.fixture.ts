/** Draws small clusters whose switches form a tree, and follows VLAN 10 through them without the package fabric. */
import { emptyFabric, endName, withManagedCluster } from "@trunkline/fabric";
import type { Device, Fabric, Link, Port } from "@trunkline/fabric";
import type { ManagerReading } from "@trunkline/model";

export interface DrawnCluster {
  readonly hosts: readonly string[];
  readonly switches: readonly string[];
  /** A host is always at the end `a`. */
  readonly links: readonly Link[];
  /** The host of vm0, vm1 and so on. */
  readonly vms: readonly string[];
  readonly gateway: string | undefined;
  /** Ports that lack the VLAN. */
  readonly gaps: ReadonlySet<string>;
  /** The hosts have port groups with assigned uplinks. Otherwise each host is one virtual switch. */
  readonly isManaged: boolean;
}

export function drawCluster(below: (limit: number) => number): DrawnCluster {
  const names = (prefix: string, count: number) => Array.from({ length: count }, (_, at) => `${prefix}${at}`);
  const pick = (list: readonly string[]): string => list[below(list.length)] ?? "";
  const [hosts, switches, isManaged] = [names("h", 2 + below(3)), names("sw", 1 + below(4)), below(2) === 0];
  const link = (device: string, port: string, to: string): Link => ({
    a: { device, port },
    b: { device: to, port: `${device}-${port}` },
  });
  const links = [
    ...switches.slice(1).map((name, at) => link(name, "up", `sw${below(at + 1)}`)),
    ...hosts.flatMap((host) =>
      names("nic", isManaged && below(3) === 0 ? 2 : 1).map((port) => link(host, port, pick(switches))),
    ),
  ];
  const gaps = new Set(Array.from({ length: below(4) }, () => pick(portsOf(links))));
  const vms = Array.from({ length: 1 + below(4) }, () => pick(hosts));
  return { hosts, switches, links, vms, gaps, isManaged, gateway: below(2) === 0 ? pick(switches) : undefined };
}

export const portsOf = (links: readonly Link[]): readonly string[] => links.flatMap(({ a, b }) => [a, b].map(endName));

/** Returns for each uplink of the host the switches that its frames reach. */
export function flooded({ links, gaps, switches }: DrawnCluster, host: string): readonly ReadonlySet<string>[] {
  const open = links.filter((link) => portsOf([link]).every((port) => !gaps.has(port)));
  const trunks = open.filter(({ a }) => switches.includes(a.device));
  return links
    .filter(({ a }) => a.device === host)
    .map((uplink) => {
      const reached = new Set(open.includes(uplink) ? [uplink.b.device] : []);
      for (const device of reached)
        for (const { a, b } of trunks)
          if (a.device === device || b.device === device) reached.add(a.device).add(b.device);
      return reached;
    });
}

/** @param unread a port whose VLANs are unknown. */
export function describeCluster(drawn: DrawnCluster, unread?: string): { fabric: Fabric; reading: ManagerReading } {
  const { hosts, switches, links, vms, gateway, gaps, isManaged } = drawn;
  const portsAt = (device: string): readonly Port[] =>
    links
      .flatMap(({ a, b }) => [a, b])
      .filter((end) => end.device === device)
      .map((end) => ({
        name: end.port,
        vlans:
          endName(end) === unread
            ? { kind: "unknown", why: "not read" }
            : { kind: "trunk", trunks: gaps.has(endName(end)) ? [20] : [10, 20] },
      }));
  const fabric: Fabric = {
    ...emptyFabric,
    segments: [{ name: "web", vlan: 10, subnets: ["10.0.0.0/24"] }],
    devices: [...hosts, ...switches].map((name): Device => ({
      name,
      kind: hosts.includes(name) ? "host" : "switch",
      ports: portsAt(name),
    })),
    links,
    gateways:
      gateway === undefined
        ? []
        : [{ name: "gateway", segment: "web", kind: "static", address: "10.0.0.1", members: [{ device: gateway }] }],
    endpoints: vms.map((device, at) => ({
      name: `vm${at}`,
      kind: "vm",
      device,
      nics: [{ segment: "web", addresses: [] }],
    })),
    clusters: [{ name: "all", hosts }],
  };
  const networkOf = (ports: readonly Port[]) => ({
    uplinks: ports.map(({ name, vlans }) => ({
      name,
      switch: "vSwitch0",
      trunks: vlans.kind === "trunk" ? vlans.trunks : undefined,
    })),
    networks: [
      {
        name: "Web",
        kind: "port-group",
        switch: "vSwitch0",
        vlan: 10,
        active: ports.map(({ name }) => name),
        standby: [],
      },
    ],
  });
  const nics = [{ name: "nic", network: "Web", isConnected: true, addresses: [] }];
  const reading = {
    product: "vsphere",
    cluster: "all",
    hosts: hosts.map((name) => ({ name, network: networkOf(portsAt(name)) })),
    vms: vms.map((host, at) => ({ id: `vm${at}`, name: `vm${at}`, host, power: "running", nics })),
    rules: [],
  } as unknown as ManagerReading;
  return { fabric: isManaged ? withManagedCluster(fabric, reading).fabric : fabric, reading };
}
