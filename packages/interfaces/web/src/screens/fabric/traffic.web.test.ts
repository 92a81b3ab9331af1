/** Tests the measurement of traffic, the history of links, and the settings for sites and capacities. */
import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

test("one button starts the measurement, which finds gateways, and the page of a VM lists its peers", async () => {
  await using open = await stage.openAsAdmin("/fabric?show=traffic");
  const { page, faults } = open;
  await page.getByRole("button", { name: "Turn on" }).click();
  await page.getByRole("region", { name: "Found gateways" }).getByText("rack-a").first().waitFor({ timeout: 120_000 });
  await expectAccessible(page);
  await page.goto(new URL("/vms/app-01", page.url()).href);
  const peers = page.getByRole("region", { name: "Network peers" });
  await peers.getByRole("row", { name: /db-01.*Fabric document/ }).waitFor();
  await peers.getByRole("row", { name: /198\.51\.100\.7.*Measured/ }).waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
}, 300_000);

test("a link has a history, and its capacity and the site of a device can be set", async () => {
  await using open = await stage.openAsAdmin("/fabric?show=links&port=rack-a/isl");
  const { page, faults } = open;
  await page.getByRole("region", { name: "Link history" }).getByText("rack-a ↔ rack-b").waitFor({ timeout: 120_000 });
  const save = async (text: string): Promise<void> => {
    await page.getByRole("dialog").getByRole("textbox").fill(text);
    await page.getByRole("button", { name: "Save" }).click();
  };
  const link = page.getByRole("row", { name: "rack-a ↔ rack-b" });
  await link.getByRole("button", { name: "Set capacity" }).click();
  await save("fast");
  await page.getByText("at least 1M").waitFor();
  await save("7.5G");
  await link.getByText("7.5 Gbit/s").waitFor();
  const device = page.getByRole("row", { name: "ada host" });
  await device.getByRole("button", { name: "Set site" }).click();
  await save("west");
  await device.getByText("west").waitFor();
  expect(faults).toEqual([]);
  await expectAccessible(page);
}, 300_000);
