/** Parses the layer-2 routes of Cisco NX-OS 7.0(3) to 10.x. */
import { isIP } from "node:net";
import type { EvpnAddress, EvpnMac } from "@trunkline/fabric";
import { withColons, wordsOf } from "./network-os.ts";
import type { NetworkOs } from "./network-os.ts";

export const nxOs: NetworkOs = {
  lookUp: async (ask, macs) => {
    const [, primary, secondary] =
      /primary: ([\d.]+), secondary: ([\d.]+)/.exec(await ask("show nve interface nve1 detail")) ?? [];
    if (primary === undefined) return undefined;
    // Maps VLANs to VNIs, because layer-2 routes contain the VLAN only. Format: `nve1  10110  UnicastBGP  Up  CP  L2
    // [110]`.
    const vnis = new Map(
      [...(await ask("show nve vni")).matchAll(/^nve1\s+(\d+)\s.*L2 \[(\d+)\]/gm)].map(([, vni, vlan]) => [
        vlan ?? "",
        Number(vni),
      ]),
    );
    const found = macsIn(await ask("show l2route evpn mac all"), macs, vnis);
    const addresses = addressesIn(await ask("show l2route evpn mac-ip all"), macs, vnis);
    const vrfs = new Map<string, string>();
    for (const { address } of addresses) {
      const vrf = vrfIn(await ask(routeQuestion(address)), address);
      if (vrf !== undefined) vrfs.set(address, vrf);
    }
    return {
      platform: "nx-os",
      // Both switches of a vPC pair share the secondary address.
      vteps: [primary, secondary ?? ""].filter((address) => address !== "" && address !== "0.0.0.0"),
      macs: found,
      addresses,
      vrfs,
    };
  },
  routeTo: async (ask, address) => {
    const output = await ask(routeQuestion(address));
    if (!/Table for VRF/i.test(output)) return undefined;
    // Format: `*via 10.0.0.2%default, …, segid: 50001 tunnelid: 0x… encap: VXLAN`. Routes to local VMs are attached and
    // have no tunnel.
    return [...output.matchAll(/\*via ([\da-fA-F.:]+)(?:%\S+?)?,[^*]*?encap: VXLAN/g)].map(([, vtep = ""]) => vtep);
  },
  ping: (address, vrf) => `ping ${address}${vrf === undefined ? "" : ` vrf ${vrf}`} count 1 timeout 1`,
};

const routeQuestion = (address: string): string =>
  isIP(address) === 6 ? `show ipv6 route ${address}/128 vrf all` : `show ip route ${address}/32 vrf all`;

function vrfIn(text: string, address: string): string | undefined {
  const tables = text.split(/^(?=IP(?:v6)? Rout(?:e|ing) Table for VRF )/im);
  const found = tables.find((table) => table.split("\n").some((line) => line.startsWith(`${address}/`)));
  const vrf = /^.*Table for VRF "([^"]+)"/i.exec(found ?? "")?.[1];
  return vrf === "default" ? undefined : vrf;
}

/** Columns: topology, address, producer, flags, sequence, next hops. */
function macsIn(text: string, macs: readonly string[], vnis: ReadonlyMap<string, number>): readonly EvpnMac[] {
  return text.split("\n").flatMap((line): readonly EvpnMac[] => {
    const [vlan = "", address = "", producer, flags = "", sequence = "", nextHop = ""] = wordsOf(line);
    const [mac, vni] = [withColons(address), vnis.get(vlan)];
    if (!macs.includes(mac) || vni === undefined || nextHop === "") return [];
    const names = flags.split(",");
    const isFrozen = names.includes("Pf");
    return [
      {
        mac,
        vni,
        place: producer === "Local" ? { kind: "local", port: nextHop } : { kind: "remote", vtep: nextHop },
        sequence: Number(sequence),
        isDuplicate: isFrozen || names.includes("Dup"),
        isIgnored: isFrozen,
        ...(producer === "Local" && names.includes("Stt") ? { isFixed: true } : {}),
      },
    ];
  });
}

/**
 * Columns: topology and MAC address, then release-specific columns. The host address is the first IP address in the
 * row, the next hop the last. Producer `HMM` marks local hosts.
 */
function addressesIn(text: string, macs: readonly string[], vnis: ReadonlyMap<string, number>): readonly EvpnAddress[] {
  return text.split("\n").flatMap((line): readonly EvpnAddress[] => {
    const [vlan = "", written = "", ...columns] = wordsOf(line);
    const [mac, vni] = [withColons(written), vnis.get(vlan)];
    const address = columns.find((column) => isIP(column) !== 0);
    if (!macs.includes(mac) || vni === undefined || address === undefined || /^fe[89ab]/i.test(address)) return [];
    return [{ address, mac, vni, place: columns.includes("HMM") ? "local" : "remote" }];
  });
}
