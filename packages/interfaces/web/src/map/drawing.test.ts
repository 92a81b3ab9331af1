import { expect, it } from "vitest";
import { emptyFabric, indexFabric, withTraffic } from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import type { NetworkMatrix } from "@trunkline/model";
import { linkNames } from "../network/link-names.ts";
import { drawingOf } from "./drawing.ts";
import { copiesOf, missingNetworks } from "./highlights.ts";

const hosts = ["h1", "h2", "h3"].map(hostName);
const cards = hosts.map((device) => ({ device, port: "eno1", carriesVms: true, carriesMigrations: true }));
const index = indexFabric(
  withTraffic({
    ...emptyFabric,
    devices: hosts.map((name) => ({ name, kind: "host", ports: [] })),
    measured: { vms: [], gateways: [], cards },
  }),
);
const cells = (["ok", "unknown", "missing"] as const).map((state, at) => ({
  host: hostName(`h${at + 1}`),
  state,
  message: "",
  vms: state === "missing" ? ["vm1"] : [],
}));
const matrix: NetworkMatrix = { hosts, readiness: [], networks: [{ id: "br0", label: "br0", vms: ["vm1"], cells }] };

it("without switches, the map joins the hosts to their networks, and marks the missing one", () => {
  const { layout, links, texts } = drawingOf(index, matrix, { isSummary: true, isNarrow: false });
  expect(layout.devices.map(({ name }) => texts.get(name)?.title ?? name)).toEqual(["br0", ...hosts]);
  expect(links.map(({ isUnknown }) => isUnknown)).toEqual([false, true, false]);
  expect([...linkNames(index.fabric.links).values()]).toContain("h1 ↔ switches");
  const red = missingNetworks(index, matrix).flatMap((highlight) => highlight.links);
  expect(links.filter(({ id }) => red.includes(id)).map(({ a }) => a.device)).toEqual(["h3"]);
});

it("an untagged network names the gateway that its VMs use", () => {
  const rates = { sentBps: 1e6, receivedBps: 0 };
  const peers = [{ kind: "routed", name: "10.9.0.1", nextHop: "used", ...rates, steady: rates }];
  const gateways = ["used", "other"].map((mac) => ({ mac, address: null, vlan: null }));
  const measured = { vms: [{ name: "vm1", host: "h1", rates, peers }], gateways, cards };
  const sampled = indexFabric({ ...index.fabric, measured } as unknown as typeof index.fabric);
  const { texts } = drawingOf(sampled, matrix, { isSummary: true, isNarrow: false });
  expect([...texts.values()]).toContainEqual({ title: "br0", note: "gateway used" });
});

it("labels say that a network does not reach a host, and where VMs migrate to", () => {
  expect(missingNetworks(index, matrix)).toMatchObject([
    { isWarning: true, label: { lines: ["br0", "does not reach h3"] } },
  ]);
  const copies = ["h2", "h3"].map((target) => ({ name: `to-${target}`, source: "h1", target }));
  expect(copiesOf(index, copies)[0]?.label?.lines.join()).toContain("to h2 and h3");
});

it("all layers draw 50 hosts small, so that their names stay readable", () => {
  const devices = Array.from({ length: 50 }, (_, at) => ({ name: `h${at}`, kind: "host" as const, ports: [] }));
  const large = indexFabric({ ...emptyFabric, devices });
  expect(drawingOf(large, undefined, { isSummary: false, isNarrow: false }).isDense).toBe(true);
});
