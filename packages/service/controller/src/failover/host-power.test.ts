import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { HostName, HostObservation, Inventory, PowerTrust, Snapshot } from "@trunkline/model";
import type { PowerControl, PowerReading } from "@trunkline/ports";
import { systemClock } from "@trunkline/adapters";
import { Records } from "../state/records.ts";
import { HostPowerReader } from "./host-power.ts";

const never = new AbortController().signal;
const host = hostName("kvm1");
const hostUuid = "4c4c4544-0042-3510-8054-b7c04f4a3232";
const otherUuid = "4c4c4544-0051-4210-8033-c4c04f573532";

const orders: string[] = [];
const control = (method: "ipmi" | "redfish", reading: PowerReading): PowerControl => ({
  host,
  method,
  can: ["tell", "cut", "wake"],
  read: async () => reading,
  check: async () => [],
  powerOff: async (how) => {
    orders.push(`${method} ${how}`);
  },
  powerOn: async () => undefined,
});

/** A reader that has observed the running host and its UUID. */
async function readerOf(...controls: readonly PowerControl[]): Promise<HostPowerReader> {
  return await readerWith([], ...controls);
}

async function readerWith(hosts: Inventory["hosts"], ...controls: readonly PowerControl[]): Promise<HostPowerReader> {
  orders.length = 0;
  const inventory: Inventory = { hosts, switches: [], links: [], probes: [], services: [] };
  const stored: PowerTrust[] = [];
  const trusts = new Records<HostName, PowerTrust>({
    key: (trust) => trust.host,
    load: async () => stored,
    put: async (trust) => {
      stored.push(trust);
    },
    remove: async () => undefined,
  });
  const reader = new HostPowerReader({ clock: systemClock, power: () => controls, inventory }, trusts);
  const observed = { name: host, reach: { kind: "up" }, figures: { hostUuid } } as HostObservation;
  reader.learn({ hosts: [observed] } as unknown as Snapshot, never);
  await expect.poll(() => stored.length).toBe(1);
  return reader;
}

it("the power of a host can be cut by its own power control", async () => {
  const reader = await readerOf(control("ipmi", { state: "on", machineUuid: hostUuid }));
  expect([reader.isTrusted(host), reader.problems()]).toEqual([true, []]);
  await reader.cut(host, "ipmi", never);
  expect(orders).toEqual(["ipmi cut"]);
});

it("the power control of another machine never gets an order", async () => {
  const reader = await readerOf(control("ipmi", { state: "on", machineUuid: otherUuid }));
  expect(reader.isTrusted(host)).toBe(false);
  expect(reader.problems()).toMatchObject([{ host, why: expect.stringContaining("another machine") }]);
  await expect(reader.cut(host, "ipmi", never)).rejects.toMatchObject({ code: "power.failed" });
  expect(orders).toEqual([]);
});

it("a second power control that was silent at first and belongs to another machine gets no order", async () => {
  const second: { reading: PowerReading } = { reading: { state: "unknown", why: "ipmi is silent" } };
  const ipmi = { ...control("ipmi", second.reading), read: async () => second.reading };
  const reader = await readerOf(control("redfish", { state: "on", machineUuid: hostUuid }), ipmi);
  expect([reader.isTrusted(host), reader.problems()]).toEqual([true, [{ host, why: "ipmi is silent" }]]);
  await expect(reader.cut(host, "ipmi", never)).rejects.toThrow("ipmi is silent");
  second.reading = { state: "on", machineUuid: otherUuid };
  await expect(reader.cut(host, "ipmi", never)).rejects.toThrow("another machine");
  expect(orders).toEqual([]);
});

it("a power control that does not report its machine is listed as a problem, but still used", async () => {
  const reader = await readerOf(control("ipmi", { state: "on", isUnidentified: true }));
  expect(reader.problems()).toMatchObject([{ host, why: expect.stringContaining("does not report which machine") }]);
  await reader.cut(host, "ipmi", never);
  expect(orders).toEqual(["ipmi cut"]);
});

it("a power control that does not report its machine gets no order if the inventory contains it for two hosts", async () => {
  const power = [{ method: "ipmi", address: "10.0.9.1" }] as const;
  const hosts = [host, hostName("kvm2")].map((name) => ({ name, uri: `qemu+ssh://${name}/system`, power }));
  const reader = await readerWith(hosts, control("ipmi", { state: "on", isUnidentified: true }));
  await expect(reader.cut(host, "ipmi", never)).rejects.toThrow("the same power control for kvm2");
  expect(orders).toEqual([]);
});
