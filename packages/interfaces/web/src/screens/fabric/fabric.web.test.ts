/** Tests findings of the simulated network: preview a fix, apply it, and check the switch. */
import { readFileSync } from "node:fs";
import { parseFabricDocument } from "@trunkline/fabric";
import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

test("only a VLAN that hosts need is marked as missing", async () => {
  await using open = await stage.openAsAdmin("/fabric?show=vlans");
  const cells = open.page.getByRole("table", { name: "VLANs by link" });
  await cells.getByText("Missing on rack-b/to-2").waitFor();
  expect(await cells.locator('[data-carriage="half"]').count()).toBe(1);
  expect(await cells.locator('[data-carriage="spare"]').count()).toBeGreaterThan(0);
});

test("a VLAN missing on a trunk is found, previewed, fixed with the keyboard and verified", async () => {
  await using open = await stage.openAsAdmin("/fabric");
  const { page, faults } = open;
  const missing = page.getByRole("listitem").filter({ hasText: "VLAN 40 missing on rack-b/to-2" });
  await missing.getByRole("button", { name: /^Fix/ }).focus();
  await page.keyboard.press("Enter");
  const dialog = page.getByRole("dialog");
  await dialog.getByText("Resolved: VLAN 40 missing on rack-b/to-2").waitFor();
  // Other findings count VLANs, so their text changes with the fix. They are neither resolved nor new.
  expect(await dialog.getByRole("listitem").allTextContents()).toEqual([expect.stringContaining("Resolved: VLAN 40")]);
  await expectAccessible(page);
  await dialog.getByRole("button", { name: "Apply 1 change" }).focus();
  await page.keyboard.press("Enter");
  await page.getByText("1 port changed and verified").waitFor();
  await missing.waitFor({ state: "detached" });
  const { fabric } = await stage.service.client.call("fabric.show", {}, { signal: AbortSignal.timeout(20_000) });
  const port = fabric.devices.find(({ name }) => name === "rack-b")?.ports.find(({ name }) => name === "to-2");
  expect(port?.vlans).toEqual({ kind: "trunk", trunks: [10, 20, 30, 40] });
  expect(faults).toEqual([]);
});

test.each([
  ["vlans", "VLANs by link"],
  ["sprawl", "Trunks"],
])("%s: the table has rows and is accessible", async (part, caption) => {
  await using open = await stage.openAsAdmin(`/fabric?show=${part}`, { theme: "dark" });
  const { page, faults } = open;
  const rows = page.getByRole("table", { name: caption }).getByRole("row");
  await rows.nth(1).waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});

test("ports that the document lacks are no fault, and can be added to it", async () => {
  await using open = await stage.openAsAdmin("/fabric?show=drift", { theme: "dark" });
  const { page, faults } = open;
  await page.getByText(/\d+ switch ports missing in the fabric document/).waitFor();
  await expectAccessible(page);
  const coming = page.waitForEvent("download");
  await page.getByRole("button", { name: /^Download document/ }).click();
  const { devices } = parseFabricDocument(readFileSync(await (await coming).path(), "utf8"), "download");
  const ports = devices.find(({ name }) => name === "rack-a")?.ports.map(({ name }) => name);
  expect(ports).toContain("isl");
  expect(faults).toEqual([]);
});
