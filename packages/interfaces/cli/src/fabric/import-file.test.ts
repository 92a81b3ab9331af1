import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { emptyFabric, mergeFabrics } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { importFile } from "./import-file.ts";

let folder = "";
const file = (name: string, content: string | Uint8Array): string => {
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
};
/** A pcap file of one Ethernet frame (draft-ietf-opsawg-pcap, 4 and 5). */
function captureOf(frame: Uint8Array): Uint8Array {
  const capture = Buffer.alloc(40 + frame.length);
  capture.writeUInt32LE(0xa1b2c3d4, 0);
  capture.writeUInt16LE(2, 4);
  capture.writeUInt16LE(4, 6);
  capture.writeUInt32LE(65_535, 16);
  capture.writeUInt32LE(1, 20);
  capture.writeUInt32LE(frame.length, 32);
  capture.writeUInt32LE(frame.length, 36);
  capture.set(frame, 40);
  return capture;
}

const mac = [2, 0, 0, 0, 0, 1];
const text = (value: string): readonly number[] => [...Buffer.from(value)];
/** IEEE 802.1AB-2016, 8.4: type in seven bits, length in nine. */
const part = (type: number, ...value: readonly number[]): readonly number[] => [type << 1, value.length, ...value];
const lldpHeader = [1, 0x80, 0xc2, 0, 0, 0x0e, ...mac, 0x88, 0xcc];
const lldpFrame = Uint8Array.from([
  ...lldpHeader,
  ...part(1, 4, ...mac),
  ...part(2, 5, ...text("Eth1/1")),
  ...part(3, 0, 120),
  ...part(5, ...text("leaf1")),
  ...part(0),
]);
/** IEEE 802.1AX-2014, 6.4.2: slow protocols, subtype 1. */
const lacp = Uint8Array.from([1, 0x80, 0xc2, 0, 0, 2, ...mac, 0x88, 0x09, 1, 1, ...Array<number>(108).fill(0)]);

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-import-"));
});
afterAll(() => {
  rmSync(folder, { recursive: true });
});
afterEach(() => {
  vi.restoreAllMocks();
});

test.each([
  ["sw1/p1", "p1"],
  ["sw1/Gi0/1", "Gi0/1"],
  ["sw1/1/1/c1/1", "1/1/c1/1"],
])(
  "the location of a capture, such as %s, contains the device before the first slash, and then the port",
  async (at, port) => {
    const { fabric } = await importFile("pcap", file("lldp.pcap", captureOf(lldpFrame)), at, undefined);
    expect(fabric.links).toEqual([{ a: { device: "sw1", port }, b: { device: "leaf1", port: "Eth1/1" } }]);
  },
);

test.each([undefined, "sw1", "sw1/", "/p1"])("a capture with the location %s is refused", async (at) => {
  await expect(importFile("pcap", file("lldp.pcap", captureOf(lldpFrame)), at, undefined)).rejects.toMatchObject({
    code: "usage.invalid",
  });
});

test("a file that is not a capture is refused, and a truncated capture is read up to its damaged part", async () => {
  const text = file("notes.txt", "version: 1");
  await expect(importFile("pcap", text, "sw1/p1", undefined)).rejects.toMatchObject({ code: "fabric.import" });
  const errors = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const torn = file("torn.pcap", Buffer.concat([captureOf(lldpFrame), Buffer.alloc(7)]));
  expect((await importFile("pcap", torn, "sw1/p1", undefined)).fabric.links).toHaveLength(1);
  expect(errors.mock.calls.flat().join("")).toMatch(/is damaged after 1 packets/);
});

test("a capture with more packets than the limit leads to a message", async () => {
  const errors = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const record = captureOf(lacp).subarray(24);
  const long = Buffer.concat([captureOf(lldpFrame), Buffer.alloc(100_000 * record.length, record)]);
  await importFile("pcap", file("long.pcap", long), "sw1/p1", undefined);
  expect(errors.mock.calls.flat().join("")).toMatch(/only the first 100,?000 packets are read/);
});

test("a capture that identifies no device leads to a message", async () => {
  const errors = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  await importFile("pcap", file("lacp.pcap", captureOf(lacp)), "sw1/p1", undefined);
  expect(errors.mock.calls.flat().join("")).toMatch(/1 packet, but none identifies a device/);
});

test.each([
  {
    lldp: [
      {
        interface: [
          {
            name: "eth0",
            via: "LLDP",
            chassis: [{ id: [{ type: "mac", value: "02:00:00:00:00:01" }], name: [{ value: "leaf1" }] }],
            port: [{ id: [{ type: "ifname", value: "Eth1/1" }] }],
          },
        ],
      },
    ],
  },
  {
    lldp: {
      interface: {
        eth0: {
          via: "LLDP",
          chassis: { leaf1: { id: { type: "mac", value: "02:00:00:00:00:01" } } },
          port: { id: { type: "ifname", value: "Eth1/1" } },
        },
      },
    },
  },
])("neighbours in both JSON formats of lldpcli become links", async (answer) => {
  const { fabric } = await importFile("lldpcli", file("lldp.json", JSON.stringify(answer)), "h1", undefined);
  expect(fabric.links).toEqual([{ a: { device: "h1", port: "eth0" }, b: { device: "leaf1", port: "Eth1/1" } }]);
  expect(fabric.devices.map(({ name, kind }) => `${name} ${kind}`)).toEqual(["h1 host", "leaf1 switch"]);
});

const neighbourAt = (port: string, name: string, farPort: string): string =>
  JSON.stringify({
    lldp: {
      interface: {
        [port]: {
          via: "LLDP",
          chassis: { [name]: { id: { type: "mac", value: "02:00:00:00:00:01" } } },
          port: { id: { type: "ifname", value: farPort } },
        },
      },
    },
  });

test("a switch that runs lldpd is imported as a switch", async () => {
  const path = file("lldp.json", neighbourAt("swp1", "h1", "eno1"));
  const { fabric } = await importFile("lldpcli", path, "leaf1", undefined);
  expect(fabric.devices.find(({ name }) => name === "leaf1")?.kind).toBe("switch");
});

test("neighbours and captures use the names in the fabric document, and change nothing that it describes", async () => {
  const port = (name: string) => ({ name, vlans: { kind: "trunk", trunks: [10] } }) as const;
  const document: Fabric = {
    ...emptyFabric,
    devices: [
      { name: "kvm7", kind: "host", ports: [port("eno1")] },
      { name: "tor3", kind: "router", ports: [port("Eth1/1"), port("Gi0/1")] },
    ],
    links: [{ a: { device: "kvm7", port: "eno1" }, b: { device: "tor3", port: "Gi0/1" } }],
  };
  const lldp = file("lldp.json", neighbourAt("eno1", "tor3.rack.example", "GigabitEthernet0/1"));
  const neighbours = await importFile("lldpcli", lldp, "kvm7.rack.example", document);
  expect(mergeFabrics(document, neighbours.fabric)).toEqual({ fabric: document, notes: [] });
  const leaf = {
    ...document,
    devices: document.devices.map((one) => ({ ...one, name: one.name.replace("tor3", "LEAF1.dc") })),
  };
  const named = {
    ...leaf,
    links: [{ a: { device: "kvm7", port: "eno1" }, b: { device: "LEAF1.dc", port: "Eth1/1" } }],
  };
  const captured = await importFile("pcap", file("lldp.pcap", captureOf(lldpFrame)), "kvm7/eno1", named);
  expect(captured.fabric.links).toEqual(named.links);
});

test("output that is not from lldpcli is refused, and so is output without the name of its device", async () => {
  const path = file("other.json", "{}");
  await expect(importFile("lldpcli", path, "h1", undefined)).rejects.toMatchObject({ code: "fabric.import" });
  await expect(importFile("lldpcli", path, undefined, undefined)).rejects.toMatchObject({ code: "usage.invalid" });
});

test("default values of variables are inserted before a containerlab topology is parsed as YAML", async () => {
  const topology =
    "topology: { nodes: { a: { kind: ${KIND:=linux} }, b: { kind: linux } }, links: [{ endpoints: ['a:e1', '${P:=b}:e1'] }] }";
  const { fabric } = await importFile("containerlab", file("lab.clab.yml", topology), undefined, undefined);
  expect(fabric.devices.map(({ kind }) => kind)).toEqual(["host", "host"]);
  expect(fabric.links).toHaveLength(1);
});
