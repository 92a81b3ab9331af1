/** Paths through routers: learned and static routes, discard routes, equal paths, VRFs and loops. */
import { describe, expect, it } from "vitest";
import { buildFabric } from "../fabric.fixture.ts";
import type { FabricSpec } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import type { DiscardRoute, Route } from "../fabric.ts";
import { limits } from "../limits.ts";
import { flowPath } from "./flow-path.ts";
import type { FlowPath, Path } from "../traffic-path.ts";

function pathOf(spec: FabricSpec, name = "f"): FlowPath {
  const index = indexFabric(buildFabric(spec));
  const flow = index.flow(name);
  if (flow === undefined) throw new Error(`no flow ${name}`);
  return flowPath(index, flow);
}

const devices = (path: Path): string =>
  path.kind === "known" || path.kind === "broken" ? path.waypoints.map(({ device }) => device).join(" ") : path.kind;

/** A chain of routers r1 … rN. The segment between r1 and r2 is called t1-2. */
function chain(length: number, routes: Readonly<Record<string, readonly Route[]>> = {}): FabricSpec {
  const joints = Array.from({ length: length - 1 }, (_, at) => [at + 1, at + 2] as const);
  const address = (low: number, high: number, own: number): string =>
    `10.9.${low}.${own === low ? 1 : high - low + 1}/30`;
  return {
    segments: {
      left: { vlan: 10, subnets: ["10.1.0.0/24"] },
      right: { vlan: 20, subnets: ["10.2.0.0/24"] },
      ...Object.fromEntries(
        joints.map(([low, high]) => [`t${low}-${high}`, { vlan: 100 + low, subnets: [`10.9.${low}.0/30`] }]),
      ),
    },
    devices: Object.fromEntries(
      Array.from({ length }, (_, at) => at + 1).map((own) => [
        `r${own}`,
        {
          routes: routes[`r${own}`] ?? [],
          interfaces: joints
            .filter((joint) => joint.includes(own))
            .map(([low, high]) => ({ segment: `t${low}-${high}`, address: address(low, high, own) })),
        },
      ]),
    ),
    links: ["h1/up r1/h", ...joints.map(([low, high]) => `r${low}/to${high} r${high}/to${low}`), `h2/up r${length}/h`],
    gateways: {
      "gw-left": { segment: "left", kind: "static", address: "10.1.0.1", members: ["r1"] },
      "gw-right": { segment: "right", kind: "static", address: "10.2.0.1", members: [`r${length}`] },
    },
    endpoints: { vm1: "h1 left 10.1.0.5", vm2: "h2 right 10.2.0.5" },
    flows: { f: "vm1 vm2 1" },
  };
}

describe("discard routes", () => {
  const dropping = (at: string, discards: readonly DiscardRoute[], routes: readonly Route[] = []): FabricSpec => {
    const spec = chain(3, { [at]: routes });
    const router = spec.devices?.[at];
    const device = typeof router === "object" ? { ...router, discards } : { discards };
    return { ...spec, devices: { ...spec.devices, [at]: device } };
  };
  const onward: readonly Route[] = [{ prefix: "0.0.0.0/0", via: "10.9.2.2" }];

  it.each<readonly [string, FabricSpec, string]>([
    ["for the subnet have priority over a learned route", dropping("r2", [{ prefix: "10.2.0.0/24" }]), "10.2.0.0/24"],
    [
      "for an address have priority over a connected subnet",
      dropping("r3", [{ prefix: "10.2.0.5/32" }]),
      "10.2.0.5/32",
    ],
    [
      "have priority over a static route with a shorter prefix",
      dropping("r2", [{ prefix: "10.0.0.0/8" }], onward),
      "10.0.0.0/8",
    ],
  ])("%s", (_, spec, prefix) => {
    const { forward } = pathOf(spec);
    expect(forward).toMatchObject({
      kind: "broken",
      why: { message: expect.stringContaining(`packets to ${prefix}`) },
    });
  });

  it.each<readonly [string, FabricSpec]>([
    ["for an aggregate do not replace a learned route for the subnet", dropping("r2", [{ prefix: "10.0.0.0/8" }])],
    ["for the subnet do not replace the connected subnet", dropping("r3", [{ prefix: "10.2.0.0/24" }])],
    ["for other addresses have no effect", dropping("r3", [{ prefix: "10.2.0.6/32" }])],
    ["of another VRF have no effect", dropping("r2", [{ prefix: "10.2.0.0/24", vrf: "red" }])],
    [
      "do not replace a static route with a longer prefix",
      dropping("r2", [{ prefix: "10.0.0.0/8" }], [{ prefix: "10.2.0.0/16", via: "10.9.2.2" }]),
    ],
  ])("%s", (_, spec) => {
    expect(devices(pathOf(spec).forward)).toBe("h1 r1 r2 r3 h2");
  });
});

describe("learned routes", () => {
  it("lead from router to router", () => {
    const { forward, reverse, isAsymmetric } = pathOf(chain(4));
    expect(devices(forward)).toBe("h1 r1 r2 r3 r4 h2");
    expect(devices(reverse)).toBe("h2 r4 r3 r2 r1 h1");
    expect(isAsymmetric).toBe("no");
    expect(forward.kind === "known" ? forward.latencyUs : forward).toEqual({ known: true, value: 25 });
  });

  it("are used up to the maximum number of hops", () => {
    expect(pathOf(chain(limits.routedHops)).forward.kind).toBe("known");
    const { forward } = pathOf(chain(limits.routedHops + 1));
    expect(forward).toMatchObject({ kind: "broken", why: { kind: "no-route", device: `r${limits.routedHops + 1}` } });
  });

  /** Two leaves, two spines, routed links between them. */
  const clos: FabricSpec = {
    segments: {
      left: { vlan: 10, subnets: ["10.1.0.0/24"] },
      right: { vlan: 20, subnets: ["10.2.0.0/24"] },
      ...Object.fromEntries(
        ["11", "12", "21", "22"].map((pair) => [
          `p${pair}`,
          { vlan: 100 + Number(pair), subnets: [`10.9.${pair}.0/31`] },
        ]),
      ),
    },
    devices: {
      l1: {
        interfaces: [
          { segment: "p11", address: "10.9.11.0/31" },
          { segment: "p12", address: "10.9.12.0/31" },
        ],
      },
      l2: {
        interfaces: [
          { segment: "p21", address: "10.9.21.0/31" },
          { segment: "p22", address: "10.9.22.0/31" },
        ],
      },
      s1: {
        interfaces: [
          { segment: "p11", address: "10.9.11.1/31" },
          { segment: "p21", address: "10.9.21.1/31" },
        ],
      },
      s2: {
        interfaces: [
          { segment: "p12", address: "10.9.12.1/31" },
          { segment: "p22", address: "10.9.22.1/31" },
        ],
      },
    },
    ports: Object.fromEntries(
      [
        ["l1", "s1", 111],
        ["l1", "s2", 112],
        ["l2", "s1", 121],
        ["l2", "s2", 122],
      ].flatMap(([leaf, spine, vlan]) => [
        [`${leaf}/${spine}`, `access ${vlan}`],
        [`${spine}/${leaf}`, `access ${vlan}`],
      ]),
    ),
    links: ["h1/up l1/h", "h2/up l2/h", "l1/s1 s1/l1", ["l1/s2 s2/l1", { latencyUs: 7 }], "l2/s1 s1/l2", "l2/s2 s2/l2"],
    gateways: {
      "gw-left": { segment: "left", kind: "static", address: "10.1.0.1", members: ["l1"] },
      "gw-right": { segment: "right", kind: "static", address: "10.2.0.1", members: ["l2"] },
    },
    endpoints: { vm1: "h1 left 10.1.0.5", vm2: "h2 right 10.2.0.5" },
    flows: { f: "vm1 vm2 1" },
  };

  it("split traffic equally over equal paths that join again", () => {
    const { forward, isAsymmetric } = pathOf(clos);
    if (forward.kind !== "known") throw new Error("the path must be known");
    expect(forward.waypoints).toEqual([
      { device: "h1", role: "endpoint", name: "vm1" },
      { device: "l1", role: "gateway", name: "gw-left" },
      { device: "s1", role: "router", probability: 0.5 },
      { device: "s2", role: "router", probability: 0.5 },
      { device: "l2", role: "router" },
      { device: "h2", role: "endpoint", name: "vm2" },
    ]);
    expect(forward.legs.map(({ from, to, crossings }) => [from, to, crossings.map(({ share }) => share)])).toEqual([
      ["h1", "l1", [1]],
      ["l1", "s1", [0.5]],
      ["l1", "s2", [0.5]],
      ["s1", "l2", [0.5]],
      ["s2", "l2", [0.5]],
      ["l2", "h2", [1]],
    ]);
    // 5 + (5 or 7) + 5 + 5: the mean of both paths.
    expect(forward.latencyUs).toEqual({ known: true, value: 21 });
    expect(isAsymmetric).toBe("no");
  });

  it("are not exchanged through external devices", () => {
    const { forward } = pathOf({
      ...clos,
      devices: { ...clos.devices, s1: { kind: "external" }, s2: { kind: "external" } },
    });
    expect(forward).toMatchObject({
      kind: "broken",
      why: { kind: "no-route", device: "l1", message: "l1 has no route to right" },
    });
  });

  it("use a segment with gateways only if there is no transit segment", () => {
    const spec = chain(3);
    const { forward } = pathOf({
      ...spec,
      // A shortcut through a segment with a gateway.
      segments: { ...spec.segments, shared: { vlan: 30, subnets: ["10.3.0.0/24"] } },
      links: [...(spec.links ?? []), "r1/x r3/x"],
      gateways: {
        ...spec.gateways,
        "gw-shared": { segment: "shared", kind: "vrrp", address: "10.3.0.1", members: ["r1", "r3"] },
      },
    });
    expect(devices(forward)).toBe("h1 r1 r2 r3 h2");
  });

  it("do not leave their VRF, unless a firewall connects the VRFs", () => {
    const spec = chain(3);
    const vrfs = { left: "red", "t1-2": "red", "t2-3": "blue", right: "blue" } as const;
    const segments = Object.fromEntries(
      Object.entries(spec.segments ?? {}).map(([name, segment]) => [
        name,
        typeof segment === "number" ? segment : { ...segment, vrf: vrfs[name as keyof typeof vrfs] },
      ]),
    );
    const { forward } = pathOf({ ...spec, segments });
    expect(forward).toMatchObject({
      kind: "broken",
      why: { message: "r1 has no route to right: right is in VRF blue, but the packet is in VRF red" },
    });
    const joined = pathOf({
      ...spec,
      segments,
      devices: { ...spec.devices, r2: { ...(spec.devices?.["r2"] as object), kind: "firewall" } },
    });
    expect(devices(joined.forward)).toBe("h1 r1 r2 r3 h2");
  });
});

describe("static routes", () => {
  const via = (prefix: string, hop: string, metric?: number): Route => ({
    prefix,
    via: hop,
    metric,
  });

  it("are selected by the longest prefix at each hop", () => {
    const routes = {
      r1: [via("0.0.0.0/0", "10.9.1.3"), via("10.2.0.0/16", "10.9.1.2")],
      r2: [via("10.2.0.0/24", "10.9.2.2"), via("10.0.0.0/8", "10.9.1.1")],
      r3: [via("10.1.0.0/24", "10.9.2.1")],
    };
    const { forward, reverse } = pathOf(chain(3, routes));
    expect(devices(forward)).toBe("h1 r1 r2 r3 h2");
    expect(devices(reverse)).toBe("h2 r3 r2 r1 h1");
  });

  it("disable learned routes on their router", () => {
    const { forward } = pathOf(chain(3, { r1: [via("10.7.0.0/16", "10.9.1.2")] }));
    expect(forward).toMatchObject({ kind: "broken", why: { kind: "no-route", device: "r1" } });
  });

  it("for one address have priority over the connected subnet", () => {
    const spec = chain(2, { r2: [via("10.2.0.5/32", "10.9.1.1")] });
    const { forward } = pathOf(spec);
    expect(forward).toMatchObject({
      kind: "broken",
      why: { kind: "loop", devices: ["r1", "r2"], message: "routing loop: r1, r2, r1" },
    });
    expect(devices(forward)).toBe("h1 r1 r2 r1");
  });

  it("are selected by the lowest metric, and all used if their metrics are equal", () => {
    const spec = chain(2, { r1: [via("10.2.0.0/24", "10.9.1.2", 20), via("10.2.0.0/24", "10.9.1.3", 30)] });
    expect(devices(pathOf(spec).forward)).toBe("h1 r1 r2 h2");
    const broken = chain(2, { r1: [via("10.2.0.0/24", "10.9.1.2", 20), via("10.2.0.0/24", "10.9.1.3", 20)] });
    expect(pathOf(broken).forward).toMatchObject({
      kind: "broken",
      why: { message: "r1 uses the next hop 10.9.1.3, an address that no described device has" },
    });
  });

  it("to the router's own address form a loop", () => {
    expect(pathOf(chain(2, { r1: [via("10.2.0.0/24", "10.9.1.1")] })).forward).toMatchObject({
      kind: "broken",
      why: { kind: "loop", devices: ["r1"] },
    });
  });

  it("to a virtual address lead to its active router", () => {
    const spec = chain(3, { r1: [via("10.2.0.0/24", "10.9.1.3")] });
    const behind = (isUp: boolean): FabricSpec => ({
      ...spec,
      gateways: {
        ...spec.gateways,
        transit: {
          segment: "t1-2",
          kind: "vrrp",
          address: "10.9.1.3",
          members: [{ device: "r2", address: "10.9.1.2", isUp }],
        },
      },
    });
    expect(devices(pathOf(behind(true)).forward)).toBe("h1 r1 r2 r3 h2");
    expect(pathOf(behind(false)).forward).toMatchObject({
      kind: "broken",
      why: { kind: "no-gateway", gateway: "transit", message: "no member of transit is up" },
    });
  });

  it("include only the default route for an external endpoint without an address", () => {
    const spec = chain(2, { r1: [via("0.0.0.0/0", "10.9.1.2")], r2: [via("0.0.0.0/0", "10.8.0.1")] });
    const { forward } = pathOf({
      ...spec,
      segments: { ...spec.segments, out: { vlan: 40, subnets: ["10.8.0.0/30"] } },
      devices: {
        ...spec.devices,
        r2: {
          routes: [via("0.0.0.0/0", "10.8.0.1")],
          interfaces: [
            { segment: "t1-2", address: "10.9.1.2/30" },
            { segment: "out", address: "10.8.0.2/30" },
          ],
        },
        ext1: { interfaces: [{ segment: "out", address: "10.8.0.1/30" }] },
      },
      links: [...(spec.links ?? []), "r2/out ext1/in"],
      endpoints: { ...spec.endpoints, world: { kind: "external", device: "ext1", nics: [] } },
      flows: { f: "vm1 world 1" },
    });
    expect(forward.kind === "known" ? forward.waypoints : forward).toEqual([
      { device: "h1", role: "endpoint", name: "vm1" },
      { device: "r1", role: "gateway", name: "gw-left" },
      { device: "r2", role: "exit" },
      { device: "ext1", role: "endpoint", name: "world" },
    ]);
  });
});

describe("gateway of a sender", () => {
  const two = (nic: { readonly gateway?: string }, addresses = ["10.1.0.5"]): FabricSpec => ({
    ...chain(2),
    links: ["h1/up sw/h", "sw/r1 r1/h", "sw/r2 r2/x", "r1/to2 r2/to1", "h2/up r2/h"],
    gateways: {
      one: { segment: "left", kind: "static", address: "10.1.0.1", members: ["r1"] },
      other: { segment: "left", kind: "static", address: "fd00::1", members: ["r2"] },
      spare: { segment: "left", kind: "static", address: "10.1.0.2", members: ["r2"] },
      "gw-right": { segment: "right", kind: "static", address: "10.2.0.1", members: ["r2"] },
    },
    endpoints: {
      vm1: { kind: "vm", device: "h1", nics: [{ segment: "left", addresses, ...nic }] },
      vm2: "h2 right 10.2.0.5 fd02::5",
    },
  });

  it("is the gateway of the NIC", () => {
    expect(devices(pathOf(two({ gateway: "spare" })).forward)).toBe("h1 r2 h2");
  });

  it("is unknown if the segment has several gateways", () => {
    expect(pathOf(two({})).forward).toEqual({
      kind: "unknown",
      why: "left has the gateways one and spare, and it is unknown which one is used",
    });
  });

  it("has the IP version that both endpoints use", () => {
    const { forward } = pathOf(two({}, ["fd01::5"]));
    expect(forward.kind === "known" ? forward.waypoints[1] : forward).toEqual({
      device: "r2",
      role: "gateway",
      name: "other",
    });
  });

  it("is the only router of the segment if no gateway is described", () => {
    const spec = chain(2);
    const { "gw-left": _, ...gateways } = spec.gateways ?? {};
    const devicesOf = spec.devices as Readonly<Record<string, { readonly interfaces: readonly object[] }>>;
    const r1 = devicesOf["r1"];
    const withMigrationInterface = {
      ...r1,
      interfaces: [...(r1?.interfaces ?? []), { segment: "left", address: "10.1.0.1/24" }],
    };
    const { forward } = pathOf({
      ...spec,
      gateways,
      devices: { ...spec.devices, r1: withMigrationInterface } as FabricSpec["devices"] & object,
    });
    expect(devices(forward)).toBe("h1 r1 r2 h2");
    expect(pathOf({ ...spec, gateways }).forward).toMatchObject({
      kind: "broken",
      why: { kind: "no-gateway", message: "left has no gateway and no router" },
    });
  });
});
