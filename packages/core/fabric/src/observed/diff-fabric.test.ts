import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Fabric } from "../fabric.ts";
import { diffFabric } from "./diff-fabric.ts";
import { differenceKinds } from "./difference.ts";
import type { Observation } from "./observation.ts";
import { at, hello, hsrp, macSeen, neighborSeen, noonMs, portSeen, smallNetwork } from "./small-network.fixture.ts";

const trunk = (trunks: readonly number[] | "all", native?: number): object => ({
  vlans: { kind: "trunk", trunks, native },
});

/** Returns kind, certainty and message of each difference. */
const differencesOf = (observations: readonly Observation[], fabric: Fabric = smallNetwork): readonly string[] =>
  diffFabric(fabric, observations).map(({ kind, certainty, message }) => `${kind} ${certainty}: ${message}`);

const localised: Fabric = {
  ...smallNetwork,
  links: smallNetwork.links.map((link) => (link.kind === "dci" ? { ...link, filters: { hello: "yes" } } : link)),
};

/** Observations that match the document. */
const agreeing: readonly Observation[] = [
  portSeen("h1 up0", { ...trunk([130, 120, 10], 10), mtu: 9000 }),
  portSeen("h1 vnet7", { vlans: { kind: "access", tag: 120 } }),
  neighborSeen("h1 up0", "leaf1.example.net Ethernet1", {
    untaggedVlan: 10,
    vlanNames: [{ vlan: 120, name: "web" }],
    maxFrameBytes: 9018,
  }),
  neighborSeen("leaf1 Eth1", "h1 up0", { untaggedVlan: 0, vlanNames: [] }),
  hello("10.1.120.2"),
  hello("10.1.120.3", { state: "standby" }),
  macSeen("h1 vnet7", "52:54:00:00:00:01", 120),
  macSeen("leaf1 Eth9", "52:54:00:00:00:99", 130),
  { kind: "announcement", form: "reverse-arp", where: at("h1 up0"), atMs: noonMs, mac: "52:54:00:00:00:01", vlan: 120 },
  {
    kind: "mapping",
    message: "map-register",
    where: at("leaf1 Eth9"),
    atMs: noonMs,
    prefix: "10.1.120.42/32",
    locators: ["10.0.0.1"],
  },
  { kind: "vtp-domain", where: at("leaf1 Eth9"), atMs: noonMs, domain: "dc" },
  neighborSeen("h1 up0", "leaf1 Eth1", { protocol: "cdp", vtpDomain: "dc", mtu: 9000, untaggedVlan: 10 }),
];

describe("diff of a document and matching observations", () => {
  it("is empty", () => {
    expect(differencesOf(agreeing)).toEqual([]);
  });

  it("is empty without observations", () => {
    expect(differencesOf([])).toEqual([]);
    expect(differencesOf([neighborSeen("h1 up0", "leaf1 Eth1")])).toEqual([]);
  });

  it("is empty for values that are unknown in the document", () => {
    expect(
      differencesOf([portSeen("leaf2 Eth1", trunk([120])), neighborSeen("h2 up0", "leaf2 Eth1", { untaggedVlan: 99 })]),
    ).toEqual([]);
  });
});

describe("diff of ports", () => {
  it.each<readonly [string, Observation, readonly string[]]>([
    [
      "a missing and an additional VLAN",
      portSeen("h1 up0", trunk([120, 131, 132, 133], 10)),
      [
        "port-vlans yes: h1/up0 does not carry VLAN 130, but the document has it there; it carries VLANs 131-133, but the document does not have it there.",
      ],
    ],
    [
      "a port that carries all VLANs",
      portSeen("leaf1 Eth9", trunk("all", 10)),
      ["port-vlans yes: leaf1/Eth9 carries all VLANs, but the document has only VLANs 10,120,130."],
    ],
    [
      "a different untagged VLAN",
      portSeen("leaf1 Eth9", trunk([120, 130, 10], 120)),
      ["port-vlans yes: leaf1/Eth9 assigns untagged frames to VLAN 120, but the document has VLAN 10."],
    ],
    [
      "a different MTU",
      portSeen("leaf1 Eth1", { mtu: 1500 }),
      ["mtu yes: leaf1/Eth1 has an MTU of 1500 bytes, but the document says 9000."],
    ],
    [
      "an undocumented port",
      portSeen("leaf1 Eth7", trunk([1])),
      ["undocumented-port yes: leaf1/Eth7 exists, but the document does not have it."],
    ],
  ])("contains %s", (_what, observation, expected) => {
    expect(differencesOf([observation])).toEqual(expected);
  });

  it("uses the latest observation of a port", () => {
    const wrong = portSeen("h1 up0", { ...trunk([120], 10), atMs: noonMs - 1 });
    expect(differencesOf([portSeen("h1 up0", trunk([120, 130], 10)), wrong])).toEqual([]);
    expect(differencesOf([wrong]).length).toBe(1);
  });
});

describe("diff of neighbours", () => {
  it.each<readonly [string, Observation, readonly string[]]>([
    [
      "a wrong link, as certain if the document contains the neighbour's device and port",
      neighborSeen("h1 up0", "leaf2 Eth1"),
      ["link yes: h1/up0 is connected to leaf2/Eth1, but the document says leaf1/Eth1."],
    ],
    [
      "a wrong link, as uncertain if the document does not contain the neighbour's device",
      neighborSeen("h1 up0", "spine7 Eth1"),
      [
        "link unknown: h1/up0 is connected to spine7/Eth1, but the document says leaf1/Eth1. The document has no device spine7, or has it under another name.",
      ],
    ],
    [
      "a wrong link, as uncertain if the document does not contain the neighbour's port",
      neighborSeen("h1 up0", "leaf1 Eth77"),
      [
        "link unknown: h1/up0 is connected to leaf1/Eth77, but the document says leaf1/Eth1. The document has no port Eth77 of leaf1, or has it or its group under another name.",
      ],
    ],
    [
      "an undocumented link",
      neighborSeen("h1 up1", "leaf2 Eth5"),
      ["undocumented-link yes: h1/up1 is connected to leaf2/Eth5, but the document has no link there."],
    ],
    [
      "an undocumented device",
      neighborSeen("h3 up0", "leaf2 Eth5"),
      ["undocumented-device yes: h3 was found in the network, but the document does not have it."],
    ],
    [
      "an undocumented VLAN of the neighbour",
      neighborSeen("h1 up0", "leaf1 Eth1", {
        vlanNames: [
          { vlan: 120, name: "web" },
          { vlan: 300, name: "x" },
        ],
      }),
      [
        "vlan-membership yes: leaf1/Eth1 reports by LLDP that it carries VLAN 300, but the document does not have it there.",
      ],
    ],
    [
      "a different native VLAN",
      neighborSeen("h1 up0", "leaf1 Eth1", { protocol: "cdp", untaggedVlan: 1 }),
      ["native-vlan yes: leaf1/Eth1 reports by CDP that its untagged VLAN is 1, but the document has VLAN 10."],
    ],
    [
      "a different MTU",
      neighborSeen("h1 up0", "leaf1 Eth1", { protocol: "cdp", mtu: 1500 }),
      ["mtu yes: leaf1/Eth1 reports an MTU of 1500 bytes by CDP, but the document says 9000."],
    ],
    [
      "a maximum frame size that is too small for the MTU, as certain",
      neighborSeen("h1 up0", "leaf1 Eth1", { maxFrameBytes: 1518 }),
      [
        "mtu yes: leaf1/Eth1 reports by LLDP that its frames have at most 1518 bytes, too few for the MTU of 9000 in the document.",
      ],
    ],
    [
      "a larger maximum frame size than the MTU needs, as uncertain",
      neighborSeen("h1 up0", "leaf1 Eth1", { maxFrameBytes: 9216 }),
      [
        "mtu unknown: leaf1/Eth1 reports by LLDP that its frames have up to 9216 bytes, more than the MTU of 9000 in the document needs; the port may accept larger packets.",
      ],
    ],
  ])("contains %s", (_what, observation, expected) => {
    expect(differencesOf([observation])).toEqual(expected);
  });

  it("is empty if one of several neighbours matches the document", () => {
    expect(
      differencesOf([neighborSeen("h1 up0", "leaf1 Eth1"), neighborSeen("h1 up0", "phone1 sw", { atMs: noonMs + 1 })]),
    ).toEqual([]);
  });

  it("contains different VTP domains", () => {
    const observed = [
      neighborSeen("h1 up0", "leaf1 Eth1", { protocol: "cdp", vtpDomain: "lab" }),
      { kind: "vtp-domain" as const, where: at("leaf1 Eth9"), atMs: noonMs, domain: "dc" },
    ];
    expect(differencesOf(observed)).toEqual([
      'vtp-domain yes: leaf1 is in VTP domain "lab" and leaf2 in "dc": a trunk between them is not negotiated.',
    ]);
  });
});

describe("diff of gateways", () => {
  it("contains an active router that differs from the election result, as uncertain", () => {
    expect(differencesOf([hello("10.1.120.3")])).toEqual([
      "gateway-active unknown: leaf2 is active for HSRP group 10 of web, but leaf1 was expected as the winner of the election.",
    ]);
  });

  it.each([
    ["intended", { ...hsrp, intendedActive: "leaf1" }],
    [
      "current",
      { ...hsrp, members: hsrp.members.map((member) => ({ ...member, isIncumbent: member.device === "leaf1" })) },
    ],
  ])("contains an active router that differs from the documented %s one, as certain", (_what, gateway) => {
    const [first] = diffFabric({ ...smallNetwork, gateways: [gateway] }, [hello("10.1.120.3")]);
    expect(first).toMatchObject({ kind: "gateway-active", certainty: "yes", document: "leaf1", observed: "leaf2" });
  });

  it.each<readonly [string, Observation, string]>([
    [
      "an undocumented member",
      hello("10.1.120.77", { state: "standby" }),
      "gateway-member yes: 10.1.120.77 takes part in HSRP group 10 of web, but no member of web-gateway has that address.",
    ],
    [
      "a different priority",
      hello("10.1.120.2", { priority: 90 }),
      "gateway-priority yes: leaf1 has priority 90 in HSRP group 10 of web, but the document says 110.",
    ],
    [
      "a different virtual address",
      hello("10.1.120.2", { addresses: ["10.1.120.254"] }),
      "gateway-address yes: 10.1.120.2 announces the virtual address 10.1.120.254 in HSRP group 10 of web, but the document says 10.1.120.1.",
    ],
    [
      "a different group number",
      hello("10.1.120.2", { group: 11 }),
      "gateway-group yes: 10.1.120.2 announces the virtual address 10.1.120.1 in HSRP group 11 of web, but the document says group 10.",
    ],
    [
      "an undocumented gateway",
      hello("10.9.0.2", { vlan: 300, addresses: ["10.9.0.1"] }),
      "undocumented-gateway yes: 10.9.0.2 announces the virtual address 10.9.0.1 in HSRP group 10 at h1/up0, VLAN 300, but the document has no such gateway.",
    ],
  ])("contains %s", (_what, observation, expected) => {
    expect(differencesOf([observation])).toContainEqual(expected);
  });

  it("contains a different virtual MAC address", () => {
    const gateway = { ...hsrp, mac: "02:00:00:00:00:0A" };
    const [first, ...others] = diffFabric({ ...smallNetwork, gateways: [gateway] }, [
      hello("10.1.120.2", { virtualMac: "00:00:0c:07:ac:0a" }),
    ]);
    expect(first).toMatchObject({ kind: "gateway-mac", observed: "00:00:0c:07:ac:0a" });
    expect(others).toEqual([]);
  });

  it("assigns untagged hellos to the native VLAN of the port", () => {
    const { vlan: _tag, ...untagged } = hello("10.1.120.3");
    expect(differencesOf([untagged]).map((line) => line.slice(0, 20))).toEqual(["undocumented-gateway"]);
    const native = { ...smallNetwork, gateways: [{ ...hsrp, segment: "migration" }] };
    expect(differencesOf([untagged], native).map((line) => line.slice(0, 14))).toEqual(["gateway-active"]);
  });

  it("contains no undocumented member for hellos from a link-local address", () => {
    expect(differencesOf([hello("fe80::2", { state: "standby" })])).toEqual([]);
  });
});

describe("two active routers of a gateway", () => {
  const seconds = (source: string, ...times: readonly number[]): readonly Observation[] =>
    times.map((s) => hello(source, { atMs: noonMs + s * 1000 }));
  const atOtherPort = (observations: readonly Observation[]): readonly Observation[] =>
    observations.map((one): Observation => ("where" in one ? { ...one, where: at("h2 up0") } : one));

  it("are a split if their hellos alternate", () => {
    const observed = [...seconds("10.1.120.2", 0, 3, 6), ...atOtherPort(seconds("10.1.120.3", 1, 4, 7))];
    expect(differencesOf(observed)).toEqual([
      "gateway-split yes: leaf1 and leaf2 are active at the same time for HSRP group 10 of web: they do not receive each other's hellos.",
    ]);
  });

  it("are a takeover if hellos of one router follow those of the other at the same port", () => {
    expect(differencesOf([...seconds("10.1.120.3", 0, 3), ...seconds("10.1.120.2", 5, 8)])).toEqual([]);
  });

  it("are a takeover and return if the first router was silent for its hold time", () => {
    expect(
      differencesOf([...seconds("10.1.120.2", 0, 3), ...seconds("10.1.120.3", 14, 17), ...seconds("10.1.120.2", 20)]),
    ).toEqual([]);
  });

  it("are a possible split if their hellos were received at two ports within one hold time", () => {
    const observed = [...seconds("10.1.120.2", 0), ...atOtherPort(seconds("10.1.120.3", 5))];
    expect(differencesOf(observed)).toEqual([
      "gateway-split unknown: leaf1 and leaf2 were active for HSRP group 10 of web in two places within one hold time: they may not receive each other's hellos.",
    ]);
    expect(differencesOf([...observed, hello("10.1.120.2", { state: "standby", atMs: noonMs + 1000 })])).toEqual([
      "gateway-active unknown: leaf2 is active for HSRP group 10 of web, but leaf1 was expected as the winner of the election.",
    ]);
    expect(differencesOf([...seconds("10.1.120.3", 0), ...atOtherPort(seconds("10.1.120.2", 11))])).toEqual([]);
  });

  it("are a split even if one of them is an undocumented member", () => {
    const [first] = diffFabric(localised, [...seconds("10.1.120.9", 1, 4), ...seconds("10.1.120.2", 0, 3)]);
    expect(first).toMatchObject({ kind: "gateway-split", certainty: "yes", observed: "10.1.120.9, leaf1" });
  });

  it("are correct if the document filters hellos between the sites", () => {
    expect(
      differencesOf([...seconds("10.1.120.2", 0, 3, 6), ...atOtherPort(seconds("10.1.120.3", 1, 4, 7))], localised),
    ).toEqual([]);
  });
});

describe("diff of endpoints", () => {
  it("contains a VM on a different host", () => {
    const observed = [
      macSeen("h1 vnet3", "52:54:00:00:00:01", 120, noonMs - 5),
      macSeen("h2 vnet9", "52:54:00:00:00:01", 120),
    ];
    expect(differencesOf(observed)).toEqual([
      "endpoint-place yes: web01 (52:54:00:00:00:01) is connected to h2/vnet9, but the document has it on h1.",
    ]);
    expect(
      differencesOf([...observed, macSeen("h1 vnet3", "52:54:00:00:00:01", 120)]).map((line) => line.slice(0, 22)),
    ).toEqual(["endpoint-place unknown"]);
  });

  it("ignores MAC addresses on ports with a link", () => {
    expect(
      differencesOf([macSeen("h2 up0", "52:54:00:00:00:01", 120), macSeen("leaf2 Eth9", "52:54:00:00:00:01", 120)]),
    ).toEqual([]);
  });

  it("contains a VM in a different VLAN", () => {
    const observed = {
      kind: "announcement" as const,
      form: "reverse-arp" as const,
      where: at("leaf1 Eth1"),
      atMs: noonMs,
      mac: "52:54:00:00:00:01",
    };
    expect(differencesOf([{ ...observed, vlan: 130 }])).toEqual([
      "endpoint-vlan yes: web01 (52:54:00:00:00:01) was found in VLAN 130 at leaf1/Eth1, but the document has it in web, which is VLAN 120 there.",
    ]);
    expect(differencesOf([observed])[0]).toContain(
      "endpoint-vlan yes: web01 (52:54:00:00:00:01) was found in VLAN 10 at leaf1/Eth1, but the document has it in web, which is VLAN 120 there.",
    );
  });

  it("uses the VLAN number of the segment in the site", () => {
    const [vm] = smallNetwork.endpoints;
    const data = {
      ...smallNetwork,
      endpoints:
        vm === undefined ? [] : [{ ...vm, nics: [{ segment: "data", mac: "52:54:00:00:00:01", addresses: [] }] }],
    };
    expect(differencesOf([macSeen("leaf2 Eth9", "52:54:00:00:00:01", 230)], data)).toEqual([]);
    expect(differencesOf([macSeen("leaf1 Eth9", "52:54:00:00:00:01", 230)], data).length).toBe(1);
  });

  it("contains a LISP registration in a different site, as uncertain", () => {
    const observed = {
      kind: "mapping" as const,
      message: "map-register" as const,
      where: at("leaf1 Eth9"),
      atMs: noonMs,
      locators: ["10.0.0.2"],
    };
    expect(differencesOf([{ ...observed, prefix: "10.1.120.42/32" }])).toEqual([
      "endpoint-place unknown: 10.1.120.42/32 is registered at 10.0.0.2 in west, but the document has web01 on h1 in east; the registration may be outdated after a migration.",
    ]);
    expect(differencesOf([{ ...observed, prefix: "10.1.120.0/24" }])).toEqual([]);
  });
});

describe("differences between document and observations", () => {
  it("do not depend on the order of observations, and are sorted by kind", async () => {
    const all: readonly Observation[] = [
      ...agreeing,
      portSeen("h1 up0", { ...trunk([120], 10), mtu: 1500 }),
      portSeen("leaf1 Eth7", trunk([1])),
      neighborSeen("h2 up0", "leaf1 Eth9", { vlanNames: [{ vlan: 9, name: "x" }], untaggedVlan: 9 }),
      neighborSeen("h2 up0", "leaf1 Eth1", { protocol: "cdp" }),
      hello("10.1.120.3", { atMs: noonMs + 500 }),
      hello("10.1.120.2", { atMs: noonMs + 900 }),
      macSeen("h2 vnet1", "52:54:00:00:00:01", 130, noonMs + 1),
    ];
    const expected = diffFabric(smallNetwork, all);
    expect(expected.length).toBeGreaterThan(6);
    const ranks = expected.map(({ kind }) => differenceKinds.indexOf(kind));
    expect(ranks).toEqual(ranks.toSorted((left, right) => left - right));
    await fc.assert(
      fc.property(fc.shuffledSubarray([...all], { minLength: all.length }), (shuffled) => {
        expect(diffFabric(smallNetwork, shuffled)).toEqual(expected);
      }),
      { numRuns: 30 },
    );
  });
});
