import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

test("hosts are updated from the page, and their state is shown", async () => {
  await using open = await stage.openAsAdmin("/updates");
  const { page, faults } = open;
  await page.getByText("12 updates pending on 4 of 4 hosts").waitFor();
  await page.getByRole("button", { name: "Update hosts" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("row").filter({ hasText: "ada" }).getByText("3 packages").click();
  await dialog.getByRole("listitem").filter({ hasText: " → " }).first().waitFor();
  // The VLAN of this VM does not leave its host.
  await dialog.getByText("barbara: build-02 cannot leave").waitFor();
  expect(await dialog.getByLabel("Select barbara").isChecked()).toBe(false);
  await dialog.getByLabel("Select ada").uncheck();
  await dialog.getByRole("combobox", { name: "Reboot" }).selectOption("never");
  await dialog.getByText("--reboot never --pause first").waitFor();
  await dialog.getByText(/^Duration: about \d+ min/).waitFor();
  await expectAccessible(page);
  await dialog.getByRole("button", { name: "Update 2 hosts" }).click();
  await page.getByText("0 of 2 hosts done").waitFor();
  await page.getByRole("cell", { name: "Migrating VMs" }).waitFor();
  // Stops before the slow check of the page, because an installation that has begun runs to its end.
  await page.getByRole("button", { name: "Stop" }).click();
  await expectAccessible(page);
  await page.getByText("Stopped", { exact: true }).waitFor({ timeout: timeoutMs });
  await page.getByRole("button", { name: "Continue" }).waitFor();
  expect(faults).toEqual([]);
});

/** Timeout for the return of the VMs. */
const timeoutMs = 120_000;
