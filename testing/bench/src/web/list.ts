/** Measures the first display of a list, and the reaction of the VM filter to each key. */
import type { Browser, Page } from "playwright-core";
import type { ServerProcess } from "../server-process.ts";
import type { Load } from "./load.ts";
import { visit } from "./visitor.ts";

/** Variables that the scripts below set in the page. */
type PageVariables = typeof globalThis & { readonly firstRowsMs?: number; readonly answersMs?: readonly number[] };

/** A frame is painted after its animation callbacks, so the callback of the next frame runs after painting. */
const painted = "requestAnimationFrame(() => requestAnimationFrame(() => { RECORD }))";

const measureFirstRows = (selector: string, tables: number): string => `new MutationObserver((_, observer) => {
  if (document.querySelectorAll(${JSON.stringify(selector)}).length < ${tables}) return;
  observer.disconnect();
  ${painted.replace("RECORD", "globalThis.firstRowsMs = performance.now();")};
}).observe(document, { childList: true, subtree: true });`;

export async function firstLists(
  browser: Browser,
  server: ServerProcess,
  { visits }: Load,
  address: string,
  tables = 1,
  selector = "tbody:has(tr)",
): Promise<readonly number[]> {
  const figures: number[] = [];
  for (let count = 0; count < visits; count += 1) {
    await using visitor = await visit(browser, server, measureFirstRows(selector, tables));
    await visitor.page.goto(address);
    // Content Security Policy forbids evaluating strings, so this must be a function.
    const found = await visitor.page.waitForFunction(() => (globalThis as PageVariables).firstRowsMs);
    figures.push(Number(await found.jsonValue()));
  }
  return figures;
}

const measureFilter = `(() => {
  globalThis.answersMs = [];
  let typedMs;
  document.addEventListener("input", () => { typedMs = performance.now(); }, true);
  new MutationObserver(() => {
    if (typedMs === undefined) return;
    const beganMs = typedMs;
    typedMs = undefined;
    ${painted.replace("RECORD", "globalThis.answersMs.push(performance.now() - beganMs);")};
  }).observe(document.querySelector("tbody"), { childList: true });
})()`;

/** Time for pointing, clicking and moving the hand to the keyboard (Card, Moran, Newell 1980: 1.1 s and 0.4 s). */
const toTheFieldMs = 1_500;

export async function filterAnswers(
  browser: Browser,
  server: ServerProcess,
  { typed }: Load,
): Promise<readonly number[]> {
  await using visitor = await visit(browser, server);
  const { page } = visitor;
  await page.goto("/vms");
  await page.locator("tbody tr").first().waitFor();
  await page.evaluate(measureFilter);
  const field = page.getByLabel("Filter by name");
  await page.waitForTimeout(toTheFieldMs);
  for (const text of typed) {
    await field.focus();
    for (const key of text) await answered(page, async () => await page.keyboard.type(key));
    await answered(page, async () => await field.fill(""));
  }
  return await page.evaluate<number[]>("globalThis.answersMs");
}

async function answered(page: Page, act: () => Promise<void>): Promise<void> {
  const before = await page.evaluate<number>("globalThis.answersMs.length");
  await act();
  await page.waitForFunction((count) => ((globalThis as PageVariables).answersMs ?? []).length > count, before);
}
