/**
 * Finds the state folder of the service that systemd runs on this machine. Root has a different state folder of its
 * own, so a backup restored there would not reach the service.
 */
import { accessSync, constants, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { listLabs } from "@trunkline/lab";
import { TrunklineError } from "@trunkline/model";
import { defaultFolder, namesHosts, namesState } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { readUnitService } from "./systemd-unit.ts";
import type { UnitService } from "./systemd-unit.ts";

const unitName = "trunkline.service";

/**
 * @returns undefined if the unit does not run `trunkline serve`.
 * @throws config.invalid for a broken configuration.
 */
export async function serviceFolder(unit: UnitService | undefined): Promise<string | undefined> {
  if (unit?.command.includes("serve") !== true) return undefined;
  const { command, environment } = unit;
  const config = optionOf(command, "--config");
  return (
    optionOf(command, "--state") ??
    (config === undefined ? undefined : await configuredFolder(config)) ??
    environment["TRUNKLINE_STATE"] ??
    join(environment["XDG_STATE_HOME"] ?? join(homeOf(unit), ".local", "state"), "trunkline")
  );
}

async function configuredFolder(config: string): Promise<string | undefined> {
  // Without a readable configuration, the unit's environment names the folder.
  if (!existsSync(config) || !mayName(config, "stateFolder")) return undefined;
  return (await import("./configured-folder.ts")).configuredFolder(config);
}

/**
 * Avoids loading the schema if the configuration does not contain the field. Returns true if the file is unreadable.
 */
function mayName(config: string, field: string): boolean {
  try {
    return readFileSync(config, "utf8").includes(field);
  } catch {
    return true;
  }
}

export interface Folders {
  readonly own: string;
  readonly service: string | undefined;
  readonly hasStore: (folder: string) => boolean;
  readonly mayUse: (folder: string) => boolean;
  readonly isServiceEnabled: boolean;
  /** True if the command names a configuration with --config. */
  readonly isServiceMeant: boolean;
}

/**
 * Chooses the state folder. `store` commands use the service's store unless only the user has one. Other commands use
 * the user's store unless only the service has one.
 * @param path of the command, such as `store backup`.
 * @returns undefined for the user's own folder.
 * @throws usage.invalid if the choice is ambiguous or the user may not open the store.
 */
export function chooseFolder(path: string, folders: Folders): string | undefined {
  const { own, service, hasStore, mayUse, isServiceEnabled, isServiceMeant } = folders;
  if (service === undefined || service === own) return undefined;
  const isOfStore = path.startsWith("store ");
  const isUsed = hasStore(service) || isServiceEnabled || isServiceMeant;
  if (!mayUse(service)) {
    if (!isOfStore || hasStore(own)) return undefined;
    throw new TrunklineError("usage.invalid", `this user cannot open the store of the service in ${service}`, {
      hint: "Run the command as root, or choose your own folder with --state.",
    });
  }
  if (!isOfStore) return isServiceMeant || (isUsed && !hasStore(own)) ? service : undefined;
  if (isUsed || !hasStore(own)) return service;
  if (path === "store backup") return undefined;
  throw new TrunklineError(
    "usage.invalid",
    `there are two stores: that of the service in ${service}, and yours in ${own}`,
    {
      hint: `Choose one with --state ${service} or --state ${own}`,
    },
  );
}

export async function chooseServiceFolder(program: Command, command: Command): Promise<void> {
  const folder = await serviceStateFolder(command.optsWithGlobals(), pathOf(command));
  if (folder !== undefined) program.setOptionValue("state", folder);
}

export async function serviceStateFolder(
  options: GlobalOptions & { readonly config?: string },
  path: string,
): Promise<string | undefined> {
  if (namesState(options) || (options.server ?? process.env["TRUNKLINE_URL"]) !== undefined) return undefined;
  if (/^(?:serve|simulate|lab|help)\b/.test(path)) return undefined;
  const isOfStore = path.startsWith("store ");
  if (!isOfStore && options.config === undefined && (namesHosts(options) || listLabs().length > 0)) return undefined;
  const unit = readUnitService(unitName);
  if (unit === undefined) return undefined;
  if (options.config !== undefined && (await folderOrNone(options.config)) !== undefined) return undefined;
  const service = await serviceFolder(unit).catch((error: unknown) => {
    // The doctor reports configuration errors. Other commands work without the service.
    if (!isOfStore) return unit.environment["TRUNKLINE_STATE"];
    throw error;
  });
  return chooseFolder(path, {
    own: defaultFolder(),
    service,
    hasStore: (one) => ["journal.db", "database.json"].some((name) => existsSync(join(one, name))),
    mayUse,
    isServiceEnabled: existsSync(`/etc/systemd/system/multi-user.target.wants/${unitName}`),
    isServiceMeant: options.config !== undefined,
  });
}

/** Ignores configuration errors, because the command itself reports them. */
const folderOrNone = async (config: string): Promise<string | undefined> =>
  await configuredFolder(config).catch(() => undefined);

export const pathOf = (command: Command): string =>
  command.parent?.parent ? `${pathOf(command.parent)} ${command.name()}` : command.name();

function optionOf(words: readonly string[], name: string): string | undefined {
  const at = words.findIndex((word) => word === name || word.startsWith(`${name}=`));
  const word = words[at];
  return word === name ? words[at + 1] : word?.slice(name.length + 1);
}

function homeOf({ environment, user }: UnitService): string {
  const named = environment["HOME"];
  if (named !== undefined) return named;
  const account = readFileSync("/etc/passwd", "utf8")
    .split("\n")
    .find((line) => line.startsWith(`${user ?? "root"}:`));
  return account?.split(":")[5] ?? "/";
}

function mayUse(folder: string): boolean {
  if (!existsSync(folder)) return process.getuid?.() === 0;
  try {
    accessSync(folder, constants.R_OK | constants.W_OK | constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
