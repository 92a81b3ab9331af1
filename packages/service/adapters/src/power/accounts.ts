/**
 * Stores the logins of management controllers with encrypted passwords. The file is read on every access, so a running
 * controller uses changes immediately.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { TrunklineError, commandLine, messageOf } from "@trunkline/model";
import type { PowerLogin } from "@trunkline/model";
import type { PowerCredentials } from "@trunkline/ports";
import { writeOwn } from "@trunkline/config";
import { Seals, jsonOf, sealedSchema } from "../system/sealed-secrets.ts";

export type Credentials = PowerCredentials;

const fileSchema = z.strictObject({
  version: z.literal(1),
  accounts: z.record(z.string(), z.strictObject({ user: z.string(), ...sealedSchema.shape })),
});

type SealedAccounts = z.output<typeof fileSchema>["accounts"];

export class PowerAccounts {
  readonly #file: string;
  readonly #seals: Seals;

  constructor(folder: string) {
    this.#file = join(folder, "power-accounts.json");
    this.#seals = new Seals(join(folder, "power-accounts.key"));
  }

  list(): readonly { readonly name: string; readonly user: string }[] {
    return Object.entries(this.#read()).map(([name, { user }]) => ({ name, user }));
  }

  set(name: string, { user, password }: Credentials): void {
    const entry = { user, ...this.#seals.seal(password, [name, user]) };
    this.#write({ ...this.#read(), [name]: entry });
  }

  remove(name: string): boolean {
    const accounts = this.#read();
    if (!Object.hasOwn(accounts, name)) return false;
    this.#write(Object.fromEntries(Object.entries(accounts).filter(([other]) => other !== name)));
    return true;
  }

  open(name: string): Credentials {
    const accounts = this.#read();
    const entry = Object.hasOwn(accounts, name) ? accounts[name] : undefined;
    if (entry === undefined) {
      throw new TrunklineError("power.refused", `there is no power account "${name}"`, {
        hint: `Add it with: ${commandLine`trunkline host power account set ${name} --user USER`}`,
      });
    }
    try {
      const { user, ...sealed } = entry;
      return { user, password: this.#seals.open(sealed, [name, user]) };
    } catch (cause) {
      throw new TrunklineError(
        "power.refused",
        `the power account "${name}" cannot be decrypted, because the key in the state folder has changed`,
        {
          hint: `Enter the password again with: ${commandLine`trunkline host power account set ${name} --user ${entry.user}`}`,
          cause,
        },
      );
    }
  }

  #read(): SealedAccounts {
    if (!existsSync(this.#file)) return {};
    const parsed = fileSchema.safeParse(jsonOf(readFileSync(this.#file, "utf8")));
    if (parsed.success) return parsed.data.accounts;
    throw new TrunklineError("store.foreign", `${this.#file} is damaged, or belongs to another version of Trunkline`);
  }

  #write(accounts: SealedAccounts): void {
    writeOwn(this.#file, `${JSON.stringify({ version: 1, accounts }, null, 2)}\n`);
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
