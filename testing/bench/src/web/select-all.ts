import type { Browser } from "playwright-core";
import type { ServerProcess } from "../server-process.ts";
import type { Load } from "./load.ts";
import { visit } from "./visitor.ts";

type PageVariables = typeof globalThis & { readonly planMs?: number };

/**
 * Presses "Select all 20,000" and then "Migrate 20,000 VMs" as soon as it is there. Measures from the first click until
 * the plan is painted. Playwright's own search for buttons would take a large part of this time.
 */
const measurePlan = `(() => {
  const button = (text) => [...document.querySelectorAll("button")].find((each) => text.test(each.textContent));
  const clickedMs = performance.now();
  let hasAsked = false;
  const observer = new MutationObserver(() => {
    const migrate = hasAsked ? undefined : button(/^Migrate \\d+,?\\d{3} VMs$/);
    if (migrate !== undefined) {
      hasAsked = true;
      setTimeout(() => migrate.click());
    }
    if (![...document.querySelectorAll("caption")].some((each) => each.textContent === "Migrations by host")) return;
    observer.disconnect();
    requestAnimationFrame(() => requestAnimationFrame(() => {
      globalThis.planMs = performance.now() - clickedMs;
    }));
  });
  observer.observe(document.body, { childList: true, subtree: true, characterData: true });
  button(/^Select all \\d/).click();
})()`;

export async function plansOfAll(
  browser: Browser,
  server: ServerProcess,
  { visits }: Load,
): Promise<readonly number[]> {
  const figures: number[] = [];
  for (let count = 0; count < visits; count += 1) {
    await using visitor = await visit(browser, server);
    const { page } = visitor;
    await page.goto("/vms");
    await page.getByLabel("Select all on this page").check();
    await page.getByRole("button", { name: /^Select all \d/ }).waitFor();
    await page.evaluate(measurePlan);
    const found = await page.waitForFunction(() => (globalThis as PageVariables).planMs);
    figures.push(Number(await found.jsonValue()));
  }
  return figures;
}
