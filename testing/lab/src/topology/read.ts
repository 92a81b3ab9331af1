/** Reads a topology document. Reports all errors at once, each with path, line, column and a hint. */
import { countText } from "@trunkline/model";
import { LineCounter, parseDocument } from "yaml";
import { z } from "zod";
import { LabError } from "../lab-error.ts";
import { TOPOLOGY_BYTES_MAX, TOPOLOGY_ITEMS_MAX } from "../limits.ts";
import { checkReferences } from "./check.ts";
import type { WrittenNames } from "./parts.ts";
import type { Problem, DocumentPath, Part } from "./problem.ts";
import { gatewaySchema, hostRoutesSchema, routerSchema } from "./routing-schema.ts";
import {
  clientSchema,
  DEFAULT_SEGMENT,
  hostSchema,
  linkSchema,
  sanSchema,
  siteSchema,
  switchSchema,
  VLAN_ROLES,
  vlanSchema,
  vmSchema,
} from "./schema.ts";
import type { Topology } from "./schema.ts";

export type TopologyIssue = {
  readonly path: string;
  readonly line: number;
  readonly column: number;
  readonly message: string;
  readonly hint: string;
};

export function readTopology(text: string, name: string, file: string): Topology {
  if (Buffer.byteLength(text) > TOPOLOGY_BYTES_MAX) {
    const place = { path: "", line: 1, column: 1 };
    throw refusal(file, [
      { ...place, message: "the document is larger than 1 MiB", hint: "Check that the file is a topology." },
    ]);
  }
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false });
  if (document.errors.length > 0) {
    const issues = document.errors.map((error) => {
      const { line, col } = lines.linePos(error.pos[0]);
      return { path: "", line, column: col, message: error.message, hint: "Fix the YAML of this line." };
    });
    throw refusal(file, issues);
  }
  const problems: Problem[] = [];
  const topology = parseParts(plainValueOf(document, file), name, problems);
  if (problems.length > 0 || topology === undefined) {
    throw refusal(
      file,
      problems.map((problem) => {
        const { line, col } = lines.linePos(offsetOf(document, problem.path));
        return { ...problem, path: showPath(problem.path), line, column: col };
      }),
    );
  }
  return topology;
}

/** Rejects YAML aliases, which can expand to a huge document. */
function plainValueOf(document: ReturnType<typeof parseDocument>, file: string): unknown {
  try {
    return document.toJS({ maxAliasCount: 0 });
  } catch {
    const place = { path: "", line: 1, column: 1 };
    throw refusal(file, [
      { ...place, message: "the document uses YAML aliases", hint: "Write the values without aliases." },
    ]);
  }
}

function parseParts(raw: unknown, name: string, problems: Problem[]): Topology | undefined {
  const root = z.record(z.string(), z.unknown()).safeParse(raw);
  if (!root.success) {
    problems.push({ path: [], message: "must be a mapping", hint: "See: trunkline help lab, topology reference." });
    return undefined;
  }
  const lists = ["hosts", "switches", "routers", "clients", "links", "gateways", "hostRoutes", "vms"];
  const known = ["sites", "vlans", "san", ...lists];
  for (const key of Object.keys(root.data).filter((key) => !known.includes(key))) {
    problems.push({ path: [key], message: `unknown key "${key}"`, hint: `Valid keys are ${known.join(", ")}.` });
  }
  const document = root.data;

  const parse = <S extends z.ZodType>(schema: S, value: unknown, path: DocumentPath): Part<z.output<S>> | undefined => {
    const result = schema.safeParse(value);
    if (result.success) return { path, value: result.data };
    for (const issue of result.error.issues) {
      problems.push({ path: [...path, ...issue.path.map(pathKey)], ...explain(issue) });
    }
    return undefined;
  };
  const parseList = <S extends z.ZodType>(key: string, schema: S, atLeast: number): Part<z.output<S>>[] => {
    const value = document[key] ?? [];
    if (!Array.isArray(value) || value.length > TOPOLOGY_ITEMS_MAX || value.length < atLeast) {
      const message = `must be a list of ${atLeast} to ${TOPOLOGY_ITEMS_MAX} items`;
      problems.push({ path: [key], message, hint: "See: trunkline help lab, topology reference." });
      return [];
    }
    return value.map((item, index) => parse(schema, item, [key, index])).filter((part) => part !== undefined);
  };

  const vlans = new Map<string, Part<z.output<typeof vlanSchema>>>();
  const rawVlans = z.record(z.string(), z.unknown()).safeParse(document["vlans"]);
  const vlanNames = Object.keys(rawVlans.data ?? {});
  for (const [vlan, value] of Object.entries(rawVlans.data ?? {})) {
    const part = parse(vlanSchema, value, ["vlans", vlan]);
    if (part !== undefined) vlans.set(vlan, part);
  }
  const hasSan = document["san"] !== undefined || !needsNoSan(document["vms"]);
  const parts = {
    sites: parseList("sites", siteSchema, 0),
    vlans,
    hosts: parseList("hosts", hostSchema(hasSan), 1),
    switches: parseList("switches", switchSchema, 0),
    routers: parseList("routers", routerSchema, 0),
    san: hasSan ? parse(sanSchema, document["san"], ["san"]) : undefined,
    clients: parseList("clients", clientSchema, 1),
    links: parseList("links", linkSchema, 0),
    gateways: parseList("gateways", gatewaySchema, 0),
    hostRoutes: parseList("hostRoutes", hostRoutesSchema, 0),
    vms: parseList("vms", vmSchema, 0),
  };
  const isDefaultUsed = [...parts.clients, ...parts.vms].some((part) => part.value.segment === DEFAULT_SEGMENT);
  const roles = VLAN_ROLES.filter((role) => hasSan || role !== "storage");
  for (const vlan of [...roles, ...(isDefaultUsed ? [DEFAULT_SEGMENT] : [])]) {
    if (vlanNames.includes(vlan)) continue;
    const hint = `Add under vlans: ${vlan}: { id: …, subnet: … }.`;
    problems.push({ path: ["vlans"], message: `the VLAN "${vlan}" is missing`, hint });
  }
  problems.push(...checkReferences(parts, { vlans: vlanNames, ...namesIn(document) }));
  if (problems.length > 0) return undefined;
  return {
    name,
    sites: parts.sites.map((part) => part.value),
    vlans: Object.fromEntries([...vlans].map(([vlan, part]) => [vlan, part.value])),
    hosts: parts.hosts.map((part) => part.value),
    switches: parts.switches.map((part) => part.value),
    routers: parts.routers.map((part) => part.value),
    san: parts.san?.value,
    clients: parts.clients.map((part) => part.value),
    links: parts.links.map((part) => part.value),
    gateways: parts.gateways.map((part) => part.value),
    hostRoutes: parts.hostRoutes.map((part) => part.value),
    vms: parts.vms.map((part) => part.value),
  };
}

function needsNoSan(vms: unknown): boolean {
  const shared = z.array(z.looseObject({ disk: z.literal("shared") }));
  return shared.safeParse(vms).success;
}

/** Includes the names of invalid parts, so that references to them cause no further errors. */
function namesIn(document: Readonly<Record<string, unknown>>): Omit<WrittenNames, "vlans"> {
  const named = z.object({ name: z.string() });
  const list = (key: string): string[] => {
    const value = document[key];
    const items: readonly unknown[] = Array.isArray(value) ? value : [value];
    return items.flatMap((item) => named.safeParse(item).data?.name ?? []);
  };
  const sites = z.array(z.string()).safeParse(document["sites"]).data ?? [];
  return {
    sites,
    hosts: list("hosts"),
    gateways: list("gateways"),
    devices: ["hosts", "switches", "routers", "san", "clients"].flatMap(list),
  };
}

function explain(issue: z.core.$ZodIssue): { readonly message: string; readonly hint: string } {
  const hint = "See: trunkline help lab, topology reference.";
  if (issue.code === "unrecognized_keys") {
    return { message: `unknown key "${issue.keys.join('", "')}"`, hint: "Remove it, or correct its spelling." };
  }
  if (issue.code === "invalid_type" && issue.input === undefined)
    return { message: `is missing or has the wrong type, expected: ${issue.expected}`, hint };
  return { message: issue.message, hint };
}

function pathKey(key: PropertyKey): string | number {
  return typeof key === "symbol" ? key.toString() : key;
}

function showPath(path: DocumentPath): string {
  return path.map((key, index) => (typeof key === "number" ? `[${key}]` : index === 0 ? key : `.${key}`)).join("");
}

/** Returns the position of the deepest existing part of the path. Missing keys are reported at their parent. */
function offsetOf(document: ReturnType<typeof parseDocument>, path: DocumentPath): number {
  for (let depth = path.length; depth > 0; depth--) {
    const node: unknown = document.getIn(path.slice(0, depth), true);
    const range = z.object({ range: z.tuple([z.number()]).rest(z.number()) }).safeParse(node);
    if (range.success) return range.data.range[0];
  }
  return 0;
}

function refusal(file: string, issues: readonly TopologyIssue[]): LabError {
  const sorted = [...issues].sort((a, b) => a.line - b.line || a.column - b.column);
  const text = sorted.map(
    (issue) => `  ${file}:${issue.line}:${issue.column} ${issue.path}: ${issue.message}. ${issue.hint}`,
  );
  return new LabError("lab.topology", `The topology has ${countText(sorted.length, "error")}:\n${text.join("\n")}`, {
    hint: "Fix these lines. trunkline help lab describes the file format.",
    details: { file, issues: sorted },
  });
}
