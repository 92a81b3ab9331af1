import { emptyFabric, networkVlan } from "@trunkline/fabric";
import type { Device, PortVlans } from "@trunkline/fabric";
import type { VmNic } from "@trunkline/model";
import { expect, it } from "vitest";
import { facts, networking, nic, vm } from "../facts.fixture.ts";
import type { MoveFacts } from "../facts.ts";
import { nicsAttachable } from "./nic-attachment.ts";
import type { HostBridge } from "./nic-facts.ts";
import { vlansTrunked } from "./vlan-trunked.ts";

const trunk = (...trunks: readonly number[]): PortVlans => ({ kind: "trunk", trunks });

/** Each host has `bond0` in the VLAN-aware `br0`, with a standby card, and `eth2.20` in `br20`. */
function moveOf(own: Partial<VmNic>, ports: Readonly<Record<string, PortVlans>> = {}, hasSwitch = true): MoveFacts {
  const knowledge = "observed";
  const bondOf = (host: string): PortVlans => ports[`${host}/bond0`] ?? { kind: "trunk", trunks: [10], native: 1 };
  const host = (name: string): Device => ({
    name,
    kind: "host",
    platform: "linux-bridge",
    ports: [
      ...["eth0", "eth1"].map(
        (card) => ({ name: card, vlans: bondOf(name), lag: "bond0", bridge: "br0", knowledge }) as const,
      ),
      { name: "eth2", vlans: trunk(20), subinterfaces: [20], knowledge },
    ],
    bridges: [
      {
        name: "br0",
        vlan: networkVlan.all,
        bridge: "br0",
        defaultVlan: 1,
        uplinks: { active: ["eth0"], standby: ["eth1"] },
      },
      { name: "br20", vlan: 20, uplinks: { active: ["eth2"] } },
    ],
  });
  const cables = ["h1", "h2"].flatMap((device) =>
    [0, 1, 2].map((card) => ({ device, card, port: `${device}p${card}` })),
  );
  const sw: Device = {
    name: "sw",
    kind: "switch",
    platform: "linux-bridge",
    ports: cables.map(({ port }) => ({ name: port, vlans: ports[`sw/${port}`] ?? trunk(10, 20), knowledge })),
  };
  const links = cables.map(({ device, card, port }) => ({
    a: { device, port: `eth${card}` },
    b: { device: "sw", port },
  }));
  const bridges = (name: string): readonly HostBridge[] => [
    {
      name: "br0",
      make: "linux",
      defaultVlan: 1,
      nicVlans: { vnet7: 10 },
      uplinks: [{ name: "bond0", vlans: bondOf(name) }],
    },
    { name: "br20", make: "linux", uplinks: [{ name: "eth2.20", vlan: 20 }] },
  ];
  return facts({
    vm: vm({ nics: [nic(own)] }),
    fabric: {
      ...emptyFabric,
      devices: [host("h1"), host("h2"), ...(hasSwitch ? [sw] : [])],
      links: hasSwitch ? links : [],
    },
    sourceNetworking: networking({ bridges: bridges("h1") }),
    targetNetworking: networking({ bridges: bridges("h2") }),
  });
}

const verdicts = (move: MoveFacts): readonly string[] =>
  vlansTrunked(move).map(({ severity, subject }) => `${severity} ${subject}`);
const sameNetwork = (move: MoveFacts): readonly string[] =>
  nicsAttachable(move).flatMap(({ rule, severity }) => (rule === "same-network" ? [severity] : []));

it("passes if the host and its switch ports carry the VLAN, although no other member is known", () => {
  expect(verdicts(moveOf({}))).toEqual(["pass VLAN 10"]);
});

it("blocks with the command for the target's bond, also without a switch", () => {
  expect(vlansTrunked(moveOf({}, { "h2/bond0": trunk() }, false))).toMatchObject([
    {
      severity: "block",
      subject: "h2/bond0",
      fix: expect.stringMatching(/^on h2: bridge vlan add dev bond0 vid 10; .*next boot.*add 10 to bridge-port.vlans/),
    },
  ]);
  expect(verdicts(moveOf({}, {}, false))).toEqual(["unknown h2/bond0"]);
});

it("blocks for the switch port of the active uplink, and warns for that of the standby uplink", () => {
  expect(verdicts(moveOf({}, { "sw/h2p0": { kind: "access", tag: 10 } }))).toEqual(["block sw/h2p0"]);
  expect(verdicts(moveOf({}, { "sw/h2p1": trunk(20) }))).toEqual(["warn sw/h2p1", "pass VLAN 10"]);
});

it("takes the VLAN of a NIC without a tag from the VLAN device below its bridge", () => {
  const own = { bridge: "br20", vlans: [] };
  expect(verdicts(moveOf(own))).toEqual(["pass VLAN 20"]);
  expect(verdicts(moveOf(own, { "sw/h2p2": trunk(10) }))).toEqual(["block sw/h2p2"]);
});

it("takes the VLAN from the target's bridge if the source cannot be read", () => {
  const move = moveOf({ bridge: "br20", vlans: [] }, { "sw/h2p2": trunk(10) });
  const devices = move.fabric.devices.map((one): Device =>
    one.name === "h1" ? { name: "h1", kind: "host", ports: [] } : one,
  );
  expect(verdicts({ ...move, fabric: { ...move.fabric, devices } })).toEqual(["block sw/h2p2"]);
});

it("only warns if the VM is cut off on the source too", () => {
  expect(verdicts(moveOf({ vlans: [99] }, {}, false))).toEqual(["warn h2/bond0"]);
});

it("blocks if the target's bridge drops the frames of an untagged NIC", () => {
  expect(verdicts(moveOf({ vlans: [] }, { "h2/bond0": trunk(10) }, false))).toEqual(["block h2/bond0"]);
});

it("accepts other tagging on the target only if its switch ports are known to match", () => {
  const native = { kind: "access", tag: 10 } as const;
  const ports = {
    "h2/bond0": { kind: "trunk", trunks: [], native: 10 },
    "sw/h2p0": native,
    "sw/h2p1": native,
  } as const;
  expect([verdicts(moveOf({}, ports)), sameNetwork(moveOf({}, ports))]).toEqual([["pass VLAN 10"], ["pass"]]);
  expect(sameNetwork(moveOf({}, ports, false))).toEqual(["warn"]);
});

it("only warns if the target puts the VM into the VLAN of its tag and the source does not", () => {
  const ports = {
    "h1/bond0": { kind: "trunk", trunks: [], native: 10 },
    "sw/h1p0": { kind: "access", tag: 30 },
  } as const;
  expect(vlansTrunked(moveOf({}, ports)).map(({ severity }) => severity)).not.toContain("block");
});

it("follows a VLAN that a hook script has set, and says that the target may not set it", () => {
  const own = { vlans: [], port: "vnet7" };
  expect(verdicts(moveOf(own, { "sw/h2p0": trunk(20) }))).toContain("block sw/h2p0");
  expect(sameNetwork(moveOf(own))).toContain("unknown");
});
