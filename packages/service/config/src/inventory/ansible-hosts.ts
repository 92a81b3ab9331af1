/**
 * Reads names and ssh destinations of hosts from an Ansible inventory. Host variables override group variables, and
 * inner groups override outer groups.
 */
import { isIPv6 } from "node:net";
import { hostDestination } from "./host-destination.ts";
import type { HostDestination } from "./host-destination.ts";

export type Variables = Readonly<Record<string, unknown>>;

export interface AnsibleGroup {
  readonly hosts: readonly string[];
  readonly children: readonly string[];
  readonly variables: Variables;
}

export interface AnsibleInventory {
  readonly hosts: ReadonlyMap<string, Variables>;
  readonly groups: ReadonlyMap<string, AnsibleGroup>;
}

export function ansibleHosts(inventory: AnsibleInventory): ReadonlyMap<string, HostDestination | Error> {
  const depths = depthsOf(inventory.groups);
  return new Map(
    [...inventory.hosts].map(([name, own]): readonly [string, HostDestination | Error] => {
      const groups = groupsAround(name, inventory.groups).toSorted(
        (one, other) => (depths.get(one) ?? 0) - (depths.get(other) ?? 0) || (one < other ? -1 : 1),
      );
      const variables = ["all", ...groups].map((group) => inventory.groups.get(group)?.variables ?? {});
      try {
        return [name, destinationOf(name, Object.assign({}, ...variables, own) as Variables)];
      } catch (error) {
        return [name, error as Error];
      }
    }),
  );
}

function destinationOf(name: string, variables: Variables): HostDestination {
  const variable = (...keys: readonly string[]): string | undefined => {
    const key = keys.find((candidate) => variables[candidate] !== undefined && variables[candidate] !== null);
    if (key === undefined) return undefined;
    const value = String(variables[key]);
    if (value.includes("{{")) throw new Error(`${key} contains a template, which only Ansible can evaluate: ${value}`);
    return value;
  };
  const connection = variable("ansible_connection")?.replace(/^ansible\.builtin\./, "") ?? "ssh";
  if (connection === "local") return { ...hostDestination(name), uri: "qemu:///system" };
  if (!["ssh", "smart", "paramiko", "paramiko_ssh"].includes(connection))
    throw new Error(`ansible_connection ${connection} is not supported; use ssh or local`);
  const args = variable("ansible_ssh_common_args") ?? variable("ansible_ssh_extra_args") ?? "";
  if (/proxy|-J/i.test(args))
    throw new Error("ansible_ssh_common_args is not supported; set a jump host in ~/.ssh/config with ProxyJump");

  const called = hostDestination(name);
  // Variables override the user and port in a name such as `root@kvm1:2222`.
  const own = new URL(called.uri);
  const user = variable("ansible_user", "ansible_ssh_user") ?? decodeURIComponent(own.username);
  const port = variable("ansible_port", "ansible_ssh_port") ?? own.port;
  const address = variable("ansible_host", "ansible_ssh_host") ?? called.fullName ?? name;
  const login = user === "" ? "" : `${encodeURIComponent(user)}@`;
  const place = isIPv6(address) ? `[${address}]` : address;
  const { uri } = hostDestination(`ssh://${login}${place}${port === "" ? "" : `:${port}`}`);
  const keyFile = variable("ansible_ssh_private_key_file", "ansible_private_key_file");
  return { ...called, uri: keyFile === undefined ? uri : `${uri}?keyfile=${encodeURIComponent(keyFile)}` };
}

function groupsAround(host: string, groups: AnsibleInventory["groups"]): readonly string[] {
  const around = new Set([...groups].flatMap(([name, group]) => (group.hosts.includes(host) ? [name] : [])));
  // The loop also visits added elements. A set visits each group only once, even in a cycle.
  for (const inner of around) for (const [name, { children }] of groups) if (children.includes(inner)) around.add(name);
  around.delete("all");
  return [...around];
}

/** Returns the nesting depth of each group. Deeper groups take precedence. */
function depthsOf(groups: AnsibleInventory["groups"]): ReadonlyMap<string, number> {
  const depths = new Map<string, number>();
  const sink = (name: string, depth: number, outer: ReadonlySet<string>): void => {
    if (outer.has(name) || (depths.get(name) ?? -1) >= depth) return;
    depths.set(name, depth);
    for (const child of groups.get(name)?.children ?? []) sink(child, depth + 1, new Set([...outer, name]));
  };
  for (const name of groups.keys()) sink(name, 0, new Set());
  return depths;
}
