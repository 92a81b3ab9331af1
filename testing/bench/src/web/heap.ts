/** Measures the memory of an open page while events arrive. Growth after its lists are full indicates a leak. */
import type { Browser, CDPSession } from "playwright-core";
import type { ServerProcess } from "../server-process.ts";
import type { Load } from "./load.ts";
import { visit } from "./visitor.ts";

export interface HeapFigures {
  readonly firstBytes: number;
  readonly lastBytes: number;
}

export async function followEvents(
  browser: Browser,
  server: ServerProcess,
  { eventsPerS, eventsS }: Load,
): Promise<HeapFigures> {
  await using visitor = await visit(browser, server);
  const { page } = visitor;
  await page.goto("/events");
  await page.getByRole("heading", { name: "Events" }).waitFor();
  const session = await page.context().newCDPSession(page);
  await server.publish((eventsPerS * eventsS) / 10, eventsPerS);
  const firstBytes = await heapOf(session);
  await server.publish((eventsPerS * eventsS * 9) / 10, eventsPerS);
  return { firstBytes, lastBytes: await heapOf(session) };
}

async function heapOf(session: CDPSession): Promise<number> {
  await session.send("HeapProfiler.collectGarbage");
  return (await session.send("Runtime.getHeapUsage")).usedSize;
}
