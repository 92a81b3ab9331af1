/** `trunkline host add`: adds each host independently, so that one failure does not affect the others. */
import type { Command } from "commander";
import type { AnswerOf, Client } from "@trunkline/api";
import { hostDestination, typedName } from "@trunkline/config";
import { TrunklineError, hostName } from "@trunkline/model";
import { requestTimeout } from "../../access/request-timeout.ts";
import { withClient } from "../../access/open-client.ts";
import { namesHosts } from "../../context.ts";
import type { GlobalOptions } from "../../context.ts";
import { hostProfileLines } from "../../output/host-profile-text.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";
import type { InspectedHost } from "./inspect-hosts.ts";
import { memory } from "../../output/units.ts";
import type { Lines } from "../../output/lines.ts";

interface AddOptions extends GlobalOptions {
  readonly name?: string;
  readonly peerUri?: string;
  readonly memory?: string;
  readonly cpuThreads?: string;
  readonly migrationAddress?: string;
  readonly dryRun?: boolean;
}

export function addAddCommand(host: Command): void {
  host
    .command("add")
    .argument(
      "<addresses...>",
      "addresses for ssh, such as kvm1, root@kvm2 or ssh://root@kvm3:2222, or libvirt URIs such as qemu+tls://kvm4/system",
    )
    .option(
      "--name <name>",
      "name of the host in Trunkline (default: the name in the address; for an IP address or URI, the hostname)",
    )
    .option("--peer-uri <uri>", "libvirt URI by which other hosts reach this host in peer-to-peer migrations")
    .option("--memory <MiB>", "total memory for VMs (default: all)")
    .option("--cpu-threads <n>", "processor threads for VMs; other load of the host is then ignored (default: all)")
    .option("--migration-address <ip>", "address of the host in the migration network")
    .option("--dry-run", "show what was detected, without adding the hosts")
    .description("add hosts by name, address or libvirt URI")
    .action(async (destinations: readonly string[], _: unknown, command: Command) => {
      await add(destinations, command.optsWithGlobals<AddOptions>());
    });
}

type Host = AnswerOf<"hosts.add">;

type Added =
  | { readonly kind: "added" | "known"; readonly destination: string; readonly host: Host }
  | { readonly kind: "failed"; readonly destination: string; readonly error: TrunklineError };

async function add(destinations: readonly string[], options: AddOptions): Promise<void> {
  refuseForSeveral(destinations, options);
  if (options.dryRun === true) {
    await preview(destinations, options);
    return;
  }
  const added = await withClient(
    options,
    { acts: true, needsInventory: namesHosts(options) },
    async ({ client }) => await Promise.all(destinations.map(async (one) => await addOne(client, one, options))),
  );
  const [only] = added;
  if (added.length === 1 && only?.kind === "failed") throw only.error;
  const failed = added.filter((one) => one.kind === "failed");
  const taken = added.filter((one) => one.kind !== "failed");
  if (options.json === true)
    printJson({
      ...(only?.kind === "failed" || added.length > 1 ? {} : { host: only?.host }),
      hosts: taken.map(({ host }) => host),
      known: taken.filter(({ kind }) => kind === "known").map(({ host }) => host.name),
      failed: failed.map(({ destination, error }) => ({ destination, error: error.toJSON() })),
    });
  else {
    for (const { kind, destination, host } of taken)
      printText(kind === "known" ? `${knownAs(destination, host.name)} already added: ${host.uri}` : addedText(host));
    for (const { error } of failed) note(`${error.message}. ${error.hint}`);
    if (taken.length > 0 && options.ownHosts === true)
      note("Commands now use your own hosts. To use a lab on this machine, add --lab NAME");
  }
  const settings = [options.peerUri, options.memory, options.cpuThreads, options.migrationAddress];
  if (taken.some(({ kind }) => kind === "known") && settings.some((value) => value !== undefined))
    note("The options do not change a host that was already added. See: trunkline host set --help");
  if (failed.length > 0) process.exitCode = exitCode.failed;
}

function addedText({ name, uri, figures, reach }: Host): Lines {
  const added = `host ${name} was added: ${uri}`;
  if (figures !== null) return `${added}, ${memory(figures.memoryMiB)}`;
  const why = reach.kind === "unreachable" ? `: ${reach.why}` : "";
  return [added, `  its VMs could not be read yet${why}`, "  check its state with: trunkline host list"];
}

const knownAs = (destination: string, name: string): string =>
  hostDestination(destination).name === name ? `host ${name} is` : `${destination} is the host ${name}, which is`;

async function preview(destinations: readonly string[], options: AddOptions): Promise<void> {
  if (options.server !== undefined)
    throw new TrunklineError(
      "usage.invalid",
      "--dry-run connects to the hosts from this machine, so it cannot be used with --server",
      {
        hint: "Leave out --server.",
      },
    );
  const { inspectHost } = await import("./inspect-hosts.ts");
  const inspections = await Promise.all(destinations.map(async (one) => await inspectHost(one, options.name)));
  const seen = inspections.flatMap(({ kind, ...rest }) => (kind === "seen" ? [rest as InspectedHost] : []));
  const failed = inspections.filter((one) => one.kind === "failed");
  if (options.json === true)
    printJson({
      dryRun: true,
      hosts: seen,
      failed: failed.map(({ destination, error }) => ({ destination, error: error.toJSON() })),
    });
  else {
    for (const { name, uri, memoryMiB, profile } of seen)
      printText([
        `host ${name} can be added: ${uri}, ${memory(memoryMiB)}`,
        ...hostProfileLines(profile, options.verbose),
        "",
      ]);
    for (const { error } of failed) note(`${error.message}. ${error.hint}`);
  }
  if (failed.length > 0) process.exitCode = exitCode.failed;
}

async function addOne(client: Client, destination: string, options: AddOptions): Promise<Added> {
  try {
    const host = await client.call(
      "hosts.add",
      { body: bodyOf(destination, options) },
      { signal: requestTimeout("long") },
    );
    return { kind: "added", destination, host };
  } catch (error) {
    if (!(error instanceof TrunklineError)) throw error;
    const { host: known, uri, hostUuid } = error.code === "host.exists" ? error.details : {};
    if (typeof known !== "string") return { kind: "failed", destination, error };
    // An equal host UUID proves that both names mean the same machine.
    const wholeName = hostUuid === undefined ? otherMachine(destination, String(uri)) : undefined;
    if (wholeName !== undefined && options.name === undefined)
      return await addOne(client, destination, { ...options, name: wholeName });
    const params = { name: hostName(known) };
    const host = await client.call("hosts.show", { params }, { signal: requestTimeout() });
    return { kind: "known", destination, host };
  }
}

function otherMachine(destination: string, knownUri: string): string | undefined {
  const [own, known] = [destination, knownUri].map((text) => hostDestination(text).fullName);
  const isOther = own?.includes(".") === true && known?.includes(".") === true && own !== known;
  return isOther && own.split(".")[0] === known.split(".")[0] ? own : undefined;
}

function bodyOf(destination: string, { name, peerUri, memory, cpuThreads, migrationAddress }: AddOptions) {
  const { uri } = hostDestination(destination);
  const called = name ?? typedName(destination);
  return {
    uri,
    ...(called === undefined ? {} : { name: hostName(called) }),
    peerUri,
    ...(memory === undefined ? {} : { memoryMiB: Number(memory) }),
    ...(cpuThreads === undefined ? {} : { cpuThreads: Number(cpuThreads) }),
    ...(migrationAddress === undefined ? {} : { migration: { address: migrationAddress } }),
  };
}

function refuseForSeveral(destinations: readonly string[], options: AddOptions): void {
  const { name, peerUri, memory, cpuThreads, migrationAddress } = options;
  if (cpuThreads !== undefined && !/^[1-9]\d*$/.test(cpuThreads))
    throw new TrunklineError("usage.invalid", `--cpu-threads ${cpuThreads} is not a number of threads`);
  if (memory !== undefined && !/^[1-9]\d*$/.test(memory))
    throw new TrunklineError("usage.invalid", `--memory ${memory} is not a number of MiB`);
  if (destinations.length === 1) return;
  const ofOne = { "--name": name, "--peer-uri": peerUri, "--migration-address": migrationAddress };
  for (const [option, value] of Object.entries(ofOne))
    if (value !== undefined)
      throw new TrunklineError(
        "usage.invalid",
        `${option} applies to one host, but the command has ${destinations.length}`,
        {
          hint: "Add this host with a separate command.",
        },
      );
}
