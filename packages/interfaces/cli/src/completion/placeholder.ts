/**
 * Which values an argument or option takes, read from its placeholder in the command definitions:
 *
 *   vm, vms, host, pool, …      names that the running controller knows
 *   precopy|postcopy            these words; a part in capitals stands for any text
 *   vm=host, vm:vm              two values with a separator
 *   vm=host,…                   a list
 *   file, folder, document, …   paths
 *
 * Any other placeholder, such as `name`, stands for free text.
 */
import { scopes } from "@trunkline/model";

export type NameKind =
  | "vm"
  | "host"
  | "pool"
  | "rule"
  | "switch"
  | "manager"
  | "user"
  | "token"
  | "move"
  | "batch"
  | "alarm"
  | "setting";

export type Values =
  | { readonly from: "controller"; readonly kind: NameKind }
  | { readonly from: "words"; readonly words: readonly string[] }
  | { readonly from: "labs" }
  | { readonly from: "topics" }
  | { readonly from: "files" }
  | { readonly from: "none" };

export interface ValueShape {
  /** Where the completions come from: one entry for a simple value, two for a value with a separator. */
  readonly parts: readonly Values[];
  readonly separator?: string;
  readonly isList?: true;
}

export function shapeOf(placeholder: string): ValueShape {
  const item = placeholder.replace(/,…$/, "");
  const separator = /^[\w-]+([=:])[\w-]+$/.exec(item)?.[1];
  return {
    parts: (separator === undefined ? [item] : item.split(separator)).map(valuesOf),
    separator,
    ...(item === placeholder ? {} : { isList: true as const }),
  };
}

function valuesOf(name: string): Values {
  if (name.includes("|")) return { from: "words", words: name.split("|").filter((word) => !/^[A-Z]+$/.test(word)) };
  return named[name] ?? { from: "none" };
}

const controller = (kind: NameKind): Values => ({ from: "controller", kind });
const files: Values = { from: "files" };

const named: Readonly<Partial<Record<string, Values>>> = {
  vm: controller("vm"),
  vms: controller("vm"),
  endpoint: controller("vm"),
  host: controller("host"),
  hosts: controller("host"),
  others: controller("host"),
  pool: controller("pool"),
  rule: controller("rule"),
  switch: controller("switch"),
  manager: controller("manager"),
  user: controller("user"),
  token: controller("token"),
  migration: controller("move"),
  batch: controller("batch"),
  alarm: controller("alarm"),
  setting: controller("setting"),
  scope: { from: "words", words: scopes },
  lab: { from: "labs" },
  topic: { from: "topics" },
  file: files,
  files,
  folder: files,
  document: files,
  snapshot: files,
  topology: files,
  scenario: files,
};
