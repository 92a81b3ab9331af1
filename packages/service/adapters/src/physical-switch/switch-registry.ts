/** Stores the added switches and their logins. */
import { z } from "zod";
import { TrunklineError, commandLine, snmpAuthentications, snmpPrivacies } from "@trunkline/model";
import type { PhysicalSwitchAccess } from "@trunkline/model";
import { LoginFile, oldSecretSchema } from "../logins/login-file.ts";
import type { LoginKind } from "../logins/login-file.ts";

const loginSchema = z.discriminatedUnion("version", [
  z.strictObject({ version: z.literal("2c") }),
  z.strictObject({ version: z.literal("ssh"), user: z.string() }),
  z.strictObject({
    version: z.literal("3"),
    user: z.string(),
    authentication: z.enum(snmpAuthentications),
    privacy: z.enum(snmpPrivacies),
    context: z.string().optional(),
  }),
]);
const entrySchema = z.object({ address: z.string(), port: z.int(), login: loginSchema });
const oldFileSchema = z.object({ switches: z.record(z.string(), entrySchema.extend({ secrets: oldSecretSchema })) });

/** `sealed` changes with each new secret. */
export type StoredSwitch = z.output<typeof entrySchema> & { readonly sealed?: string | undefined };

export const switchLogins: LoginKind<z.output<typeof entrySchema>> = {
  kind: "switches",
  noun: "login of the switch",
  entry: entrySchema,
  enterAgain: (name) =>
    `${commandLine`trunkline network switch remove ${name}`}, then ${commandLine`trunkline network switch add ${name}`}`,
  readOld: (json) =>
    Object.entries(oldFileSchema.parse(json).switches).map(([name, { secrets, ...entry }]) => ({
      name,
      entry,
      secret: secrets,
      owner: [name, entry.address, String(entry.port)],
    })),
};

export const loginText = ({ login }: Pick<StoredSwitch, "login">): string =>
  login.version === "2c" ? "SNMP v2c" : `${login.version === "3" ? "SNMP v3" : "ssh"} as ${login.user}`;

type Login = PhysicalSwitchAccess["login"];

function partsOf(login: Login): readonly [StoredSwitch["login"], readonly string[]] {
  switch (login.version) {
    case "2c":
      return [{ version: login.version }, [login.community]];
    case "ssh":
      return [login, []];
    case "3": {
      const { version, user, authentication, privacy, context } = login;
      return [
        {
          version,
          user,
          authentication: authentication.protocol,
          privacy: privacy.protocol,
          ...(context !== undefined && { context }),
        },
        [authentication.passphrase, privacy.passphrase],
      ];
    }
  }
}

export class SwitchRegistry {
  readonly #file: LoginFile<z.output<typeof entrySchema>>;

  constructor(folder: string) {
    this.#file = new LoginFile(folder, switchLogins);
  }

  list(): ReadonlyMap<string, StoredSwitch> {
    const sealed = new Map(this.#file.records().map(({ name, content }) => [name, content?.sealed]));
    return new Map([...this.#file.list()].map(([name, entry]) => [name, { ...entry, sealed: sealed.get(name) }]));
  }

  set(name: string, { address, port, login }: PhysicalSwitchAccess): void {
    const [shown, secrets] = partsOf(login);
    this.#file.set(name, { address, port, login: shown }, JSON.stringify(secrets));
  }

  remove(name: string): boolean {
    return this.#file.remove(name);
  }

  open(name: string): PhysicalSwitchAccess {
    const entry = this.#file.list().get(name);
    if (entry === undefined) throw new TrunklineError("switch.unknown", `there is no switch "${name}"`);
    const secrets = this.#file.secretOf(name);
    if (secrets !== undefined)
      return { ...entry, login: loginWith(entry.login, z.array(z.string()).parse(JSON.parse(secrets))) };
    throw new TrunklineError(
      "switch.refused",
      `the login of switch ${name} cannot be decrypted, because the key in the state folder has changed`,
      { hint: `Restore secrets.key, or enter the login again with: ${switchLogins.enterAgain(name, entry)}` },
    );
  }
}

function loginWith(login: z.output<typeof loginSchema>, [first = "", second = ""]: readonly string[]): Login {
  if (login.version === "2c") return { version: "2c", community: first };
  if (login.version === "ssh") return login;
  return {
    version: "3",
    user: login.user,
    authentication: { protocol: login.authentication, passphrase: first },
    privacy: { protocol: login.privacy, passphrase: second },
    ...(login.context !== undefined && { context: login.context }),
  };
}
