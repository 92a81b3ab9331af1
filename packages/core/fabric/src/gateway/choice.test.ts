import { describe, expect, it } from "vitest";
import { buildFabric } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import type { GatewayKind, GatewayMember, LinkFilters, Nic } from "../fabric.ts";
import { gatewayChoice } from "./choice.ts";
import type { GatewayChoice } from "./choice.ts";

interface Setup {
  readonly kind: GatewayKind;
  readonly members: readonly (string | GatewayMember)[];
  readonly filters?: LinkFilters;
  readonly mlag?: boolean;
}

/**
 * Returns the gateway choice of a host. Two leaves are connected to a spine, h1 and h2 to one leaf each, h3 to both.
 *
 *     h1 ── l1 ── sp ── l2 ── h2      h3 ── l1, l2
 */
function choiceFrom(
  { kind, members, filters, mlag = false }: Setup,
  from: string,
  nic?: Pick<Nic, "forwarder">,
): GatewayChoice {
  const index = indexFabric(
    buildFabric({
      segments: { web: { vlan: 10, subnets: ["10.1.10.0/24"] } },
      devices: mlag ? { l1: { mlag: "pair" }, l2: { mlag: "pair" } } : {},
      links: [
        "h1/up l1/p1",
        "h2/up l2/p1",
        "h3/up1 l1/p3",
        "h3/up2 l2/p3",
        "l1/up sp/l1",
        ["l2/up sp/l2", filters === undefined ? {} : { filters }],
        ...(mlag ? ["l1/peer l2/peer"] : []),
      ],
      ports: mlag
        ? { "h3/up1": { lag: "b" }, "h3/up2": { lag: "b" }, "l1/p3": { lag: "po3" }, "l2/p3": { lag: "po3" } }
        : {},
      gateways: { gw: { segment: "web", kind, group: 1, address: "10.1.10.1", members } },
    }),
  );
  const gateway = index.gateway("gw");
  if (gateway === undefined) throw new Error("the fixture has a gateway");
  return gatewayChoice(index, gateway, from, nic);
}

const known = (device: string): GatewayChoice => ({ kind: "known", device });

function probabilities(choice: GatewayChoice): Readonly<Record<string, number>> | string {
  return choice.kind === "one-of"
    ? Object.fromEntries(choice.candidates.map(({ device, probability }) => [device, probability]))
    : choice.kind;
}

describe("GLBP gateway", () => {
  const members = ["l1", "l2"];

  it("is the forwarder in the host's ARP cache, at any distance", () => {
    expect(choiceFrom({ kind: "glbp", members }, "h1", { forwarder: "l2" })).toEqual(known("l2"));
  });

  it("is each forwarder with its probability if the ARP cache is unknown", () => {
    expect(probabilities(choiceFrom({ kind: "glbp", members }, "h1"))).toEqual({ l1: 0.5, l2: 0.5 });
  });

  it("has probabilities by the weight of the forwarders, which is 100 by default", () => {
    const weighted = [{ device: "l1", weight: 300 }, "l2"];
    expect(probabilities(choiceFrom({ kind: "glbp", members: weighted }, "h1"))).toEqual({ l1: 0.75, l2: 0.25 });
    const idle = [
      { device: "l1", weight: 0 },
      { device: "l2", weight: 10 },
    ];
    expect(choiceFrom({ kind: "glbp", members: idle }, "h1")).toEqual(known("l2"));
  });

  it("is one of the other members if the forwarder is down", () => {
    const down = [{ device: "l1", isUp: false }, "l2", "sp"];
    expect(choiceFrom({ kind: "glbp", members: down }, "h1", { forwarder: "l1" })).toMatchObject({
      kind: "one-of",
      why: "the forwarder l1 is not available, and it is unknown which member of gw took over its virtual MAC address",
    });
  });

  it("is never behind a filter", () => {
    const filters = { hello: "yes", virtualMac: "yes", gatewayArp: "yes" } as const;
    expect(choiceFrom({ kind: "glbp", members, filters }, "h1")).toEqual(known("l1"));
    expect(choiceFrom({ kind: "glbp", members: ["l2"], filters }, "h1").kind).toBe("none");
  });
});

describe("anycast gateway", () => {
  it("is the sender's leaf, or the sender itself if it is a member", () => {
    expect(choiceFrom({ kind: "anycast", members: ["l1", "l2"] }, "h1")).toEqual(known("l1"));
    expect(choiceFrom({ kind: "anycast", members: ["h1", "h2"] }, "h1")).toEqual(known("h1"));
  });

  it("is the next member on the path if the leaf does not have the address", () => {
    const members = [{ device: "l1", hasAddress: "no" } as const, "sp", "l2"];
    expect(choiceFrom({ kind: "anycast", members }, "h1")).toEqual(known("sp"));
    expect(choiceFrom({ kind: "proxy", members }, "h1")).toEqual(known("sp"));
  });

  it("is unknown if it is unknown whether the leaf has the address", () => {
    const members = [{ device: "l1", hasAddress: "unknown" } as const, "sp"];
    expect(choiceFrom({ kind: "anycast", members }, "h1")).toEqual({
      kind: "unknown",
      why: "it is unknown whether l1 has the address of gateway gw",
    });
    expect(choiceFrom({ kind: "anycast", members }, "h2")).toEqual(known("sp"));
  });

  it("does not exist if no member has the address", () => {
    expect(choiceFrom({ kind: "anycast", members: [{ device: "l1", hasAddress: "no" }] }, "h1")).toEqual({
      kind: "none",
      why: "h1 reaches no member of gateway gw that has the address 10.1.10.1",
    });
  });

  it("is either leaf for a host with uplinks to both", () => {
    const choice = choiceFrom({ kind: "anycast", members: ["l1", "l2"] }, "h3");
    expect(probabilities(choice)).toEqual({ l1: 0.5, l2: 0.5 });
    expect(choice).toMatchObject({ isHashed: false, why: "l1 and l2 are equally near to h3" });
  });

  it("is not reached through a host", () => {
    const members = [{ device: "l1", hasAddress: "no" } as const, "l2", "sp"];
    expect(choiceFrom({ kind: "anycast", members }, "h1")).toEqual(known("sp"));
  });
});

describe("gateway of an MLAG pair", () => {
  it("is the member that receives the frame", () => {
    expect(choiceFrom({ kind: "mlag", members: ["l1", "l2"], mlag: true }, "h1")).toEqual(known("l1"));
    expect(choiceFrom({ kind: "mlag", members: ["l1", "l2"], mlag: true }, "h3")).toMatchObject({
      kind: "one-of",
      isHashed: true,
    });
  });
});

describe("gateway at a fixed place", () => {
  it.each(["central", "static"] as const)("%s: is the only member, at any distance", (kind) => {
    expect(["h1", "h2", "h3"].map((from) => choiceFrom({ kind, members: ["l2"] }, from))).toEqual([
      known("l2"),
      known("l2"),
      known("l2"),
    ]);
  });

  it("is the nearest member that is up", () => {
    expect(choiceFrom({ kind: "central", members: ["l1", "l2"] }, "h2")).toEqual(known("l2"));
    expect(choiceFrom({ kind: "central", members: ["l1", { device: "l2", isUp: false }] }, "h2")).toEqual(known("l1"));
  });
});

describe.each(["hsrp", "vrrp"] as const)("%s gateway on an MLAG pair", (kind) => {
  const members = [{ device: "l1", priority: 110 }, "l2"];

  it("is either switch, regardless of which one is active", () => {
    expect(choiceFrom({ kind, members, mlag: true }, "h1")).toEqual(known("l1"));
    expect(choiceFrom({ kind, members, mlag: true }, "h2")).toEqual(known("l2"));
    expect(choiceFrom({ kind, members, mlag: true }, "h3")).toMatchObject({ kind: "one-of", isHashed: true });
    expect(probabilities(choiceFrom({ kind, members, mlag: true }, "h3"))).toEqual({ l1: 0.5, l2: 0.5 });
  });

  it("is only the active switch if the other one is not in the group or down", () => {
    expect(choiceFrom({ kind, members: ["l1"], mlag: true }, "h2")).toEqual(known("l1"));
    expect(choiceFrom({ kind, members: ["l1", { device: "l2", isUp: false }], mlag: true }, "h2")).toEqual(known("l1"));
  });

  it("is the pair of the active router if the group contains two pairs", () => {
    const pair = (site: string, priority: number) =>
      [1, 2].map((number) => ({ device: `${site}${number}`, priority: priority + number }));
    const index = indexFabric(
      buildFabric({
        segments: { web: { vlan: 10, subnets: ["10.1.10.0/24"] } },
        devices: { a1: { mlag: "a" }, a2: { mlag: "a" }, b1: { mlag: "b" }, b2: { mlag: "b" } },
        links: ["a1/p a2/p", "b1/p b2/p", "a1/x b1/x", "a2/x b2/x", "h1/e0 a2/h", "h2/e0 b2/h"],
        ports: Object.fromEntries(["a1/x", "a2/x", "b1/x", "b2/x"].map((end) => [end, { lag: "dci" }])),
        gateways: {
          gw: { segment: "web", kind, group: 1, address: "10.1.10.1", members: [...pair("a", 110), ...pair("b", 90)] },
        },
      }),
    );
    const gateway = index.gateway("gw");
    if (gateway === undefined) throw new Error("the fixture has a gateway");
    expect(gatewayChoice(index, gateway, "h1")).toEqual(known("a2"));
    expect(probabilities(gatewayChoice(index, gateway, "h2"))).toEqual({ a1: 0.5, a2: 0.5 });
  });
});
