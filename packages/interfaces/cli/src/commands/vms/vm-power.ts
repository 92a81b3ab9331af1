import { setTimeout } from "node:timers/promises";
import { TrunklineError, commandLine, hostName, vmsNamed } from "@trunkline/model";
import type { StartPlan, VmId, VmPowerAction, VmPowerResult } from "@trunkline/model";
import type { Command } from "commander";
import { freshSnapshot } from "../../access/fresh-snapshot.ts";
import { withClient } from "../../access/open-client.ts";
import type { Access } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { printJson, printText } from "../../output/print.ts";
import { whenAwake } from "../../follow/when-awake.ts";
import type { Lines } from "../../output/lines.ts";

interface StartOptions extends GlobalOptions {
  readonly on?: string;
  readonly dryRun?: boolean;
}

interface StopOptions extends GlobalOptions {
  readonly mayVanish?: boolean;
  readonly wait?: boolean;
}

const stops = {
  shutdown: "ask the guest to shut down",
  reboot: "ask the guest to reboot",
  reset: "restart a VM immediately, without asking the guest; unsaved data is lost",
  suspend: "pause a VM, which keeps its memory on the host",
  resume: "continue a suspended VM",
  "power-off": "stop a VM immediately; unsaved data is lost",
} as const satisfies Readonly<Partial<Record<VmPowerAction, string>>>;

export function addVmPowerCommands(vm: Command): void {
  vm.command("start")
    .argument("<vm>", "name or UUID")
    .option("--on <host>", "host (default: the VM's host, unless another has clearly more room)")
    .option("--dry-run", "show the chosen host only")
    .description("start a VM on the best host")
    .action(async (wanted: string, _: unknown, command: Command) => {
      await start(wanted, command.optsWithGlobals<StartOptions>());
    });
  for (const action of ["shutdown", "reboot", "reset", "suspend", "resume", "power-off"] as const) {
    const added = vm.command(action).argument("<vm>", "name or UUID").description(stops[action]);
    if (action === "shutdown" || action === "power-off")
      added.option("--may-vanish", "also stop a VM without a stored definition, which disappears when it stops");
    if (action === "shutdown") added.option("--wait", "wait until the VM is off, for at most 5 minutes");
    added.action(async (wanted: string, _: unknown, command: Command) => {
      await stop(action, wanted, command.optsWithGlobals<StopOptions>());
    });
  }
  vm.command("autostart")
    .argument("<vm>", "name or UUID")
    .argument("<on|off>", "on: start the VM when its host starts")
    .description("set whether a VM starts when its host starts")
    .action(async (wanted: string, state: string, _: unknown, command: Command) => {
      await autostart(wanted, state, command.optsWithGlobals<GlobalOptions>());
    });
}

async function start(wanted: string, { on, dryRun, ...options }: StartOptions): Promise<void> {
  const host = on === undefined ? {} : { host: hostName(on) };
  await withClient(options, { acts: dryRun !== true }, async (opened) => {
    // The controller also knows the VMs that a host has lost.
    const params = { id: (await findId(opened, wanted)) ?? wanted };
    if (dryRun === true) {
      const plan = await opened.client.call(
        "vms.start-plan",
        { params, query: host },
        { signal: requestTimeout("long") },
      );
      if (options.json === true) printJson({ plan });
      else printText([planText(plan), ...warningLines(plan)]);
      return;
    }
    const body = { action: "start", ...host } as const;
    const request = async () =>
      await opened.client.call("vms.power", { params, body }, { signal: requestTimeout("power") });
    printResult(await whenAwake(request), options);
  });
}

async function stop(action: keyof typeof stops, wanted: string, { mayVanish, ...options }: StopOptions): Promise<void> {
  await withClient(options, { acts: true }, async (opened) => {
    const params = { id: await idOf(opened, wanted) };
    const body = { action, mayVanish };
    const result = await opened.client.call("vms.power", { params, body }, { signal: requestTimeout("power") });
    printResult(options.wait === true ? await whenOff(opened, result) : result, options);
  });
}

const shutdownWait = { pollMs: 1_000, polls: 300 } as const;

async function whenOff(opened: Access, asked: VmPowerResult): Promise<VmPowerResult> {
  const runs = async (): Promise<boolean> =>
    (await freshSnapshot(opened)).vms.some(({ id, power }) => id === asked.vm && power !== "shutoff");
  for (let poll = 0; poll < shutdownWait.polls; poll += 1) {
    if (!(await runs())) return { ...asked, power: "shutoff" };
    await setTimeout(shutdownWait.pollMs);
  }
  throw new TrunklineError("vm.running", `the guest of ${asked.name} has not shut down within 5 min`, {
    hint: `Look at its console, or end it with: ${commandLine`trunkline vm power-off ${asked.name}`}`,
  });
}

async function autostart(wanted: string, state: string, options: GlobalOptions): Promise<void> {
  if (state !== "on" && state !== "off")
    throw new TrunklineError("usage.invalid", `autostart must be on or off, not "${state}"`, {
      hint: commandLine`trunkline vm autostart ${wanted} on`,
    });
  await withClient(options, { acts: true }, async (opened) => {
    const id = await idOf(opened, wanted);
    const input = { params: { id }, body: { enabled: state === "on" } };
    await opened.client.call("vms.autostart", input, { signal: requestTimeout("long") });
    if (options.json === true) printJson({ vm: id, autostart: state === "on" });
    else printText(`${wanted} ${state === "on" ? "starts with its host" : "does not start with its host"}`);
  });
}

async function idOf(opened: Access, wanted: string): Promise<VmId> {
  const id = await findId(opened, wanted);
  if (id === undefined) throw new TrunklineError("vm.unknown", `no reachable host has a VM "${wanted}"`);
  return id;
}

async function findId(opened: Access, wanted: string): Promise<VmId | undefined> {
  const { vms } = await freshSnapshot(opened);
  const ids = [...new Set(vmsNamed(vms, wanted).map(({ id }) => id))];
  const [id] = ids;
  if (ids.length > 1)
    throw new TrunklineError("vm.ambiguous", `${ids.length} VMs match "${wanted}": ${ids.join(", ")}`);
  return id;
}

function printResult(result: VmPowerResult, options: GlobalOptions): void {
  if (options.json === true) printJson({ result });
  else printText([resultText(result), ...warningLines(result)]);
}

const warningLines = ({ warnings = [] }: Pick<StartPlan, "warnings">): readonly string[] =>
  warnings.map((warning) => `  warn   ${warning}`);

function resultText({ name, host, action, power, why }: VmPowerResult): string {
  switch (action) {
    case "start":
      return `${name} is ${power} on ${host}${why === undefined ? "" : ` (${why})`}`;
    case "shutdown":
      return power === "shutoff" ? `${name} is off` : `the guest of ${name} on ${host} was asked to shut down`;
    case "reboot":
      return `the guest of ${name} on ${host} was asked to reboot`;
    case "reset":
      return `${name} on ${host} was reset`;
    case "suspend":
      return `${name} on ${host} is suspended`;
    case "resume":
      return `${name} on ${host} continues`;
    case "power-off":
      return `${name} on ${host} is off`;
  }
}

function planText({ name, host, definitionFrom, why, others }: StartPlan): Lines {
  const along = definitionFrom === null ? "" : `; its definition would be moved from ${definitionFrom}`;
  return [
    `${name} would start on ${host}: ${why}${along}`,
    ...others.map((other) => `  not on ${other.host}: ${other.why}`),
  ];
}
