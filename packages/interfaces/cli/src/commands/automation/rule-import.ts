import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import { tableLines } from "@trunkline/model";
import type { RuleComparison } from "@trunkline/importers";
import { requestTimeout } from "../../access/request-timeout.ts";
import { freshSnapshot } from "../../access/fresh-snapshot.ts";
import { withClient } from "../../access/open-client.ts";
import type { GlobalOptions } from "../../context.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";

interface ImportOptions extends GlobalOptions {
  readonly dryRun?: boolean;
}

export function addRuleImportCommand(rule: Command): void {
  rule
    .command("import")
    .argument("<files...>", "lists from Proxmox VE, vSphere or OpenStack")
    .option("--dry-run", "only compare with the existing rules")
    .description("add the rules of another system; exit code 1 if a rule differs or cannot be added")
    .action(async (files: readonly string[], _: unknown, command: Command) => {
      await importRules(files, command.optsWithGlobals<ImportOptions>());
    });
}

async function importRules(files: readonly string[], options: ImportOptions): Promise<void> {
  const { dryRun = false } = options;
  const { readRuleFiles, compareRules } = await import("@trunkline/importers");
  const { rules, notes } = readRuleFiles(files);
  const compared = await withClient(options, { acts: !dryRun }, async (access) => {
    const found = compareRules(rules, await freshSnapshot(access));
    for (const each of dryRun ? [] : found) {
      if (each.state !== "new") continue;
      const { vms, hosts, ...rule } = each.rule;
      const body = { ...rule, vms: vms.map(({ id }) => id), hosts: [...hosts], dryRun: false };
      await access.client.call("rules.add", { body }, { signal: requestTimeout(), idempotencyKey: randomUUID() });
    }
    return found;
  });
  if (options.json === true)
    printJson({ rules: compared.map(({ name, state, text }) => ({ name, state, text })), notes });
  else {
    for (const text of notes) note(text);
    printText(compared.length === 0 ? "the files contain no rules" : tableLines(compared, columnsOf(dryRun)));
  }
  const isDone = compared.every(({ state }) => state === "new" || state === "same");
  process.exitCode = isDone ? exitCode.success : exitCode.failed;
}

const columnsOf = (dryRun: boolean) => [
  { title: "RULE", value: ({ name }: RuleComparison) => name },
  { title: "RESULT", value: ({ state }: RuleComparison) => (state === "new" && !dryRun ? "added" : stateTexts[state]) },
  { title: "MEANING", value: ({ text }: RuleComparison) => text },
];

const stateTexts = { new: "new", same: "exists", different: "differs", "not-possible": "skipped" } as const;
