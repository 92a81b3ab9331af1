import type { Command } from "commander";
import { LabError, labDown, labStatus, labUp, listLabs } from "@trunkline/lab";
import { realWorld } from "@trunkline/adapters";
import { TrunklineError, commandLine, tableLines } from "@trunkline/model";
import { interruptSignal, resolveInventory } from "../../context.ts";
import type { GlobalOptions } from "../../context.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";
import { linuxTopology, runLinux } from "./demo-linux.ts";
import { evpnTopology, runEvpn, runTrombone, tromboneTopology } from "./demo-trombone.ts";
import type { TromboneStep } from "./demo-trombone.ts";
import { runDemo } from "./demo.ts";
import { runOnMachine } from "./lab-run.ts";
import { paragraphs } from "../../output/lines.ts";
import type { Lines } from "../../output/lines.ts";

interface LabCommandOptions extends GlobalOptions {
  readonly moves?: string;
  readonly snmp?: boolean;
}

const defaultLab = "demo";

async function trombone(options: GlobalOptions & { readonly lab: string }): Promise<void> {
  await up(options.lab, tromboneTopology);
  const interrupt = interruptSignal(() => note("stopping; the lab keeps running"));
  try {
    const steps = [...(await runTrombone(options, interrupt.signal)), ...(await withEvpn(options, interrupt.signal))];
    if (options.json === true) printJson({ steps });
    process.exitCode = steps.every(({ agrees }) => agrees) ? exitCode.success : exitCode.failed;
  } finally {
    interrupt.release();
  }
}

async function withEvpn(
  options: GlobalOptions & { readonly lab: string },
  signal: AbortSignal,
): Promise<readonly TromboneStep[]> {
  const lab = `${options.lab}-evpn`;
  try {
    await up(lab, evpnTopology);
  } catch (error) {
    if (!(error instanceof LabError) || error.code !== "lab.tool-missing") throw error;
    note(["", `the last part, an EVPN fabric, was skipped: ${error.message}. ${error.hint}`]);
    return [];
  }
  return await runEvpn({ ...options, lab }, signal);
}

async function linux(options: GlobalOptions & { readonly lab: string }): Promise<void> {
  await up(options.lab, linuxTopology);
  const steps = await runLinux(options.lab, options.json === true);
  if (options.json === true) printJson({ steps });
  else
    printText([
      "",
      `Try more commands with: trunkline lab run adm trunkline --help; remove the lab with: ${commandLine`trunkline --lab ${options.lab} lab down`}`,
    ]);
  process.exitCode = steps.at(-1)?.exitCode ?? exitCode.success;
}

export function addLabCommands(program: Command): void {
  const lab = program.command("lab").description("libvirt hosts and switches on this machine, for tests");
  const nameOf = (options: LabCommandOptions): string => options.lab ?? process.env["TRUNKLINE_LAB"] ?? defaultLab;

  lab
    .command("up")
    .argument("[topology]", "name of a topology, or path of a topology file", "two-hosts")
    .option("--snmp", "run SNMP and LLDP on the switches, and leave out of the inventory what they report")
    .description("build or repair a lab")
    .action(async (topology: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<LabCommandOptions>();
      await up(nameOf(options), topology, options.snmp);
      const status = await labStatus(nameOf(options));
      if (options.json === true) printJson(status);
      else printText(statusText(status));
    });

  lab
    .command("down")
    .description("remove a lab")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<LabCommandOptions>();
      const name = nameOf(options);
      if (!(await labDown({ name, log: note })))
        throw new LabError("lab.not-found", `There is no lab "${name}"`, {
          hint: "Show all labs with `trunkline lab list`.",
        });
      if (options.json === true) printJson({ lab: name, state: "down" });
      else printText(`the lab ${name} was removed`);
    });

  lab
    .command("status")
    .description("show hosts, switches and VMs of a lab")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<LabCommandOptions>();
      const status = await labStatus(nameOf(options));
      if (options.json === true) printJson(status);
      else printText(statusText(status));
    });

  lab
    .command("list")
    .description("list labs on this machine")
    .action((_: unknown, command: Command) => {
      const labs = listLabs();
      if (command.optsWithGlobals<LabCommandOptions>().json === true) printJson({ labs });
      else printText(labs.length === 0 ? "no lab is running" : labs);
    });

  lab
    .command("run")
    .argument("<machine>", "host, switch or client of the lab")
    .argument("<command...>", "command with its options")
    .description("run a command on a machine of the lab")
    .action(async (machine: string, words: readonly string[], _: unknown, command: Command) => {
      const named = command.optsWithGlobals<LabCommandOptions>().lab ?? process.env["TRUNKLINE_LAB"];
      process.exitCode = await runOnMachine(named, machine, words);
    });

  lab
    .command("demo")
    .argument(
      "[story]",
      "move: a VM with an open TCP session migrates to another host and back while it writes to disk; trombone: traffic through a distant gateway; linux: ordinary Linux hosts",
      "move",
    )
    .description("run a demonstration")
    .option("--moves <n>", "number of migrations", "2")
    .action(async (story: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<LabCommandOptions>();
      const ownLab = { ...options, lab: options.lab ?? process.env["TRUNKLINE_LAB"] ?? story };
      if (story === "trombone") {
        await trombone(ownLab);
        return;
      }
      if (story === "linux") {
        await linux(ownLab);
        return;
      }
      if (story !== "move")
        throw new TrunklineError("usage.invalid", `there is no demonstration "${story}"`, {
          hint: "Choose move, trombone or linux.",
        });
      const name = nameOf(options);
      if (!/^[1-9]\d{0,3}$/.test(options.moves ?? "2"))
        throw new TrunklineError("usage.invalid", `--moves ${options.moves} is not a number of migrations`);
      await up(name, "quickstart");
      const { moves, refusal, holds } = await runDemo({ ...options, lab: name }, Number(options.moves ?? "2"));
      if (options.json === true) printJson({ moves, refusal });
      process.exitCode = holds ? exitCode.success : exitCode.failed;
    });

  lab
    .command("probe")
    .argument("<vm>", "VM whose client is measured")
    .description("measure outages from a client of the VM, until interrupted")
    .action(async (vm: string, _: unknown, command: Command) => {
      await probe(vm, {
        ...command.optsWithGlobals<LabCommandOptions>(),
        lab: nameOf(command.optsWithGlobals<LabCommandOptions>()),
      });
    });
}

/** `lab up` and `lab demo` each accept the lab that the other has built. */
const smallLabs = ["two-hosts", "quickstart"];

async function up(name: string, topology: string, hasAgents = false): Promise<void> {
  const interrupt = interruptSignal(() => {
    note("interrupted; remove the incomplete lab with: trunkline lab down");
  });
  try {
    await labUp({ name, topology, hasAgents, log: note, signal: interrupt.signal });
  } catch (error) {
    const built =
      error instanceof LabError && error.code === "lab.topology-changed" ? error.details?.["built"] : undefined;
    const twin = smallLabs.find((other) => other === built && other !== topology);
    if (twin === undefined || !smallLabs.includes(topology)) throw error;
    await labUp({ name, topology: twin, hasAgents, log: note, signal: interrupt.signal });
  } finally {
    interrupt.release();
  }
}

const reportEveryMs = 1_000;

async function probe(vm: string, options: GlobalOptions): Promise<void> {
  const world = realWorld(await resolveInventory(options));
  const service = world.inventory.services.find((candidate) => candidate.vm === vm);
  const [point] = world.probes();
  if (service === undefined || point === undefined)
    throw new TrunklineError("vm.unknown", `the lab has no echo service on a VM "${vm}"`);
  const interrupt = interruptSignal(() => undefined);
  const watch = await point.watch({ address: service.address, echoPort: service.echoPort, macs: [] }, interrupt.signal);
  note(`measuring ${vm} from ${point.point}; press Ctrl+C to stop`);
  while (!interrupt.signal.aborted) {
    await world.clock.sleep(reportEveryMs, interrupt.signal).catch(() => undefined);
    const figures = watch.figures();
    if (options.json === true) process.stdout.write(`${JSON.stringify(figures)}\n`);
    else
      printText(
        `longest outage ${figures.longestGapMs} ms, ${figures.bytesEchoed} of ${figures.bytesSent} bytes came back`,
      );
    if (!figures.sessionSurvived) break;
  }
  const figures = await watch.stop();
  if (options.json === true) process.stdout.write(`${JSON.stringify(figures)}\n`);
  await world.close();
  process.exitCode = figures.sessionSurvived ? exitCode.success : exitCode.failed;
}

type Status = Awaited<ReturnType<typeof labStatus>>;

function statusText(status: Status): Lines {
  return paragraphs([
    `topology ${status.topology}`,
    tableLines(status.hosts, [
      { title: "HOST", value: (row) => row.name },
      { title: "POWER", value: (row) => row.power },
      { title: "STATE", value: (row) => row.state },
      { title: "LIBVIRT", value: (row) => row.libvirtUri },
    ]),
    tableLines(status.switches, [
      { title: "SWITCH", value: (row) => row.name },
      { title: "STATE", value: (row) => row.state },
    ]),
    tableLines(status.clients, [
      { title: "CLIENT", value: (row) => row.name },
      { title: "ADDRESS", value: (row) => row.address },
    ]),
    tableLines(status.vms, [
      { title: "VM", value: (row) => row.name },
      { title: "HOST", value: (row) => row.host ?? "–" },
      { title: "STATE", value: (row) => row.state },
      { title: "ADDRESS", value: (row) => row.ip ?? "–" },
    ]),
    ...(status.snmp.length === 0 ? [] : [agentsText(status.snmp)]),
  ]);
}

/** Lists the commands that add the lab's switches. The lab does not add them itself. */
const agentsText = (agents: Status["snmp"]): Lines => [
  "Add the switches with:",
  ...agents.map(
    ({ name, address, communityFile }) =>
      `  ${commandLine`trunkline network switch add ${name} --address ${address} --community-file ${communityFile}`}`,
  ),
];
