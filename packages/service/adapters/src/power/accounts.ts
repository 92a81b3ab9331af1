/** Stores the logins of management controllers. */
import { readFileSync, statSync } from "node:fs";
import { z } from "zod";
import { TrunklineError, commandLine, messageOf } from "@trunkline/model";
import type { PowerLogin } from "@trunkline/model";
import type { PowerCredentials } from "@trunkline/ports";
import { LoginFile, oldSecretSchema } from "../logins/login-file.ts";
import type { LoginKind } from "../logins/login-file.ts";

export type Credentials = PowerCredentials;

const entrySchema = z.object({ user: z.string() });
const oldFileSchema = z.object({ accounts: z.record(z.string(), oldSecretSchema.extend(entrySchema.shape)) });

export const powerLogins: LoginKind<z.output<typeof entrySchema>> = {
  kind: "power-accounts",
  noun: "power account",
  entry: entrySchema,
  enterAgain: (name, { user }) => commandLine`trunkline host power account set ${name} --user ${user}`,
  readOld: (json) =>
    Object.entries(oldFileSchema.parse(json).accounts).map(([name, { user, ...secret }]) => ({
      name,
      entry: { user },
      secret,
      owner: [name, user],
    })),
};

export class PowerAccounts {
  readonly #file: LoginFile<z.output<typeof entrySchema>>;

  constructor(folder: string) {
    this.#file = new LoginFile(folder, powerLogins);
  }

  list(): readonly { readonly name: string; readonly user: string }[] {
    return [...this.#file.list()].map(([name, { user }]) => ({ name, user }));
  }

  set(name: string, { user, password }: Credentials): void {
    this.#file.set(name, { user }, password);
  }

  remove(name: string): boolean {
    return this.#file.remove(name);
  }

  open(name: string): Credentials {
    const entry = this.#file.list().get(name);
    if (entry === undefined) {
      throw new TrunklineError("power.refused", `there is no power account "${name}"`, {
        hint: `Add it with: ${commandLine`trunkline host power account set ${name} --user USER`}`,
      });
    }
    const password = this.#file.secretOf(name);
    if (password !== undefined) return { user: entry.user, password };
    throw new TrunklineError(
      "power.refused",
      `the power account "${name}" cannot be decrypted, because the key in the state folder has changed`,
      { hint: `Restore secrets.key, or enter the password again with: ${powerLogins.enterAgain(name, entry)}` },
    );
  }
}

export function credentialsOf(login: PowerLogin, accounts: PowerAccounts | undefined): Credentials {
  const { account, user, passwordFile } = login;
  if (user !== undefined && passwordFile !== undefined) return { user, password: readPassword(passwordFile) };
  if (account !== undefined && accounts !== undefined) return accounts.open(account);
  throw new TrunklineError("power.refused", "no login for the power control is configured", {
    hint: "Power accounts are stored in the state folder of a controller. Specify the folder with --state.",
  });
}

function readPassword(path: string): string {
  try {
    const others = 0o077;
    if ((statSync(path).mode & others) !== 0) {
      throw new TrunklineError("power.refused", `other users can read the password file ${path}`, {
        hint: `Change the password, then restrict access with: ${commandLine`chmod 600 ${path}`}`,
      });
    }
    return readFileSync(path, "utf8").replace(/\r?\n$/, "");
  } catch (cause) {
    if (cause instanceof TrunklineError) throw cause;
    throw new TrunklineError("power.refused", `the password file cannot be read: ${messageOf(cause)}`, { cause });
  }
}
