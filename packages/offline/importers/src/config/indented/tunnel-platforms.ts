/** Reads the VNIs, route targets and flood lists of EOS, NX-OS, IOS XE and AOS-CX. docs/reference/report.md has the sources. */
import { append } from "@trunkline/model";
import { isIpv4, unreadIn, wholeNumber } from "../switch-config.ts";
import type { SwitchConfig } from "../switch-config.ts";
import type { Line } from "../text/saved-lines.ts";
import { numbersIn, routeTarget, standardTarget, targetLines, when } from "../tunnel-config.ts";
import type { Defect, Doubt, RouteTargets, TunnelConfig, VniControl } from "../tunnel-config.ts";
import { childrenOf, innerBlocks, lineIn, valueIn } from "./blocks.ts";
import type { Block } from "./blocks.ts";

type Reader = (
  config: SwitchConfig,
  tunnel: Block,
  blocks: readonly Block[],
) => Omit<TunnelConfig, "line"> & {
  /** The lines of the tunnel interface that are read, or that cannot stop a VLAN. */
  readonly knownLines: RegExp;
};

type Vnis = Map<number, { vni: number; line: number }>;

const eos: Reader = ({ bgp }, tunnel, blocks) => {
  const vnis: Vnis = new Map();
  /** By VLAN. 0 has the list of the VLANs without their own. */
  const floodLists = new Map<number, NonNullable<VniControl["floodList"]>>();
  for (const { text, number: line } of tunnel.children) {
    const [, no, vlans, numbers] = /^(no )?vxlan vlan (?:add )?(\S+) vni ?(\S*)$/.exec(text) ?? [];
    const mapped = numbersIn(numbers);
    for (const [at, vlan] of numbersIn(vlans).entries())
      if (no === undefined && mapped[at] !== undefined) vnis.set(vlan, { vni: mapped[at], line });
      else vnis.delete(vlan);
    const [, scope = "0", verb, list] = /^vxlan (?:vlan (\S+) )?flood vtep (?:(add|remove) )?(\d.*)$/.exec(text) ?? [];
    if (list === undefined) continue;
    for (const vlan of numbersIn(scope)) {
      const addresses = new Set(verb === undefined ? [] : floodLists.get(vlan)?.addresses);
      for (const address of list.split(" ")) addresses[verb === "remove" ? "delete" : "add"](address);
      floodLists.set(vlan, { line, addresses });
    }
  }
  const instances = eosInstances(blocks);
  const hasAutomaticRd = lineIn(childrenOf(blocks, /^router bgp /), /^rd auto$/) !== undefined;
  return {
    vnis,
    knownLines:
      /^(?:no )?vxlan vlan (?:add )?[\d,-]+ vni(?: [\d,-]+)?$|^vxlan (?:(?:vlan \S+ )?flood vtep (?:add |remove )?[\d. ]+$|(?:mlag )?source-interface |virtual-router |vrf |vlan \S+ multicast group|(?:vlan \S+ )?learn-restrict any|multicast headend)|^(?:no )?(?:vxlan (?:qos|ecn)|bfd) /,
    control: (vlan, vni) => {
      const lines = instances.get(vlan) ?? [];
      const [head] = lines;
      const enter = [`router bgp ${bgp?.asn}`, ` ${head?.text ?? `vlan ${vlan}`}`];
      const rd = when(bgp?.routerId !== undefined, `  rd ${bgp?.routerId}:${vlan}`);
      const targets = (isRemote: boolean): RouteTargets | undefined =>
        head &&
        targetsIn([
          head,
          ...lines.filter(({ text }) => text.includes(" domain all ") || text.includes(" domain remote ") === isRemote),
        ]);
      const lacks = (pattern: RegExp): boolean => head !== undefined && lineIn(lines, pattern) === undefined;
      const line = head?.number ?? 0;
      return {
        map: [tunnel.text, ` vxlan vlan ${vlan} vni ${vni}`],
        defects: when(lacks(/^rd (?!evpn domain remote)/) && !hasAutomaticRd, {
          cause: "distinguisher",
          text: `has no route distinguisher for VLAN ${vlan}`,
          line,
          repair: () => [...enter, ...rd],
        }),
        doubt: [
          unreadTarget(lines, /^(?:vlan|rd |(?:no )?redistribute |designated-forwarder|maximum-routes)/),
          ...when(lacks(/^redistribute learned/) || (!lacks(/^no redistribute learned$/) && head !== undefined), {
            text: "does not advertise the MAC addresses that it learns in an EVPN instance",
            command: "redistribute",
            line,
          }),
          ...when(lacks(/^rd evpn domain /) && !lacks(/^route-target .* domain /), {
            text: "has an EVPN instance without a route distinguisher for other domains",
            command: "rd",
            line,
          }),
        ].find(Boolean),
        targets: targets(false),
        remoteTargets: targets(true),
        isBundled: head?.text.startsWith("vlan-aware"),
        floodList: floodLists.get(vlan) ?? floodLists.get(0),
        addTargets:
          bgp &&
          ((imports, exports) => [
            ...enter,
            ...when(head === undefined, ...rd, "  redistribute learned"),
            ...targetLines("  ", imports, exports),
          ]),
        addPeers: (addresses) => [
          tunnel.text,
          ` vxlan ${floodLists.has(vlan) ? `vlan ${vlan} ` : ""}flood vtep add ${addresses.join(" ")}`,
        ],
      };
    },
  };
};

/** Returns the lines of the EVPN instance of each VLAN. The first line is its head. */
function eosInstances(blocks: readonly Block[]): ReadonlyMap<number, readonly Line[]> {
  const byHead = new Map<string, Line[]>();
  const isHead = ({ text, indent = Infinity }: Line, open: Block | undefined): boolean =>
    (indent <= (open?.indent ?? -1) && (open?.children[0]?.indent ?? 0) > indent) ||
    (text.startsWith("vlan ")
      ? open?.text.startsWith("vlan-aware") !== true
      : /^(?:vlan-aware-bundle|address-family|vrf|vpws|neighbor) /.test(text));
  for (const { children } of blocks.filter(({ text }) => text.startsWith("router bgp ")))
    for (const block of innerBlocks(children, isHead))
      for (const line of [block, ...block.children]) append(byHead, block.text, line);
  const instances = new Map<number, readonly Line[]>();
  for (const lines of byHead.values())
    for (const { text } of lines) {
      const [, no, verb, list] = /^(no )?vlan (add |remove )?(\S+)$/.exec(text) ?? [];
      for (const vlan of numbersIn(list))
        if (no !== undefined || verb === "remove ") instances.delete(vlan);
        else instances.set(vlan, lines);
    }
  return instances;
}

const nxOs: Reader = ({ bgp }, tunnel, blocks) => {
  const vnis = vnisIn(linesByNumber(blocks, /^vlan (\d+)$/), /^vn-segment (\d+)$/);
  const members = innerLines(tunnel.children, /^member vni (\S+)/);
  const instances = innerLines(childrenOf(blocks, /^evpn$/), /^vni (\d+) l2$/);
  const usesEvpn = lineIn(tunnel.children, /^host-reachability protocol bgp$/) !== undefined;
  const defaults = tunnel.children.filter(({ text }) => /^global (?!.* L3$)/i.test(text));
  const feature =
    lineIn(blocks, /^nv overlay evpn$/) === undefined ? lineIn(blocks, /^feature nv overlay$/) : undefined;
  return {
    vnis,
    routedVnis: new Set(
      [...tunnel.children, ...childrenOf(blocks, /^vrf context /)].flatMap(({ text }) =>
        numbersIn(/^(?:member vni (?=\S+ associate-vrf)|vni )(\S+)/.exec(text)?.[1]),
      ),
    ),
    knownLines:
      /^(?:member vni |host-reachability protocol bgp|(?:global )?(?:ingress-replication protocol |mcast-group |suppress-arp)|peer-ip |advertise virtual-rmac|multisite |suppress[ -]nd|fabric-ready|bfd)/,
    control: (vlan, vni) => {
      const [member = [], instance = []] = [members.get(vni), instances.get(vni)];
      const own = member.filter(({ text }) => !/^(?:global|multisite) /.test(text));
      const replication = /mcast-group|ingress-replication/;
      const flooding = lineIn(own, replication) === undefined ? defaults : own;
      const enter = [tunnel.text, ` member vni ${vni}`];
      const peers = (addresses: readonly string[]) => [
        ...enter,
        "  ingress-replication protocol static",
        ...addresses.map((address) => `   peer-ip ${address}`),
      ];
      const join: Defect["repair"] = (model) =>
        model?.floodList === undefined
          ? [
              ...enter,
              model?.multicast === undefined
                ? "  ingress-replication protocol bgp"
                : `  mcast-group ${model.multicast.group}`,
            ]
          : enter;
      // An autonomous system of four bytes does not fit, and is replaced by AS_TRANS.
      const automatic = `${(bgp?.asn ?? 0) > 65_535 ? 23_456 : bgp?.asn}:${vni}`;
      const line = member[0]?.number ?? tunnel.number;
      const isBorder = bgp?.sessions.some((session) => session.isBorder) === true;
      return {
        map: [`vlan ${vlan}`, ...when(vnis.has(vlan), " no vn-segment"), ` vn-segment ${vni}`],
        defects: [
          ...when(
            member.length === 0 || lineIn(flooding, replication) === undefined,
            memberDefect(vni, tunnel, member, join),
          ),
          ...when(usesEvpn && feature !== undefined, {
            cause: "evpn",
            text: "has not turned on EVPN",
            line: feature?.number ?? 0,
            repair: () => ["nv overlay evpn"],
          }),
        ],
        doubt:
          unreadTarget(instance, /^(?:vni|rd) |^route-target \w+ auto$/) ??
          when(isBorder && lineIn(member, /^multisite (?:ingress|mcast)/) === undefined, {
            text: "has a VNI without replication to other sites",
            command: "multisite",
            line,
          })[0],
        targets: usesEvpn
          ? targetsIn(instance.length > 0 ? instance : [member[0] ?? tunnel], automatic, "default")
          : undefined,
        ...floodingIn(flooding, /^peer-ip (\S+)/),
        addTargets: (imports, exports) => ["evpn", ` vni ${vni} l2`, ...targetLines("  ", imports, exports)],
        addPeers: peers,
      };
    },
  };
};

const ios: Reader = ({ bgp }, tunnel, blocks) => {
  const vlans = linesByNumber(blocks, /^vlan configuration (\d+)$/);
  const vnis = vnisIn(vlans, /^member .*vni (\d+)/);
  const members = innerLines(tunnel.children, /^member vni (\S+)/);
  const instances = linesByNumber(blocks, /^l2vpn evpn instance (\d+) /);
  const isByVni = lineIn(childrenOf(blocks, /^l2vpn evpn$/), /^route-target auto vni$/) !== undefined;
  const usesEvpn = lineIn(tunnel.children, /^host-reachability protocol bgp$/) !== undefined;
  return {
    vnis,
    routedVnis: new Set([...members].flatMap(([vni, lines]) => when(lineIn(lines, /\bvrf /) !== undefined, vni))),
    knownLines:
      /^(?:member vni |host-reachability protocol bgp|ingress-replication|mcast-group |vrf |group-based-policy|vxlan encapsulation ipv4)/,
    control: (vlan, vni) => {
      const evi = wholeNumber(valueIn(vlans.get(vlan) ?? [], /^member evpn-instance (\d+)/));
      const [member = [], instance = []] = [members.get(vni), instances.get(evi ?? vlan)];
      const [head] = instance;
      const join: Defect["repair"] = (model) => [
        tunnel.text,
        ` member vni ${vni} ${model?.multicast === undefined ? "ingress-replication" : `mcast-group ${model.multicast.group}`}`,
      ];
      const automatic =
        lineIn(instance, /^no auto-route-target$/) === undefined
          ? `${bgp?.asn}:${isByVni ? vni : (evi ?? vlan)}`
          : undefined;
      const type = valueIn([...childrenOf(blocks, /^l2vpn evpn$/), ...instance], /^replication-type (\w+)/);
      const isComplete =
        head === undefined ||
        (lineIn(instance, /^encapsulation vxlan$/) !== undefined &&
          lineIn(member, type === "static" ? /ingress-replication/ : /mcast-group/) === undefined);
      const profile = lineIn(vlans.get(vlan) ?? [], /^member evpn-instance(?! \d+ vni \d+$)/);
      return {
        map: vnis.has(vlan) ? undefined : [`vlan configuration ${vlan}`, ` member evpn-instance ${vlan} vni ${vni}`],
        defects: when(
          profile === undefined && lineIn(member, /mcast-group|ingress-replication/) === undefined,
          memberDefect(vni, tunnel, member, join),
        ),
        doubt: !isComplete
          ? {
              text: "has an EVPN instance whose encapsulation or replication type may not fit its VNI",
              command: "replication-type",
              line: head.number,
            }
          : profile === undefined
            ? unreadTarget(
                instance,
                /^(?:l2vpn|rd |encapsulation vxlan|replication-type|(?:no )?auto-route-target|default-gateway|ip local-learning|multicast advertise|re-originate|flooding-suppression)/,
              )
            : unreadIn("about EVPN", profile.number, profile.text),
        targets: usesEvpn && head !== undefined ? targetsIn(instance, automatic, "always") : undefined,
        ...floodingIn(member, /ingress-replication (\d\S+)/),
        addTargets: head && ((imports, exports) => [head.text, ...targetLines(" ", imports, exports)]),
      };
    },
  };
};

const aosCx: Reader = ({ bgp }, tunnel, blocks) => {
  const members = innerLines(tunnel.children, /^vni (\d+)$/);
  const instances = innerLines(childrenOf(blocks, /^evpn$/), /^vlan (\d+)$/);
  const bundle = lineIn(childrenOf(blocks, /^evpn$/), /^(?:vlan-aware-bundle|dyn-vxlan-tunnel-bridging)/);
  const vnis: Vnis = new Map();
  for (const [vni, lines] of members)
    for (const { text, number } of lines)
      for (const vlan of numbersIn(/^vlan (\d+)$/.exec(text)?.[1])) vnis.set(vlan, { vni, line: number });
  return {
    vnis,
    knownLines: /^(?:source ip |vni \d+$|vlan \d+$|vtep-peer |vrf |routing$|vxlan-counters)/,
    control: (vlan, vni) => {
      const instance = instances.get(vlan) ?? [];
      const enter = ["evpn", ` vlan ${vlan}`];
      return {
        map: vnis.has(vlan) ? undefined : [tunnel.text, ` vni ${vni}`, `  vlan ${vlan}`],
        defects: when(instance.length > 0 && lineIn(instance, /^rd /) === undefined, {
          cause: "distinguisher",
          text: `has no route distinguisher for VLAN ${vlan}`,
          line: instance[0]?.number ?? 0,
          repair: () => [...enter, "  rd auto"],
        }),
        doubt:
          bundle === undefined
            ? unreadTarget(instance, /^(?:vlan |rd |redistribute |route-target \w+ auto$|(?:arp|nd)-suppression)/)
            : unreadIn("about EVPN", bundle.number, bundle.text),
        targets: instance.length === 0 ? undefined : targetsIn(instance, standardTarget(bgp?.asn, vni)),
        ...floodingIn(members.get(vni) ?? [], /^vtep-peer (\S+)/),
        addTargets: (imports, exports) => [
          ...enter,
          ...when(instance.length === 0, "  rd auto"),
          ...targetLines("  ", imports, exports),
        ],
        addPeers: (addresses) => [tunnel.text, ` vni ${vni}`, ...addresses.map((address) => `  vtep-peer ${address}`)],
      };
    },
  };
};

export const tunnelReaders = { eos, "nx-os": nxOs, ios, "aos-cx": aosCx } as const;

/** Returns the head and the children of the blocks, by each number in their head. */
function linesByNumber(blocks: readonly Block[], head: RegExp): ReadonlyMap<number, readonly Line[]> {
  const table = new Map<number, Line[]>();
  for (const block of blocks)
    for (const number of numbersIn(head.exec(block.text)?.[1]))
      for (const line of [block, ...block.children]) append(table, number, line);
  return table;
}

const innerLines = (lines: readonly Line[], head: RegExp): ReadonlyMap<number, readonly Line[]> =>
  linesByNumber(
    innerBlocks(lines, ({ text }) => head.test(text)),
    head,
  );

const vnisIn = (vlans: ReadonlyMap<number, readonly Line[]>, pattern: RegExp): Vnis =>
  new Map(
    [...vlans].flatMap(([vlan, lines]) => {
      const line = lines.findLast(({ text }) => pattern.test(text) || /^no (?:vn-segment|member)/.test(text));
      const vni = wholeNumber(pattern.exec(line?.text ?? "")?.[1]);
      return line === undefined || vni === undefined ? [] : [[vlan, { vni, line: line.number }] as const];
    }),
  );

const memberDefect = (vni: number, tunnel: Line, [member]: readonly Line[], repair: Defect["repair"]): Defect => ({
  cause: member === undefined ? "member" : "replication",
  text:
    member === undefined
      ? `does not have VNI ${vni} as a member of its NVE interface`
      : `has neither ingress replication nor a multicast group for VNI ${vni}`,
  line: (member ?? tunnel).number,
  repair,
});

const targetLine = /^route-target (import export |import |export |both |)(?:evpn (?:domain \w+ )?)?(\S+)$/;

/** @param use when the automatic target applies without the word `auto`: always, or in a direction without a target. */
function targetsIn(lines: readonly Line[], automatic?: string, use?: "always" | "default"): RouteTargets {
  const [imports = [], exports = []] = ["export ", "import "].map((opposite) => {
    const written = lines.flatMap(({ text }) => {
      const [, direction, value = ""] = targetLine.exec(text) ?? [];
      return direction === opposite ? [] : ((value === "auto" ? automatic : routeTarget(value)) ?? []);
    });
    return automatic !== undefined && (use === "always" || (use === "default" && written.length === 0))
      ? [...written, automatic]
      : written;
  });
  const line = (lines.find(({ text }) => targetLine.test(text)) ?? lines[0])?.number ?? 0;
  return { imports, exports, line, isAutomatic: automatic !== undefined && exports[0] === automatic };
}

function unreadTarget(instance: readonly Line[], known: RegExp): Doubt | undefined {
  const line = instance.find(
    ({ text }) =>
      !known.test(text) && !/^(?:exit|end)$/.test(text) && routeTarget(targetLine.exec(text)?.[2] ?? "") === undefined,
  );
  return line && unreadIn("in an EVPN instance", line.number, line.text);
}

function floodingIn(lines: readonly Line[], peer: RegExp): Pick<VniControl, "floodList" | "multicast"> {
  const list = lineIn(lines, peer) ?? lineIn(lines, /protocol static$/);
  const group = valueIn(lines, /mcast-group ([\d.]+)/);
  return {
    floodList: list && {
      line: list.number,
      addresses: new Set(lines.map(({ text }) => peer.exec(text)?.[1]).filter(isIpv4)),
    },
    multicast: group === undefined ? undefined : { line: lineIn(lines, /mcast-group/)?.number ?? 0, group },
  };
}
