/** Gives the report two states of the switch a2. In one of them, its uplink lacks VLAN 10. */
import { verdictOf } from "@trunkline/report";
import type { FabricReport } from "@trunkline/report";
import { expect, test } from "vitest";
import { add, cellsOf, siteReport } from "./small-site.fixture.ts";
import type { Edit } from "./small-site.fixture.ts";

type Texts = Readonly<Record<string, string>>;

/** Replaces the file of a2 with files that are made of its healthy and its broken text. */
const saved =
  (filesOf: (healthy: string, broken: string) => Texts): Edit =>
  (files) => {
    const healthy = `${files.get("a2")}end\n`;
    files.delete("a2");
    const broken = healthy.replace("allowed vlan 10-40", "allowed vlan 20-40");
    for (const [name, text] of Object.entries(filesOf(healthy, broken))) files.set(name, text);
  };

const outcome = (report: FabricReport) => ({
  isOk: cellsOf(report, 10).every(({ state }) => state === "ok"),
  skipped: verdictOf(report).skippedFiles,
});
const versionsIn = ({ files }: FabricReport): readonly string[] => files.flatMap(({ version }) => version ?? []);

const ios = (time: string): string => `! Last configuration change at ${time} by ann\n`;

test.each([
  ["a2_old.cfg", "a2.cfg", "", ""],
  ["old/a2.cfg", "current/a2.cfg", "", ""],
  ["a2.cfg.bak", "a2.cfg", "", ""],
  ["a2-startup.cfg", "a2-running.cfg", "", ""],
  ["x/2026-11-30/a2.cfg", "x/2026-12-01/a2.cfg", "", ""],
  [
    "a2-Sep-30-09-00-00-7",
    "a2-Oct--1-08-00-00-8",
    ios("09:00:00 CET Wed Sep 30 2026"),
    ios("08:00:00 CET Thu Oct 1 2026"),
  ],
  ["a2.txt", "a2.cfg", "!Time: Wed Sep 30 09:00:00 2026\n", "!Time: Thu Oct  1 08:00:00 2026\n"],
  ["a2.txt", "a2.cfg", "## Last commit: 2026-09-30 09:00:00 UTC\n", "## Last commit: 2026-10-01 08:00:00 UTC\n"],
])("%s is older than %s with the headers %j and %j", async (older, newer, oldHeader, newHeader) => {
  const reportOf = async (isRepaired: boolean) =>
    await siteReport(
      saved((healthy, broken) => ({
        [older]: oldHeader + (isRepaired ? broken : healthy),
        [newer]: newHeader + (isRepaired ? healthy : broken),
      })),
    );
  expect(outcome(await reportOf(false))).toEqual({ isOk: false, skipped: 0 });
  const repaired = await reportOf(true);
  expect(outcome(repaired)).toEqual({ isOk: true, skipped: 0 });
  expect(versionsIn(repaired)).toEqual([expect.stringContaining("a2: the newest of 2 files")]);
});

test.each([
  ["a2.cfg", "a2.txt", "", ""],
  ["a2.cfg", "a2-new.cfg", "", ""],
  ["a2.cfg", "a2-2026-01-01.cfg", "", ""],
  ["a2.cfg", "a2.old", ios("09:00:00 CET Wed Sep 30 2026"), ios("08:00:00 CET Thu Oct 1 2026")],
  ["a2.cfg", "a2.txt", ios("09:00:00 CET Thu Oct 1 2026"), ios("08:30:00 UTC Thu Oct 1 2026")],
  ["a2.cfg", "a2.txt", ios("00:10:00 UTC Mon Mar 1 1993"), ios("08:30:00 UTC Thu Oct 1 2026")],
])("%s and %s with the headers %j and %j fail the run only if they differ", async (one, other, header, otherHeader) => {
  const equal = await siteReport(saved((healthy) => ({ [one]: header + healthy, [other]: otherHeader + healthy })));
  expect(verdictOf(equal).fails.block).toBe(false);
  const report = await siteReport(
    saved((healthy) => ({ [one]: header + healthy, [other]: `${otherHeader}vlan 50\n${healthy}` })),
  );
  expect(verdictOf(report)).toMatchObject({ critical: 0, fails: { block: true } });
  expect(report.files.map(({ why }) => why)).toContainEqual(expect.stringContaining("unknown which one is newer"));
});

test("a newer backup without interfaces fails the run, and an older one does not", async () => {
  const withStump = async (date: string) =>
    outcome(
      await siteReport(saved((healthy) => ({ "a2-20260201": healthy, [`a2-${date}`]: "version 15.2\nhostname a2\n" }))),
    );
  expect([await withStump("20260101"), await withStump("20260301")]).toEqual([
    { isOk: true, skipped: 0 },
    { isOk: true, skipped: 1 },
  ]);
});

test.each([
  ["a3.cfg", ""],
  ["a3.cfg", "\r\n"],
  ["a3", "!RANCID-CONTENT-TYPE: cisco\n!\n"],
  ["a3.log", "a3#show running-config\n% Authorization failed.\n"],
  ["vHost.csv", ""],
])("the failed backup %s with %j fails the run", async (name, text) => {
  const withFile = async (content: string) => verdictOf(await siteReport((files) => void files.set(name, content)));
  expect((await withFile(text)).fails.block).toBe(true);
  expect((await withFile("call the provider")).fails.block).toBe(false);
});

const shown = (text: string, prompt = "a2#show run"): string => `${prompt}\n${text}`;
const typed = (...commands: readonly string[]): string =>
  [
    "a2#conf t",
    "a2(config)#interface Port-channel1",
    ...commands.map((text) => (text.startsWith("%") ? text : `a2(config-if)#${text}`)),
    "",
  ].join("\n");
const removal = "switchport trunk allowed vlan remove 10";
const withoutVlan = (text: string): string => text.replace("vlan 10,20,30,40", "vlan 20,30,40");
const uplink = "interface Port-channel1\n switchport mode trunk\n";

test.each<readonly [string, (healthy: string, broken: string) => readonly [bad: string, good: string]]>([
  [
    "two outputs",
    (healthy) => [shown(healthy) + shown(withoutVlan(healthy)), shown(withoutVlan(healthy)) + shown(healthy)],
  ],
  [
    "an output in configuration mode",
    (healthy) => [
      shown(healthy) + shown(withoutVlan(healthy), "a2(config)#do sh run"),
      shown(withoutVlan(healthy)) + shown(healthy, "a2(config)#do sh run"),
    ],
  ],
  [
    "appended backups",
    (healthy) => [
      ["", healthy, withoutVlan(healthy)].join("Building configuration...\n"),
      ["", withoutVlan(healthy), healthy].join("Building configuration...\n"),
    ],
  ],
  ["a typed change", (healthy) => [shown(healthy) + typed(removal), typed(removal) + shown(healthy)]],
  [
    "a refused change",
    (healthy) => [shown(healthy) + typed(removal), shown(healthy) + typed(removal, "% Invalid input")],
  ],
  [
    "a removal that is not read",
    (healthy) => [shown(healthy) + typed("no interface Port-channel1"), shown(healthy) + typed("no shutdown")],
  ],
  [
    "an interface that is shown again",
    (healthy, broken) => [
      shown(healthy) + shown(`${uplink} shutdown\n`, "a2#sh run int po1"),
      shown(broken) + shown(uplink, "a2#sh run int po1"),
    ],
  ],
  [
    "an output that is cut off",
    (healthy) => [
      shown(healthy) + shown(healthy.slice(0, healthy.indexOf("interface"))),
      shown(healthy) + shown(healthy),
    ],
  ],
])("a log with %s gives its last state", async (_, logsOf) => {
  const isOk = async (at: 0 | 1) =>
    outcome(await siteReport(saved((healthy, broken) => ({ "a2.log": logsOf(healthy, broken)[at] })))).isOk;
  expect([await isOk(0), await isOk(1)]).toEqual([false, true]);
});

test("the report names the output of a log that it judged", async () => {
  const header = ios("08:00:00 CET Thu Oct 1 2026");
  const report = await siteReport(
    saved((healthy) => ({ "a2.log": shown("hostname a2\nversion 15.2\n") + shown(header + healthy) })),
  );
  expect(versionsIn(report)).toEqual(["a2: the output from line 5, dated 2026-10-01 08:00:00 CET"]);
  expect(versionsIn(await siteReport(add("a2", "vlan 50")))).toEqual([]);
});
