/**
 * Stores the added switches and their logins, with encrypted secrets. The file is read on every access, so a running
 * controller uses changes immediately.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { TrunklineError, commandLine, snmpAuthentications, snmpPrivacies } from "@trunkline/model";
import type { PhysicalSwitchAccess } from "@trunkline/model";
import { writeOwn } from "@trunkline/config";
import { Seals, jsonOf, sealedSchema } from "../system/sealed-secrets.ts";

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
const fileSchema = z.strictObject({
  version: z.literal(1),
  switches: z.record(
    z.string(),
    z.strictObject({ address: z.string(), port: z.int(), login: loginSchema, secrets: sealedSchema }),
  ),
});

type Entries = z.output<typeof fileSchema>["switches"];
export type StoredSwitch = Entries[string];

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
  readonly #file: string;
  readonly #seals: Seals;

  constructor(folder: string) {
    this.#file = join(folder, "switches.json");
    this.#seals = new Seals(join(folder, "switches.key"));
  }

  list(): ReadonlyMap<string, StoredSwitch> {
    return new Map(Object.entries(this.#read()));
  }

  set(name: string, { address, port, login }: PhysicalSwitchAccess): void {
    const [shown, secrets] = partsOf(login);
    const sealed = this.#seals.seal(JSON.stringify(secrets), [name, address, String(port)]);
    this.#write({ ...this.#read(), [name]: { address, port, login: shown, secrets: sealed } });
  }

  remove(name: string): boolean {
    const switches = this.#read();
    if (!Object.hasOwn(switches, name)) return false;
    this.#write(Object.fromEntries(Object.entries(switches).filter(([other]) => other !== name)));
    return true;
  }

  open(name: string): PhysicalSwitchAccess {
    const entry = this.list().get(name);
    if (entry === undefined) throw new TrunklineError("switch.unknown", `there is no switch "${name}"`);
    const { address, port, login, secrets } = entry;
    try {
      const opened = z.array(z.string()).parse(JSON.parse(this.#seals.open(secrets, [name, address, String(port)])));
      return { address, port, login: loginWith(login, opened) };
    } catch (cause) {
      throw new TrunklineError(
        "switch.refused",
        `the login of switch ${name} cannot be decrypted, because the key in the state folder has changed`,
        {
          hint: `Enter the login again with: ${commandLine`trunkline network switch remove ${name}`}, then ${commandLine`trunkline network switch add ${name}`}`,
          cause,
        },
      );
    }
  }

  #read(): Entries {
    if (!existsSync(this.#file)) return {};
    const parsed = fileSchema.safeParse(jsonOf(readFileSync(this.#file, "utf8")));
    if (parsed.success) return parsed.data.switches;
    throw new TrunklineError("store.foreign", `${this.#file} is damaged, or belongs to another version of Trunkline`);
  }

  #write(switches: Entries): void {
    writeOwn(this.#file, `${JSON.stringify({ version: 1, switches }, null, 2)}\n`);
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
