import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parse as parseYaml } from "yaml";
import type { Device, Endpoint, Fabric } from "../fabric.ts";
import { arbitraryFabric } from "./arbitrary-fabric.fixture.ts";
import { parseFabricDocument } from "./parse.ts";
import { writeFabricDocument } from "./write.ts";

test("a written fabric document is parsed to the same fabric", async () => {
  await fc.assert(
    fc.property(arbitraryFabric, (fabric) => {
      expect(parseFabricDocument(writeFabricDocument(fabric), "written.yaml")).toStrictEqual(fabric);
    }),
    { numRuns: 100 },
  );
});

/** Measured fields, which documents do not contain. */
type Observed =
  | "isBlocked"
  | "origin"
  | "measured"
  | "isFromSettings"
  | "isFound"
  | "toGateway"
  | "bridges"
  | "subinterfaces"
  | "bridgeKind"
  | "hasOwnVlans"
  | "vlansInUse"
  | "untagged"
  | "attachment";
/** Makes all fields required, so that the compiler finds fields that are missing in the examples below. */
type Complete<T> = T extends readonly (infer Item)[]
  ? readonly Complete<Item>[]
  : T extends object
    ? { readonly [Key in keyof T as Key extends Observed ? never : Key]-?: Complete<Exclude<T[Key], undefined>> }
    : T;

const host: Complete<Device> = {
  name: "kvm1",
  kind: "host",
  site: "dc1",
  platform: "open-vswitch",
  bridge: "br0",
  ovsdb: "tcp:10.0.5.10:6640",
  isComplete: true,
  unread: "a tunnel",
  vlans: [10, 20],
  mlag: "pair",
  spanningTree: {
    mode: "mst",
    priority: 4096,
    priorityByVlan: { 10: 4096 },
    instances: [{ id: 1, vlans: [10], priority: 8192 }],
    mac: "52:54:00:00:00:0a",
    costMethod: "short",
  },
  ports: [
    {
      name: "up0",
      vlans: { kind: "trunk", trunks: [10, 20], native: 1, isNativeTagged: true },
      mtu: 9000,
      isEnabled: false,
      lag: "bond0",
      lagInterface: "port-channel7",
      bridge: "br0",
      isRouted: true,
      hasUnknownCable: true,
      hints: {
        description: "esx1",
        lagDescription: "esx1 LAG",
        neighbour: { device: "esx1", port: "vmnic0", source: "cdp" },
        macs: ["02:00:00:00:00:01"],
      },
      knowledge: "observed",
    },
    {
      name: "up1",
      vlans: { kind: "access", tag: 10 },
      mtu: 9000,
      isEnabled: true,
      lag: "a",
      lagInterface: "port-channel7",
      bridge: "br0",
      isRouted: false,
      hasUnknownCable: true,
      hints: {
        description: "esx1",
        lagDescription: "esx1 LAG",
        neighbour: { device: "esx1", port: "vmnic0", source: "cdp" },
        macs: ["02:00:00:00:00:01"],
      },
      knowledge: "config",
    },
    {
      name: "up2",
      vlans: { kind: "unknown", why: "?" },
      mtu: 68,
      isEnabled: true,
      lag: "b",
      lagInterface: "port-channel7",
      bridge: "br1",
      isRouted: true,
      hasUnknownCable: true,
      hints: {
        description: "esx1",
        lagDescription: "esx1 LAG",
        neighbour: { device: "esx1", port: "vmnic0", source: "cdp" },
        macs: ["02:00:00:00:00:01"],
      },
      knowledge: "assumed",
    },
  ],
  interfaces: [{ segment: "web", address: "10.1.10.2/24", mac: "52:54:00:00:00:0b", network: "Storage", mtu: 9000 }],
  routes: [{ prefix: "0.0.0.0/0", via: "10.1.10.9", metric: 10 }],
  discards: [{ prefix: "10.9.0.0/16", vrf: "red" }],
  vtep: { address: "10.255.0.1", irb: "symmetric", vlans: [10], islands: [{ name: "pod", vlans: [10] }] },
  migration: { segment: "web", address: "10.1.10.3" },
  networks: [0, 10, 4095].map((vlan) => ({
    name: `prod-${vlan}`,
    vlan,
    bridge: "br0",
    uplinks: { active: ["up0"], standby: ["up1"] },
    policy: { promiscuous: "no" },
  })),
  announces: "no",
  shaping: [{ name: "migration", reservationBps: 2e9, shares: 4, limitBps: 5e9 }],
};

const vm: Complete<Endpoint> = {
  name: "web01",
  kind: "vm",
  device: "kvm1",
  port: "up1",
  memoryMiB: 4096,
  nics: [
    {
      segment: "web",
      mac: "52:54:00:00:00:0c",
      addresses: ["10.1.10.50"],
      network: "prod",
      gateway: "web",
      forwarder: "kvm1",
    },
  ],
};

const others: Complete<Omit<Fabric, "devices" | "endpoints" | "reserved">> = {
  sites: [{ name: "dc1" }, { name: "dc2" }],
  segments: [
    {
      name: "web",
      vlan: 10,
      vlanBySite: { dc2: 110 },
      sites: ["dc1", "dc2"],
      vni: 10_010,
      vrf: "prod",
      subnets: ["10.1.10.0/24"],
      mtu: 1500,
    },
  ],
  links: [
    {
      a: { device: "kvm1", port: "up0" },
      b: { device: "kvm2", port: "up0" },
      kind: "dci",
      capacityBps: 1e10,
      capacityBackBps: 1e9,
      latencyUs: 4100,
      latencyBackUs: 4200,
      isUp: false,
      source: "description",
      knowledge: "assumed",
      dci: { technology: "otv", overheadBytes: 42, floodsUnknownUnicast: "no", carriesBpdus: "unknown" },
      filters: { hello: "yes", virtualMac: "unknown", gatewayArp: "no", gateways: ["web"] },
      moveBudget: { moves: 1, rateBps: 5e9 },
    },
  ],
  gateways: [
    {
      name: "web",
      segment: "web",
      kind: "hsrp",
      address: "10.1.10.1",
      mac: "00:00:0c:07:ac:01",
      group: 1,
      helloMs: 3000,
      holdMs: 10_000,
      peerGateway: "unknown",
      intendedActive: "kvm1",
      members: [
        {
          device: "kvm1",
          address: "10.1.10.2",
          priority: 110,
          preempts: true,
          weight: 2,
          isUp: false,
          isIncumbent: true,
          hasAddress: "unknown",
        },
      ],
    },
  ],
  hostRoutes: [{ segment: "web", mode: "vmto", ingress: [{ site: "dc1", metric: 10 }], convergeMs: 500 }],
  services: [{ name: "fw", kind: "firewall", device: "kvm1", isStateful: "yes", cluster: "edge", syncsState: "no" }],
  flows: [
    {
      name: "queries",
      from: "web01",
      to: "web02",
      rateBps: 4e8,
      reverseRateBps: 2e9,
      state: "pinned",
      via: ["edge"],
      trafficClass: "storage",
    },
  ],
  clusters: [{ name: "c", hosts: ["kvm1"] }],
};

test("a fabric document contains every field of the fabric", () => {
  const { priorityByVlan, ...mst } = host.spanningTree;
  const rpvst = { mode: "rpvst", priorityByVlan } as const;
  const fabric: Fabric = {
    ...others,
    devices: [
      { ...host, spanningTree: mst },
      { ...host, name: "kvm2", site: "dc2", spanningTree: rpvst },
    ],
    endpoints: [vm, { ...vm, name: "web02", device: "kvm2" }],
  };
  const written = writeFabricDocument(fabric);
  expect(parseFabricDocument(written, "written.yaml")).toStrictEqual(fabric);
  expect(writeFabricDocument(fabric, "json")).toBe(`${JSON.stringify(parseYaml(written))}\n`);
});
