/** Measures the global search from each key until the results are painted. */
import type { Browser } from "playwright-core";
import type { ServerProcess } from "../server-process.ts";
import { visit } from "./visitor.ts";

type PageVariables = typeof globalThis & { readonly foundMs?: readonly number[] };

/** Checks every frame, because two keys may have the same results, which do not change the page. */
const measureSearch = `(() => {
  globalThis.foundMs = [];
  document.addEventListener("input", () => {
    const typedMs = performance.now();
    const checkResults = () => {
      if (document.querySelector("[role=listbox]")?.ariaBusy !== "false") requestAnimationFrame(checkResults);
      else requestAnimationFrame(() => globalThis.foundMs.push(performance.now() - typedMs));
    };
    requestAnimationFrame(checkResults);
  }, true);
})()`;

const queries = ["db-00012", "host-00031", "rack-00003", "52:54:00", "vlan 104"];

export async function searches(browser: Browser, server: ServerProcess): Promise<readonly number[]> {
  await using visitor = await visit(browser, server);
  const { page } = visitor;
  await page.goto("/hosts");
  await page.locator("tbody tr").first().waitFor();
  await page.keyboard.press("Control+k");
  const field = page.getByRole("combobox", { name: "Search or run a command" });
  await field.waitFor();
  await page.evaluate(measureSearch);
  // The first search waits until the service has read the network.
  await field.fill("rack");
  await page.waitForFunction(() => (globalThis as PageVariables).foundMs?.length === 1);
  let count = 1;
  for (const query of queries) {
    await page.keyboard.press("Control+a");
    for (const key of query) {
      await page.keyboard.type(key);
      count += 1;
      await page.waitForFunction((wanted) => ((globalThis as PageVariables).foundMs ?? []).length >= wanted, count);
    }
  }
  return (await page.evaluate<number[]>("globalThis.foundMs")).slice(1);
}
