import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import type { FailoverPlan, HostName, Snapshot } from "@trunkline/model";
import { hostName } from "@trunkline/model";
import { requestTimeout } from "../../access/request-timeout.ts";
import { freshSnapshot } from "../../access/fresh-snapshot.ts";
import { withClient } from "../../access/open-client.ts";
import type { GlobalOptions } from "../../context.ts";
import { printJson, printText } from "../../output/print.ts";
import { addPrepareCommand } from "./ha-prepare.ts";
import { failoverStatusText, failoverText, restartsText } from "../../output/failover-text.ts";
import { paragraphs } from "../../output/lines.ts";

interface RetryOptions extends GlobalOptions {
  readonly despiteAutostart?: boolean;
  readonly acceptOutdated?: boolean;
}

export function addHaCommands(program: Command): void {
  const ha = program.command("failover").alias("ha").description("restart the VMs of failed hosts (high availability)");
  ha.command("status")
    .description("show failing hosts and where their VMs restart")
    .action(async (_: unknown, command: Command) => {
      await status(command.optsWithGlobals<GlobalOptions>());
    });
  ha.command("explain")
    .argument("[host]", "host that would fail (default: each host in turn)")
    .description("show which VMs would restart if a host failed, where and in which order")
    .action(async (name: string | undefined, _: unknown, command: Command) => {
      await explain(name, command.optsWithGlobals<GlobalOptions>());
    });
  addPrepareCommand(ha);
  ha.command("retry")
    .argument("<vms...>", 'names or UUIDs; "*" matches any text')
    .option(
      "--despite-autostart",
      "restart VMs even if their host would also start them when it returns, because you have prevented that",
    )
    .option(
      "--accept-outdated",
      "restart VMs although the controller may have missed a newer image, UEFI variables or TPM state",
    )
    .description("retry the restart of VMs, including hosts where it failed before")
    .action(async (vms: readonly string[], _: unknown, command: Command) => {
      await retry(vms, command.optsWithGlobals<RetryOptions>());
    });
  ha.command("cancel")
    .argument("<vm>", "name or UUID")
    .description(
      "do not restart a VM, and end its alarms about a stop, a crash or a second copy; autostart does not change",
    )
    .action(async (vm: string, _: unknown, command: Command) => {
      await cancel(vm, command.optsWithGlobals<GlobalOptions>());
    });
}

async function status(options: GlobalOptions): Promise<void> {
  await withClient(options, { acts: false, needsService: true }, async ({ client }) => {
    const now = await client.call("failover.status", { query: { fresh: true } }, { signal: requestTimeout() });
    const plans: FailoverPlan[] = [];
    // Hosts in these phases have a plan for their VMs. In later phases, the records of the VMs show the result.
    for (const { host, phase } of now.hosts)
      if (phase === "silent" || phase === "suspect" || phase === "unproven")
        plans.push(await client.call("failover.show", { params: { name: host } }, { signal: requestTimeout("long") }));
    if (options.json === true) printJson({ ...now, plans });
    else printText(failoverStatusText(now, plans, new Date().toISOString()));
  });
}

async function explain(name: string | undefined, options: GlobalOptions): Promise<void> {
  const plans = await withClient(options, { acts: false }, async (access) => {
    const found: FailoverPlan[] = [];
    const hosts = name === undefined ? libvirtHosts(await freshSnapshot(access)) : [hostName(name)];
    // Sequential, because each request queries a host about all its VMs.
    for (const host of hosts)
      found.push(
        await access.client.call("failover.show", { params: { name: host } }, { signal: requestTimeout("long") }),
      );
    return found;
  });
  if (options.json === true) printJson({ hosts: plans });
  else if (plans.length === 0) printText("there are no libvirt hosts, and Trunkline restarts only their VMs");
  else printText(paragraphs(plans.map((plan) => failoverText(plan, options.verbose))));
}

/** Proxmox VE and vSphere restart the VMs of their hosts themselves. */
const libvirtHosts = ({ hosts }: Snapshot): readonly HostName[] =>
  hosts.flatMap(({ name, manager }) => (manager === undefined ? [name] : []));

async function retry(vms: readonly string[], options: RetryOptions): Promise<void> {
  await withClient(options, { acts: true, needsService: true }, async ({ client }) => {
    const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    const body = {
      vms: [...vms],
      despiteAutostart: options.despiteAutostart === true,
      acceptOutdated: options.acceptOutdated === true,
    };
    const status = await client.call("failover.retry", { body }, callOptions);
    if (options.json === true) printJson(status);
    else printText(restartsText(status.vms));
  });
}

async function cancel(vm: string, options: GlobalOptions): Promise<void> {
  await withClient(options, { acts: true, needsService: true }, async ({ client }) => {
    await client.call(
      "failover.cancel",
      { params: { vm } },
      { signal: requestTimeout(), idempotencyKey: randomUUID() },
    );
  });
  if (options.json === true) printJson({ vm, cancelled: true });
  else
    printText(
      `no restart of ${vm} is pending, and its alarms about a stop, a crash or a second copy have ended; autostart has not changed`,
    );
}
