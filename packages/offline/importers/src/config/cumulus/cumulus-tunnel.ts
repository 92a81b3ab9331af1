/** Reads the control plane of VXLAN on Cumulus Linux: EVPN from NCLU, NVUE or frr.conf, and static flood lists. */
import { bareAddress } from "@trunkline/fabric";
import { isIpv4, unreadIn, wholeNumber } from "../switch-config.ts";
import type { SwitchConfig } from "../switch-config.ts";
import type { CumulusSyntax } from "../text/platform.ts";
import { asNumber, routeTarget, targetLines, when } from "../tunnel-config.ts";
import type { TunnelConfig } from "../tunnel-config.ts";
import { all, last, system } from "./stanzas.ts";
import type { Stanza } from "./stanzas.ts";

export function cumulusTunnel(
  { vlans, vtep, interfaces }: SwitchConfig,
  syntax: CumulusSyntax,
  stanzas: ReadonlyMap<string, Stanza>,
): TunnelConfig | undefined {
  const source = ["vxlan-local-tunnelip", "clagd-vxlan-anycast-ip"].flatMap((key) =>
    [...stanzas.values()].flatMap((stanza) => last(stanza, key) ?? []),
  )[0];
  if (source === undefined || vtep?.address === undefined) return undefined;
  const addresses = new Set([...interfaces.values()].flatMap((port) => port.addresses.map(bareAddress)));
  const global = stanzas.get(system);
  const [bgp, evpn, filter] = [last(global, "asn"), last(global, "evpn"), last(global, "evpn-unread")];
  const byVni = (key: string) => Map.groupBy(all(global, key), ({ value }) => wholeNumber(value.split(" ")[0]));
  const [targets, flooding] = [byVni("vni-target"), byVni("vni-flooding")];
  const devices = new Map([...stanzas].map((entry) => [wholeNumber(last(entry[1], "vxlan-id")?.value), entry]));
  const [bridge] = [...stanzas].find(([, stanza]) => last(stanza, "bridge-vlan-aware") !== undefined) ?? [];
  const isNclu = syntax === "net-add";
  const hasNeighbour = last(global, "evpn-neighbour") !== undefined;
  const vnis = new Map(
    [...vlans].flatMap(([vlan, { vni, vniLine = source.line }]) =>
      vni === undefined ? [] : [[vlan, { vni, line: vniLine }] as const],
    ),
  );
  return {
    line: source.line,
    vnis,
    routedVnis: new Set(all(global, "routed-vni").map(({ value }) => Number(value))),
    control: (vlan, vni) => {
      const [name = `vni${vni}`, device] = devices.get(vni) ?? [];
      const written = targets.get(vni) ?? [];
      const [imports = [], exports = []] = [" export ", " import "].map((opposite) =>
        written.flatMap(({ value }) =>
          value.includes(opposite) ? [] : value.split(" ").flatMap((word) => routeTarget(word) ?? []),
        ),
      );
      // NVUE chooses the number for `leaf` itself. Only the automatic import matches it.
      const asn = asNumber(bgp?.value);
      const automatic = `${asn === undefined ? "auto" : asn % 65_536}:${vni}`;
      const destinations = [
        ...all(device, "vxlan-remoteip"),
        ...all(device, "vxlan-mcastgrp"),
        ...(flooding.get(vni) ?? all(global, "flooding")),
      ].flatMap(({ value, line }) =>
        value
          .split(" ")
          .filter(isIpv4)
          .map((address) => ({ address, line })),
      );
      const group = destinations.find(({ address }) => /^2(?:2[4-9]|3\d)\./.test(address));
      const { line = source.line, file } = written[0] ?? evpn ?? bgp ?? {};
      const isUnread =
        evpn === undefined &&
        destinations.length === 0 &&
        ((syntax === "interfaces" && !hasNeighbour) || last(stanzas.get("lo"), "vxrd-src-ip") !== undefined);
      const local = [device, stanzas.get("lo"), global]
        .map((stanza) => last(stanza, "vxlan-local-tunnelip"))
        .find(Boolean);
      const nvue = `nv set bridge domain ${bridge} vlan ${vlan} vni ${vni}`;
      return {
        map: vnis.has(vlan)
          ? undefined
          : isNclu
            ? [`vxlan id ${vni}`, `vxlan local-tunnelip ${source.value}`, `bridge access ${vlan}`].map(
                (text) => `net add vxlan ${name} ${text}`,
              )
            : [nvue],
        defects: [
          ...when(
            local === undefined
              ? device !== undefined
              : isIpv4(local.value) && addresses.size > 0 && !addresses.has(local.value),
            {
              cause: "source",
              text: `has none of its own addresses as the source of VNI ${vni}`,
              line: (local ?? device ?? source).line,
            },
          ),
          ...when(evpn !== undefined && !hasNeighbour, {
            cause: "sessions",
            text: "lacks a BGP neighbour for EVPN",
            line,
            file,
          }),
          ...when(evpn === undefined && hasNeighbour && destinations.length === 0, {
            cause: "evpn",
            text: "does not advertise its VNIs with EVPN",
            line,
            file,
            repair: () => [isNclu ? "net add bgp l2vpn evpn advertise-all-vni" : "nv set evpn enable on"],
          }),
        ],
        doubt: isUnread
          ? { text: "has VXLAN, but its frr.conf with EVPN is not in the input", command: "frr", line: source.line }
          : filter && { ...unreadIn("about EVPN", filter.line, "evpn"), file: filter.file },
        targets: evpn && {
          line,
          file,
          imports: imports.length > 0 ? imports : [`*:${vni}`],
          exports: exports.length > 0 ? exports : [automatic],
        },
        multicast: group && { line: group.line, group: group.address },
        floodList:
          group === undefined && destinations[0] !== undefined
            ? { line: destinations[0].line, addresses: new Set(destinations.map(({ address }) => address)) }
            : undefined,
        addTargets:
          evpn &&
          ((...wanted) => targetLines(`${isNclu ? "net add bgp l2vpn" : "nv set"} evpn vni ${vni} `, ...wanted)),
        addPeers: (addresses) =>
          addresses.map((address) =>
            isNclu
              ? `net add vxlan ${name} vxlan remoteip ${address}`
              : `${flooding.has(vni) ? nvue : "nv set nve vxlan"} flooding head-end-replication ${address}`,
          ),
      };
    },
  };
}
