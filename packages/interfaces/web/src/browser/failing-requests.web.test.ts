/** Dialogs and forms on a small screen, with requests that fail, lose their answer, or are clicked twice. */
import type { Locator, Page, Request } from "playwright-core";
import { expect, test } from "vitest";
import { settled, savePicture, visit } from "./browser.fixture.ts";
import { everyDialog } from "./dialogs.fixture.ts";
import { setStage } from "./stage.fixture.ts";
import { problemType } from "@trunkline/api";
import type { Problem } from "@trunkline/api";
import type { DialogPlace } from "./dialogs.fixture.ts";

const stage = setStage();
const laptop = { width: 1_366, height: 650 };
const call = () => ({ signal: AbortSignal.timeout(60_000) });
const message = "the store did not take the change";

const problem: Problem = {
  type: "urn:trunkline:error:store.failed",
  title: "The store has failed",
  status: 500,
  detail: message,
  instance: "1",
  code: "store.failed",
  hint: "Free some space on its disk, and repeat the request.",
  details: {},
};

const isChange = (request: Request): boolean =>
  request.method() !== "GET" && request.postData()?.includes('"dryRun":true') !== true;

/** Fails all changes from now on, and collects their addresses. */
async function failChanges(page: Page): Promise<readonly string[]> {
  const changes: string[] = [];
  await page.route("**/api/**", async (route) => {
    const request = route.request();
    if (!isChange(request)) return await route.fallback();
    changes.push(`${request.method()} ${request.url()} ${request.postData()}`);
    await route.fulfill({ status: problem.status, contentType: problemType, body: JSON.stringify(problem) });
  });
  return changes;
}

/** True if the middle of the element is in the window, and nothing covers it. */
const isVisible = async (element: Locator): Promise<boolean> =>
  await element.evaluate((own) => {
    const { x, y, width, height } = own.getBoundingClientRect();
    return own.contains(own.ownerDocument.elementFromPoint(x + width / 2, y + height / 2));
  });

async function expectVisibleError(page: Page, { name, address, open, fill }: DialogPlace): Promise<void> {
  await page.unrouteAll({ behavior: "wait" });
  await page.goto(address);
  await settled(page);
  await open?.(page);
  const dialog = page.getByRole("dialog");
  await fill?.(dialog);
  const button = dialog.locator("footer button").first();
  await button.click({ trial: true });
  const changes = await failChanges(page);
  await button.dblclick();
  const error = page.getByText(new RegExp(message, "i")).first();
  await error.waitFor();
  await expect.poll(async () => await isVisible(error)).toBe(true);
  expect(changes).toHaveLength(1);
  // Some dialogs close at once, and their error is a notice.
  const titles = await dialog.getByRole("heading", { level: 1 }).all();
  expect(await Promise.all(titles.map(isVisible))).not.toContain(false);
  await savePicture(page, `error ${name}`);
}

test("every dialog shows its error without scrolling, and a double click sends one request", async () => {
  const dialogs = (await everyDialog(stage.service)).filter(({ isPassive }) => isPassive !== true);
  await using open = await stage.openAsAdmin("/events", laptop);
  const failures: string[] = [];
  for (const place of dialogs)
    await expectVisibleError(open.page, place).catch((error: unknown) =>
      failures.push(`${place.name}: ${String(error)}`),
    );
  expect([...failures, ...open.faults]).toEqual([]);
});

test("a resource pool whose answer was lost is added once, and a second one of that name is refused", async () => {
  await using open = await stage.openAsAdmin("/cluster?pool=%2B", laptop);
  const { page } = open;
  const dialog = page.getByRole("dialog");
  const save = dialog.getByRole("button", { name: "Save" });
  const pools = async () => (await stage.service.client.call("pools.list", {}, call())).items.map(({ pool }) => pool);
  await dialog.getByLabel("Name", { exact: true }).fill("silver");
  await dialog.getByLabel("CPU limit (threads)").fill("4");
  await page.route("**/api/v1/pools/silver", async (route) => {
    await route.fetch();
    await route.abort();
  });
  await save.click();
  await dialog.getByText("The request may have been carried out").waitFor();
  await page.unrouteAll({ behavior: "wait" });
  await save.dblclick();
  await dialog.waitFor({ state: "detached" });
  const before = await pools();
  expect(before.map(({ name }) => name)).toEqual(["silver"]);
  await visit(page, "/events");
  await visit(page, "/cluster?pool=%2B");
  await dialog.getByLabel("Name", { exact: true }).fill("silver");
  await save.click();
  await dialog.getByText(/already exists/).waitFor();
  expect(await pools()).toEqual(before);
});
