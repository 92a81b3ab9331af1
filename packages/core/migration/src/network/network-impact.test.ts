import { emptyFabric } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { describe, expect, it } from "vitest";
import { fabric, facts } from "../checks/facts.fixture.ts";
import { batchImpact, networkImpact } from "./network-impact.ts";

const predicted = { totalMs: 1_000, downtimeMs: 100, bytes: 1_000_000, rounds: 2, converges: true, basis: "a guess" };

/** web1 on h1 exchanges data with a client behind sw1. The migration network is described, too. */
function described(change: Partial<Fabric> = {}): Fabric {
  const base = fabric();
  const addresses = { h1: "10.20.0.1", h2: "10.20.0.2" } as Readonly<Record<string, string>>;
  return {
    ...emptyFabric,
    ...base,
    segments: [
      { name: "web", vlan: 10, subnets: ["10.10.0.0/24"] },
      { name: "migration", vlan: 20, subnets: ["10.20.0.0/24"] },
    ],
    devices: base.devices.map((device) => {
      const address = addresses[device.name];
      return address === undefined ? device : { ...device, migration: { segment: "migration", address } };
    }),
    endpoints: [
      { name: "web1", kind: "vm", device: "h1", nics: [{ segment: "web", addresses: ["10.10.0.5"] }] },
      { name: "client", kind: "server", device: "sw1", nics: [{ segment: "web", addresses: ["10.10.0.9"] }] },
    ],
    flows: [{ name: "users", from: "client", to: "web1", rateBps: 1e6 }],
    ...change,
  };
}

describe("networkImpact", () => {
  it("lists the links of the memory with direction and expected bytes", () => {
    const { network } = networkImpact(facts({ fabric: described() }), predicted);
    expect(network.links).toEqual([
      { link: "h1/uplink--sw1/p1", from: "h1", to: "sw1", predictedBytes: 1_000_000, measuredBytes: null },
      { link: "h2/uplink--sw1/p2", from: "sw1", to: "h2", predictedBytes: 1_000_000, measuredBytes: null },
    ]);
  });

  it("lists only flows whose path changes, with both paths", () => {
    const other = { name: "backup", from: "client", to: "client", rateBps: 1 };
    const { network } = networkImpact(
      facts({ fabric: described({ flows: [...described().flows, other] }) }),
      predicted,
    );
    expect(network.flows).toEqual([
      {
        flow: "users",
        before: "sw1 > h1; back h1 > sw1",
        after: "sw1 > h2; back h2 > sw1",
        roundTripDeltaUs: null,
        siteCrossingsBefore: 0,
        siteCrossingsAfter: 0,
      },
    ]);
  });

  it("blocks if a VLAN does not reach the target, and prints the fix", () => {
    const broken = fabric({ "sw1/p2": { kind: "trunk", trunks: [20] } });
    const { checks } = networkImpact(facts({ fabric: { ...described(), devices: broken.devices } }), predicted);
    expect(checks).toContainEqual(
      expect.objectContaining({
        rule: "vlan-path",
        severity: "block",
        subject: "sw1/p2",
        fix: expect.stringContaining("10") as string,
      }),
    );
  });

  it("reports only links that are full without the move, because a move leaves room for other traffic", () => {
    const rulesWith = (rateBps: number): readonly string[] => {
      const busy = described({ flows: [{ name: "users", from: "web1", to: "client", rateBps }] });
      const links = busy.links.map((link) => ({ ...link, capacityBps: 1e9 }));
      return networkImpact(facts({ fabric: { ...busy, links } }), predicted).checks.map(({ rule }) => rule);
    };
    expect(rulesWith(600e6)).not.toContain("move-bandwidth");
    expect(rulesWith(950e6)).toContain("move-bandwidth");
  });

  it("reports an unreadable document, and continues without it", () => {
    const { checks } = networkImpact(facts({ fabric: described(), fabricProblem: "line 3 is wrong" }), predicted);
    expect(checks).toContainEqual(
      expect.objectContaining({
        rule: "fabric-document",
        severity: "unknown",
        message: expect.stringContaining("line 3") as string,
      }),
    );
  });

  it("reports nothing for a VM that the fabric does not contain", () => {
    const { checks, network } = networkImpact(facts({ fabric: fabric() }), predicted);
    expect({ checks, network }).toEqual({
      checks: [],
      network: { links: [], flows: [], gateways: [], networks: [{ name: "VLAN 10", mac: "52:54:00:00:00:01" }] },
    });
  });
});

describe("batchImpact", () => {
  it("checks the whole batch, without VMs that the fabric does not contain", () => {
    const broken = { ...described(), devices: fabric({ "sw1/p2": { kind: "trunk", trunks: [20] } }).devices };
    const moves = [
      { name: "web1", target: "h2", predicted },
      { name: "stranger", target: "h2", predicted },
    ];
    expect(batchImpact(broken, moves).map(({ rule }) => rule)).toContain("vlan-path");
    expect(batchImpact(broken, moves.slice(1))).toEqual([]);
  });
});
