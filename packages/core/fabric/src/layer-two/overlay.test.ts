import { describe, expect, it } from "vitest";
import { indexFabric } from "../fabric-index.ts";
import type { FabricSpec } from "../fabric.fixture.ts";
import { buildFabric } from "../fabric.fixture.ts";
import { mtuPathState } from "../findings/mtu-path.ts";
import { duplicates } from "../findings/duplicate.ts";
import { bridgedPath } from "./bridged-path.ts";
import { segmentReach } from "./segment-reach.ts";
import { segmentTopology } from "./segment-topology.ts";

/** Three leaves with VTEPs and two spines. The links between them are routed and carry no VLAN. */
const leafSpine = {
  segments: { web: { vlan: 10, vni: 10_010 }, db: 20 },
  devices: {
    l1: { vtep: { address: "10.0.0.1" } },
    l2: { vtep: { address: "10.0.0.2" } },
    l3: { vtep: { address: "2001:db8::3" } },
  },
  ports: Object.fromEntries(
    ["l1", "l2", "l3"].flatMap((leaf) => [
      [`${leaf}/s1`, { vlans: { kind: "trunk" as const, trunks: [] }, mtu: 9000 }],
      [`${leaf}/s2`, { vlans: { kind: "trunk" as const, trunks: [] }, mtu: 9000 }],
    ]),
  ),
  links: [
    ...["l1", "l2", "l3"].flatMap((leaf) => [`${leaf}/s1 s1/${leaf}`, `${leaf}/s2 s2/${leaf}`]),
    "h1/up0 l1/h1",
    "h2/up0 l2/h2",
    "h3/up0 l3/h3",
  ],
} satisfies FabricSpec;

const crossingsIn = (spec: FabricSpec, from: string, to: string): readonly string[] => {
  const path = bridgedPath(indexFabric(buildFabric(spec)), "web", from, to);
  return path.kind === "known"
    ? path.crossings.map(({ link, vlan, share }) => `${link} ${vlan} ${share}`)
    : [path.kind];
};

describe("VXLAN overlay", () => {
  it("connects the VTEPs of an island only with each other, and names the leaf as the gap", () => {
    const islands = [{ name: "pod", vlans: [10] }];
    const devices = {
      ...leafSpine.devices,
      l1: { vtep: { address: "10.0.0.1", islands } },
      l2: { vtep: { address: "10.0.0.2", islands } },
    };
    const ports = Object.fromEntries(
      Object.entries(leafSpine.ports).map(([name, port]) => [name, { ...port, isRouted: true as const }]),
    );
    const index = indexFabric(buildFabric({ ...leafSpine, devices, ports }));
    expect(segmentReach(index, "web", "h1", "h2").kind).toBe("reached");
    expect(segmentReach(index, "web", "h1", "h3")).toMatchObject({
      gaps: [{ device: "l1", isInTunnel: true }],
      repair: [],
    });
  });

  it("connects the VTEPs of a segment over all equal paths of the underlay", () => {
    expect(crossingsIn(leafSpine, "h1", "h2")).toEqual([
      "h1/up0--l1/h1 10 1",
      "l1/s1--s1/l1 10 0.5",
      "l1/s2--s2/l1 10 0.5",
      "l2/s1--s1/l2 10 0.5",
      "l2/s2--s2/l2 10 0.5",
      "h2/up0--l2/h2 10 1",
    ]);
    const path = bridgedPath(indexFabric(buildFabric(leafSpine)), "web", "h1", "h2");
    expect(path).toMatchObject({ certainty: "yes", latencyUs: { known: true, value: 20 }, mtu: 8950 });
    expect(bridgedPath(indexFabric(buildFabric(leafSpine)), "web", "h3", "h2")).toMatchObject({ mtu: 8930 });
  });

  it("exists only for segments with a VNI, at VTEPs that have the VLAN", () => {
    const index = indexFabric(buildFabric(leafSpine));
    expect(segmentReach(index, "db", "h1", "h2")).toMatchObject({ kind: "missing" });
    expect(segmentTopology(index, "web").components).toEqual([["h1", "h2", "h3", "l1", "l2", "l3"]]);
    expect(segmentTopology(index, "web").edges.filter(({ kind }) => kind === "overlay")).toEqual([
      { links: [], a: ["l1"], b: ["l2", "l3"], kind: "overlay", carries: "yes" },
      { links: [], a: ["l2"], b: ["l1", "l3"], kind: "overlay", carries: "yes" },
      { links: [], a: ["l3"], b: ["l1", "l2"], kind: "overlay", carries: "yes" },
    ]);
    const lacking = { ...leafSpine.devices, l2: { vtep: { address: "10.0.0.2" }, vlans: [20] } };
    expect(segmentTopology(indexFabric(buildFabric({ ...leafSpine, devices: lacking })), "web").components).toEqual([
      ["h1", "h3", "l1", "l3"],
    ]);
  });

  it("works without one spine, but not with a disconnected underlay", () => {
    const withoutSpine = (...spines: string[]): FabricSpec => ({
      ...leafSpine,
      links: leafSpine.links.filter((link) => !spines.some((spine) => link.includes(` ${spine}/l2`))),
    });
    expect(crossingsIn(withoutSpine("s1"), "h1", "h2")).toEqual([
      "h1/up0--l1/h1 10 1",
      "l1/s2--s2/l1 10 1",
      "l2/s2--s2/l2 10 1",
      "h2/up0--l2/h2 10 1",
    ]);
    expect(crossingsIn(withoutSpine("s1", "s2"), "h1", "h2")).toEqual(["no-reach"]);
  });

  it("ends at either switch of an MLAG pair, and uses the peer link only for a host that is connected to one of them", () => {
    const spec: FabricSpec = {
      ...leafSpine,
      devices: {
        l1: { vtep: { address: "10.0.0.1" } },
        l2: { vtep: { address: "10.0.0.9" }, mlag: "pair" },
        l3: { vtep: { address: "10.0.0.9" }, mlag: "pair" },
      },
      ports: {
        ...leafSpine.ports,
        "h4/up0": { lag: "b" },
        "h4/up1": { lag: "b" },
        "l2/h4": { lag: "p" },
        "l3/h4": { lag: "p" },
      },
      links: [...leafSpine.links, ["l2/p l3/p", { kind: "peer-link" }], "h4/up0 l2/h4", "h4/up1 l3/h4"],
    };
    expect(crossingsIn(spec, "h1", "h4")).toEqual([
      "h1/up0--l1/h1 10 1",
      "l1/s1--s1/l1 10 0.5",
      "l1/s2--s2/l1 10 0.5",
      "l2/s1--s1/l2 10 0.25",
      "l2/s2--s2/l2 10 0.25",
      "l3/s1--s1/l3 10 0.25",
      "l3/s2--s2/l3 10 0.25",
      "h4/up0--l2/h4 10 0.5",
      "h4/up1--l3/h4 10 0.5",
    ]);
    expect(crossingsIn(spec, "h1", "h2").slice(-2)).toEqual(["l2/p--l3/p 10 0.5", "h2/up0--l2/h2 10 1"]);
    expect(crossingsIn(spec, "h2", "h3")).toEqual(["h2/up0--l2/h2 10 1", "l2/p--l3/p 10 1", "h3/up0--l3/h3 10 1"]);
  });

  it("can end at a host, but does not lead through a host", () => {
    const spec: FabricSpec = {
      segments: { web: { vlan: 10, vni: 10_010 } },
      devices: {
        h1: { kind: "host", vtep: { address: "10.0.0.1" } },
        h2: { kind: "host", vtep: { address: "10.0.0.2" } },
      },
      ports: { "h1/up0": "trunk none", "h2/up0": "trunk none" },
      links: ["h1/up0 s1/h1", "h2/up0 s2/h2", "s1/x s3/x", "s3/y s2/y", "s1/h9 h9/up0", "h9/up1 s2/h9"],
    };
    expect(crossingsIn(spec, "h1", "h2")).toEqual([
      "h1/up0--s1/h1 10 1",
      "s1/x--s3/x 10 1",
      "s2/y--s3/y 10 1",
      "h2/up0--s2/h2 10 1",
    ]);
  });

  it("is not used between VTEPs with a direct link", () => {
    const spec = { ...leafSpine, links: [...leafSpine.links, "l1/x l2/x"] };
    expect(crossingsIn(spec, "h1", "h2")).toEqual(["h1/up0--l1/h1 10 1", "l1/x--l2/x 10 1", "h2/up0--l2/h2 10 1"]);
    expect(segmentTopology(indexFabric(buildFabric(spec)), "web").loops).toMatchObject([
      { links: ["l1/x--l2/x"], certainty: "unknown", message: expect.stringContaining("overlay") },
    ]);
  });
});

describe("the underlay", () => {
  const routed = { vlans: { kind: "trunk", trunks: [] }, isRouted: true, mtu: 9000 } as const;
  const uplinks = ["l1/s1 s1/l1", "l2/s1 s1/l2", "l3/s2 s2/l3", "l4/s2 s2/l4", "s1/s2 s2/s1"];
  const vtep = (last: number) => ({ vtep: { address: `10.0.0.${last}` } });
  /** Two pods with two leaves each. */
  const pods = ({ devices, ports, links = [], segments }: FabricSpec = {}) =>
    indexFabric(
      buildFabric({
        segments: { web: { vlan: 10, vni: 10 }, ...segments },
        devices: { l1: vtep(1), l2: vtep(2), l3: vtep(3), l4: vtep(4), ...devices },
        ports: {
          ...Object.fromEntries(uplinks.flatMap((link) => link.split(" ")).map((end) => [end, routed])),
          ...ports,
        },
        links: [...uplinks, "h1/up l1/h1", "h4/up l4/h4", ...links],
      }),
    );
  const reachIn = (spec: FabricSpec): string => segmentReach(pods(spec), "web", "h1", "h4").kind;
  const shut = { "l4/s2": { ...routed, isEnabled: false } };
  const transit = { segments: { transit: 99 } };
  const inTransit = (last: number) => ({
    ...vtep(last),
    interfaces: [{ segment: "transit", address: `10.9.0.${last}/24` }],
  });

  it("uses a trunk between two leaves only if both have an address in one of its VLANs", () => {
    const trunk = { ...transit, ports: { ...shut, "l3/x": "trunk 99", "l4/x": "trunk 99" }, links: ["l3/x l4/x"] };
    expect(reachIn({ ...trunk, devices: { l3: inTransit(3), l4: inTransit(4) } })).toBe("reached");
    expect(reachIn(trunk)).toBe("missing");
  });

  it("does not leave a switch by the link group on which it arrived", () => {
    const behindSwitch = (lag: string): FabricSpec => ({
      ...transit,
      devices: { l3: inTransit(3), l4: inTransit(4), acc: { vlans: [99] } },
      ports: { ...shut, "acc/a": { lag: "po1" }, "acc/b": { lag } },
      links: ["acc/a l3/acc", "acc/b l4/acc"],
    });
    expect(reachIn(behindSwitch("po2"))).toBe("reached");
    expect(reachIn(behindSwitch("po1"))).not.toBe("reached");
  });

  it("needs an address for each VTEP, which only a pair may share", () => {
    const pair = { ...vtep(3), mlag: "pair" };
    expect(duplicates(pods({ devices: { l2: pair, l3: pair } }))).toEqual([]);
    const copied = { devices: { l4: vtep(2) } };
    expect(duplicates(pods(copied))).toMatchObject([{ severity: "block", subjects: ["10.0.0.2", "l2", "l4"] }]);
    expect([reachIn({}), reachIn(copied)]).toEqual(["reached", "missing"]);
  });

  it.each(["l2/s1", "s1/s2", "s2/l4"])("needs room at %s for the header of a default packet", (port) => {
    const findingsWith = (mtu: number) => mtuPathState(pods({ ports: { [port]: { ...routed, mtu } } }));
    expect(findingsWith(1550)).toEqual([]);
    expect(findingsWith(1549)).toMatchObject([{ severity: "warn", certainty: "yes", subjects: [port, "web"] }]);
  });
});
