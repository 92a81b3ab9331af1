import type { Command } from "commander";
import { countText, hostName, tableLines } from "@trunkline/model";
import type { HostUpdates } from "@trunkline/model";
import { updatesVerdict } from "@trunkline/scheduler";
import { freshSnapshot } from "../../access/fresh-snapshot.ts";
import { withClient } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { addUpdateRunCommands } from "./update-runs.ts";
import { asKnownError, exitCode, note, printJson, printText } from "../../output/print.ts";
import { verdictLine } from "../../output/verdict-text.ts";
import type { Lines } from "../../output/lines.ts";

export function addUpdateCommands(host: Command): void {
  const update = host.command("update").description("updates of the hosts' own software");
  update
    .command("check")
    .argument("[hosts...]", "names of the hosts (default: all that answer)")
    .description("show waiting updates, reasons to reboot, and VMs on an old QEMU")
    .action(async (names: readonly string[], _: unknown, command: Command) => {
      await check(names, command.optsWithGlobals<GlobalOptions>());
    });
  addUpdateRunCommands(update);
}

interface Unchecked {
  readonly host: string;
  readonly error: ReturnType<ReturnType<typeof asKnownError>["toJSON"]>;
}

async function check(names: readonly string[], options: GlobalOptions): Promise<void> {
  const { answers, pending } = await withClient(options, { acts: false }, async (access) => {
    const { hosts } = await freshSnapshot(access);
    const named = names.length > 0 ? names : hosts.flatMap((host) => (host.reach.kind === "up" ? [host.name] : []));
    const results = await Promise.all(
      named.map(async (name): Promise<HostUpdates | Unchecked> => {
        try {
          const params = { name: hostName(name) };
          return await access.client.call("hosts.updates", { params }, { signal: requestTimeout("long") });
        } catch (error) {
          return { host: name, error: asKnownError(error).toJSON() };
        }
      }),
    );
    return { answers: results, pending: await access.client.call("updates.pending", {}, { signal: requestTimeout() }) };
  });
  const verdict = updatesVerdict(pending.hosts.filter(({ host }) => names.length === 0 || names.includes(host)));
  const hosts = answers.flatMap((answer) => ("error" in answer ? [] : [answer]));
  const failed = answers.flatMap((answer) => ("error" in answer ? [answer] : []));
  if (options.json === true) printJson({ hosts, failed, verdict });
  else {
    printText(verdictLine("updates", verdict));
    if (hosts.length > 0) printText(textOf(hosts));
    for (const { error } of failed) note([error.message, `  ${error.hint}`]);
  }
  if (failed.length > 0) process.exitCode = exitCode.failed;
}

function textOf(hosts: readonly HostUpdates[]): Lines {
  const overview = tableLines(hosts, [
    { title: "HOST", value: ({ host }) => host },
    { title: "UPDATES", value: ({ updates }) => String(updates.length), isNumber: true },
    { title: "REBOOT", value: ({ reboot }) => (reboot.length === 0 ? "no" : "needed") },
    { title: "VMS ON OLD QEMU", value: ({ onOldQemu }) => String(onOldQemu.length), isNumber: true },
  ]);
  const details = hosts.flatMap(
    ({ host, reboot, removes, keptBack = [], licenses = [], inhibitors = [], problems }) => [
      ...reboot.map((reason) => `${host} needs a reboot: ${reason}`),
      ...(removes.length === 0
        ? []
        : [`${host}: the updates remove ${countText(removes.length, "package")}: ${removes.join(", ")}`]),
      ...(keptBack.length === 0 ? [] : [`${host}: ${keptBack.length} kept back: ${keptBack.join(", ")}`]),
      ...(licenses.length === 0 ? [] : [`${host}: the license of ${licenses.join(", ")} must be accepted`]),
      ...inhibitors.map((inhibitor) => `${host}: a reboot is blocked by ${inhibitor}`),
      ...problems.map((problem) => `${host}: ${problem}`),
    ],
  );
  return [overview, ...details];
}
