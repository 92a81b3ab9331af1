import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { indexFabric } from "../fabric-index.ts";
import { emptyFabric } from "../fabric.ts";
import type { Device, Fabric, Link } from "../fabric.ts";
import type { PortVlans } from "../ports.ts";
import { carries } from "../ports.ts";
import { gapSubject } from "../findings/gaps.ts";
import { repairText } from "../findings/repair/repair-text.ts";
import type { SegmentReach } from "./segment-reach.ts";
import { vlanReach } from "./segment-reach.ts";

const trunk = (...trunks: number[]): PortVlans => ({ kind: "trunk", trunks });
const end = (text: string): { device: string; port: string } => {
  const [device = "", port = ""] = text.split("/");
  return { device, port };
};

/** Builds a fabric from ports such as `{ "sw1/p1": vlans }` and links such as `h1/up0 sw1/p1`. */
function fabric(ports: Record<string, PortVlans>, links: string[]): Fabric {
  const devices = [...new Set(Object.keys(ports).map((name) => end(name).device))];
  return {
    ...emptyFabric,
    devices: devices.map((name): Device => ({
      name,
      kind: "switch",
      ovsdb: `unix:/${name}.sock`,
      ports: Object.entries(ports)
        .filter(([port]) => end(port).device === name)
        .map(([port, vlans]) => ({ name: end(port).port, vlans })),
    })),
    links: links.map((link): Link => {
      const [a = "", b = ""] = link.split(" ");
      return { a: end(a), b: end(b) };
    }),
  };
}

const reachIn = (network: Fabric, vlan: number, from: string, to: string): SegmentReach =>
  vlanReach(indexFabric(network), vlan, from, to);

const repairOf = (network: Fabric): string => {
  const reach = reachIn(network, 10, "h2", "h1");
  return reach.kind === "missing" ? repairText(indexFabric(network), reach.repair) : reach.kind;
};

const twoHosts = (second: PortVlans): Fabric =>
  fabric(
    { "h1/up0": trunk(10, 20), "sw1/p1": trunk(10, 20), "sw1/p2": second, "h2/up0": { kind: "trunk", trunks: "all" } },
    ["h1/up0 sw1/p1", "sw1/p2 h2/up0"],
  );

describe("vlanReach", () => {
  it("returns the path if all its trunks carry the VLAN", () => {
    expect(reachIn(twoHosts(trunk(10)), 10, "h2", "h1")).toMatchObject({ kind: "reached", path: ["h2", "sw1", "h1"] });
  });

  it("returns the port that does not carry the VLAN, and the command that fixes it", () => {
    const gap = { kind: "port", port: { device: "sw1", port: "p2" }, vlan: 10 };
    expect(reachIn(twoHosts(trunk(20)), 10, "h2", "h1")).toMatchObject({ kind: "missing", gaps: [gap] });
    expect(repairOf(twoHosts(trunk(20)))).toBe("ovs-vsctl --db=unix:/sw1.sock add port p2 trunks 10");
  });

  it("proposes to keep the old VLAN of an access port that has to become a trunk", () => {
    expect(repairOf(twoHosts({ kind: "access", tag: 20 }))).toBe(
      "ovs-vsctl --db=unix:/sw1.sock set port p2 vlan_mode=native-untagged trunks=10",
    );
  });

  it("returns unknown if a port on the path is unread", () => {
    const reach = reachIn(twoHosts({ kind: "unknown", why: "no OVSDB" }), 10, "h2", "h1");
    expect(reach).toMatchObject({ kind: "unknown", unread: [{ device: "sw1", port: "p2" }] });
  });

  it("lists unread ports in addition to gaps, and prefers a path with unread ports to a path with gaps", () => {
    const unread: PortVlans = { kind: "unknown", why: "no OVSDB" };
    const both = fabric({ "a/1": unread, "b/1": trunk(), "c/1": trunk(10) }, ["a/1 b/1"]);
    expect(reachIn(both, 10, "a", "b")).toMatchObject({
      kind: "missing",
      gaps: [{ port: { device: "b", port: "1" } }],
      unread: [{ device: "a", port: "1" }],
    });
    const choice = fabric({ "a/1": trunk(), "b/1": trunk(10), "a/2": unread, "b/2": unread }, ["a/1 b/1", "a/2 b/2"]);
    expect(reachIn(choice, 10, "a", "b").kind).toBe("unknown");
  });

  it("treats an undescribed port as unread", () => {
    const view = fabric({ "a/1": trunk(10), "b/9": trunk(10) }, ["a/1 b/1"]);
    expect(reachIn(view, 10, "a", "b")).toMatchObject({ kind: "unknown", unread: [{ device: "b", port: "1" }] });
  });

  it("returns a path from a device to itself", () => {
    expect(reachIn(twoHosts(trunk()), 10, "h2", "h2")).toMatchObject({ kind: "reached", path: ["h2"] });
  });

  it("does not depend on the order of the document", async () => {
    const links = ["a/1 b/1", "a/2 b/2", "b/3 c/3", "b/4 c/4", "a/5 d/5", "d/6 c/6"];
    const names = links.flatMap((link) => link.split(" "));
    const vlans: readonly PortVlans[] = [trunk(10), trunk(), { kind: "unknown", why: "no OVSDB" }];
    const choices = fc.array(fc.constantFrom(...vlans), { minLength: names.length, maxLength: names.length });
    await fc.assert(
      fc.property(choices, fc.shuffledSubarray(links, { minLength: links.length }), (chosen, shuffled) => {
        const ports = Object.fromEntries(names.map((name, index) => [name, chosen[index] ?? trunk()]));
        const flipped = shuffled.map((link, index) =>
          index % 2 === 0 ? link : link.split(" ").toReversed().join(" "),
        );
        expect(reachIn(fabric(ports, flipped), 10, "a", "c")).toEqual(reachIn(fabric(ports, links), 10, "a", "c"));
      }),
      { numRuns: 500 },
    );
  });

  it("returns reached only if all ports on the path carry the VLAN", async () => {
    const names = ["a/1", "b/1", "b/2", "c/2"];
    const kinds: readonly PortVlans[] = [trunk(10), trunk(20), { kind: "unknown", why: "" }];
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...kinds), { minLength: 4, maxLength: 4 }), (chosen) => {
        const view = fabric(Object.fromEntries(names.map((name, index) => [name, chosen[index] ?? trunk()])), [
          "a/1 b/1",
          "b/2 c/2",
        ]);
        const answers = chosen.map((vlans) => carries(vlans, 10));
        const expected = answers.includes("no") ? "missing" : answers.includes("unknown") ? "unknown" : "reached";
        expect(reachIn(view, 10, "a", "c").kind).toBe(expected);
      }),
    );
  });

  it("returns a gap if only one end of a link tags the VLAN", () => {
    const reach = reachIn(twoHosts({ kind: "access", tag: 10 }), 10, "h1", "h2");
    expect(reach).toMatchObject({ kind: "missing", gaps: [{ kind: "native", port: { device: "h2", port: "up0" } }] });
  });

  it("returns disconnected if no link connects the devices", () => {
    expect(reachIn(fabric({ "a/1": trunk(10), "b/1": trunk(10) }, []), 10, "a", "b")).toMatchObject({
      kind: "disconnected",
    });
  });

  it("prefers a detour to a repair", () => {
    const view = fabric(
      {
        "a/1": trunk(),
        "b/1": trunk(),
        "a/2": trunk(10),
        "c/1": trunk(10),
        "c/2": trunk(10),
        "b/2": trunk(10),
      },
      ["a/1 b/1", "a/2 c/1", "c/2 b/2"],
    );
    expect(reachIn(view, 10, "a", "b")).toMatchObject({ kind: "reached", path: ["a", "c", "b"] });
  });

  it("finds the smallest repair that works, in random small fabrics", async () => {
    const links = ["a/1 b/1", "b/2 c/2", "a/3 c/3", "c/4 d/4", "b/5 d/5"];
    const names = links.flatMap((link) => link.split(" "));
    await fc.assert(
      fc.property(fc.array(fc.boolean(), { minLength: names.length, maxLength: names.length }), (open) => {
        const build = (repaired: ReadonlySet<string>): Fabric =>
          fabric(
            Object.fromEntries(
              names.map((name, index) => [name, open[index] === true || repaired.has(name) ? trunk(10) : trunk()]),
            ),
            links,
          );
        const reach = reachIn(build(new Set()), 10, "a", "d");
        const gaps = reach.kind === "missing" ? reach.gaps.map(gapSubject) : [];
        expect(reachIn(build(new Set(gaps)), 10, "a", "d").kind).toBe("reached");
        expect(gaps.length).toBe(smallestRepair(build, names));
      }),
      { numRuns: 200 },
    );
  });
});

/** Brute force: returns the size of the smallest set of ports whose repair connects the devices. */
function smallestRepair(build: (repaired: ReadonlySet<string>) => Fabric, names: readonly string[]): number {
  for (let size = 0; size <= names.length; size += 1)
    for (let mask = 0; mask < 1 << names.length; mask += 1) {
      const chosen = names.filter((_, index) => ((mask >> index) & 1) === 1);
      if (chosen.length === size && reachIn(build(new Set(chosen)), 10, "a", "d").kind === "reached") return size;
    }
  return Number.POSITIVE_INFINITY;
}

describe("a trunk", () => {
  it("carries its native VLAN in addition to the listed ones", () => {
    expect(carries({ kind: "trunk", trunks: [20], native: 10 }, 10)).toBe("yes");
    expect(carries({ kind: "trunk", trunks: [20] }, 10)).toBe("no");
    expect(carries({ kind: "access", tag: 10 }, 10)).toBe("yes");
  });
});
