/**
 * Writes logins for physical switches directly to the state folder, so that secrets do not cross
 * the network. A running controller applies changes at once.
 */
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

export type ReadOptions = GlobalOptions & LoginOptions;
export type AddOptions = ReadOptions & { readonly address?: string; readonly check: boolean };

const registryOf = (options: GlobalOptions): SwitchRegistry => new SwitchRegistry(stateFolder(options));

export async function list(options: GlobalOptions): Promise<void> {
  const running = await runningService(options);
  const rows =
    running === undefined
      ? (await localSwitchStatuses(options)).map(switchRow)
      : (await running.client.call("switches.list", {}, { signal: requestTimeout() })).items;
  if (options.json === true) printJson({ switches: rows });
  else
    printText(
      rows.length === 0
        ? "no switches yet; add one with: trunkline network switch add NAME --community-file FILE"
        : switchListText(rows, systemClock.timestamp()),
    );
}

async function localSwitchStatuses(options: GlobalOptions): Promise<readonly SwitchStatus[]> {
  registryOf(options).list();
  const switches = physicalSwitches(stateFolder(options), systemClock, { wholeWithinMs: limits.switchReadMs });
  try {
    return await Promise.all(switches.list().map(async (device) => await device.status(requestTimeout("long"))));
  } finally {
    switches.close();
  }
}

export async function show(name: string, options: GlobalOptions): Promise<void> {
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

export async function add(name: string, options: AddOptions): Promise<void> {
  const switchRegistry = registryOf(options);
  if (switchRegistry.list().has(name))
    throw new TrunklineError("switch.exists", `there is already a switch "${name}"`, {
      hint: `To change its login, remove the switch and add it again: ${commandLine`trunkline network switch remove ${name}`}`,
    });
  const access = readSwitchAccess(options.address ?? name, options);
  const answer = options.check ? await ask(access) : undefined;
  switchRegistry.set(name, access);
  if (answer !== undefined) for (const line of remarkLines(answer.remarks)) note(line);
  const added = { name, address: access.address, port: access.port };
  if (options.json === true) printJson({ switch: added, remarks: answer?.remarks ?? [] });
  else printText(`switch ${name} was added${answer === undefined ? "" : `: ${answer.reading.ports.length} ports`}`);
}

export function remove(name: string, options: GlobalOptions): void {
  if (!registryOf(options).remove(name)) throw new TrunklineError("switch.unknown", `there is no switch "${name}"`);
  if (options.json === true) printJson({ removed: name });
  else printText(`switch ${name} was removed`);
}

export async function test(name: string, options: ReadOptions): Promise<void> {
  const access = isLogin(options) ? readSwitchAccess(name, options) : registryOf(options).open(name);
  const { remarks } = await ask(access);
  if (options.json === true) printJson({ switch: name, hidden: remarks });
  else printText(remarks.length === 0 ? `${name} shows all required data` : remarkLines(remarks));
  process.exitCode = remarks.length === 0 ? exitCode.success : exitCode.failed;
}

export async function read(address: string, options: ReadOptions): Promise<void> {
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
