/**
 * Keeps real hosts and a lab on the same machine apart. A running lab is chosen automatically only if the usual state
 * folder has no added hosts. `host add` never chooses a lab, because a lab's state is deleted with the lab.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { listLabs } from "@trunkline/lab";
import { defaultFolder, hasManagerFile, namesHosts, namesState } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { pathOf } from "./installed-service.ts";

export async function chooseOwnHosts(program: Command, command: Command): Promise<void> {
  if (await meansOwnHosts(command.optsWithGlobals(), pathOf(command))) program.setOptionValue("ownHosts", true);
}

export async function meansOwnHosts(options: GlobalOptions, path: string): Promise<boolean> {
  const isNamed =
    namesHosts(options) || namesState(options) || (options.server ?? process.env["TRUNKLINE_URL"]) !== undefined;
  if (isNamed || path.startsWith("lab ") || listLabs().length === 0) return false;
  return path === "host add" || path === "manager add" || (await hasOwnHosts(defaultFolder()));
}

/** Whether hosts or managers were added to this state folder. */
export async function hasOwnHosts(folder: string): Promise<boolean> {
  if (hasManagerFile(folder)) return true;
  if (!["journal.db", "database.json"].some((name) => existsSync(join(folder, name)))) return false;
  const { openStateStore } = await import("./state-store.ts");
  try {
    const store = await openStateStore({ state: folder }, true);
    try {
      return (await store.intents.hosts()).length > 0;
    } finally {
      await store.close();
    }
  } catch {
    // The command that needs this store reports its errors.
    return false;
  }
}
