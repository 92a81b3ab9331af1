import { expect, test } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import type { SearchHit } from "@trunkline/model";
import { paletteEntriesOf, parseSearch } from "./palette-entries.ts";

const vm = (name: string, what = "VM on ada"): SearchHit => ({
  kind: "vm",
  name,
  what,
  vm: vmId("00000000-0000-4000-8000-000000000001"),
  host: hostName("ada"),
});
const ada: SearchHit = { kind: "host", name: "ada", what: "host", host: hostName("ada") };
const offers = [
  { label: "Go to Hosts", alsoCalled: ["Hosts", "evacuate"] },
  { label: "Go to Recommendations", alsoCalled: ["Recommendations", "DRS"] },
  { label: "Migrate VM", alsoCalled: ["vMotion"] },
];
const titles = (typed: string, hits: readonly SearchHit[] = []): readonly string[] =>
  paletteEntriesOf(typed, offers, hits).map(({ title }) => title);

test("exact names come first, followed by their common actions", () => {
  expect(titles("db", [vm("db-01"), vm("old-db"), vm("db")])).toEqual([
    "db",
    "Migrate db",
    "db console",
    "db-01",
    "old-db",
  ]);
});

test("screens and commands are found by common terms, before objects that match only in their details", () => {
  expect(titles("drs", [vm("web", "VM on drs-host")])[0]).toBe("Go to Recommendations");
  expect(titles("vmotion")[0]).toBe("Migrate VM");
  expect(titles("evacuate")[0]).toBe("Go to Hosts");
  expect(titles("host")[0]).toBe("Go to Hosts");
});

test("action words before or after a name are not part of the search text", () => {
  expect(["vMotion db-01", "db-01 migr", "evacuate ada", "10.0.0.5"].map((typed) => parseSearch(typed).text)).toEqual([
    "db-01",
    "db-01",
    "ada",
    "10.0.0.5",
  ]);
  expect(titles("vmotion db-01", [vm("db-01")])).toEqual(["Migrate db-01", "db-01"]);
  expect(titles("drain ada", [ada, vm("web")])[0]).toBe("ada maintenance");
  for (const typed of ["restart db-01", "db-01 reboot"])
    expect(titles(typed, [vm("db-01")])).toEqual(["Reboot db-01", "db-01"]);
  expect(titles("start db-01", [vm("db-01")])).toEqual(["Start db-01", "db-01"]);
  expect(titles("power on db-01", [vm("db-01")])[0]).toBe("Start db-01");
  expect(titles("shut down db-01", [vm("db-01")])[0]).toBe("Shut down db-01");
  expect(titles("power off db-01", [vm("db-01")])[0]).toBe("Power off db-01");
});

test.each([
  ["enter maintenance mode ada", "ada", "ada maintenance"],
  ["ada exit maintenance", "ada", "ada maintenance"],
  ["enter standby mode ada", "ada", "Standby and wake-up of ada"],
  ["shut down guest OS db-01", "db-01", "Shut down db-01"],
  ["Storage vMotion db-01", "db-01", "Move disks of db-01"],
])("the menu entry in “%s” is understood", (typed, text, title) => {
  expect([parseSearch(typed).text, titles(typed, [ada, vm("db-01")])[0]]).toEqual([text, title]);
});

test("objects found by address or VLAN link to the map", () => {
  const network: SearchHit = { kind: "network", name: "tools", what: "network, VLAN 40", vlan: 40 };
  const port: SearchHit = { kind: "port", name: "sw1/Gi1/0/7", what: "port to ada/eno1" };
  expect(paletteEntriesOf("vlan 40", offers, [network, port]).map(({ to }) => to)).toEqual([
    "/?layer=vlan&segment=tools",
    "/?at=sw1",
  ]);
});

test("commands match only from the beginning of words", () => {
  expect(
    paletteEntriesOf("ha", [{ label: "Change the theme" }, { label: "HA" }], []).map(({ title }) => title),
  ).toEqual(["HA"]);
});

test("a label comes before an equal synonym of another command", () => {
  const commands = [{ label: "Suspend VM", alsoCalled: ["pause VM"] }, { label: "Pause automation" }];
  expect(paletteEntriesOf("pause", commands, []).map(({ title }) => title)).toEqual(["Pause automation", "Suspend VM"]);
});

test("without text the commands keep their order, and minor ones come last", () => {
  const entries = paletteEntriesOf("  ", [{ label: "Log out", isMinor: true }, ...offers], []);
  expect(entries.map(({ title }) => title)).toEqual([...offers.map(({ label }) => label), "Log out"]);
});

test("VMs and hosts of a manager have no actions that the manager owns", () => {
  const db: SearchHit = { ...vm("db"), isManaged: true };
  const pve: SearchHit = { ...ada, isManaged: true };
  expect(titles("reboot db", [db])).toEqual(["db", "Migrate db"]);
  expect(titles("standby ada", [pve])).toEqual(["ada", "ada maintenance"]);
});

test("a migration can name its target", () => {
  expect(parseSearch("migrate web-03 to barbara").text).toBe("web-03");
  expect(titles("migrate web-03 to barbara", [vm("web-03")])[0]).toBe("Migrate web-03 to barbara");
});
