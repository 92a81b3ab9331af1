/**
 * Checks how every screen shows missing, refused, outdated and partial answers. The service is real; the tests delay or
 * change the requests between service and browser.
 */
import type { Page, Route } from "playwright-core";
import { problemOf, problemType, statusOfCode } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import type { ErrorCode, HostObservation } from "@trunkline/model";
import { beforeAll, expect, test, vi } from "vitest";
import { everyScreen } from "./addresses.fixture.ts";
import type { ScreenAddress } from "./addresses.fixture.ts";
import { expectAccessible, logIn, openPage, settled, visit } from "./browser.fixture.ts";
import { startService } from "./service.fixture.ts";
import { setStage } from "./stage.fixture.ts";

const stage = setStage();
let screens: readonly ScreenAddress[] = [];
beforeAll(async () => {
  screens = await everyScreen(stage.service);
});

/** Requests of the frame around the screens, which has its own ways to show problems. */
const framed = /\/api\/v1\/(?:me|about|automation|events|(?:disk-)?moves\?isOver=false&limit=100)$/;

const ofScreen = (url: URL): boolean => url.pathname.startsWith("/api/") && !framed.test(url.href);

const refuse =
  (code: ErrorCode) =>
  async (route: Route): Promise<void> =>
    await route.fulfill({
      status: statusOfCode[code],
      contentType: problemType,
      body: JSON.stringify(problemOf(new TrunklineError(code, "made up for this test"), "a-request")),
    });

const timeoutMs = 30_000;
// Each test opens every screen.
vi.setConfig({ testTimeout: 900_000 });

/** @returns addresses of the screens that do not show the state. */
async function screensWithout(
  page: Page,
  state: string,
  check: (address: string) => Promise<unknown>,
): Promise<string[]> {
  const missing: string[] = [];
  for (const { address } of screens) {
    await check(address);
    // The heading appears as soon as the screen's script is loaded, before its data.
    await page.getByRole("heading", { level: 1 }).waitFor();
    const shown = page.locator(`.tl-screen [data-state="${state}"]`).first();
    await shown.waitFor({ timeout: timeoutMs }).catch(() => missing.push(address));
  }
  return missing;
}

test.each<readonly [string, (route: Route) => Promise<void>]>([
  ["loading", async () => await new Promise(() => undefined)],
  ["error", refuse("internal.defect")],
  ["forbidden", refuse("auth.forbidden")],
  ["disconnected", async (route) => await route.abort()],
])("%s: every screen shows this state", async (state, answer) => {
  await using open = await stage.openAsAdmin("/events");
  const { page, faults } = open;
  await page.route(ofScreen, answer);
  await page.reload();
  expect(await screensWithout(page, state, async (address) => await visit(page, address))).toEqual([]);
  await expectAccessible(page);
  expect(faults).toEqual([]);
});

test("timeout: if the server does not answer within a minute, every screen says so and offers a retry", async () => {
  await using open = await stage.openAsAdmin("/events");
  const { page, faults } = open;
  await page.clock.install();
  await page.route(ofScreen, async () => await new Promise(() => undefined));
  await page.reload();
  const missing = await screensWithout(page, "timeout", async (address) => {
    await visit(page, address);
    // Otherwise the minute would pass while the script of the screen loads.
    await page.getByRole("heading", { level: 1 }).waitFor();
    const late = page.locator('.tl-screen [data-state="timeout"]').first();
    // On a busy machine, the first minutes may pass before the screen sends its requests.
    for (let minutes = 0; minutes < 10 && !(await late.isVisible()); minutes += 1) {
      await page.clock.fastForward(61_000);
      await page.waitForTimeout(1_000);
    }
  });
  expect(missing).toEqual([]);
  await page.getByRole("button", { name: "Retry" }).first().waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});

test("stale: every screen keeps its data and shows the age", async () => {
  await using open = await stage.openAsAdmin("/events");
  const { page, faults } = open;
  const missing = await screensWithout(page, "degraded", async (address) => {
    await page.unroute(ofScreen);
    await visit(page, address);
    await settled(page);
    await page.route(ofScreen, async (route) => await route.abort());
    // Data is refreshed when the page becomes visible again, unless it is younger than one second.
    await page.waitForTimeout(1_500);
    await page.evaluate("window.dispatchEvent(new Event('visibilitychange'))");
  });
  expect(missing).toEqual([]);
  await expectAccessible(page);
  expect(faults).toEqual([]);
});

test("partial: an unreachable host is shown and breaks no screen", async () => {
  await using open = await stage.openAsAdmin("/events");
  const { page, faults } = open;
  const silence = { kind: "unreachable", since: "2026-01-01T00:00:00.000Z", why: "no route to it" } as const;
  const silenced = (host: HostObservation): HostObservation =>
    host.name === "ada" ? { ...host, reach: silence, figures: null } : host;
  await page.route(/\/api\/v1\/hosts(?:\/ada)?$/, async (route) => {
    const response = await route.fetch();
    const answer = (await response.json()) as HostObservation | { readonly items: readonly HostObservation[] };
    const json = "items" in answer ? { items: answer.items.map(silenced) } : silenced(answer);
    await route.fulfill({ response, json });
  });
  const alarm = { id: "host-silent:ada", kind: "host-silent", severity: "critical", title: "ada does not answer" };
  await page.route(/\/api\/v1\/alarms$/, async (route) => {
    await route.fulfill({ json: { items: [{ ...alarm, why: silence.why, since: silence.since, host: "ada" }] } });
  });
  const expectedTexts: Readonly<Record<string, string>> = {
    overview: "ada does not answer",
    hosts: "Unreachable",
    host: "Unreachable",
    vms: "1 of 4 hosts unreachable: ada",
  };
  const broken: string[] = [];
  for (const { name, address } of screens) {
    await visit(page, address);
    await settled(page);
    const words = expectedTexts[name];
    if (words !== undefined) await page.locator(".tl-screen").getByText(words).first().waitFor();
    if ((await page.locator('[data-state="error"]').count()) > 0) broken.push(address);
  }
  expect(broken).toEqual([]);
  expect(faults).toEqual([]);
});

test("empty: without hosts, every screen explains what is missing", async () => {
  await using fresh = await startService("without hosts");
  await using open = await openPage(stage.browser, fresh);
  const { page, faults } = open;
  await logIn(page, fresh.adminToken);
  const silent: string[] = [];
  // Settings always show the current user, so they are never empty.
  for (const { address } of screens.filter(({ name }) => name !== "settings")) {
    await visit(page, address);
    await settled(page);
    const kinds = ["empty", "all-good", "not-checked", "not-found"]
      .map((kind) => `.tl-screen [data-state="${kind}"]`)
      .join(", ");
    await page
      .locator(kinds)
      .first()
      .waitFor({ timeout: timeoutMs })
      .catch(() => silent.push(address));
  }
  expect(silent).toEqual([]);
  expect(faults).toEqual([]);
});
