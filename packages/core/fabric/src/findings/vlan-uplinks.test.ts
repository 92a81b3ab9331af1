import { expect, it } from "vitest";
import { parseFabricDocument } from "../document/parse.ts";
import { indexFabric } from "../fabric-index.ts";
import { checkFabric, checkMoves } from "./check.ts";

interface Cluster {
  /** Settings of the network and the two ports of each host. */
  readonly network?: string;
  readonly bridges?: readonly [string, string];
  /** Replaces the settings of switch ports. */
  readonly ports?: Readonly<Record<string, string>>;
}

/** Each host has `nic0` at the switch `left` and `nic1` at the switch `right`. */
function indexOf({ network, bridges, ports = {} }: Cluster) {
  const nics = [0, 1].map(
    (at) => `{ name: nic${at}, trunk: all${bridges === undefined ? "" : `, bridge: ${bridges[at]}`} }`,
  );
  const networks = network === undefined ? "" : `networks: [{ name: DB, ${network} }], `;
  const host = (name: string): string => `{ name: ${name}, kind: host, ${networks}ports: [${nics.join(", ")}] }`;
  const leaf = (name: string, more = ""): string => {
    const own = ["h1", "h2", "peer"].map(
      (port) => `{ name: ${port}, ${ports[`${name}/${port}`] ?? "trunk: [10, 20]"} }`,
    );
    return `{ name: ${name}, kind: switch, ${more}ports: [${own.join(", ")}] }`;
  };
  const cables = ["h1", "h2"].map(
    (name) => `{ a: ${name}/nic0, b: left/${name} }, { a: ${name}/nic1, b: right/${name} }`,
  );
  const text = `
segments: [{ name: db, vlan: 20, subnets: 10.1.20.0/24 }]
devices: [${host("h1")}, ${host("h2")}, ${leaf("left")}, ${leaf("right")}]
links: [${cables.join(", ")}, { a: left/peer, b: right/peer }]
gateways: [{ name: db, segment: db, kind: static, address: 10.1.20.1, members: [left] }]
endpoints: [{ name: db, device: h1, nics: [{ segment: db${network === undefined ? "" : ", network: DB"} }] }]
`;
  return indexFabric(parseFabricDocument(text, "cluster.yaml"));
}

const moved = (cluster: Cluster): readonly string[] =>
  checkMoves(indexOf(cluster), [{ endpoint: "db", target: "h2" }])
    .filter(({ rule }) => rule === "vlan-path" || rule === "port-group")
    .map(({ severity, subjects }) => `${severity} ${subjects[0]}`);

const without = "trunk: [10]";
const standby = "vlan: 20, uplinks: { active: nic0, standby: nic1 }";

it("a NIC leaves only through the uplinks of its own bridge", () => {
  const cluster = { network: "vlan: 20, bridge: vms", bridges: ["management", "vms"] } as const;
  expect(moved({ ...cluster, ports: { "right/h2": without } })).toEqual(["block right/h2"]);
  expect(moved({ ...cluster, ports: { "left/h2": without } })).toEqual([]);
});

it("a VLAN that is missing at an active uplink blocks, and at a standby uplink warns", () => {
  expect(moved({ network: standby, ports: { "left/h2": without } })).toEqual(["block left/h2"]);
  expect(moved({ network: standby, ports: { "right/h2": without } })).toEqual(["warn right/h2"]);
});

it("uplinks without a network are all active, except those that the VLAN does not use on the source", () => {
  expect(moved({ ports: { "right/h2": without } })).toEqual(["block right/h2"]);
  expect(moved({ ports: { "right/h1": without, "right/h2": without } })).toEqual([]);
});

it("each active uplink must lead to the gateway", () => {
  const network = "vlan: 20, uplinks: { active: [nic0, nic1] }";
  expect(moved({ network, ports: { "right/peer": without } })).toEqual(["block right/peer"]);
});

it("an untagged network takes the native VLAN of the switch port", () => {
  const network = "vlan: 0, uplinks: { active: nic0 }";
  expect(moved({ network, ports: { "left/h1": "access: 20", "left/h2": "trunk: [10], native: 20" } })).toEqual([]);
  expect(moved({ network, ports: { "left/h1": "access: 20", "left/h2": "access: 10" } })).toEqual(["block left/h2"]);
});

it("a network for all VLANs passes the tag of the segment", () => {
  const network = "vlan: 4095, uplinks: { active: nic0 }";
  expect(moved({ network })).toEqual([]);
  expect(moved({ network, ports: { "left/h2": without } })).toEqual(["block left/h2"]);
});

it("a VM that an active uplink cuts off today is reported once", () => {
  const findings = checkFabric(indexOf({ network: standby, ports: { "left/h1": without } }));
  expect(findings.filter(({ rule }) => rule === "vlan-path").map(({ message }) => message)).toEqual([
    "port h1 of switch left does not carry VLAN 20; db on h1 is cut off",
  ]);
});

it("a document must name uplinks that exist and belong to the network's bridge", () => {
  expect(() => indexOf({ network: "vlan: 20, uplinks: { active: nic7 }" })).toThrow(/there is no port "nic7"/);
  const foreign = {
    network: "vlan: 20, bridge: vms, uplinks: { active: nic0 }",
    bridges: ["management", "vms"],
  } as const;
  expect(() => indexOf(foreign)).toThrow(/its uplink nic0 belongs to management/);
});
