/** Tests what all pages share: search, titles, breadcrumbs, focus, and how they behave if the server is slow or stops. */
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { expectAccessible, logIn, openPage } from "../browser/browser.fixture.ts";
import { startService } from "../browser/service.fixture.ts";
import { setStage } from "../browser/stage.fixture.ts";

const stage = setStage();

const heading = async (page: Page, name: string): Promise<void> =>
  await page.getByRole("heading", { name, level: 1, exact: true }).waitFor();

/** Types into the search and returns the results that belong to the text. */
async function resultsOf(page: Page, typed: string): Promise<readonly string[]> {
  const field = page.getByRole("combobox", { name: "Search or run a command" });
  if (!(await field.isVisible())) await page.keyboard.press("Control+k");
  await field.fill(typed);
  await page.locator('[role="listbox"][aria-busy="false"]').waitFor({ state: "attached" });
  return await page.getByRole("option").allTextContents();
}

test("a page whose data takes longer than a minute says so, offers a retry, and then works", async () => {
  await using open = await stage.openAsAdmin("/hosts");
  const { page, faults } = open;
  await page.clock.install();
  // Only requests after a click are answered. Otherwise the page's own retry could succeed first and remove the button.
  const clicked = page.locator("body[data-clicked]");
  await page.route(/\/api\/v1\/rules$/, async (route) => {
    if ((await clicked.count()) === 0) await new Promise(() => undefined);
    else await route.continue();
  });
  await page.goto("/rules");
  await heading(page, "Rules");
  await page.clock.fastForward(15_000);
  await page.getByText("Still loading. The server is taking longer than usual.").waitFor();
  await page.clock.fastForward(46_000);
  await page.getByRole("heading", { name: "Could not load the rules" }).waitFor();
  await page.getByText("The server did not answer within 60 s").waitFor();
  // The message stays while the page tries again by itself.
  await page.clock.fastForward(20_000);
  await page.getByRole("heading", { name: "Could not load the rules" }).waitFor();
  await page.evaluate(() =>
    document.addEventListener("click", () => document.body.toggleAttribute("data-clicked", true), true),
  );
  await page.getByRole("button", { name: "Retry" }).click();
  await page.getByRole("table", { name: "Rules" }).or(page.getByText("No rules")).waitFor();
  expect(faults).toEqual([]);
});

test("an action that the server answers after 70 s is not reported as failed, and the page shows its effect", async () => {
  await using open = await stage.openAsAdmin("/vms/vpn?ask=suspend");
  const { page, faults } = open;
  await page.clock.install();
  const sent = page.waitForRequest(/\/power$/);
  await page.route(/\/power$/, async () => await new Promise(() => undefined));
  await page.getByRole("dialog").getByRole("button", { name: "Suspend" }).click();
  const request = await sent;
  await page.clock.fastForward(70_000);
  await page.getByText("No answer to the request to suspend vpn").waitFor();
  await page.context().request.fetch(request);
  await page.getByRole("button", { name: "Resume" }).waitFor();
  expect(faults).toEqual([]);
});

test("a page whose script does not arrive says so, and appears when the script is there", async () => {
  await using open = await stage.openAsAdmin("/hosts");
  const { page, faults } = open;
  await page.clock.install();
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route(/\/assets\//, async (route) => {
    await released;
    await route.continue();
  });
  await page.getByRole("navigation", { name: "Screens" }).getByRole("link", { name: "Storage" }).click();
  await page.locator('[data-state="loading"]').waitFor();
  await page.clock.fastForward(70_000);
  await heading(page, "Could not load this page");
  release();
  await heading(page, "Storage");
  expect(faults).toEqual([]);
});

test("if the server does not even answer who is logged in, the page says so", async () => {
  await using open = await stage.openAsAdmin("/hosts");
  const { page, faults } = open;
  await page.clock.install();
  await page.route(/\/api\/v1\/me$/, async () => await new Promise(() => undefined));
  await page.goto("/hosts");
  await page.locator('[data-state="loading"]').waitFor({ state: "attached" });
  await page.clock.fastForward(61_000);
  await heading(page, "The Trunkline server is not responding");
  await expectAccessible(page);
  await page.unroute(/\/api\/v1\/me$/);
  await page.getByRole("button", { name: "Retry" }).click();
  await heading(page, "Hosts");
  expect(faults).toEqual([]);
});

test("the search shows only results for the current text", async () => {
  await using open = await stage.openAsAdmin("/hosts");
  const { page } = open;
  await resultsOf(page, "ada");
  for (const typed of ["ada/", "ada", ""]) await resultsOf(page, typed);
  const results = await resultsOf(page, "web-02");
  expect(results.length).toBeGreaterThan(0);
  expect(results.filter((text) => !text.includes("web-02"))).toEqual([]);
});

test("the search finds actions on a VM by their verbs, and settings by common words", async () => {
  await using open = await stage.openAsAdmin("/hosts");
  const { page } = open;
  const first = async (typed: string): Promise<string | undefined> => (await resultsOf(page, typed))[0];
  expect(await first("dark")).toContain("Switch to dark theme");
  expect(await first("permissions")).toContain("Go to Settings");
  expect(await first("uplink")).toContain("Go to Network");
  expect(await first("snapshot")).toContain("Go to Virtual machines");
  expect(await first("failover")).toContain("Go to Failover");
  expect(await first("resource pool")).toMatch(/Go to Automation|Add resource pool/);
  expect(await first("start vm")).toContain("Start VM");
  expect(await first("reboot web-02")).toContain("Reboot web-02");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog", { name: "Reboot web-02?" }).getByRole("button", { name: "Cancel" }).click();
  expect(new URL(page.url()).search).toBe("");
});

test("a page that was opened from the search has the focus, a title of its own, and links to the pages above it", async () => {
  await using open = await stage.openAsAdmin("/hosts");
  const { page } = open;
  await page.getByRole("navigation", { name: "Screens" }).getByRole("link", { name: "Hosts" }).focus();
  await resultsOf(page, "web-02");
  await page.keyboard.press("Enter");
  await heading(page, "web-02");
  await expect.poll(async () => await page.locator(":focus").textContent()).toBe("web-02");
  expect(await page.title()).toBe("web-02 · Trunkline");
  await page.getByRole("button", { name: "Console" }).click();
  const trail = page.getByRole("navigation", { name: "Breadcrumb" });
  await trail.getByRole("link", { name: "web-02" }).waitFor();
  expect(await trail.getByRole("listitem").allTextContents()).toEqual(["Virtual machines", "web-02", "Console"]);
  await trail.getByRole("link", { name: "web-02" }).click();
  await heading(page, "web-02");
  await trail.getByRole("link", { name: "Virtual machines" }).click();
  await heading(page, "Virtual machines");
});

test("unknown addresses and objects lead back to existing pages", async () => {
  await using open = await stage.openAsAdmin("/nothing");
  const { page, faults } = open;
  await heading(page, "Page not found");
  await expectAccessible(page);
  await page.getByRole("link", { name: "Overview" }).last().click();
  await heading(page, "Overview");
  for (const [address, list] of [
    ["/hosts/nobody", "Hosts"],
    ["/vms/nobody", "Virtual machines"],
    ["/moves/nobody", "Migrations"],
  ] as const) {
    await page.goto(address);
    await page.locator('[data-state="not-found"]').getByRole("link", { name: list }).first().click();
    await heading(page, list);
  }
  expect(faults).toEqual([]);
});

test("if the server stops, one message says so and actions are off until it is back", async () => {
  await using service = await startService();
  await using open = await openPage(stage.browser, service);
  const { page } = open;
  await logIn(page, service.adminToken, "/hosts/ada");
  const maintenance = page.getByRole("button", { name: "Maintenance" });
  await maintenance.waitFor();
  await page.getByText("Connected", { exact: true }).waitFor();
  service.kill();
  await page.getByText("Connection lost").waitFor();
  await page.waitForTimeout(6_000);
  expect(await page.locator('[data-state="degraded"]').count()).toBe(0);
  expect(await page.getByRole("alert").count()).toBe(0);
  expect(await maintenance.getAttribute("aria-disabled")).toBe("true");
  // The last known data stays visible.
  await page.getByRole("region", { name: "Details" }).getByText("libvirt").first().waitFor();
  expect(await page.locator(".tl-frame").getAttribute("data-connection")).toBe("lost");
});

test("the navigation has seven entries, and the settings are in the menu of the user", async () => {
  await using open = await stage.openAsAdmin("/power");
  const { page } = open;
  const entries = page.getByRole("navigation", { name: "Screens" });
  expect(await entries.getByRole("link").count()).toBe(7);
  expect(await entries.locator("[aria-current]").textContent()).toBe("Automation");
  await page.getByRole("button", { name: "first-admin" }).click();
  await page.getByRole("menuitem", { name: "Settings" }).click();
  await heading(page, "Settings");
});
