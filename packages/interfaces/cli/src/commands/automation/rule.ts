import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import { hostName } from "@trunkline/model";
import type { RuleKind, RulePreview, RuleStatus } from "@trunkline/model";
import { requestTimeout } from "../../access/request-timeout.ts";
import { withClient } from "../../access/open-client.ts";
import type { GlobalOptions } from "../../context.ts";
import { printJson, printText } from "../../output/print.ts";
import { addRuleImportCommand } from "./rule-import.ts";
import { previewText, ruleListText, ruleStatusText } from "../../output/rule-text.ts";

interface AddOptions extends GlobalOptions {
  readonly should?: boolean;
  readonly replace?: boolean;
  readonly host?: readonly string[];
  readonly domains?: boolean;
  readonly dryRun?: boolean;
}

/** Standard names of rule kinds. The kinds remain valid as aliases. */
const fieldTexts: Partial<Readonly<Record<RuleKind, string>>> = { together: "affinity", apart: "anti-affinity" };

const kinds = {
  together: "the VMs share a host",
  apart: "each VM runs on a different host",
  on: "the VMs run on these hosts only",
  off: "the VMs do not run on these hosts",
  stay: "load balancing does not migrate the VMs, but maintenance does",
  manual: "load balancing only recommends migrations of the VMs",
  partial: "load balancing migrates the VMs only for rules",
  full: "load balancing migrates the VMs",
} as const satisfies Readonly<Record<RuleKind, string>>;

export function addRuleCommands(program: Command): void {
  const rule = program.command("rule").description("affinity and other placement rules");
  rule
    .command("list")
    .description("list all rules and whether they are met")
    .action(async (_: unknown, command: Command) => {
      await list(command.optsWithGlobals<GlobalOptions>());
    });
  const add = rule.command("add").description("add a rule");
  for (const [kind, description] of Object.entries(kinds) as [RuleKind, string][]) addKind(add, kind, description);
  addRuleImportCommand(rule);
  rule
    .command("remove")
    .argument("<rule>", "name of the rule")
    .description("remove a rule; VMs are not migrated back")
    .action(async (name: string, _: unknown, command: Command) => {
      await remove(name, command.optsWithGlobals<GlobalOptions>());
    });
  for (const [word, isEnabled] of [
    ["enable", true],
    ["disable", false],
  ] as const)
    rule
      .command(word)
      .argument("<rule>", "name of the rule")
      .description(isEnabled ? "enable a rule" : "disable a rule without removing it")
      .action(async (name: string, _: unknown, command: Command) => {
        await change(name, isEnabled, command.optsWithGlobals<GlobalOptions>());
      });
}

function addKind(add: Command, kind: RuleKind, description: string): void {
  const command = add
    .command(fieldTexts[kind] ?? kind)
    .argument("<name>", "name of the rule")
    .argument("<vms...>", "names or UUIDs; a pattern such as 'web-*' also includes future VMs")
    .option("--should", "preference only: may be violated for capacity, maintenance or a rule without --should")
    .option("--replace", "replace the rule with this name")
    .option("--dry-run", "show the resulting migrations and conflicting rules only")
    .description(description);
  if (kind === "on" || kind === "off") command.requiredOption("--host <hosts...>", "hosts");
  if (kind === "apart") command.option("--domains", "also use different fault domains, as defined in the inventory");
  command.action(async (name: string, vms: readonly string[], _: unknown, self: Command) => {
    await addRule(kind, name, vms, self.optsWithGlobals<AddOptions>());
  });
}

async function list(options: GlobalOptions): Promise<void> {
  const readOnly = { acts: false };
  const { items } = await withClient(
    options,
    readOnly,
    async ({ client }) => await client.call("rules.list", {}, { signal: requestTimeout() }),
  );
  if (options.json === true) printJson({ rules: items });
  else {
    const warned = items.flatMap(({ rule, warnings = [] }) => warnings.map((text) => `  warn   ${rule.name}: ${text}`));
    printText([ruleListText(items), ...warned]);
  }
}

async function addRule(kind: RuleKind, name: string, vms: readonly string[], options: AddOptions): Promise<void> {
  const { should, host = [], domains, replace, dryRun = false } = options;
  const rule = { name, kind, level: should === true ? ("should" as const) : ("must" as const), vms: [...vms] };
  const body = {
    ...rule,
    hosts: host.map((each) => hostName(each)),
    ...(domains === true ? { per: "domain" as const } : {}),
    replace,
    dryRun,
  };
  const answer = await withClient(options, { acts: !dryRun }, async ({ client }): Promise<RulePreview | RuleStatus> => {
    const callOptions = { signal: requestTimeout(dryRun ? "long" : undefined), idempotencyKey: randomUUID() };
    return await client.call("rules.add", { body }, callOptions);
  });
  if (options.json === true) printJson("plan" in answer ? { preview: answer } : answer);
  else printText("plan" in answer ? previewText(answer) : ruleStatusText(answer));
}

async function change(name: string, isEnabled: boolean, options: GlobalOptions): Promise<void> {
  const input = { params: { name }, body: { isEnabled } };
  const status = await withClient(options, { acts: true }, async ({ client }) => {
    const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    return await client.call("rules.change", input, callOptions);
  });
  if (options.json === true) printJson(status);
  else printText(ruleStatusText(status));
}

async function remove(name: string, options: GlobalOptions): Promise<void> {
  await withClient(options, { acts: true }, async ({ client }) => {
    const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    await client.call("rules.remove", { params: { name } }, callOptions);
  });
  if (options.json === true) printJson({ rule: name, removed: true });
  else printText(`rule ${name} was removed; VMs are not migrated back`);
}
