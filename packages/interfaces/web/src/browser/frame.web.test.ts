/** Tests the frame around the screens, and the accessibility of every screen. */
import { expect, test } from "vitest";
import { everyScreen } from "./addresses.fixture.ts";
import { expectAccessible, logIn, openPage, settled, visit } from "./browser.fixture.ts";
import { startService } from "./service.fixture.ts";
import { setStage } from "./stage.fixture.ts";
import { expectAccessibleInBothThemes } from "./views.fixture.ts";

const stage = setStage();

test("every screen is accessible in both themes, fits into a phone, and has no errors", async () => {
  await using open = await stage.openAsAdmin("/");
  const { page, faults } = open;
  const tooWide: string[] = [];
  for (const { address } of await everyScreen(stage.service)) {
    await visit(page, address);
    await settled(page);
    await expectAccessibleInBothThemes(page);
    for (const width of [390, 1_280]) {
      await page.setViewportSize({ width, height: 800 });
      if (await page.evaluate<boolean>(isTooWide)) tooWide.push(`${address} at ${width} px`);
    }
  }
  expect(tooWide).toEqual([]);
  await visit(page, "/hosts");
  await page.setViewportSize({ width: 390, height: 800 });
  const cell = page.locator('td[data-title="CPU"]').first();
  const [bar, label] = [await cell.locator(".tl-load").boundingBox(), await cell.boundingBox()];
  expect((bar?.x ?? 0) - (label?.x ?? 0), "width of the label of a value").toBeGreaterThan(50);
  expect(faults).toEqual([]);
});

const isTooWide =
  "[...document.querySelectorAll('main, .tl-screen, .tl-panel')].some((each) => each.scrollWidth > each.clientWidth + 1)";

test("a wrong token is rejected with a message and does not appear in the address; the right one opens the page", async () => {
  await using open = await openPage(stage.browser, stage.service);
  const { page, faults } = open;
  await page.goto("/hosts");
  await page.getByLabel("Token").fill("trunkline_wrong");
  await page.keyboard.press("Enter");
  await page.getByText("Invalid or expired token").waitFor();
  await expectAccessibleInBothThemes(page);
  await page.getByLabel("Token").fill(stage.service.adminToken);
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Create the administrator" }).waitFor();
  await expectAccessibleInBothThemes(page);
  await page.getByRole("button", { name: "Skip for now" }).click();
  await page.getByRole("heading", { name: "Hosts" }).waitFor();
  expect(page.url()).toBe(`${stage.service.url}/hosts`);
  expect(faults).toEqual([]);
});

test("keyboard: open a screen, pause automation with a reason, and resume it", async () => {
  await using open = await openPage(stage.browser, stage.service);
  const { page } = open;
  await logIn(page, stage.service.adminToken);
  await page.keyboard.press("g");
  await page.keyboard.press("h");
  await page.getByRole("heading", { name: "Hosts" }).waitFor();
  // A page that is still loading moves the focus to its heading.
  await page.locator("h1:focus", { hasText: "Hosts" }).waitFor();
  await settled(page);
  await page.keyboard.press("Tab");
  await page.getByRole("button", { name: "Pause automation" }).focus();
  await page.keyboard.press("Enter");
  await page.getByLabel("Reason (visible to all users)").fill("new switch in rack b");
  await page.keyboard.press("Enter");
  const resume = page.getByRole("button", { name: "Automation paused. Resume" });
  await resume.waitFor();
  const automation = await stage.service.client.call("automation.show", {}, { signal: AbortSignal.timeout(5_000) });
  expect(automation).toMatchObject({ paused: true, reason: "new switch in rack b", by: "first-admin" });
  await resume.focus();
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Pause automation" }).waitFor();
});

test("the search finds VMs, addresses, actions and screens with the keyboard", async () => {
  await using open = await stage.openAsAdmin("/events");
  const { page, faults } = open;
  const field = page.getByRole("combobox", { name: "Search or run a command" });
  const ask = async (words: string, option: RegExp): Promise<void> => {
    await page.keyboard.press("Control+k");
    await field.fill(words);
    await page.getByRole("option", { name: option, selected: true }).waitFor();
  };
  const title = async (name: string): Promise<void> =>
    await page.getByRole("heading", { name, level: 1, exact: true }).waitFor();
  // Enter before the search results arrive opens the first result.
  await page.keyboard.press("/");
  await field.fill("db-01");
  await page.keyboard.press("Enter");
  await title("db-01");
  await ask("10.10.0.3", /^web-03\s*VM on /);
  await expectAccessible(page);
  await page.keyboard.press("Escape");
  await ask("vMotion vpn", /^Migrate vpn/);
  await page.keyboard.press("Enter");
  await title("Migrate vpn");
  await ask("barb", /^barbara/);
  await page.keyboard.press("ArrowDown");
  await page.getByRole("option", { name: "barbara maintenance", selected: true }).waitFor();
  await page.keyboard.press("Escape");
  await ask("drs", /^Go to Balancing/);
  await page.keyboard.press("Escape");
  await ask("pause", /^Pause automation/);
  await page.keyboard.press("Enter");
  await page.getByLabel("Reason (visible to all users)").waitFor();
  expect(faults).toEqual([]);
});

test("a service without hosts shows the first steps", async () => {
  await using fresh = await startService("without hosts");
  await using open = await openPage(stage.browser, fresh);
  const { page, faults } = open;
  await logIn(page, fresh.adminToken);
  await page.getByText("A migration needs two hosts").waitFor();
  await page.getByText("LIVE").waitFor();
  await expectAccessible(page);
  await page.getByRole("link", { name: "Add host" }).click();
  await page.getByRole("dialog", { name: "Add host" }).waitFor();
  expect(faults).toEqual([]);
});
