/** Tests the alarms and the capacity on the Overview. */
import { hostName } from "@trunkline/model";
import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

test("a network fault has the same severity as on Fabric, and its fix opens from here", async () => {
  await using open = await stage.openAsAdmin("/");
  const { page, faults } = open;
  const alarm = page.getByRole("listitem").filter({ hasText: "VLAN 40 missing on rack-b/to-2" }).first();
  await alarm.getByText("Critical", { exact: true }).waitFor();
  await expectAccessible(page);
  await alarm.getByRole("button", { name: /^Fix: / }).click();
  const dialog = page.getByRole("dialog", { name: "Fix network issues" });
  await dialog.getByText("Resolves 1 issue", { exact: true }).waitFor();
  expect(await dialog.getByText(/^New: /).count()).toBe(0);
  await dialog.getByRole("button", { name: "Cancel" }).click();
  const finding = page.getByRole("listitem").filter({ hasText: "VLAN 40 missing on rack-b/to-2" }).first();
  await finding.getByText("Critical", { exact: true }).waitFor();
  expect(faults).toEqual([]);
});

test("loads are green until somebody should act", async () => {
  await using open = await stage.openAsAdmin("/hosts");
  const { page } = open;
  const loads = page.getByRole("table", { name: "Hosts" }).locator(".tl-load");
  await loads.first().waitFor();
  const bands = await loads.evaluateAll((found) =>
    found.map((each) => [Number.parseInt(each.textContent ?? "", 10), each.getAttribute("data-band")] as const),
  );
  const known = bands.filter(([percent]) => !Number.isNaN(percent));
  expect(known.length).toBeGreaterThan(0);
  expect(known.filter(([percent, band]) => percent < 75 && band !== "low")).toEqual([]);
});

test("map, matrix and problems show the same missing VLAN, and selecting the problem marks its switch", async () => {
  await using open = await stage.openAsAdmin("/");
  const { page } = open;
  await page.locator('.tl-labels [data-kind="missing"]', { hasText: /VLAN 40.*\s+on port rack-b\/to-2/ }).waitFor();
  const row = page.getByRole("table", { name: "Networks by host" }).getByRole("row", { name: /VLAN 40/ });
  await row.locator('[data-title="barbara"]').getByRole("img", { name: "Failed" }).waitFor();
  const titles = page.getByRole("table", { name: "Networks by host" }).getByRole("columnheader");
  const hosts = await page.locator('[data-tier="host"] strong').allTextContents();
  expect(await titles.allTextContents()).toEqual(["Network", ...hosts]);
  await page.getByRole("button", { name: /^VLAN 40 missing on rack-b/ }).click();
  await page.locator('[data-device="rack-b"][data-selected="true"]').waitFor();
  expect(open.faults).toEqual([]);
});

test("the capacity after a host failure leads to the restart plans", async () => {
  await using open = await stage.openAsAdmin("/");
  await open.page.getByRole("link", { name: "Failover capacity" }).click();
  await open.page.getByRole("heading", { name: "If ada fails" }).waitFor();
  expect(open.faults).toEqual([]);
});

test("the capacity names the hosts that it counts", async () => {
  const change = async (action: "enter" | "exit"): Promise<void> => {
    const input = { params: { name: hostName("edsger") }, body: { action } };
    await stage.service.client.call("maintenance.change", input, { signal: AbortSignal.timeout(60_000) });
  };
  await change("enter");
  await using open = await stage.openAsAdmin("/hosts");
  const { page, faults } = open;
  const capacity = page.getByRole("region", { name: "Available capacity" });
  await capacity.getByRole("link", { name: "3 of 4" }).waitFor();
  await page.getByRole("row", { name: /edsger (Evacuating|Maintenance mode)/ }).waitFor();
  await change("exit");
  await capacity.getByRole("link", { name: "4", exact: true }).waitFor();
  expect(faults).toEqual([]);
});

test("a flood of alarms is listed on request", async () => {
  await using open = await stage.openAsAdmin("/hosts");
  const { page } = open;
  const alarm = { kind: "network-missing", severity: "warning", title: "a gap", why: "a test", since: null };
  const items = Array.from({ length: 50 }, (_, at) => ({ ...alarm, id: `network-missing:${at}` }));
  await page.route("**/api/v1/alarms", async (route) => await route.fulfill({ json: { items } }));
  await page.goto("/");
  await expect.poll(async () => await page.getByText("A gap").count()).toBe(5);
  await page.getByRole("button", { name: "Show all 50" }).click();
  await page.getByText("A gap").nth(49).waitFor();
});
