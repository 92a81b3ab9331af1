/** `trunkline manager …`: connects the controller to a cluster of Proxmox VE or vSphere. */
import { writeFileSync } from "node:fs";
import type { Command } from "commander";
import { Option } from "commander";
import type { Client } from "@trunkline/api";
import { TrunklineError, managerProductNames, messageOf } from "@trunkline/model";
import type { ManagerLogin, ManagerTest } from "@trunkline/model";
import { confirm } from "../../access/confirm.ts";
import type { ConfirmOptions } from "../../access/confirm.ts";
import { withClient } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { loginLines, managerListText, managerNotes, managerTestText } from "../../output/manager-text.ts";
import { note, printJson, printText, writeDocumentTo } from "../../output/print.ts";

interface AddOptions extends ConfirmOptions {
  readonly tokenFile?: string;
  readonly user?: string;
  readonly passwordFile?: string;
  readonly fingerprint?: string;
  readonly cluster?: string;
  readonly name?: string;
  readonly allow?: "migrate";
  readonly sshUser?: string;
}

type SshOptions = GlobalOptions & { readonly user?: string; readonly off?: boolean };

type RecordOptions = GlobalOptions & { readonly out?: string; readonly force?: boolean };

export function addManagerCommands(program: Command): void {
  const group = program.command("manager").description("clusters of Proxmox VE and vSphere");
  group
    .command("add")
    .argument("<url>", "address of a node of Proxmox VE or of vCenter, such as https://pve1:8006")
    .option("--token-file <file>", "Proxmox VE: file with an API token, USER@REALM!NAME=SECRET")
    .option("--user <name>", "user name, such as trunkline@vsphere.local")
    .option("--password-file <file>", "file with the user's password")
    .option("--fingerprint <sha256>", "fingerprint of the certificate, unless a known authority has signed it")
    .option("--yes", "trust the certificate that the server presents now")
    .option("--cluster <name>", "cluster to read, if vCenter has several")
    .option("--name <name>", "name in Trunkline; default: the name of the cluster")
    .option("--ssh-user <name>", "Proxmox VE: log in to the nodes as this user, to test VLANs with packets")
    .addOption(
      new Option("--allow <action>", "migrate: allow migrations on Proxmox VE; default: read only").choices([
        "migrate",
      ]),
    )
    .description("add a cluster, or replace its login; the secret is stored encrypted")
    .action(async (url: string, _: unknown, command: Command) => {
      await add(url, command.optsWithGlobals<AddOptions>());
    });
  group
    .command("ssh")
    .argument("[manager]", "name of the manager; default: the only one")
    .addOption(new Option("--user <name>", "root, or a user with sudo; default: root").conflicts("off"))
    .option("--off", "stop logging in")
    .description("log in to the nodes of Proxmox VE, to test VLANs with packets and to measure traffic")
    .action(async (name: string | undefined, _: unknown, command: Command) => {
      await ssh(name, command.optsWithGlobals<SshOptions>());
    });
  group
    .command("list")
    .description("list all managers and their state")
    .action(async (_: unknown, command: Command) => {
      await list(command.optsWithGlobals<GlobalOptions>());
    });
  group
    .command("test")
    .argument("[manager]", "name of the manager; default: the only one")
    .description("test the certificate, the login and its rights, and show what is unknown")
    .action(async (name: string | undefined, _: unknown, command: Command) => {
      await test(name, command.optsWithGlobals<GlobalOptions>());
    });
  group
    .command("record")
    .argument("[manager]", "name of the manager; default: the only one")
    .option("--out <file>", "write the recording to this file; default: standard output")
    .option("--force", "overwrite an existing file")
    .description("save the manager's answers without secrets, for fabric report or a bug report")
    .action(async (name: string | undefined, _: unknown, command: Command) => {
      await record(name, command.optsWithGlobals<RecordOptions>());
    });
  group
    .command("remove")
    .argument("<manager>", "name of the manager")
    .description("remove a manager and its login; its cluster is unchanged")
    .action(async (name: string, _: unknown, command: Command) => {
      await remove(name, command.optsWithGlobals<GlobalOptions>());
    });
}

const reads = { acts: false, needsInventory: false } as const;
const acts = { acts: true, needsInventory: false } as const;

async function add(url: string, options: AddOptions): Promise<void> {
  const login = await loginOf(options);
  const { name, cluster, allow, sshUser } = options;
  const added = await withClient(options, acts, async ({ client }) => {
    const fingerprint = options.fingerprint ?? (await confirmedFingerprint(client, url, options));
    const body = { url, login, name, cluster, fingerprint, sshUser, allows: allow === undefined ? [] : [allow] };
    return await client.call("managers.add", { body }, { signal: requestTimeout("long") });
  });
  printTest(added, options, "was added");
}

/** Reads secrets from files, because other users can see command lines. */
async function loginOf({ tokenFile, user, passwordFile }: AddOptions): Promise<ManagerLogin> {
  const { secretIn } = await import("../../access/switch-login.ts");
  if (tokenFile !== undefined && user === undefined && passwordFile === undefined)
    return { kind: "token", token: secretIn(tokenFile, "the token").trim() };
  if (tokenFile === undefined && user !== undefined && passwordFile !== undefined)
    return { kind: "password", user, password: secretIn(passwordFile, "the password") };
  const problem = tokenFile === undefined ? "the login is missing or incomplete" : "the command has two logins";
  throw new TrunklineError("usage.invalid", problem, {
    hint: "Use either --token-file FILE, or --user NAME with --password-file FILE.",
  });
}

/** @returns undefined if the certificate is signed, or if the command cannot prompt. The controller then decides. */
async function confirmedFingerprint(client: Client, url: string, options: AddOptions): Promise<string | undefined> {
  if (options.yes !== true && (options.json === true || !process.stdin.isTTY)) return undefined;
  const identity = await client.call("managers.identify", { query: { url } }, { signal: requestTimeout() });
  if (identity.isSigned) return undefined;
  const product = managerProductNames[identity.product];
  note(`the certificate of ${identity.url} has the SHA-256 fingerprint ${identity.fingerprint}`);
  await confirm(options, `Does ${product} show the same fingerprint?`);
  return identity.fingerprint;
}

async function ssh(name: string | undefined, options: SshOptions): Promise<void> {
  const body = { user: options.off === true ? null : (options.user ?? "root") };
  const manager = await withClient(options, acts, async ({ client }) => {
    const params = { name: name ?? (await onlyManager(client)) };
    return await client.call("managers.ssh", { params, body }, { signal: requestTimeout("long") });
  });
  if (options.json === true) printJson({ manager });
  else printText([loginLines(manager), managerNotes(manager)]);
  if (manager.ssh?.nodes.some(({ state }) => state !== "works") === true) process.exitCode = 1;
}

async function list(options: GlobalOptions): Promise<void> {
  const { items } = await withClient(
    options,
    reads,
    async ({ client }) => await client.call("managers.list", {}, { signal: requestTimeout("long") }),
  );
  if (options.json === true) {
    printJson({ managers: items });
    return;
  }
  printText(
    items.length === 0
      ? "no managers yet; add one with: trunkline manager add URL --token-file FILE"
      : managerListText(items, new Date().toISOString()),
  );
  for (const line of items.flatMap(managerNotes)) note(line);
}

async function test(name: string | undefined, options: GlobalOptions): Promise<void> {
  const tested = await withClient(options, reads, async ({ client }) => {
    const params = { name: name ?? (await onlyManager(client)) };
    return await client.call("managers.test", { params }, { signal: requestTimeout("long") });
  });
  printTest(tested, options, "works");
}

function printTest(test: ManagerTest, options: GlobalOptions, result: string): void {
  if (options.json === true) printJson(test);
  else printText(managerTestText(test, result));
}

async function record(name: string | undefined, options: RecordOptions): Promise<void> {
  const { out, force } = options;
  const { recording } = await withClient(options, reads, async ({ client }) => {
    const params = { name: name ?? (await onlyManager(client)) };
    return await client.call("managers.record", { params }, { signal: requestTimeout("long") });
  });
  note("the recording contains no secrets, but the names and addresses of hosts and VMs");
  if (out === undefined) {
    if (options.json === true) printJson({ recording });
    else writeDocumentTo(process.stdout, recording);
    return;
  }
  try {
    writeFileSync(out, recording, { mode: 0o600, flag: force === true ? "w" : "wx" });
  } catch (cause) {
    throw new TrunklineError("usage.invalid", `could not write ${out}: ${messageOf(cause)}`, {
      hint: "Choose another file, or replace an existing one with --force.",
      cause,
    });
  }
  if (options.json === true) printJson({ file: out, bytes: Buffer.byteLength(recording) });
  else printText(`the recording was written to ${out}`);
}

async function remove(name: string, options: GlobalOptions): Promise<void> {
  await withClient(options, acts, async ({ client }) => {
    await client.call("managers.remove", { params: { name } }, { signal: requestTimeout() });
  });
  if (options.json === true) printJson({ removed: name });
  else printText(`manager ${name} was removed; its cluster is unchanged`);
}

async function onlyManager(client: Client): Promise<string> {
  const { items } = await client.call("managers.list", {}, { signal: requestTimeout("long") });
  const [first, second] = items;
  if (first === undefined)
    throw new TrunklineError("manager.unknown", "no manager was added", {
      hint: "Add one with: trunkline manager add URL --token-file FILE",
    });
  if (second === undefined) return first.name;
  throw new TrunklineError("usage.invalid", `name one of the managers: ${items.map(({ name }) => name).join(", ")}`);
}
