/** Settings that must be equal, lines that are not understood, and files that must not get lost. */
import { verdictOf } from "@trunkline/report";
import { expect, test } from "vitest";
import { add, all, blocks, cellsOf, replace, reportOf, serious, siteReport, texts } from "./small-site.fixture.ts";
import type { Edit } from "./small-site.fixture.ts";

const onBoth = (text: string): Edit => all(add("n1", text), add("n2", text));
const mst = "spanning-tree mode mst";
const hsrp = "interface Vlan10; hsrp 10; ";
const vrrp = "interface Vlan10; vrrp 5;  address 10.0.10.5; ";

test.each([
  ["domain", "vpc domain 2", ""],
  ["system MAC address", "vpc domain 1; system-mac 0200.0000.0001", ""],
  ["setting peer-gateway", "vpc domain 1; peer-gateway", ""],
  ["spanning-tree mode", mst, ""],
  ["MST region", "spanning-tree mst configuration; name north", mst],
  ["MST revision", "spanning-tree mst configuration; revision 2", mst],
  ["MST instances", "spanning-tree mst configuration; instance 1 vlan 10", mst],
  ["VLANs without spanning tree", "no spanning-tree vlan 40", ""],
  ["bridge assurance", "no spanning-tree bridge assurance", ""],
  ["default port type", "spanning-tree port type edge default", ""],
  ["default guard", "spanning-tree loopguard default", ""],
  ["port type", "interface port-channel2; spanning-tree port type network", ""],
  ["spanning-tree guard", "interface port-channel2; spanning-tree guard root", ""],
  ["duplex mode", "interface port-channel2; duplex half", ""],
  ["speed", "interface port-channel2; speed 1000", "interface port-channel2; speed 10000"],
  [
    "channel mode",
    "interface Ethernet1/7; channel-group 7",
    "interface port-channel7; vpc 7\ninterface Ethernet1/7; channel-group 7 mode active",
  ],
  ["vPC or MLAG number", "interface port-channel7; vpc 8", "interface port-channel7; vpc 7"],
  ["HSRP version", "interface Vlan10; hsrp version 2", ""],
  ["address", `${hsrp} ip 10.0.10.9`, ""],
  ["MAC address", `${hsrp} mac-address 0200.0000.0009`, ""],
  ["authentication", `${hsrp} authentication md5 key-string hush1`, ""],
  ["key", `${hsrp} authentication text hush1`, `${hsrp} authentication text hush2`],
  ["advertisement interval", `${vrrp} advertisement-interval 3`, vrrp],
  ["MTU", "interface Vlan10; mtu 9000", ""],
  ["VRF", "interface Vlan10; vrf member blue", ""],
])("the %s must be equal in a pair", async (name, line, common) => {
  expect(texts(await siteReport(onBoth(common), onBoth(line)))).toEqual([]);
  const report = await siteReport(onBoth(common), add("n2", line));
  expect(texts(report)).toEqual([expect.stringMatching(`has the ${name} .* on n2`)]);
  expect(JSON.stringify(report)).not.toContain("hush");
});

const noSwitches: Edit = (files) => {
  for (const name of ["n1", "n2", "a1", "a2"]) files.delete(name);
};
const certain = async (...edits: readonly Edit[]) =>
  texts(await siteReport(noSwitches, ...edits)).filter((text) => !text.startsWith("maybe"));

test.each([
  ["Policy", "loadbalance_srcid", "loadbalance_ip", "teaming policy"],
  ["Promiscuous Mode", "False", "True", "promiscuous mode"],
  ["Mac Changes", "False", "True", "MAC address changes"],
  ["Forged Transmits", "False", "True", "forged transmits"],
  ["MTU", "9100", "9000", "uplink MTU"],
])("%s must be equal in a cluster", async (column, usual, other, name) => {
  const sheet = (first: string): Edit =>
    replace(
      "vSwitch.csv",
      /^[^]+$/g,
      blocks(`Host,Switch,${column},${column === "MTU" ? "Ports" : "MTU"}`, `e1,s,${first},9000`, `e2,s,${other},9000`),
    );
  expect(await certain(sheet(other))).toEqual([]);
  expect(await certain(sheet(usual))).toEqual([expect.stringContaining(`warn: port group "web" has the ${name}`)]);
});

test.each([
  ["vusb0", 0],
  ["vmnic7", 1],
])("a link-local port group at %s of one host gives %i warnings", async (card, count) => {
  const edits = [
    add("vPort.csv", "e1,bmc,b,0"),
    add("vNIC.csv", `e1,${card},100,b`),
    add("vSC_VMK.csv", "e1,bmc,vmk9,169.254.0.2,255.255.255.0,1500"),
  ];
  expect(await certain(...edits)).toHaveLength(count);
});

const list = (rule: string): string =>
  `ip access-list extended L; ${rule}; permit ip any any\ninterface Port-channel1; ip access-group L in`;
const map = (rule: string): string =>
  `ip access-list extended L; ${rule}\nvlan access-map M 10; match ip address L; action drop\nvlan access-map M 20; action forward\nvlan filter M vlan-list 10`;

test.each([
  ["interface Te1/0/2; ip verify source", "interface Te1/0/9; ip verify source"],
  ["interface Te1/0/1; switchport protected", "interface Te1/0/1; storm-control broadcast level 5"],
  ["interface Port-channel1; new-feature hush", "interface Port-channel1; load-interval 30"],
  ["interface Te1/1/2; dot1x port-control auto", "interface Te1/1/2; udld port"],
  ["vlan 10; private-vlan isolated", "vlan 40; private-vlan isolated"],
  ["shutdown vlan 10", "ip igmp snooping vlan 10 querier"],
  [list("deny ip 10.0.10.0 0.0.0.255 any"), list("deny udp any any eq 1985")],
  [map("permit ip 10.0.10.0 0.0.0.255 any"), map("permit udp any any eq 1985")],
])("the cell behind %j is unknown and names the line", async (unread, harmless) => {
  expect(cellsOf(await siteReport(add("a2", harmless)), 10)).toEqual([{ state: "ok" }, { state: "ok" }]);
  let last = 0;
  const report = await siteReport(add("a2", unread), (files) => {
    last = files.get("a2")?.trimEnd().split("\n").length ?? 0;
  });
  expect(cellsOf(report, 10)).toMatchObject([
    { state: "ok" },
    { state: "unknown", why: expect.stringContaining(`a2:${last})`) },
  ]);
  expect(verdictOf(report).headline).toMatch(/could not be checked|needs a check/);
  expect(JSON.stringify(report)).not.toContain("hush");
});

const vtpClient = replace("a2", "vlan 10,20,30,40", "vtp mode client");
const table = (file: string, prompt: string, row: string): Edit =>
  add(file, prompt, "VLAN Name    Status    Ports", "1 default active", row, "20 b active Te1/0/1", "30 c active");

test.each([
  ["tables.txt", "a2#show vlan brief", "", /VLAN 10 is not in the VLAN database of a2/],
  ["a2-vlans.txt", "", "10 web suspended", /VLAN 10 is suspended on a2/],
  ["a2", "a2#show vlan", "10 web act/lshut", /VLAN 10 is shut down on a2/],
])("a VLAN table in %s is read", async (file, prompt, row, problem) => {
  const twin = await siteReport(vtpClient, table(file, prompt, "10 web active"));
  expect([texts(twin), verdictOf(twin).skippedFiles]).toEqual([[], 0]);
  expect(serious(await siteReport(vtpClient, table(file, prompt, row)))).toMatchObject([
    { message: expect.stringMatching(problem), commands: [] },
  ]);
});

test("a VLAN table that contradicts the configuration is a doubt", async () => {
  expect(cellsOf(await siteReport(table("a2-vlans.txt", "", "")), 10)[1]?.state).toBe("unknown");
});

test.each([
  [["t1/backup.txt", "t2/backup.txt"], "", ["t1", "t2"], false],
  [["t1/backup.txt", "t1/t1-files.txt", "t2/backup.txt"], "", ["t1", "t2"], true],
  [["t1/saved/switch.cfg", "t2/saved/switch.cfg"], "", ["t1", "t2"], false],
  [["east/a.cfg", "east/b.cfg", "west/a.cfg", "west/b.cfg"], "", ["east-a", "east-b", "west-a", "west-b"], false],
  [["2026-01-01/a.cfg", "2026-02-01/a.cfg"], "", ["a"], false],
  [["a-20260101.cfg", "a-20260201.cfg"], "net add hostname a", ["a"], false],
  [["a.cfg", "b.cfg"], "net add hostname a", ["a"], true],
])("the files %j with %j give the switches %j", async (paths, head, names, fails) => {
  const report = await reportOf(
    new Map(paths.map((path, at) => [path, blocks(head, `net add loopback lo ip address 10.0.0.${at + 1}/32`)])),
  );
  expect(report.files.flatMap(({ device }) => device ?? [])).toEqual(names);
  expect(verdictOf(report).fails.block).toBe(fails);
});

const document = "devices:\n  - { name: s1, kind: switch }\n  - { name: s2, kind: switch }\n";

test.each([
  document.replaceAll("\n", "\r"),
  `\uFEFF${document}`,
  `\`\`\`yaml\n${document}\`\`\`\n`,
  document.replaceAll("  - ", "\u00A0\u00A0-\u00A0"),
  document.replaceAll(/^/gm, "  "),
  document.replace("switch", "&k switch").replace("kind: switch", "kind: *k"),
])("the fabric document %j is read", async (text) => {
  expect((await reportOf(new Map([["fabric.yaml", text]]))).counts.switches).toBe(2);
});

test("an access list for outgoing frames is judged by its rules", async () => {
  const stateWith = async (rule: string) => {
    const list = `ip access-list extended OUT; ${rule}; permit ip any any`;
    return cellsOf(await siteReport(add("a2", list, "interface Te1/0/1; ip access-group OUT out")), 10)[1]?.state;
  };
  expect([await stateWith("deny tcp any any eq 23"), await stateWith("deny tcp any any")]).toEqual(["ok", "unknown"]);
});

test("DHCP snooping needs a trusted port or a relay", async () => {
  const snooping = add("a2", "ip dhcp snooping vlan 10", "ip dhcp snooping");
  expect(texts(await siteReport(snooping))).toEqual([expect.stringMatching(/^warn: DHCP snooping on a2 .* VLAN 10:/)]);
  for (const remedy of [
    "interface Port-channel1; ip dhcp snooping trust",
    "interface Vlan10; ip helper-address 10.9.9.9",
    "no ip dhcp snooping",
  ])
    expect(texts(await siteReport(snooping, add("a2", remedy)))).toEqual([]);
});

test("only VRRP may use the address of a router as that of the gateway", async () => {
  const gateway = (group: string): Edit =>
    all(
      ...[1, 2].map((n) =>
        add(`n${n}`, `interface Vlan40; no shutdown; ip address 10.0.40.${n}/24; ${group} 10.0.40.1`),
      ),
    );
  expect(texts(await siteReport(gateway("vrrp 4;  address")))).toEqual([]);
  expect(texts(await siteReport(gateway("hsrp 4;  ip")))).toEqual([
    expect.stringMatching(/Vlan40 on n1 has 10.0.40.1 both/),
  ]);
});

test("a VLAN that the peer link lacks cuts off the hosts on vPCs of their gateway", async () => {
  const hostsOnVpcs: Edit = all(
    (files) => {
      for (const name of ["a1", "a2"]) files.delete(name);
    },
    ...["n1", "n2"].map((name) =>
      replace(
        name,
        /description a(\d) Te1\/1\/(\d)\n channel-group (\d) mode active/g,
        "description e$1 vmnic$2\n channel-group $3 mode on",
      ),
    ),
    replace("vSwitch.csv", "srcid", "ip"),
  );
  const states = async (edit: Edit, vlan: number) =>
    cellsOf(await siteReport(hostsOnVpcs, edit), vlan).map(({ state }) => state);
  for (const vlan of [10, 20]) {
    expect(await states(all(), vlan)).toEqual(["ok", "ok"]);
    expect(
      await states(add("n2", `interface port-channel9; switchport trunk allowed vlan remove ${vlan}`), vlan),
    ).toEqual(["cut", "cut"]);
  }
});

test("an unknown cell fails a run with --fail-on warn", async () => {
  expect(verdictOf(await siteReport())).toMatchObject({ cells: { ok: 6, unknown: 0 }, fails: { warn: false } });
  expect(verdictOf(await siteReport(add("a2", "interface Te1/0/1; ip verify source")))).toMatchObject({
    headline: expect.stringContaining("VLAN cells: 3 ok, 3 unknown."),
    fails: { block: false, warn: true },
  });
});

test("a subnet that each switch has in two VLANs is one problem, and blames no neighbour", async () => {
  const svis = (subnet: number): Edit =>
    all(...[1, 2].map((n) => add(`n${n}`, `interface Vlan40; no shutdown; ip address 10.0.${subnet}.${n + 5}/24`)));
  expect(texts(await siteReport(svis(40)))).toEqual([]);
  expect(texts(await siteReport(svis(10))).filter((text) => text.includes("10.0.10.0/24"))).toEqual([
    "warn: 10.0.10.0/24 is the subnet of VLAN 10 and 40 on n1 and n2",
  ]);
});

test("the HSRP groups of Catalysts are compared without a line that turns routing on", async () => {
  const routers = (address: (n: number) => number): Edit =>
    all(
      ...[1, 2].map((n) =>
        add(`a${n}`, `interface Vlan40; ip address 10.0.40.${n} 255.255.255.0; standby 4 ip 10.0.40.${address(n)}`),
      ),
    );
  expect(texts(await siteReport(routers(() => 9)))).toEqual([]);
  expect(texts(await siteReport(routers((n) => 8 + n)))).toEqual([
    expect.stringMatching(/has the address 10.0.40.9 on a1/),
  ]);
});
