/**
 * Tests the pages of the cluster's automatic functions: Cluster, High availability, Recommendations and Rules. Automation is
 * paused, so that the placement of the VMs stays the same.
 */
import { hostName } from "@trunkline/model";
import type { Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import { expectAccessible, openPage } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

/** Timeout for a change to appear on a busy machine. */
const timeout = { timeout: 60_000 };
const once = () => ({ signal: AbortSignal.timeout(30_000), idempotencyKey: crypto.randomUUID() });

const settingOf = async (path: string): Promise<unknown> => {
  const { items } = await stage.service.client.call("service.settings", {}, once());
  return items.find((item) => item.path === path)?.value;
};

/** Both databases run on grace, so the rule is broken. */
const pair = ["db-01", "db-02"];
const host = hostName("grace");

beforeAll(async () => {
  const { client } = stage.service;
  await client.call("automation.pause", { body: { reason: "test" } }, once());
  const body = { name: "databases", kind: "apart", level: "must", vms: pair, hosts: [], dryRun: false } as const;
  await client.call("rules.add", { body: { ...body, vms: [...pair], hosts: [] } }, once());
});

async function choose(page: Page, feature: string, mode: string): Promise<void> {
  await page.getByRole("button", { name: `Change mode of ${feature}` }).click();
  await page.getByRole("dialog").getByRole("radio", { name: mode }).first().check();
}

test("the mode of balancing shows which migrations start, and changes nothing before the user confirms", async () => {
  await using open = await stage.openAsAdmin("/cluster");
  const { page, faults } = open;
  const dialog = page.getByRole("dialog", { name: "Balancing" });
  await choose(page, "balancing", "Fully automated");
  await dialog.getByText(/^\d+ migrations start within a minute:/).waitFor();
  await dialog.getByText(/^db-0[12] from grace to /).waitFor();
  await dialog.getByText("Automation is paused.").waitFor();
  await expectAccessible(page);
  await dialog.getByRole("button", { name: "Cancel" }).click();
  expect(await settingOf("balance.automation")).toBe("manual");
  await choose(page, "balancing", "Fully automated");
  await dialog.getByText("trunkline setting set balance.automation full").waitFor();
  await dialog.getByRole("button", { name: "Apply" }).click();
  await page.getByText("Fully automated.").waitFor();
  expect(await settingOf("balance.automation")).toBe("full");
  await expectAccessible(page);
  await choose(page, "balancing", "Manual");
  await dialog.getByRole("button", { name: "Apply" }).click();
  await expect.poll(async () => await settingOf("balance.automation"), timeout).toBe("manual");
  expect(faults).toEqual([]);
});

test("failover and standby explain their levels before they change", async () => {
  await using open = await stage.openAsAdmin("/cluster");
  const { page } = open;
  await choose(page, "failover", "Automatic");
  const ha = page.getByRole("dialog", { name: "Failover" });
  await ha.getByText("VMs of a failed host stay off.").waitFor();
  await ha.getByText("Nothing, because no host has failed.").waitFor();
  await ha.getByRole("button", { name: "Cancel" }).click();
  await choose(page, "standby", "Automatic");
  const dpm = page.getByRole("dialog", { name: "Standby" });
  await dpm.getByText("No host changes its power state at the moment.").waitFor();
  await dpm.getByRole("button", { name: "Apply" }).click();
  await expect.poll(async () => await settingOf("power.automation"), timeout).toBe("automatic");
  // The page of the function leads to the one control.
  await page.goto("/power");
  await page.locator(".tl-level").getByRole("link", { name: "Automatic" }).click();
  await choose(page, "standby", "Off");
  await dpm.getByRole("button", { name: "Apply" }).click();
  await expect.poll(async () => await settingOf("power.automation"), timeout).toBe("off");
  expect(await settingOf("failover.automation")).toBe("manual");
});

test("viewers see the levels, but cannot change them", async () => {
  const body = { name: "vera", role: "viewer", password: "look but do not touch" } as const;
  await stage.service.client.call("users.add", { body }, { signal: AbortSignal.timeout(30_000) });
  await using open = await openPage(stage.browser, stage.service);
  const { page } = open;
  await page.goto("/cluster");
  await page.getByLabel("Username").fill(body.name);
  await page.getByLabel("Password").fill(body.password);
  await page.keyboard.press("Enter");
  await page.getByText("Requires the admin role").first().waitFor();
  expect(await page.getByRole("button", { name: "Change mode" }).count()).toBe(0);
  await page.goto("/high-availability");
  await page.getByText("All VMs restart after confirmation").first().waitFor();
  expect(await page.getByLabel("Host failures to tolerate").isDisabled()).toBe(true);
  await expectAccessible(page);
});

test("a resource pool gets VMs and a reservation, and loses a VM again", async () => {
  await using open = await stage.openAsAdmin("/cluster");
  const { page, faults } = open;
  await page.getByRole("button", { name: "Add resource pool" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Name", { exact: true }).fill("shop");
  await dialog.getByLabel("CPU reservation (threads)").fill("4");
  await dialog.getByLabel("VMs", { exact: true }).fill("web-01 web-02");
  await dialog.getByRole("button", { name: "Save" }).click();
  const row = page.getByRole("row", { name: /^shop 2 VMs Normal shares, 4 threads reserved/ });
  await row.getByText("Placement only").waitFor();
  await page.getByRole("checkbox", { name: "Apply CPU shares and limits on the hosts", checked: false }).waitFor();
  // The dialog has no field for memory, and must keep what a command has set.
  const cpu = { shares: "normal", reservation: 4, limit: null } as const;
  const body = { parent: null, isExpandable: true, cpu, memory: { ...cpu, reservation: 0, limit: 65_536 } };
  await stage.service.client.call("pools.set", { params: { name: "shop" }, body }, once());
  await row.getByText(/64 GiB/).waitFor();
  await row.getByRole("button", { name: "Edit" }).click();
  await dialog.getByRole("button", { name: "Remove web-02" }).click();
  await expectAccessible(page);
  await dialog.getByRole("button", { name: "Save" }).click();
  await page.getByRole("row", { name: /^shop 1 VM / }).waitFor();
  const { items } = await stage.service.client.call("pools.list", {}, once());
  expect(items.map(({ pool }) => [pool.name, pool.vms.map(({ name }) => name), pool.memory.limit])).toEqual([
    ["shop", ["web-01"], 65_536],
  ]);
  expect(faults).toEqual([]);
});

test("high availability shows where and in which order the VMs of a host restart, and which cannot and why", async () => {
  const { client } = stage.service;
  const body = { name: "licence", kind: "on", level: "must", vms: ["build-01"], dryRun: false } as const;
  const { items } = await client.call("vms.list", { query: { name: "build-01" } }, once());
  const home = items[0]?.host ?? host;
  await client.call("rules.add", { body: { ...body, vms: [...body.vms], hosts: [home] } }, once());
  await using open = await stage.openAsAdmin("/high-availability");
  const { page, faults } = open;
  await page.getByRole("row", { name: new RegExp(`^${home} 1 of \\d+ VMs will not restart`) }).waitFor();
  await page.getByRole("table", { name: "Host failures" }).getByRole("link", { name: home }).click();
  await page.getByRole("heading", { name: `If ${home} fails` }).waitFor();
  const lost = page.getByRole("table", { name: "VMs that no other host can start" }).getByRole("row");
  await lost.filter({ hasText: "build-01" }).filter({ hasText: "licence" }).waitFor();
  const rows = page.getByRole("table", { name: "Restart order" }).getByRole("row");
  const plan = await client.call("failover.show", { params: { name: home } }, once());
  const shown = async (): Promise<readonly (string | undefined)[]> =>
    (await rows.locator("td:nth-child(2)").allTextContents()).slice();
  await expect.poll(shown, timeout).toEqual(plan.restarts.map(({ name }) => name));
  const last = plan.restarts.at(-1);
  await page.getByLabel("Start first").fill(last?.name ?? "");
  await page.getByRole("button", { name: "Save" }).click();
  await expect.poll(async () => (await shown())[0], timeout).toBe(last?.name);
  await rows.filter({ hasText: "Restart after confirmation" }).first().waitFor();
  const proofs = page.getByRole("table", { name: "Protection of hosts" });
  await proofs
    .getByRole("row", { name: new RegExp(`^${home} (Power control \\d+ s|Confirmation by a user)`) })
    .waitFor();
  await expectAccessible(page);
  await client.call("rules.remove", { params: { name: "licence" } }, once());
  expect(faults).toEqual([]);
});

test("a violated rule leads to the migration that fixes it, which has priority 1 and names the rule", async () => {
  await using open = await stage.openAsAdmin("/rules");
  const { page, faults } = open;
  await page
    .getByRole("row", { name: /^databases Violated/ })
    .getByRole("link", { name: "Fix" })
    .click();
  await page.getByRole("heading", { name: "Balancing", level: 1 }).waitFor();
  const row = page.getByRole("table", { name: "Recommended migrations" }).getByRole("row").nth(1);
  await row.getByText("Fixes rule databases").waitFor();
  expect(await row.getByRole("cell").first().textContent()).toBe("1");
  expect(await row.getByRole("cell").nth(2).textContent()).toMatch(/^[\d.]+ s$/);
  expect(await page.getByText("Rule databases", { exact: true }).count()).toBe(0);
  await page.getByText("Mode: Manual").waitFor();
  await page.getByText(/^1: 1 migration$/).waitFor();
  expect(faults).toEqual([]);
});

test("a rule is edited in place", async () => {
  await using open = await stage.openAsAdmin("/cluster");
  const { page, faults } = open;
  await page
    .getByRole("row", { name: /^databases / })
    .getByRole("button", { name: "Edit" })
    .click();
  await page.getByLabel("Enforcement").selectOption("should");
  await page.getByLabel("VMs", { exact: true }).fill("db-03");
  await expectAccessible(page);
  await page.getByRole("button", { name: "Save rule" }).click();
  await page.getByRole("cell", { name: "db-01, db-02, db-03 should run on different hosts" }).waitFor();
  expect((await stage.service.client.call("rules.list", {}, once())).items).toHaveLength(1);
  expect(faults).toEqual([]);
});

test("the preview of a rule contains only migrations that the rule causes", async () => {
  await using open = await stage.openAsAdmin("/rules?add=yes");
  const { page, faults } = open;
  await page.getByLabel("Name", { exact: true }).fill("far-from-edsger");
  await page.getByLabel("Type").selectOption({ label: "Never run on these hosts (host anti-affinity)" });
  await page.getByLabel("VMs", { exact: true }).fill("mail");
  await page.getByLabel("Hosts", { exact: true }).fill("edsger");
  await page.getByRole("button", { name: "Preview" }).click();
  await page.getByText("No migrations. State of the rule: OK").waitFor();
  expect(faults).toEqual([]);
});

test("a wrong name of a rule is reported while typing, and VMs are chosen from suggestions", async () => {
  await using open = await stage.openAsAdmin("/rules?add=yes");
  const { page, faults } = open;
  const name = page.getByLabel("Name", { exact: true });
  await name.fill("keep db and cache apart");
  await page.getByText("Letters, digits, . - _ only. Suggestion: keep-db-and-cache-apart").waitFor();
  expect(await name.getAttribute("aria-invalid")).toBe("true");
  const vms = page.getByLabel("VMs", { exact: true });
  await vms.pressSequentially("cache");
  await page.locator('datalist option[value="cache-01"]').waitFor({ state: "attached" });
  await vms.fill("cache-01");
  await vms.press("Enter");
  await page.getByRole("button", { name: "Remove cache-01" }).waitFor();
  await page.getByRole("button", { name: "Save rule" }).click();
  await page.getByText("Enter a valid name.").waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});
