import { expect, it } from "vitest";
import { bridgeRows } from "./bridge-mib.ts";
import { linuxState, openVswitchState } from "./bridge-state.ts";

const table = (...data: readonly (readonly unknown[])[]): string => JSON.stringify({ headings: [], data });
const none = ["set", []];

const switchOutput = {
  names: ["p-h1", "p-all", "p-san", "p-native", "dci", "v10", ""],
  ports: table(
    ["p-h1", none, ["set", [5, 10]], "trunk"],
    ["p-all", none, none, none],
    ["p-san", 30, none, "access"],
    ["p-native", 10, ["set", [5]], "native-untagged"],
    ["dci", none, 5, "trunk"],
    ["v10", 10, none, "access"],
    ["under0", none, none, none],
  ),
  interfaces: table(
    ["p-h1", "", 4, 1],
    ["p-all", "system", 5, 2],
    ["p-san", "", 6, 3],
    ["p-native", "", 7, 4],
    ["dci", "vxlan", none, 5],
    ["v10", "internal", 8, 6],
    ["under0", "", 9, 1],
  ),
  macs: " port  VLAN  MAC                Age\n    1    10  52:54:00:00:00:01    3\n    6    10  52:54:00:00:00:02    3\n",
};

it("lists the VLANs of Open vSwitch ports, without tunnels and internal ports", () => {
  expect(openVswitchState(switchOutput)).toEqual({
    ports: [
      { name: "p-h1", ifIndex: 4, tagged: [5, 10], untagged: undefined },
      { name: "p-all", ifIndex: 5, tagged: [5, 10, 30], untagged: undefined },
      { name: "p-san", ifIndex: 6, tagged: [], untagged: 30 },
      { name: "p-native", ifIndex: 7, tagged: [5], untagged: 10 },
    ],
    macs: [{ mac: "52:54:00:00:00:01", vlanId: 10, port: "p-h1", ageS: 3 }],
  });
});

it("a port without VLANs has none", () => {
  const ports = table(["p-h1", none, 4095, "trunk"], ["p-san", 4095, none, "access"]);
  expect(openVswitchState({ ...switchOutput, ports }).ports.map(({ tagged, untagged }) => [tagged, untagged])).toEqual([
    [[], undefined],
    [[], undefined],
  ]);
});

it("a Linux bridge is one untagged VLAN", () => {
  const links = JSON.stringify([
    { ifindex: 2, ifname: "kvm1-vm", master: "vlan30" },
    { ifindex: 3, ifname: "kvm2-vm" },
    { ifindex: 4, ifname: "vlan30" },
  ]);
  const macs = JSON.stringify([
    { mac: "52:54:00:00:00:01", ifname: "kvm1-vm", master: "vlan30", state: "" },
    { mac: "02:00:00:00:00:09", ifname: "kvm1-vm", master: "vlan30", state: "permanent" },
    { mac: "33:33:00:00:00:01", ifname: "vlan30" },
  ]);
  expect(linuxState([{ name: "vlan30", vlanId: 30 }], links, macs)).toEqual({
    ports: [{ name: "kvm1-vm", ifIndex: 2, tagged: [], untagged: 30 }],
    macs: [{ mac: "52:54:00:00:00:01", vlanId: 30, port: "kvm1-vm" }],
  });
});

it("the MIB rows are sorted by OID, and port lists are bits from the left", () => {
  const rows = bridgeRows(openVswitchState(switchOutput), new Map([[10, "tenant"]]));
  const texts = new Map(rows.map(({ oid, type, value }) => [oid.join("."), `${type} ${value}`]));
  const q = "1.3.6.1.2.1.17.7.1";
  expect(texts.get("1.3.6.1.2.1.17.1.4.1.2.2")).toBe("integer 5");
  expect(texts.get(`${q}.4.2.1.4.0.10`)).toBe("octet d0");
  expect(texts.get(`${q}.4.2.1.5.0.10`)).toBe("octet 10");
  expect(texts.get(`${q}.4.3.1.1.10`)).toBe("string tenant");
  expect(texts.get(`${q}.4.5.1.1.4`)).toBe("gauge 10");
  expect(texts.get(`${q}.2.2.1.2.10.82.84.0.0.0.1`)).toBe("integer 1");
  expect(rows.map(({ oid }) => oid.join("."))).toEqual([...texts.keys()]);
  const sorted = [...rows].map(({ oid }) => oid.map((part) => String(part).padStart(5, "0")).join("."));
  expect(sorted).toEqual(sorted.toSorted());
});
