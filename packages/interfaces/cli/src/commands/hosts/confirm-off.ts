import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import { countText, hostName } from "@trunkline/model";
import type { FailoverStatus, HostName, VmRestart } from "@trunkline/model";
import { confirm } from "../../access/confirm.ts";
import type { ConfirmOptions } from "../../access/confirm.ts";
import { withClient } from "../../access/open-client.ts";
import type { Access } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import { limits } from "../../limits.ts";
import { failoverText, restartsText } from "../../output/failover-text.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";
import { followTask } from "../../follow/follow-task.ts";
import type { Lines } from "../../output/lines.ts";

interface ConfirmOffOptions extends ConfirmOptions {
  readonly force?: boolean;
  readonly dryRun?: boolean;
  readonly wait?: boolean;
}

export function addConfirmOffCommand(host: Command): void {
  host
    .command("confirm-off")
    .argument("<host>", "name of the host")
    .option("--dry-run", "show which VMs would start on other hosts")
    .option("--yes", "do not ask for confirmation")
    .option(
      "--force",
      "confirm even if its power control or its lease shows that the host is on, because you checked that it has no power",
    )
    .option("--no-wait", "return immediately; the controller continues")
    .description("confirm that an unreachable host is off, so that its VMs start on other hosts")
    .action(async (name: string, _: unknown, command: Command) => {
      await confirmOff(hostName(name), command.optsWithGlobals<ConfirmOffOptions>());
    });
}

async function confirmOff(host: HostName, options: ConfirmOffOptions): Promise<void> {
  await withClient(options, { acts: options.dryRun !== true, needsService: true }, async (access) => {
    const plan = await access.client.call(
      "failover.show",
      { params: { name: host } },
      { signal: requestTimeout("long") },
    );
    if (options.dryRun === true) {
      if (options.json === true) printJson(plan);
      else printText(failoverText(plan));
      return;
    }
    if (options.json !== true) {
      // The user is about to give the proof, so the text leaves out how else the host could be proven off.
      note(failoverText({ ...plan, protection: undefined, confirmation: null }));
      note(`If ${host} is still running, these VMs will run twice and damage their disks.`);
    }
    await confirm(options, `is ${host} off, and will it stay off?`);
    const begun = await access.client.call(
      "failover.confirm-off",
      { params: { name: host }, body: { force: options.force === true } },
      { signal: requestTimeout("long"), idempotencyKey: randomUUID() },
    );
    const status = options.wait === false ? begun : await follow(access, host);
    const vms = status.vms.filter(({ from }) => from === host);
    if (options.json === true) printJson({ ...status, vms });
    else printText(resultText(host, vms));
    const isTimedOut = options.wait !== false && vms.some(isOpen);
    if (isTimedOut)
      note("Some restarts have not ended in time. The controller continues; follow it with: trunkline failover status");
    if (isTimedOut || vms.some(({ phase }) => phase === "held" || phase === "given-up"))
      process.exitCode = exitCode.failed;
  });
}

function resultText(host: HostName, vms: readonly VmRestart[]): Lines {
  if (vms.length === 0) return `no VM of ${host} needs to start on another host`;
  const running = vms.filter(({ phase }) => phase === "running").length;
  return [restartsText(vms), `${host} is confirmed off; running again: ${running} of ${countText(vms.length, "VM")}`];
}

const isOpen = ({ phase }: VmRestart): boolean => phase === "lost" || phase === "starting";

/** Polls until no VM of the host is lost or starting. Does not wait for VMs that fit on no other host. */
async function follow({ client }: Access, host: HostName): Promise<FailoverStatus> {
  const untilMs = performance.now() + limits.restartTimeoutMs;
  const read = async (): Promise<FailoverStatus> =>
    await client.call("failover.status", {}, { signal: requestTimeout() });
  const isOver = ({ vms }: FailoverStatus): boolean =>
    !vms.some((vm) => vm.from === host && isOpen(vm)) || performance.now() > untilMs;
  return await followTask(client, { begin: read, read, isOver, pollMs: () => limits.standbyAskMs });
}
