import { configFields } from "./config-field.ts";
import { configSchema } from "./config-schema.ts";
import type { ServiceConfig } from "./config-schema.ts";

export type ChangedConfig =
  | { readonly kind: "changed"; readonly config: ServiceConfig }
  /** `takes`: the expected value, such as `a whole number from 1 to 500`. */
  | { readonly kind: "refused"; readonly takes: string };

export function changedConfig(
  config: ServiceConfig,
  { group, key, value }: { readonly group: "balance" | "power"; readonly key: string; readonly value: unknown },
): ChangedConfig {
  const result = configSchema.safeParse({ ...config, [group]: { ...config[group], [key]: value } });
  if (result.success) return { kind: "changed", config: result.data };
  const field = configFields().find(({ path }) => path === `${group}.${key}`);
  return { kind: "refused", takes: field?.takes ?? "no value, because this key does not exist" };
}
