/** Reads all firewall rules that can see bridged packets, with one command. */
import { known, unknown } from "@trunkline/migration";
import type { BridgeFirewall, FirewallChain, Known } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import { errorOutputOf, unknownOnError } from "../../../shell/commands.ts";
import type { HostShell } from "../../../shell/host-shell.ts";
import { lacksPermission, runNetworkTool } from "../../../shell/privileges.ts";
import { incomplete, sectionsOf } from "../../../shell/sections.ts";
import type { Sections } from "../../../shell/sections.ts";
import { parseNftRuleset } from "./nft-ruleset.ts";
import { parseSavedTables } from "./saved-tables.ts";

export async function readFirewall(shell: HostShell, signal: AbortSignal): Promise<Known<BridgeFirewall>> {
  return await unknownOnError(async () => {
    const command = ["sh", "-c", script, "trunkline-firewall"];
    const answer = await runNetworkTool(shell, command, { timeoutMs: sharedLimits.questionMs, signal });
    const sections = sectionsOf(answer.stdout);
    if (!sections.has("end")) return unknown(answer.status === 0 ? incomplete : errorOutputOf(answer));
    const firewall = { ...settingsOf(sections.get("settings") ?? []), chains: chainsOf(sections) };
    const isCalled = Object.values(firewall.calledBy).some((bridges) => bridges.length > 0);
    // Without br_netfilter, only the rare rules for frames apply. They do not justify a doubt about every login without root.
    const isUnread = lacksPermission(answer.stderr) ? isCalled : sections.has("failed");
    if (!isUnread) return known(firewall);
    // A table that could not be read cannot undo the drop of another table.
    const drops = firewall.chains.some(({ hook, policy }) => hook === "forward" && policy === "drop");
    const why = errorOutputOf(answer);
    return drops ? known({ ...firewall, whyIncomplete: why }) : unknown(why);
  });
}

/** The folder of the settings exists only while br_netfilter is loaded. Legacy tables can exist beside those of nftables. */
const script = [
  'PATH="$PATH:/usr/sbin:/sbin";',
  'list() { command -v "$2" >/dev/null || return 0; echo "== $1"; shift; "$@" || { echo; echo "== failed"; }; echo; };',
  'if [ -d /proc/sys/net/bridge ]; then echo "== settings";',
  "grep -sHx 1 /proc/sys/net/bridge/* /sys/class/net/*/bridge/nf_call_ip*tables;",
  "grep -sH . /proc/sys/net/netfilter/nf_conntrack_tcp_loose;",
  "for ip in ip ip6; do list ${ip}tables ${ip}tables-save;",
  "if grep -qs . /proc/net/${ip}_tables_names; then list ${ip}tables_legacy ${ip}tables-legacy-save; fi; done; fi;",
  'list ebtables ebtables-save; list nft nft -j -s list ruleset; echo "== end"',
].join(" ");

function settingsOf(lines: readonly string[]): Omit<BridgeFirewall, "chains"> {
  const isSet = (name: string): boolean => lines.includes(`/proc/sys/net/bridge/bridge-nf-${name}:1`);
  const callers = (program: string): readonly string[] =>
    isSet(`call-${program}`)
      ? ["*"]
      : lines.filter((line) => line.endsWith(`/nf_call_${program}:1`)).flatMap((line) => line.split("/").at(-3) ?? []);
  return {
    calledBy: { ipv4: callers("iptables"), ipv6: callers("ip6tables") },
    seesVlans: isSet("filter-vlan-tagged"),
    seesVlanDevices: isSet("pass-vlan-input-dev"),
    adoptsConnections: !lines.some((line) => line.endsWith("tcp_loose:0")),
  };
}

function chainsOf(sections: Sections): readonly FirewallChain[] {
  const saved = ["iptables", "ip6tables", "ebtables", "iptables_legacy", "ip6tables_legacy"].map((name) => {
    const lines = sections.get(name) ?? [];
    return {
      chains: parseSavedTables(name.replace("_", "-"), lines),
      isNft: lines.some((line) => /^#.*nf_tables/.test(line)),
    };
  });
  // nft also lists the chains of iptables, but without the options of their matches.
  const keyOf = ({ family, table, name, hook }: FirewallChain): string => [family, table, name, hook].join(" ");
  const listed = new Set(saved.flatMap(({ chains, isNft }) => (isNft ? chains.map(keyOf) : [])));
  const ruleset = sections.get("nft")?.join("") ?? "";
  const native = ruleset === "" ? [] : parseNftRuleset(ruleset);
  return [
    ...saved.flatMap(({ chains }) => chains),
    ...native.filter((chain) => chain.hook === undefined || !listed.has(keyOf(chain))),
  ];
}
