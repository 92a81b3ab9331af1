/** Symmetric and asymmetric routing between VXLAN tunnel endpoints. They need different segments on the leaves. */
import { describe, expect, it } from "vitest";
import type { FabricSpec } from "../fabric.fixture.ts";
import { buildFabric } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import type { Device } from "../fabric.ts";
import { flowPath } from "./flow-path.ts";
import type { FlowPath } from "../traffic-path.ts";

/** Two leaves and two spines. l1 has the red segment and l2 the blue one. If `everywhere` is true, both have both. */
function pathOf(irb: "asymmetric" | "symmetric", everywhere: boolean, vrf?: string): FlowPath {
  const members = (own: string): readonly string[] => (everywhere ? ["l1", "l2"] : [own]);
  const index = indexFabric(
    buildFabric({
      segments: {
        red: { vlan: 10, vni: 10010, subnets: ["10.1.0.0/24"], vrf: "tenant" },
        blue: { vlan: 20, vni: 10020, subnets: ["10.2.0.0/24"], vrf: vrf ?? "tenant" },
      },
      devices: {
        l1: { vtep: { address: "10.0.0.1", irb }, vlans: everywhere ? [10, 20] : [10] },
        l2: { vtep: { address: "10.0.0.2", irb }, vlans: everywhere ? [10, 20] : [20] },
      },
      ports: Object.fromEntries(
        ["l1/s1", "l1/s2", "l2/s1", "l2/s2", "s1/l1", "s2/l1", "s1/l2", "s2/l2"].map((end) => [
          end,
          { vlans: { kind: "trunk", trunks: [] } as const, mtu: 9216 },
        ]),
      ),
      links: ["h1/up l1/h", "h2/up l2/h", "l1/s1 s1/l1", "l1/s2 s2/l1", "l2/s1 s1/l2", "l2/s2 s2/l2"],
      gateways: {
        "gw-red": { segment: "red", kind: "anycast", address: "10.1.0.1", members: members("l1") },
        "gw-blue": { segment: "blue", kind: "anycast", address: "10.2.0.1", members: members("l2") },
      },
      endpoints: { vm1: "h1 red 10.1.0.5", vm2: "h2 blue 10.2.0.5" },
      flows: { f: "vm1 vm2 1" },
    }),
  );
  const [flow] = index.fabric.flows;
  if (flow === undefined) throw new Error("no flow");
  return flowPath(index, flow);
}

function shares(path: FlowPath): Readonly<Record<string, number>> {
  const { forward } = path;
  if (forward.kind !== "known") throw new Error(`the path is ${JSON.stringify(forward)}`);
  return Object.fromEntries(
    forward.legs.flatMap(({ crossings }) => crossings).map(({ from, to, share }) => [`${from} ${to}`, share]),
  );
}

const links = { "h1 l1": 1, "l1 s1": 0.5, "l1 s2": 0.5, "s1 l2": 0.5, "s2 l2": 0.5, "l2 h2": 1 };

const devicesOnPath = (path: FlowPath): readonly string[] =>
  [path.forward, path.reverse].map((flowPath) =>
    flowPath.kind === "known" ? flowPath.waypoints.map(({ device }) => device).join(" ") : flowPath.kind,
  );

describe("asymmetric routing", () => {
  it("uses only the first leaf, which sends packets over the VNI of the target segment", () => {
    const path = pathOf("asymmetric", true);
    expect(devicesOnPath(path)).toEqual(["h1 l1 h2", "h2 l2 h1"]);
    expect(shares(path)).toEqual(links);
    expect(path.isAsymmetric).toBe("yes");
  });

  it("fails on a leaf without the target segment", () => {
    expect(pathOf("asymmetric", false).forward).toMatchObject({
      kind: "broken",
      why: {
        kind: "no-route",
        device: "l1",
        message: "l1 uses asymmetric routing but is not a member of blue (VNI 10020)",
      },
    });
  });
});

describe("symmetric routing", () => {
  it.each([true, false])("uses both leaves and the same links (all segments on both leaves: %s)", (everywhere) => {
    const path = pathOf("symmetric", everywhere);
    expect(devicesOnPath(path)).toEqual(["h1 l1 l2 h2", "h2 l2 l1 h1"]);
    expect(shares(path)).toEqual(links);
    expect(path.isAsymmetric).toBe("no");
    // Outer IPv4, UDP, VXLAN and inner Ethernet headers are 50 bytes.
    expect(path.forward.kind === "known" ? path.forward.mtu : 0).toBe(9216 - 50);
  });

  it("stays within the VRF", () => {
    expect(pathOf("symmetric", false, "other").forward).toMatchObject({ kind: "broken", why: { kind: "no-route" } });
  });
});

describe("subnets that exist on one leaf only", () => {
  type Vtep = NonNullable<Device["vtep"]>;

  /** The subnets have no VNI. The external device ext1 is connected to the border leaf l3 in the same VRF. */
  const specOf = (irb: Partial<Record<"l1" | "l2" | "l3", Vtep["irb"]>>, isUp = true): FabricSpec => ({
    segments: {
      east: { vlan: 11, subnets: ["10.1.0.0/24"], vrf: "shop" },
      west: { vlan: 12, subnets: ["10.2.0.0/24"], vrf: "shop" },
      exit: { vlan: 13, subnets: ["10.3.0.0/24"], vrf: "shop" },
      core: { vlan: 900, subnets: ["10.99.0.0/24"] },
    },
    devices: Object.fromEntries(
      (["l1", "l2", "l3"] as const).map((leaf, at) => [
        leaf,
        { vtep: { address: `10.0.0.${at}`, ...(irb[leaf] !== undefined && { irb: irb[leaf] }) }, interfaces },
      ]),
    ),
    links: ["h1/up l1/h", "h2/up l2/h", "ext1/up l3/x", "l1/s s1/l1", ["l2/s s1/l2", { isUp }], "l3/s s1/l3"],
    ports: { "l1/s": "access 900", "l2/s": "access 900", "l3/s": "access 900" },
    gateways: {
      east: { segment: "east", kind: "static", address: "10.1.0.1", members: ["l1"] },
      west: { segment: "west", kind: "static", address: "10.2.0.1", members: ["l2"] },
      exit: { segment: "exit", kind: "static", address: "10.3.0.1", members: ["l3"] },
    },
    endpoints: {
      vm1: "h1 east 10.1.0.5",
      vm2: "h2 west 10.2.0.5",
      client: { kind: "external", device: "ext1", nics: [{ segment: "exit", addresses: ["10.3.0.9"] }] },
    },
  });
  const interfaces = [{ segment: "core", address: "10.99.0.1/24" }];
  const between = (spec: FabricSpec, from: string, to: string): FlowPath =>
    flowPath(indexFabric(buildFabric(spec)), { name: "f", from, to, rateBps: 0 });
  const symmetric = { l1: "symmetric", l2: "symmetric", l3: "symmetric" } as const;

  it("are routed over the L3 VNI of their VRF, also to external endpoints", () => {
    expect(devicesOnPath(between(specOf(symmetric), "vm1", "vm2"))).toEqual(["h1 l1 l2 h2", "h2 l2 l1 h1"]);
    expect(devicesOnPath(between(specOf(symmetric), "vm1", "client"))).toEqual(["h1 l1 l3 ext1", "ext1 l3 l1 h1"]);
  });

  it("are disconnected if the underlay is disconnected", () => {
    expect(between(specOf(symmetric, false), "vm1", "vm2").forward).toMatchObject({
      kind: "broken",
      why: { kind: "no-route", message: "l1 has no route to west" },
    });
  });

  it("are disconnected by a leaf with asymmetric routing, and may be by a leaf with unknown routing", () => {
    expect(between(specOf({ ...symmetric, l2: "asymmetric" }), "vm1", "vm2").forward.kind).toBe("broken");
    expect(between(specOf({ l1: "symmetric" }), "vm1", "vm2").forward).toEqual({
      kind: "unknown",
      why: "it is unknown whether the VXLAN tunnel endpoints l1 and l2 route to west: add vtep.irb to the fabric document",
    });
  });

  it("are reached through both leaves of an MLAG pair", () => {
    const spec = specOf(symmetric);
    const west = { segment: "west", kind: "hsrp", address: "10.2.0.1", members: ["l2", "l3"] } as const;
    const { forward } = between(
      {
        ...spec,
        devices: {
          ...spec.devices,
          l2: { vtep: { address: "10.0.0.9", irb: "symmetric" }, mlag: "pair", interfaces },
          l3: { vtep: { address: "10.0.0.9", irb: "symmetric" }, mlag: "pair", interfaces },
        },
        links: ["h1/up l1/h", "h2/up l2/h", "h2/up2 l3/h", "l2/p l3/p", "l1/s s1/l1", "l2/s s1/l2", "l3/s s1/l3"],
        ports: {
          ...spec.ports,
          ...Object.fromEntries(["h2/up", "h2/up2", "l2/h", "l3/h"].map((end) => [end, { lag: "po1" }])),
        },
        gateways: { ...spec.gateways, west },
        endpoints: { vm1: "h1 east 10.1.0.5", vm2: "h2 west 10.2.0.5" },
      },
      "vm1",
      "vm2",
    );
    expect(forward).toMatchObject({ kind: "known" });
    expect(forward.kind === "known" ? forward.waypoints.map(({ device }) => device) : []).toEqual([
      "h1",
      "l1",
      "l2",
      "l3",
      "h2",
    ]);
  });
});
