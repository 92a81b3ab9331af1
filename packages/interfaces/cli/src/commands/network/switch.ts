/**
 * `trunkline switch …`: writes logins for physical switches directly to the state folder, so that secrets do not cross
 * the network. A running controller applies changes at once.
 */
import type { Command } from "commander";
import { SwitchRegistry, openVSwitchReader, physicalSwitches, switchReader, systemClock } from "@trunkline/adapters";
import { switchRow } from "@trunkline/controller";
import { TrunklineError, commandLine } from "@trunkline/model";
import type { PhysicalSwitchAccess, SwitchAnswer, SwitchStatus } from "@trunkline/model";
import type { SwitchReader } from "@trunkline/ports";
import { requestTimeout } from "../../access/request-timeout.ts";
import { runningService } from "../../access/running-service.ts";
import { isLogin, readSwitchAccess } from "../../access/switch-login.ts";
import type { LoginOptions } from "../../access/switch-login.ts";
import { limits } from "../../limits.ts";
import { interruptSignal, stateFolder } from "../../context.ts";
import type { GlobalOptions } from "../../context.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";
import { remarkLines, switchStatusText, switchListText, switchText } from "../../output/switch-text.ts";
import { objectAlarms, withAlarms } from "../../access/object-alarms.ts";

type ReadOptions = GlobalOptions & LoginOptions;
type AddOptions = ReadOptions & { readonly address?: string; readonly check: boolean };

export function addSwitchCommands(program: Command): void {
  const group = program.command("switch").description("physical switches, read by SNMP");
  group
    .command("list")
    .description("list all switches and their state")
    .action(async (_: unknown, command: Command) => {
      await list(command.optsWithGlobals<GlobalOptions>());
    });
  group
    .command("show")
    .argument("<switch>", "name of the switch")
    .description("show ports, VLANs, neighbours and load, as last read")
    .action(async (name: string, _: unknown, command: Command) => {
      await show(name, command.optsWithGlobals<GlobalOptions>());
    });
  withLogin(
    group
      .command("add")
      .argument("<switch>", "name of the switch, as in the inventory and the fabric document")
      .option("--address <address>", "ADDRESS[:PORT], if the name cannot be resolved")
      .option("--no-check", "add the switch even if it does not answer")
      .description("add a switch, which is then read regularly; its login is stored encrypted"),
  ).action(async (name: string, _: unknown, command: Command) => {
    await add(name, command.optsWithGlobals<AddOptions>());
  });
  withLogin(
    group
      .command("test")
      .argument("<switch>", "name of an added switch, or ADDRESS[:PORT] with a login")
      .description("show which data a switch hides, and the configuration that makes it visible"),
  ).action(async (name: string, _: unknown, command: Command) => {
    await test(name, command.optsWithGlobals<ReadOptions>());
  });
  withLogin(
    group
      .command("read")
      .argument(
        "<address>",
        "ADDRESS[:PORT] of the switch; for Open vSwitch the address of its database, unix:PATH or tcp:HOST:PORT",
      )
      .description("read a switch once; needs no inventory and no controller"),
  ).action(async (address: string, _: unknown, command: Command) => {
    await read(address, command.optsWithGlobals<ReadOptions>());
  });
  group
    .command("remove")
    .argument("<switch>", "name of the switch")
    .description("remove a switch and its login")
    .action((name: string, _: unknown, command: Command) => {
      remove(name, command.optsWithGlobals<GlobalOptions>());
    });
}

/** Reads secrets from files, because other users can see command lines. */
function withLogin(command: Command): Command {
  return command
    .option("--community-file <file>", "SNMP v2c: file with the community")
    .option("--v3-user <name>", "SNMP v3, with authentication and privacy")
    .option("--v3-auth-file <file>", "file with the authentication passphrase")
    .option("--v3-priv-file <file>", "file with the privacy passphrase")
    .option("--v3-auth-protocol <sha|sha224|sha256|sha384|sha512|md5>", "default: sha")
    .option("--v3-priv-protocol <aes|aes256b|aes256r|des>", "default: aes (128 bits)")
    .option("--v3-context <name>", "SNMP context, if the switch has several")
    .option("--ssh-user <name>", "use ssh instead of SNMP, for a switch that runs Linux");
}

const registryOf = (options: GlobalOptions): SwitchRegistry => new SwitchRegistry(stateFolder(options));

async function list(options: GlobalOptions): Promise<void> {
  const running = await runningService(options);
  const rows =
    running === undefined
      ? (await localSwitchStatuses(options)).map(switchRow)
      : (await running.client.call("switches.list", {}, { signal: requestTimeout() })).items;
  if (options.json === true) printJson({ switches: rows });
  else
    printText(
      rows.length === 0
        ? "no switches yet; add one with: trunkline switch add NAME --community-file FILE"
        : switchListText(rows, systemClock.timestamp()),
    );
}

async function localSwitchStatuses(options: GlobalOptions): Promise<readonly SwitchStatus[]> {
  registryOf(options).list();
  const switches = physicalSwitches(stateFolder(options), systemClock, limits.switchReadMs);
  try {
    return await Promise.all(switches.list().map(async (device) => await device.status(requestTimeout("long"))));
  } finally {
    switches.close();
  }
}

async function show(name: string, options: GlobalOptions): Promise<void> {
  const running = await runningService(options);
  const status =
    running === undefined
      ? (await localSwitchStatuses(options)).find((one) => one.name === name)
      : await running.client.call("switches.show", { params: { name } }, { signal: requestTimeout() });
  if (status === undefined) throw new TrunklineError("switch.unknown", `there is no switch "${name}"`);
  const alarms = running === undefined ? null : await objectAlarms({ ...running, isEmbedded: false }, [name]);
  if (options.json === true) printJson({ ...status, alarms });
  else printText(withAlarms(switchStatusText(status, systemClock.timestamp()), alarms));
}

async function add(name: string, options: AddOptions): Promise<void> {
  const switchRegistry = registryOf(options);
  if (switchRegistry.list().has(name))
    throw new TrunklineError("switch.exists", `there is already a switch "${name}"`, {
      hint: `To change its login, remove the switch and add it again: ${commandLine`trunkline switch remove ${name}`}`,
    });
  const access = readSwitchAccess(options.address ?? name, options);
  const answer = options.check ? await ask(access) : undefined;
  switchRegistry.set(name, access);
  if (answer !== undefined) for (const line of remarkLines(answer.remarks)) note(line);
  const added = { name, address: access.address, port: access.port };
  if (options.json === true) printJson({ switch: added, remarks: answer?.remarks ?? [] });
  else printText(`switch ${name} was added${answer === undefined ? "" : `: ${answer.reading.ports.length} ports`}`);
}

function remove(name: string, options: GlobalOptions): void {
  if (!registryOf(options).remove(name)) throw new TrunklineError("switch.unknown", `there is no switch "${name}"`);
  if (options.json === true) printJson({ removed: name });
  else printText(`switch ${name} was removed`);
}

async function test(name: string, options: ReadOptions): Promise<void> {
  const access = isLogin(options) ? readSwitchAccess(name, options) : registryOf(options).open(name);
  const { remarks } = await ask(access);
  if (options.json === true) printJson({ switch: name, hidden: remarks });
  else printText(remarks.length === 0 ? `${name} shows all required data` : remarkLines(remarks));
  process.exitCode = remarks.length === 0 ? exitCode.success : exitCode.failed;
}

async function read(address: string, options: ReadOptions): Promise<void> {
  const isDatabase = /^(?:unix|tcp|ssl):/.test(address) && !isLogin(options);
  const answer = await (isDatabase ? readBy(openVSwitchReader(address)) : ask(readSwitchAccess(address, options)));
  for (const line of remarkLines(answer.remarks)) note(line);
  if (options.json === true) printJson(answer.reading);
  else printText(switchText(answer));
}

async function ask(access: PhysicalSwitchAccess): Promise<SwitchAnswer> {
  return await readBy(switchReader(access));
}

async function readBy(reader: SwitchReader): Promise<SwitchAnswer> {
  const { signal, release } = interruptSignal(() => {
    note("interrupted: reading was stopped");
  });
  try {
    return await reader.read(signal);
  } finally {
    release();
  }
}
