/**
 * Reads the EVPN database of Junos. Host routes are not read, because their next hops belong to the underlay and are
 * not tunnel endpoints.
 */
import { isIP } from "node:net";
import type { EvpnMac } from "@trunkline/fabric";
import type { NetworkOs } from "./network-os.ts";

export const junos: NetworkOs = {
  lookUp: async (ask, macs) => {
    const tunnels = await ask("show ethernet-switching vxlan-tunnel-end-point source");
    const [, vtep] = /^<\S+>\s+\d+\s+([\d.]+)/m.exec(tunnels) ?? [];
    if (vtep === undefined) return undefined;
    const duplicates = (await ask("show evpn database state duplicate")).toLowerCase();
    const entries = [];
    for (const mac of macs) {
      const output = await ask(`show evpn database extensive mac-address ${mac}`);
      entries.push(...output.split(/^(?=VN Identifier:)/m).flatMap((text) => entryIn(text, mac, duplicates) ?? []));
    }
    return {
      platform: "junos",
      vteps: [vtep],
      macs: entries.map(({ known }) => known),
      addresses: entries.flatMap(({ known: { mac, vni, place }, hosts }) =>
        hosts.map(({ address }) => ({ address, mac, vni, place: place.kind })),
      ),
      vrfs: new Map(
        entries.flatMap(({ hosts }) => hosts.flatMap(({ address, vrf }) => (vrf === "" ? [] : [[address, vrf]]))),
      ),
    };
  },
  routeTo: async () => await Promise.resolve(undefined),
  ping: (address, vrf) => `ping ${vrf === undefined ? "" : `routing-instance ${vrf} `}${address} count 1 wait 1`,
};

interface Entry {
  readonly known: EvpnMac;
  readonly hosts: readonly { readonly address: string; readonly vrf: string }[];
}

function entryIn(text: string, mac: string, duplicates: string): Entry | undefined {
  const [, vni] = /^VN Identifier: (\d+), MAC address: /.exec(text) ?? [];
  const active = text.split(/^(?=  Source: )/m).find((source) => /^  Source: .*Status: Active/.test(source)) ?? "";
  const [, port] = /^    Local origin: (\S+)/m.exec(active) ?? [];
  const origins = [...active.matchAll(/^    Remote origin: (\S+)/gm)].map(([, origin = ""]) => origin);
  const vtep = origins[0] ?? /^  Source: ([\d.]+),/.exec(active)?.[1];
  const [, source = ""] = /^  Source: ([^,]+),/.exec(active) ?? [];
  const own = port ?? (isIP(source) === 0 && vtep === undefined ? source : undefined);
  if (vni === undefined || (own ?? vtep ?? "") === "") return undefined;
  const [, sequence] = /Mobility sequence number: (\d+)/.exec(active) ?? [];
  const isDuplicate = duplicates.includes(mac);
  const hosts = active
    .split(/^(?=    IP address: )/m)
    .slice(1)
    .map((host) => ({
      address: /^    IP address: (\S+)/.exec(host)?.[1] ?? "",
      vrf: /L3 context: (\S+)/.exec(host)?.[1] ?? "",
    }))
    .filter(({ address }) => isIP(address) !== 0 && !/^fe[89ab]/i.test(address));
  return {
    known: {
      mac,
      vni: Number(vni),
      place:
        own === undefined
          ? { kind: "remote", vtep: vtep ?? "", ...(origins.length > 1 ? { segmentVteps: origins } : {}) }
          : { kind: "local", port: own },
      ...(sequence === undefined ? {} : { sequence: Number(sequence) }),
      isDuplicate,
      ...(isDuplicate ? { isIgnored: true } : {}),
    },
    hosts,
  };
}
