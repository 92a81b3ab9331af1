import { readFileSync, writeFileSync } from "node:fs";
import { throughDocument } from "@trunkline/fabric/testing";
import { describe, expect, it } from "vitest";
import { importContainerlab } from "./import-containerlab.ts";

const golden = (name: string): URL => new URL(`./__golden__/${name}`, import.meta.url);
const input = (): unknown => JSON.parse(readFileSync(golden("mixed-links.input.json"), "utf8"));

const pair = (...endpoints: unknown[]): unknown => ({
  topology: { nodes: { a: null, b: null }, links: [{ endpoints }] },
});

describe("import from containerlab", () => {
  it("returns the fabric and notes of the golden file", () => {
    const result = importContainerlab(input());
    if (process.env["UPDATE_GOLDEN"] === "1")
      writeFileSync(golden("mixed-links.fabric.json"), `${JSON.stringify(result, undefined, 2)}\n`);
    expect(result).toEqual(JSON.parse(readFileSync(golden("mixed-links.fabric.json"), "utf8")));
    expect(throughDocument(result.fabric)).toEqual(result.fabric);
  });

  it("inherits the kind of a node from its group, then from the defaults", () => {
    const kinds = importContainerlab(input()).fabric.devices.map(({ name, kind, platform }) => [name, kind, platform]);
    expect(kinds).toContainEqual(["leaf1", "switch", "eos"]);
    expect(kinds).toContainEqual(["spine", "switch", undefined]);
    expect(kinds).toContainEqual(["leaf2", "switch", "nx-os"]);
  });

  it("accepts kinds in any letter case", () => {
    const { fabric, notes } = importContainerlab({
      topology: { nodes: { a: { kind: "Linux " }, b: { kind: "ARISTA_CEOS" } } },
    });
    expect(fabric.devices.map(({ kind, platform }) => [kind, platform])).toEqual([
      ["host", undefined],
      ["switch", "eos"],
    ]);
    expect(notes.filter(({ message }) => message.includes("not known here"))).toEqual([]);
  });

  it("sets the VLANs of all ports to unknown", () => {
    const ports = importContainerlab(input()).fabric.devices.flatMap((device) => device.ports);
    expect(ports.length).toBe(17);
    expect(new Set(ports.map(({ vlans }) => vlans.kind))).toEqual(new Set(["unknown"]));
  });

  it("imports link ends outside the lab as external devices", () => {
    const outside = importContainerlab(input()).fabric.devices.filter(({ kind }) => kind === "external");
    expect(outside.map(({ name }) => name)).toEqual(["host", "macvlan:enp3s0", "mgmt-net", "vxlan:198.51.100.7"]);
  });

  it("reads exported topologies of old and current releases", () => {
    const end = (node: string, peer: string): object => ({ node, interface: "e1-1", mac: "aa:c1:ab:00:00:01", peer });
    const nodes = { srl1: { kind: "srl", index: "0" }, srl2: { kind: "srl", index: "1" } };
    const ends = { a: end("srl1", "z"), z: end("srl2", "a") };
    const old = importContainerlab({ name: "x", type: "clab", nodes, links: [ends] });
    const current = importContainerlab({
      name: "x",
      type: "clab",
      nodes,
      links: [{ endpoints: ends, vars: { foo: "bar" } }],
    });
    expect(old.fabric.links).toEqual([{ a: { device: "srl1", port: "e1-1" }, b: { device: "srl2", port: "e1-1" } }]);
    expect(current.fabric).toEqual(old.fabric);
  });

  it.each(["veth", "veth-stitch", "VETH-Stitch ", "a-type-of-tomorrow"])(
    "imports a link of type %s, with its ends as text or as mappings",
    (type) => {
      const ends = [
        { node: "a", interface: "1/1/c1/1" },
        { node: "b", interface: "eth1" },
      ];
      const nodes = { a: { kind: "nokia_srsim" }, b: { kind: "linux" } };
      for (const endpoints of [ends, ["a:1/1/c1/1", "b:eth1"]]) {
        const { fabric, notes } = importContainerlab({ topology: { nodes, links: [{ type, endpoints }] } });
        expect(fabric.links).toEqual([{ a: { device: "a", port: "1/1/c1/1" }, b: { device: "b", port: "eth1" } }]);
        expect(notes.some(({ message }) => message.includes("has the unknown type"))).toBe(type.startsWith("a-type"));
      }
    },
  );

  it("uses the default values of variables in names and numbers", () => {
    const { fabric } = importContainerlab({
      topology: {
        nodes: { "${SPINE:-s1}": { kind: "${KIND:=linux}" }, b: null },
        links: [{ endpoints: ["${SPINE:-s1}:eth1", "b:${PORT=eth7}"], mtu: "${MTU:=9000}" }],
      },
    });
    expect(fabric.links).toEqual([{ a: { device: "s1", port: "eth1" }, b: { device: "b", port: "eth7" } }]);
    expect(fabric.devices.map(({ name, kind, ports }) => [name, kind, ports[0]?.mtu])).toEqual([
      ["b", "switch", 9000],
      ["s1", "host", 9000],
    ]);
  });

  it.each<readonly [string, unknown, string]>([
    ["no topology", {}, "nodes"],
    ["an end without an interface", pair("a", "b:eth1"), "topology.links[0].endpoints[0]"],
    ["one end", pair("a:eth1"), "topology.links[0].endpoints"],
    ["three ends", pair("a:eth1", "b:eth1", "b:eth2"), "topology.links[0].endpoints"],
    ["an unknown node", pair("a:eth1", "c:eth1"), "topology.links[0].endpoints[1]"],
    ["an interface with two links", pair("a:eth1", "a:eth1"), "topology.links[0].endpoints[1]"],
    [
      "an unknown type",
      { topology: { nodes: { a: null }, links: [{ type: "wire", endpoint: { node: "a", interface: "e" } }] } },
      "topology.links[0].type",
    ],
    ["a number instead of a list", { topology: { nodes: { a: null }, links: 3 } }, "topology.links"],
  ])("rejects %s and names the field", (_what, data, path) => {
    expect(() => importContainerlab(data)).toThrow(
      expect.objectContaining({ code: "fabric.import", details: { path } }) as Error,
    );
  });
});
