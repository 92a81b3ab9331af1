/** Tests common tasks on the screens, and how the screens show problems. */
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { hostName, vmId } from "@trunkline/model";
import type { FailoverPlan, FailoverStatus, HostFailure, VmRestart } from "@trunkline/model";
import { expect, test } from "vitest";
import { expectAccessible, logIn, openPage } from "./browser.fixture.ts";
import { setStage } from "./stage.fixture.ts";

const stage = setStage();

const requestTimeout = (): { readonly signal: AbortSignal } => ({ signal: AbortSignal.timeout(30_000) });

test("VMs: the name filter is part of the address and can be cleared", async () => {
  await using open = await stage.openAsAdmin("/vms");
  const { page } = open;
  const rows = page.getByRole("table", { name: "Virtual machines" }).getByRole("row");
  await page.getByLabel("Filter by name").fill("db-");
  await expect.poll(async () => await rows.count()).toBe(4);
  await expect.poll(() => new URL(page.url()).search).toBe("?name=db-");
  await page.getByLabel("Filter by name").fill("nothing-has-this-name");
  await page.getByRole("button", { name: "Clear filters" }).click();
  await page.getByRole("link", { name: "db-01" }).click();
  await page.getByRole("heading", { name: "db-01" }).waitFor();
  await page.getByText("UUID").waitFor();
});

test("the memory utilization of a host is the same on every page", async () => {
  await using open = await stage.openAsAdmin("/hosts");
  const { page } = open;
  const shown: (string | null)[] = [];
  for (const address of ["/hosts", "/?at=ada"]) {
    await page.goto(address);
    shown.push(await page.getByRole("meter", { name: "Memory of ada" }).getAttribute("aria-valuetext"));
  }
  shown.push((await page.locator('[data-device="ada"]').getByText(/^RAM /).innerText()).replace("RAM ", ""));
  expect(shown).toEqual([shown[0], shown[0], shown[0]]);
  expect(shown[0]).toMatch(/^\d+ %$/);
});

test("the menu of a row opens actions of its VM, and several VMs can be migrated to a selected host", async () => {
  await using open = await stage.openAsAdmin("/vms?name=web-0");
  const { page, faults } = open;
  await page.getByRole("button", { name: "Actions for web-01" }).click();
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "web-01 console" }).waitFor();
  await page.goBack();
  for (const name of ["web-01", "web-02"]) await page.getByLabel(`Select ${name}`).check();
  await page.getByRole("button", { name: "Migrate 2 VMs" }).click();
  await page.getByLabel("Target", { exact: true }).selectOption("edsger");
  await page.getByText(/^trunkline migrate \S+ \S+ --to edsger$/).waitFor();
  const plan = page.getByRole("table", { name: "Planned migrations" });
  await plan.getByRole("cell", { name: "edsger" }).first().waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});

test("names of VMs and data from guests are shown as text, even if they contain HTML", async () => {
  await using open = await openPage(stage.browser, stage.service);
  const { page, faults } = open;
  const hostile = `<img src=x onerror="document.title='broken'"><script>document.title='broken'</script>`;
  await logIn(page, stage.service.adminToken);
  await page.route("**/api/v1/vms?*", async (route) => {
    const answer = await route.fetch();
    await route.fulfill({
      response: answer,
      body: (await answer.text()).replaceAll(`"app-01"`, JSON.stringify(hostile)),
    });
  });
  await page.goto("/vms");
  const link = page.getByRole("link", { name: hostile });
  await link.waitFor();
  expect(await page.title()).toBe("Virtual machines · Trunkline");
  await page.route("**/api/v1/vms/*/details", async (route) => {
    const answer = await route.fetch();
    await route.fulfill({ response: answer, json: { ...((await answer.json()) as object), guestSystem: hostile } });
  });
  await link.click();
  await page.getByText(hostile, { exact: true }).first().waitFor();
  expect(await page.title()).not.toBe("broken");
  expect(faults).toEqual([]);
});

test("events: the export contains all events, one JSON document per line", async () => {
  await using open = await stage.openAsAdmin("/events");
  const { page } = open;
  await page.getByRole("listitem").first().waitFor();
  const coming = page.waitForEvent("download");
  await page.getByRole("button", { name: "Export JSON" }).click();
  const file = await coming;
  expect(file.suggestedFilename()).toBe("trunkline-events.ndjson");
  const lines = readFileSync(await file.path(), "utf8")
    .trim()
    .split("\n");
  const numbers = lines.map((line) => (JSON.parse(line) as { readonly sequence: number }).sequence);
  expect(numbers.length).toBeGreaterThan(0);
  expect(numbers).toEqual(Array.from({ length: numbers.length }, (_, at) => numbers.length - at));
});

test("a rule is previewed, added and removed", async () => {
  await using open = await stage.openAsAdmin("/rules");
  const { page } = open;
  await page.getByText("No rules").waitFor();
  await page.getByRole("button", { name: "Add rule" }).click();
  await page.getByLabel("Name", { exact: true }).fill("databases");
  await page.getByLabel("VMs", { exact: true }).fill("db-01 db-02");
  await page.getByRole("button", { name: "Preview" }).click();
  await page.getByText(/\d+ migrations? required|State of the rule/).waitFor();
  await expectAccessible(page);
  await page.getByRole("button", { name: "Save rule" }).click();
  await page.getByRole("cell", { name: "databases" }).waitFor();
  const { items } = await stage.service.client.call("rules.list", {}, requestTimeout());
  expect(items.map(({ rule }) => [rule.name, rule.kind, rule.createdBy])).toEqual([
    ["databases", "apart", "first-admin"],
  ]);
  await page.getByRole("button", { name: "Remove", exact: true }).click();
  await page.getByRole("dialog", { name: "Remove rule databases?" }).getByRole("button", { name: "Remove" }).click();
  await page.getByText("No rules").waitFor();
});

test("a host shows its plan before the evacuation, which can be cancelled", async () => {
  await using open = await stage.openAsAdmin("/hosts/edsger/maintenance");
  const { page, faults } = open;
  await page.getByRole("table", { name: "Planned migrations" }).waitFor();
  await page.getByRole("button", { name: "Enter maintenance mode" }).click();
  await page.getByText(/\d+ of \d+ VMs? migrated. Started by first-admin/).waitFor();
  await page.getByRole("button", { name: /running|queued/ }).click();
  await page.getByRole("progressbar").first().waitFor();
  await expectAccessible(page);
  await page.getByRole("button", { name: "Cancel evacuation" }).click();
  await page.getByRole("button", { name: "Enter maintenance mode" }).waitFor();
  expect(faults).toEqual([]);
});

test("settings show the configuration and the request for it", async () => {
  await using open = await stage.openAsAdmin("/settings?show=advanced");
  const { page } = open;
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  const panel = page.getByRole("region", { name: "Advanced" });
  await panel.getByText("Show the configuration").click();
  // The test service listens on port 0, so the system chooses a port.
  await panel.getByRole("row", { name: /^listen\.port 0 8440/ }).waitFor();
  await panel.getByRole("row", { name: /^balance\.threshold 3 3/ }).waitFor();
  await panel.getByRole("button", { name: "Copy as curl" }).click();
  await panel.getByText("Copied as curl").waitFor();
  const copied = await page.evaluate<string>("navigator.clipboard.readText()");
  expect(copied).toContain(
    `-X GET -H "authorization: Bearer $TRUNKLINE_TOKEN" ${stage.service.url}/api/v1/configuration`,
  );
});

test("viewers do not see admin settings, and disabled buttons name the required role", async () => {
  const body = { name: "vera", role: "viewer", password: "look but do not touch" } as const;
  await stage.service.client.call("users.add", { body }, requestTimeout());
  await using open = await openPage(stage.browser, stage.service);
  const { page } = open;
  await page.goto("/settings");
  await page.getByLabel("Username").fill(body.name);
  await page.getByLabel("Password").fill(body.password);
  await page.keyboard.press("Enter");
  await page.getByText("Users, tokens and the configuration require the admin role").waitFor();
  await expectAccessible(page);
  await page.goto("/hosts/ada/maintenance");
  await page.getByText("Requires the operator role").waitFor();
  const begin = page.getByRole("button", { name: "Enter maintenance mode" });
  expect(await begin.getAttribute("aria-disabled")).toBe("true");
  expect(await begin.getAttribute("title")).toBe("Requires the operator role");
});

test("the overview shows a failed host, and a connected host cannot be confirmed as powered off", async () => {
  await using open = await stage.openAsAdmin("/");
  const { page, faults } = open;
  const at = new Date().toISOString();
  const failure = {
    host: hostName("ada"),
    phase: "unproven",
    since: at,
    silentSince: at,
    vms: [],
    isPowerTrusted: false,
    seenOffSince: null,
    turnedOnAt: null,
    proof: null,
    orders: [],
    why: "it has no power control",
  } satisfies HostFailure;
  const left = {
    vm: vmId(randomUUID()),
    name: "db-04",
    memoryMiB: 1_024,
    from: hostName("ada"),
    phase: "given-up",
    since: at,
    target: null,
    oldCopies: [hostName("ada")],
    tries: [],
    notBefore: null,
    why: "no such network",
  } satisfies VmRestart;
  const status = { automation: "manual", hosts: [failure], vms: [left] } satisfies FailoverStatus;
  const restart = {
    vm: vmId(randomUUID()),
    name: "db-03",
    memoryMiB: 1_024,
    target: hostName("edsger"),
    reason: "",
    warnings: [],
  };
  const plan = { host: failure.host, restarts: [restart], lost: [] } satisfies FailoverPlan;
  await page.route("**/api/v1/failover", async (route) => await route.fulfill({ json: status }));
  await page.route("**/api/v1/hosts/ada/failover", async (route) => {
    await (route.request().method() === "GET" ? route.fulfill({ json: plan }) : route.continue());
  });
  await page.reload();
  const panel = page.getByRole("region", { name: "Failover" });
  await panel.getByText("it has no power control").waitFor();
  await panel.getByRole("button", { name: "Confirm power-off" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByText("db-03 will start on edsger").waitFor();
  await expectAccessible(page);
  await dialog.getByRole("button", { name: "Confirm power-off" }).click();
  await dialog.getByRole("alert").waitFor();
  await page.keyboard.press("Escape");
  await panel.getByRole("button", { name: "Retry" }).click();
  await page.getByText("Could not retry the restart of db-04").waitFor();
  await panel.getByRole("button", { name: "Leave off" }).click();
  await page.getByRole("dialog", { name: "Leave db-04 off?" }).getByRole("button", { name: "Leave off" }).click();
  await dialog.getByRole("alert").waitFor();
  expect(faults).toEqual([]);
});
