/**
 * Reads an inventory file and reports all errors with path and line. The file is YAML, a plain list of hosts, or an
 * Ansible inventory.
 */
import { dirname, resolve } from "node:path";
import type { z } from "zod";
import { writtenSchema } from "@trunkline/fabric";
import { TrunklineError, hostName } from "@trunkline/model";
import type { Inventory, InventoryHost } from "@trunkline/model";
import { explainIssue } from "../explain-issue.ts";
import { readTextFile } from "../read-text-file.ts";
import { hostDestination } from "./host-destination.ts";
import { hostSchema, inventorySchema, networkInventorySchema, writtenInventory } from "./inventory-schema.ts";
import { inventorySource } from "./inventory-source.ts";
import type { InventorySource } from "./inventory-source.ts";
import { sameDaemons } from "./same-daemon.ts";

const limits = {
  /** Maximum file size. 1,000 hosts with all fields and links need 1 MB. */
  inventoryBytes: 8 * 1024 * 1024,
} as const;

export function readInventory(path: string): Inventory {
  return parseInventory(readTextFile(path, "inventory.missing", limits.inventoryBytes), path);
}

export function parseInventory(text: string, path: string): Inventory {
  const source = inventorySource(text, path);
  if (source.data === undefined) throw invalid(path, source.problems);
  const result = (isNetworkOnly(source.data) ? networkInventorySchema : inventorySchema).safeParse(source.data);
  if (!result.success || source.problems.length > 0) {
    const issues = result.success ? [] : problemsOf(result.error.issues, source.placeOf);
    throw invalid(path, [...source.problems, ...issues]);
  }
  const { fabric, ...rest } = result.data;
  const found = { ...rest, hosts: rest.hosts.map(reached) };
  const problems = crossProblems(found);
  if (problems.length > 0) throw invalid(path, problems);
  const inventory = fabric === undefined ? found : { ...found, fabric: resolve(dirname(path), fabric) };
  return inventory as unknown as Inventory;
}

/**
 * Checks a host of `host add`, with the same fields as an entry of `hosts`.
 * @throws host.invalid with all problems.
 */
export function parseHost(data: unknown): InventoryHost {
  const result = hostSchema.safeParse(data);
  if (result.success) return reached(result.data) as unknown as InventoryHost;
  const schema = writtenSchema(hostSchema);
  const problems = result.error.issues
    .flatMap((issue) => explainIssue(issue, schema))
    .map(({ keys, message }) => `${keys.join(".") || "host"}: ${message}`);
  throw new TrunklineError("host.invalid", `the host is not valid:\n  ${problems.join("\n  ")}`, {
    details: { problems },
  });
}

type Host = z.output<typeof hostSchema>;

/** Without a URI, the host is reached by ssh under its name. libvirt URIs are not changed. */
function reached({ name, uri = name, ...rest }: Host): Host & { readonly uri: string } {
  return { name, uri: uri.startsWith("qemu") && uri.includes("://") ? uri : hostDestination(uri).uri, ...rest };
}

function problemsOf(issues: readonly z.core.$ZodIssue[], placeOf: InventorySource["placeOf"]): readonly string[] {
  const schema = writtenSchema(writtenInventory);
  return issues
    .flatMap((issue) => explainIssue(issue, schema))
    .map(({ keys, isKey, message }) => `${placeOf(keys, isKey)}${keys.join(".") || "document"}: ${message}`);
}

const isNetworkOnly = (data: unknown): boolean =>
  typeof data === "object" && data !== null && !("hosts" in data) && ("links" in data || "fabric" in data);

type Parts = Omit<z.output<typeof inventorySchema>, "hosts"> & {
  readonly hosts: readonly ReturnType<typeof reached>[];
};

/** Checks rules between the parts: unique names, no duplicate hosts, valid references. */
function crossProblems({ hosts, switches, links }: Parts): readonly string[] {
  const names = [...hosts, ...switches].map((device) => device.name);
  const doubled = names.filter((candidate, index) => names.indexOf(candidate) !== index);
  const problems = doubled.map((candidate) => `several devices have the name ${candidate}`);
  for (const [one, other] of sameDaemons(hosts))
    if (one.name !== other.name)
      problems.push(
        `${one.name} and ${other.name} are the same host, because both have the URI ${other.uri}; remove one of them`,
      );
  // Without hosts, the links end at the hosts of a manager, which are not known here.
  for (const [index, link] of hosts.length === 0 ? [] : links.entries())
    for (const end of [link.a, link.b])
      if (!names.includes(end.device)) problems.push(`links.${index}: there is no device ${hostName(end.device)}`);
  return problems;
}

function invalid(path: string, problems: readonly string[]): TrunklineError {
  return new TrunklineError("inventory.invalid", `${path} is not a valid inventory:\n  ${problems.join("\n  ")}`, {
    details: { path, problems },
  });
}
