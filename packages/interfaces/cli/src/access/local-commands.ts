import type { Command } from "commander";
import { TrunklineError } from "@trunkline/model";
import type { GlobalOptions } from "../context.ts";
import { note } from "../output/print.ts";

const ofStateFolder = /^(?:power-account|host power account|store|(?:fabric )?switch (?:add|test|remove)) /;
const withoutController = /^(?:serve|demo|lab|plan|simulate|(?:fabric )?switch read|fabric (?:report|import)) /;

const pathOf = (command: Command): string =>
  command.parent === null ? "" : `${pathOf(command.parent)}${command.name()} `;

/** Refuses `--server` for the commands that cannot reach a controller, so that they do not seem to have changed it. */
export function refuseServer(_: Command, command: Command): void {
  const path = pathOf(command);
  const isOfFolder = ofStateFolder.test(path);
  if (!isOfFolder && !withoutController.test(path)) return;
  const { server, json, stop } = command.optsWithGlobals<GlobalOptions & { readonly stop?: boolean }>();
  // `serve --stop` has its own advice.
  if (server !== undefined && stop !== true)
    throw new TrunklineError("usage.invalid", `${path}works only on this machine, so it cannot use --server`, {
      hint: isOfFolder ? "Run it on the controller's machine, without --server." : "Leave out --server.",
    });
  if (isOfFolder && json !== true && process.env["TRUNKLINE_URL"] !== undefined)
    note(`${path}uses the state folder of this machine, not the controller of TRUNKLINE_URL`);
}
