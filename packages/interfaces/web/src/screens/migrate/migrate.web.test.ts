/** Tests migrations with keyboard and mouse, from the choice of a target to the verification. */
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { expectAccessible, logIn, openPage } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

const timeoutMs = 60_000;

async function hostOf(vm: string): Promise<string | undefined> {
  const { items } = await stage.service.client.call(
    "vms.list",
    { query: { name: vm } },
    { signal: AbortSignal.timeout(5_000) },
  );
  return items.find(({ name, power }) => name === vm && power === "running")?.host;
}

const ready = async (page: Page): Promise<void> =>
  await page
    .getByRole("button", { name: /^Migrate to / })
    .and(page.locator(":focus"))
    .waitFor({ timeout: timeoutMs });

test("with the keyboard: Enter migrates the VM to the recommended host, and the page shows the verification", async () => {
  const before = await hostOf("web-01");
  await using open = await stage.openAsAdmin("/migrate?vm=web-01");
  const { page, faults } = open;
  await ready(page);
  await page.getByText(/^About .*, paused for/).waitFor();
  await page.getByText("Converges", { exact: true }).waitFor({ state: "attached" });
  await expectAccessible(page);
  await page.keyboard.press("Enter");
  await page.waitForURL(/\/moves\/[0-9a-f-]{36}$/);
  await page.getByRole("main").getByText("Completed", { exact: true }).waitFor({ timeout: timeoutMs });
  await page.getByRole("region", { name: "Predicted and measured" }).waitFor();
  await page.getByText("Memory left to copy").waitFor();
  await expectAccessible(page);
  await page.getByRole("button", { name: "View as table" }).first().click();
  await page.getByRole("columnheader", { name: "Remaining" }).waitFor();
  const after = await hostOf("web-01");
  expect(after).not.toBe(before);
  expect(await page.getByRole("heading", { level: 1 }).textContent()).toBe(`web-01: ${before} → ${after}`);
  expect(faults).toEqual([]);
});

test("an incompatible host shows the reason and requires an override; a compatible host can be selected", async () => {
  await using open = await openPage(stage.browser, stage.service);
  const { page } = open;
  await logIn(page, stage.service.adminToken);
  const full = await stage.service.client.call(
    "moves.create",
    { body: { vm: "db-03", target: "grace", dryRun: true } },
    { signal: AbortSignal.timeout(timeoutMs) },
  );
  const why = "checks" in full ? full.checks.find(({ severity }) => severity === "block")?.message : undefined;
  expect(why).toContain("grace would be");
  await page.goto("/migrate?vm=db-03");
  const row = page.getByRole("row").filter({ has: page.getByRole("radio", { name: "grace" }) });
  await row.getByText(/Not enough memory: .* short$/).waitFor({ timeout: timeoutMs });
  // The current host is not a possible target.
  expect(await page.getByRole("radio").count()).toBe(4);
  expect(await page.getByRole("radio", { name: "ada" }).count()).toBe(0);
  await row.getByRole("radio").click();
  await page.locator("summary", { hasText: "grace would be" }).waitFor({ timeout: timeoutMs });
  await page.getByRole("group", { name: "Ignore failed checks" }).waitFor({ timeout: timeoutMs });
  expect(await page.getByRole("button", { name: "Migrate to grace" }).getAttribute("aria-disabled")).toBe("true");
  await Promise.all([
    page.waitForRequest((request) => request.postData()?.includes('"target":"grace"') === true),
    page.getByRole("button", { name: "Check again" }).click({ timeout: timeoutMs }),
  ]);
  // The selection is stored in the address, so it appears a moment after the click.
  await page.getByRole("radio", { name: "barbara" }).click();
  await page.waitForURL(/target=barbara/);
  await page.getByRole("radio", { name: "barbara", checked: true }).waitFor();
  await page.getByText("trunkline migrate db-03 --to barbara").waitFor();
  await page.getByText("Advanced options").click();
  await page.getByLabel("Bandwidth limit").selectOption("500");
  await page.getByText("trunkline migrate db-03 --to barbara --rate 500M").waitFor();
  await page.keyboard.press("Escape");
  await page.waitForURL((url) => url.pathname !== "/migrate");
  expect(await hostOf("db-03")).toBe("ada");
});

test("a running migration gets a lower bandwidth limit and is cancelled; the VM stays on its host", async () => {
  const before = await hostOf("db-03");
  await using open = await stage.openAsAdmin("/migrate?vm=db-03&rate=1000");
  const { page } = open;
  await ready(page);
  await page.keyboard.press("Enter");
  await page.getByText("Copying", { exact: true }).first().waitFor({ timeout: timeoutMs });
  await page.getByLabel("Bandwidth limit").selectOption({ label: "500 Mbit/s" });
  await expect.poll(async () => await page.getByLabel("Bandwidth limit").inputValue()).toBe("500000000");
  await expectAccessible(page);
  await page.getByRole("button", { name: "Cancel migration" }).click();
  await page.getByText("Cancelled", { exact: true }).waitFor({ timeout: timeoutMs });
  expect(await hostOf("db-03")).toBe(before);
});

test("several VMs share a plan; an unknown VM is reported; without a VM there is a list", async () => {
  await using open = await stage.openAsAdmin("/migrate?vm=web-02&vm=mail");
  const { page } = open;
  await page.getByRole("cell", { name: "mail", exact: true }).waitFor({ timeout: timeoutMs });
  const busiest = page.getByRole("table", { name: "Link load" }).getByRole("row").nth(1);
  const loadOf = async (when: string): Promise<number> =>
    Number(await busiest.getByRole("meter", { name: when }).getAttribute("aria-valuenow"));
  expect(await loadOf("during")).toBeGreaterThan(await loadOf("before"));
  await expectAccessible(page);
  await page.goto("/migrate?vm=nobody");
  await page.getByText("VM not found").waitFor({ timeout: timeoutMs });
  await page.goto("/migrate?name=vp");
  await page.getByRole("link", { name: "vpn" }).click();
  await page.getByRole("heading", { name: "Migrate vpn" }).waitFor();
  expect(page.url()).toBe(`${stage.service.url}/migrate?vm=vpn`);
});

test("before the hosts answer, the page has the VM's name and offers only other hosts; “Automatic” stays near the gateway", async () => {
  await using open = await stage.openAsAdmin("/vms/web-08");
  const { page } = open;
  const source = await hostOf("web-08");
  let answer = (): void => undefined;
  const answered = new Promise<void>((resolve) => (answer = resolve));
  await page.route(/\/api\/v1\/moves$/, async (route) => {
    await answered;
    await route.continue();
  });
  await page.getByRole("button", { name: "Migrate", exact: true }).click();
  await page.getByRole("heading", { name: "Migrate web-08" }).waitFor();
  await page.getByRole("radio", { name: "edsger" }).waitFor();
  expect(await page.getByRole("radio", { name: source ?? "", exact: true }).count()).toBe(0);
  answer();
  const automatic = page.getByText(/shortest network paths of \d hosts: /);
  expect(await automatic.textContent()).not.toContain("between the sites");
});

test("the page is short, and its checks open on request; only commands can be copied", async () => {
  await using open = await stage.openAsAdmin("/migrate?vm=web-02&target=barbara", { width: 1_440, height: 900 });
  const { page } = open;
  await ready(page);
  await page.locator(".tl-labels").first().waitFor();
  const wordsIn = async (selector: string): Promise<number> =>
    (await page.locator(selector).innerText()).split(/\s+/).filter((word) => /\w/.test(word)).length;
  expect((await wordsIn("main")) - (await wordsIn(".tl-map"))).toBeLessThanOrEqual(150);
  expect(await page.locator("main").evaluate((main) => main.scrollHeight - main.clientHeight)).toBe(0);
  await page.getByText(/^All \d+ checks$/).click();
  await expectAccessible(page);
  for (const code of await page.locator(".tl-checks code").allTextContents()) expect(code).toMatch(/^[a-z/-]+ /);
  expect(
    await page
      .locator(".tl-checks code")
      .getByText(/^move /)
      .count(),
  ).toBe(0);
});

test("from the click on “Migrate”, the form keeps its figures", async () => {
  await using open = await stage.openAsAdmin("/migrate?vm=mail");
  const { page } = open;
  await ready(page);
  const prediction = page.locator(".tl-migrate__form details", { hasText: "Convergence" });
  const figures = await prediction.textContent();
  let answer = (): void => undefined;
  const answered = new Promise<void>((resolve) => (answer = resolve));
  const previews: string[] = [];
  await page.route(/\/api\/v1\/moves$/, async (route) => {
    const { dryRun } = route.request().postDataJSON() as { readonly dryRun?: boolean };
    if (dryRun === true) previews.push(route.request().url());
    else await answered;
    await route.continue();
  });
  await page.keyboard.press("Enter");
  await page.locator('[data-frozen="true"]').waitFor();
  expect(await prediction.textContent()).toBe(figures);
  answer();
  await page.waitForURL(/\/moves\/[0-9a-f-]{36}$/);
  expect(previews).toEqual([]);
});

test("a VM that is off migrates from its page, alone or with running VMs, and stays off", async () => {
  const source = await hostOf("web-05");
  await using open = await stage.openAsAdmin("/vms/web-05?ask=power-off");
  const { page, faults } = open;
  await page.getByRole("dialog").getByRole("button", { name: "Power off" }).click();
  await page.getByRole("button", { name: "Start", exact: true }).waitFor();
  await page.getByRole("button", { name: "Migrate", exact: true }).click();
  await page.getByText(/^trunkline migrate web-05 --to [a-z]+ --allow-offline$/).waitFor();
  await page.getByRole("heading", { name: "The VM stays powered off" }).waitFor();
  await expectAccessible(page);
  await page.getByRole("button", { name: /^Migrate to / }).click();
  const result = page.getByText(/^web-05 is on \w+ and stays powered off\.$/);
  expect(await result.textContent()).not.toContain(source);
  expect(await hostOf("web-05")).toBeUndefined();
  await page.goto("/migrate?vm=web-05&vm=web-06");
  await page
    .getByRole("table", { name: "Planned migrations" })
    .getByRole("row", { name: /^web-05 / })
    .waitFor();
  expect(faults).toEqual([]);
});

test("a missing VLAN can be fixed on the page, which starts no migration", async () => {
  const before = await hostOf("build-01");
  await using open = await stage.openAsAdmin("/migrate?vm=build-01&target=barbara");
  const { page, faults } = open;
  const fix = page.getByRole("button", { name: "Fix the network" });
  await fix.click({ timeout: timeoutMs });
  await expectAccessible(page);
  await page.keyboard.press("Escape");
  await fix.click();
  await page
    .getByRole("dialog")
    .getByRole("button", { name: /^Apply/ })
    .click();
  await page.getByRole("button", { name: "Migrate to barbara", disabled: false }).waitFor({ timeout: timeoutMs });
  expect([await hostOf("build-01"), faults]).toEqual([before, []]);
});

test("selects the network that packets have proven, and offers the pools of the target", async () => {
  await using open = await stage.openAsAdmin("/hosts");
  const { page } = open;
  // All simulated hosts have the same bridge.
  await page.route(/\/api\/v1\/moves$/, async (route) => {
    const response = await route.fetch();
    const networkChoices = [{ from: "br0", to: "br0", offered: ["br-dmz", "br-lan"], match: "br-lan" }];
    await route.fulfill({
      response,
      json: { ...((await response.json()) as object), outcome: "refused", networkChoices },
    });
  });
  await page.goto("/migrate?vm=web-02");
  const network = page.getByLabel("Network for br0");
  expect(await network.locator(":checked").textContent({ timeout: timeoutMs })).toBe("br-lan (proven by packets)");
  await page.getByText("--network br0=br-lan").waitFor();
  await page.getByLabel("Storage pool", { exact: true }).selectOption("san");
  await Promise.all([
    page.waitForRequest((request) => request.postData()?.includes('"to":"br-dmz"}],"storage":[{"to":"san"}]') === true),
    network.selectOption("br-dmz"),
  ]);
  await page.getByText("--network br0=br-dmz --storage san").waitFor();
  await expectAccessible(page);
  await page.unrouteAll({ behavior: "wait" });
});
