/**
 * Rewrites a configuration of Dell OS10 in the words of EOS. On OS10, `interface vlan` defines a VLAN, a trunk carries
 * only its listed VLANs and its access VLAN, and the link between VLT peers carries all VLANs without being configured.
 * Lines without a translation stay as they are, so that the search for unread lines finds them.
 * docs/reference/report.md has the sources.
 */
import { refuseManyInterfaces } from "../switch-config.ts";
import type { Line } from "../text/saved-lines.ts";
import { valueIn } from "./blocks.ts";
import type { Block } from "./blocks.ts";
import { interfaceNames } from "./interface-names.ts";

/** OS10 gives this number to the port-channel between VLT peers. */
const vltChannel = 1000;
/** The IP MTU of OS10 is smaller than its `mtu` by this number. */
const headerBytes = 32;

/** @param isRunning a running configuration names the access VLAN even if it is the default. */
export function fromOs10(file: string, blocks: readonly Block[], isRunning: boolean): readonly Block[] {
  const defaultVlan = isRunning ? undefined : (valueIn(blocks, /^default vlan-id (\d+)$/) ?? "1");
  return withOneBlockEach(file, blocks).flatMap((block): readonly Block[] => {
    if (block.text.startsWith("vlt-domain ")) return vltBlocks(block);
    if (!block.text.startsWith("interface ")) return [block];
    const vlan = /^interface Vlan(\d+)$/.exec(block.text)?.[1];
    return [
      ...(vlan === undefined ? [] : [blockAt(block, `vlan ${vlan}`)]),
      { ...block, children: interfaceLines(block.children, defaultVlan) },
    ];
  });
}

/** The meaning of a line depends on the mode of its port, which another block may have set. */
function withOneBlockEach(file: string, blocks: readonly Block[]): readonly Block[] {
  const linesByName = new Map<string, Line[]>();
  return blocks.flatMap((block): readonly Block[] => {
    const written = /^interface (.*)$/.exec(block.text)?.[1];
    const names = written === undefined ? [] : interfaceNames("os10", written);
    if (names.length === 0) return [block];
    return names.flatMap((name) => {
      refuseManyInterfaces(linesByName.size, file);
      const known = linesByName.get(name);
      const children = known ?? [];
      linesByName.set(name, children);
      for (const line of block.children) children.push(line);
      return known === undefined ? [{ ...block, text: `interface ${name}`, children }] : [];
    });
  });
}

const blockAt = (line: Line, text: string, ...children: readonly string[]): Block => ({
  ...line,
  text,
  children: children.map((child) => ({ number: line.number, indent: 1, text: child })),
});

function vltBlocks(domain: Block): readonly Block[] {
  const portsIn = ({ text }: Line): string | undefined => /^discovery-interface (.*)$/.exec(text)?.[1];
  const pair = blockAt(
    domain,
    "mlag configuration",
    domain.text.replace("vlt-domain", "domain-id"),
    `peer-link port-channel${vltChannel}`,
  );
  const settings = domain.children
    .filter((line) => portsIn(line) === undefined)
    .map((line) => ({
      ...line,
      text: line.text
        .replace(/^(no )?backup destination\b/, "$1peer-address")
        .replace(/^(no )?backup interval\b/, "$1heartbeat-interval")
        .replace(/^(no )?vlt-mac\b/, "$1system-mac"),
    }));
  return [
    blockAt(domain, `interface port-channel${vltChannel}`, "switchport mode trunk"),
    ...domain.children
      .flatMap((line) => portsIn(line) ?? [])
      .map((ports) => blockAt(domain, `interface ${ports}`, `channel-group ${vltChannel}`)),
    { ...pair, children: [...pair.children, ...settings] },
  ];
}

function interfaceLines(written: readonly Line[], defaultVlan: string | undefined): readonly Line[] {
  // `no switchport` removes the port from its VLANs, and `switchport mode` makes it a switched port again.
  const reset = written.findLastIndex(({ text }) => text === "no switchport");
  const lines = written.filter(({ text }, at) => at >= reset || !/^switchport (?:mode|access|trunk) /.test(text));
  const renamed = lines.flatMap((line) => {
    const text = line.text
      .replace(/^(no )?vlt-port-channel\b/, "$1mlag")
      .replace(/^vrrp-group /, "vrrp ")
      .replace(/^vrrp-ipv6-group (\d+)/, "vrrp $1 ipv6")
      .replace(/^virtual-address /, "address ")
      .replace(/^switchport trunk allowed vlan (?=\d)/, "$&add ")
      .replace(/^no (switchport trunk allowed vlan) /, "$1 remove ")
      .replace(/(?<=^mtu )\d+$/, (bytes) => String(Number(bytes) - headerBytes));
    return [...(text.startsWith("switchport mode ") ? [{ ...line, text: "switchport" }] : []), { ...line, text }];
  });
  const mode = lines.findLast(({ text }) => text.startsWith("switchport mode "));
  if (mode?.text !== "switchport mode trunk") return renamed;
  const access = lines.findLast(({ text }) => text.includes("switchport access vlan"));
  const native = access === undefined ? defaultVlan : /^switchport access vlan (\d+)$/.exec(access.text)?.[1];
  const start = [
    `switchport trunk allowed vlan ${native ?? "none"}`,
    `switchport trunk native vlan ${native ?? "tag"}`,
  ];
  const list = lines.find(({ text }) => text.startsWith("switchport trunk allowed")) ?? mode;
  return [...start.map((text) => ({ ...list, text })), ...renamed];
}
