/** Parses `nft -j list ruleset`, see libnftables-json(5). */
import type { FirewallAction, FirewallChain, FirewallMatch, FirewallRule, PacketKind } from "@trunkline/migration";
import { z } from "zod";
import { matchValue, undecided } from "./match-values.ts";

const inTable = z.object({ family: z.string(), table: z.string() });
const setSchema = inTable.extend({ name: z.string(), elem: z.array(z.unknown()).default([]) });
const entrySchema = z.object({
  chain: inTable.extend({
    name: z.string(),
    hook: z.string().optional(),
    policy: z.enum(["accept", "drop"]).optional(),
  }),
  rule: inTable.extend({ chain: z.string(), expr: z.array(z.record(z.string(), z.unknown())).default([]) }),
  set: setSchema,
  map: setSchema,
});
const rulesetSchema = z.object({ nftables: z.array(entrySchema.partial()) });

interface Table {
  readonly isBridge: boolean;
  /** Returns the members of a list or a set. A single value is its only member. */
  readonly membersOf: (value: unknown) => readonly unknown[];
}

/** @throws if the text is not a ruleset. */
export function parseNftRuleset(text: string): readonly FirewallChain[] {
  const entries = rulesetSchema.parse(JSON.parse(text)).nftables;
  const keyOf = ({ family, table }: z.infer<typeof inTable>, name: string): string => `${family} ${table} ${name}`;
  const sets = new Map(
    entries.flatMap(({ set, map }) => set ?? map ?? []).map((set) => [keyOf(set, `@${set.name}`), set.elem]),
  );
  const rules = Map.groupBy(
    entries.flatMap(({ rule }) => rule ?? []),
    (rule) => keyOf(rule, rule.chain),
  );
  return entries.flatMap(({ chain }) => {
    if (chain === undefined) return [];
    const membersOf = (value: unknown): readonly unknown[] =>
      listOf((typeof value === "string" ? sets.get(keyOf(chain, value)) : partOf(value, "set")) ?? value);
    const table = { isBridge: chain.family === "bridge", membersOf };
    const own = rules.get(keyOf(chain, chain.name)) ?? [];
    return [{ ...chain, program: "nft", rules: own.flatMap(({ expr }) => rulesOf(expr, table)) }];
  });
}

const withoutEffect: ReadonlySet<string> = new Set(["counter", "log", "mangle", "notrack", "flow"]);

function rulesOf(statements: readonly Readonly<Record<string, unknown>>[], table: Table): readonly FirewallRule[] {
  const matches: FirewallMatch[] = [];
  for (const statement of statements) {
    const [[kind, body] = ["", undefined]] = Object.entries(statement);
    const action = actionOf(statement);
    if (action !== undefined) return [{ matches, action }];
    if (kind === "queue") return undecided(matches, kind);
    if (kind === "vmap")
      return table.membersOf(partOf(body, "data")).flatMap((entry) => {
        const [right, verdict] = listOf(entry);
        const all = [...matches, ...matchesOf({ op: "==", left: partOf(body, "key"), right }, table)];
        const mapped = actionOf(verdict);
        return mapped === undefined ? [] : [{ matches: all, action: mapped }];
      });
    if (kind === "match") matches.push(...matchesOf(body, table));
    else if (!withoutEffect.has(kind)) matches.push({ values: [], isNegated: false, text: JSON.stringify(statement) });
  }
  return [];
}

function actionOf(statement: unknown): FirewallAction | undefined {
  for (const kind of ["jump", "goto"] as const) {
    const chain = partOf(statement, kind, "target");
    if (typeof chain === "string") return { kind, chain };
  }
  const kind = (["accept", "drop", "reject", "return"] as const).find((one) => partOf(statement, one) !== undefined);
  return kind && { kind: kind === "reject" ? "drop" : kind };
}

const fields: Readonly<Record<string, keyof PacketKind>> = {
  "meta iif": "inPort",
  "meta iifname": "inPort",
  "meta oif": "outPort",
  "meta oifname": "outPort",
  "meta ibrname": "bridge",
  "meta obrname": "bridge",
  "meta nfproto": "family",
  "meta protocol": "family",
  "meta l4proto": "protocol",
  "ip protocol": "protocol",
  "ip6 nexthdr": "protocol",
  "ether type": "etherType",
  "vlan id": "vlan",
  "ct state": "state",
};

/** A match on a header applies only to packets that have this header. */
const headers: Readonly<Record<string, keyof PacketKind>> = {
  ip: "family",
  ip6: "family",
  arp: "family",
  vlan: "etherType",
  tcp: "protocol",
  udp: "protocol",
  icmp: "protocol",
  icmpv6: "protocol",
};

function matchesOf(match: unknown, { isBridge, membersOf }: Table): readonly FirewallMatch[] {
  const [op, left] = [partOf(match, "op"), partOf(match, "left")];
  // Members with a timeout or a comment are wrapped.
  const members = membersOf(partOf(match, "right")).map((member) => partOf(member, "elem", "val") ?? member);
  const [header, key] = subjectOf(left);
  const plain = members.filter((member) => typeof member === "string" || typeof member === "number").map(String);
  const isPlain = plain.length === members.length && (op === "==" || op === "!=" || op === "in");
  // Port forwards lead to addresses of the host, so no bridged packet has this status.
  const isPortForward = `${header} ${key} ${plain.join()}` === "ct status dnat";
  const named = isPortForward ? "state" : fields[`${header} ${key}`];
  // The IP firewall sees the bridge instead of its ports.
  const field = !isBridge && (named === "inPort" || named === "outPort") ? "bridge" : named;
  const text = JSON.stringify([left, op, members]);
  const own = {
    field: isPlain ? field : undefined,
    values: plain.map((one) => matchValue(field, one)),
    isNegated: op === "!=",
    text,
  };
  // An empty set matches nothing, whatever its subject is.
  const result = members.length === 0 ? { ...own, field: "family" as const } : own;
  const implied = headers[header];
  if (implied === undefined) return [result];
  return [{ field: implied, values: [matchValue(implied, header)], isNegated: false, text: header }, result];
}

function subjectOf(left: unknown): readonly [header: string, key: string] {
  const candidates = [
    [partOf(left, "payload", "protocol"), partOf(left, "payload", "field")],
    ["meta", partOf(left, "meta", "key")],
    ["ct", partOf(left, "ct", "key")],
  ];
  for (const [header, key] of candidates)
    if (typeof header === "string" && typeof key === "string") return [header, key];
  return ["", ""];
}

const partOf = (value: unknown, ...path: readonly string[]): unknown =>
  path.reduce<unknown>(
    (part, key) => (typeof part === "object" && part !== null ? Reflect.get(part, key) : undefined),
    value,
  );

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [value]);
