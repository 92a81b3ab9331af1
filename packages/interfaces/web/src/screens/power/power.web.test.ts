/** Tests standby on the simulated cluster. All hosts with VMs are needed, so the test adds a spare one. */
import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

test("a host that the cluster needs says why, and offers neither standby nor a wake-up test", async () => {
  await using open = await stage.openAsAdmin("/power");
  const { page, faults } = open;
  const row = page.getByRole("row", { name: /^edsger / });
  await row.getByText("Never", { exact: true }).waitFor();
  await row.getByText("Wake-up not tested").waitFor();
  await row.getByText(/^Cannot enter standby now: if 1 host fails/).waitFor();
  await expectAccessible(page);
  for (const name of ["Enter standby", "Test wake-up"]) {
    const button = row.getByRole("button", { name });
    expect(await button.getAttribute("aria-disabled")).toBe("true");
    expect(await button.getAttribute("title")).toMatch(/^if 1 host fails/);
  }
  expect(await row.getByText("On", { exact: true }).isVisible()).toBe(true);
  expect(faults).toEqual([]);
});

test("a host is added, enters standby and wakes up", async () => {
  await using open = await stage.openAsAdmin("/hosts?add=yes");
  const { page, faults } = open;
  const uri = page.getByLabel("Host name or address");
  await uri.fill("qemu+ssh://root@nobody/system");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").getByText("no route to host").waitFor();
  await expectAccessible(page);
  await uri.fill("qemu+ssh://root@hedy/system");
  await page.getByText("trunkline host add qemu+ssh://root@hedy/system").waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "hedy", level: 1 }).waitFor();

  await page.goto("/power");
  const row = page.getByRole("row", { name: /^hedy / });
  await row.getByRole("button", { name: "Test wake-up" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByText("As soon as it is off, it is woken by").waitFor();
  await dialog.getByRole("button", { name: "Cancel" }).click();
  expect(await row.getByText("On", { exact: true }).isVisible()).toBe(true);
  await row.getByRole("button", { name: "Enter standby" }).click();
  await dialog.getByText("No VM runs on hedy.").waitFor();
  await dialog.getByRole("button", { name: "Enter standby" }).click();
  await row.getByText("Standby", { exact: true }).waitFor({ timeout: timeoutMs });
  await expectAccessible(page);
  // Nobody has to look after a host that was turned off on request.
  const { items } = await stage.service.client.call(
    "events.list",
    { query: { about: "hedy", severity: "problem" } },
    { signal: AbortSignal.timeout(30_000) },
  );
  expect(items).toEqual([]);
  await row.getByRole("button", { name: "Wake up" }).click();
  await row.getByText("On", { exact: true }).waitFor({ timeout: timeoutMs });
  await row.getByText(/^Took \d/).waitFor();
  expect(faults).toEqual([]);
});

/** Timeout for shutting down and booting a host. */
const timeoutMs = 200_000;
