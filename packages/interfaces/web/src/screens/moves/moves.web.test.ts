/** Tests the queue and the history with migrations that wait for each other. */
import { expect, test } from "vitest";
import { hostName } from "@trunkline/model";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

test("queued migrations show what they wait for; cancelled migrations appear in the history", async () => {
  await using open = await stage.openAsAdmin("/moves");
  const { page, faults } = open;
  await page.getByText("No migrations yet").waitFor();
  const ask = async (vm: string): Promise<void> => {
    const body = { vm, target: hostName("barbara"), maxRateBps: 1e9 };
    await stage.service.client.call("moves.create", { body }, { signal: AbortSignal.timeout(5_000) });
  };
  await ask("db-03");
  await ask("cache-02");
  await ask("mail");
  const queue = page.getByRole("region", { name: "Running and queued" });
  await queue.getByText("Queued", { exact: true }).first().waitFor();
  const waiting = queue.getByRole("row").filter({ hasText: "Queued" }).first();
  await waiting.getByText(/ada/).first().waitFor();
  await expectAccessible(page);
  await page.getByRole("button", { name: "Cancel migration of mail" }).click();
  const history = page.getByRole("region", { name: "History" });
  await history.getByRole("row").filter({ hasText: "mail" }).getByText("Cancelled").waitFor();
  await page.getByRole("button", { name: "Cancel migration of db-03" }).click();
  await history.getByRole("row").filter({ hasText: "db-03" }).getByText("Cancelled").waitFor();
  expect(faults).toEqual([]);
});
