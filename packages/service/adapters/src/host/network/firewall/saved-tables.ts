/** Parses the output of iptables-save, ip6tables-save and ebtables-save. */
import type { FirewallAction, FirewallChain, FirewallMatch, FirewallRule, PacketKind } from "@trunkline/migration";
import { matchValue, undecided } from "./match-values.ts";

export function parseSavedTables(program: string, lines: readonly string[]): readonly FirewallChain[] {
  const family = program.startsWith("eb") ? "bridge" : program.startsWith("ip6") ? "ip6" : "ip";
  const chains = new Map<string, FirewallChain & { readonly rules: FirewallRule[] }>();
  let table = "";
  for (const line of lines) {
    const [first = "", second = "", ...words] = line.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? [];
    const name = first.slice(1);
    if (first.startsWith("*")) table = name;
    if (first.startsWith(":")) {
      const hook = /^(?:PREROUTING|INPUT|FORWARD|OUTPUT|POSTROUTING|BROUTING)$/.exec(name)?.[0].toLowerCase();
      const policy = second === "ACCEPT" ? "accept" : second === "DROP" ? "drop" : undefined;
      chains.set(`${table} ${name}`, { program, family, table, name, hook, policy, rules: [] });
    }
    if (first === "-A")
      chains.get(`${table} ${second}`)?.rules.push(...rulesOf(words, family === "bridge" ? frameFields : ipFields));
  }
  return [...chains.values()];
}

type Fields = Readonly<Record<string, keyof PacketKind>>;

const ipFields: Fields = {
  "-i": "bridge",
  "-o": "bridge",
  "-p": "protocol",
  "--physdev-in": "inPort",
  "--physdev-out": "outPort",
  "--physdev-is-bridged": "inPort",
  "--physdev-is-in": "inPort",
  "--physdev-is-out": "outPort",
  "--ctstate": "state",
  "--state": "state",
};

const frameFields: Fields = {
  "-i": "inPort",
  "-o": "outPort",
  "-p": "etherType",
  "--logical-in": "bridge",
  "--logical-out": "bridge",
  "--vlan-id": "vlan",
  "--ip-proto": "protocol",
  "--ip6-proto": "protocol",
};

const actions = new Map<string, FirewallAction>([
  ["ACCEPT", { kind: "accept" }],
  ["DROP", { kind: "drop" }],
  ["REJECT", { kind: "drop" }],
  ["RETURN", { kind: "return" }],
]);

/** Targets such as LOG become jumps to a chain that does not exist, which decide nothing. */
function rulesOf(words: readonly string[], fields: Fields): readonly FirewallRule[] {
  const at = words.findLastIndex((word) => word === "-j" || word === "-g");
  const target = words[at + 1];
  if (at < 0 || target === undefined) return [];
  const matches = matchesOf(words.slice(0, at), fields);
  if (/^(?:NF)?QUEUE$/.test(target)) return undecided(matches, target);
  return [{ matches, action: actions.get(target) ?? { kind: words[at] === "-g" ? "goto" : "jump", chain: target } }];
}

/** iptables writes `!` before an option, and ebtables after it. */
function matchesOf(words: readonly string[], fields: Fields): readonly FirewallMatch[] {
  const options: string[][] = [];
  for (const [at, word] of words.entries()) {
    const isFirst =
      word === "!" ? words[at + 1]?.startsWith("-") === true : word.startsWith("-") && words[at - 1] !== "!";
    if (isFirst) options.push([]);
    options.at(-1)?.push(word);
  }
  return options.flatMap((option, at) => {
    const [name = "", value = "*"] = option.filter((word) => word !== "!");
    // A module without options is a match of its own, such as `-m rpfilter`.
    const hasOptions = options[at + 1]?.some((word) => word.startsWith("--")) === true;
    if (name === "-m" ? hasOptions || value === "tcp" || value === "udp" : /^--(?:comment|log|nflog)/.test(name))
      return [];
    const field = fields[name];
    const values = value.split(",").map((one) => matchValue(field, one.replace(/\+$/, "*")));
    return [{ field, values, isNegated: option.includes("!"), text: option.join(" ") }];
  });
}
