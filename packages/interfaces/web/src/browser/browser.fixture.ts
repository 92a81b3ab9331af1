/**
 * Runs the distribution's chromium with Playwright, and checks what must hold on every page: no violation of the
 * content security policy, no script error, no request to another origin, no problem found by axe.
 */
import { accessSync, constants } from "node:fs";
import { delimiter, join } from "node:path";
import axe from "axe-core";
import { chromium } from "playwright-core";
import type { Browser, Page } from "playwright-core";
import { expect } from "vitest";
import type { ServiceFixture } from "./service.fixture.ts";

export { setup as buildPages } from "./build-pages.ts";
export { administratorsNetwork } from "./lab-network.fixture.ts";

const names = ["chromium", "chromium-browser", "google-chrome"];

export function findBrowser(): string | undefined {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  return folders.flatMap((folder) => names.map((name) => join(folder, name))).find(isProgram);
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

export const hasBrowser = (): boolean => findBrowser() !== undefined;

export async function startBrowser(): Promise<Browser> {
  const executablePath = findBrowser();
  if (executablePath === undefined) throw new Error(`none of ${names.join(", ")} is on the PATH`);
  return await chromium.launch({ executablePath });
}

export interface OpenPage extends AsyncDisposable {
  readonly page: Page;
  /** Script errors, policy violations and requests to other origins since the page was opened. */
  readonly faults: readonly string[];
}

export interface PageSpec {
  readonly theme?: "light" | "dark";
  readonly width?: number;
  readonly height?: number;
}

/** Opens a page in a new browser context without a login. */
export async function openPage(
  browser: Browser,
  service: Pick<ServiceFixture, "url">,
  spec: PageSpec = {},
): Promise<OpenPage> {
  const { theme = "light", width = 1_280, height = 800 } = spec;
  const context = await browser.newContext({
    baseURL: service.url,
    colorScheme: theme,
    viewport: { width, height },
    reducedMotion: "reduce",
  });
  // High because test machines can be slow. The timeout only prevents hanging.
  context.setDefaultTimeout(60_000);
  const page = await context.newPage();
  const faults: string[] = [];
  page.on("pageerror", (error) => void faults.push(String(error)));
  page.on("console", (message) => {
    // The browser logs failed requests as errors. The pages handle them, so they are not faults.
    if (message.type() === "error" && !message.text().startsWith("Failed to load resource"))
      faults.push(message.text());
  });
  page.on("request", (request) => {
    if (!/^(?:data|blob):/.test(request.url()) && new URL(request.url()).origin !== new URL(service.url).origin)
      faults.push(`a request left for ${request.url()}`);
  });
  const close = async (): Promise<void> => {
    // Intercepted requests may still be pending.
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await context.close();
  };
  return { page, faults, [Symbol.asyncDispose]: close };
}

/** Logs in without the form, which is tested separately, and opens a page. */
export async function logIn(page: Page, token: string, path = "/"): Promise<void> {
  const answer = await page.context().request.post("/api/v1/login/token", { data: { token } });
  expect(answer.ok()).toBe(true);
  await page.goto(path);
  await page.getByRole("navigation", { name: "Screens" }).waitFor();
}

/** Opens another screen as links do, which is much faster than loading the pages again. */
export async function visit(page: Page, address: string): Promise<void> {
  const left = "data-left";
  await page.evaluate(`document.querySelector("h1")?.setAttribute("${left}", "");
    history.pushState(null, "", ${JSON.stringify(address)});
    dispatchEvent(new PopStateEvent("popstate"));`);
  await page.locator(`h1[${left}]`).waitFor({ state: "detached" });
}

/** Saves the page if `TRUNKLINE_PICTURES` names a folder. */
export async function savePicture(page: Page, name: string): Promise<void> {
  const folder = process.env["TRUNKLINE_PICTURES"];
  if (folder !== undefined) await page.screenshot({ path: join(folder, `${name.replaceAll(/\W+/g, "-")}.png`) });
}

/** Waits until the screen and all its data are loaded. */
export async function settled(page: Page): Promise<void> {
  await page.getByRole("heading", { level: 1 }).waitFor();
  await page.locator('[data-state="loading"]').first().waitFor({ state: "detached" });
}

interface AxeResult {
  readonly violations: readonly { readonly id: string; readonly nodes: readonly { readonly html: string }[] }[];
}

/**
 * Runs axe, which covers a part of WCAG 2.2 AA, including contrast.
 *
 * @param rules all rules by default
 */
export async function expectAccessible(page: Page, rules?: readonly string[]): Promise<void> {
  if (!(await page.evaluate<boolean>("'axe' in window"))) await page.evaluate(axe.source);
  const options = { resultTypes: ["violations"], ...(rules === undefined ? {} : { runOnly: rules }) };
  const { violations } = await page.evaluate<AxeResult>(`axe.run(${JSON.stringify(options)})`);
  expect(violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(" | ")}`)).toEqual([]);
}
