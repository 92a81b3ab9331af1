import { emptyFabric } from "@trunkline/fabric";
import type { Device, Fabric, Link } from "@trunkline/fabric";
import { expect, it } from "vitest";
import { memoryPathBps } from "./network-impact.ts";
import { planLinks } from "./plan-links.ts";

const trunk = { kind: "trunk", trunks: "all" } as const;
const hosts = ["h1", "h2"];
const fabricWith = (measured: Link["measured"]): Fabric => ({
  ...emptyFabric,
  measured: measured && { vms, gateways: [], cards: [] },
  segments: [{ name: "migration", vlan: 20, subnets: ["10.20.0.0/24"] }],
  devices: [
    ...hosts.map((name, at): Device => ({
      name,
      kind: "host",
      ports: [{ name: "up", vlans: trunk }],
      migration: { segment: "migration", address: `10.20.0.${at + 1}` },
    })),
    { name: "sw", kind: "switch", ports: hosts.map((name) => ({ name, vlans: trunk })) },
  ],
  links: hosts.map((device) => ({
    a: { device, port: "up" },
    b: { device: "sw", port: device },
    capacityBps: 10e9,
    measured,
  })),
});

const vms = [1, 2].map((at) => ({ name: `vm${at}`, host: "h1", rates: { sentBps: 0.25e9, receivedBps: 0.1e9 } }));
/** 2 Gbit/s for ten seconds. */
const predicted = { totalMs: 10_000, bytes: 2.5e9, downtimeMs: 0, rounds: 1, converges: true, basis: "" };
const loadsOf = (fabric: Fabric, waves: readonly number[]) =>
  planLinks(
    fabric,
    vms.map(({ name }, at) => ({ name, source: "h1", target: "h2", predicted, wave: waves[at] })),
  ).map(({ from, to, beforeBps, peakBps, afterBps }) => [`${from} ${to}`, beforeBps, peakBps, afterBps]);

it("adds concurrent migrations to the measured load, and moves the traffic of the VMs to the target's uplink", () => {
  const fabric = fabricWith({ fromABps: 1e9, fromBBps: 0.5e9, measuredAt: "2026-01-01T00:00:00.000Z" });
  expect(loadsOf(fabric, [0, 0])).toEqual([
    ["h1 sw", 1e9, 5e9, 0.5e9],
    ["sw h2", 0.5e9, 4.5e9, 0.7e9],
    ["h2 sw", 1e9, 1.5e9, 1.5e9],
    ["sw h1", 0.5e9, 0.5e9, 0.3e9],
  ]);
  expect(loadsOf(fabric, [0, 1])[0]).toEqual(["h1 sw", 1e9, 3e9, 0.5e9]);
});

it("reports the load of an unmeasured link as unknown, not as zero", () => {
  expect(loadsOf(fabricWith(undefined), [0, 0])).toEqual([
    ["h1 sw", null, 4e9, null],
    ["sw h2", null, 4e9, null],
  ]);
});

it("predicts with the links of the loads, also if the VLAN of the migration network is unknown", () => {
  const described = fabricWith(undefined);
  const cards = hosts.map((device) => ({ device, port: "up", carriesVms: true, carriesMigrations: true }));
  const cabled = {
    ...described,
    measured: { vms, gateways: [], cards },
    devices: described.devices.map((device) => ({ ...device, migration: undefined })),
  };
  for (const fabric of [described, cabled]) {
    expect(loadsOf(fabric, [0, 0])).not.toEqual([]);
    expect(memoryPathBps(fabric, "h1", "h2")).toBe(10e9);
  }
});
