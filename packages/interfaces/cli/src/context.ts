/** Resolves the inventory, lab and state folder of a command from options and environment variables. */
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { listLabs } from "@trunkline/lab";
import { TrunklineError, noHosts } from "@trunkline/model";
import type { Inventory } from "@trunkline/model";
import { joinUnnamedLab } from "./access/unnamed-lab.ts";
import { note } from "./output/note.ts";

export interface GlobalOptions {
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly inventory?: string;
  readonly lab?: string;
  readonly state?: string;
  readonly server?: string;
  /** Set by `access/own-hosts.ts`: prevents the automatic choice of a lab. */
  readonly ownHosts?: boolean;
}

/**
 * Returns the named inventory, or the inventory of the running lab. Loads the readers on demand, because a running
 * controller knows its hosts.
 */
export async function resolveInventory(options: GlobalOptions): Promise<Inventory> {
  const file = inventoryFile(options);
  if (file !== undefined) return (await import("./access/read-hosts.ts")).readInventory(file);
  const name = chosenLab(options);
  if (name !== undefined && !namesHosts(options)) joinUnnamedLab(name, stateFolder(options));
  if (name !== undefined) return (await import("./access/read-hosts.ts")).labInventory(name);
  const labs = options.ownHosts === true ? [] : listLabs();
  const [only] = labs;
  if (labs.length > 1)
    throw new TrunklineError("inventory.missing", `several labs are running: ${labs.join(", ")}`, {
      hint: `Choose one with --lab ${only ?? "NAME"}, or use --inventory FILE.`,
    });
  throw new TrunklineError("inventory.missing", "Trunkline knows no hosts yet");
}

export const namesHosts = (options: GlobalOptions): boolean =>
  (options.inventory ?? options.lab ?? process.env["TRUNKLINE_INVENTORY"] ?? process.env["TRUNKLINE_LAB"]) !==
  undefined;

const inventoryFile = (options: GlobalOptions): string | undefined =>
  options.inventory ?? (options.lab === undefined ? process.env["TRUNKLINE_INVENTORY"] : undefined);

/** Returns the named lab, or the only running lab. Returns undefined if an inventory is named or hosts were added. */
export function chosenLab(options: GlobalOptions): string | undefined {
  if (inventoryFile(options) !== undefined) return undefined;
  const named = options.lab ?? process.env["TRUNKLINE_LAB"];
  if (named !== undefined) return named;
  const labs = options.ownHosts === true ? [] : listLabs();
  return labs.length === 1 ? labs[0] : undefined;
}

/** @throws inventory.missing if a named inventory cannot be read. */
export async function inventoryOrNone(options: GlobalOptions): Promise<Inventory> {
  try {
    return await resolveInventory(options);
  } catch (error) {
    if (namesHosts(options) || !(error instanceof TrunklineError) || error.code !== "inventory.missing") throw error;
    if ("lab" in error.details) note(`Using no lab, because ${error.message}.`);
    return noHosts;
  }
}

export const namesState = (options: GlobalOptions): boolean =>
  (options.state ?? process.env["TRUNKLINE_STATE"]) !== undefined;

/** Each lab has its own folder, so that its controller is not mistaken for the controller of another lab. */
export function stateFolder(options: GlobalOptions): string {
  const named = options.state ?? process.env["TRUNKLINE_STATE"];
  if (named !== undefined) return named;
  const lab = chosenLab(options);
  return lab === undefined ? defaultFolder() : join(defaultFolder(), "labs", lab);
}

export const defaultFolder = (): string =>
  join(process.env["XDG_STATE_HOME"] ?? join(homedir(), ".local", "state"), "trunkline");

export function hasManagerFile(folder: string): boolean {
  const file = join(folder, "managers.logins.json");
  // The record of a removed manager has no entry. Versions before 0.5.0 removed their file with the last manager.
  return existsSync(file) ? readFileSync(file, "utf8").includes('"entry"') : existsSync(join(folder, "managers.json"));
}

export const journalPath = (options: GlobalOptions): string => join(stateFolder(options), "journal.db");

export function interruptSignal(onFirst: () => void): { readonly signal: AbortSignal; readonly release: () => void } {
  const controller = new AbortController();
  const onInterrupt = (): void => {
    // Leaves the line of a progress bar, to which the terminal has added "^C".
    if (process.stderr.isTTY) process.stderr.write("\n");
    onFirst();
    controller.abort(new Error("interrupted"));
    process.off("SIGINT", onInterrupt);
    process.off("SIGTERM", onInterrupt);
  };
  // A closed terminal refuses all output, and its signal may come twice.
  const onHangUp = (): void => {
    if (controller.signal.aborted) return;
    for (const stream of [process.stdout, process.stderr])
      stream.removeAllListeners("error").on("error", () => undefined);
    onInterrupt();
  };
  const release = (): void => {
    process.off("SIGINT", onInterrupt);
    process.off("SIGTERM", onInterrupt);
    process.off("SIGHUP", onHangUp);
  };
  process.on("SIGHUP", onHangUp);
  process.once("SIGINT", onInterrupt);
  process.once("SIGTERM", onInterrupt);
  return { signal: controller.signal, release };
}
