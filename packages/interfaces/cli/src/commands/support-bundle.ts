import { execFile } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { arch, release, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import type { Command } from "commander";
import type { Client } from "@trunkline/api";
import { withoutSecrets } from "@trunkline/config";
import { TrunklineError, messageOf, moveId } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { withClient } from "../access/open-client.ts";
import { stateFolder } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { examine } from "../doctor/examine.ts";
import { thisMachine } from "../doctor/this-machine.ts";
import { limits } from "../limits.ts";
import { printJson, printText } from "../output/print.ts";
import { serviceLog } from "../support/service-log.ts";
import { version } from "../version.ts";

interface BundleOptions extends GlobalOptions {
  readonly move: readonly string[];
  readonly output?: string;
}

export function addSupportBundleCommand(program: Command): void {
  program
    .command("support-bundle")
    .description("collect logs and settings for a bug report, without secrets")
    .option(
      "--move <migration>",
      "include the migration with this full ID; repeatable (default: the newest 20 migrations)",
      collect,
      [],
    )
    .option("-o, --output <file>", "output file (default: trunkline-support-TIME.tar.gz)")
    .action(async (_: unknown, command: Command) => {
      await bundle(command.optsWithGlobals<BundleOptions>());
    });
}

const collect = (value: string, before: readonly string[]): readonly string[] => [...before, value];

async function bundle(options: BundleOptions): Promise<void> {
  const stamp = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "");
  const name = `trunkline-support-${stamp}`;
  const file = resolve(options.output ?? `${name}.tar.gz`);
  if (existsSync(file))
    throw new TrunklineError("usage.invalid", `${file} already exists and was not changed`, {
      hint: "Choose another file with --output.",
    });
  const work = mkdtempSync(join(tmpdir(), "trunkline-support-"));
  try {
    const parts = await partsOf(options);
    mkdirSync(join(work, name));
    for (const [part, text] of Object.entries(parts)) writeFileSync(join(work, name, part), text);
    await archive(work, name, file);
    if (options.json === true) printJson({ file, parts: Object.keys(parts) });
    else
      printText([
        `${file}: ${Object.keys(parts).join(", ")}`,
        "Check the file before you send it: it contains names of hosts and VMs.",
      ]);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

async function archive(folder: string, name: string, file: string): Promise<void> {
  try {
    await promisify(execFile)("tar", ["-czf", file, "-C", folder, name]);
  } catch (cause) {
    throw new TrunklineError("usage.invalid", `${file} could not be written: ${messageOf(cause)}`, {
      cause,
      hint: "Choose another folder with --output.",
    });
  }
}

/** Replaces an unavailable part with the reason, because bundles are often made while something does not respond. */
async function partsOf(options: BundleOptions): Promise<Readonly<Record<string, string>>> {
  const versions = { trunkline: version, node: process.versions.node, kernel: release(), architecture: arch() };
  const asked = await orWhy(
    async () => await withClient(options, { acts: false, needsInventory: false }, ({ client }) => ask(client, options)),
  );
  const doctor = await orWhy(async () => await examine(options, thisMachine()));
  return {
    "versions.json": jsonOf(versions),
    "controller.json": jsonOf(asked),
    "doctor.json": jsonOf(doctor),
    "service.log": await serviceLog(stateFolder(options)),
  };
}

async function ask(client: Client, { move }: BundleOptions) {
  const ids =
    move.length > 0
      ? move.map((id) => moveId(id))
      : (
          await client.call("moves.list", { query: { limit: limits.supportMoves } }, { signal: requestTimeout() })
        ).items.map(({ request }) => request.id);
  const journal = async (id: (typeof ids)[number]) => ({
    ...(await client.call("moves.show", { params: { id } }, { signal: requestTimeout() })),
    transitions: (await client.call("moves.transitions", { params: { id } }, { signal: requestTimeout() })).items,
  });
  return {
    about: await orWhy(async () => await client.call("service.about", {}, { signal: requestTimeout() })),
    configuration: await orWhy(
      async () => await client.call("service.configuration", {}, { signal: requestTimeout() }),
    ),
    moves: await Promise.all(ids.map(async (id) => await orWhy(async () => await journal(id)))),
  };
}

async function orWhy<T>(work: () => Promise<T>): Promise<T | { readonly error: unknown }> {
  try {
    return await work();
  } catch (error) {
    return { error: error instanceof TrunklineError ? error.toJSON() : messageOf(error) };
  }
}

const jsonOf = (value: unknown): string => `${JSON.stringify(withoutSecrets(value), null, 2)}\n`;
