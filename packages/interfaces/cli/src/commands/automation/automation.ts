import { randomUUID } from "node:crypto";
import { Argument } from "commander";
import type { Command } from "commander";
import { nextStep, skippableSteps, skippedWith } from "@trunkline/model";
import type { Automation } from "@trunkline/model";
import { requestTimeout } from "../../access/request-timeout.ts";
import { withClient } from "../../access/open-client.ts";
import type { GlobalOptions } from "../../context.ts";
import { note, printJson, printText } from "../../output/print.ts";
import { localTime } from "../../output/units.ts";
import { nextStepLines, stepLines } from "../../output/verdict-text.ts";

export function addAutomationCommands(program: Command): void {
  const automation = program.command("automation").description("set up, pause and resume automatic migrations");
  automation
    .command("checklist")
    .description("list the steps to automatic balancing, failover and standby")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const { items } = await withClient(
        options,
        { acts: false, needsService: true },
        async ({ client }) => await client.call("automation.checklist", {}, { signal: requestTimeout("long") }),
      );
      if (options.json === true) printJson({ steps: items });
      else printText(items.map(stepLines));
    });
  automation
    .command("skip")
    .addArgument(new Argument("<step>", "step of the checklist").choices(skippableSteps))
    .option("--undo", "propose the step again")
    .description("pass over a step of the checklist; changes no mode")
    .action(async (step: string, _: unknown, command: Command) => {
      await skip(step, command.optsWithGlobals<GlobalOptions & { readonly undo?: boolean }>());
    });
  automation
    .command("show")
    .description("show whether automation is paused, since when, by whom and why")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const readOnly = { acts: false, needsInventory: false };
      print(
        await withClient(
          options,
          readOnly,
          async ({ client }) => await client.call("automation.show", {}, { signal: requestTimeout() }),
        ),
        options,
      );
      if (options.json !== true)
        note("Show the modes of balancing, failover and standby with: trunkline automation checklist");
    });
  automation
    .command("pause")
    .argument("<reason>", "reason, visible to all users")
    .description("stop automatic migrations and the power-off of failed hosts; migrate still works")
    .action(async (reason: string, _: unknown, command: Command) => {
      await change(command.optsWithGlobals<GlobalOptions>(), reason);
    });
  automation
    .command("resume")
    .description("resume automatic migrations")
    .action(async (_: unknown, command: Command) => {
      await change(command.optsWithGlobals<GlobalOptions>(), undefined);
    });
}

async function skip(step: string, options: GlobalOptions & { readonly undo?: boolean }): Promise<void> {
  const { value, items } = await withClient(options, { acts: true, needsService: true }, async ({ client }) => {
    const checklist = async () => await client.call("automation.checklist", {}, { signal: requestTimeout("long") });
    const body = { path: "setup.skipped", value: skippedWith((await checklist()).items, step, options.undo !== true) };
    await client.call("service.set", { body }, { signal: requestTimeout(), idempotencyKey: randomUUID() });
    return { ...body, ...(await checklist()) };
  });
  if (options.json === true) printJson({ skipped: value, nextStep: nextStep(items) ?? null });
  else printText(nextStepLines(nextStep(items)));
}

async function change(options: GlobalOptions, reason: string | undefined): Promise<void> {
  const acting = { acts: true, needsInventory: false };
  const automation = await withClient(options, acting, async ({ client }) => {
    const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    if (reason === undefined) return await client.call("automation.resume", {}, callOptions);
    return await client.call("automation.pause", { body: { reason } }, callOptions);
  });
  print(automation, options);
}

const whilePaused = "failed hosts are not powered off, so their VMs may wait until you confirm that the host is off";

function print(automation: Automation, options: GlobalOptions): void {
  if (options.json === true) printJson({ automation });
  else if (!automation.paused) printText("automation is on");
  else
    printText([
      `automation has been paused since ${localTime(automation.since)} by ${automation.by}: ${automation.reason}`,
      whilePaused,
    ]);
}
