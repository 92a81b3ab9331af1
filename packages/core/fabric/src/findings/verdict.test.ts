import { expect, it } from "vitest";
import { indexFabric } from "../fabric-index.ts";
import { emptyFabric } from "../fabric.ts";
import type { Device, Fabric, Port } from "../fabric.ts";
import { networkVerdict } from "./verdict.ts";

const trunk = { kind: "trunk", trunks: "all" } as const;
const host = (name: string): Device => ({ name, kind: "host", ports: [{ name: "up", vlans: trunk }] });
const linked = (vlans: Port["vlans"], knowledge?: Port["knowledge"]): Fabric => ({
  ...emptyFabric,
  devices: [host("h1"), { name: "sw", kind: "switch", ports: [{ name: "p1", vlans, knowledge }] }],
  links: [{ a: { device: "h1", port: "up" }, b: { device: "sw", port: "p1" } }],
});

it("is good only if the whole network is known", () => {
  const known = linked(trunk);
  const results = [
    networkVerdict(indexFabric(known)),
    networkVerdict(indexFabric(known), { unread: ["sw"] }),
    networkVerdict(indexFabric(known), { isDocumentIgnored: true }),
    networkVerdict(indexFabric(emptyFabric)),
    networkVerdict(indexFabric({ ...known, links: [] })),
    networkVerdict(indexFabric({ ...known, devices: [...known.devices, host("h2")] })),
    networkVerdict(indexFabric(linked({ kind: "unknown", why: "not read" }))),
    networkVerdict(indexFabric(linked(trunk, "assumed"))),
  ];
  expect(results.map(({ state, summary }) => `${state}: ${summary}`)).toEqual([
    "good: no problems found",
    "not-checked: could not read sw",
    "not-checked: the fabric document could not be used",
    "not-checked: nothing could be checked, because no host or switch is known",
    "not-checked: no link is known, so the paths between the hosts are unknown",
    "not-checked: no link of h2 is known",
    "not-checked: the VLANs of sw/p1 are unknown",
    "not-checked: the VLANs of sw/p1 are only assumed",
  ]);
});
