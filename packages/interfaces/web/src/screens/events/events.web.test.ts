/** Tests the list of tasks and events, its filters, and the audit log. */
import { hostName } from "@trunkline/model";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();
/** Timeout for evacuating a host. */
const timeout = { timeout: 200_000 };
const requestTimeout = (): { readonly signal: AbortSignal } => ({ signal: AbortSignal.timeout(60_000) });

const rowsOf = (page: Page, name: RegExp) => page.getByRole("row", { name });

test("an action has one row with VM, user, result and duration", async () => {
  const { client } = stage.service;
  const [vm] = (await client.call("vms.list", { query: { name: "web-02" } }, requestTimeout())).items;
  if (vm === undefined) throw new TypeError("the simulated cluster has no web-02");
  await client.call("vms.power", { params: { id: vm.id }, body: { action: "reboot" } }, requestTimeout());
  await using open = await stage.openAsAdmin("/events");
  const { page, faults } = open;
  const row = rowsOf(page, /Reboot web-02 first-admin Completed/);
  await row.waitFor();
  expect(await row.getByRole("cell").last().textContent()).toMatch(/\d (?:ms|s)$/);
  await expectAccessible(page);
  await row.getByRole("link", { name: "web-02" }).click();
  await page.getByRole("heading", { name: "web-02", level: 1 }).waitFor();
  expect(faults).toEqual([]);
});

test("an evacuation has one row, which shows its progress and then its result", async () => {
  await using open = await stage.openAsAdmin("/events?about=grace");
  const { page, faults } = open;
  const params = { name: hostName("grace") };
  await stage.service.client.call("maintenance.change", { params, body: { action: "enter" } }, requestTimeout());
  const rows = rowsOf(page, /Enter maintenance mode grace first-admin/);
  await rows.getByText("Running", { exact: true }).waitFor();
  await rows.getByText("Completed", { exact: true }).waitFor(timeout);
  expect(await rows.count()).toBe(1);
  await rows.getByText(/^\d+ VMs migrated$/).waitFor();
  await stage.service.client.call("maintenance.change", { params, body: { action: "exit" } }, requestTimeout());
  await rowsOf(page, /Exit maintenance mode grace first-admin/).waitFor();
  expect(faults).toEqual([]);
});

test("'Last night' shows clock times and only what happened in that time", async () => {
  await using open = await stage.openAsAdmin("/events");
  const { page } = open;
  await rowsOf(page, /Exit maintenance mode|Reboot/)
    .first()
    .waitFor();
  expect(await page.locator("tbody time").first().textContent()).toMatch(/^\d+ \w+, \d\d:\d\d:\d\d$/);
  await page.clock.setFixedTime(new Date(Date.now() + 3 * 86_400_000));
  await page.getByLabel("Time", { exact: true }).selectOption({ label: "Last night" });
  await page.getByText(/^\d+ \w+, 18:00 – /).waitFor();
  await page.getByText("No task or event matches the filters").waitFor();
  await page.getByRole("button", { name: "Clear filters" }).click();
  await rowsOf(page, /Exit maintenance mode|Reboot/)
    .first()
    .waitFor();
});

test("the audit log shows old and new values, and the name of a token that logged in", async () => {
  const body = { path: "balance.automation", value: "full" };
  await stage.service.client.call("service.set", { body }, requestTimeout());
  const { fabric } = await stage.service.client.call("fabric.show", {}, requestTimeout());
  const device = fabric.devices.find(({ name }) => name === "rack-b");
  const before = device?.ports.find(({ name }) => name === "to-2")?.vlans;
  if (before?.kind !== "trunk" || before.trunks === "all")
    throw new TypeError("rack-b/to-2 is not a trunk with a list");
  const after = { ...before, trunks: [...before.trunks, 40] };
  const changes = [{ device: "rack-b", port: "to-2", before, after }];
  await stage.service.client.call("fabric.change", { body: { changes } }, requestTimeout());
  await using open = await stage.openAsAdmin("/events?show=audit");
  const { page, faults } = open;
  await rowsOf(page, /Change setting balance\.automation balance\.automation: \w+ → full/).waitFor();
  await rowsOf(page, /Change switch ports rack-b\/to-2 rack-b\/to-2, VLAN 40: not allowed → allowed/).waitFor();
  await rowsOf(page, /first-admin \(admin\) Log in with a token first-admin/)
    .first()
    .waitFor();
  // The target does not repeat the action.
  await rowsOf(page, /Reboot web-02 OK/).waitFor();
  expect(await page.getByText("nobody").count()).toBe(0);
  await expectAccessible(page);
  expect(faults).toEqual([]);
});
