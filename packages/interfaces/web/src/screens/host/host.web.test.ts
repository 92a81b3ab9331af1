/** Tests the compatibility tables of hosts and VMs, and actions for several hosts. */
import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

test("a host shows on request where its VMs can run", async () => {
  await using open = await stage.openAsAdmin("/hosts/ada");
  const { page, faults } = open;
  const panel = page.getByRole("region", { name: "Where its VMs can run" });
  await panel.getByRole("button", { name: "Check hosts" }).click();
  const answer = await stage.service.client.call(
    "compatibility.show",
    { params: { name: "ada", other: "edsger" } },
    { signal: AbortSignal.timeout(60_000) },
  );
  expect(answer.vms).toBeGreaterThan(0);
  const row = panel.getByRole("row", { name: /^edsger/ });
  await row.getByText(`${answer.movable} of ${answer.vms} VMs`).waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});

test("the list of hosts shows their common CPU model on request", async () => {
  await using open = await stage.openAsAdmin("/hosts");
  const panel = open.page.getByRole("region", { name: "Common CPU model" });
  await panel.getByRole("button", { name: "Compare processors" }).click();
  await panel.getByText("These hosts share the model qemu64.").waitFor();
  await expectAccessible(open.page);
  expect(open.faults).toEqual([]);
});

test("a VM shows compatible hosts, which link to the migration", async () => {
  await using open = await stage.openAsAdmin("/vms?name=db-03");
  const { page, faults } = open;
  await page.getByRole("link", { name: "db-03" }).click();
  const panel = page.getByRole("region", { name: "Compatible hosts" });
  await panel.getByRole("button", { name: "Check hosts" }).click();
  await panel
    .getByRole("row", { name: /^edsger/ })
    .getByRole("img", { name: /^(?:Passed|Warning)$/ })
    .waitFor();
  await page.getByRole("region", { name: "Load" }).waitFor();
  await expectAccessible(page);
  await panel.getByRole("link", { name: "edsger" }).click();
  await page.getByRole("radio", { name: "edsger", checked: true }).waitFor();
  expect(faults).toEqual([]);
});

test("actions for several hosts name each failure, and continue with the other hosts", async () => {
  await using open = await stage.openAsAdmin("/hosts");
  const { page, faults } = open;
  const choose = async (...names: readonly string[]): Promise<void> => {
    for (const name of names) await page.getByRole("checkbox", { name: `Select ${name}` }).check();
  };
  await choose("edsger", "grace");
  await page.getByRole("button", { name: "Enter standby" }).click();
  await page.getByRole("dialog").getByText("trunkline host standby grace").waitFor();
  await expectAccessible(page);
  await page.getByRole("button", { name: "Enter standby (2 hosts)" }).click();
  await page.getByText(/started for 0 of 2 hosts/).waitFor();
  await page.getByText(/edsger: .*; grace: /).waitFor();

  // Errors stay visible until they are closed.
  await page.getByRole("button", { name: /^Close .*alert/ }).click();
  await choose("edsger");
  await page.getByRole("button", { name: "Enter maintenance mode" }).click();
  await page.getByRole("button", { name: "Enter maintenance mode" }).click();
  await page.getByText(/started for 1 of 1 host/).waitFor();
  // Hosts in maintenance come first.
  await page
    .getByRole("row", { name: /edsger/ })
    .first()
    .getByText(/Evacuating|Maintenance mode/)
    .waitFor();
  expect(await page.getByRole("row").nth(1).textContent()).toContain("edsger");
  expect(faults).toEqual([]);
});

test("a VM with a long name leaves the other columns in sight", async () => {
  await using open = await stage.openAsAdmin("/hosts/barbara");
  const { page } = open;
  const long = "x".repeat(150);
  await page.route("**/api/v1/vms?*", async (route) => {
    const answer = await route.fetch();
    const body = (await answer.text()).replace(/"name":"[^"]+"/, `"name":"${long}"`);
    await route.fulfill({ response: answer, body });
  });
  await page.reload();
  const table = page.getByRole("table", { name: "Virtual machines" });
  await table.getByRole("link", { name: long }).waitFor();
  expect(await table.getByRole("columnheader", { name: "Host", exact: true }).count()).toBe(0);
  const menu = await table.getByRole("button", { name: `Actions for ${long}` }).boundingBox();
  const panel = await page.getByRole("region", { name: "VMs", exact: true }).boundingBox();
  expect((menu?.x ?? Infinity) + (menu?.width ?? 0)).toBeLessThan((panel?.x ?? 0) + (panel?.width ?? 0));
});

test("used and assigned memory have the same names and figures on both pages of hosts", async () => {
  await using open = await stage.openAsAdmin("/hosts/grace");
  const { page } = open;
  const details = page.getByRole("region", { name: "Capacity" });
  const assigned = /\d[\d.]* GiB of 96 GiB \((\d+ %)\)/.exec(
    (await details
      .locator("div", { hasText: /^Memory assigned/ })
      .last()
      .textContent()) ?? "",
  )?.[1];
  await details.getByText("Memory used").waitFor();
  await page.goto("/hosts");
  const meter = page.getByRole("meter", { name: "Memory assigned on grace" });
  await meter.waitFor();
  expect(await meter.getAttribute("aria-valuetext")).toBe(assigned);
  const row = page.getByRole("row").filter({ has: page.getByText("grace", { exact: true }) });
  const free = row.locator('td[data-title="Free for VMs"]');
  const ofList = await free.textContent();
  await page.goto("/migrate?vm=web-02");
  expect(await free.textContent()).toBe(ofList);
});

test("an added host remembers a name, refuses a folder that it lacks, and forgets the name", async () => {
  await stage.service.client.call(
    "hosts.add",
    { body: { uri: "qemu+ssh://root@hedy/system" } },
    { signal: AbortSignal.timeout(60_000) },
  );
  await using open = await stage.openAsAdmin("/hosts/hedy");
  const { page } = open;
  const [panel, dialog] = [page.getByRole("region", { name: "Own names" }), page.getByRole("dialog")];
  await panel.getByRole("button", { name: "Add name" }).click();
  await dialog.getByLabel("Kind").selectOption("Folder");
  await dialog.getByLabel("On the other hosts").fill("/srv/old");
  await dialog.getByLabel("On hedy").fill("none");
  await dialog.getByRole("button", { name: "Add name" }).click();
  await dialog.getByText("hedy reports no storage pool none").waitFor();
  await expectAccessible(page);
  await dialog.getByLabel("On hedy").fill("san");
  await dialog.getByRole("button", { name: "Add name" }).click();
  await panel.getByText("/srv/san").waitFor();
  await panel.getByRole("button", { name: "Remove" }).click();
  await dialog.getByRole("button", { name: "Remove" }).click();
  await panel.getByText("None.").waitFor();
  expect(await panel.getByText("/srv/san").count()).toBe(0);
});
