import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import type { AnswerOf, Client } from "@trunkline/api";
import { TrunklineError, hostName, tableLines } from "@trunkline/model";
import { withClient } from "../../access/open-client.ts";
import { readPassword } from "../../access/read-password.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { exitCode, printJson, printText } from "../../output/print.ts";
import { checkLines } from "../../output/text.ts";
import { positiveInteger } from "../vms/move-options.ts";

type AddOptions = GlobalOptions &
  Readonly<Partial<Record<"redfish" | "fingerprint" | "ipmi" | "port" | "user" | "wakeOnLan" | "broadcast", string>>>;

const methods = ["redfish", "ipmi", "wake-on-lan"] as const;

/** @param parent the command `host`, or the program for the older name. */
export function addPowerControlCommands(parent: Command, groupName = "power-control"): Command {
  const control = parent.command(groupName).description("how hosts are turned on and off");
  control
    .command("list")
    .description("list the power controls of all hosts")
    .action(async (_: unknown, command: Command) => {
      await list(command.optsWithGlobals<GlobalOptions>());
    });
  control
    .command("add")
    .argument("<host>")
    .option("--redfish <url>", "Redfish service, such as https://10.0.9.11")
    .option("--fingerprint <sha256>", "its certificate, unless a known authority has signed it")
    .option("--ipmi <address>", "management controller with IPMI")
    .option("--port <n>", "its port (default: 623)")
    .option("--user <name>", "user for Redfish or IPMI; the password is read from standard input")
    .option("--wake-on-lan <mac>", "MAC address that wakes the host")
    .option("--broadcast <address>", "broadcast address of its network")
    .description("test a power control and add it, without switching anything")
    .action(async (name: string, _: unknown, command: Command) => {
      await add(name, command.optsWithGlobals<AddOptions>());
    });
  control
    .command("test")
    .argument("<host>")
    .description("test the power controls of a running host, without switching anything")
    .action(async (name: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const params = { name: hostName(name) };
      await withClient(options, { acts: false }, async ({ client }) =>
        printChecks(await client.call("power-controls.test", { params }, { signal: requestTimeout("long") }), options),
      );
    });
  control
    .command("remove")
    .argument("<host>")
    .argument(`<${methods.join("|")}>`)
    .description("remove a power control and its login")
    .action(async (name: string, method: string, _: unknown, command: Command) => {
      await remove(name, method, command.optsWithGlobals<GlobalOptions>());
    });
  return control;
}

async function list(options: GlobalOptions): Promise<void> {
  const { items } = await withClient(
    options,
    { acts: false },
    async ({ client }) => await client.call("power-controls.list", {}, { signal: requestTimeout() }),
  );
  if (options.json === true) printJson({ hosts: items });
  else
    printText(
      tableLines(items, [
        { title: "HOST", value: ({ host }) => host },
        {
          title: "POWER CONTROLS",
          value: ({ controls }) =>
            controls.map(({ method, address }) => [method, address].join(" ").trim()).join(", ") || "none",
        },
      ]),
    );
}

async function add(name: string, options: AddOptions): Promise<void> {
  const control = await controlOf(options);
  await withClient(options, { acts: true }, async ({ client }) => {
    if (control.method === "redfish" && control.fingerprint === undefined) await requireSigned(client, control.url);
    const input = { params: { name: hostName(name) }, body: { control } };
    printChecks(await client.call("power-controls.add", input, { signal: requestTimeout("long") }), options);
  });
  if (options.json !== true) printText(`the power control ${control.method} was added to ${name}`);
}

async function controlOf({
  redfish: url,
  fingerprint,
  ipmi: address,
  port,
  user,
  wakeOnLan: mac,
  broadcast,
}: AddOptions) {
  const usage = new TrunklineError(
    "usage.invalid",
    "give --redfish or --ipmi with --user, or --wake-on-lan with --broadcast",
  );
  if ([url, address, mac].filter(Boolean).length !== 1) throw usage;
  if (mac !== undefined && broadcast !== undefined) return { method: "wake-on-lan", mac, broadcast } as const;
  if (mac !== undefined || user === undefined) throw usage;
  const login = {
    user,
    password: await readPassword("trunkline host power add HOST --redfish URL --user USER < password-file"),
  };
  if (url !== undefined) return { method: "redfish", url, fingerprint, ...login } as const;
  return {
    method: "ipmi",
    address: address ?? "",
    port: port === undefined ? undefined : positiveInteger("--port", port),
    ...login,
  } as const;
}

async function requireSigned(client: Client, url: string): Promise<void> {
  const { isSigned, fingerprint } = await client.call(
    "power-controls.certificate",
    { query: { url } },
    { signal: requestTimeout("long") },
  );
  if (!isSigned)
    throw new TrunklineError("usage.invalid", `no known authority has signed the certificate of ${url}`, {
      hint: `If the management controller shows the same fingerprint, add: --fingerprint ${fingerprint}`,
    });
}

async function remove(name: string, text: string, options: GlobalOptions): Promise<void> {
  const method = methods.find((known) => known === text);
  if (method === undefined) throw new TrunklineError("usage.invalid", `${text} is not one of ${methods.join(", ")}`);
  const params = { name: hostName(name), method };
  await withClient(
    options,
    { acts: true },
    async ({ client }) =>
      await client.call(
        "power-controls.remove",
        { params },
        { signal: requestTimeout(), idempotencyKey: randomUUID() },
      ),
  );
  if (options.json === true) printJson({ host: name, removed: method });
  else printText(`the power control ${method} was removed from ${name}`);
}

function printChecks({ checks }: AnswerOf<"power-controls.test">, options: GlobalOptions): void {
  if (options.json === true) printJson({ checks });
  else printText(checkLines(checks, true));
  if (checks.some(({ severity }) => severity === "block")) process.exitCode = exitCode.failed;
}
