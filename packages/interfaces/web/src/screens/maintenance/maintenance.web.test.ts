/** Tests maintenance of one host. The tests run in this order: plan, evacuation, return of the VMs. */
import { hostName } from "@trunkline/model";
import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();
const name = hostName("ada");
const address = "/hosts/ada/maintenance";
const timeout = { timeout: 200_000 };

const vmsOnHost = async (): Promise<readonly string[]> => {
  const options = { signal: AbortSignal.timeout(60_000) };
  const { items } = await stage.service.client.call("vms.list", { query: { host: name } }, options);
  return items.map((vm) => vm.name).toSorted();
};

test("the plan has one line for a warning that concerns several VMs", async () => {
  await using open = await stage.openAsAdmin(address);
  const { page, faults } = open;
  const impact = page.getByRole("region", { name: "Network impact" });
  await impact
    .getByText(/\d+ VMs? will /)
    .first()
    .waitFor(timeout);
  const lines = await impact.locator(".tl-warnings > li > details > summary").allTextContents();
  expect(new Set(lines).size).toBe(lines.length);
  await page.getByText("Too little memory for a failover while ada is in maintenance").waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});

test("the second click of a double click does not start the evacuation", async () => {
  await using open = await stage.openAsAdmin("/hosts/ada");
  const { page } = open;
  const actions: string[] = [];
  page.on("request", (request) => void actions.push(request.postData() ?? ""));
  await page.getByRole("button", { name: "Maintenance mode" }).click();
  await page.getByRole("button", { name: "Enter maintenance mode" }).hover();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await page.getByRole("table", { name: "Planned migrations" }).waitFor(timeout);
  expect(actions.filter((body) => body.includes('"enter"'))).toEqual([]);
});

test("VMs are queued or show their progress, with the remaining time of the evacuation, which can be cancelled", async () => {
  // Quiet VMs would all migrate at once, so that none is queued.
  await stage.service.command("setting", "set", "migration.concurrent", "2");
  await using open = await stage.openAsAdmin(address);
  const { page, faults } = open;
  await page.getByRole("button", { name: "Enter maintenance mode" }).click();
  const vms = page.getByRole("table", { name: "VMs of ada" });
  await vms
    .getByRole("row", { name: /Copying \d+ %/ })
    .first()
    .waitFor(timeout);
  await vms
    .getByRole("row", { name: /Queued/ })
    .first()
    .waitFor();
  await page.getByRole("progressbar", { name: "Evacuation of ada" }).waitFor();
  await page.getByText(/\d+ of \d+ VMs migrated, about .+ left/).waitFor(timeout);
  await expectAccessible(page);
  await vms
    .getByRole("row", { name: /Queued/ })
    .last()
    .getByRole("button", { name: /^Cancel migration/ })
    .click();
  await page.getByRole("dialog").getByRole("button", { name: "Skip VM" }).click();
  await vms.getByRole("row", { name: /Skipped .* first-admin cancelled its migration/ }).waitFor(timeout);
  await page.goto("/moves");
  const queue = page.getByRole("table", { name: "Running and queued migrations" }).getByRole("row");
  await queue.last().getByText("Queued", { exact: true }).waitFor();
  expect(await queue.nth(1).textContent()).not.toContain("Queued");
  await page.goto(address);
  await page.getByText(/^[1-9]\d* of \d+ VMs migrated\./).waitFor(timeout);
  await page.getByRole("button", { name: "Cancel evacuation" }).click();
  await page.getByRole("button", { name: "Enter maintenance mode" }).waitFor();
  await page.goto("/events?about=ada");
  await page.getByRole("row", { name: /Enter maintenance mode ada first-admin Cancelled/ }).waitFor();
  expect(faults).toEqual([]);
});

test("after maintenance, the VMs return on request", async () => {
  // Migrations that ran when the evacuation was cancelled still finish.
  const running = async (): Promise<number> => {
    const options = { signal: AbortSignal.timeout(60_000) };
    const query = { host: name, isOver: false };
    return (await stage.service.client.call("moves.list", { query }, options)).items.length;
  };
  await expect.poll(running, timeout).toBe(0);
  const staying = await vmsOnHost();
  await using open = await stage.openAsAdmin("/hosts/ada");
  const { page, faults } = open;
  const offer = page.getByRole("button", { name: /^Migrate \d+ VMs? back$/ });
  await offer.waitFor(timeout);
  await expectAccessible(page);
  await offer.click();
  await page.getByRole("progressbar", { name: "VMs migrated back to ada" }).waitFor();
  await page
    .getByText(/Migrating \d+ VMs? back to ada/)
    .first()
    .waitFor({ state: "detached", ...timeout });
  await expect.poll(async () => (await vmsOnHost()).length, timeout).toBeGreaterThan(staying.length);
  expect(faults).toEqual([]);
});

test("the plan is made again when its page is opened again, because VMs may have arrived", async () => {
  await using open = await stage.openAsAdmin(address);
  const { page } = open;
  const plan = page.getByRole("table", { name: "Planned migrations" });
  await plan.waitFor(timeout);
  await page.getByRole("navigation", { name: "Breadcrumb" }).getByRole("link", { name: "ada" }).click();
  const button = page.getByRole("button", { name: "Maintenance mode", exact: true });
  await button.waitFor();
  const previews: string[] = [];
  page.on("request", (request) => void previews.push(request.postData() ?? ""));
  await button.click();
  await plan.waitFor(timeout);
  expect(previews.filter((body) => body.includes('"preview"'))).not.toEqual([]);
});
