/**
 * Takes pictures of the screens with the simulated cluster:
 *
 *   npm run pictures -w @trunkline/web                       updates docs/pictures/screens
 *   npm run pictures -w @trunkline/web -- FOLDER [/hosts ...]  writes pictures of whole pages, and without addresses also
 *                                                            of dialogs, in three widths and both themes to FOLDER
 */
import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { everyScreen, migrate } from "./addresses.fixture.ts";
import { logIn, openPage, settled, startBrowser } from "./browser.fixture.ts";
import { everyDialog } from "./dialogs.fixture.ts";
import type { DialogPlace } from "./dialogs.fixture.ts";
import { startService } from "./service.fixture.ts";
import { inAllViews } from "./views.fixture.ts";

const maxPolls = 60;
const ofDocs = join(import.meta.dirname, "../../../../../docs/pictures/screens");
const [folder, ...addresses] = process.argv.slice(2);
const target = folder === undefined ? ofDocs : resolve(process.env["INIT_CWD"] ?? "", folder);

mkdirSync(target, { recursive: true });
await using service = await startService();
await using browser = await startBrowser();
await portsCounted();
/** Addresses that show a form with data instead of an empty form. */
const filled: Readonly<Record<string, string>> = {
  migrate: "/migrate?vm=web-02&target=edsger",
};
/** The manual has no picture of these screens, because the simulated cluster leaves them almost empty. */
const emptyScreens = new Set(["console", "managers", "switches"]);
const screens = (await everyScreen(service)).map(({ name, address }) => ({ name, address: filled[name] ?? address }));
const places: readonly DialogPlace[] =
  addresses.length > 0
    ? addresses.map((address) => ({ name: nameOf(address), address }))
    : folder === undefined
      ? screens.filter(({ name }) => !emptyScreens.has(name))
      : [...screens, ...(await everyDialog(service)).map((place) => ({ ...place, name: `dialog-${place.name}` }))];
await using open = await openPage(browser, service);
const { page, faults } = open;
await logIn(page, service.adminToken);
for (const { name, address, open: openDialog } of places) {
  await page.setViewportSize({ width: 1_440, height: 900 });
  await page.goto(address);
  await settled(page);
  await openDialog?.(page);
  if (["overview", "migrate", "maintenance", "recommendations"].includes(name))
    await page.locator(".tl-labels").first().waitFor();
  if (address.startsWith("/migrate?vm="))
    await page.getByRole("button", { name: /^Migrate to /, disabled: false }).waitFor();
  if (address.endsWith("/console")) await page.getByText(/^Connected/).waitFor();
  await page
    .getByText(/^Checking\b/)
    .first()
    .waitFor({ state: "detached" });
  const take = async (view: string): Promise<void> =>
    void (await page.screenshot({ path: join(target, `${name}-${view}.png`) }));
  if (folder === undefined) await take("light");
  else await inAllViews(page, take);
}
for (const fault of faults) process.stderr.write(`${fault}\n`);

// The guide to measured traffic shows this picture.
if (folder === undefined) {
  await migrate(service, "app-01", "edsger");
  await page.setViewportSize({ width: 1_280, height: 1_400 });
  await page.goto("/migrate?vm=db-01&target=edsger");
  await page.locator(".tl-labels").first().waitFor();
  await page.locator(".tl-migrate__form > :last-child").screenshot({ path: join(target, "../path.png") });
}

// The README shows the end of this story.
if (folder === undefined || addresses.includes("/")) {
  await using demo = await startService("demo");
  await using story = await openPage(browser, demo, { width: 1_440 });
  await logIn(story.page, demo.adminToken);
  await story.page.getByRole("button", { name: "An evacuation fills an uplink" }).click();
  const charts = story.page.getByRole("region", { name: "The uplink of ada" });
  await charts.locator("canvas").last().waitFor({ timeout: 300_000 });
  await charts.screenshot({ path: join(target, folder === undefined ? "../uplink.png" : "uplink.png") });
}

/** Waits until link loads are measured, because the predictions in the pictures depend on them. */
async function portsCounted(): Promise<void> {
  for (let attempt = 0; attempt < maxPolls; attempt += 1) {
    const { fabric } = await service.client.call("fabric.show", {}, { signal: AbortSignal.timeout(30_000) });
    if (fabric.links.some(({ measured }) => measured !== undefined)) return;
    await pause(1_000);
  }
}

function nameOf(address: string): string {
  return address === "/" ? "overview" : address.replaceAll(/[^a-z0-9]+/gi, "-").replace(/^-|-$/g, "");
}
