import {
  checkFabric,
  checkMoves,
  flowPaths,
  indexFabric,
  renderChanges,
  sprawlReport,
  vlanReport,
} from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { fabricOf, link, member, vlanDevice, worldOf } from "./linux-hosts.fixture.ts";
import type { Form, PortForms, Setup } from "./linux-hosts.fixture.ts";
import { networkProblem, vlansOf } from "./network-problem.ts";

async function moved(vm: string, setup: Setup) {
  const fabric = await fabricOf(setup);
  return checkMoves(indexFabric(fabric), [{ endpoint: vm, target: "kvm2" }])
    .filter(({ rule }) => rule === "vlan-path")
    .map(({ severity, certainty, subjects, fix = [], advice }) => ({
      verdict: certainty === "yes" ? severity : "unknown",
      at: subjects[0],
      fix: renderChanges(fabric, fix).join("; ") || advice,
    }));
}

const states = ["missing", "tagged", "untagged", "pvid", "native"] as const;
type State = (typeof states)[number];

/** Follows a frame from one bridge port to the other, by the rules of br_allowed_ingress and br_handle_vlan. */
function arrives(from: State, to: State): boolean {
  if (from === "missing" || to === "missing") return false;
  return from === "tagged" || from === "pvid" || to === "pvid" || to === "native";
}

const having = (vlan: number, state: State): PortForms => (state === "missing" ? {} : { [vlan]: state satisfies Form });

describe("a move between hosts with Linux bridges", () => {
  const pairs = states.flatMap((host) => states.map((port) => [host, port] as const));

  it.each(pairs)("on a VLAN-aware bridge: %s on the host, %s on the switch", async (host, port) => {
    const found = await moved("web1", { vlans: { "kvm2/bond0": having(110, host), "sw/lag2": having(110, port) } });
    const verdicts = [...new Set(found.map(({ verdict }) => verdict))];
    expect(verdicts).toEqual(arrives(host, port) && arrives(port, host) ? [] : ["block"]);
  });

  it.each(states)("on a VLAN device: %s on the switch", async (port) => {
    const found = await moved("db1", { vlans: { "sw/swp22": having(120, port) } });
    const works = port === "tagged" || port === "pvid";
    expect(found).toMatchObject(works ? [] : [{ verdict: "block", at: "sw/swp22" }]);
  });

  it.each(states)("on a bridge with an untagged card: %s on the switch", async (port) => {
    const devices = [link("eth2", { master: "br120" }), link("eth2.120", { linkinfo: { info_kind: "dummy" } })];
    const found = await moved("db1", { devices, vlans: { "sw/swp22": having(120, port) } });
    expect(found.some(({ verdict }) => verdict === "block")).toBe(port !== "native");
  });

  it.each([true, false])("names the host's bond if the bridge lacks the VLAN; switch known: %s", async (hasSwitch) => {
    expect(await moved("web1", { hasSwitch, vlans: { "kvm2/bond0": { 1: "native" } } })).toEqual([
      {
        verdict: "block",
        at: "kvm2/bond0",
        fix: expect.stringMatching(/^on kvm2: bridge vlan add dev bond0 vid 110; : /),
      },
    ]);
  });

  it("names the switch's LAG once, not its members", async () => {
    expect(await moved("web1", { vlans: { "sw/lag2": { 10: "tagged" } } })).toEqual([
      { verdict: "block", at: "sw/lag2", fix: expect.stringMatching(/^on sw: bridge vlan add dev lag2 vid 110; : /) },
    ]);
  });

  it("names the end that differs from the source if only one end tags", async () => {
    expect(await moved("web1", { vlans: { "sw/lag2": { 110: "native" } } })).toMatchObject([{ at: "sw/lag2" }]);
    const untagged = {
      "kvm1/bond0": { 110: "native" },
      "sw/lag1": { 110: "native" },
      "sw/lag2": { 110: "native" },
    } as const;
    expect(await moved("web1", { vlans: untagged })).toMatchObject([{ at: "kvm2/bond0" }]);
  });

  it("does not use the uplink of another bridge", async () => {
    const vlans = { "sw/lag2": {}, "kvm2/bond1": { 110: "tagged" }, "sw/swp23": { 110: "tagged" } } as const;
    expect(await moved("web1", { vlans })).toMatchObject([{ verdict: "block", at: "sw/lag2" }]);
  });

  it("blocks for the active member of a bond, and warns for the standby member", async () => {
    expect(await moved("app1", { vlans: { "sw/swp23": {} } })).toMatchObject([{ verdict: "block", at: "sw/swp23" }]);
    expect(await moved("app1", { vlans: { "sw/swp24": {} } })).toMatchObject([{ verdict: "warn", at: "sw/swp24" }]);
    const devices = [member("eth3", "bond1", "ACTIVE", { flags: ["UP", "NO-CARRIER"] })];
    expect(await moved("app1", { devices, vlans: { "sw/swp24": {} } })).toMatchObject([{ verdict: "block" }]);
  });

  it("follows an untagged link into the native VLAN of the switch port", async () => {
    const native = (vlan: number): Setup => ({
      vlans: { "sw/lag1": { 50: "native" }, "sw/lag2": { [vlan]: "native" } },
    });
    expect(await moved("plain", native(50))).toEqual([]);
    expect(await moved("plain", native(60))).toMatchObject([{ verdict: "block", at: "sw/lag2" }]);
    const translated = { "kvm2/bond0": { 110: "native" }, "sw/lag2": { 60: "native", 110: "tagged" } } as const;
    expect(await moved("web1", { vlans: translated })).toMatchObject([{ verdict: "block", at: "kvm2/bond0" }]);
  });

  it("blocks if a VLAN device on the bond takes the frames away from the bridge", async () => {
    expect(await moved("web1", { devices: [vlanDevice("bond0", 110)] })).toMatchObject([
      { verdict: "block", at: "kvm2/bond0" },
    ]);
  });

  it("is unknown without the switch", async () => {
    expect(await moved("web1", { hasSwitch: false })).toMatchObject([{ verdict: "unknown" }]);
  });
});

describe("the fabric of hosts with Linux bridges", () => {
  it("has no critical finding if all ports match", async () => {
    const findings = checkFabric(indexFabric(await fabricOf({})));
    expect(findings.filter(({ severity }) => severity !== "info").map(({ message }) => message)).toEqual([]);
  });

  it("leads a path over the members of the NIC's own bond", async () => {
    const index = indexFabric(await fabricOf({}));
    const flow = { name: "", from: "web1", to: "web2", rateBps: 0 };
    const { forward } = flowPaths(index, flow, { placement: new Map([["web2", "kvm2"]]) });
    const links =
      forward.kind === "known" ? forward.legs.flatMap(({ crossings }) => crossings.map((one) => one.link)) : [];
    expect(links.toSorted()).toEqual([
      "kvm1/eth0--sw/swp10",
      "kvm1/eth1--sw/swp11",
      "kvm2/eth0--sw/swp20",
      "kvm2/eth1--sw/swp21",
    ]);
  });

  it("does not claim that there is no gateway between two VLANs", async () => {
    const flow = { name: "", from: "web1", to: "db1", rateBps: 0 };
    expect(flowPaths(indexFabric(await fabricOf({})), flow, {}).forward.kind).toBe("unknown");
  });

  it("lists only the host ports that have the VLAN", async () => {
    const { ports } = vlanReport(indexFabric(await fabricOf({ vlans: { "kvm2/bond0": {} } })), 110);
    expect(ports.filter(({ device }) => device !== "sw").map(({ device, port }) => `${device}/${port}`)).toEqual([
      "kvm1/eth0",
      "kvm1/eth1",
    ]);
  });

  it("counts the VLANs of VMs, of the host itself and of learned addresses as used", async () => {
    const portOf = async (setup: Setup, name: string) =>
      sprawlReport(indexFabric(await fabricOf(setup))).ports.find(({ end }) => end.port === name);
    expect(await portOf({}, "swp10")).toMatchObject({ inUse: [10, 110], removable: 1, certainty: "unknown" });
    expect(await portOf({}, "swp20")).toMatchObject({ inUse: [10], neededByPolicy: [110], removable: 1 });
    const macs = [{ mac: "52:54:00:00:00:09", vlan: 200, port: "lag1" }];
    expect(await portOf({ macs }, "swp10")).toMatchObject({ inUse: [10, 110, 200], removable: 0 });
  });

  it("reports a VLAN that the host no longer has, also without a switch", async () => {
    const [host, { signal }] = [hostName("kvm2"), new AbortController()];
    const before = await vlansOf(worldOf({ hasSwitch: false }), host, signal);
    expect(await networkProblem(worldOf({ hasSwitch: false }), host, before, signal)).toBeNull();
    const after = worldOf({ hasSwitch: false, vlans: { "kvm2/bond0": { 1: "native", 10: "tagged", 200: "tagged" } } });
    expect(await networkProblem(after, host, before, signal)).toMatch(/^VLAN 110 reached kvm2/);
  });
});

it.each([
  ["sw/lag2", "sw"],
  ["sw/lag2", "link"],
  ["kvm2/bond0", "link"],
  ["kvm2/bond0", "vlan"],
] as const)("a gap at %s holds while %s fails, until a newer reading disproves it", async (port, failing) => {
  const world = worldOf({});
  const verdictsWith = async (setup: Setup) =>
    checkMoves(indexFabric(await fabricOf(setup, { ...worldOf(setup), knowledge: world.knowledge })), [
      { endpoint: "web1", target: "kvm2" },
    ])
      .filter(({ rule }) => rule === "vlan-path")
      .map(({ severity, certainty }) => (certainty === "yes" ? severity : "unknown"));
  const vlans = { [port]: having(10, "tagged") };
  expect(await verdictsWith({ vlans })).toEqual(["block"]);
  expect(await verdictsWith({ vlans, failing })).toEqual(["block"]);
  expect(await verdictsWith({})).toEqual([]);
  expect(new Set(await verdictsWith({ failing }))).toEqual(new Set(["unknown"]));
});

it("a NIC whose link is down is in no segment", async () => {
  const nicsOf = async (isLinkDown: boolean) =>
    indexFabric(await fabricOf({}, undefined, { isLinkDown })).endpoint("web1")?.nics;
  expect([await nicsOf(false), await nicsOf(true)]).toMatchObject([[{ mac: "web1" }], []]);
});
