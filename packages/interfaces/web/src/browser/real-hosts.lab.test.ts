/** Tests the pages with real hosts: migrates a running guest and uses its console. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { setup as buildPages } from "./build-pages.ts";
import { hasBrowser, logIn, openPage, startBrowser } from "./browser.fixture.ts";
import { startService } from "./service.fixture.ts";

const lab = `web-${process.pid}`;
const launcher = join(import.meta.dirname, "../../../../../trunkline");
const trunkline = async (...words: string[]): Promise<unknown> => await promisify(execFile)(launcher, words);
const timeoutMs = 120_000;

describe.skipIf(process.getuid?.() !== 0 || !hasBrowser())("pages with real hosts (requires root and chromium)", () => {
  beforeAll(async () => {
    await Promise.all([buildPages(), trunkline("lab", "up", "--lab", lab)]);
  });

  afterAll(async () => {
    await trunkline("lab", "down", "--lab", lab);
  });

  test("a click migrates the guest, keeps the session of its client, and shows the measured outage", async () => {
    await using service = await startService({ lab });
    await using browser = await startBrowser();
    await using open = await openPage(browser, service);
    const { page, faults } = open;
    await logIn(page, service.adminToken);
    await page.goto("/migrate?vm=vm1");
    await page.getByRole("button", { name: "Migrate to h2" }).click({ timeout: timeoutMs });
    await page.waitForURL(/\/moves\/[0-9a-f-]{36}$/);
    const end = page.getByRole("region", { name: "Predicted and measured" });
    await end.getByText("vm1 runs on h2.").waitFor({ timeout: timeoutMs });
    const facts = await end.locator("dl").textContent();
    expect(facts).toMatch(/Client outage[0-9.]+ m?s/);
    expect(facts).toMatch(/SessionKept/);
    expect(faults).toEqual([]);
  });

  test("operators can use the serial console of a guest until their login ends", async () => {
    await using service = await startService({ lab });
    await using browser = await startBrowser();
    const requestTimeout = (): { readonly signal: AbortSignal } => ({ signal: AbortSignal.timeout(timeoutMs) });
    const people = [
      { name: "vera", role: "viewer", password: "look but do not touch" },
      { name: "oleg", role: "operator", password: "moves what has to be moved" },
    ] as const;
    for (const body of people) await service.client.call("users.add", { body }, requestTimeout());
    const { items: vms } = await service.client.call("vms.list", { query: { name: "vm1" } }, requestTimeout());
    const openAs = async ({ name, password }: (typeof people)[number]) => {
      const open = await openPage(browser, service);
      await open.page.goto(`/vms/${vms[0]?.id ?? ""}/console`);
      await open.page.getByLabel("Username").fill(name);
      await open.page.getByLabel("Password").fill(password);
      await open.page.keyboard.press("Enter");
      return open;
    };
    await using viewer = await openAs(people[0]);
    await viewer.page.getByText("Consoles require the operator role").waitFor();
    await using operator = await openAs(people[1]);
    await operator.page.getByText(/^Connected/).waitFor({ timeout: timeoutMs });
    await operator.page.keyboard.type("status\r");
    await operator.page.locator(".xterm-accessibility").getByText("recordsWritten").first().waitFor();
    await service.client.call("users.remove", { params: { name: "oleg" } }, requestTimeout());
    await operator.page.getByText(/your session has expired|your session has expired/i).waitFor();
    const uses = async (): Promise<readonly string[]> => {
      const { items } = await service.client.call("audit.list", { query: {} }, requestTimeout());
      return items
        .filter(({ action }) => action === "vms.console")
        .map(({ actor, subject }) => `${actor} ${subject.split(" ").slice(1, 3).join(" ")}`);
    };
    await expect.poll(uses).toEqual(["oleg serial closed", "oleg serial opened"]);
  });
});
