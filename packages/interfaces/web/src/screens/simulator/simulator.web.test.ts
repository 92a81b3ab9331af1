/** Tests comparisons. The service runs real simulations in a separate process, so the tests use one seed. */
import type { AnswerOf } from "@trunkline/api";
import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

test("two policies are compared; the address has the parameters, and a failed safety check has a replay command", async () => {
  await using open = await stage.openAsAdmin("/simulator");
  const { page, faults } = open;
  await page.getByText("No results yet").waitFor();
  await page.getByText("All busy VMs run on ada").waitFor();
  await page.getByRole("group", { name: "Policy A" }).getByLabel("Threshold").selectOption("1");
  await page.getByLabel("Runs per policy").selectOption("1");
  await page.getByText("--compare automation=full,threshold=1,power=off").waitFor();
  const broken = {
    seed: 1,
    policy: "a",
    message: "a rule is broken",
    replay: "trunkline simulate it --seed 1",
  } as const;
  await page.route("**/comparison?*", async (route) => {
    const response = await route.fetch({ timeout: 0 });
    const answer = (await response.json()) as AnswerOf<"scenarios.compare">;
    await route.fulfill({ response, json: { ...answer, violations: [broken] } });
  });
  await page.getByRole("button", { name: "Compare" }).click();
  await page.getByText("Running 2 simulations").waitFor();
  const result = page.getByRole("region", { name: "Result" });
  // Threshold 1 migrates nothing for balance. Threshold 5 does in this scenario.
  await result.getByRole("row", { name: /^Migrations 0\.0 [1-9]\S* \+[1-9]\S* – Not enough runs$/ }).waitFor();
  await result.getByText("Seed 1, policy A: a rule is broken").waitFor();
  await result.getByText(broken.replay).waitFor();
  await expectAccessible(page);
  const { searchParams } = new URL(page.url());
  expect(Object.fromEntries(searchParams)).toEqual({ a: "automation=full,threshold=1,power=off", seeds: "1" });
  await page.reload();
  await page.getByText("--compare automation=full,threshold=1,power=off").waitFor();
  expect(faults).toEqual([]);
});

test("a stopped comparison shows no result and does not block the next one", async () => {
  await using open = await stage.openAsAdmin("/simulator?seeds=20");
  const { page, faults } = open;
  await page.getByRole("button", { name: "Compare" }).click();
  await page.getByText("Running 40 simulations").waitFor();
  await page.getByRole("button", { name: "Stop" }).click();
  await page.getByText("No results yet").waitFor();
  await page.getByLabel("Runs per policy").selectOption("1");
  await page.getByRole("button", { name: "Compare" }).click();
  await page.getByRole("region", { name: "Result" }).waitFor();
  expect(faults).toEqual([]);
});

test("two changes before the next rendering both reach the address", async () => {
  await using open = await stage.openAsAdmin("/simulator");
  const { page } = open;
  await page.getByText("No results yet").waitFor();
  await page.getByLabel("Threshold").evaluateAll(async (fields: HTMLSelectElement[]) => {
    for (const field of fields) {
      field.value = "2";
      field.dispatchEvent(new Event("change", { bubbles: true }));
      // The router changes the address in microtasks. React renders it in a later task.
      for (let turn = 0; turn < 100; turn += 1) await Promise.resolve();
    }
  });
  await page.getByText("threshold=2,power=off --seed").waitFor();
  const policy = "automation=full,threshold=2,power=off";
  expect(Object.fromEntries(new URL(page.url()).searchParams)).toEqual({ a: policy, b: policy });
});
