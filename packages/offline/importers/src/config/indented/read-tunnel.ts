/** Reads the parts of a VXLAN interface that EOS, NX-OS, IOS XE and AOS-CX have in common. */
import { bareAddress, isVlan } from "@trunkline/fabric";
import { isIpv4, unreadIn, vlanOf, wholeNumber } from "../switch-config.ts";
import type { SwitchConfig } from "../switch-config.ts";
import type { IndentedPlatform } from "../text/platform.ts";
import { when } from "../tunnel-config.ts";
import { childrenOf, lineIn, valueIn } from "./blocks.ts";
import type { Block } from "./blocks.ts";
import { interfaceNames } from "./interface-names.ts";
import { tunnelReaders } from "./tunnel-platforms.ts";

const tunnelHead = /^interface (?:vxlan|nve) ?\d+$/i;

export function readTunnel(config: SwitchConfig, platform: IndentedPlatform, blocks: readonly Block[]): void {
  const head = blocks.find(({ text }) => tunnelHead.test(text));
  const nve = platform === "os10" ? lineIn(blocks, /^nve$/) : undefined;
  if (nve !== undefined) {
    config.vtep = {};
    config.unreadLines.push({ text: "has VXLAN, which is not read from OS10", command: "nve", line: nve.number });
  }
  if (head === undefined || platform === "os10") return;
  // Typed commands may enter the interface again, to add to it.
  const children = childrenOf(blocks, tunnelHead);
  const sourceName =
    valueIn(children, /^vxlan mlag source-interface (.*)$/) ??
    valueIn(children, /^(?:vxlan )?source-interface (?!hold)(\S+(?: \d+)?)/);
  const source = config.interfaces.get(interfaceNames(platform, sourceName ?? "")[0] ?? "");
  // The switches of a vPC share the secondary address of the loopback.
  const shared = platform === "nx-os" ? source?.addresses[1] : undefined;
  const address = valueIn(children, /^source ip (\S+)$/) ?? bareAddress(shared ?? source?.addresses[0] ?? "");
  const hasRoutedVni =
    lineIn(children, /^(?:vxlan vrf \S+ vni|vrf \S+$|member vni \d+ (?:associate-)?vrf)/) !== undefined;
  config.vtep = {
    address: isIpv4(address) ? address : undefined,
    hasRoutedVni: hasRoutedVni || config.vtep?.hasRoutedVni,
  };

  const own = tunnelReaders[platform](config, { ...head, children }, blocks);
  for (const [vlan, { vni, line }] of own.vnis) {
    const known =
      config.showsAllVlans || !isVlan(vlan) || config.suspendedVlans.has(vlan)
        ? config.vlans.get(vlan)
        : vlanOf(config, vlan, line);
    if (known !== undefined) known.vni = vni;
  }
  const state = lineIn(children, /^(?:no )?shut(?:down)?$/);
  const defects = [
    ...when(state?.text.startsWith("shut") === true, {
      cause: "interface",
      stopsAll: true,
      text: "has shut down its VXLAN interface",
      line: state?.number ?? 0,
      repair: () => [head.text, " no shutdown"],
    }),
    ...when(source?.isShutDown === true, {
      cause: "source",
      stopsAll: true,
      text: "has shut down the source of its tunnels",
      line: source?.line ?? 0,
    }),
  ];
  const unread = children.find(({ text }) => !commonLines.test(text) && !own.knownLines.test(text));
  const stray = lineIn(blocks, /^(?:route-target|member vni|vni \d+|neighbor)\b/);
  const [doubt] = [
    ...when(unread !== undefined, unreadIn("in its VXLAN interface", unread?.number ?? 0, unread?.text ?? "")),
    ...when(stray !== undefined, {
      text: "has settings of EVPN without their indentation",
      command: "evpn",
      line: stray?.number ?? 0,
    }),
    ...when(!isIpv4(address), {
      text: "has no IPv4 address as the source of its tunnels",
      command: "source-interface",
      line: head.number,
    }),
    ...when(state === undefined && (platform === "nx-os" || platform === "aos-cx"), {
      text: 'has no "no shutdown" in its VXLAN interface',
      command: "no shutdown",
      line: head.number,
    }),
  ];
  config.tunnel = {
    line: head.number,
    udpPort: wholeNumber(valueIn([...blocks, ...children], /^vxlan udp[ -]port (\d+)$/)),
    vnis: own.vnis,
    routedVnis: own.routedVnis,
    control: (vlan, vni) => {
      const control = own.control(vlan, vni);
      return {
        ...control,
        defects: [...defects, ...(stray === undefined ? control.defects : [])],
        doubt: doubt ?? control.doubt,
      };
    },
  };
}

const commonLines =
  /^(?:(?:no )?shut(?:down)?$|description |exit|end$|source-interface |no (?:ip address|mop)|load-interval|vxlan udp)/;
