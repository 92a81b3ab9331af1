/** A VLT pair of Dell OS10, with one host on a port-channel and one on a single port of each switch. */
import type { FabricReport } from "@trunkline/report";
import { expect, test } from "vitest";
import { add, all, blocks, cellsOf, replace, reportOf, texts } from "./small-site.fixture.ts";
import type { Edit } from "./small-site.fixture.ts";

const trunk = "switchport mode trunk; switchport trunk allowed vlan 10";
const dell = (n: number): string =>
  blocks(
    "! Version 10.5.4",
    `hostname d${n}`,
    "interface vlan10",
    `interface port-channel1; ${trunk}; vlt-port-channel 1`,
    `interface ethernet1/1/1; description e1 vmnic${n}; no switchport; channel-group 1 mode on`,
    `interface ethernet1/1/2; description e2 vmnic${n}; ${trunk}`,
    "vlt-domain 1; discovery-interface ethernet1/1/9; vlt-mac 02:00:00:00:00:01; peer-routing; delay-restore 60",
  );
const sheet = (titles: string, ...rows: readonly string[]): string =>
  blocks(titles, ...["1", "2"].flatMap((host) => rows.map((row) => row.replaceAll("#", host))));

const pairReport = async (...edits: readonly Edit[]): Promise<FabricReport> =>
  await reportOf(
    new Map([
      ["d1", dell(1)],
      ["d2", dell(2)],
      ["vInfo.csv", sheet("VM,Powerstate,CPUs,Memory,Host,Cluster", "vm#,poweredOn,1,4096,e#,all")],
      ["vNetwork.csv", sheet("VM,Adapter,Network,Switch,Host", "vm#,Vmxnet3,web,s,e#")],
      ["vNIC.csv", sheet("Host,Network Device,Speed,Switch", "e#,vmnic1,10000,s", "e#,vmnic2,10000,s")],
      ["vPort.csv", sheet("Host,Port Group,Switch,VLAN", "e#,web,s,10")],
    ]),
    ...edits,
  );
const health = (report: FabricReport) => [...texts(report), ...cellsOf(report, 10).map(({ state }) => state)];
const atPort = (settings: string): Edit => add("d2", `interface ethernet1/1/2; ${settings}`);

test.each([
  [`no switchport; ${trunk}`, "no switchport; switchport mode trunk"],
  [trunk, `${trunk}; no switchport`],
  ["switchport mode trunk; switchport trunk allowed vlan 20", "no switchport trunk allowed vlan 10"],
])("a port carries VLAN 10 after %j, but not after %j", async (good, bad) => {
  expect(health(await pairReport(atPort(good)))).toEqual(["ok", "ok"]);
  expect(health(await pairReport(atPort(bad))).at(-1)).toBe("cut");
});

test("a setting of queues is harmless, and an unknown line of the port is not", async () => {
  expect(health(await pairReport(atPort("ets mode on")))).toEqual(["ok", "ok"]);
  expect(health(await pairReport(atPort("dot1x port-control auto")))).toEqual(["ok", "unknown"]);
});

test.each([
  ["VLT MAC address", "00:01", "00:02"],
  ["setting peer-routing", " peer-routing\n", ""],
])("the %s must be equal", async (name, old, text) => {
  expect(texts(await pairReport(replace("d1", old, text), replace("d2", old, text)))).toEqual([]);
  expect(texts(await pairReport(replace("d2", old, text)))).toEqual([expect.stringContaining(`has the ${name}`)]);
});

test.each([
  [" uplink-check on", "uplink-check"],
  ["nve; source-interface loopback0", "nve"],
])("the line %j is not dropped", async (line, command) => {
  const report = await pairReport(add("d2", line));
  expect([health(report), report.unreadCommands]).toMatchObject([["unknown", "unknown"], [{ command }]]);
});

test("an IP packet needs 32 bytes more at the port", async () => {
  const mtus = (bytes: number): Edit =>
    all(...["d1", "d2"].map((name) => add(name, `interface range ethernet1/1/1-1/1/2; mtu ${bytes}`)));
  expect(texts(await pairReport(mtus(1532)))).toEqual([]);
  expect(texts(await pairReport(mtus(1531)))).toContainEqual(expect.stringContaining("allows 1499"));
});
