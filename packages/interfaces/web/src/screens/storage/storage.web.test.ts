import { readFile } from "node:fs/promises";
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
  await dialog.getByText("The old image stays").waitFor();
  await expectAccessible(page);
  await dialog.getByRole("button", { name: "Move disk" }).click();

  const ended = page.getByRole("row", { name: /vda of web-01/ });
  await ended.getByText("Completed").waitFor({ timeout: copyMs });

  await ended.getByRole("button", { name: "Delete" }).click();
  await dialog.getByRole("button", { name: "Delete" }).click();
  await ended.getByText(/^Takes/).waitFor({ state: "detached" });
  await page.getByRole("button", { name: "Unused files" }).click();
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

test("the search leads to the disks of a pool, which are listed and exported largest first", async () => {
  await using open = await stage.openAsAdmin("/storage");
  const { page, faults } = open;
  await page.getByRole("row", { name: /^san .* GiB \(\d+ %\)/ }).waitFor();
  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Search or run a command" }).fill("san");
  await page
    .getByRole("option", { name: /storage pool/ })
    .first()
    .click();
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Export CSV" }).click();
  const [head, ...lines] = (await readFile(await (await download).path(), "utf8")).trim().split("\r\n");
  expect(head).toMatch(/^"VM","Disk","Pool","Size \(GiB\)","Allocated \(GiB\)",/);
  const allocated = lines.map((line) => Number(/"san",[\d.]+,([\d.]+),/.exec(line)?.[1]));
  expect(allocated.length).toBeGreaterThan(10);
  expect(allocated[0]).toBeGreaterThan(allocated.at(-1) ?? Infinity);
  expect(allocated).toEqual(allocated.toSorted((one, other) => other - one));
  expect(faults).toEqual([]);
});
