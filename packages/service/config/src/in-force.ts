import { configFields } from "./config-field.ts";
import type { ServiceConfig } from "./config-schema.ts";
import { redacted } from "./log/without-secrets.ts";

export interface ConfigValue {
  readonly path: string;
  readonly value: Value | null;
  readonly usual: Value | null;
  readonly meaning: string;
  readonly choices?: readonly (string | number)[];
  readonly minimum?: number;
  readonly maximum?: number;
}

type Value = string | number | boolean | readonly string[];

export const configInForce = (config: ServiceConfig): readonly ConfigValue[] =>
  configFields()
    .filter(({ keys }) => keys.length === 0)
    .map(({ path, usual, meaning, choices, minimum, maximum }) => ({
      path,
      value: shownValue(path, valueAt(config, path)),
      usual: usual === null ? null : (JSON.parse(usual) as Value),
      meaning,
      choices,
      minimum,
      maximum,
    }));

/** Addresses whose path and query are secrets. Support bundles contain the list of settings. */
const secretAddresses: ReadonlySet<string> = new Set(["alarms.webhook.url", "alarms.alertmanager.url"]);

function shownValue(path: string, value: Value | null): Value | null {
  if (!secretAddresses.has(path) || typeof value !== "string") return value;
  const { origin, href } = new URL(value);
  return href === `${origin}/` ? value : `${origin}/${redacted}`;
}

function valueAt(config: ServiceConfig, path: string): Value | null {
  let at: unknown = config;
  for (const key of path.split(".")) at = (at as Readonly<Record<string, unknown>> | undefined)?.[key];
  return (at as Value | undefined) ?? null;
}
