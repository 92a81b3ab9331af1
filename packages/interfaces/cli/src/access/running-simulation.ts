/** `serve --simulated` keeps its data in a subfolder of the state folder. Commands find it with the same options. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { namesHosts, namesState, stateFolder } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { note } from "../output/note.ts";
import { pathOf } from "./installed-service.ts";
import { hasOwnHosts } from "./own-hosts.ts";

export const simulationFolder = (folder: string): string => join(folder, "simulated");

/** Commands that begin to use real hosts, or that use no controller. */
const withoutSimulation =
  /^(?:host add|manager add|(?:fabric )?switch (?:add|read)|store|demo|lab|simulate|plan|help|completion)\b/;

/** A state folder with its own hosts or controller never stands for its simulation. */
export async function chooseSimulation(program: Command, command: Command): Promise<void> {
  const options = command.optsWithGlobals<GlobalOptions & { readonly stop?: boolean; readonly simulated?: boolean }>();
  const path = pathOf(command);
  if (path === "serve" ? options.stop !== true || options.simulated === true : withoutSimulation.test(path)) return;
  if (namesHosts(options) || (options.server ?? process.env["TRUNKLINE_URL"]) !== undefined) return;
  if ("config" in options) return;
  const folder = stateFolder(options);
  const simulation = simulationFolder(folder);
  if (!existsSync(simulation)) return;
  const { announced } = await import("./announced.ts");
  if (announced(simulation) === undefined || announced(folder) !== undefined || (await hasOwnHosts(folder))) return;
  if (!namesState(options) && options.json !== true) note("using the simulated cluster");
  program.setOptionValue("state", simulation);
}
