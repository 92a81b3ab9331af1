import { expect, test } from "vitest";
import { migrate } from "../../browser/addresses.fixture.ts";
import { logIn, openPage, startBrowser } from "../../browser/browser.fixture.ts";
import { startService } from "../../browser/service.fixture.ts";
import { expectAccessibleInBothThemes } from "../../browser/views.fixture.ts";

test("the link of the demo logs in, and a story plays after a day of history", async () => {
  await using service = await startService("demo");
  await using browser = await startBrowser();
  await using open = await openPage(browser, service);
  const { page, faults } = open;
  const { items } = await service.client.call("moves.list", {}, { signal: AbortSignal.timeout(60_000) });
  expect(items.some(({ createdAt }) => Date.now() - Date.parse(createdAt) > 20 * 3_600_000)).toBe(true);
  await page.goto(`/#token=${service.adminToken}`);
  await page.getByRole("button", { name: "A missing VLAN" }).click();
  const story = page.getByRole("region", { name: "Stories" });
  await story.getByText(/does not carry VLAN 40/).waitFor();
  await page.locator('.tl-labels [data-kind="missing"][data-warning="true"]').waitFor();
  await page.locator('[data-severity="warning"]').getByRole("link", { name: "Show network checks" }).waitFor();
  await page.getByRole("button", { name: "Copy the fix" }).waitFor();
  await story.getByText(/has migrated to barbara/).waitFor();
  expect(page.url()).not.toContain(service.adminToken);
  await expectAccessibleInBothThemes(page);
  expect(faults).toEqual([]);
});

test("the map shows both parts of a full uplink without a warning, and the story ends with two charts", async () => {
  await using service = await startService("demo");
  await using browser = await startBrowser();
  await using open = await openPage(browser, service, { width: 1_280, height: 800 });
  const { page, faults } = open;
  await logIn(page, service.adminToken);
  await page.locator('[data-vm="web-01"]').waitFor();
  expect(await page.evaluate(smallestMapText)).toBeGreaterThanOrEqual(11);
  await page.getByRole("button", { name: "Load", exact: true }).click();
  await page.locator(".tl-tag").first().waitFor();
  expect(await page.evaluate(smallestMapText)).toBeGreaterThanOrEqual(11);
  await page.getByRole("button", { name: "Now", exact: true }).click();
  await page.getByRole("button", { name: "An evacuation fills an uplink" }).click();
  const full = page.locator('.tl-labels [data-kind="full"]');
  await full.first().waitFor();
  await page
    .getByRole("region", { name: "Stories" })
    .getByText(/^With Trunkline:/)
    .waitFor({ timeout: 180_000 });
  const hasWideParts = `["other", "migrations"].every((part) =>
    document.querySelector(\`.tl-map [data-part="\${part}"]\`)?.getAttribute("height") > 10)`;
  await expect.poll(async () => await page.evaluate(hasWideParts), { timeout: 180_000 }).toBe(true);
  expect(await full.count()).toBe(0);
  const charts = page.getByRole("region", { name: "The uplink of ada" }).getByRole("figure");
  await charts
    .first()
    .getByText(/The other traffic lost [3-9]\d %/)
    .waitFor({ timeout: 180_000 });
  await charts
    .last()
    .getByText(/The other traffic lost \d %/)
    .waitFor();
  const [left, right] = await Promise.all([charts.first().boundingBox(), charts.last().boundingBox()]);
  expect(right?.y).toBe(left?.y);
  await expectAccessibleInBothThemes(page);

  const [move] = (await service.client.call("moves.list", {}, { signal: AbortSignal.timeout(60_000) })).items;
  await page.goto(`/moves/${move?.request.id}`);
  await page
    .getByRole("region", { name: "Link load" })
    .getByText(/^Peak .* are migrations/)
    .first()
    .waitFor();
  await page.goto("/hosts/grace/maintenance");
  await page
    .getByRole("region", { name: "Link load" })
    .getByText(/^Predicted: Peak/)
    .first()
    .waitFor();
  await page.getByRole("button", { name: "Enter maintenance mode" }).click();
  await page
    .getByRole("region", { name: "Link load" })
    .getByText(/^Peak .* are migrations/)
    .first()
    .waitFor();
  expect(await service.command("network", "history", "--span", "month")).toMatch(/Most migrated bytes\n.*\n\S+ .* GiB/);
  expect(await service.command("vm", "history", "db-01", "--since", "2h")).toMatch(/ada > .* Migrate/);
  expect(faults).toEqual([]);
}, 600_000);

/** The height of the smallest text on the map, in pixels of the window. */
const smallestMapText = `(() => {
  const { a: zoom } = new DOMMatrix(getComputedStyle(document.querySelector(".react-flow__viewport")).transform);
  const texts = [...document.querySelectorAll(".react-flow__nodes *, .react-flow__edges text")].filter((element) =>
    [...element.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.data.trim() !== ""));
  return zoom * Math.min(...texts.map((element) => parseFloat(getComputedStyle(element).fontSize)));
})()`;

test("another controller ignores a token in a link, and has no stories", async () => {
  await using service = await startService();
  await using browser = await startBrowser();
  await using open = await openPage(browser, service);
  await open.page.goto(`/#token=${service.adminToken}`);
  await open.page.getByText("No user exists yet").waitFor();
  expect(open.page.url()).toContain("#token=");
  await expect(
    service.client.call("stories.play", { params: { name: "failure" } }, { signal: AbortSignal.timeout(60_000) }),
  ).rejects.toMatchObject({
    code: "story.unknown",
  });
});

test("pages, commands and API give the same figures for a migration and for its trombone", async () => {
  await using service = await startService("demo");
  await using browser = await startBrowser();
  await using open = await openPage(browser, service);
  const { page, faults } = open;
  const body = { vm: "app-01", target: "edsger", dryRun: true };
  const preview = await service.client.call("moves.create", { body }, { signal: AbortSignal.timeout(60_000) });
  expect(preview).toMatchObject({ network: { effect: { isBetweenSites: true, predictedBps: 1_160e6 } } });
  const added = "1.16 Gbit/s between the sites";
  const printed = await service.command("migrate", "app-01", "--to", "edsger", "--dry-run");
  expect(printed).toMatch(/^ +VLAN +VLAN 10 arrives[^]*^ +Uplink +\d+ %[^]*^ +Gateway /m);
  expect(printed).toContain(added);
  await logIn(page, service.adminToken, "/migrate?vm=app-01&target=edsger");
  for (const place of [".tl-tiles", ".tl-labels", "table"])
    await page.locator(place).getByText(added).first().waitFor();

  const batch = await service.command("migrate", "app-01", "db-01", "--to", "edsger", "--dry-run");
  await page.goto("/migrate?vm=app-01&vm=db-01&target=edsger");
  const together = "1.73 Gbit/s between the sites";
  expect(batch).toMatch(/^ +VLAN +VLAN 30 and VLAN 10 arrive[^]*^ +Uplink +up to \d+ %[^]*^ +Gateway /m);
  expect(batch).toContain(together);
  for (const place of [".tl-tiles", ".tl-labels"]) await page.locator(place).getByText(together).waitFor();
  // Later elements cover earlier ones.
  expect(await page.locator(".tl-map .tl-bands > polygon:last-child").count()).toBe(1);

  // The link is full until the rate limiter has reacted.
  expect(await service.command("host", "maintenance", "enter", "ada", "--dry-run")).toMatch(/Uplink +up to 100 %/);

  for (const vm of ["app-01", "db-01"]) await migrate(service, vm, "edsger");
  // Port counters that include the migrations add a warning for some seconds, between the readings compared below.
  const endedAt = new Date().toISOString();
  const hasNewCounters = async (): Promise<boolean> => {
    const { fabric } = await service.client.call("fabric.show", {}, { signal: AbortSignal.timeout(60_000) });
    return fabric.links.every(({ measured }) => (measured?.since ?? endedAt) >= endedAt);
  };
  await expect.poll(hasNewCounters, { interval: 1_000 }).toBe(true);
  await page.goto("/");
  const why = "560 Mbit/s goes from rack-b to rack-a";
  await page.locator(".tl-labels").getByText("Trombone: 560 Mbit/s").waitFor();
  await page.getByRole("region", { name: "Problems" }).getByText(why).waitFor();
  const status = (await service.command("status")).replaceAll(/\s+/g, " ");
  expect(status).toContain(why);
  const warning = "a trombone between app-01 and db-01";
  await page.locator('[data-subject="network"]').getByText("Warning", { exact: true }).waitFor();
  expect(status.split(warning)).toEqual([expect.any(String), expect.stringContaining("Network: Warning, see above")]);
  expect(await service.command("network", "check")).toContain(`Network: Warning: ${warning}`);
  const verdicts = async () =>
    (await service.client.call("alarms.list", {}, { signal: AbortSignal.timeout(60_000) })).verdicts;
  await expect.poll(verdicts).toContainEqual(expect.objectContaining({ subject: "network", state: "good", warning }));
  expect(status).toContain((await page.locator(".tl-status > *").allTextContents()).slice(0, 3).join("; "));
  expect(faults).toEqual([]);
});
