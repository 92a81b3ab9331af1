/**
 * Settings that can be changed while the controller runs. Changes are saved in the store and apply immediately. Values
 * in the configuration file take precedence and cannot be changed.
 */
import { writtenSchema } from "@trunkline/fabric";
import { TrunklineError } from "@trunkline/model";
import type { Intents } from "@trunkline/ports";
import { configFields } from "./config-field.ts";
import { configSchema } from "./config-schema.ts";
import type { ServiceConfig } from "./config-schema.ts";
import { explainIssue } from "./explain-issue.ts";
import { configInForce } from "./in-force.ts";
import type { ConfigValue } from "./in-force.ts";
import { plainValue } from "./plain-value.ts";
import type { Seals } from "./sealed-secrets.ts";
import { secretIn, secretPaths, withSealedSecrets, withoutSecretsAt } from "./sealed-settings.ts";

export type SettingValue = string | number | boolean | readonly string[];
export type Settings = Readonly<Record<string, SettingValue>>;

export interface LiveValue extends ConfigValue {
  readonly from: "file" | "stored" | "default";
  readonly isChangeable: boolean;
}

const groups = [
  "balance",
  "power",
  "failover",
  "storage",
  "network",
  "pools",
  "alarms",
  "updates",
  "migration",
  "setup",
] as const;
type Group = (typeof groups)[number];

/** Settings that can change while the controller runs. All other fields are read only when it starts. */
export const changeable: ReadonlySet<string> = new Set([
  "migration.tls",
  "migration.connections",
  "migration.maxDowntimeMs",
  "migration.concurrent",
  "balance.automation",
  "balance.threshold",
  "balance.maxMoves",
  "balance.forecastMs",
  "balance.hours",
  "balance.timeZone",
  "balance.spreadMemory",
  "balance.memoryOvercommit",
  "power.automation",
  "power.lowRatio",
  "power.highRatio",
  "power.sleepWindowMs",
  "power.minHosts",
  "power.failoverHosts",
  "power.sleepsPerDay",
  "power.hours",
  "power.timeZone",
  "power.harmlessServices",
  "storage.automation",
  "storage.fullRatio",
  "storage.removeOld",
  "network.measureTraffic",
  "network.testIntervalMs",
  "network.sampleIntervalMs",
  "network.sites",
  "network.capacities",
  "pools.enforceCpu",
  "alarms.hostCpuRatio",
  "alarms.hostMemoryRatio",
  "alarms.holdMs",
  "updates.hours",
  "updates.timeZone",
  "failover.automation",
  "failover.firstVms",
  "failover.startAfter",
  "failover.keepAutostart",
  "failover.monitoredVms",
  "failover.emptyCutOffHosts",
  "setup.skipped",
]);

/** Mail settings of alarms. They are stored as separate settings, but apply only together. */
export interface AlarmMail {
  /** Contains no password. */
  readonly server: string;
  readonly from: string;
  readonly to: readonly string[];
  readonly password?: string;
}

/** The address of a webhook is often a secret too, so the list of settings does not have the stored one. */
export interface AlarmWebhook {
  readonly url: string;
  readonly token?: string;
}

const { mailPassword, webhookUrl, webhookToken } = secretPaths;
const mailPrefix = "alarms.mail.";
const isOfMail = ([path]: readonly [string, unknown]): boolean => path.startsWith(mailPrefix);

interface SettingChange {
  readonly path: string;
  readonly value: SettingValue | null;
}

export class LiveConfig {
  readonly #file: ServiceConfig;
  readonly #written: ReadonlySet<string>;
  readonly #store: Pick<Intents, "settings" | "putSettings">;
  readonly #seals: Seals;
  #stored: Settings;
  #now: ServiceConfig;

  static async open(
    file: ServiceConfig,
    written: ReadonlySet<string>,
    store: Pick<Intents, "settings" | "putSettings">,
    seals: Seals,
  ): Promise<LiveConfig> {
    return new LiveConfig(file, written, store, seals, await store.settings());
  }

  private constructor(
    file: ServiceConfig,
    written: ReadonlySet<string>,
    store: Pick<Intents, "settings" | "putSettings">,
    seals: Seals,
    stored: Settings,
  ) {
    this.#seals = seals;
    this.#file = file;
    this.#written = written;
    this.#store = store;
    // Ignores stored values that a newer release does not accept. Their defaults apply.
    const entries = Object.entries(stored);
    const mail = Object.fromEntries(entries.filter(isOfMail));
    const others = entries.filter((entry) => !isOfMail(entry) && this.#with(Object.fromEntries([entry])) !== undefined);
    this.#stored = { ...Object.fromEntries(others), ...(this.#with(mail) === undefined ? {} : mail) };
    this.#now = this.#with(this.#stored) ?? file;
  }

  readonly balance: ServiceConfig["balance"] = this.#view("balance");
  readonly migration: ServiceConfig["migration"] = this.#view("migration");
  readonly power: ServiceConfig["power"] = this.#view("power");
  readonly failover: ServiceConfig["failover"] = this.#view("failover");
  readonly network: ServiceConfig["network"] = this.#view("network");
  readonly storage: ServiceConfig["storage"] = this.#view("storage");
  readonly pools: ServiceConfig["pools"] = this.#view("pools");
  readonly alarms: ServiceConfig["alarms"] = this.#view("alarms");
  readonly updates: ServiceConfig["updates"] = this.#view("updates");

  list(): readonly LiveValue[] {
    return configInForce(this.#now).map((field) => {
      const from = this.#written.has(field.path) ? "file" : field.path in this.#stored ? "stored" : "default";
      return { ...field, from, isChangeable: changeable.has(field.path) && from !== "file" };
    });
  }

  /**
   * @param value null restores the default.
   * @param others further settings. All are checked together, and saved together or not at all.
   * @throws setting.invalid, setting.fixed
   */
  async change(path: string, value: SettingChange["value"], others: readonly SettingChange[] = []): Promise<LiveValue> {
    const changes = [{ path, value }, ...others];
    const stored = changes.reduce((before, change) => this.#changed(before, change), this.#stored);
    const now = this.#with(stored);
    if (now === undefined) {
      const wrong = changes.find((one) => this.#problemWith(stored, one.path) !== undefined)?.path ?? path;
      const field = this.#changeableField(wrong);
      const why = this.#problemWith(stored, wrong) ?? `expected ${field.takes}`;
      throw new TrunklineError("setting.invalid", `${wrong}: ${why}`, {
        hint: field.meaning,
        details: { path: wrong },
      });
    }
    await this.#store.putSettings(stored);
    [this.#stored, this.#now] = [stored, now];
    const changed = this.list().find((candidate) => candidate.path === path);
    if (changed !== undefined) return changed;
    throw new TypeError(`the setting ${path} is missing in the list of settings`);
  }

  #changed(stored: Settings, { path, value }: SettingChange): Settings {
    const { isList } = this.#changeableField(path);
    const { [path]: _, ...others } = stored;
    const isEntry = isList && (typeof value === "string" || typeof value === "number");
    return value === null ? others : { ...others, [path]: isEntry ? [String(value)] : plainValue(path, value) };
  }

  #changeableField(path: string): ReturnType<typeof configFields>[number] {
    const field = configFields().find((candidate) => candidate.path === path);
    const choice = `These settings can be changed while the controller runs: ${[...changeable].join(", ")}`;
    if (field === undefined) throw new TrunklineError("setting.fixed", `there is no setting ${path}`, { hint: choice });
    if (!changeable.has(path))
      throw new TrunklineError("setting.fixed", `${path} cannot be changed while the controller runs`, {
        hint: `Change it in the configuration file. ${choice}`,
      });
    if (this.#written.has(path))
      throw new TrunklineError("setting.fixed", `${path} is set in the configuration file, which has precedence`, {
        hint: "Change it in the file and restart the controller, or remove it from the file and repeat the command.",
      });
    return field;
  }

  /** True if the configuration file sets the mail server, which then cannot be changed here. */
  get isMailFixed(): boolean {
    return [...this.#written].some((path) => path.startsWith(mailPrefix));
  }

  /** Mail settings from the web page or the command line. undefined: there are none, or the configuration file overrides them. */
  get storedMail(): AlarmMail | undefined {
    const { mail } = this.#now.alarms;
    if (mail === undefined || this.isMailFixed) return undefined;
    const { server, from, to } = mail;
    const password = secretIn(this.#stored, mailPassword, this.#seals);
    return { server, from, to, ...(password === undefined ? {} : { password }) };
  }

  /**
   * @param mail null removes the settings. Without a password, the stored one stays valid for the same server and user.
   * @throws setting.invalid, setting.fixed
   */
  async changeMail(mail: AlarmMail | null): Promise<void> {
    if (this.isMailFixed)
      throw new TrunklineError("setting.fixed", "the configuration file sets the mail server for alarms", {
        hint: "Change `alarms.mail` in the file and restart the controller.",
      });
    if (mail !== null && URL.canParse(mail.server) && new URL(mail.server).password !== "")
      throw new TrunklineError("setting.invalid", "the address of the mail server must not contain a password");
    const isSameServer = mail !== null && mail.server === this.storedMail?.server;
    const kept = isSameServer ? this.#stored : withoutSecretsAt(this.#stored, mailPassword);
    const others = Object.fromEntries(Object.entries(kept).filter((entry) => !isOfMail(entry)));
    const password = mail?.password;
    const fields: Settings =
      mail === null
        ? {}
        : {
            [`${mailPrefix}server`]: mail.server,
            [`${mailPrefix}from`]: mail.from,
            [`${mailPrefix}to`]: mail.to,
            ...(password === undefined ? {} : { [mailPassword]: password }),
          };
    const stored = withSealedSecrets({ ...others, ...fields }, this.#seals);
    const now = this.#with(stored);
    if (now === undefined)
      throw new TrunklineError("setting.invalid", this.#problemWith(stored, "alarms.mail") ?? "invalid mail settings", {
        hint: "A server looks like smtp://mail.example.org or smtps://user@mail.example.org:465.",
      });
    await this.#store.putSettings(stored);
    [this.#stored, this.#now] = [stored, now];
  }

  get isWebhookFixed(): boolean {
    return this.#file.alarms.webhook !== undefined;
  }

  /** undefined: there is none, it cannot be decrypted, or the configuration file overrides it. */
  get storedWebhook(): AlarmWebhook | undefined {
    const [url, token] = [webhookUrl, webhookToken].map((path) => secretIn(this.#stored, path, this.#seals));
    if (url === undefined || this.isWebhookFixed) return undefined;
    return token === undefined ? { url } : { url, token };
  }

  /** @param webhook null removes the webhook. @throws setting.fixed */
  async changeWebhook(webhook: AlarmWebhook | null): Promise<void> {
    if (this.isWebhookFixed)
      throw new TrunklineError("setting.fixed", "the configuration file sets the webhook for alarms", {
        hint: "Change `alarms.webhook` in the file and restart the controller.",
      });
    const changed = {
      ...withoutSecretsAt(this.#stored, webhookUrl, webhookToken),
      ...(webhook !== null && { [webhookUrl]: webhook.url }),
      ...(webhook?.token !== undefined && { [webhookToken]: webhook.token }),
    };
    const stored = withSealedSecrets(changed, this.#seals);
    await this.#store.putSettings(stored);
    this.#stored = stored;
  }

  #with(settings: Settings): ServiceConfig | undefined {
    const read = this.#read(settings);
    return read.success ? read.data : undefined;
  }

  #problemWith(settings: Settings, path: string): string | undefined {
    const issues = this.#read(settings).error?.issues ?? [];
    const schema = writtenSchema(configSchema);
    return issues.flatMap((issue) => explainIssue(issue, schema)).find(({ keys }) => keys.join(".").startsWith(path))
      ?.message;
  }

  #read(settings: Settings): ReturnType<typeof configSchema.safeParse> {
    const changed = Object.entries(settings).filter(([path]) => changeable.has(path) && !this.#written.has(path));
    const groupWith = (group: Group): Readonly<Record<string, unknown>> => ({
      ...this.#file[group],
      ...Object.fromEntries(
        changed.flatMap(([path, value]) =>
          path.startsWith(`${group}.`) ? [[path.slice(group.length + 1), value] as const] : [],
        ),
      ),
    });
    const { [`${mailPrefix}password`]: _, ...mail } = Object.fromEntries(Object.entries(settings).filter(isOfMail));
    const fields = Object.entries(mail).map(([path, value]) => [path.slice(mailPrefix.length), value] as const);
    const alarms =
      fields.length === 0 || this.isMailFixed
        ? groupWith("alarms")
        : { ...groupWith("alarms"), mail: Object.fromEntries(fields) };
    return configSchema.safeParse({
      ...this.#file,
      ...Object.fromEntries(groups.map((group) => [group, groupWith(group)])),
      alarms,
    });
  }

  #view<G extends Group>(group: G): ServiceConfig[G] {
    const now = (): ServiceConfig[G] => this.#now[group];
    const getters = Object.fromEntries(
      Object.keys(configSchema.parse({})[group]).map((key) => [
        key,
        { enumerable: true, get: (): unknown => Reflect.get(now(), key) },
      ]),
    );
    return Object.defineProperties({}, getters) as ServiceConfig[G];
  }
}
