/**
 * The order of the folders in controller and fabric. A folder imports only from earlier ones, types included. A new
 * folder fails the test until it has a place in the list.
 */
import { posix } from "node:path";
import { importsOf } from "./imports.ts";
import { isTestCode } from "./repository.ts";
import type { SourceFile } from "./repository.ts";

/** All other files at the top level, such as service.ts, wire the folders together. No folder imports them. */
const controller: readonly string[] = [
  "limits.ts",
  "concurrency",
  "metrics",
  "plane",
  "knowledge",
  "state",
  "tasks",
  "discovery",
  "network",
  "facts",
  "readiness",
  "hosts",
  "traffic",
  "managers",
  "definitions",
  "disks",
  "moves",
  "balance",
  "rules",
  "failover",
  "vms",
  "maintenance",
  "power",
  "updates",
  "drill",
  "host-requests",
  "alarms",
];

const fabric: readonly string[] = [
  "limits.ts",
  "words.ts",
  "ports.ts",
  "fabric.ts",
  "config-change.ts",
  "traffic-path.ts",
  "names.ts",
  "address",
  "migration-path.ts",
  "fabric-index.ts",
  "across-sites.ts",
  "measured",
  "layer-two",
  "gateway",
  "path",
  "load",
  "fix",
  "connection",
  "findings",
  "evpn",
  "document",
  "imports",
  "observed",
  "managed",
];

const orders = [
  ["packages/service/controller/src/", controller],
  ["packages/core/fabric/src/", fabric],
] as const;

export function backwardImportsOf(file: SourceFile): readonly string[] {
  const [root, order] = orders.find(([start]) => file.path.startsWith(start)) ?? [];
  if (root === undefined || order === undefined || isTestCode(file.path)) return [];
  /** Returns the name of the file if it is at the top level. */
  const folderOf = (path: string): string => path.slice(root.length).split("/")[0] ?? "";
  const rankOf = (folder: string): number => (order.includes(folder) ? order.indexOf(folder) : order.length);
  const own = folderOf(file.path);
  if (!order.includes(own) && !own.endsWith(".ts"))
    return [`${file.path}: the folder ${own} has no place in tools/repo-checks/folder-order.ts`];
  return importsOf(file.text).flatMap(({ specifier, line }) => {
    const path = posix.join(posix.dirname(file.path), specifier);
    if (!specifier.startsWith(".") || !path.startsWith(root)) return [];
    const used = folderOf(path);
    return rankOf(used) > rankOf(own)
      ? [`${file.path}:${line}: ${own} must not import ${used}, which comes later`]
      : [];
  });
}
