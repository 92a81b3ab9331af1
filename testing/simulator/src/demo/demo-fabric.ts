/**
 * Fabric document of the demonstration: two sites with a rack and a router each, segments that are stretched over both,
 * and flows. The flows cross the sites when VMs move.
 */
import { emptyFabric } from "@trunkline/fabric";
import type { Device, Endpoint, Fabric, Flow, Gateway, Link, Segment } from "@trunkline/fabric";
import type { LinkSpec } from "../cluster/spec.ts";
import type { VmSpec } from "../host/spec.ts";

interface DemoNetwork {
  readonly hosts: readonly string[];
  readonly links: readonly LinkSpec[];
  readonly vms: readonly VmSpec[];
}

export function demoFabric({ hosts, links, vms }: DemoNetwork, siteOf: (device: string) => string): Fabric {
  const racks = [...new Set(links.flatMap(({ a, b }) => [a.device, b.device]))].filter((name) => !hosts.includes(name));
  return {
    ...emptyFabric,
    sites: [...new Set(racks.map(siteOf))].map((name) => ({ name })),
    segments: [...segments, ...racks.map((rack, at) => uplinkSegment(siteOf(rack), at))],
    devices: [
      ...hosts.map((name): Device => ({ name, kind: "host", site: siteOf(name), ports: [] })),
      ...racks.map((name): Device => ({
        name,
        kind: "switch",
        site: siteOf(name),
        vlans: vlansInside,
        ports: [trunk("core")],
      })),
      ...racks.map((rack, at): Device => ({
        name: routerOf(siteOf(rack)),
        kind: "router",
        site: siteOf(rack),
        ports: [trunk("rack"), { name: "outside", vlans: { kind: "access", tag: outsideVlan + at } }],
        interfaces: [{ segment: `outside-${siteOf(rack)}`, address: `192.0.2.${4 * at + 2}/30` }],
      })),
      {
        name: "internet",
        kind: "external",
        ports: racks.map((rack, at) => ({
          name: siteOf(rack),
          vlans: { kind: "access", tag: outsideVlan + at },
        })),
        interfaces: racks.map((rack, at) => ({
          segment: `outside-${siteOf(rack)}`,
          address: `192.0.2.${4 * at + 1}/30`,
        })),
      },
    ],
    links: [
      ...links.map((link): Link => wire(link, siteOf(link.a.device) !== siteOf(link.b.device))),
      ...racks.map((device): Link => ({
        a: { device, port: "core" },
        b: { device: routerOf(siteOf(device)), port: "rack" },
        capacityBps: 10e9,
        latencyUs: 5,
      })),
      ...racks.map((rack, at): Link => ({
        a: { device: routerOf(siteOf(rack)), port: "outside" },
        b: { device: "internet", port: siteOf(rack) },
        capacityBps: 1e9,
        latencyUs: 2_000 + 1_000 * at,
      })),
    ],
    gateways: segments.flatMap((segment) => gatewayOf(segment, racks.map(siteOf))),
    hostRoutes: segments.flatMap(({ name, subnets }) =>
      subnets.length === 0
        ? []
        : [
            {
              segment: name,
              mode: "prefix" as const,
              ingress: racks.slice(0, 1).map((rack) => ({ site: siteOf(rack) })),
            },
          ],
    ),
    endpoints: [
      { name: "clients", kind: "external", device: "internet", nics: [] },
      ...vms.map((vm): Endpoint => ({
        name: vm.name,
        kind: "vm",
        device: vm.host,
        memoryMiB: vm.memoryMiB,
        nics: segments
          .filter(({ vlan }) => vm.nics?.some(({ vlans }) => vlans?.includes(vlan)))
          .map((segment) => ({
            segment: segment.name,
            addresses: [vm.service?.address ?? addressIn(segment, vms.indexOf(vm))],
          })),
      })),
    ],
    flows: flowsOf(vms.map(({ name }) => name)),
    clusters: [{ name: "demo", hosts }],
  };
}

const segments: readonly Segment[] = [
  { name: "front", vlan: 10, subnets: ["10.10.0.0/16"] },
  { name: "migration", vlan: 20, subnets: ["10.20.0.0/24"] },
  { name: "data", vlan: 30, subnets: ["10.30.0.0/16"] },
  { name: "tools", vlan: 40, subnets: ["10.40.0.0/16"] },
];

const vlansInside = segments.map(({ vlan }) => vlan);
const outsideVlan = 801;

const uplinkSegment = (site: string, at: number): Segment => ({
  name: `outside-${site}`,
  vlan: outsideVlan + at,
  subnets: [`192.0.2.${4 * at}/30`],
  sites: [site],
});

const trunk = (name: string) => ({ name, vlans: { kind: "trunk", trunks: vlansInside } }) as const;
const routerOf = (site: string): string => `router-${site}`;
const addressIn = ({ vlan }: Segment, at: number): string => `10.${vlan}.1.${at + 1}`;

const wire = ({ a, b, rateBps }: LinkSpec, isBetweenSites: boolean): Link => ({
  a,
  b,
  capacityBps: rateBps,
  ...(isBetweenSites
    ? {
        kind: "dci",
        latencyUs: 400,
        dci: { technology: "dark-fibre", carriesBpdus: "yes", floodsUnknownUnicast: "yes" },
      }
    : { latencyUs: 5 }),
});

/** One router serves both sites until each has its own. This is a common cause of traffic that takes a detour. */
function gatewayOf({ name, vlan }: Segment, sites: readonly string[]): readonly Gateway[] {
  if (name === "migration") return [];
  return [
    {
      name: `gw-${name}`,
      segment: name,
      kind: "vrrp",
      group: vlan,
      address: `10.${vlan}.255.1`,
      members: sites.map((site, at) => ({
        device: routerOf(site),
        address: `10.${vlan}.255.${at + 2}`,
        priority: 120 - 10 * at,
      })),
    },
  ];
}

function flowsOf(names: readonly string[]): readonly Flow[] {
  const like = (kind: string): readonly string[] => names.filter((name) => name.startsWith(kind));
  const pairs = (from: readonly string[], to: readonly string[], rateBps: number, reverseRateBps: number): Flow[] =>
    to.length === 0
      ? []
      : from.flatMap((name, at): Flow[] => {
          const other = to[at % to.length];
          return other === undefined
            ? []
            : [{ name: `${name} to ${other}`, from: name, to: other, rateBps, reverseRateBps, state: "pinned" }];
        });
  return [
    ...like("web").flatMap((name) => pairs(["clients"], [name], 8e6, 60e6)),
    ...pairs(like("web"), like("app"), 90e6, 210e6),
    ...pairs(like("app"), like("db"), 140e6, 420e6),
    ...pairs(like("app"), like("cache"), 110e6, 560e6),
    ...pairs(like("monitor"), like("db"), 2e6, 6e6),
  ];
}
