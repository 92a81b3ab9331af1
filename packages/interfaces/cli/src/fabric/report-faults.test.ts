/** Plants one fault at a time in a healthy site, each beside a twin that works. */
import { reportPage, verdictOf } from "@trunkline/report";
import type { FabricReport } from "@trunkline/report";
import { expect, test } from "vitest";
import { add, all, replace, reportOf, serious, siteReport, texts, trunk } from "./small-site.fixture.ts";
import type { Edit } from "./small-site.fixture.ts";

const hostPorts = (settings: string): Edit => add("a2", `interface range Te1/0/1-2; ${settings}`);
const uplink = (settings: string): Edit => add("a2", `interface Port-channel1; ${settings}`);
const without = (vlans: string): string => `switchport trunk allowed vlan remove ${vlans}`;

const untagged = all(
  replace("vPort.csv", "web,s,10", "web,s,0"),
  add("a1", "interface range Te1/0/1-2; switchport trunk native vlan 10"),
  replace("vInfo.csv", "vm2,poweredOn", "vm2,poweredOff"),
);
const openTrunks = all(add("a2", `interface Te1/0/9; ${trunk}`), add("n1", `interface Ethernet1/20; ${trunk}`));
const ipHash = replace("vSwitch.csv", "e2,s,loadbalance_srcid", "e2,s,loadbalance_ip");
const channel = (mode: string): Edit => hostPorts(`channel-group 5 mode ${mode}`);
const inspection = add("a2", "ip arp inspection vlan 10");
const secondary = (address: string): Edit =>
  add("n2", `interface Vlan10; ip address 10.1.10.3/24 secondary; hsrp 10;  ip ${address} secondary`);
const filter = add("a2", "vlan access-map M 10; match ip address HELLOS; action drop", "vlan filter M vlan-list 10");
const otv = (mtu: number): Edit =>
  add(
    "n1",
    `interface Ethernet1/30; no switchport; mtu ${mtu}`,
    "interface Overlay1; otv join-interface Ethernet1/30; otv extend-vlan 10",
  );
const vtp = (...vlans: readonly number[]): Edit =>
  replace("a2", "vlan 10,20,30,40", vlans.map((vlan) => `!VLAN: ${vlan} v${vlan} active`).join("\n"));
const profile = (settings: string): Edit =>
  replace(
    "n2",
    /interface port-channel2\n.*\n.*\n/g,
    `port-profile P\n ${settings.replaceAll("; ", "\n ")}\ninterface port-channel2\n inherit port-profile P\n`,
  );
const ownRack = all(
  replace("vPort.csv", "e2,vmotion,s,20", "e2,vmotion,s,40"),
  replace("vSC_VMK.csv", "10.0.20.12", "10.0.40.12"),
);
const svi = (vlan: number, address: string): Edit =>
  add("n1", `interface Vlan${vlan}; no shutdown; ip address ${address}`);
const noSecondRouter = replace("n2", /interface Vlan10\n(?: .*\n)*/g, "");
const dell = (vlans: string): Edit =>
  replace(
    "a2",
    /^[^]*$/g,
    [
      "! Version 10.5.4",
      "hostname a2",
      "interface range vlan 10-40",
      ...["port-channel1", "ethernet1/1/11", "ethernet1/1/12"].map(
        (name) =>
          `interface ${name}\n switchport mode trunk\n switchport trunk allowed vlan 10\n switchport trunk allowed vlan ${name.startsWith("port") ? vlans : "20,30"}\n mtu 9216`,
      ),
      ...[1, 2].map(
        (n) =>
          `interface ethernet1/1/${n}\n description n${n} Ethernet1/2\n no switchport\n channel-group 1 mode active\ninterface ethernet1/1/1${n}\n description e2 vmnic${n}`,
      ),
    ].join("\n"),
  );

const networkPorts = add("a2", "spanning-tree portfast network default");
const guardedEdges = add("a2", "spanning-tree portfast bpduguard default");
const routedLink = (far: string): Edit =>
  all(
    add("n1", "interface Ethernet1/40; description n2 Ethernet1/40; no switchport; ip address 10.9.0.1/30"),
    add("n2", `interface Ethernet1/40; description n1 Ethernet1/40; no switchport; ip address ${far}/30`),
  );
const onBoth = (block: (n: number) => string): Edit => all(add("n1", block(1)), add("n2", block(2)));
const svis = (vlan: number, settings: (n: number) => string): Edit =>
  onBoth((n) => `interface Vlan${vlan}; no shutdown; ip address ${settings(n)}`);
const anycast = "fabric forwarding mode anycast-gateway";
const anycastMacs = (last: (n: number) => number): Edit =>
  all(
    svis(40, () => `10.0.40.1/24; ${anycast}`),
    onBoth(() => "vlan 40; vn-segment 4000"),
    onBoth((n) => `fabric forwarding anycast-gateway-mac 0200.0000.000${last(n)}`),
  );
const twoGateways = (host: (n: number) => number): Edit =>
  all(
    ...[30, 40].map((vlan) =>
      svis(vlan, (n) => `10.0.${vlan}.${host(n)}/24; hsrp 1;  preempt;  priority ${120 - n};  ip 10.0.${vlan}.9`),
    ),
  );

const faults: readonly (readonly [fault: Edit, twin: Edit, problem: RegExp])[] = [
  [hostPorts(without("20")), hostPorts(without("40")), /^block: .*the migration adapter on e2 is cut off/],
  [hostPorts(without("30")), all(), /^block: .*the adapter in nfs on e2 is cut off/],
  [untagged, all(untagged, hostPorts("switchport trunk native vlan 10")), /^warn: .*needs it untagged/],
  [
    all(
      openTrunks,
      uplink(without("10")),
      ...["n1", "n2"].map((name) => add(name, `interface port-channel2; ${without("10")}`)),
    ),
    openTrunks,
    /^maybe: VLAN 10 missing on a2\/Port-channel1/,
  ],
  [uplink("shutdown"), add("a2", "interface Te1/1/1; shutdown"), /^block: a2\/Port-channel1 is shut down; /],
  [uplink("switchport mode access"), all(), /^block: .* is in access mode/],
  [add("a2", "vlan 10; state suspend"), add("a2", "vlan 40; state suspend"), /^block: VLAN 10 is suspended on a2/],
  [
    replace("a2", "vlan 10,20,30,40", "vlan 20,30,40"),
    replace("a2", ",30,40", ",30"),
    /^block: VLAN 10 is not in the VLAN database/,
  ],
  [
    replace("vSC_VMK.csv", "12,255.255.255.0,9000", "12,255.255.255.0,1500"),
    replace("vSC_VMK.csv", "9000", "1500"),
    /^warn: .*1500 on e2/,
  ],
  [replace("vSC_VMK.csv", "10.0.20.12", "10.0.21.12"), all(), /^warn: .*10.0.21.0\/24 on e2/],
  [ipHash, all(ipHash, channel("on")), /^warn: .*do not form one port-channel/],
  [all(ipHash, channel("active")), all(ipHash, channel("on")), /^warn: .*use LACP/],
  [channel("on"), all(ipHash, channel("on")), /^warn: e2 does not use IP hash/],
  [replace("vSwitch.csv", "True", "False"), all(), /^warn: Notify Switches is off/],
  [hostPorts("switchport port-security"), hostPorts("switchport port-security maximum 2"), /^warn: port security/],
  [hostPorts("spanning-tree portfast network"), uplink("spanning-tree portfast network"), /^block: .*bridge assurance/],
  [inspection, all(inspection, hostPorts("ip arp inspection trust")), /^warn: ARP inspection/],
  [uplink("spanning-tree bpduguard enable"), hostPorts("spanning-tree bpduguard enable"), /^block: .*BPDU guard/],
  [replace("a2", "mode active", "mode on"), replace("a2", "mode active", "mode passive"), /^block: .*does not form/],
  [
    replace("n2", "vpc 2", "vpc 3"),
    all(replace("n1", "vpc 2", "vpc 3"), replace("n2", "vpc 2", "vpc 3")),
    /^warn: .*vPC or MLAG number 2 .* but 3/,
  ],
  [replace("n2", "hsrp 10", "hsrp 11"), all(), /^warn: .*HSRP 10 on n1, but HSRP 11 on n2/],
  [secondary("10.9.10.1"), secondary("10.1.10.1"), /^warn: .*gateway address 10.9.10.1/],
  [
    all(noSecondRouter, add("n1", "interface Vlan10; shutdown")),
    add("n1", "interface Vlan40; ip address 10.0.40.1/24; shutdown"),
    /^warn: Vlan10 on n1 is shut down/,
  ],
  [add("n1", "interface Vlan10; shutdown"), all(), /^maybe: .*SVI state missing or down on n1/],
  [replace("vSC_VMK.csv", "10.0.20.12", "10.0.20.11"), all(), /^block: IP address 10.0.20.11 is used by e1 and e2/],
  [
    add("vSC_VMK.csv", "e1,web,vmk3,10.0.10.12,255.255.255.0,1500"),
    add("vSC_VMK.csv", "e1,web,vmk3,10.0.10.77,255.255.255.0,1500"),
    /^block: .* used by e1 and vm2/,
  ],
  [filter, all(filter, add("a2", "vlan access-map M 20; action forward")), /^block: .*no entry that forwards/],
  [otv(1500), otv(1542), /^warn: the OTV join interface/],
  [vtp(1, 20, 30), vtp(1, 10, 20, 30), /^block: VLAN 10 is not in the VLAN database of a2/],
  [
    add("a2", "interface Te1/0/9; switchport access vlan 77"),
    add("a2", "interface Te1/0/9; switchport access vlan 77; shutdown"),
    /^warn: a2 does not define VLAN 77/,
  ],
  [profile(trunk), profile(`${trunk}; state enabled`), /^block: .*which is not enabled/],
  [ownRack, all(ownRack, svi(20, "10.0.20.1/24"), svi(40, "10.0.40.1/24")), /^warn: port group "vmotion"/],
  [
    all(svi(10, "10.1.10.2/24 secondary"), svi(40, "10.0.10.129/25")),
    svi(10, "10.0.10.129/25 secondary"),
    /^warn: the subnet 10.0.10.0\/24 of Vlan10 overlaps/,
  ],
  [networkPorts, all(networkPorts, hostPorts("spanning-tree portfast edge trunk")), /^block: .*is a network port/],
  [networkPorts, all(networkPorts, add("a2", "no spanning-tree bridge assurance")), /^block: .*sends no BPDUs/],
  [
    all(guardedEdges, uplink("spanning-tree portfast trunk")),
    all(guardedEdges, uplink("spanning-tree portfast")),
    /^block: .*its first BPDU/,
  ],
  [routedLink("10.9.9.2"), routedLink("10.9.0.2"), /^warn: the ends of a routed link .* 10.9.9.0\/30$/],
  [
    svis(40, (n) => `10.0.40.${n}/24; ${anycast}`),
    svis(40, () => `10.0.40.1/24; ${anycast}`),
    /^warn: the anycast gateway/,
  ],
  [
    svis(40, (n) => `10.${n}.40.${n}/24`),
    svis(40, (n) => `10.0.40.${n}/24`),
    /^maybe: .*different subnets in one VLAN/,
  ],
  [twoGateways(() => 1), twoGateways((n) => n), /^block: IP address 10.0.30.1 .* 1 more address$/],
  [onBoth(() => "interface Vlan10; hsrp 10;  ip 10.8.8.1 secondary"), all(), /^warn: .*gateway address 10.8.8.1/],
  [
    add("a2", "int ran Te1/0/1-2; sw trunk allowed vlan remove 30"),
    replace("a2", "vlan 10,20,30,40", "vlan 10\n vlan 20\n vlan 30"),
    /^block: .* a2 does not carry VLAN 30/,
  ],
  [
    add("a2", "interface Vlan40; ip address 10.0.10.99 255.255.255.0"),
    add("a2", "interface Vlan10; ip address 10.0.10.99 255.255.255.0"),
    /^warn: a2 has 10.0.10.0\/24 in VLAN 40/,
  ],
  [anycastMacs((n) => n), anycastMacs(() => 1), /^maybe: .*keeps sending to the old one$/],
  [dell("30"), dell("20,30"), /^block: VLAN 20 missing on a2/],
];

test.each(faults.map(([fault, twin, problem]) => ({ fault, twin, problem })))(
  "one problem, and none for its twin: $problem",
  async ({ fault, twin, problem }) => {
    expect(texts(await siteReport(twin))).toEqual([]);
    const report = await siteReport(fault);
    expect(texts(report)).toEqual([expect.stringMatching(problem)]);
    const red = report.clusters
      .flatMap(({ rows }) => rows.flatMap(({ cells }) => cells))
      .filter(({ state }) => state === "cut");
    expect(red.filter((cell) => cell.problem !== serious(report)[0]?.number)).toEqual([]);
  },
);

test.each([
  [
    "two VLANs",
    uplink(without("10,20")),
    ["interface Port-channel1", " switchport trunk allowed vlan add 10", " switchport trunk allowed vlan add 20"],
  ],
  ["access mode", uplink("switchport mode access"), ["interface Port-channel1", " switchport mode trunk"]],
  ["a suspended VLAN", add("a2", "vlan 10; state suspend"), ["vlan 10", " state active"]],
  ["half of a vPC", add("n2", "interface port-channel2; mtu 1500"), ["interface port-channel2", " mtu 9216"]],
  ["the system MTU", replace("a2", "mtu 9000", "mtu 1500"), []],
  ["a profile", profile(`${trunk}; ${without("10")}; state enabled`), []],
  ["VTP", vtp(1, 20, 30), []],
])("the commands for %s", async (_, fault, expected) => {
  const problems = serious(await siteReport(fault));
  expect(problems[0]?.advice ?? problems[0]?.commands[0]).toBeDefined();
  expect(problems.flatMap(({ commands }) => commands).filter((line) => !line.startsWith("!"))).toEqual(expected);
});

test("with VTP, a VLAN that the configuration lists is defined, and the others are unknown", async () => {
  const config = (name: string, vlan: number): readonly [string, string] => [
    name,
    `version 17.9\nhostname ${name}\nvlan ${vlan}\ninterface Gi1/0/1\n switchport mode trunk\n switchport trunk allowed vlan 1200,1300\nend\n`,
  ];
  const { switchVlans } = await reportOf(new Map([config("a1", 1200), config("a2", 1300)]));
  expect(switchVlans?.rows.map(({ vlan, cells }) => [vlan, ...cells.map(({ state }) => state)])).toEqual([
    [1, "ok", "ok"],
    [1200, "ok", "unknown"],
    [1300, "unknown", "ok"],
  ]);
});

test("a command that works in the fabric, but not in the configuration, is not printed", async () => {
  const trunkGroup = all(
    replace("a2", "version 15.2", "!RANCID-CONTENT-TYPE: arista"),
    add("a2", "vlan 10; trunk group hosts"),
    hostPorts("switchport trunk group hosts"),
  );
  expect(serious(await siteReport(trunkGroup))).toMatchObject([
    { commands: [], advice: expect.stringContaining("could not be proven") },
  ]);
});

test.each([
  ["nothing", all(), "11-19,21-29,31-40"],
  ["a port group without running VMs", add("vPort.csv", "e1,spare,s,40"), "11-19,21-29,31-39"],
  ["a port group for all VLANs", add("vPort.csv", "e1,firewall,s,4095"), undefined],
  ["OTV", add("n1", "otv site-vlan 40"), "11-19,21-29,31-39"],
  [
    "the management of a switch",
    add("a1", "interface Vlan40; ip address 10.0.40.9 255.255.255.0"),
    "11-19,21-29,31-39",
  ],
])("VLAN 40 is used by %s", async (_, edit, expected) => {
  const unused = (await siteReport(edit)).sprawl.find(
    ({ device, port }) => device === "a1" && port === "Port-channel1",
  )?.unusedVlans;
  expect(unused).toBe(expected);
});

test("a switch of another make is drawn and named, and the run is not clean", async () => {
  const report = await siteReport(
    replace("a2", /^[^]*$/g, "hostname a2\nvlan 10\n tagged ethe 1/1/1\ninterface ethernet 1/1/1\n"),
  );
  expect(serious(report).filter(({ certainty }) => certainty === "yes")).toEqual([]);
  expect(report.unchecked[0]).toMatchObject({ kind: "unread-switches", items: [{ name: "a2" }] });
  const { nodes, edges } = report.topology;
  expect(edges.some(({ a, b }) => [a, b].some((at) => nodes[at]?.devices.includes("a2")))).toBe(true);
  expect(verdictOf(report)).toMatchObject({ headline: expect.stringContaining("skipped"), fails: { block: true } });
  expect(verdictOf(await siteReport(add("notes", "call the provider"))).fails).toMatchObject({
    block: false,
    warn: true,
  });
  expect(verdictOf(await siteReport()).fails).toMatchObject({ block: false, warn: false });
});

test("a port that faces a switch of another make is checked", async () => {
  const behind = all(
    add("mid", "sysname mid"),
    replace("a2", /description n. .*/g, "description mid"),
    ...["n1", "n2"].map((name) => replace(name, /description a2 .*/g, "description mid")),
  );
  expect(verdictOf(await siteReport(behind)).critical).toBe(0);
  expect(texts(await siteReport(behind, uplink(without("10"))))[0]).toMatch(/^block: VLAN 10 missing on a2/);
});

test("one unknown cable between two routers is one problem", async () => {
  const routers = [1, 2].map((n) =>
    add(
      `r${n}`,
      `hostname r${n}`,
      "interface GigabitEthernet1/1; switchport mode trunk",
      ...[51, 52, 53].map(
        (vlan) => `interface Vlan${vlan}; ip address 10.0.${vlan}.${n} 255.255.255.0; standby 1 ip 10.0.${vlan}.9`,
      ),
    ),
  );
  expect(texts(await siteReport(...routers))).toEqual([expect.stringMatching(/^maybe: .*holds for VLAN 52, 53$/)]);
});

test("a VM behind the standby router takes a detour, unless the routers are a vPC pair", async () => {
  const singleUplinks = [1, 2].flatMap((a) => [
    replace(`a${a}`, new RegExp(`interface TenGigabitEthernet1/1/${3 - a}\\n( .*\\n)+`, "g"), ""),
    replace(`n${3 - a}`, new RegExp(`interface (Ethernet1/|port-channel)${a}\\n( .*\\n)+`, "g"), ""),
  ]);
  const unpaired = ["n1", "n2"].map((name) => replace(name, /^ ?vpc .*\n/gm, ""));
  const report = await siteReport(...singleUplinks, ...unpaired);
  expect(report.trombones).toMatchObject([
    { isWithinSite: true, routers: ["n1"], vmsNow: ["vm2"], vmsAfterMove: ["vm1"] },
  ]);
  expect(reportPage(report, new Date())).toContain("vPC, MLAG or VSS");
  expect((await siteReport(...singleUplinks)).trombones).toEqual([]);
});

const linksFrom = ({ evacuations }: FabricReport, host: string) =>
  evacuations.simulated.find((one) => one.host === host)?.links ?? [];

test("a policer slows an evacuation only if it matches, and a full link gets a rate", async () => {
  const policer = (subnet: string): Edit =>
    all(
      hostPorts("service-policy input P"),
      add(
        "a2",
        `ip access-list extended L; permit ip ${subnet} 0.0.0.255 any`,
        "class-map C; match access-group name L",
        "policy-map P; class C;  police 250m",
      ),
    );
  const limited = linksFrom(await siteReport(policer("10.0.20.0")), "e2");
  expect(new Set(limited.map(({ peakBps }) => peakBps))).toEqual(new Set([250e6]));
  expect(limited.map(({ qos }) => qos.state)).toContain("limited");
  const free = await siteReport(policer("10.0.30.0"));
  expect(linksFrom(free, "e2")).toContainEqual(
    expect.objectContaining({ peakBps: 10e9, qos: { state: "none" }, advisedLimitBps: 5e9 }),
  );
  expect(reportPage(free, new Date())).toContain("no policy protects other traffic. A limit of 5 Gbit/s");
});

test.each([
  [1, "a fabric extender", ""],
  [4, "a fabric extender", ""],
  [2, "a UCS chassis", " chassis-serial FOX1 module-serial FCH1 module-slot left"],
])("%i uplinks of %s limit its hosts", async (uplinks, _, chassis) => {
  const report = await siteReport(
    replace("a2", /description e2 .*/g, ""),
    ...[1, 2].map((n) =>
      add(
        `n${n}`,
        `interface Ethernet101/1/1; description e2 vmnic${n}; ${trunk}; mtu 9216`,
        `interface Ethernet2/1-${uplinks}; switchport mode fex-fabric; fex associate 101${chassis}; speed 1000`,
      ),
    ),
  );
  expect(report.evacuations.extenders[0]).toMatchObject({ number: 101, capacityBps: uplinks * 1e9, hosts: ["e2"] });
  expect(Math.max(...linksFrom(report, "e2").map(({ peakBps }) => peakBps))).toBe(uplinks * 1e9);
});

test("a problem names the port where MST blocks the other path of a VLAN", async () => {
  const ring = (mode: string): readonly Edit[] => [
    ...["n1", "n2", "a1", "a2"].map((name, at) =>
      add(
        name,
        `spanning-tree mode ${mode}`,
        ...["mst 0", "vlan 1-40"].map((tree) => `spanning-tree ${tree} priority ${4096 * at}`),
      ),
    ),
    ...[1, 2].map((a) => add(`a${a}`, `interface Te1/1/8; description a${3 - a} Te1/1/8; ${trunk}`)),
    uplink(without("10")),
  ];
  expect(texts(await siteReport(...ring("mst")))[0]).toMatch(
    /spanning tree blocks .* at a2\/TenGigabitEthernet1\/1\/8/,
  );
  expect(verdictOf(await siteReport(...ring("rapid-pvst"))).critical).toBe(0);
});

const openItems = ({ unchecked }: FabricReport, wanted: string) =>
  unchecked.flatMap(({ kind, items }) => (kind === wanted ? items.map(({ name }) => name) : []));

test.each([
  ["e2", []],
  ["e22", ["e22 vmnic1"]],
])("a CSV of cables names the host %s", async (host, expected) => {
  const csv = add("cables.csv", "device,port,neighbour,neighbour port", `a2,Te1/0/1,${host},vmnic1`);
  expect(openItems(await siteReport(csv), "neighbours")).toEqual(expected);
});

test("a spare port of a router needs no VLANs", async () => {
  const spare = [
    add("n1", "interface Ethernet1/41; description a1 Te1/1/7; no switchport"),
    add("a1", `interface Te1/1/7; description n1 Ethernet1/41; ${trunk}`),
  ];
  expect(texts(await siteReport(...spare))).toEqual([]);
});

test("switches whose guards are not read are named", async () => {
  expect(openItems(await siteReport(add("j1", "set system host-name j1")), "settings")).toEqual(["j1"]);
});

test("a trombone between SNMP locations is in doubt until a CSV names the sites", async () => {
  const sites = Object.entries({ n1: "cellar", n2: "cellar", a1: "cellar", a2: "attic" });
  const located = sites.map(([name, site]) => add(name, `snmp-server location ${site}`));
  expect((await siteReport(...located)).trombones).toMatchObject([
    { site: "attic", doubt: expect.stringContaining("SNMP") },
  ]);
  const listed = await siteReport(...located, add("sites.csv", "device,site", ...sites.map(String)));
  expect(listed.trombones).toMatchObject([{ site: "attic", doubt: undefined }]);
});

test("a hello filter at OTV is no certain problem if a route map may hide the gateway's MAC address", async () => {
  const edges = (...more: readonly string[]) =>
    [1, 2].map((n) =>
      add(
        `o${n}`,
        `hostname o${n}`,
        "feature otv",
        "vlan 70",
        `otv site-identifier 0x${n}`,
        `interface Vlan70; no shutdown; ip address 10.0.70.${n}/24; hsrp 1;  ip 10.0.70.9`,
        "interface Overlay1; otv extend-vlan 70",
        "ip access-list H; permit udp any 224.0.0.2/32 eq 1985",
        "vlan access-map M 10; match ip address H; action drop",
        "vlan access-map M 20; action forward",
        "vlan filter M vlan-list 70",
        ...more,
      ),
    );
  expect(verdictOf(await siteReport(...edges())).critical).toBe(1);
  const mapped = await siteReport(...edges("otv-isis default; vpn Overlay1;  redistribute filter route-map R"));
  expect(texts(mapped).filter((text) => !text.startsWith("maybe"))).toEqual([]);
});

test("a router without the VLAN of its SVI is not called active", async () => {
  const report = await siteReport(
    twoGateways((n) => n),
    add("n2", "no vlan 40"),
  );
  expect(texts(report).join()).toContain("VLAN 40");
  expect(JSON.stringify(report.problems)).not.toContain("both active");
});
