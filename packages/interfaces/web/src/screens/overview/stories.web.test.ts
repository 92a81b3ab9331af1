import { expect, test } from "vitest";
import { openPage, startBrowser } from "../../browser/browser.fixture.ts";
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
  const story = page.getByRole("list", { name: "A missing VLAN" });
  await story.getByText(/does not carry VLAN 40/).waitFor();
  await story.getByText(/has migrated to barbara/).waitFor();
  expect(page.url()).not.toContain(service.adminToken);
  await expectAccessibleInBothThemes(page);
  expect(faults).toEqual([]);
});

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
