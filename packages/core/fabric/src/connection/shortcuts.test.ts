/**
 * Compares each shortcut with the full search on generated fabrics: two pairs of leaves, two spines, and hosts with link
 * groups, separate uplinks or a standby uplink. Any port may lack the VLAN, and any link may be down.
 */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { indexFabric } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { buildFabric, portVlans } from "../fabric.fixture.ts";
import type { FabricSpec } from "../fabric.fixture.ts";
import { bridgeTable } from "../layer-two/bridges.ts";
import { bundleJoint, passesBundle } from "../layer-two/bundle-passage.ts";
import { isWayClear } from "../layer-two/clear-ways.ts";
import { segmentReach } from "../layer-two/segment-reach.ts";
import { bundlesOfVlan } from "../layer-two/vlan-bundles.ts";
import { domainOfSegment } from "../layer-two/vlan-domain.ts";
import { devicesOnWay, exitsOf, isActive, nicState } from "./nic-state.ts";
import type { NicState } from "./nic-state.ts";

const leaves = ["a1", "a2", "b1", "b2"];
const hostLeaves = { h1: ["a1", "a2"], h2: ["a1", "a2"], h3: ["b1", "b2"], h4: ["b2"] };
const hosts = Object.keys(hostLeaves);
const links = [
  ...Object.entries(hostLeaves).flatMap(([host, own]) => own.map((leaf) => [host, leaf] as const)),
  ...leaves.flatMap((leaf) => [[leaf, "s1"] as const, [leaf, "s2"] as const]),
  ["a1", "a2"] as const,
  ["b1", "b2"] as const,
];
const ports = links.flatMap(([a, b]) => [`${a}/${b}`, `${b}/${a}`]);
const switches = [...leaves, "s1", "s2"];

/** Faults of the peer links are drawn more often, because most shortcuts are about pairs. */
const anyPort = fc.oneof(fc.constantFrom(...ports), fc.constantFrom("a1/a2", "b2/b1"));
const fault = fc.oneof(
  { weight: 4, arbitrary: fc.tuple(fc.constant("trunk 20"), anyPort) },
  { weight: 3, arbitrary: fc.tuple(fc.constant("down"), anyPort) },
  { weight: 1, arbitrary: fc.tuple(fc.constantFrom("unknown", "trunk 10,20 native 10"), anyPort) },
  { weight: 1, arbitrary: fc.tuple(fc.constant("undefined"), fc.constantFrom(...switches)) },
);
const drawings = fc.record({
  pairs: fc.constantFrom("vpc", "vpc", "mlag", "ethernet-segment", "none"),
  hasOverlay: fc.boolean(),
  teaming: fc.constantFrom("group", "group", "separate", "standby", "undescribed"),
  gateway: fc.constantFrom([], ["a1", "a2"], ["b1"], ["s1"]),
  faults: fc.array(fault, { maxLength: 4 }),
});
type Drawing = typeof drawings extends fc.Arbitrary<infer Value> ? Value : never;

function deviceOf({ pairs, hasOverlay, faults }: Drawing, name: string, at: number) {
  const isLeaf = leaves.includes(name);
  const isShared = pairs === "vpc" || pairs === "mlag";
  return {
    spanningTree: { mode: "rpvst", mac: `02:00:00:00:00:0${at}` },
    platform: pairs === "vpc" ? "nx-os" : "eos",
    ...(isLeaf && pairs !== "none" && { mlag: name.slice(0, 1) }),
    ...(isLeaf && hasOverlay && { vtep: { address: `10.0.0.${isShared ? at - (at % 2) : at}` } }),
    ...(faults.some(([kind, place]) => kind === "undefined" && place === name) && { vlans: [20] }),
  } as const;
}

function hostOf({ teaming }: Drawing, [first = "", ...others]: readonly string[]) {
  const uplinks = teaming === "standby" ? { active: [first], standby: others } : { active: [first, ...others] };
  return teaming === "undescribed" ? {} : { networks: [{ name: "web", vlan: 10, uplinks }] };
}

function portOf({ pairs, hasOverlay, teaming, faults }: Drawing, port: string) {
  const isUplink = port.includes("s");
  if (isUplink && hasOverlay) return { vlans: portVlans("trunk none"), isRouted: true };
  const [setting = "trunk 10,20"] = faults.findLast(([kind, place]) => kind !== "down" && place === port) ?? [];
  const host = teaming === "group" || teaming === "undescribed" ? /h\d/.exec(port)?.[0] : undefined;
  const lag = isUplink ? port.replace(/([ab])\d/, "$1").replace("/", "-") : host;
  return { vlans: portVlans(setting), ...(pairs !== "none" && lag !== undefined && { lag }) };
}

function build(drawing: Drawing): FabricIndex {
  const { pairs, hasOverlay, gateway, faults } = drawing;
  const spec: FabricSpec = {
    segments: { web: { vlan: 10, ...(hasOverlay && { vni: 10 }) }, db: 20 },
    devices: {
      ...Object.fromEntries(switches.map((name, at) => [name, deviceOf(drawing, name, at)])),
      ...Object.fromEntries(Object.entries(hostLeaves).map(([name, own]) => [name, hostOf(drawing, own)])),
    },
    ports: Object.fromEntries(ports.map((port) => [port, portOf(drawing, port)])),
    links: links
      .filter(([a, b]) => pairs !== "ethernet-segment" || !leaves.includes(a) || !leaves.includes(b))
      .map(([a, b]) => [
        `${a}/${b} ${b}/${a}`,
        { isUp: !faults.some(([kind, port]) => kind === "down" && [`${a}/${b}`, `${b}/${a}`].includes(port)) },
      ]),
    gateways:
      gateway.length === 0 ? {} : { web: { segment: "web", kind: "anycast", address: "10.1.0.1", members: gateway } },
    endpoints: Object.fromEntries(hosts.map((host) => [`vm-${host}`, `${host} web`])),
  };
  return indexFabric(buildFabric(spec));
}

const stateOf = (index: FabricIndex, host: string): NicState => nicState(index, { nic: {}, vlan: "web" }, host);

/** With a first link, the reach is always searched. */
const isReachedBy = (index: FabricIndex, from: string, to: string, firstLink: string): boolean =>
  segmentReach(index, "web", from, to, { firstLink }).kind === "reached";

/** True if the search leads from each active uplink to the main part, or into the switch if the host is that part. */
function hasPaths(index: FabricIndex, state: NicState): boolean {
  const { host, main = host } = state;
  const passes = (link: string): boolean =>
    bridgeTable(index).bundles.some(
      (view) => view.bundle.links.includes(link) && passesBundle(index, domainOfSegment(index, "web"), view) === "yes",
    );
  return exitsOf(state)
    .filter(isActive)
    .every(({ link }) =>
      (link === undefined ? index.linksOf(host) : [link]).some(({ id }) =>
        main === host ? passes(id) : isReachedBy(index, host, main, id),
      ),
    );
}

const numRuns = 150;

const vpcOverlay = { pairs: "vpc", hasOverlay: true, teaming: "group", gateway: [] } as const;
/** Packets to the shared tunnel address of a pair may arrive at the switch that cannot pass them on. */
const brokenPairs: readonly Drawing["faults"][] = [
  [["undefined", "a1"]],
  [
    ["down", "b1/s1"],
    ["down", "s2/a2"],
    ["unknown", "b2/b1"],
  ],
];

it("the generated fabrics have hosts in each state", async () => {
  const states = (await fc.sample(drawings, { numRuns, seed: 1 }))
    .map(build)
    .flatMap((index) => hosts.map((host) => stateOf(index, host).state));
  for (const wanted of ["connected", "cut-off", "unknown"])
    expect(states.filter((state) => state === wanted).length).toBeGreaterThan(states.length / 20);
});

it("a clear way is one that the search finds", async () => {
  await fc.assert(
    fc.property(drawings, (drawing) => {
      const index = build(drawing);
      const domain = domainOfSegment(index, "web");
      for (const from of hosts)
        for (const to of [...hosts, ...switches])
          for (const { id } of index.linksOf(from))
            expect(!isWayClear(index, domain, from, to, id) || isReachedBy(index, from, to, id)).toBe(true);
    }),
    { numRuns },
  );
});

it("a known path reaches only what the search reaches", async () => {
  await fc.assert(
    fc.property(drawings, (drawing) => {
      const index = build(drawing);
      for (const from of hosts)
        for (const to of [...hosts, ...switches]) {
          const isSearched = index.linksOf(from).some(({ id }) => isReachedBy(index, from, to, id));
          expect(from === to || segmentReach(index, "web", from, to).kind !== "reached" || isSearched).toBe(true);
        }
    }),
    { numRuns, examples: brokenPairs.map((faults): [Drawing] => [{ ...vpcOverlay, faults }]) },
  );
});

it("the bundles that are left out for a VLAN do not carry it", async () => {
  await fc.assert(
    fc.property(drawings, (drawing) => {
      const index = build(drawing);
      const domain = domainOfSegment(index, "web");
      const listed = new Set(bundlesOfVlan(index, domain));
      for (const view of bridgeTable(index).bundles.filter((one) => !listed.has(one)))
        expect([passesBundle(index, domain, view), bundleJoint(index, domain, view)]).toEqual(["no", undefined]);
    }),
    { numRuns },
  );
});

it("a host is connected only with a path that shows why, before and after one more fault", async () => {
  await fc.assert(
    fc.property(drawings, fault, (drawing, another) => {
      for (const index of [build(drawing), build({ ...drawing, faults: [...drawing.faults, another] })])
        for (const state of hosts.map((host) => stateOf(index, host)).filter((one) => one.state === "connected")) {
          expect(hasPaths(index, state), `${state.host} to ${state.main}`).toBe(true);
          expect([...devicesOnWay(index, "web", state)].some((device) => switches.includes(device))).toBe(true);
        }
    }),
    { numRuns },
  );
});

it.each([[[]], [["a1", "a2"]]] as const)(
  "a vPC peer link without the VLAN cuts off the hosts on vPCs, with the gateways %j",
  (gateway) => {
    const statesWith = (...lacking: readonly string[]): readonly string[] => {
      const faults = lacking.map((port): Drawing["faults"][number] => ["trunk 20", port]);
      const index = build({ pairs: "vpc", hasOverlay: false, teaming: "group", gateway, faults });
      return ["h1", "h2", "h3"].map((host) => stateOf(index, host).state);
    };
    expect(statesWith()).toEqual(["connected", "connected", "connected"]);
    expect(statesWith("a1/a2", "b1/b2", "b2/h4")).toEqual(["cut-off", "cut-off", "cut-off"]);
  },
);
