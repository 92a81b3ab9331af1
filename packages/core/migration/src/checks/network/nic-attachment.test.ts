import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { VirtualNetwork, VmNic } from "@trunkline/model";
import { facts, networking, vm } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { Known } from "../known.ts";
import { nicsAttachable } from "./nic-attachment.ts";
import type { BridgeMake, HostBridge, HostNetworking, HostUplink } from "./nic-facts.ts";

const name = fc.constantFrom("br0", "virbr0", "eno1", "eno1.30", "a b'c", "lan");
const vlans = fc.subarray([10, 20, 30]);
const mtu = fc.constantFrom(1400, 1500, 9000);
const make = fc.constantFrom<BridgeMake>("linux", "openvswitch");
const maybe = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> => fc.option(value, { nil: undefined });

/** Omits undefined members, because the types do not allow them. */
const record = <T>(members: Record<string, fc.Arbitrary<unknown>>): fc.Arbitrary<T> =>
  fc
    .record(members)
    .map((value) => Object.fromEntries(Object.entries(value).filter(([, member]) => member !== undefined)) as T);

const uplink = record<HostUplink>({ name, mtu: maybe(mtu), vlan: maybe(fc.constantFrom(30, 40)) });
const bridge = record<HostBridge>({ name, make, mtu: maybe(mtu), uplinks: maybe(fc.array(uplink, { maxLength: 2 })) });
const group = record<NonNullable<VirtualNetwork["portGroups"]>[number]>({ name, isDefault: fc.boolean(), vlans });
const network = record<VirtualNetwork>({
  name,
  isActive: fc.boolean(),
  bridge: maybe(name),
  forward: maybe(fc.constantFrom("isolated", "nat", "route", "open", "bridge", "macvtap", "hostdev")),
  isOpenVSwitch: maybe(fc.constant(true)),
  portGroups: maybe(fc.array(group, { maxLength: 2 })),
  addresses: maybe(fc.subarray(["192.168.122.1/24", "10.0.0.1/8"])),
});
const nic = record<VmNic>({
  mac: fc.constant("52:54:00:00:00:01"),
  kind: fc.constantFrom("bridge", "network", "direct", "hostdev", "user", "ethernet", "vhostuser", "vdpa", "udp"),
  bridge: maybe(name),
  network: maybe(name),
  device: maybe(name),
  portGroup: maybe(name),
  isOpenVSwitch: maybe(fc.constant(true)),
  hasFailover: maybe(fc.constant(true)),
  vlans,
  isTrunk: fc.boolean(),
  mtu: maybe(mtu),
});
const answer = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<Known<T>> =>
  fc.oneof(value.map(known), fc.constant(unknown("no answer")));
const answers = fc.record({
  bridges: fc.array(bridge, { maxLength: 3 }),
  unread: record<HostNetworking["unread"]>({
    linux: maybe(fc.constant("no shell")),
    openvswitch: maybe(fc.constant("no OVSDB")),
  }),
  networks: answer(fc.array(network, { maxLength: 3 })),
  devices: answer(fc.array(uplink, { maxLength: 3 })),
});

const removalCommand = /\b(?:del|delete|del-br|del-port|nomaster|undefine|destroy|detach)\b|>/u;

describe("nicsAttachable", () => {
  it("reports on every NIC, prints commands for the right kind of bridge, and removes nothing", async () => {
    await fc.assert(
      fc.property(nic, answers, answers, (card, sourceNetworking, targetNetworking) => {
        const results = nicsAttachable(facts({ vm: vm({ nics: [card] }), sourceNetworking, targetNetworking }));
        expect(results.length).toBeGreaterThan(0);
        const isSwitched =
          card.isOpenVSwitch === true ||
          [sourceNetworking, targetNetworking].some(
            ({ bridges, networks }) =>
              bridges.some((one) => one.make === "openvswitch") ||
              (networks.known && networks.value.some((one) => one.isOpenVSwitch === true)),
          );
        const fixes = results.map(({ fix = "" }) => fix);
        expect(results.filter(({ severity, fix = "" }) => severity === "block" && fix === "")).toEqual([]);
        expect(isSwitched ? [] : fixes.filter((fix) => fix.includes("ovs-vsctl"))).toEqual([]);
        expect(fixes.filter((fix) => removalCommand.test(fix))).toEqual([]);
      }),
      { numRuns: 600 },
    );
  });

  it("never reports a missing object if the list could not be read", async () => {
    const unread = { linux: "no shell", openvswitch: "no OVSDB" };
    const silent = networking({ bridges: [], unread, networks: unknown("x"), devices: unknown("x") });
    await fc.assert(
      fc.property(nic, answers, (card, sourceNetworking) => {
        const results = nicsAttachable(facts({ vm: vm({ nics: [card] }), sourceNetworking, targetNetworking: silent }));
        const blocked = results.filter(({ severity }) => severity === "block");
        // A passed-through card without a partner cannot move to any target.
        expect(blocked.every(({ rule }) => rule === "nic-device" && card.kind === "hostdev")).toBe(true);
      }),
      { numRuns: 200 },
    );
  });

  it("quotes names in commands", () => {
    const card: VmNic = { mac: "m", kind: "bridge", bridge: "br lan", vlans: [], isTrunk: false };
    const sourceNetworking = networking({ bridges: [{ name: "br lan", make: "linux" }] });
    const [first] = nicsAttachable(facts({ vm: vm({ nics: [card] }), sourceNetworking }));
    expect(first?.fix).toContain("ip link add name 'br lan' type bridge && ip link set dev 'br lan' up");
  });
});
