import { expect, test } from "vitest";
import { indexFabric } from "../fabric-index.ts";
import { buildFabric } from "../fabric.fixture.ts";
import type { FabricSpec } from "../fabric.fixture.ts";
import type { NicPlace } from "../layer-two/nic-exits.ts";
import { judgeNic } from "./judge-nic.ts";

const row: FabricSpec = {
  segments: { web: 10 },
  links: ["h1/up sw1/h1", "sw1/down sw2/up", "h2/up sw2/h2"],
  endpoints: { vm1: "h1 web" },
};
const gatewayAt = (device: string): FabricSpec => ({
  gateways: { web: { segment: "web", kind: "static", address: "10.0.0.1", members: [device] } },
});

function judged(spec: FabricSpec, nic: NicPlace = {}): string {
  const move = { nic, vlan: nic.guestTag ?? 10, source: "h1", target: "h2" };
  const { before, after, faults } = judgeNic(indexFabric(buildFabric({ ...row, ...spec })), move);
  return [before.state, after.state, ...faults.map(({ effect }) => effect)].join(" ");
}

test("a VLAN ends at a routed port of a switch", () => {
  const ports = { "sw2/up": { isRouted: true } };
  expect(judged(gatewayAt("sw1"))).toBe("connected connected");
  expect(judged({ ...gatewayAt("sw1"), ports })).toBe("connected cut-off cuts-off");
  expect(judged({ ...gatewayAt("sw2"), ports })).toMatch(/^connected .* cuts-off$/);
});

test("an isolated host is not the main part, however many VMs it has", () => {
  const endpoints = { vm1: "h1 web", vm2: "h1 web" };
  expect(judged({ endpoints, ports: { "sw1/h1": "trunk 20" } })).toBe("cut-off connected rescue");
});

test("a VM does not leave a machine that may be its gateway, unless the target has the gateway", () => {
  const split = {
    endpoints: { vm1: "h1 web", vm2: "h2 web", vm3: "h2 web" },
    ports: { "sw2/up": "trunk 20", "sw1/server": "access 10", "sw2/server": "access 10" },
  };
  expect(judged(split)).toBe("cut-off connected cuts-off");
  expect(judged({ ...split, ...gatewayAt("sw2") })).toBe("cut-off connected rescue");
});

test("a gap blocks although the way to the gateway is not described", () => {
  const spec = { ...gatewayAt("r1"), devices: { r1: "router" } } as const;
  expect(judged(spec)).toBe("unknown unknown");
  expect(judged({ ...spec, ports: { "sw2/h2": "trunk 20" } })).toBe("unknown cut-off cuts-off");
  expect(judged({ ...spec, ports: { "sw2/up": "trunk 20" } })).toBe("unknown unknown cuts-off");
});

const host = { bridges: [{ name: "br0", vlan: 0, uplinks: { active: ["up"] } }] };
const devices = { h1: host, h2: host };
const tagging = { attachment: { bridge: "br0" }, guestTag: 40 };

test("follows a tag of the guest through a bridge without VLAN filtering", () => {
  expect(judged({ devices }, tagging)).toBe("connected connected");
  for (const port of ["sw2/h2", "sw2/up"])
    expect(judged({ devices, ports: { [port]: "trunk 10" } }, tagging)).toBe("connected cut-off cuts-off");
});

test("an unknown cable that the NIC does not use is no way around a gap", () => {
  const open = { hasUnknownCable: true } as const;
  const ports = { "sw2/up": "trunk 10", "h2/spare": open, "sw1/spare": open };
  expect(judged({ devices, ports }, tagging)).toBe("connected cut-off cuts-off");
});

test("a VLAN without known members has no main part that would justify leaving a switch", () => {
  const links = [...(row.links ?? []), "h3/up sw2/h3"];
  expect(judged({ devices, links, ports: { "sw2/up": "trunk 10" } }, tagging)).toMatch(/cuts-off$/);
});
