import { describe, expect, it } from "vitest";
import { buildFabric } from "../fabric.fixture.ts";
import type { FabricSpec } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import type { Link, LinkFilters } from "../fabric.ts";
import { gatewayBarriers } from "./barriers.ts";
import { gatewayChoice } from "./choice.ts";
import type { GatewayChoice } from "./choice.ts";
import { electGateway } from "./election.ts";
import type { ElectionChange } from "./election.ts";

/** Three layer-3 switches in a row, s1 ── s2 ── s3, with one host each. s1 has the highest priority, s3 the lowest. */
function row(parts: Partial<FabricSpec> & { readonly kind?: "hsrp" | "vrrp" | "glbp"; readonly link?: Partial<Link> }) {
  const { kind = "vrrp", link = {}, ...spec } = parts;
  return indexFabric(
    buildFabric({
      segments: { web: { vlan: 10, subnets: ["10.1.10.0/24"] } },
      links: ["h1/up s1/p1", "h2/up s2/p1", "h3/up s3/p1", "s1/r s2/l", ["s2/r s3/l", link]],
      gateways: {
        gw: {
          segment: "web",
          kind,
          group: 10,
          address: "10.1.10.1",
          members: [
            { device: "s1", priority: 120, address: "10.1.10.2" },
            { device: "s2", priority: 110, address: "10.1.10.3" },
            { device: "s3", priority: 100, address: "10.1.10.4" },
          ],
        },
      },
      ...spec,
    }),
  );
}

type Row = ReturnType<typeof row>;

function gatewayOf(index: Row) {
  const gateway = index.gateway("gw");
  if (gateway === undefined) throw new Error("the fixture has a gateway");
  return gateway;
}

const actives = (index: Row, change?: ElectionChange): readonly string[] =>
  electGateway(index, gatewayOf(index), change)?.components.map(({ active }) => active) ?? [];

const election = (index: Row) => electGateway(index, gatewayOf(index));

const choice = (index: Row, from: string): GatewayChoice => gatewayChoice(index, gatewayOf(index), from);

const filtered = (filters: LinkFilters): Row => row({ link: { filters } });

const lastLink = "s2/r--s3/l";

describe("gateway election", () => {
  it("has one active router if all members receive each other's hellos", () => {
    expect(election(row({}))).toEqual({
      gateway: "gw",
      segment: "web",
      kind: "vrrp",
      components: [{ active: "s1", standby: "s2", members: ["s1", "s2", "s3"], certainty: "yes" }],
    });
  });

  it("exists only for HSRP and VRRP", () => {
    expect(election(row({ kind: "glbp" }))).toBeUndefined();
  });

  it("has one active router on each side of a link that drops hellos", () => {
    const index = filtered({ hello: "yes", virtualMac: "yes", gatewayArp: "yes" });
    expect(election(index)?.components).toEqual([
      { active: "s1", standby: "s2", members: ["s1", "s2"], certainty: "yes" },
      { active: "s3", members: ["s3"], certainty: "yes" },
    ]);
  });

  it("ignores a filter for another gateway", () => {
    expect(actives(filtered({ hello: "yes", virtualMac: "yes", gatewayArp: "yes", gateways: ["other"] }))).toEqual([
      "s1",
    ]);
  });

  it("has one active router in each part of a disconnected VLAN", () => {
    expect(actives(row({ ports: { "s2/r": "trunk 20" } }))).toEqual(["s1", "s3"]);
  });

  it("ignores members that are down", () => {
    const index = row({});
    expect(actives(index, { down: ["s1"] })).toEqual(["s2"]);
    expect(actives(index, { down: ["s1", "s2", "s3"] })).toEqual([]);
  });

  it("predicts the result of adding or removing a filter", () => {
    const filters = { hello: "yes", virtualMac: "yes", gatewayArp: "yes" } as const;
    expect(actives(row({}), { filter: { links: [lastLink], filters } })).toEqual(["s1", "s3"]);
    expect(actives(filtered(filters), { filter: { links: [lastLink], filters: { hello: "no" } } })).toEqual(["s1"]);
  });

  it("predicts failover and return: without preemption, the new active router stays active", () => {
    const index = row({ kind: "hsrp" });
    expect(actives(index, { down: ["s1"], incumbents: ["s1"] })).toEqual(["s2"]);
    expect(actives(index, { incumbents: ["s2"] })).toEqual(["s2"]);
    expect(actives(row({}), { incumbents: ["s2"] })).toEqual(["s1"]);
  });

  it("names the unknown port or filter if the result is uncertain", () => {
    const unread = row({ ports: { "s2/r": "unknown" } });
    expect(election(unread)?.components).toEqual([
      {
        active: "s1",
        standby: "s2",
        members: ["s1", "s2"],
        certainty: "unknown",
        why: `it is unknown whether ${lastLink} carries web`,
      },
      { active: "s3", members: ["s3"], certainty: "unknown", why: `it is unknown whether ${lastLink} carries web` },
    ]);
    const unsaid = filtered({ hello: "unknown", virtualMac: "no", gatewayArp: "no" });
    expect(election(unsaid)?.components[1]?.why).toBe(`it is unknown whether ${lastLink} drops hellos`);
  });

  it("is certain if no member is behind the unread port", () => {
    const index = row({ ports: { "s3/p1": "unknown" } });
    expect(election(index)?.components.map(({ certainty }) => certainty)).toEqual(["yes"]);
  });

  it("does not pass hellos through a host with two uplinks", () => {
    const index = row({
      links: ["h1/up s1/p1", "h1/up2 s3/p9", "h2/up s2/p1", "s1/r s2/l"],
    });
    expect(actives(index)).toEqual(["s1", "s3"]);
  });
});

describe("gateway of a host, by the filters between the switches", () => {
  it("is the only active router without filters", () => {
    expect(["h1", "h2", "h3"].map((from) => choice(row({}), from))).toEqual(
      Array.from({ length: 3 }, () => ({ kind: "known", device: "s1" })),
    );
  });

  it("is the active router on the host's side if hellos and the virtual MAC are filtered", () => {
    const index = filtered({ hello: "yes", virtualMac: "yes", gatewayArp: "yes" });
    expect(["h1", "h2", "h3"].map((from) => choice(index, from))).toEqual([
      { kind: "known", device: "s1" },
      { kind: "known", device: "s1" },
      { kind: "known", device: "s3" },
    ]);
    expect(gatewayBarriers(index, gatewayOf(index))).toMatchObject([{ links: [lastLink], effect: "isolated" }]);
  });

  it("is the same without an ARP filter, because ARP replies come from the virtual MAC", () => {
    const index = filtered({ hello: "yes", virtualMac: "yes", gatewayArp: "no" });
    expect(choice(index, "h3")).toEqual({ kind: "known", device: "s3" });
  });

  it.each([
    ["only hellos", { hello: "yes", virtualMac: "no", gatewayArp: "no" }],
    ["hellos and ARP", { hello: "yes", virtualMac: "no", gatewayArp: "yes" }],
  ] as const)("is nondeterministic if %s are filtered, because switches learn both active routers", (_, filters) => {
    const index = filtered(filters);
    for (const from of ["h1", "h3"])
      expect(choice(index, from)).toEqual({
        kind: "one-of",
        candidates: [
          { device: "s1", probability: 0.5 },
          { device: "s3", probability: 0.5 },
        ],
        isHashed: false,
        why: "s1 and s3 are both active for gw, and switches send frames to whichever sent a packet last",
      });
    expect(gatewayBarriers(index, gatewayOf(index))).toMatchObject([{ effect: "nondeterministic" }]);
  });

  it("does not exist behind a filter for only the virtual MAC, because frames are flooded and then dropped", () => {
    const index = filtered({ hello: "no", virtualMac: "yes", gatewayArp: "no" });
    expect(choice(index, "h2")).toEqual({ kind: "known", device: "s1" });
    expect(choice(index, "h3")).toEqual({
      kind: "none",
      why: `h3 does not learn the virtual MAC address of gw (active: s1): frames to it are flooded, and dropped on ${lastLink}`,
    });
    expect(gatewayBarriers(index, gatewayOf(index))).toMatchObject([{ effect: "cut-off" }]);
  });

  it("does not exist behind a filter for only the gateway's ARP", () => {
    const index = filtered({ hello: "no", virtualMac: "no", gatewayArp: "yes" });
    expect(choice(index, "h2")).toEqual({ kind: "known", device: "s1" });
    expect(choice(index, "h3")).toEqual({
      kind: "none",
      why: `ARP requests for 10.1.10.1 get no answer at h3: they are dropped on ${lastLink}`,
    });
  });

  it("is the only active router if no member is behind a filter for hellos", () => {
    const index = row({
      link: { filters: { hello: "yes", virtualMac: "no", gatewayArp: "no" } },
      gateways: {
        gw: {
          segment: "web",
          kind: "vrrp",
          address: "10.1.10.1",
          members: [
            { device: "s1", priority: 120 },
            { device: "s2", priority: 110 },
          ],
        },
      },
    });
    expect(choice(index, "h3")).toEqual({ kind: "known", device: "s1" });
    expect(gatewayBarriers(index, gatewayOf(index))).toMatchObject([{ effect: "none" }]);
  });

  it("is unknown behind a filter with unknown settings", () => {
    const index = filtered({ hello: "yes", virtualMac: "unknown", gatewayArp: "no" });
    expect(choice(index, "h3")).toEqual({
      kind: "unknown",
      why: `it is unknown whether ${lastLink} drops frames of the virtual MAC address`,
    });
    expect(gatewayBarriers(index, gatewayOf(index))).toMatchObject([{ effect: "unknown" }]);
  });

  it("is unknown if the filter's settings are incomplete", () => {
    expect(choice(filtered({ hello: "yes" }), "h3").kind).toBe("unknown");
  });

  it("is unknown only behind an unread port", () => {
    const index = row({ ports: { "h3/up": "unknown" } });
    expect(choice(index, "h3")).toEqual({ kind: "unknown", why: "it is unknown whether h3/up--s3/p1 carries web" });
    expect(choice(index, "h1")).toEqual({ kind: "known", device: "s1" });
  });

  it("does not exist if all members are down", () => {
    const index = row({
      gateways: {
        gw: { segment: "web", kind: "vrrp", address: "10.1.10.1", members: [{ device: "s1", isUp: false }] },
      },
    });
    expect(choice(index, "h1")).toEqual({ kind: "none", why: "no member of gw is up" });
  });
});
