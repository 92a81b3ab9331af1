/** Measures the frame rate of the topology map while the mouse drags it. */
import type { Browser } from "playwright-core";
import type { ServerProcess } from "../server-process.ts";
import { framesOf, marks } from "./frames.ts";
import type { Frames } from "./frames.ts";
import type { Load } from "./load.ts";
import { visit } from "./visitor.ts";

const categories = ["devtools.timeline", "disabled-by-default-devtools.timeline.frame", "blink.user_timing"];

export async function panMap(browser: Browser, server: ServerProcess, { panMs }: Load): Promise<Frames> {
  await using visitor = await visit(browser, server);
  const { page } = visitor;
  await page.goto("/topology");
  const map = page.locator(".react-flow__pane");
  await map.waitFor();
  const box = await map.boundingBox();
  const centre = { x: (box?.x ?? 0) + (box?.width ?? 0) / 2, y: (box?.y ?? 0) + (box?.height ?? 0) / 2 };
  await page.mouse.move(centre.x, centre.y);
  await page.mouse.down();
  await browser.startTracing(page, { categories });
  await page.evaluate(`performance.mark("${marks.began}")`);
  const startedMs = performance.now();
  for (let passedMs = 0; passedMs < panMs; passedMs = performance.now() - startedMs) {
    const angle = (passedMs / turnMs) * 2 * Math.PI;
    await page.mouse.move(centre.x + radiusPx * Math.sin(angle), centre.y + radiusPx * (1 - Math.cos(angle)) * 0.5);
  }
  await page.evaluate(`performance.mark("${marks.ended}")`);
  const trace = await browser.stopTracing();
  await page.mouse.up();
  return framesOf(trace.toString("utf8"));
}

const turnMs = 2_000;
const radiusPx = 200;
