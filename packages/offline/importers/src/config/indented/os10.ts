/**
 * Rewrites a configuration of Dell OS10 in the words of EOS. On OS10, `interface vlan` defines a VLAN, a trunk carries
 * only its listed VLANs and its access VLAN, and the link between VLT peers carries all VLANs without being configured.
 * `switchport trunk allowed vlan` adds to the list: the role os10_vlan of Dell's Ansible collection sends it once per VLAN.
 */
import type { Line } from "../text/saved-lines.ts";
import type { Block } from "./blocks.ts";

/** OS10 gives this number to the port-channel between VLT peers. */
const vltChannel = 1000;
/** OS10 counts the Ethernet header, the tag and the checksum. */
const headerBytes = 22;

/** @param isRunning a running configuration names the access VLAN even if it is the default. */
export function fromOs10(blocks: readonly Block[], isRunning: boolean): readonly Block[] {
  const domains = blocks.filter(({ text }) => text.startsWith("vlt-domain "));
  const others = blocks.flatMap((block): readonly Block[] => {
    if (!block.text.startsWith("interface ")) return [block];
    const vlans = /^interface (?:range )?vlan ?([\d,-]+)$/i.exec(block.text)?.[1];
    return [
      ...(vlans === undefined ? [] : [blockAt(block, `vlan ${vlans}`)]),
      { ...block, children: interfaceLines(block.children, isRunning) },
    ];
  });
  return [...others, ...domains.flatMap(vltBlocks)];
}

const blockAt = (line: Line, text: string, ...children: readonly string[]): Block => ({
  ...line,
  text,
  children: children.map((child) => ({ number: line.number, indent: 1, text: child })),
});

function vltBlocks(domain: Block): readonly Block[] {
  const valuesOf = (pattern: RegExp): readonly string[] =>
    domain.children.flatMap(({ text }) => pattern.exec(text)?.[1] ?? []);
  return [
    blockAt(domain, `interface port-channel${vltChannel}`, "switchport mode trunk"),
    ...valuesOf(/^discovery-interface (.*)$/).map((ports) =>
      blockAt(domain, `interface ${ports}`, `channel-group ${vltChannel}`),
    ),
    blockAt(
      domain,
      "mlag configuration",
      domain.text.replace("vlt-domain", "domain-id"),
      `peer-link port-channel${vltChannel}`,
      ...valuesOf(/^backup destination (\S+)/).map((address) => `peer-address ${address}`),
    ),
  ];
}

function interfaceLines(lines: readonly Line[], isRunning: boolean): readonly Line[] {
  const renamed = lines.map((line) => ({
    ...line,
    text: line.text
      .replace(/^vlt-port-channel /, "mlag ")
      .replace(/^vrrp-group /, "vrrp ")
      .replace(/^vrrp-ipv6-group (\d+)/, "vrrp $1 ipv6")
      .replace(/^virtual-address /, "address ")
      .replace(/^switchport trunk allowed vlan (?=\d)/, "$&add ")
      .replace(/^no (switchport trunk allowed vlan) /, "$1 remove ")
      .replace(/(?<=^mtu )\d+$/, (bytes) => String(Number(bytes) - headerBytes)),
  }));
  const mode = lines.find(({ text }) => text === "switchport mode trunk");
  if (mode === undefined) return renamed;
  const access = lines.findLast(({ text }) => text.includes("switchport access vlan"));
  const native =
    access === undefined && !isRunning ? "1" : /^switchport access vlan (\d+)$/.exec(access?.text ?? "")?.[1];
  const start = [
    `switchport trunk allowed vlan ${native ?? "none"}`,
    `switchport trunk native vlan ${native ?? "tag"}`,
  ];
  const list = lines.find(({ text }) => text.startsWith("switchport trunk allowed")) ?? mode;
  return [...start.map((text) => ({ ...list, text })), ...renamed];
}
