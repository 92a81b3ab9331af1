/** Reads the BGP neighbours that exchange EVPN routes, with the settings of their groups and templates. */
import { append } from "@trunkline/model";
import { isIpv4 } from "../switch-config.ts";
import type { IndentedPlatform } from "../text/platform.ts";
import type { Line } from "../text/saved-lines.ts";
import { asNumber } from "../tunnel-config.ts";
import type { BgpConfig, EvpnSession } from "../tunnel-config.ts";
import { childrenOf, lineIn, valueIn } from "./blocks.ts";
import type { Block } from "./blocks.ts";

/** Depth to which templates may inherit from templates. */
const inheritanceMax = 4;

export function bgpOf(platform: IndentedPlatform, blocks: readonly Block[]): BgpConfig | undefined {
  const parts = blocks.filter(({ text }) => text.startsWith("router bgp "));
  const asn = asNumber(parts[0]?.text.split(" ")[2]);
  // Without indentation, the neighbours are not part of the block.
  if (asn === undefined || lineIn(blocks, /^neighbor /) !== undefined) return undefined;
  const peers = peerLines(platform, parts);
  const withInherited = (name: string, depth = 0): readonly Line[] => {
    const own = depth > inheritanceMax ? [] : (peers.get(name) ?? []);
    const parents = own.flatMap(({ text }) => /^(?:peer[ -]group|inherit peer\S*) (\S+)/.exec(text)?.[1] ?? []);
    return [...parents.flatMap((parent) => withInherited(parent, depth + 1)), ...own];
  };
  const retainsRoutes = lineIn(childrenOf(parts, /^/), /^retain route-target all$/) !== undefined;
  const sessions = [...peers].flatMap(([name, [first]]): readonly EvpnSession[] => {
    const lines = [...withInherited("default"), ...withInherited(name)];
    const isOn = (pattern: RegExp): boolean => lineIn(lines, pattern)?.text.startsWith("no ") === false;
    if (
      !/^(?:\d+\.\d|[\da-f]*:|interface |Ethernet\d)/i.test(name) ||
      !isOn(/^(?:no )?activate$/) ||
      isOn(/^(?:no )?shutdown$/)
    )
      return [];
    return [
      {
        line: first?.number ?? 1,
        address: isIpv4(name) ? name : undefined,
        remoteAs: asNumber(valueIn(lines, /^remote-as (\S+)/)),
        localAs: asNumber(valueIn(lines, /^local-as (\S+)/)),
        sendsTargets:
          platform === "ios" ||
          isOn(/^(?:no )?send-community .*(?:extended|both)/) ||
          (platform !== "nx-os" && isOn(/^(?:no )?send-community$/)),
        rewritesTargets: isOn(/^rewrite-evpn-rt-asn$/),
        passesRoutes:
          platform !== "nx-os" ||
          (retainsRoutes &&
            lineIn(
              entriesOf(blocks, valueIn(lines, /^route-map (\S+) out$/)).flatMap(({ children }) => children),
              /^set ip next-hop unchanged$/,
            ) !== undefined),
        isBorder: isOn(/^(?:domain remote|peer-type fabric-external)$/),
        filterLine: lines.find(
          ({ text }) => /^(?:route-map|rcf|filter-list) /.test(text) && !passesAll(blocks, text.split(" ")[1]),
        )?.number,
      },
    ];
  });
  const routerId = childrenOf(parts, /^/)
    .map(({ text }) => /^(?:bgp )?router-id (\S+)$/.exec(text)?.[1])
    .find(isIpv4);
  return { line: parts[0]?.number ?? 1, asn, routerId, sessions };
}

/** Returns the settings of each neighbour, group and template, without those of VRFs and other address families. */
function peerLines(platform: IndentedPlatform, parts: readonly Block[]): ReadonlyMap<string, readonly Line[]> {
  const peers = new Map<string, Line[]>();
  for (const { children } of parts) {
    let [open, family, vrf]: [string?, ("evpn" | "other")?, Line?] = [];
    for (const line of children) {
      const add = (name: string | undefined, text: string): void => {
        if (name !== undefined && family !== "other" && (family === "evpn" || !text.endsWith("activate")))
          append(peers, name, { ...line, text });
      };
      const { text, indent = Infinity } = line;
      const isOuter = indent <= (children[0]?.indent ?? -1) && children.some((other) => (other.indent ?? 0) > indent);
      if (isOuter || text.startsWith("exit")) family = undefined;
      if (isOuter) [open, vrf] = [undefined, undefined];
      if (text.startsWith("vrf ")) vrf = line;
      if (vrf !== undefined) continue;
      const [, no = "", head, name, rest = ""] =
        /^(no )?(neighbor|template peer\S*|bgp listen range) ((?:interface )?\S+) ?(.*)$/.exec(text) ?? [];
      if (text.startsWith("address-family ")) {
        family = text.endsWith(" evpn") ? "evpn" : "other";
        if (platform === "nx-os") add(open, "activate");
      } else if (head === undefined) add(text === "rewrite-evpn-rt-asn" ? (open ?? "default") : open, text);
      else {
        open = platform === "nx-os" || head.startsWith("template") ? name : undefined;
        if (open !== undefined) family = undefined;
        add(name, no !== "" && rest === "" ? "shutdown" : `${no}${rest}`);
      }
    }
  }
  return peers;
}

const entriesOf = (blocks: readonly Block[], routeMap: string | undefined): readonly Block[] =>
  blocks.filter(({ text }) => `${text} `.startsWith(`route-map ${routeMap} `));

function passesAll(blocks: readonly Block[], name: string | undefined): boolean {
  const entries = entriesOf(blocks, name);
  return (
    entries.some(({ children }) => lineIn(children, /^match /) === undefined) &&
    entries.every(({ text, children }) => !text.includes(" deny") && lineIn(children, /^set extcomm/) === undefined)
  );
}
