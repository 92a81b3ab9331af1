import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

test("a switch shows its ports and VLANs, and leads to a host with its uplink and storage", async () => {
  await using open = await stage.openAsAdmin("/switches");
  const { page, faults } = open;
  await page.getByRole("link", { name: "rack-a" }).click();
  const ports = page.getByRole("table", { name: "Ports of rack-a" });
  await page.getByRole("table", { name: "VLANs of rack-a" }).getByRole("link", { name: "40", exact: true }).waitFor();
  await expectAccessible(page);
  await ports.getByRole("link", { name: "ada" }).click();
  await page.getByRole("table", { name: "Ports of ada" }).getByRole("link", { name: "rack-a" }).waitFor();
  await page.getByRole("table", { name: "Storage pools of ada" }).getByText("san").waitFor();
  await page.getByRole("region", { name: "Power control" }).getByText("The inventory file sets").waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});
