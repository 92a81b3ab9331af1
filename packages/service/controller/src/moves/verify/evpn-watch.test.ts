/** A VM moves from leaf a to leaf b. The EVPN fabric updates its routes at once, after some ARP requests, or never. */
import { emptyFabric } from "@trunkline/fabric";
import type { EvpnMac } from "@trunkline/fabric";
import type { EvpnSwitch, World } from "@trunkline/ports";
import { TrunklineError } from "@trunkline/model";
import { expect, it } from "vitest";
import { scriptedWorld } from "../scripted-world.fixture.ts";
import type { JudgedMove } from "../judged-move.ts";
import { watchEvpn } from "./evpn-watch.ts";

const [mac, address] = ["52:54:00:81:6d:98", "10.0.30.60"];
const { world: hosts, request } = scriptedWorld();
const vm = { name: "vm1", nics: [{ mac, vlans: [10] }] };
const judged = { request, facts: { vm, fabric: emptyFabric } } as unknown as Pick<JudgedMove, "request" | "facts">;
const never = new AbortController().signal;
const vtep: Readonly<Record<string, string>> = { a: "10.0.0.1", b: "10.0.0.2", edge: "10.0.0.9" };

/** @param requests number of ARP requests after which leaf b has learned the address. */
async function follow(requests: number, isEdgeSilent = false) {
  let [hasMoved, asked, announced, nowMs] = [false, [] as string[], 0, 0];
  const place = (device: string): EvpnMac["place"] => {
    const at = hasMoved ? "b" : "a";
    return device === at ? { kind: "local", port: "p1" } : { kind: "remote", vtep: vtep[at] ?? "" };
  };
  const known = (device: string): EvpnMac => ({
    mac,
    vni: 10,
    place: place(device),
    sequence: hasMoved ? 1 : 0,
    isDuplicate: false,
  });
  const device = (name: string): EvpnSwitch => ({
    name,
    lookUp: async () => {
      if (name === "edge" && isEdgeSilent) throw new TrunklineError("switch.silent", "edge takes no command");
      const isLeaf = name !== "edge";
      return {
        device: name,
        vteps: [vtep[name] ?? ""],
        macs: isLeaf ? [known(name)] : [],
        addresses: isLeaf && !hasMoved ? [{ address, mac, vni: 10, place: "local" }] : [],
      };
    },
    routesTo: async (addresses) => {
      const isKnown = !hasMoved || asked.length >= requests;
      const to = hasMoved ? "b" : "a";
      return addresses.map((one) => ({
        device: name,
        address: one,
        vteps: isKnown && name !== to ? [vtep[to] ?? ""] : [],
      }));
    },
    ask: async (one) => {
      asked = [...asked, `${name} ${one}`];
    },
  });
  const world: World = {
    ...hosts,
    clock: {
      ...hosts.clock,
      nowMs: () => nowMs,
      sleep: async (ms) => {
        nowMs += ms;
      },
    },
    evpnSwitches: () => ["a", "b", "edge"].map(device),
    hypervisor: (name) => ({
      ...hosts.hypervisor(name),
      announce: async () => {
        announced += 1;
      },
    }),
  };
  const watch = await watchEvpn(world, judged, never);
  hasMoved = true;
  const signs = (await watch?.follow(never)) ?? [];
  return { signs: signs.map(({ rule, severity }) => `${rule} ${severity}`), asked, announced, nowMs, all: signs };
}

const others = ["evpn-new-leaf pass", "evpn-old-leaf pass", "evpn-sequence pass"];

it("the new leaf requests the address of a migrated VM by ARP, even if its route is already correct", async () => {
  const { signs, asked, announced } = await follow(0);
  expect([signs, asked, announced]).toEqual([[...others, "evpn-host-route pass"], [`b ${address}`], 0]);
});

it("the new leaf repeats its ARP request until the route to the migrated VM is correct", async () => {
  const { signs, asked, announced } = await follow(3);
  expect([signs.at(-1), asked.length, announced]).toEqual(["evpn-host-route pass", 3, 0]);
});

it("if the route stays wrong, the VM is announced again, and a warning contains the command that repairs the route", async () => {
  const { all, announced, nowMs } = await follow(Infinity);
  expect(all.at(-1)).toMatchObject({ severity: "warn", fix: `on b: ping -c 3 ${address}` });
  expect([announced, nowMs]).toEqual([1, 10_000]);
});

it("an EVPN switch that does not answer after a migration is reported as unknown", async () => {
  const { signs } = await follow(0, true);
  expect(signs).toEqual([...others, "evpn-host-route pass", "evpn-switch unknown"]);
});

it("routes are not verified without an EVPN fabric", async () => {
  expect(await watchEvpn(hosts, judged, never)).toBeUndefined();
});
