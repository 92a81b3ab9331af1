import type { Command } from "commander";
import { TrunklineError, hostName } from "@trunkline/model";
import type { StandbyPreview } from "@trunkline/model";
import { confirm } from "../../access/confirm.ts";
import type { ConfirmOptions } from "../../access/confirm.ts";
import { withClient } from "../../access/open-client.ts";
import type { Access } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import { followStandby, isAsAsked } from "../../follow/follow-standby.ts";
import { previewText, standbyText } from "../../output/power-text.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";

interface StandbyOptions extends ConfirmOptions {
  readonly wait?: boolean;
  readonly dryRun?: boolean;
  readonly force?: boolean;
}

const descriptions = {
  standby: "evacuate a host and turn it off, if the other hosts have enough capacity",
  wake: "turn a host on; it accepts VMs as soon as its network works as before",
  "test-wake": "put a host into standby and wake it; automation only turns off hosts whose last wake succeeded",
} as const;

type Action = keyof typeof descriptions;

export function addStandbyCommands(host: Command): void {
  for (const action of ["standby", "wake", "test-wake"] as const) {
    const command = host.command(action).argument("<host>", "name of the host").description(descriptions[action]);
    if (action !== "wake")
      command
        .option("--dry-run", "show what would happen")
        .option("--yes", "do not ask for confirmation")
        .option("--force", "turn the host off even if other machines depend on it, or if that could not be checked");
    command
      .option("--no-wait", "return immediately; the controller continues")
      .action(async (name: string, _: unknown, own: Command) => {
        await change(action, name, own.optsWithGlobals<StandbyOptions>());
      });
  }
}

async function change(action: Action, name: string, options: StandbyOptions): Promise<void> {
  const waits = options.wait !== false;
  const [json, force] = [options.json === true, options.force === true];
  const standby = await withClient(options, { acts: options.dryRun !== true }, async (access) => {
    if (action !== "wake" && options.dryRun === true) {
      const preview = await previewOf(access, name, action);
      if (json) printJson(preview);
      else printText(previewText(preview));
      return undefined;
    }
    if (!waits && access.isEmbedded)
      throw new TrunklineError("service.unreachable", "--no-wait needs a running controller", {
        hint: "Leave out --no-wait, or start a controller with: trunkline serve",
      });
    // Scripts have no terminal and rely on the controller's own check.
    if (action !== "wake" && options.yes !== true && !json && process.stdin.isTTY)
      await confirmSleep(await previewOf(access, name, action), options);
    return await followStandby(access.client, name, action, { waits, json, force });
  });
  if (standby === undefined) return;
  if (json) printJson({ host: standby });
  else printText(standbyText(standby));
  if (waits && !isAsAsked(standby, action)) process.exitCode = exitCode.failed;
}

const previewOf = async ({ client }: Access, name: string, action: StandbyPreview["action"]): Promise<StandbyPreview> =>
  await client.call(
    "power.preview",
    { params: { name: hostName(name) }, query: { action } },
    { signal: requestTimeout("long") },
  );

async function confirmSleep(preview: StandbyPreview, options: StandbyOptions): Promise<void> {
  const { host, refusal, canForce } = preview;
  if (refusal !== null && !(canForce && options.force === true))
    throw new TrunklineError(
      "power.needed",
      `${host} must stay on: ${refusal}`,
      canForce ? { hint: "To turn it off anyway, this time only, add --force." } : {},
    );
  note(previewText(preview));
  await confirm(options, preview.action === "test-wake" ? `turn ${host} off and on again?` : `turn ${host} off?`);
}
