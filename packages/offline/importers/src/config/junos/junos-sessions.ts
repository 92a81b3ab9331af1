/** Reads the BGP neighbours of Junos that exchange EVPN routes. A neighbour inherits from its group, and that from `bgp`. */
import { isIpv4 } from "../switch-config.ts";
import { asNumber } from "../tunnel-config.ts";
import type { BgpConfig, EvpnSession } from "../tunnel-config.ts";
import type { Statement } from "./statements.ts";

export function junosBgp(statements: readonly Statement[]): BgpConfig | undefined {
  const settings = statements.flatMap(({ words, line }) => {
    if (words[0] !== "protocols" || words[1] !== "bgp") return [];
    const [, group = "", peer = "", text = ""] =
      /^(?:group (\S+) ?)?(?:(?:neighbor|allow|dynamic-neighbor) (\S+) ?)?(.*)$/.exec(words.slice(2).join(" ")) ?? [];
    return [{ group, peer, text, line }];
  });
  if (settings[0] === undefined) return undefined;
  const levels = Map.groupBy(settings, ({ group, peer }) => `${group} ${peer}`);
  const rejecting = new Set(
    statements
      .filter(({ words }) => words[1] === "policy-statement" && words.at(-1) === "reject")
      .map(({ words }) => words[2]),
  );
  const sessions = [...levels.values()].flatMap((own): readonly EvpnSession[] => {
    const { group, peer = "", line = 0 } = own[0] ?? {};
    const all = [...(levels.get(" ") ?? []), ...(levels.get(`${group} `) ?? []), ...own];
    const last = (start: string) => all.findLast(({ text }) => text.startsWith(start));
    if (peer === "" || last("family evpn") === undefined || (last("shutdown") ?? last("disable")) !== undefined)
      return [];
    const policies = [last("import "), last("vpn-apply-export") && last("export ")];
    return [
      {
        line,
        address: isIpv4(peer) ? peer : undefined,
        remoteAs: asNumber(last("peer-as ")?.text.split(" ")[1]),
        localAs: asNumber(last("local-as ")?.text.split(" ")[1]),
        sendsTargets: true,
        rewritesTargets: false,
        passesRoutes: true,
        isBorder: false,
        filterLine: policies.find((policy) => policy?.text.split(" ").some((name) => rejecting.has(name)))?.line,
      },
    ];
  });
  const system = statements.findLast(
    ({ words }) =>
      words[0] === "routing-options" && words[1] === "autonomous-system" && asNumber(words[2]) !== undefined,
  );
  return { line: settings[0].line, asn: asNumber(system?.words[2]) ?? 0, sessions };
}
