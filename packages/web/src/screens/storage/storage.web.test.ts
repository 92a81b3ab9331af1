import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();
/** Timeout for the copy of a simulated disk. */
const copyMs = 180_000;

test("a disk is moved from the page, and its old image is deleted", async () => {
  await using open = await stage.openAsAdmin("/storage?show=disks&name=web-01");
  const { page, faults } = open;
  await page.getByRole("button", { name: "Actions for vda of web-01" }).click();
  await page.getByRole("menuitem", { name: "Move disk" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByText("Pause of the VM").waitFor();
  await expectAccessible(page);
  await dialog.getByRole("button", { name: "Move disk" }).click();

  await page.getByRole("button", { name: "Disk moves" }).click();
  const ended = page.getByRole("row", { name: /vda of web-01/ });
  await ended.getByText("Completed").waitFor({ timeout: copyMs });

  await page.getByRole("button", { name: "Unused files" }).click();
  await page
    .getByRole("row", { name: /web-01/ })
    .getByRole("button", { name: "Delete" })
    .click();
  await dialog.getByRole("button", { name: "Delete" }).click();
  await page.getByText("No unused files").waitFor();
  expect(faults).toEqual([]);
});

test("the plan that empties a storage pool is shown before anything moves", async () => {
  await using open = await stage.openAsAdmin("/storage");
  const { page, faults } = open;
  await page.getByRole("button", { name: /^Actions for .*san/ }).click();
  await page.getByRole("menuitem", { name: "Move all disks" }).click();
  await page
    .getByRole("dialog")
    .getByRole("button", { name: /^Move \d+ disks?$/ })
    .waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});
