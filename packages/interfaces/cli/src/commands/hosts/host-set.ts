import type { Command } from "commander";
import type { Client } from "@trunkline/api";
import { TrunklineError, hasOwnNames, hostName } from "@trunkline/model";
import type { HostMigrationSettings, HostName, HostNames, RememberedNames } from "@trunkline/model";
import { withClient } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { note } from "../../output/note.ts";
import { printJson, printText } from "../../output/print.ts";
import { durationOf, repeated } from "../vms/move-options.ts";

interface SetOptions extends GlobalOptions {
  readonly connections?: string;
  readonly maxDowntime?: string;
  readonly concurrent?: string;
  readonly peerUri?: string;
  readonly memory?: string;
  readonly cpuThreads?: string;
  readonly migrationAddress?: string;
  readonly network?: readonly string[];
  readonly storage?: readonly string[];
}

export function addSetCommand(host: Command): void {
  host
    .command("set")
    .argument("<host>", "name of the host")
    .option("--migration-address <ip>", "address of the host in the migration network")
    .option(
      "--network <common=own>",
      "the host's own name for a network of the other hosts; COMMON= forgets it; repeatable",
      repeated,
    )
    .option("--storage <common=own>", "the same for a folder or storage pool (trunkline help other-names)", repeated)
    .option("--connections <count>", "TCP connections for each migration; 0: as the cluster")
    .option("--max-downtime <time>", "longest pause of a guest, such as 500ms; 0: as the cluster")
    .option("--concurrent <count>", "concurrent migrations from and to the host; 0: as the cluster")
    .option("--peer-uri <uri>", "libvirt URI for peer-to-peer migrations; empty: none")
    .option("--memory <MiB>", "total memory for VMs; 0: all")
    .option("--cpu-threads <n>", "processor threads for VMs; 0: all")
    .description("change an added host")
    .action(async (name: string, _: unknown, command: Command) => {
      await set(hostName(name), command.optsWithGlobals<SetOptions>());
    });
}

async function set(name: HostName, options: SetOptions): Promise<void> {
  const { migrationAddress, network, storage } = options;
  const changesNames = (network ?? storage) !== undefined;
  const settings = settingsOf(options);
  const changesSettings = Object.values(settings).some((value) => value !== undefined);
  // Each kind of change is one request, so a refusal never leaves half of a command done.
  if ([migrationAddress !== undefined, changesNames, changesSettings].filter(Boolean).length !== 1)
    throw new TrunklineError(
      "usage.invalid",
      "give either --migration-address, or --network and --storage, or any of --connections, --max-downtime, --concurrent, --peer-uri, --memory and --cpu-threads",
    );
  if (changesSettings) return await setSettings(name, settings, options);
  const body = { networks: changesOf("--network", network), storage: changesOf("--storage", storage) };
  const params = { name };
  const names = await withClient(options, { acts: true }, async ({ client }) => {
    const callOptions = { signal: requestTimeout("long") };
    return await (migrationAddress === undefined
      ? client.call("hosts.set-names", { params, body }, callOptions)
      : client.call("hosts.migration-address", { params, body: { address: migrationAddress } }, callOptions));
  });
  if (options.json === true) printJson(names ?? { host: name, migrationAddress });
  else if (names === null) printText(`the migration address of ${name} is ${migrationAddress}`);
  else printText(hasOwnNames(names) ? nameLines(names) : `${name} uses the same names as the other hosts`);
}

function settingsOf(options: SetOptions): HostMigrationSettings {
  const { maxDowntime, peerUri } = options;
  return {
    connections: countOf("--connections", options.connections),
    maxDowntimeMs:
      maxDowntime === undefined || maxDowntime === "0"
        ? countOf("--max-downtime", maxDowntime)
        : durationOf("--max-downtime", maxDowntime, "ms"),
    concurrent: countOf("--concurrent", options.concurrent),
    peerUri,
    memoryMiB: countOf("--memory", options.memory),
    cpuThreads: countOf("--cpu-threads", options.cpuThreads),
  };
}

async function setSettings(name: HostName, body: HostMigrationSettings, options: GlobalOptions): Promise<void> {
  await withClient(options, { acts: true }, async ({ client }) => {
    await client.call("hosts.migration-settings", { params: { name }, body }, { signal: requestTimeout() });
  });
  if ((body.connections ?? 1) > 1)
    note("warning: before QEMU 11.0, a VM can crash if a migration with several connections fails");
  if (options.json === true) printJson({ host: name, ...body });
  else printText(`the next plans and migrations use the new settings of ${name}`);
}

function countOf(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^\d{1,10}$/.test(text)) return Number(text);
  throw new TrunklineError("usage.invalid", `${option} ${text} is not a whole number`);
}

function changesOf(option: string, texts: readonly string[] = []) {
  return texts.map((text) => {
    const [, common, own = null] = /^([^=]+)=(.+)?$/.exec(text) ?? [];
    if (common === undefined) throw new TrunklineError("usage.invalid", `${option} ${text} is not COMMON=OWN`);
    return { common, own };
  });
}

/** @returns undefined on errors, for example if the controller's version does not support the request. */
export const readNames = async (client: Client, name: HostName): Promise<RememberedNames | undefined> =>
  await client.call("hosts.names", { params: { name } }, { signal: requestTimeout() }).catch(() => undefined);

export function nameLines(names: RememberedNames | undefined): readonly string[] {
  if (names === undefined) return [];
  const linesOf = (kind: string, pairs: HostNames["networks"] = {}): readonly string[] =>
    Object.entries(pairs).map(([common, own]) => `the ${kind} ${common} is ${own} on ${names.host}`);
  return [...linesOf("network", names.networks), ...linesOf("folder", names.storage)];
}
