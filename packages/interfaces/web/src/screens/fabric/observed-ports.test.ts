import { expect, test } from "vitest";
import { diffFabric, emptyFabric, parseFabricDocument, writeFabricDocument } from "@trunkline/fabric";
import type { Fabric, Observation } from "@trunkline/fabric";
import { withObservedPorts } from "./observed-ports.ts";

const document: Fabric = {
  ...emptyFabric,
  devices: [
    { name: "h1", kind: "host", ports: [] },
    { name: "leaf", kind: "switch", ports: [] },
  ],
  links: [{ a: { device: "h1", port: "up0" }, b: { device: "leaf", port: "to-1" } }],
};
const port = (device: string, name: string): Observation => ({
  kind: "port",
  atMs: 0,
  where: { device, port: name },
  vlans: { kind: "trunk", trunks: [10, 20] },
});

test("the completed document can be read, and has the ports of switches and links, but not those of VMs", () => {
  const observations = [port("h1", "up0"), port("h1", "vnet0"), port("leaf", "to-1"), port("leaf", "to-2")];
  const missing = diffFabric(document, observations).filter(({ kind }) => kind === "undocumented-port");
  const text = writeFabricDocument(withObservedPorts(document, observations, missing));
  const { devices } = parseFabricDocument(text, "completed");
  expect(devices.map(({ ports }) => ports.map(({ name }) => name))).toEqual([["up0"], ["to-1", "to-2"]]);
});
