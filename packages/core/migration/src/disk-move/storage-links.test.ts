import { emptyFabric } from "@trunkline/fabric";
import type { NetworkLink } from "@trunkline/model";
import { expect, it } from "vitest";
import { storageLinks } from "./storage-links.ts";

const link = (a: string, b: string, capacityBps?: number): NetworkLink => ({
  a: { device: a, port: b },
  b: { device: b, port: a },
  capacityBps,
});
const links = [link("h1", "sw1", 10e9), link("h2", "sw1"), link("sw1", "sw2", 40e9)];
const nas = {
  name: "nas",
  kind: "server",
  device: "sw2",
  nics: [{ segment: "storage", addresses: ["10.0.0.5"] }],
} as const;
const document = { ...emptyFabric, endpoints: [nas] };
const traffic = { host: "h1", bps: 1e9, links, document } as const;
const texts = (servers: { readonly from?: string; readonly to?: string }, more: object = {}): readonly string[] =>
  storageLinks({ ...traffic, servers: { from: servers.from, to: servers.to }, ...more }).map(
    ({ from, to, capacityBps }) => `${from} > ${to} ${capacityBps}`,
  );

it("a disk move to network storage loads the links from the host to the server", () => {
  expect(texts({ to: "10.0.0.5" })).toEqual(["h1 > sw1 10000000000", "sw1 > sw2 40000000000"]);
  expect(texts({ from: "nas" })).toEqual(["sw1 > h1 10000000000", "sw2 > sw1 40000000000"]);
  expect(texts({ from: "nas", to: "10.0.0.5" })).toHaveLength(4);
});

it("a disk move between the host's own disks loads no link", () => {
  expect(texts({})).toEqual([]);
});

it("without a description of the server, only the host's single uplink is certain", () => {
  expect(texts({ to: "10.0.0.9" })).toEqual(["h1 > sw1 10000000000"]);
  expect(texts({ to: "10.0.0.9" }, { links: [...links, link("h1", "sw3")] })).toEqual([]);
  expect(texts({ to: "10.0.0.9" }, { document: undefined })).toHaveLength(1);
});
