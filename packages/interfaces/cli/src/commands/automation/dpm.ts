import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import { TrunklineError, hostNamed, hostName } from "@trunkline/model";
import type { HostStandby, PowerAutomation, PowerOverview } from "@trunkline/model";
import { confirm } from "../../access/confirm.ts";
import type { ConfirmOptions } from "../../access/confirm.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import { withClient } from "../../access/open-client.ts";
import type { GlobalOptions } from "../../context.ts";
import { followStandby, isAsAsked } from "../../follow/follow-standby.ts";
import { powerText, standbyText, whyText } from "../../output/power-text.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";

export function addDpmCommands(program: Command): void {
  const dpm = program
    .command("standby")
    .alias("dpm")
    .description("power management: turn hosts off while they are not needed");
  dpm
    .command("plan")
    .description("show which hosts should enter standby or wake up, without changing anything")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const overview = await overviewOf(options);
      if (options.json === true) printJson(overview);
      else printText(powerText(overview, options.verbose));
    });
  dpm
    .command("apply")
    .description("carry out the plan, one host at a time")
    .option("--yes", "do not ask for confirmation")
    .action(async (_: unknown, command: Command) => {
      await apply(command.optsWithGlobals<ConfirmOptions>());
    });
  dpm
    .command("explain")
    .argument("[host]", "name of the host (default: all hosts)")
    .description("show why a host is in standby or stays on")
    .action(async (name: string | undefined, _: unknown, command: Command) => {
      await explain(name, command.optsWithGlobals<GlobalOptions>());
    });
  dpm
    .command("set")
    .argument("<host>", "name of the host")
    .argument("<off|manual|automatic|default>", "off: the host stays on; default: the setting of the cluster")
    .description("set the power automation of a host")
    .action(async (name: string, automation: string, _: unknown, command: Command) => {
      await set(name, automation, command.optsWithGlobals<GlobalOptions>());
    });
}

async function overviewOf(options: GlobalOptions): Promise<PowerOverview> {
  return await withClient(
    options,
    { acts: false },
    async ({ client }) => await client.call("power.plan", {}, { signal: requestTimeout("long") }),
  );
}

async function apply(options: ConfirmOptions): Promise<void> {
  const json = options.json === true;
  const done = await withClient(options, { acts: true }, async ({ client }) => {
    const overview = await client.call("power.plan", {}, { signal: requestTimeout("long") });
    if (!json) note(powerText(overview, options.verbose));
    // Scripts have no terminal and rely on the controller's own checks.
    const turnsOff = overview.plan.actions.some(({ action }) => action !== "wake");
    if (turnsOff && !json && process.stdin.isTTY) await confirm(options, "carry out this plan?");
    const hosts: { readonly standby: HostStandby; readonly isDone: boolean }[] = [];
    for (const { host, action } of overview.plan.actions) {
      const standby = await followStandby(client, host, action, { waits: true, json });
      const isDone = isAsAsked(standby, action);
      hosts.push({ standby, isDone });
      // Stop after a failed action, because the later actions of the plan assume its success.
      if (!isDone) break;
    }
    return { plan: overview.plan, hosts };
  });
  if (json) printJson({ plan: done.plan, hosts: done.hosts.map(({ standby }) => standby) });
  else
    printText(
      done.hosts.length === 0
        ? "no host needs to enter standby or wake up"
        : done.hosts.map(({ standby }) => standbyText(standby)),
    );
  if (done.hosts.some(({ isDone }) => !isDone)) process.exitCode = exitCode.failed;
}

async function explain(typed: string | undefined, options: GlobalOptions): Promise<void> {
  const overview = await overviewOf(options);
  const { held, actions } = overview.plan;
  const hosts = [...new Set([...held, ...actions].map(({ host }) => host))].map((host) => ({ name: host }));
  const name = typed === undefined ? undefined : hostNamed(hosts, typed)?.name;
  if (typed !== undefined && name === undefined)
    throw new TrunklineError("host.unknown", `there is no host "${typed}"`);
  if (options.json !== true) printText(whyText(overview, name));
  else printJson({ held: held.filter(({ host }) => name === undefined || host === name), actions });
}

async function set(name: string, text: string, options: GlobalOptions): Promise<void> {
  const automation = automationOf(text);
  const standby = await withClient(options, { acts: true }, async ({ client }) => {
    const input = { params: { name: hostName(name) }, body: { automation } };
    return await client.call("power.set", input, { signal: requestTimeout(), idempotencyKey: randomUUID() });
  });
  if (options.json === true) printJson({ host: standby });
  else printText(standbyText(standby));
}

function automationOf(text: string): PowerAutomation | null {
  if (text === "default") return null;
  const known = (["off", "manual", "automatic"] as const).find((each) => each === text);
  if (known !== undefined) return known;
  throw new TrunklineError(
    "usage.invalid",
    `"${text}" is not a power automation; choose off, manual, automatic or default`,
  );
}
