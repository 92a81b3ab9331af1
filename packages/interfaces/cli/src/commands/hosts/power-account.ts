/**
 * `trunkline host power account …`: writes logins for management controllers directly to the state folder, so that passwords
 * do not cross the network. A running controller reads the file whenever it needs a login.
 */
import type { Command } from "commander";
import { TrunklineError, tableLines } from "@trunkline/model";
import { readPassword } from "../../access/read-password.ts";
import { stateFolder } from "../../context.ts";
import type { GlobalOptions } from "../../context.ts";
import { printJson, printText } from "../../output/print.ts";

export function addPowerAccountCommands(parent: Command, groupName = "power-account"): void {
  const account = parent.command(groupName).description("logins for the power controls of hosts, stored encrypted");
  account
    .command("list")
    .description("list names and users, without passwords")
    .action(async (_: unknown, command: Command) => {
      await list(command.optsWithGlobals<GlobalOptions>());
    });
  account
    .command("set")
    .argument("<power-account>", "name of the login in the inventory")
    .requiredOption("--user <name>", "user name on the management controller")
    .description("add or replace a login; the password is read from standard input")
    .action(async (name: string, _: unknown, command: Command) => {
      await set(name, command.optsWithGlobals<GlobalOptions & { readonly user: string }>());
    });
  account
    .command("remove")
    .argument("<power-account>", "name of the login")
    .description("remove a login; hosts that need it can no longer be powered on or off")
    .action(async (name: string, _: unknown, command: Command) => {
      await remove(name, command.optsWithGlobals<GlobalOptions>());
    });
}

async function accountsOf(options: GlobalOptions) {
  const { PowerAccounts } = await import("../../access/power-accounts.ts");
  return new PowerAccounts(stateFolder(options));
}

async function list(options: GlobalOptions): Promise<void> {
  const accounts = (await accountsOf(options)).list();
  if (options.json === true) printJson({ accounts });
  else
    printText(
      tableLines(accounts, [
        { title: "NAME", value: (row) => row.name },
        { title: "USER", value: (row) => row.user },
      ]),
    );
}

async function set(name: string, options: GlobalOptions & { readonly user: string }): Promise<void> {
  const { user } = options;
  const password = await readPassword("trunkline host power account set NAME --user USER < password-file");
  (await accountsOf(options)).set(name, { user, password });
  if (options.json === true) printJson({ account: { name, user } });
  else printText(`power account ${name} was saved for the user ${user}`);
}

async function remove(name: string, options: GlobalOptions): Promise<void> {
  if (!(await accountsOf(options)).remove(name)) {
    throw new TrunklineError("account.unknown", `there is no power account "${name}"`, {
      hint: "List them with: trunkline host power account list",
    });
  }
  if (options.json === true) printJson({ removed: name });
  else printText(`power account ${name} was removed`);
}
