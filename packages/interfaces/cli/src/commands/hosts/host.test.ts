import { expect, it } from "vitest";
import { runWithController } from "../../access/fake-controller.fixture.ts";

const evacuation = { host: "h1", state: "done", vms: [] };
const status = { host: "h1", maintenance: "in", evacuation, progress: null, away: [], returning: null };
const safe = { state: "maintenance", task: null, powerOff: { isSafe: true, advice: "You can service it." } };
const task = { text: "Update of h1: Installing updates", progress: 0.5, why: null };
const updating = { state: "updating", task, powerOff: { isSafe: false, advice: "Do not power it off." } };

it.each([
  ["h1 is in maintenance mode: no VM runs on it\n", safe],
  ["h1: updating\n  Update of h1: Installing updates, 50 %\n  Do not power it off.\n", updating],
])("`host maintenance show` prints what the controller says about an evacuated host: %j", async (text, activity) => {
  const { output } = await runWithController(["host", "maintenance", "show", "h1"], (request) => {
    if (request === "GET /api/v1/snapshot") return { hosts: [{ name: "h1" }], vms: [] };
    if (request === "GET /api/v1/hosts") return { items: [{ name: "h1", activity }] };
    return request.includes("/vms") ? { items: [], nextCursor: null } : status;
  });
  expect(output).toBe(text);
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
    request.includes("/snapshot") ? { hosts: [{ ...unread, figures }], vms: [] } : { items: [], nextCursor: null },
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

it("`host maintenance enter` sends one request for several hosts", async () => {
  const requests: string[] = [];
  await runWithController(["host", "maintenance", "enter", "h1", "h2", "--dry-run", "--json"], (request, body) => {
    if (request.startsWith("POST")) requests.push(`${request} ${body}`);
    return { waves: [], blocked: [] };
  });
  expect(requests).toEqual([expect.stringMatching(/^POST \/api\/v1\/maintenance .*"hosts":\["h1","h2"\]/)]);
});
