import type { Command } from "commander";
import { countText } from "@trunkline/model";
import type { CpuBaseline } from "@trunkline/model";
import { withClient } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { printJson, printText } from "../../output/print.ts";
import type { Lines } from "../../output/lines.ts";

export function addBaselineCommand(host: Command): void {
  host
    .command("baseline")
    .argument("[hosts...]", "hosts that must offer the model (default: all)")
    .description("show the best CPU model that hosts share, and the VMs that are tied to some of them")
    .action(async (hosts: readonly string[], _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const query = hosts.length === 0 ? {} : { hosts: hosts.join() };
      const baseline = await withClient(
        options,
        { acts: false },
        async ({ client }) =>
          await client.call("compatibility.baseline", { query }, { signal: requestTimeout("long") }),
      );
      if (options.json === true) printJson(baseline);
      else printText(textOf(baseline, options.verbose === true));
    });
}

function textOf({ groups, common, whyNone = "", tiedVms, unchecked }: CpuBaseline, isVerbose: boolean): Lines {
  const ofGroups = groups.map(({ hosts, processor, extraFeatures }) => {
    const extra = isVerbose ? extraFeatures.join(", ") : countText(extraFeatures.length, "feature");
    return `  ${hosts.join(", ")}: ${processor}${extraFeatures.length === 0 ? "" : `, with ${extra} that others lack`}`;
  });
  const ofVms = tiedVms.flatMap(({ name, host, cpu, excluded, why, command }) => [
    `${name} (${cpu}) cannot migrate to ${excluded.join(", ")}${isVerbose ? `: ${why}` : ""}`,
    ...(command === undefined ? [] : [`  run on ${host}, then shut the VM down and start it: ${command}`]),
  ]);
  return [
    common === undefined ? `no common CPU model: ${whyNone}` : `common CPU model: ${common.model}`,
    ...ofGroups,
    ...(common === undefined ? [] : ["", common.xml.split("\n"), ""]),
    ...ofVms,
    ...unchecked.map(({ name, why }) => `${name} was not checked: ${why}`),
    ...(tiedVms.length + unchecked.length === 0 ? ["no running VM is tied to a host by its CPU"] : []),
  ];
}
