import { LineCounter, parseDocument } from "yaml";
import { fitToSchema, writtenSchema } from "@trunkline/fabric";
import { TrunklineError, hostName, messageOf } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import { offsetOf } from "../offset-of.ts";
import { ansibleHosts } from "./ansible-hosts.ts";
import type { AnsibleInventory, AnsibleGroup, Variables } from "./ansible-hosts.ts";
import { hostDestination } from "./host-destination.ts";
import type { HostDestination } from "./host-destination.ts";
import { readHostLines } from "./host-lines.ts";
import { writtenInventory } from "./inventory-schema.ts";
import { expandRange } from "./host-range.ts";

export type Keys = readonly (string | number)[];

export interface InventorySource {
  readonly data: unknown;
  readonly problems: readonly string[];
  /** Returns `FILE:LINE:COLUMN: `, without the column for lists of lines. Empty if the line is unknown. */
  readonly placeOf: (keys: Keys, isKey?: boolean) => string;
}

export function inventorySource(text: string, path: string): InventorySource {
  const lines = readHostLines(text);
  if (lines === undefined) return yamlSource(text, path);
  const lineOf = (host: string): number => lines.lines.get(host) ?? 1;
  const { data, problems, names } = listed(lines);
  const all = [...lines.problems, ...problems.map(({ host, message }) => ({ line: lineOf(host), message }))];
  return {
    data,
    problems: all.toSorted((a, b) => a.line - b.line).map(({ line, message }) => `${path}:${line}: ${message}`),
    placeOf: ([, at]) => `${path}:${lineOf(names[Number(at)] ?? "")}: `,
  };
}

function yamlSource(text: string, path: string): InventorySource {
  const counter = new LineCounter();
  const document = parseDocument(text, { lineCounter: counter, prettyErrors: false });
  const at = (offset: number | undefined): string => {
    if (offset === undefined) return "";
    const { line, col } = counter.linePos(offset);
    return `${path}:${line}:${col}: `;
  };
  const unread = { data: undefined, placeOf: () => "" };
  if (document.errors.length > 0)
    return {
      ...unread,
      problems: document.errors.map(({ pos, message }) => at(pos[0]) + (message.split("\n")[0] ?? "")),
    };
  let data: unknown;
  let ansible: AnsibleInventory | undefined;
  try {
    data = document.toJS();
    ansible = readAnsibleYaml(data);
  } catch (error) {
    return { ...unread, problems: [`${path}: ${messageOf(error)}`] };
  }
  if (data === null) return { ...unread, problems: ["document: it is empty; the minimum is hosts: [kvm1]"] };
  if (ansible !== undefined) {
    const placeOf = (host: string): string => at(text.indexOf(host) < 0 ? undefined : text.indexOf(host));
    const { data: hosts, problems, names } = listed(ansible);
    return {
      data: hosts,
      problems: problems.map(({ host, message }) => placeOf(host) + message),
      placeOf: ([, index]) => placeOf(names[Number(index)] ?? ""),
    };
  }
  const isList = Array.isArray(data);
  const schema = writtenSchema(writtenInventory);
  const hosts = schema.properties?.["hosts"];
  fitToSchema(document, isList && typeof hosts === "object" ? hosts : schema);
  data = document.toJS();
  const placeOf = (keys: Keys, isKey = false): string => at(offsetOf(document, isList ? keys.slice(1) : keys, isKey));
  return { ...withDestinations(isList ? { hosts: data } : data, placeOf), placeOf };
}

interface Listed {
  readonly data: unknown;
  readonly problems: readonly { readonly host: string; readonly message: string }[];
  readonly names: readonly string[];
}

function listed(inventory: AnsibleInventory): Listed {
  const found = [...ansibleHosts(inventory)];
  const problems = found.flatMap(([host, destination]) =>
    destination instanceof Error ? [{ host, message: `${host}: ${withHint(destination)}` }] : [],
  );
  const names = nameHosts(found.map(([, destination]) => (destination instanceof Error ? nowhere : destination)));
  const hosts = found.map(([, destination], at) =>
    destination instanceof Error ? nowhere : { name: names[at], uri: destination.uri },
  );
  return { data: { hosts }, problems, names: found.map(([host]) => host) };
}

/** Replaces an invalid host, so that the schema reports no second error for it. */
const nowhere = { name: hostName("nowhere"), uri: "qemu:///system" };

function withDestinations(data: unknown, placeOf: (keys: Keys) => string): Pick<InventorySource, "data" | "problems"> {
  if (typeof data !== "object" || data === null || !("hosts" in data)) return { data, problems: [] };
  const entries: unknown = data.hosts;
  if (!Array.isArray(entries)) return { data, problems: [] };
  const problems: string[] = [];
  const found = entries.map((entry: unknown, at): HostDestination => {
    if (typeof entry !== "string") return { uri: "" };
    try {
      const destination = hostDestination(entry);
      if (destination.name !== undefined) return destination;
      problems.push(
        `${placeOf(["hosts", at])}hosts.${at}: ${entry} does not contain the name of a host; write { name: NAME, uri: "${entry}" }`,
      );
    } catch (error) {
      problems.push(`${placeOf(["hosts", at])}hosts.${at}: ${withHint(error)}`);
    }
    return nowhere;
  });
  const taken = entries.flatMap((entry: unknown) =>
    typeof entry === "object" && entry !== null && "name" in entry ? [String(entry.name)] : [],
  );
  const names = nameHosts(found, taken);
  const hosts = entries.map((entry: unknown, at) =>
    typeof entry === "string" ? { name: names[at], uri: found[at]?.uri } : entry,
  );
  return { data: { ...data, hosts }, problems };
}

const withHint = (error: unknown): string =>
  error instanceof TrunklineError ? `${error.message}. ${error.hint}` : messageOf(error);

/** Reads an Ansible inventory in YAML or in the JSON format of `ansible-inventory --list`. */
function readAnsibleYaml(data: unknown): AnsibleInventory | undefined {
  if (!isMapping(data)) return undefined;
  const { _meta: meta, ...groups } = data;
  const members = Object.values(groups);
  if (!members.every((group) => group === null || isGroup(group)) || !members.some(isGroup)) return undefined;
  const found = { hosts: new Map<string, Variables>(), groups: new Map<string, AnsibleGroup>() };
  for (const [name, group] of Object.entries(groups)) addGroup(found, name, group);
  const separateVars = isMapping(meta) && isMapping(meta["hostvars"]) ? meta["hostvars"] : {};
  for (const [host, variables] of Object.entries(separateVars))
    if (found.hosts.has(host) && isMapping(variables))
      found.hosts.set(host, { ...found.hosts.get(host), ...variables });
  return found;
}

function addGroup(
  found: { readonly hosts: Map<string, Variables>; readonly groups: Map<string, AnsibleGroup> },
  name: string,
  group: unknown,
): void {
  if (!isMapping(group)) return;
  const hosts = Object.entries(membersOf(group["hosts"])).flatMap(([text, variables]) =>
    expandRange(text).map((host) => {
      found.hosts.set(host, { ...found.hosts.get(host), ...(isMapping(variables) ? variables : {}) });
      return host;
    }),
  );
  const children = membersOf(group["children"]);
  const known = found.groups.get(name);
  found.groups.set(name, {
    hosts: [...(known?.hosts ?? []), ...hosts],
    children: [...(known?.children ?? []), ...Object.keys(children)],
    variables: { ...known?.variables, ...(isMapping(group["vars"]) ? group["vars"] : {}) },
  });
  for (const [child, inner] of Object.entries(children)) addGroup(found, child, inner);
}

function membersOf(members: unknown): Variables {
  if (Array.isArray(members)) return Object.fromEntries(members.map((name) => [String(name), null]));
  return isMapping(members) ? members : {};
}

const isMapping = (value: unknown): value is Variables =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const isGroup = (value: unknown): boolean =>
  isMapping(value) &&
  Object.keys(value).length > 0 &&
  Object.keys(value).every((key) => ["hosts", "children", "vars"].includes(key));

/**
 * @param taken names already in use.
 * @returns the short name of each host, or the name with domain if the short name is not unique.
 */
function nameHosts(
  destinations: readonly HostDestination[],
  taken: readonly string[] = [],
): readonly (HostName | undefined)[] {
  const bearers = new Map<string, Set<string>>(taken.map((name) => [name.toLowerCase(), new Set([""])]));
  for (const { name = "", fullName = "" } of destinations) {
    const bearersOfName = bearers.get(name.toLowerCase()) ?? new Set();
    bearers.set(name.toLowerCase(), bearersOfName.add(fullName.toLowerCase()));
  }
  return destinations.map(({ name, fullName }) =>
    (bearers.get(name?.toLowerCase() ?? "")?.size ?? 0) > 1 ? fullName : name,
  );
}
