/** Reads the settings for consistency checks between switches. */
import { createHash } from "node:crypto";
import { macText, parseVlans, rangeText, vlansIn } from "@trunkline/fabric";
import type { StatedKey, StatedSettings } from "../switch-config.ts";
import type { Line } from "../text/saved-lines.ts";
import { childrenOf } from "./blocks.ts";
import type { Block } from "./blocks.ts";

/** The first group of the pattern is the value, unless a function converts it. */
type Rules = readonly (readonly [StatedKey, RegExp, ((value: string, before?: string) => string)?])[];

const mac = (text: string): string => macText(text) ?? "invalid";

const switchRules: Rules = [
  ["treeMode", /^spanning-tree mode (\S+)/],
  ["treeRegion", /^(?:name|spanning-tree config-name) (\S+)/],
  ["treeRevision", /^(?:revision|spanning-tree config-revision) (\d+)/],
  [
    "treeOffVlans",
    /^no spanning-tree vlan(?:-id)? ([\d,-]+)$/,
    (list, before = "") => rangeText(vlansIn(parseVlans(`${before},${list}`) ?? 0n)),
  ],
  ["assurance", /^(no |)spanning-tree bridge assurance$/, (no) => (no === "" ? "on" : "off")],
  ["portType", /^spanning-tree port type (edge|network) default$/],
  ["treeGuard", /^spanning-tree (loop)guard default$/],
  ["domain", /^(?:vpc domain|domain-id) (\S+)/],
  ["systemMac", /^system-mac (\S+)/, mac],
  ["peerGateway", /^(peer-gateway|peer-routing$)/, () => "on"],
  ["mac", /^(?:ip virtual-router mac-address|fabric forwarding anycast-gateway-mac) (\S+)$/, mac],
];

export const portRules: Rules = [
  ["portType", /^spanning-tree port type (edge trunk|edge|network|normal)/],
  ["treeGuard", /^spanning-tree guard (root|loop|none)$/],
  ["mac", /^mac-address (\S+)$/, mac],
  ["mtu", /^(?:ip )?mtu (\d+)$/],
  ["duplex", /^duplex (full|half)$/],
  ["systemMac", /^lacp system-id (\S+)/, mac],
];

export const gatewayRules: Rules = [
  ["version", /^(?:ipv4 )?version (\d)$/],
  ["interval", /^(?:timers advertise|advertisement[ -]interval) (\d+)$/],
  [
    "authentication",
    /^(?:peer )?authentication (?!(?:text )?cisco$)(.*)/,
    (rest) => (/^(?:ietf-)?md5 /.test(rest) ? "MD5" : "text"),
  ],
  // Equal keys can have different encrypted forms, so only plain keys are compared. The digest keeps them in the reader.
  [
    "key",
    /^(?:peer )?authentication (?:text |md5 key-string (?:0 )?)?([^\s<]\S*)$/,
    (key) => createHash("sha256").update(key).digest("hex"),
  ],
];

export function readStated(owner: { stated?: StatedSettings }, rules: Rules, text: string, line: number): void {
  for (const [key, pattern, convert] of rules) {
    const value = pattern.exec(text)?.[1];
    if (value !== undefined)
      owner.stated = { ...owner.stated, [key]: { value: convert?.(value, owner.stated?.[key]?.value) ?? value, line } };
  }
}

export function readSwitchStated(owner: { stated?: StatedSettings }, blocks: readonly Block[]): void {
  const lines: readonly Line[] = [
    ...blocks.filter(({ text }) => /^(?:(?:no )?spanning-tree|vpc|ip virtual-router|fabric) /.test(text)),
    ...childrenOf(blocks, /^(?:spanning-tree mst conf|vpc domain|mlag conf|vsx$)/),
  ];
  for (const { text, number } of lines) readStated(owner, switchRules, text, number);
}
