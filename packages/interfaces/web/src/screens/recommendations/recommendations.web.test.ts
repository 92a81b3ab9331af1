/** On the simulated cluster, threshold 5 always recommends migrations. */
import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

test("higher thresholds recommend more; dismissed migrations are left out, and accepted ones appear in the history", async () => {
  await using open = await stage.openAsAdmin("/recommendations?threshold=1");
  const { page, faults } = open;
  await page.getByText("No recommendations at threshold 1").waitFor();
  const busiest = page.getByRole("table", { name: "Hosts before and after" }).getByRole("cell").first();
  expect(await busiest.textContent()).toBe("grace");
  await page.getByRole("slider", { name: "Threshold" }).focus();
  for (let step = 0; step < 4; step += 1) await page.keyboard.press("ArrowRight");
  await page.waitForURL(/threshold=5/);
  await page.getByText("Balancing still uses threshold 3").waitFor();
  await page.getByRole("button", { name: "Save threshold 5" }).click();
  await page.getByText(/^5 \(saved\): /).waitFor();
  const dismiss = page.getByRole("button", { name: /^Dismiss migration of / });
  await dismiss.first().waitFor();
  await expectAccessible(page);
  const count = await dismiss.count();
  await dismiss.first().click();
  await page.getByRole("button", { name: `Accept ${count - 1} of ${count}` }).waitFor();
  await page.getByRole("button", { name: /^Restore migration of / }).click();
  await page.getByRole("button", { name: "Accept all" }).click();
  await page.waitForURL(/\/moves$/);
  const history = page.getByRole("region", { name: "History" });
  await history.getByText("Completed", { exact: true }).first().waitFor();
  await history.getByText("balance", { exact: false }).or(history.getByText("first-admin")).first().waitFor();
  await expectAccessible(page);
  const { items } = await stage.service.client.call(
    "moves.list",
    { query: {} },
    { signal: AbortSignal.timeout(5_000) },
  );
  expect(items.map(({ state }) => state.phase)).toContain("completed");
  expect(faults).toEqual([]);
});
