import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import type { AnswerOf, Client } from "@trunkline/api";
import { parse } from "yaml";
import { messageOf, tableLines } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { withClient } from "../access/open-client.ts";
import type { GlobalOptions } from "../context.ts";
import { note, printJson, printText } from "../output/print.ts";

type Setting = AnswerOf<"service.set">;
type Value = Setting["value"];

export function addSettingCommands(program: Command): void {
  const setting = program.command("setting").description("settings that can be changed while the controller runs");
  setting
    .command("list")
    .option("--all", "include settings that only the configuration file can change")
    .description("list all settings with their values and sources")
    .action(async (_: unknown, command: Command) => {
      const { all = false, ...options } = command.optsWithGlobals<GlobalOptions & { readonly all?: boolean }>();
      const { items } = await withClient(
        options,
        { acts: false, needsService: true },
        async ({ client }) => await client.call("service.configuration", {}, { signal: requestTimeout() }),
      );
      const shown = items.filter(({ isChangeable }) => all || isChangeable === true);
      if (options.json === true) printJson({ settings: shown });
      else
        printText(
          tableLines(shown, [
            { title: "SETTING", value: ({ path }) => path },
            { title: "VALUE", value: ({ value }) => textOf(value) },
            { title: "FROM", value: ({ from = "" }) => from },
            { title: "MEANING", value: ({ meaning }) => meaning },
          ]),
        );
    });
  setting
    .command("set")
    .argument("<setting>", "name of the setting, such as balance.automation")
    .argument("<value>", 'new value; write several in brackets and quotes: "[mon-fri 19:00-07:00, sat-sun]"')
    .description("change a setting immediately and permanently")
    .action(async (path: string, value: string, _: unknown, command: Command) => {
      const parsed: unknown = parse(value);
      // Lists contain text, also if an entry such as a port looks like a number.
      const asText = (entry: unknown): unknown => (typeof entry === "number" ? String(entry) : entry);
      await change(
        path,
        (Array.isArray(parsed) ? parsed.map(asText) : parsed) as Value,
        command.optsWithGlobals<GlobalOptions>(),
      );
    });
  setting
    .command("reset")
    .argument("<setting>")
    .description("reset a setting to its default")
    .action(async (path: string, _: unknown, command: Command) => {
      await change(path, null, command.optsWithGlobals<GlobalOptions>());
    });
}

async function change(path: string, value: Value, options: GlobalOptions): Promise<void> {
  const { now, warnings } = await withClient(options, { acts: true, needsService: true }, async ({ client }) => {
    const call = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    const setting = await client.call("service.set", { body: { path, value } }, call);
    return { now: setting, warnings: await warningsOf(client, setting) };
  });
  const isConverted =
    typeof value === "string" && (typeof now.value === "number" || (value === "automatic" && now.value !== value));
  if (options.json === true) printJson({ ...now, ...(warnings.length > 0 && { warnings }) });
  else printText(`${now.path} is ${isConverted ? `${value} (stored as ${textOf(now.value)})` : textOf(now.value)}`);
  for (const warning of warnings) note(`warning: ${warning}`);
}

/** Reports entries of a list that match nothing. Never rejects, because the setting is already changed. */
async function warningsOf(client: Client, { path, value }: Setting): Promise<readonly string[]> {
  if (!Array.isArray(value) || value.length === 0) return [];
  try {
    const { items } = await client.call("alarms.list", {}, { signal: requestTimeout("long") });
    return items.flatMap(({ id, title }) => (id.startsWith(`name-unmatched:setting ${path} `) ? [title] : []));
  } catch (error) {
    return [`could not check the names in ${path}: ${messageOf(error)}`];
  }
}

const textOf = (value: Value): string =>
  value === null ? "-" : typeof value === "object" ? value.join(", ") || "none" : String(value);
