import { expect, it } from "vitest";
import type { PhysicalSwitch, VantagePoint } from "@trunkline/ports";
import { snapshotOf } from "../../snapshots.fixture.ts";
import { guestByAddress } from "./guest-by-address.ts";

const never = new AbortController().signal;
const snapshot = snapshotOf(1, 8);
const [first, second] = snapshot.vms.filter(({ power }) => power === "running");
const address = "192.168.30.60";

/** Knows the MAC address of a neighbour only after a ping, like Linux. */
function pinging(mac: string): VantagePoint {
  let isKnown = false;
  return {
    host: null,
    neighbours: async () => (isKnown ? [{ mac, address }] : []),
    ask: () => ({
      figures: () => ({ answers: 0, silenceMs: 0, lastAnswerAt: null }),
      nextAnswer: async () => (isKnown = true),
      stop: async () => undefined,
    }),
  };
}

const routing = (mac: string): PhysicalSwitch => ({
  name: "sw1",
  status: async () => await Promise.reject(new Error("not asked")),
  portsOf: async () => [],
  macOf: async (asked) => (asked === address ? mac : undefined),
});

const silent: PhysicalSwitch = { ...routing(""), macOf: async () => await Promise.reject(new Error("silent")) };

it("a guest is found by its IP address in the neighbour table of a machine that pings it, or of a switch that routes for it", async () => {
  const points = [pinging(first?.macs[0] ?? "")];
  const pinged = { vantagePoints: () => points, physicalSwitches: () => [silent] };
  expect(await guestByAddress(pinged, snapshot, address, never)).toBe(first);
  const routed = {
    vantagePoints: () => [],
    physicalSwitches: () => [silent, routing(second?.macs[0]?.toUpperCase() ?? "")],
  };
  expect(await guestByAddress(routed, snapshot, address, never)).toBe(second);
});

it("no guest is found by an IP address of another machine", async () => {
  const other = { vantagePoints: () => [pinging("52:54:00:ff:ff:ff")] };
  expect(await guestByAddress(other, snapshot, address, never)).toBeUndefined();
});
