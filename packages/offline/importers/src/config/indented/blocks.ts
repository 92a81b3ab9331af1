/**
 * Groups the lines of IOS, NX-OS, EOS and AOS-CX under their top-level line. Pasted configurations can lack their
 * indentation, so the first words of a line also count.
 */
import type { Line } from "../text/saved-lines.ts";

export interface Block extends Line {
  readonly children: readonly Line[];
}

export function blocksOf(lines: readonly Line[]): readonly Block[] {
  const blocks: (Line & { children: Line[] })[] = [];
  const margin =
    lines.find(({ text, indent }) => indent !== undefined && /^(?:hostname|interface) /.test(text))?.indent ?? 0;
  let isAfterSeparator = true;
  for (const [at, written] of lines.entries()) {
    const text = spelledOut(written.text.includes("  ") ? written.text.replaceAll(/ {2,}/g, " ") : written.text);
    const line = text === written.text ? written : { ...written, text };
    if (line.text === "" || /^[!#]/.test(line.text)) {
      if (line.text !== "" && (line.indent ?? 0) <= margin) isAfterSeparator = true;
      continue;
    }
    const block = blocks.at(-1);
    if (block !== undefined && isChild(block, line, margin, isAfterSeparator)) block.children.push(line);
    else if (isAfterSeparator || !interrupts(block, line, lines[at - 1], lines[at + 1], margin))
      blocks.push({ ...line, children: [] });
    isAfterSeparator = false;
  }
  return blocks;
}

/** Groups the lines of a block under their inner heads. Lines before the first head are left out. */
export function innerBlocks(
  lines: readonly Line[],
  isHead: (line: Line, open: Block | undefined) => boolean,
): readonly Block[] {
  const blocks: (Line & { children: Line[] })[] = [];
  for (const line of lines)
    if (isHead(line, blocks.at(-1))) blocks.push({ ...line, children: [] });
    else blocks.at(-1)?.children.push(line);
  return blocks;
}

export const lineIn = (lines: readonly Line[], pattern: RegExp): Line | undefined =>
  lines.findLast(({ text }) => pattern.test(text));

export const valueIn = (lines: readonly Line[], pattern: RegExp): string | undefined =>
  pattern.exec(lineIn(lines, pattern)?.text ?? "")?.[1];

export const childrenOf = (blocks: readonly Block[], head: RegExp): readonly Line[] =>
  blocks.flatMap(({ text, children }) => (head.test(text) ? children : []));

/** Abbreviations of typed commands. The reader marks a port as unknown if the rest of a `switchport` line is short too. */
const abbreviations: readonly (readonly [RegExp, string])[] = [
  [/^int(?:er?|erf)? (?=[a-z].*\d)/i, "interface "],
  [/^interface (?:r|ra|ran) /, "interface range "],
  [/^interface vx(?:la?)? ?(?=\d)/i, "interface Vxlan"],
  [/^sw(?:i|it|itch)? (?=mo|acc|tr)/, "switchport "],
  [/^no sw$/, "no switchport"],
  [/^no shu?$/, "no shutdown"],
  [/^descr? /, "description "],
  [/^ip addr? /, "ip address "],
  [/^channel-gr? /, "channel-group "],
];
const anyAbbreviation = new RegExp(`^(?:${abbreviations.map(([{ source }]) => source.slice(1)).join("|")})`, "i");

const spelledOut = (text: string): string =>
  anyAbbreviation.test(text) ? abbreviations.reduce((line, [short, full]) => line.replace(short, full), text) : text;

/** A switch ignores indentation, so a typed VLAN or interface starts a block even if it is indented below another. */
const leaves = (head: string, text: string): boolean =>
  text.startsWith("interface ")
    ? /^(?:vlan \d|interface |hostname |conf|exit)/.test(head)
    : text.startsWith("vlan ") && /^vlan [\d,-]+$/.test(text) && /^(?:vlan \d|hostname |conf|exit|vtp )/.test(head);

function isChild(block: Line, { indent, text }: Line, margin: number, isAfterSeparator: boolean): boolean {
  if (indent !== undefined && indent > margin) return !leaves(block.text, text);
  if (settings.some(([header, setting]) => header.test(block.text) && setting.test(text))) return true;
  if (indent !== undefined || isAfterSeparator) return false;
  return (
    !topLevel.test(text) ||
    (/^(?:router bgp|evpn$|interface vxlan )/.test(block.text) &&
      /^(?:vlan \d|template peer|route-map \S+ (?:in|out)$)/.test(text))
  );
}

/** True for a log message or the rest of a wrapped line in the middle of an interface. It must not end the block. */
function interrupts(
  block: Line | undefined,
  line: Line,
  before: Line | undefined,
  after: Line | undefined,
  margin: number,
): boolean {
  if (block?.text.startsWith("interface ") !== true || topLevel.test(line.text)) return false;
  const isLogMessage = /%[A-Z\d_]+-\d-/.test(line.text.slice(0, 80));
  return (
    isLogMessage ||
    (before?.text !== "" && after !== undefined && (after.indent ?? 0) > margin && portSetting.test(after.text))
  );
}

const portSetting =
  /^(?:no )?(?:switchport|channel-group|vlan (?:trunk|access)|lag|vpc|mlag|mtu|shutdown|routing|ip address|spanning-tree)\b/;

const topLevel =
  /^(?:no )?(?:hostname|switchname|interface|vlan (?:\d|dot1q|filter|access-map)|vtp|vpc domain|vlt-domain|mlag conf|vsx$|evpn$|l2vpn evpn|router |route-map|feature|system|line|port-profile|template|snmp-server|vrf (?:context|definition|instance)|ip rout(?:e|ing)(?: |$)|ip virtual-router mac|ip arp inspection filter|(?:ip|mac|arp) access-list|fabric forwarding anycast|otv site|switch virtual domain|switchport default|policy-map|class-map|spanning-tree(?:$| mode| mst conf| mst \S+ priority| vlan\S* \S+ (?:priority|root)| priority| pathcost))/;

/** Lines that belong to a block, and that the top level does not have. */
const settings: readonly (readonly [RegExp, RegExp])[] = [
  [
    /^interface /,
    /^[\d,-]+$|^(?:no )?(?:switchport(?! default)|description|shut(?:down)?$|mtu|speed|duplex|channel-group|lacp (?:mode|rate)|lag \d|routing$|vlan (?:trunk|access(?!-map))|vpc (?:\d|peer-link)|mlag \d|vlt-port-channel|virtual-address|flowcontrol|ip address(?! virtual source)|ip \d|ip (?:ospf|router|pim sparse|redirects|helper|mtu|virtual-router address)|vrf (?:member|forwarding|attach)|standby|hsrp|vrrp|glbp|priority|preempt|address|timers|active-gateway|encapsulation|vxlan|spanning-tree (?:port(?!.* default$)|bpdu|guard|link-type)|storm-control|load-interval|otv (?:join|extend|control|data)|fabric forwarding mode)/,
  ],
  [/^vlt-domain /, /^(?:backup destination|discovery-interface|peer-routing|primary-priority|vlt-mac|delay-restore)/],
  [/^vlan \d/, /^[\d,-]+$|^(?:name|vn-segment|trunk group|state) /],
  [
    /^(?:vpc domain|mlag conf|vsx$)/,
    /^(?:peer-|role |domain-id|local-interface|keepalive|inter-switch-link|system-|auto-recovery|delay|reload-delay)/,
  ],
];
