import type { Command } from "commander";
import type { AnswerOf, Client } from "@trunkline/api";
import {
  TrunklineError,
  countText,
  hostName,
  hostNamed,
  messageOf,
  unknownsText,
  versionText,
  assert,
  listText,
} from "@trunkline/model";
import type {
  Evacuation,
  EvacuationPlan,
  HostCompatibility,
  HostName,
  HostProfile,
  Snapshot,
  HostEntry,
} from "@trunkline/model";
import { whyHeld } from "@trunkline/scheduler";
import { randomUUID } from "node:crypto";
import { evacuationOfSnapshot } from "@trunkline/planning";
import { withClient } from "../../access/open-client.ts";
import { freshSnapshot } from "../../access/fresh-snapshot.ts";
import { currentState } from "../../access/current-state.ts";
import type { CurrentState } from "../../access/current-state.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { followEvacuation, followEvacuations } from "../../follow/follow-evacuation.ts";
import type { EvacuationRequest } from "../../follow/follow-evacuation.ts";
import { addAddCommand } from "./add-hosts.ts";
import { addConfirmOffCommand } from "./confirm-off.ts";
import { endMaintenance } from "./end-maintenance.ts";
import type { ExitOptions } from "./end-maintenance.ts";
import { addBaselineCommand } from "./host-baseline.ts";
import { addUpdateCommands } from "./host-update.ts";
import { addRebootCommand } from "./update-runs.ts";
import { addStandbyCommands } from "../automation/standby.ts";
import { savedSnapshot } from "../../access/saved-snapshot.ts";
import { enteredText, maintenanceText, planText } from "../../output/evacuation-text.ts";
import { hostProfileLines } from "../../output/host-profile-text.ts";
import { hostListText, hostText } from "../../output/host-text.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";
import { findingLines } from "../../output/text.ts";
import { localTime } from "../../output/units.ts";
import { noCpuUseText, vmListText, containerTable } from "../../output/vm-text.ts";
import { objectAlarms, withAlarms } from "../../access/object-alarms.ts";
import { paragraphs } from "../../output/lines.ts";
import type { Lines } from "../../output/lines.ts";
import { addSetCommand, nameLines, readNames } from "./host-set.ts";
import { addPowerAccountCommands } from "./power-account.ts";
import { addPowerControlCommands } from "./power-control.ts";

interface MaintenanceOptions extends GlobalOptions {
  readonly dryRun?: boolean;
  readonly wait?: boolean;
  readonly from?: string;
  readonly leaveStopped?: boolean;
  readonly allowBlocked?: boolean;
  readonly shutDown?: readonly string[];
}

export function addHostCommands(program: Command): void {
  const host = program.command("host").description("hosts: list, add, maintenance, standby, updates");
  host
    .command("list")
    .description("list all hosts with their state and load")
    .action(async (_: unknown, command: Command) => {
      await list(command.optsWithGlobals<GlobalOptions>());
    });
  host
    .command("show")
    .argument("<host>", "name of the host")
    .description("show a host with its VMs, networks and storage")
    .action(async (name: string, _: unknown, command: Command) => {
      await show(name, command.optsWithGlobals<GlobalOptions>());
    });
  addAddCommand(host);
  addSetCommand(host);
  host
    .command("remove")
    .argument("<host>", "name of the host")
    .description("remove an added host with its power controls; its VMs keep running")
    .action(async (name: string, _: unknown, command: Command) => {
      await remove(name, command.optsWithGlobals<GlobalOptions>());
    });
  addCompareCommand(host);
  addBaselineCommand(host);
  addMaintenanceCommands(host);
  addQuarantineCommands(host);
  addPowerAccountCommands(addPowerControlCommands(host, "power"), "account");
  addStandbyCommands(host);
  addConfirmOffCommand(host);
  addRebootCommand(host);
  addUpdateCommands(host);
}

function addMaintenanceCommands(host: Command): void {
  const maintenance = host.command("maintenance").description("evacuate a host for maintenance, and get its VMs back");
  maintenance
    .command("enter")
    .argument("<hosts...>", "names of the hosts; no VM migrates from one of them to another")
    .option("--dry-run", "show the order of the migrations, and blocked VMs with their fixes")
    .option("--from <snapshot>", "use a saved snapshot; implies --dry-run")
    .option("--leave-stopped", "leave VMs that are off on the host (default: migrate them, too)")
    .option(
      "--shut-down <vm...>",
      "shut these VMs down and start them on another host if they cannot migrate otherwise",
    )
    .option("--allow-blocked", "with several hosts: start even if some VMs cannot leave")
    .option("--no-wait", "return immediately; the controller continues")
    .description("migrate all VMs away from hosts; they accept no VMs until maintenance ends")
    .action(async ([name, ...others]: readonly [string, ...string[]], _: unknown, command: Command) => {
      const options = command.optsWithGlobals<MaintenanceOptions>();
      await (others.length === 0 ? enter(name, options) : enterSeveral([name, ...others], options));
    });
  maintenance
    .command("exit")
    .argument("<host>", "name of the host")
    .option(
      "--return",
      "migrate the VMs back that left the host because of maintenance or a failover; works later, too",
    )
    .option("--no-wait", "return immediately; the controller continues")
    .description("end maintenance or cancel the evacuation")
    .action(async (name: string, _: unknown, command: Command) => {
      await endMaintenance(name, command.optsWithGlobals<ExitOptions>());
    });
  maintenance
    .command("show")
    .argument("<host>", "name of the host")
    .description("show the progress of the evacuation")
    .action(async (name: string, _: unknown, command: Command) => {
      await showMaintenance(name, command.optsWithGlobals<GlobalOptions>());
    });
}

function rowOf(host: HostEntry, { vms }: CurrentState): Record<string, string | number | null> {
  const { reach, figures, manager, standby, activity } = host;
  const versions = manager === undefined ? figures : null;
  const phase = reach.kind === "unreachable" ? standby?.phase : undefined;
  const held = whyHeld(host);
  return {
    name: host.name,
    uri: host.uri,
    state: phase ?? (reach.kind === "not-asked-yet" || manager?.silentSince !== undefined ? "unknown" : reach.kind),
    why: reach.kind === "unreachable" && phase === undefined ? reach.why : null,
    hint: reach.kind === "unreachable" && phase === undefined ? (reach.hint ?? null) : null,
    since: reach.kind === "unreachable" ? reach.since : null,
    observedAt: host.observedAt,
    maintenance: host.maintenance,
    quarantine: host.quarantine?.reason ?? null,
    takesNoVm: held?.message ?? null,
    fix: held?.fix ?? null,
    libvirt: versions === null ? null : versionText(versions.libvirtVersion),
    qemu: versions === null ? null : versionText(versions.hypervisorVersion),
    ...(manager && { manager: manager.name }),
    memoryMiB: figures?.memoryMiB ?? null,
    memoryFreeMiB: figures?.memoryFreeMiB ?? null,
    cpuUsedRatio: figures?.cpuUsedRatio ?? null,
    vms: figures === null ? null : vms.filter((vm) => vm.host === host.name).length,
    activity: activity.state,
    task: activity.task?.id ?? null,
  };
}

async function list(options: GlobalOptions): Promise<void> {
  const { states, isEmbedded } = await withClient(options, { acts: false }, async (access) => ({
    states: await currentState(access),
    isEmbedded: access.isEmbedded,
  }));
  const { snapshot } = states;
  const hosts = states.hosts.map((host) => rowOf(host, states));
  if (options.json === true) printJson({ takenAt: snapshot.takenAt, hosts });
  else {
    printText(hostListText(states, options.verbose));
    if (isEmbedded && snapshot.hosts.some(({ figures }) => figures?.cpuUsedRatio === null)) note(noCpuUseText);
  }
  const silent = snapshot.hosts.flatMap(({ manager }) => (manager?.silentSince === undefined ? [] : [manager.name]));
  for (const name of new Set(silent))
    note(`the manager ${name} cannot be read, so its data is old: trunkline manager list`);
  for (const host of hosts)
    if (host["why"] !== null && host["activity"] !== "updating" && options.json !== true) {
      note(`${host["name"]} has been unreachable since ${localTime(String(host["since"]))}: ${host["why"]}`);
      if (host["hint"] !== null) note(`  ${host["hint"]}`);
    }
}

async function show(name: string, options: GlobalOptions): Promise<void> {
  const { names, states, profile, alarms } = await withClient(options, { acts: false }, async (access) => {
    const read = await currentState(access);
    const known = hostNamed(read.snapshot.hosts, name);
    return {
      states: read,
      names:
        known === undefined || known.manager !== undefined ? undefined : await readNames(access.client, known.name),
      alarms: await objectAlarms(access, [known?.name ?? name]),
      profile:
        known?.reach.kind === "up" && known.manager === undefined ? await profileOf(access.client, known.name) : null,
    };
  });
  const { snapshot } = states;
  const host = hostNamed(states.hosts, name);
  if (host === undefined)
    throw new TrunklineError("host.unknown", `there is no host "${name}"`, {
      details: { host: name, known: snapshot.hosts.map((known) => known.name) },
    });
  const vms = states.vms.filter((vm) => vm.host === host.name);
  if (options.json === true) {
    printJson({
      host: { ...rowOf(host, states), figures: host.figures },
      vms,
      containers: host.containers,
      profile,
      names,
      alarms,
    });
    return;
  }
  const { verbose } = options;
  const equipment = profile === null ? [] : [hostProfileLines(profile, verbose)];
  const vmList = host.figures === null ? [] : [vmListText(vms, snapshot.takenAt, { verbose, showsHost: false })];
  printText(
    withAlarms(
      paragraphs([
        [hostText(host, snapshot.takenAt), ...equipment, ...nameLines(names).map((line) => `  ${line}`)],
        ...vmList,
        ...containerTable([host]),
      ]),
      alarms,
    ),
  );
}

/** Returns null on errors, for example if the controller's version does not support the request. */
async function profileOf(client: Client, name: HostName): Promise<HostProfile | null> {
  try {
    return await client.call("hosts.profile", { params: { name } }, { signal: requestTimeout() });
  } catch (error) {
    note(`the equipment of ${name} could not be detected: ${messageOf(error)}`);
    return null;
  }
}

async function remove(name: string, options: GlobalOptions): Promise<void> {
  const rules = await withClient(options, { acts: true }, async ({ client }) => {
    await client.call("hosts.remove", { params: { name: hostName(name) } }, { signal: requestTimeout() });
    return await rulesNaming(client, name);
  });
  if (options.json === true) printJson({ host: name, removed: true, ...(rules.length > 0 && { rules }) });
  else printText(`host ${name} was removed; its VMs keep running, and Trunkline has forgotten its power controls`);
  for (const rule of rules)
    note(
      `warning: the rule ${rule} still names ${name}, and does not cover this machine under another name: trunkline rule list`,
    );
}

/** Never rejects, because the host is already removed. */
async function rulesNaming(client: Client, host: string): Promise<readonly string[]> {
  try {
    const { items } = await client.call("rules.list", {}, { signal: requestTimeout() });
    return items.flatMap(({ rule }) => (rule.hosts.some((name) => hostNamed([{ name }], host)) ? [rule.name] : []));
  } catch (error) {
    note(`warning: could not check whether a rule names ${host}: ${messageOf(error)}`);
    return [];
  }
}

async function enter(name: string, options: MaintenanceOptions): Promise<void> {
  if (options.from !== undefined) {
    if (options.shutDown !== undefined)
      note("warning: --shut-down has no effect with --from, because it needs the checks of the hosts");
    showOutcome({ plan: evacuationOfSnapshot(await savedSnapshot(options.from), name) }, options);
    return;
  }
  const acting = { acts: options.dryRun !== true };
  const entered = await withClient(options, acting, async (access): Promise<Entered> => {
    const { client, isEmbedded } = access;
    const request = { moveStopped: options.leaveStopped !== true, shutDown: options.shutDown };
    const plan = await planOf(client, name, { ...request, keepTargets: options.dryRun !== true });
    if (plan.failoverCapacity?.state === "bad")
      note(`warning: while ${name} is in maintenance: ${plan.failoverCapacity.summary}`);
    const { manager } = await client.call("hosts.show", { params: { name: plan.host } }, { signal: requestTimeout() });
    if (manager !== undefined && plan.managerStep === undefined)
      note(`the manager of ${name} may still place guests there: use its maintenance mode, too`);
    if (options.dryRun === true) return { plan };
    if (options.json !== true) note(planText(plan, options.verbose));
    const waits = options.wait !== false;
    if (!waits && isEmbedded) throw needsController();
    return {
      plan,
      evacuation: await followEvacuation(client, name, request, {
        waits,
        plan,
        json: options.json === true,
        verbose: options.verbose,
      }),
    };
  });
  showOutcome(entered, options);
}

const needsController = (): TrunklineError =>
  new TrunklineError("service.unreachable", "--no-wait needs a running controller", {
    hint: "Leave out --no-wait, or start a controller with: trunkline serve",
  });

async function enterSeveral(names: readonly string[], options: MaintenanceOptions): Promise<void> {
  const { from, dryRun = false, wait: waits = true, json = false, verbose, shutDown, allowBlocked } = options;
  if (from !== undefined) throw new TrunklineError("usage.invalid", "--from plans the evacuation of one host only");
  const body = { hosts: names.map(hostName), moveStopped: options.leaveStopped !== true, shutDown, allowBlocked };
  const { plan, evacuations } = await withClient(options, { acts: !dryRun }, async ({ client, isEmbedded }) => {
    if (!waits && isEmbedded) throw needsController();
    const request = async (isDryRun: boolean) => {
      const callOptions = { signal: requestTimeout("long"), idempotencyKey: randomUUID() };
      return await client.call("maintenance.enter", { body: { ...body, dryRun: isDryRun } }, callOptions);
    };
    const planned = await request(true);
    assert("waves" in planned, "a dry run returns a plan");
    if (planned.failoverCapacity?.state === "bad")
      note(`warning: while ${listText(names)} are in maintenance: ${planned.failoverCapacity.summary}`);
    if (dryRun) return { plan: planned, evacuations: null };
    if (!json) note(planText(planned, verbose));
    const begin = async (): Promise<readonly Evacuation[]> => {
      const answer = await request(false);
      assert("evacuations" in answer, "a request that is no dry run returns evacuations");
      return answer.evacuations;
    };
    return {
      plan: planned,
      evacuations: await followEvacuations(client, begin, { waits, plan: planned, json, verbose }),
    };
  });
  if (json) printJson({ plan, evacuations });
  else
    printText(evacuations === null ? [planText(plan, verbose), "nothing was changed"] : evacuations.map(enteredText));
  const isWell = evacuations === null ? plan.blocked.length === 0 : evacuations.every(wentWell);
  process.exitCode = isWell ? exitCode.success : exitCode.failed;
}

const wentWell = ({ state, vms }: Evacuation): boolean =>
  (state === "done" || state === "running") &&
  vms.every(({ reached, startedAgain }) => reached !== false && startedAgain !== false);

function showOutcome({ plan, evacuation }: Entered, options: MaintenanceOptions): void {
  if (options.json === true) printJson({ plan, evacuation: evacuation ?? null });
  else
    printText(
      evacuation === undefined ? [planText(plan, options.verbose), "nothing was changed"] : enteredText(evacuation),
    );
  const isWell = evacuation === undefined ? plan.blocked.length === 0 : wentWell(evacuation);
  process.exitCode = isWell ? exitCode.success : exitCode.failed;
}

interface Entered {
  readonly plan: EvacuationPlan;
  readonly evacuation?: Evacuation;
}

async function planOf(
  client: Client,
  name: string,
  request: EvacuationRequest & { readonly keepTargets: boolean },
): Promise<EvacuationPlan> {
  const input = { params: { name: hostName(name) }, body: { action: "preview" as const, ...request } };
  const answer = await client.call("maintenance.change", input, { signal: requestTimeout("long") });
  if (answer.action !== "preview") throw new TypeError("the controller returned an unexpected answer");
  return answer.plan;
}

async function showMaintenance(name: string, options: GlobalOptions): Promise<void> {
  await withClient(options, { acts: false }, async (access) => {
    const shown: AnswerOf<"maintenance.show"> = await access.client.call(
      "maintenance.show",
      { params: { name: hostName(name) } },
      { signal: requestTimeout() },
    );
    if (options.json === true) printJson(shown);
    else {
      const host = (await currentState(access)).hosts.find((one) => one.name === shown.host);
      printText(maintenanceText(shown, host?.activity));
    }
  });
}

function addCompareCommand(host: Command): void {
  host
    .command("compare")
    .argument("<host>", "host whose VMs are checked")
    .argument("[others...]", "possible targets (default: all other hosts that answer)")
    .description("show which running VMs of a host can run on other hosts, and what blocks the rest")
    .action(async (name: string, others: readonly string[], _: unknown, command: Command) => {
      await compare(name, others, command.optsWithGlobals<GlobalOptions>());
    });
}

async function compare(name: string, others: readonly string[], options: GlobalOptions): Promise<void> {
  const hosts = await withClient(options, { acts: false }, async (access) => {
    const found: HostCompatibility[] = [];
    const named = others.length > 0 ? others : othersOf(name, await freshSnapshot(access));
    // Sequential, because each request queries a host about all its VMs.
    for (const other of named) {
      const params = { name: hostName(name), other: hostName(other) };
      found.push(await access.client.call("compatibility.show", { params }, { signal: requestTimeout("long") }));
    }
    return found;
  });
  if (options.json === true) printJson({ host: name, others: hosts });
  else printText(hosts.length === 0 ? "no other host answers" : hosts.map((one) => textOf(one, options.verbose)));
}

function othersOf(name: string, { hosts }: Snapshot): readonly string[] {
  const meant = hostNamed(hosts, name);
  return hosts.filter((host) => host !== meant && host.reach.kind === "up").map((host) => host.name);
}

function textOf({ other, vms, movable, obstacles, unknowns = [] }: HostCompatibility, verbose = false): Lines {
  const lines = obstacles.flatMap((obstacle) => {
    const others = obstacle.vms.length - 1;
    const message = `${obstacle.message}${others === 0 ? "" : ` (the same for ${countText(others, "more VM")})`}`;
    return findingLines({
      ...obstacle,
      message,
      fix: verbose || obstacle.severity !== "warn" ? obstacle.fix : undefined,
    });
  });
  const uncertainty = unknowns.length === 0 ? "" : `, but ${unknownsText(unknowns)}`;
  return [`${other} can take ${movable} of ${countText(vms, "VM")}${uncertainty}`, ...lines];
}

interface EnterOptions extends GlobalOptions {
  readonly reason: string;
}

function addQuarantineCommands(host: Command): void {
  const quarantine = host.command("quarantine").description("hosts that may fail soon");
  quarantine
    .command("enter")
    .argument("<host>", "name of the host")
    .requiredOption("--reason <text>", "reason, such as a failing disk")
    .description("accept no more VMs on the host, and let load balancing migrate its VMs away")
    .action(async (name: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<EnterOptions>();
      await change(name, { reason: options.reason }, options);
    });
  quarantine
    .command("exit")
    .argument("<host>", "name of the host")
    .description("accept VMs on the host again; VMs are not migrated back")
    .action(async (name: string, _: unknown, command: Command) => {
      await change(name, { reason: null }, command.optsWithGlobals<GlobalOptions>());
    });
}

async function change(name: string, body: { readonly reason: string | null }, options: GlobalOptions): Promise<void> {
  const host = await withClient(options, { acts: true }, async ({ client }) => {
    const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    return await client.call("quarantine.change", { params: { name: hostName(name) }, body }, callOptions);
  });
  const { quarantine } = host;
  if (options.json === true) printJson({ host: host.name, quarantine: quarantine ?? null });
  else
    printText(
      quarantine === undefined ? `${name} accepts VMs again` : `${name} is in quarantine: ${quarantine.reason}`,
    );
}
