import { expect, test } from "vitest";
import { buildFabric, fabricEnd, portVlans } from "../../fabric.fixture.ts";
import type { FabricSpec } from "../../fabric.fixture.ts";
import { indexFabric } from "../../fabric-index.ts";
import type { ConfigChange } from "../../config-change.ts";
import { objectionsTo } from "./judge-repair.ts";
import { repairsTogether } from "./repairs-together.ts";

/** Two servers in the segment red on different switches. The link between the switches does not carry red. */
const spec: FabricSpec = {
  segments: { red: 10, green: 20 },
  devices: { s1: { isComplete: true }, s2: { isComplete: true }, h1: { isComplete: true }, h2: { isComplete: true } },
  ports: {
    "s1/east": "trunk 20,30",
    "s2/west": "trunk 10,20,30",
    "s1/h1": "access 10",
    "s2/h2": "access 10",
    "h1/eth0": "access 10",
    "h2/eth0": "access 10",
  },
  links: ["s1/east s2/west", "h1/eth0 s1/h1", "h2/eth0 s2/h2"],
  endpoints: { a: "h1 red 10.0.0.1", b: "h2 red 10.0.0.2" },
};

const allow = (port: string, before: string, vlan = 10): ConfigChange => ({
  kind: "allow-vlan",
  port: fabricEnd(port),
  vlan,
  before: portVlans(before),
});
const remove = (port: string, before: string, ...vlans: readonly number[]): ConfigChange => ({
  kind: "remove-vlans",
  port: fabricEnd(port),
  vlans,
  before: portVlans(before),
});

const allowRed = allow("s1/east", "trunk 20,30");
const removeRest = remove("s1/east", "trunk 20,30", 30);

/** Returns the objections to a change, after replacing parts of the network. */
function reasonsAgainst(change: ConfigChange, parts: FabricSpec = {}): readonly string[] {
  const merged = {
    ...spec,
    ...parts,
    devices: { ...spec.devices, ...parts.devices },
    ports: { ...spec.ports, ...parts.ports },
  };
  return objectionsTo(indexFabric(buildFabric(merged)), [change]).map(({ at, why: reason }) => `${at}: ${reason}`);
}

test("a repair may allow a VLAN and remove an unused one if everything is known", () => {
  expect(reasonsAgainst(allowRed)).toEqual([]);
  expect(reasonsAgainst(removeRest)).toEqual([]);
});

test.each<readonly [string, ConfigChange, FabricSpec, RegExp]>([
  [
    "an unread port",
    allow("s1/east", "unknown"),
    { ports: { "s1/east": "unknown" } },
    /^s1\/east: its VLANs are unknown/,
  ],
  [
    "an assumed setting",
    allowRed,
    { ports: { "s1/east": { vlans: portVlans("trunk 20,30"), knowledge: "assumed" } } },
    /^s1\/east: .*assumed/,
  ],
  ["an unread neighbour", allowRed, { ports: { "s2/west": "unknown" } }, /^s2\/west: its VLANs are unknown/],
  [
    "a routed port",
    allow("s1/east", "access 9"),
    { ports: { "s1/east": { vlans: portVlans("access 9"), isRouted: true } } },
    /^s1\/east: this is a routed port/,
  ],
  [
    "a port that may be routed",
    allow("s1/east", "access 9"),
    {
      segments: { red: 10, link: 9 },
      devices: { s1: { interfaces: [{ segment: "link", address: "10.9.0.1/30" }] } },
      ports: { "s1/east": "access 9" },
    },
    /^s1\/east: this may be a routed port/,
  ],
  ["a router", allowRed, { devices: { s1: "router" } }, /^s1\/east: this is a routed port/],
  [
    "an undescribed device behind the port",
    removeRest,
    { devices: { h1: {}, h2: {} } },
    /^s1\/east: an undescribed device behind it may need VLAN 30$/,
  ],
  [
    "an undescribed device that may need the segment of an endpoint",
    remove("s2/west", "trunk 10,20,30", 20),
    { devices: { h1: {} }, endpoints: { a: "h1 red", b: "h2 green" } },
    /^s2\/west: an undescribed device behind it may need VLAN 20$/,
  ],
  [
    "a peer link",
    removeRest,
    { devices: { s1: { isComplete: true, mlag: "pair" }, s2: { isComplete: true, mlag: "pair" } } },
    /^s1\/east: this is the peer link/,
  ],
  [
    "a working path that would break",
    remove("s1/east", "trunk 10,20", 10),
    { ports: { "s1/east": "trunk 10,20" } },
    /would no longer reach/,
  ],
  [
    "a new loop without spanning tree",
    allowRed,
    {
      ports: { "s1/more": "trunk 10", "s2/more": "trunk 10" },
      links: [...(spec.links ?? []), "s1/more s2/more"],
    },
    /would create a loop for red/,
  ],
  [
    "an access list that may exist on the port",
    { kind: "filter-gateway", port: fabricEnd("s1/east"), gateway: "gw", what: ["hello"], isAdded: true },
    { devices: { s1: { platform: "ios" } } },
    /^s1\/east: a port has only one access list/,
  ],
])("a repair is withheld because of %s", (_what, change, parts, expected) => {
  const objections = reasonsAgainst(change, parts);
  expect(objections.length).toBeGreaterThan(0);
  expect(objections[0]).toMatch(expected);
});

test.each([
  [9216, false],
  [1500, true],
  [undefined, true],
])("a change of the MTU from 9000 to %s is withheld: %s", (mtu, isWithheld) => {
  const reasons = reasonsAgainst(
    { kind: "set-mtu", port: fabricEnd("s1/east"), ...(mtu !== undefined && { mtu }), before: 9000 },
    { ports: { "s1/east": { vlans: portVlans("trunk 20,30"), mtu: 9000 } } },
  );
  expect(reasons).toEqual(isWithheld ? ["s1/east: the port may receive packets that are larger than the new MTU"] : []);
});

test("of two repairs that would create a loop together, only the first one is proposed", () => {
  const fabric = buildFabric({
    ...spec,
    ports: { ...spec.ports, "s1/more": "trunk 20", "s2/more": "trunk 10", "s1/east": "trunk 30" },
    links: [...(spec.links ?? []), "s1/more s2/more"],
  });
  const [one, other] = [allow("s1/east", "trunk 30"), allow("s1/more", "trunk 20")];
  const { changes, withheld } = repairsTogether(indexFabric(fabric), [[one], [one], [other]]);
  expect(changes).toEqual([one]);
  expect(withheld).toEqual([expect.stringContaining("loop for ")]);
});

test.each([
  ["eos", "proxy", "10.0.0.254", true],
  ["aos-cx", "proxy", "10.0.0.254", true],
  ["eos", "anycast", "10.0.0.254", false],
  ["aos-cx", "anycast", "10.0.0.254", false],
  ["eos", "proxy", "2001:db8::1", false],
  ["nx-os", "anycast", "10.0.0.254", true],
  ["junos", "proxy", "10.0.0.254", false],
] as const)("%s, %s gateway %s: replaces the address of the interface: %s", (platform, kind, address, isReplaced) => {
  const reasons = reasonsAgainst(
    { kind: "add-gateway-address", device: "s1", gateway: "gw", address },
    { devices: { s1: { platform } }, gateways: { gw: { segment: "red", kind, address, members: ["s1", "s2"] } } },
  );
  expect(reasons).toEqual(isReplaced ? [`s1: ${address} would replace the current address of the interface`] : []);
});
