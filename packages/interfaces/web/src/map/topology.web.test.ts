/** Tests the map of the simulated cluster: keyboard, running migration, layers and lists. */
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { expectAccessible } from "../browser/browser.fixture.ts";
import { setStage } from "../browser/stage.fixture.ts";

const stage = setStage();

const focused = async (page: Page): Promise<string> =>
  await page.evaluate<string>("document.activeElement?.dataset.device ?? ''");

test("arrow keys move between devices, Enter opens a device, Escape closes it", async () => {
  await using open = await stage.openAsAdmin("/topology");
  const { page, faults } = open;
  const ada = page.getByRole("button", { name: /^ada Connected CPU/ });
  await ada.focus();
  await page.keyboard.press("ArrowRight");
  expect(await focused(page)).toBe("grace");
  await page.keyboard.press("ArrowUp");
  expect(await focused(page)).toBe("rack-a");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "rack-a" }).waitFor();
  expect(new URL(page.url()).searchParams.get("at")).toBe("rack-a");
  await expectAccessible(page);
  await page.keyboard.press("Escape");
  await page.getByRole("heading", { name: "rack-a" }).waitFor({ state: "detached" });
  expect(await focused(page)).toBe("rack-a");
  expect(faults).toEqual([]);
});

test("a running migration is a curve between its hosts, and its VM is on the target afterwards", async () => {
  await using open = await stage.openAsAdmin("/topology");
  const { page } = open;
  const chipOn = (host: string) => page.locator(`[data-device="${host}"]`).getByText("db-03", { exact: true });
  await chipOn("ada").waitFor();
  await stage.service.client.call(
    "moves.create",
    { body: { vm: "db-03", target: "edsger" } },
    { signal: AbortSignal.timeout(60_000), idempotencyKey: "a-move-on-the-map" },
  );
  await page.locator(".tl-labels").getByText("db-03 → edsger").waitFor();
  await page.locator(".tl-labels").waitFor({ state: "detached", timeout: 90_000 });
  await chipOn("edsger").waitFor();
  expect(await chipOn("ada").count()).toBe(0);

  // Replay the migration.
  await page.getByRole("button", { name: "Replay" }).click();
  await page.getByRole("button", { name: "Previous migration" }).click();
  await page.locator(".tl-labels").getByText("db-03 → edsger").waitFor();
  await chipOn("ada").waitFor();
  await expectAccessible(page);
  expect(new URL(page.url()).searchParams.has("time")).toBe(true);
  await page.getByRole("button", { name: "Exit replay" }).click();
  await chipOn("edsger").waitFor();
});

test("dragging a VM to another host opens the migration page", async () => {
  await using open = await stage.openAsAdmin("/topology");
  const { page, faults } = open;
  await page.getByTitle("web-02: Running").dragTo(page.locator('[data-device="barbara"]'));
  await page.getByRole("heading", { name: "Migrate web-02" }).waitFor();
  expect(new URL(page.url()).searchParams.get("target")).toBe("barbara");
  expect(faults).toEqual([]);
});

test("layers show the port without a VLAN, and the path of a flow before and after a migration", async () => {
  await using open = await stage.openAsAdmin("/topology?layer=vlan&segment=tools");
  const { page } = open;
  await page.locator('.tl-marked[data-mark="half"]').getByText("Missing").waitFor();
  await page.getByText("barbara ↔ rack-b: missing on rack-b/to-2").waitFor();
  await page.getByLabel("VLAN number").fill("120");
  await page
    .getByText(/no known segment uses it[^]*ada ↔ rack-a: the VLAN is not in the VLAN database of rack-a/)
    .waitFor();
  await page.goto("/topology?layer=path&from=mail&to=monitor&vm=mail&target=edsger");
  const lines = page.getByRole("status", { name: "Layer details" });
  await lines.filter({ hasText: "after the migration" }).waitFor();
  expect(await lines.textContent()).toContain("Site crossings per round trip: 0 now, 2 after");
});

test("the lists show the same data as the map and open the same devices", async () => {
  await using open = await stage.openAsAdmin("/topology?view=list");
  const { page, faults } = open;
  const row = page.getByRole("row", { name: /^grace ↔ rack-a/ });
  await row.getByRole("meter", { name: "From grace to rack-a" }).waitFor();
  await page.getByRole("button", { name: "grace", exact: true }).click();
  await page.getByRole("complementary", { name: "Details of grace" }).getByText("rack-a").waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});

test("a path starts and ends at what is clicked on the map, and links are grey until then", async () => {
  await using open = await stage.openAsAdmin("/topology?layer=path");
  const { page, faults } = open;
  const lines = page.getByRole("status", { name: "Layer details" });
  await lines.filter({ hasText: "Select a source and a destination" }).waitFor();
  expect(await page.locator(".react-flow .tl-arrow").count()).toBe(0);
  await page.getByTitle("web-03: Running").click();
  await page.getByRole("button", { name: /^internet/ }).click();
  await lines.filter({ hasText: "Outbound, now" }).waitFor();
  expect(new URL(page.url()).searchParams.get("to")).toBe("internet");
  await page.getByLabel("Destination").fill("grace");
  await page.getByText("This is a host. Select one of its VMs.").waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});

test("links have readable names, the fullest first", async () => {
  await using open = await stage.openAsAdmin("/topology?view=list");
  const table = open.page.getByRole("table", { name: "Links" });
  await table.getByRole("row", { name: /^rack-a ↔ router-north/ }).waitFor();
  const shown = await table
    .locator("tbody tr")
    .evaluateAll((rows) =>
      rows.map((row) =>
        Math.max(
          ...[...row.querySelectorAll("[role=meter]")].map((meter) => Number(meter.getAttribute("aria-valuenow"))),
        ),
      ),
    );
  expect(shown).toEqual(shown.toSorted((one, other) => other - one));
  expect(shown[0]).toBeGreaterThan(0);
  await table.getByRole("button", { name: "Link" }).click();
  await expect.poll(() => new URL(open.page.url()).searchParams.get("sort")).toBe("name");
});

test("phones show the lists first", async () => {
  await using open = await stage.openAsAdmin("/topology");
  const { page, faults } = open;
  await page.getByRole("group", { name: "Network map" }).waitFor();
  await page.setViewportSize({ width: 390, height: 844 });
  await page.getByRole("table", { name: "Devices" }).waitFor();
  await page.getByRole("button", { name: "Map" }).click();
  await page.getByRole("group", { name: "Network map" }).waitFor();
  expect(faults).toEqual([]);
});
