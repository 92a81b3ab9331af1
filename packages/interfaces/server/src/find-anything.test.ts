import { expect, it } from "vitest";
import { emptyFabric } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { snapshotOf } from "../../../service/controller/src/snapshots.fixture.ts";
import { findAnything } from "./find-anything.ts";

const snapshot = snapshotOf(3, 30);
const [first] = snapshot.vms;
const fabric: Fabric = {
  ...emptyFabric,
  segments: [{ name: "tools", vlan: 40, subnets: ["10.40.0.0/24"] }],
  devices: [
    { name: "sw1", kind: "switch", ports: [{ name: "Gi1/0/7", vlans: { kind: "trunk", trunks: [10, 40] } }] },
    { name: "h2", kind: "host", ports: [{ name: "up0", vlans: { kind: "access", tag: 40 } }] },
  ],
  links: [{ a: { device: "sw1", port: "Gi1/0/7" }, b: { device: "h2", port: "up0" } }],
};
const addresses = new Map(first === undefined ? [] : [[first.id, ["10.10.0.5"]]]);

const found = (text: string): readonly string[] =>
  findAnything({ snapshot, addresses, fabric }, text, 4).map(({ kind, name }) => `${kind} ${name}`);

it("finds a VM by name, address, MAC address in any notation, UUID and host", () => {
  expect(found("vm-00007")).toEqual(["vm vm-00007"]);
  expect(found("10.10.0.5")).toEqual(["vm vm-00000"]);
  for (const mac of ["52:54:00:00:00:07", "52-54-00-00-00-07", "5254.0000.0007", "525400000007"])
    expect(found(mac)).toEqual(["vm vm-00007"]);
  expect(found(first?.id ?? "")).toEqual(["vm vm-00000"]);
  expect(found("h2 vm-0000")).toEqual(["vm vm-00001", "vm vm-00004", "vm vm-00007"]);
});

it("finds a VM whose name looks like a part of a MAC address", () => {
  const [vm] = snapshot.vms;
  const vms = vm === undefined ? [] : [{ ...vm, name: "db-01" }];
  const all = findAnything({ snapshot: { ...snapshot, vms }, addresses, fabric: null }, "db-01", 4);
  expect(all.map(({ name }) => name)).toEqual(["db-01"]);
});

it("finds hosts before their VMs, networks by VLAN, and switch ports by both ends of a link", () => {
  expect(found("h2")[0]).toBe("host h2");
  expect(found("vlan 40")).toEqual(["network tools"]);
  expect([found("vlan 120"), found("vlan 4095")]).toEqual([["network VLAN 120"], []]);
  expect(found("gi1/0/7")).toEqual(["port sw1/Gi1/0/7", "port h2/up0"]);
});

it("finds nothing for an empty text, and works without a network description", () => {
  expect(found("  ")).toEqual([]);
  expect(found("no such thing")).toEqual([]);
  expect(findAnything({ snapshot, addresses, fabric: null }, "vm-00007", 4)).toHaveLength(1);
});
