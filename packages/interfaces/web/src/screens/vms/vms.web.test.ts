/** Tests the list of VMs: selection, filters, columns and actions on one or several VMs. */
import type { Locator, Page } from "playwright-core";
import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

const rowOf = (page: Page, name: string): Locator =>
  page
    .getByRole("table", { name: "Virtual machines" })
    .getByRole("row")
    .filter({ has: page.getByRole("link", { name, exact: true }) });

test("the box in the head selects the page, one more click selects all VMs, and their plan survives a reload", async () => {
  await using open = await stage.openAsAdmin("/events");
  const { page, faults } = open;
  // The simulated cluster has 24 VMs, so the pages are made shorter.
  await page.route(/\/api\/v1\/vms\?/, async (route) => {
    const url = new URL(route.request().url());
    url.searchParams.set("limit", "10");
    await route.continue({ url: url.href });
  });
  await page.goto("/vms");
  await page.getByLabel("Select all on this page").check();
  await page.getByText("10 VMs selected").waitFor();
  await page.getByRole("button", { name: "Select all 24" }).click();
  await page.getByText("24 VMs selected").waitFor();
  await expectAccessible(page);
  await page.getByRole("button", { name: "Migrate 24 VMs" }).click();
  await page.getByRole("heading", { name: "Migrate 24 VMs" }).waitFor();
  await page.reload();
  await page.getByRole("heading", { name: "Migrate 24 VMs" }).waitFor();
  const command = page.locator(".tl-page-end code");
  await command.getByText(/^trunkline migrate .*web-01/).waitFor();
  expect(await command.textContent()).not.toMatch(/[0-9a-f]{8}-[0-9a-f]{4}/);
  expect((await command.boundingBox())?.height).toBeLessThan(30);
  expect(faults).toEqual([]);
});

test("selected VMs that a filter hides are counted, and can be deselected", async () => {
  await using open = await stage.openAsAdmin("/vms");
  const { page } = open;
  const firstRow = await rowOf(page, "app-01").boundingBox();
  await page.getByLabel("Select app-01").check();
  expect(await rowOf(page, "app-01").boundingBox()).toEqual(firstRow);
  await page.getByLabel("Select app-01").uncheck();
  for (const name of ["web-01", "web-02"]) await page.getByLabel(`Select ${name}`, { exact: true }).check();
  await page.getByLabel("Filter by name").fill("web-01");
  await page.getByText("2 VMs selected, 1 hidden by the filter").waitFor();
  await page.getByRole("button", { name: "Clear selection" }).click();
  await page.getByText(/VMs? selected/).waitFor({ state: "detached" });
  expect(await page.getByLabel("Select web-01", { exact: true }).isChecked()).toBe(false);
});

test("hundreds of VMs are planned without asking the hosts; the command names a few and copies all", async () => {
  await using open = await stage.openAsAdmin("/vms");
  const { page, faults } = open;
  const missing = Array.from({ length: 176 }, (_, at) => ({
    id: `00000000-0000-4000-8000-${String(at).padStart(12, "0")}`,
    name: `gone-${at}`,
    host: "ada",
    power: "running",
    persistent: true,
  }));
  await page.route(/\/api\/v1\/vm-names/, async (route) => {
    const answer = await route.fetch();
    const { items } = (await answer.json()) as { readonly items: readonly object[] };
    await route.fulfill({ response: answer, json: { items: [...items, ...missing] } });
  });
  await page.getByLabel("Select mail").check();
  await page.getByRole("button", { name: "Select all 24" }).click();
  await page.getByRole("button", { name: "Migrate 200 VMs" }).click();
  await page
    .getByRole("table", { name: "Migrations by host" })
    .getByRole("cell", { name: "ada", exact: true })
    .waitFor();
  await page.getByText("176 VMs: Not found on any host").waitFor();
  await page.getByText(/^trunkline bulk run migrate .* … \(180 more VMs\)$/).waitFor();
  await page
    .getByRole("region", { name: "Plan" })
    .getByText(/^about \d/)
    .waitFor();
  await page.getByRole("button", { name: "Copy as curl" }).waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});

test("a new list shows the rows that fit into the window first, and then all", async () => {
  await using open = await stage.openAsAdmin("/vms?name=vpn", { height: 300 });
  const { page } = open;
  const rows = page.locator("tbody tr");
  await page.evaluate(`globalThis.counts = [];
    new MutationObserver(([{ target }]) => counts.push(target.rows.length))
      .observe(document.querySelector("tbody"), { childList: true });`);
  await page.getByLabel("Filter by name").fill("");
  await rows.nth(23).waitFor();
  // Ten rows fit into the window, and five below the filters. The page measures the filters after its first list.
  // React may apply that result before, between or after the two steps of this list.
  expect(await page.evaluate("counts")).toBeOneOf([
    [5, 24],
    [10, 5, 24],
    [10, 24],
  ]);
});

test("a VM is found by its IP address, MAC address and UUID, and the list shows its address and uptime", async () => {
  await using open = await stage.openAsAdmin("/vms");
  const { page, faults } = open;
  const filter = page.getByLabel("Filter by name");
  await rowOf(page, "web-02").getByRole("cell", { name: "10.10.0.2", exact: true }).waitFor();
  await rowOf(page, "web-02")
    .getByRole("cell", { name: /^\d+ days$/ })
    .waitFor();
  await filter.fill("10.10.0.2");
  await rowOf(page, "db-01").waitFor({ state: "detached" });
  await rowOf(page, "web-02").waitFor();
  const { items } = await stage.service.client.call(
    "vms.list",
    { query: { name: "mail" } },
    { signal: AbortSignal.timeout(30_000) },
  );
  for (const text of [items[0]?.macs[0] ?? "", items[0]?.id ?? ""]) {
    await filter.fill(text);
    await rowOf(page, "web-02").waitFor({ state: "detached" });
    await rowOf(page, "mail").waitFor();
  }
  await page.getByText("Columns", { exact: true }).click();
  await page.getByLabel("MAC address", { exact: true }).check();
  await page.reload();
  await page.getByRole("columnheader", { name: "MAC address" }).waitFor();
  expect(faults).toEqual([]);
});

test("the menu of a row powers a VM off and on; the menu of a selection powers several", async () => {
  await using open = await stage.openAsAdmin("/vms?name=cache");
  const { page, faults } = open;
  await page.getByRole("button", { name: "Actions for cache-01" }).click();
  await page.getByRole("menuitem", { name: "Power off", exact: true }).click();
  const dialog = page.getByRole("dialog", { name: "Power off cache-01?" });
  await expectAccessible(page);
  await dialog.getByRole("button", { name: "Power off" }).click();
  await rowOf(page, "cache-01").getByText("Powered off").waitFor();
  await page.getByRole("link", { name: "cache-01" }).click({ button: "right" });
  await page.getByRole("menuitem", { name: "Start", exact: true }).click();
  await page.getByRole("button", { name: /^Start on / }).click();
  await rowOf(page, "cache-01").getByText("Running").waitFor();
  for (const name of ["cache-01", "cache-02"]) await page.getByLabel(`Select ${name}`).check();
  await page.getByRole("button", { name: "Power", exact: false }).first().click();
  await page.getByRole("menuitem", { name: "Reboot" }).click();
  await page.getByRole("dialog").getByText("Selected: cache-01, cache-02").waitFor();
  await page.getByRole("dialog").getByRole("button", { name: "Reboot 2 VMs" }).click();
  const progress = page.getByRole("region", { name: "Actions on several VMs" });
  await progress.getByText("Reboot 2 VMs: completed, 2 done").first().waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});
