/**
 * One address for every screen. Screens are found by their files, so tests and pictures include new ones automatically.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { hostName } from "@trunkline/model";
import type { ScreenEntry } from "../app/screen.ts";
import type { ServiceFixture } from "./service.fixture.ts";

export interface ScreenAddress {
  /** Name of the screen's folder. */
  readonly name: string;
  readonly path: string;
  readonly address: string;
}

const folder = join(import.meta.dirname, "../screens");

/** @param service must run a simulated cluster. A VM is migrated if there is no finished migration yet. */
export async function everyScreen(service: ServiceFixture): Promise<readonly ScreenAddress[]> {
  const [vm, move] = [await vmOf(service), await finishedMove(service)];
  const places = readdirSync(folder).map(async (name): Promise<ScreenAddress> => {
    const { screen } = (await import(join(folder, name, "screen.ts"))) as { readonly screen: ScreenEntry };
    const id = name === "move" ? move : vm;
    return {
      name,
      path: screen.path,
      address: screen.path.replace(":name", name === "switch" ? "rack-a" : "ada").replace(":id", id),
    };
  });
  return await Promise.all(places);
}

const requestTimeout = (): { readonly signal: AbortSignal } => ({ signal: AbortSignal.timeout(30_000) });

async function vmOf({ client }: ServiceFixture): Promise<string> {
  const { items } = await client.call("vms.list", { query: { name: "web-01" } }, requestTimeout());
  return items[0]?.id ?? "";
}

async function finishedMove(service: ServiceFixture): Promise<string> {
  const { items } = await service.client.call("moves.list", { query: { isOver: true, limit: 1 } }, requestTimeout());
  return items[0]?.request.id ?? (await migrate(service, "mail", "edsger"));
}

/** Returns the ID of the migration after its end. */
export async function migrate({ client }: ServiceFixture, vm: string, target: string): Promise<string> {
  const body = { vm, target: hostName(target) };
  const answer = await client.call("moves.create", { body }, requestTimeout());
  if (!("request" in answer)) throw new TypeError("a request for a move was answered with a preview");
  const params = { id: answer.request.id };
  while ((await client.call("moves.show", { params }, requestTimeout())).report === null) await pause(500);
  return params.id;
}
