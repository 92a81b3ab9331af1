/** Breaks the control plane of one leaf on each platform, and enters the printed commands. */
import type { FabricReport } from "@trunkline/report";
import { expect, test } from "vitest";
import { add, all, cellsOf, replace, serious, texts } from "./small-site.fixture.ts";
import type { Edit } from "./small-site.fixture.ts";
import { onLeaves, vxlanReport } from "./vxlan-site.fixture.ts";
import type { LeafKind } from "./vxlan-site.fixture.ts";

const states = (report: FabricReport, vlan = 20): string =>
  cellsOf(report, vlan)
    .map(({ state }) => state)
    .join();
const health = (report: FabricReport) => [...texts(report), states(report, 10), states(report)];
const healthy = ["ok,ok,ok", "ok,ok,ok"];

const change = (old: string | RegExp, text = ""): Edit => replace("l3", old, text);
const otherAs = change(/(?<=bgp |system )65000/g, "65003");
const flooding = (evpn: RegExp, block: string): Edit =>
  onLeaves((leaf) =>
    all(
      replace(leaf, evpn, ""),
      ...[1, 2, 3].flatMap((peer) =>
        leaf === `l${peer}`
          ? []
          : ["10", "20"].map((vlan) => add(leaf, block.replace("@", vlan).replace("#", `10.2.0.${peer}`))),
      ),
    ),
  );
const noPeer = change(/.* 10\.2\.0\.[12]\n/g);
const eosFlooding = flooding(/router bgp[^]*/g, "interface Vxlan1; vxlan flood vtep add #");
const multicast = onLeaves((leaf) => replace(leaf, "ingress-replication protocol bgp", "mcast-group 239.0.0.1"));
const spineSessions = add(
  "spine",
  "interface Loopback0; ip address 10.9.9.9/32",
  "router bgp 65000; neighbor L send-community; neighbor L remote-as 65000; address-family evpn;  neighbor L activate",
  ...[1, 2, 3].map((n) => ` neighbor 10.2.0.${n} peer group L`),
);
const policy = onLeaves((leaf) =>
  all(
    replace(leaf, "vrf-target auto", "vrf-import P"),
    add(
      leaf,
      ...[
        "policy-statement P term a from community C",
        "policy-statement P term a then accept",
        "community C members target:1:1",
      ].map((text) => `set policy-options ${text}`),
    ),
  ),
);
const unmapped = /l3 does not map VLAN 20 to VNI 5020, as l1 and l2 do/;

type Fault = readonly [kind: LeafKind, problem: RegExp, fault: Edit, design?: Edit];

const withCommands: readonly Fault[] = [
  ["eos", unmapped, change(" vxlan vlan 20 vni 5020\n")],
  ["eos", unmapped, change(/ vxlan vlan 20 .*\n| vlan 20\n[^]*|^vlan 20\n/gm)],
  ["eos", /to VNI 5021, not to VNI 5020/, change("5020", "5021")],
  ["eos", /route target 3:20/, change("both 1:20", "both 3:20")],
  ["eos", /none \(export\)/, change("both 1:20", "import 1:20")],
  ["eos", /no EVPN instance/, change(/ vlan 20\n[^]*/g)],
  ["eos", /no route distinguisher/, change("rd 10.2.0.3:20")],
  ["eos", /shut down its VXLAN/, add("l3", "interface Vxlan1; shutdown")],
  [
    "eos",
    /lacks 10.2.0.2 in its flood list/,
    add("l3", "interface Vxlan1; vxlan vlan 20 flood vtep 10.2.0.1"),
    eosFlooding,
  ],
  ["nx-os", unmapped, change("vn-segment 5020")],
  ["nx-os", /to VNI 5021/, change("vn-segment 5020", "vn-segment 5021")],
  ["nx-os", /VNI 5020 as a member/, change(/member vni 5020\n.*/g), multicast],
  ["nx-os", /automatic route target 65003:50/, otherAs],
  [
    "nx-os",
    /automatic route target/,
    onLeaves((leaf) => replace(leaf, "rewrite-evpn-rt-asn", "")),
    all(
      otherAs,
      onLeaves((leaf) => replace(leaf, "send-community both", "$&\n   rewrite-evpn-rt-asn")),
    ),
  ],
  [
    "nx-os",
    /flood list/,
    noPeer,
    flooding(/.* protocol bgp\n/g, "interface nve1; member vni 50@;  ingress-replication protocol static;   peer-ip #"),
  ],
  ["ios", unmapped, change("member evpn-instance 20 vni 5020")],
  ["ios", /as a member/, change(/member vni 5020.*/g)],
  ["ios", /automatic route target 65000:21/, change("instance 20", "instance 21")],
  ["aos-cx", unmapped, change(" vni 5020\n  vlan 20\n")],
  ["aos-cx", /automatic route target 65003/, otherAs],
  ["aos-cx", /flood list/, noPeer, flooding(/^evpn[^]*/gm, "interface vxlan 1; vni 50@;  vtep-peer #")],
  ["junos", unmapped, change("set vlans v20 vxlan vni 5020")],
  ["junos", /extended-vni-list/, change("set protocols evpn extended-vni-list 5020")],
  ["junos", /automatic route target 65003/, otherAs],
  ["junos", /1:2 \(import\)/, change("members target:1:1", "members target:1:2"), policy],
  ["junos", /flood list/, noPeer, flooding(/set protocols.*/g, "set switch-options remote-vtep-list #")],
  ["nclu", unmapped, change(/.*vni5020.*/g)],
  ["nclu", /does not advertise its VNIs/, change(/.*advertise-all-vni/g)],
  ["nclu", /flood list/, noPeer, flooding(/.* evpn .*/g, "net add vxlan vni50@ vxlan remoteip #")],
  ["nvue", unmapped, change(" vni 5020")],
  ["nvue", /1:1 \(export\)/, add("l3", "nv set evpn vni 5020 route-target export 1:1")],
  ["nvue", /flood list/, noPeer, flooding(/.*evpn .*/g, "nv set nve vxlan flooding head-end-replication #")],
];

const inWords: readonly Fault[] = [
  ["eos", /UDP port 8472/, add("l3", "interface Vxlan1; vxlan udp-port 8472")],
  ["eos", /lacks a BGP neighbour/, change("neighbor 10.9.9.9 activate")],
  ["eos", /extended communities/, change("extended", "standard")],
  ["eos", /not an EVPN neighbour of spine/, replace("spine", /.*10.2.0.3.*/g, ""), spineSessions],
  ["eos", /than spine expects/, otherAs, spineSessions],
  ["nx-os", /multicast group 239.0.0.2/, change("239.0.0.1", "239.0.0.2"), multicast],
  ["junos", /lacks a BGP neighbour/, change("family evpn signaling", "family inet unicast")],
  ["nclu", /none of its own addresses/, change("tunnelip 10.2.0.3", "tunnelip 10.2.0.9")],
  ["ifupdown", /1:1 \(import\)/, add("l3", "  vni 5020;   route-target import 1:1")],
];

test.each([...withCommands, ...inWords].map((row) => [row[0], row[1], row] as const))(
  "%s: %s",
  async (kind, problem, row) => {
    const [, , fault, design = all()] = row;
    expect(health(await vxlanReport(kind, design))).toEqual(healthy);
    const report = await vxlanReport(kind, design, fault);
    expect(texts(report)).toEqual([expect.stringMatching(problem)]);
    expect(serious(report)).toMatchObject([{ rule: "vxlan", severity: "block", causes: [{ device: "l3" }] }]);
    expect(states(report)).toBe("ok,ok,cut");
    const commands = serious(report)[0]?.commands ?? [];
    const outcome =
      commands.length === 0 ? "words" : health(await vxlanReport(kind, design, fault, add("l3", ...commands)));
    expect(outcome).toEqual(inWords.includes(row) ? "words" : healthy);
  },
);

test.each<readonly [LeafKind, Edit]>([
  ["eos", add("l3", "interface Vxlan1; vxlan controller-client")],
  ["eos", change("redistribute learned")],
  ["eos", change(" vlan 20\n", " vlan-aware-bundle B\n  vlan 20\n")],
  ["eos", add("l3", " neighbor 10.9.9.9 route-map R in", "route-map R deny 10")],
  ["eos", change(/^ +/gm)],
  ["nx-os", add("l3", "  table-map T")],
  ["junos", add("l3", "set switch-options vrf-import P")],
  ["junos", add("l3", "set vlans v20 forwarding-options filter input F")],
  ["nvue", add("l3", "nv set interface swp1 acl A inbound")],
  ["ifupdown", change(/frr[^]*/g)],
])("%s: doubt %# makes only the cell of its leaf unknown", async (kind, edit) => {
  const report = await vxlanReport(kind, edit);
  expect([...texts(report), states(report)]).toEqual(["ok,ok,unknown"]);
  expect(cellsOf(report, 20)[2]?.why).toMatch(/l3:\d+/);
});

test("frr.conf is read from the folder of its switch", async () => {
  const split: Edit = (files) => {
    const [interfaces = "", frr = ""] = files.get("l3")?.split(/(?=frr version)/) ?? [];
    files.delete("l3");
    files.set("l3/etc/network/interfaces", interfaces).set("l3/etc/frr/frr.conf", frr);
  };
  expect(health(await vxlanReport("ifupdown", split))).toEqual(healthy);
  const [problem] = serious(await vxlanReport("ifupdown", add("l3", "  vni 5020;   route-target import 1:1"), split));
  expect(problem?.places[0]).toEqual({ file: expect.stringMatching(/frr\.conf$/), line: 7 });
});

test.each([
  [/maps VLAN 20 to no VNI/, / vxlan vlan 20 .*/g],
  [/neither an EVPN instance nor a flood list/, /router bgp[^]*/g],
])("a fault on all leaves is not blamed on the spine: %s", async (problem, lines) => {
  const report = await vxlanReport(
    "eos",
    onLeaves((leaf) => replace(leaf, lines, "")),
  );
  expect(texts(report)).toEqual([1, 2, 3].map((): unknown => expect.stringMatching(problem)));
  expect(JSON.stringify(serious(report))).not.toMatch(/spine|Ethernet9/);
});

test("a VLAN that only one leaf needs may stay without a VNI", async () => {
  expect(health(await vxlanReport("eos", add("l3", "vlan 30")))).toEqual(healthy);
});

test("each leaf that routes needs the anycast gateways of its VLANs", async () => {
  const gateways = onLeaves((leaf) =>
    add(leaf, "ip routing", ...[10, 20].map((vlan) => `interface Vlan${vlan}; ip address virtual 10.0.${vlan}.1/24`)),
  );
  expect(health(await vxlanReport("eos", gateways))).toEqual(healthy);
  expect(texts(await vxlanReport("eos", gateways, add("l3", " shutdown")))).toEqual([
    expect.stringMatching(/^maybe: .*missing or down on l3/),
  ]);
});

test("border gateways join sites with their own targets and multicast groups", async () => {
  const border = (leaf: string, peer: string): Edit =>
    add(
      leaf,
      `router bgp ${leaf === "l3" ? 65_003 : 65_000}; neighbor ${peer};  peer-type fabric-external;  address-family l2vpn evpn;   send-community both;   rewrite-evpn-rt-asn`,
      "interface nve1; member vni 5010-5020;  multisite ingress-replication",
    );
  const sites = all(
    multicast,
    otherAs,
    change("239.0.0.1", "239.0.0.3"),
    change("10.9.9.9", "10.8.8.8"),
    border("l2", "10.2.0.3"),
    border("l3", "10.2.0.2"),
  );
  expect(health(await vxlanReport("nx-os", sites))).toEqual(healthy);
  expect(states(await vxlanReport("nx-os", sites, change("rewrite-evpn-rt-asn")))).toBe("ok,ok,cut");
});

test.each<LeafKind>(["eos", "nx-os", "aos-cx", "junos"])(
  "%s: an uplink without an MTU has no room for the header",
  async (kind) => {
    const forgotten = change(/.* mtu 90\d\d\n/g);
    const report = await vxlanReport(kind, forgotten);
    expect(texts(report)).toEqual([
      expect.stringMatching(
        /^warn: VLAN 10 needs MTU 1500, l3\S+9 allows 1500; VXLAN adds 50 bytes.* holds for VLAN 20/,
      ),
    ]);
    expect(health(await vxlanReport(kind, forgotten, add("l3", ...(serious(report)[0]?.commands ?? []))))).toEqual(
      healthy,
    );
  },
);

test.each<LeafKind>(["ios", "nclu"])("%s: an uplink whose default MTU is unknown is an open question", async (kind) => {
  const questionsOf = ({ unchecked }: FabricReport) => unchecked.filter((one) => one.kind === "tunnel-mtus");
  expect(questionsOf(await vxlanReport(kind))).toEqual([]);
  const report = await vxlanReport(kind, change(/.* mtu 9000\n/g));
  expect([texts(report), questionsOf(report)]).toMatchObject([
    [],
    [{ items: [{ name: expect.stringMatching(/^l3/) }] }],
  ]);
});

test("EOS takes the MTU of routed ports from its interface defaults", async () => {
  expect(health(await vxlanReport("eos", change(" mtu 9000\n"), add("l3", "interface defaults; mtu 9000")))).toEqual(
    healthy,
  );
});

test.each<LeafKind>(["eos", "nx-os", "junos", "nvue"])("%s: a copied tunnel address is one problem", async (kind) => {
  const report = await vxlanReport(kind, change("10.2.0.3", "10.2.0.2"));
  expect(health(report)).toEqual([
    expect.stringMatching(/^block: l2 and l3 have the same tunnel address/),
    expect.stringMatching(/cut,cut$|^cut,\w+,cut|^cut,cut/),
    expect.stringContaining("cut"),
  ]);
  expect(serious(report)[0]?.places).toHaveLength(2);
});

/** l2 and l3 share an Ethernet segment to a switch that does not route. */
const ethernetSegment = all(
  ...[2, 3].map((n) =>
    add(
      `l${n}`,
      "interface Port-Channel5; switchport mode trunk; evpn ethernet-segment;  identifier 0000:0000:0000:0000:0005",
      `interface Ethernet5; description acc Ethernet${n}; channel-group 5 mode active`,
    ),
  ),
  add(
    "acc",
    "!RANCID-CONTENT-TYPE: arista",
    "hostname acc",
    "vlan 10,20",
    "interface Port-Channel1; switchport mode trunk",
    ...[2, 3].map((n) => `interface Ethernet${n}; description l${n} Ethernet5; channel-group 1 mode active`),
  ),
);

test.each([
  [/no routed way/, add("l3", "interface Ethernet9; shutdown")],
  [/no routed way/, add("spine", "interface Ethernet3; shutdown")],
  [/shut down the source/, add("l3", "interface Loopback1; shutdown")],
  [/route target 3:20/, change("both 1:20", "both 3:20")],
])("the other leaf of an Ethernet segment does not hide the fault %s", async (problem, fault) => {
  expect(health(await vxlanReport("eos", ethernetSegment))).toEqual(healthy);
  const report = await vxlanReport("eos", ethernetSegment, fault);
  expect([states(report), states(await vxlanReport("eos", fault))]).toEqual(["ok,ok,cut", "ok,ok,cut"]);
  expect(serious(report)[0]).toMatchObject({ severity: "block", message: expect.stringMatching(problem) });
});

test("a leaf without known cables needs one routed interface that is not shut down", async () => {
  const closed = all(add("l3", "interface Ethernet9; shutdown"), (files) => void files.delete("spine"));
  const unnumbered = add("l3", "interface Ethernet8; no switchport; ip address unnumbered Loopback1");
  expect(texts(await vxlanReport("eos", closed))).toContainEqual(expect.stringMatching(/l3 has no routed way/));
  expect(texts(await vxlanReport("eos", closed, unnumbered)).join()).not.toContain("no routed way");
});

test("a list that AOS-CX applies to a VLAN is judged by its rules", async () => {
  const filtered = async (rule: string) =>
    await vxlanReport(
      "aos-cx",
      add("l3", `access-list ip A; 10 ${rule}; 20 permit any any any`, "vlan 20; apply access-list ip A in"),
    );
  expect(health(await filtered("deny tcp any any eq 23"))).toEqual(healthy);
  const report = await filtered("deny any 10.0.0.0/8 any");
  expect([states(report), report.unreadCommands]).toMatchObject(["ok,ok,unknown", [{ command: "apply access-list" }]]);
});

test("the removal of a setting from a port of Cumulus is not dropped", async () => {
  expect(states(await vxlanReport("nvue", add("l3", "nv unset interface swp1 description")))).toBe("ok,ok,ok");
  expect(states(await vxlanReport("nvue", add("l3", "nv unset bridge domain br_default vlan 20")))).toBe(
    "ok,ok,unknown",
  );
});

test("an abbreviated VXLAN interface is read", async () => {
  const short = onLeaves((leaf) => replace(leaf, "interface Vxlan1", "int vx1"));
  expect(health(await vxlanReport("eos", short))).toEqual(healthy);
  expect(texts(await vxlanReport("eos", short, change(" vxlan vlan 20 vni 5020\n")))).toEqual([
    expect.stringMatching(unmapped),
  ]);
});

test("a leaf that only routes between VNIs needs its tunnels too", async () => {
  const routing = onLeaves((leaf) =>
    add(leaf, "vlan 99; vn-segment 5099", "interface nve1; member vni 5099 associate-vrf"),
  );
  const onlyRouting = all(
    routing,
    onLeaves((leaf) => replace(leaf, /^ vn-segment 50[12]0\n/gm, "")),
    (files) => {
      for (const name of files.keys()) if (name.endsWith(".csv")) files.delete(name);
    },
  );
  expect(texts(await vxlanReport("nx-os", onlyRouting))).toEqual([]);
  expect(texts(await vxlanReport("nx-os", onlyRouting, add("l3", "interface nve1; shutdown")))).toEqual([
    expect.stringMatching(/^warn: l3 has shut down its VXLAN interface/),
  ]);
});
