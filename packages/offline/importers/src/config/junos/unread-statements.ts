/** Finds the statements of switched ports and VLANs that are neither read nor known to be harmless. */
import type { VlanBits } from "@trunkline/fabric";
import { unreadIn } from "../switch-config.ts";
import type { SwitchConfig, UnreadLine } from "../switch-config.ts";
import type { Statement } from "./statements.ts";

const ofPorts =
  /^(?:unit \S+ ?)?(?:$|description|apply-|(?:no-)?traps|encapsulation|vlan-id|vlan-tags|esi|family (?:inet|iso|mpls)|family (?:ethernet-switching|bridge)(?:$| (?:interface-mode|port-mode|vlan|native-vlan-id|storm-control|recovery-timeout|filter$)))|^(?:disable|enable|mtu|speed|link-mode|hold-time|damping|member|native-vlan-id|(?:flexible-)?vlan-tagging|(?:ether|gigether|fastether|aggregated-ether|redundant-ether|optics)-options(?! loopback| source-)|multi-chassis-protection|(?:no-)?gratuitous|number-of-sub-ports|per-unit-scheduler)/;
const ofVlans =
  /^(?:$|description|apply-|vlan-(?:id|range)|(?:l3-|routing-)?interface|vxlan|domain-type|service-id|mcae-|no-arp-suppression|mac-table-aging|(?:forwarding|switch|bridge)-options(?:$| mac-table-aging| mac-statistics| filter$))/;

export function unreadStatements(
  { interfaces }: SwitchConfig,
  statements: readonly Statement[],
  vlans: ReadonlyMap<string, VlanBits>,
): readonly UnreadLine[] {
  return statements.flatMap(({ words, line }): readonly UnreadLine[] => {
    const [keyword, name = "", ...rest] = words[0] === "routing-instances" ? words.slice(2) : words;
    if (keyword === "vlans" || keyword === "bridge-domains")
      return vlans.has(name) && !ofVlans.test(rest.join(" "))
        ? [{ ...unreadIn("in a VLAN", line, rest.join(" ")), vlans: vlans.get(name) }]
        : [];
    const port = keyword === "interfaces" ? interfaces.get(name) : undefined;
    if (port === undefined || (interfaces.get(port.parent ?? "") ?? port).vlans.kind === "routed") return [];
    return ofPorts.test(rest.join(" "))
      ? []
      : [{ ...unreadIn(`in ${name}`, line, rest.join(" ").replace(/^unit \S+ /, "")), port: name }];
  });
}
