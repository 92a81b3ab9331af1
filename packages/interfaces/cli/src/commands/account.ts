import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import type { InputOf } from "@trunkline/api";
import { TrunklineError, roles, scopes, tableLines } from "@trunkline/model";
import type { Role, Scope } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { withClient } from "../access/open-client.ts";
import { readPassword } from "../access/read-password.ts";
import type { GlobalOptions } from "../context.ts";
import { note, printJson, printText } from "../output/print.ts";
import { localTime } from "../output/units.ts";

const acting = { acts: true, needsInventory: false, needsService: true } as const;

interface NewAccountOptions extends GlobalOptions {
  readonly role: string;
  readonly days?: string;
  readonly scope?: string;
}

export function addAccountCommands(program: Command): void {
  const user = program.command("user").description("user accounts with a password");
  user
    .command("list")
    .description("list all users")
    .action(async (_: unknown, command: Command) => {
      await listUsers(command.optsWithGlobals<GlobalOptions>());
    });
  user
    .command("add")
    .argument("<name>", "letters, digits, dot, dash, underscore and @")
    .option("--role <viewer|operator|admin>", "permissions", "viewer")
    .description("add a user; the password is read from standard input")
    .action(async (name: string, _: unknown, command: Command) => {
      await addUser(name, command.optsWithGlobals<NewAccountOptions>());
    });
  user
    .command("password")
    .argument("<user>", "name of the user")
    .description("change a password, which is read from standard input; ends all sessions of the user")
    .action(async (name: string, _: unknown, command: Command) => {
      const password = await readPassword("trunkline user password NAME < password-file");
      await changeUser(name, { password }, command.optsWithGlobals<GlobalOptions>());
    });
  user
    .command("role")
    .argument("<user>", "name of the user")
    .argument("<viewer|operator|admin>", "new permissions")
    .description("change the role of a user; ends all sessions of the user")
    .action(async (name: string, role: string, _: unknown, command: Command) => {
      await changeUser(name, { role: roleOf(role) }, command.optsWithGlobals<GlobalOptions>());
    });
  user
    .command("remove")
    .argument("<user>", "name of the user")
    .description("remove a user; ends all sessions of the user")
    .action(async (name: string, _: unknown, command: Command) => {
      await remove("users.remove", name, command.optsWithGlobals<GlobalOptions>());
    });

  const token = program.command("token").description("access tokens for programs");
  token
    .command("list")
    .description("list all tokens, without their secrets")
    .action(async (_: unknown, command: Command) => {
      await listTokens(command.optsWithGlobals<GlobalOptions>());
    });
  token
    .command("add")
    .argument("<name>", "name of the token, such as the program that uses it")
    .option("--role <viewer|operator|admin>", "permissions", "viewer")
    .option("--scope <scope,…>", `limit the token to some permissions of its role: ${scopes.join(",")}`)
    .option("--days <n>", "days until the token expires (default: never)")
    .description("create a token; its secret is shown only once")
    .action(async (name: string, _: unknown, command: Command) => {
      await addToken(name, command.optsWithGlobals<NewAccountOptions>());
    });
  token
    .command("remove")
    .argument("<token>", "name of the token")
    .description("revoke a token")
    .action(async (name: string, _: unknown, command: Command) => {
      await remove("tokens.remove", name, command.optsWithGlobals<GlobalOptions>());
    });
}

function roleOf(text: string): Role {
  const role = roles.find((candidate) => candidate === text);
  if (role === undefined)
    throw new TrunklineError("usage.invalid", `there is no role ${text}; choose one of ${roles.join(", ")}`);
  return role;
}

function scopesOf(text: string): readonly Scope[] {
  return text.split(",").map((word) => {
    const scope = scopes.find((candidate) => candidate === word.trim());
    if (scope !== undefined) return scope;
    throw new TrunklineError("usage.invalid", `there is no scope "${word.trim()}"; choose from ${scopes.join(", ")}`);
  });
}

async function listUsers(options: GlobalOptions): Promise<void> {
  const { items } = await withClient(
    options,
    acting,
    async ({ client }) => await client.call("users.list", {}, { signal: requestTimeout() }),
  );
  if (options.json === true) printJson({ users: items });
  else
    printText(
      tableLines(items, [
        { title: "USER", value: (row) => row.name },
        { title: "ROLE", value: (row) => row.role },
        { title: "LOGIN", value: (row) => (row.isFromProvider === true ? "OpenID provider" : "password") },
        { title: "SINCE", value: (row) => localTime(row.createdAt) },
      ]),
    );
}

async function addUser(name: string, options: NewAccountOptions): Promise<void> {
  const role = roleOf(options.role);
  const password = await readPassword("trunkline user add NAME --role operator < password-file");
  const user = await withClient(
    options,
    acting,
    async ({ client }) =>
      await client.call("users.add", { body: { name, role, password } }, { signal: requestTimeout() }),
  );
  if (options.json === true) printJson({ user });
  else printText(`user ${user.name} was added with the role ${user.role}`);
}

async function changeUser(name: string, body: InputOf<"users.change">["body"], options: GlobalOptions): Promise<void> {
  const user = await withClient(
    options,
    acting,
    async ({ client }) => await client.call("users.change", { params: { name }, body }, { signal: requestTimeout() }),
  );
  if (options.json === true) printJson({ user });
  else printText(`user ${user.name} was changed and has the role ${user.role}`);
}

async function listTokens(options: GlobalOptions): Promise<void> {
  const { items } = await withClient(
    options,
    acting,
    async ({ client }) => await client.call("tokens.list", {}, { signal: requestTimeout() }),
  );
  if (options.json === true) printJson({ tokens: items });
  else
    printText(
      tableLines(items, [
        { title: "TOKEN", value: (row) => row.name },
        { title: "ROLE", value: (row) => row.role },
        { title: "SCOPES", value: (row) => row.scopes?.join(",") ?? "all" },
        { title: "SINCE", value: (row) => localTime(row.createdAt) },
        { title: "EXPIRES", value: (row) => (row.expiresAt === null ? "never" : localTime(row.expiresAt)) },
      ]),
    );
}

async function addToken(name: string, options: NewAccountOptions): Promise<void> {
  const { days, scope } = options;
  if (days !== undefined && !/^[1-9]\d{0,4}$/.test(days))
    throw new TrunklineError("usage.invalid", `--days ${days} is not a number of days`);
  const body = {
    name,
    role: roleOf(options.role),
    ...(scope === undefined ? {} : { scopes: scopesOf(scope) }),
    ...(days === undefined ? {} : { expiresInDays: Number(days) }),
  };
  const { token, secret } = await withClient(
    options,
    acting,
    async ({ client }) => await client.call("tokens.add", { body }, { signal: requestTimeout() }),
  );
  if (options.json === true) printJson({ token, secret });
  else {
    const within = token.scopes === undefined ? "" : `, limited to ${token.scopes.join(", ")}`;
    note(`token ${token.name}, role ${token.role}${within}; copy it now, it is not shown again:`);
    printText(secret);
  }
}

async function remove(
  operation: "users.remove" | "tokens.remove",
  name: string,
  options: GlobalOptions,
): Promise<void> {
  await withClient(options, acting, async ({ client }) => {
    await client.call(operation, { params: { name } }, { signal: requestTimeout(), idempotencyKey: randomUUID() });
  });
  if (options.json === true) printJson({ name, removed: true });
  else printText(`${name} was removed`);
}
