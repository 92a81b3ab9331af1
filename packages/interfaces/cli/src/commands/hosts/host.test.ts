import { expect, it } from "vitest";
import { runWithController } from "../../access/fake-controller.fixture.ts";

const evacuation = { host: "h1", state: "done", vms: [] };
const status = { host: "h1", maintenance: "in", evacuation, progress: null, away: [], returning: null };
const up = { name: "h1", reach: { kind: "up" } };
const unknown = "it is unknown if VMs run on it, because there is no current data of the host";
const others = [
  { name: "off", host: "h1", power: "shutoff" },
  { name: "elsewhere", host: "h2", power: "running" },
];
const late = [
  { name: "web", host: "h1", power: "running" },
  { name: "db", host: "h1", power: "paused" },
];

it.each([
  [": no VM runs on it", up, others],
  [", but has 2 active VMs: web, db\n  migrate or shut down each VM before you turn h1 off", up, [...others, ...late]],
  [`; ${unknown}`, { ...up, reach: { kind: "unreachable" } }, others],
  [`; ${unknown}`, { ...up, manager: { silentSince: "2026-01-01T00:00:00.000Z" } }, others],
])("`host maintenance show` reports the present VMs of an evacuated host: %j", async (rest, host, vms) => {
  const { output } = await runWithController(["host", "maintenance", "show", "h1"], (request) =>
    request === "GET /api/v1/snapshot" ? { hosts: [host], vms } : status,
  );
  expect(output).toBe(`h1 is in maintenance mode${rest}\n`);
});

const unread = {
  name: "h1",
  uri: "qemu+ssh://h1/system",
  figures: null,
  reach: { kind: "unreachable", since: "2026-01-01T00:00:00.000Z", why: "no answer within 5 s" },
};

it("`host add` says so if the new host could not be read", async () => {
  const { output } = await runWithController(["host", "add", "h1"], () => unread);
  expect(output).toContain("was added: qemu+ssh://h1/system\n  its VMs could not be read yet: no answer within 5 s\n");
});

it.each([
  ["unknown", null],
  ["shown with their last known state", { memoryMiB: 1024 }],
])("`vm list` says that the VMs of an unreachable host are %s", async (text, figures) => {
  const { output } = await runWithController(["vm", "list"], (request) =>
    request.includes("/alarms") ? { items: [] } : { hosts: [{ ...unread, figures }], vms: [] },
  );
  expect(output).toContain(`its VMs are ${text}: no answer within 5 s`);
});

it.each([
  [["h3"], true],
  [["h2"], false],
])("`host remove h3` warns of a rule for the hosts %j: %s", async (hosts, warns) => {
  const { output } = await runWithController(["host", "remove", "h3", "--json"], (request) =>
    request.startsWith("DELETE") ? null : { items: [{ rule: { name: "licence", hosts } }] },
  );
  expect(output.includes("licence")).toBe(warns);
});
