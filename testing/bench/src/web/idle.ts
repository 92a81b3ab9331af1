/** Measures the network traffic of an idle Overview page. */
import type { Browser } from "playwright-core";
import type { ServerProcess } from "../server-process.ts";
import { visit } from "./visitor.ts";

const times = { settleMs: 5_000, measureMs: 60_000 } as const;

/** @returns the bytes on the wire in one minute, with the stream of events. */
export async function idleBytes(browser: Browser, server: ServerProcess): Promise<number> {
  await using visitor = await visit(browser, server);
  const { page } = visitor;
  const session = await page.context().newCDPSession(page);
  await session.send("Network.enable");
  await page.goto("/");
  await page.locator(".react-flow__node").first().waitFor();
  await page.waitForTimeout(times.settleMs);
  const bytes = new Map<string, number>();
  session.on("Network.dataReceived", ({ requestId: id, encodedDataLength: more }) =>
    bytes.set(id, (bytes.get(id) ?? 0) + more),
  );
  session.on("Network.loadingFinished", ({ requestId: id, encodedDataLength: all }) => bytes.set(id, all));
  await page.waitForTimeout(times.measureMs);
  return [...bytes.values()].reduce((sum, one) => sum + one, 0);
}
