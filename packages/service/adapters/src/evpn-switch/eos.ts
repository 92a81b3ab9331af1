/** Parses the text tables of Arista EOS 4.2x. */
import { isIP } from "node:net";
import type { EvpnAddress, EvpnMac } from "@trunkline/fabric";
import { dotted, withColons, wordsOf } from "./network-os.ts";
import type { Ask, NetworkOs } from "./network-os.ts";

const vxlan = /^Vx\d/;

export const eos: NetworkOs = {
  lookUp: async (ask, macs) => {
    const tunnels = await ask("show interfaces vxlan 1");
    const [, vtep] = /is active with ([\d.]+)/.exec(tunnels) ?? [];
    if (vtep === undefined) return undefined;
    const vnis = new Map([...tunnels.matchAll(/\[(\d+), (\d+)\]/g)].map(([, vlan, vni]) => [vlan ?? "", Number(vni)]));
    const duplicates = await ask("show bgp evpn host-flap");
    const found = [];
    for (const mac of macs) found.push(...(await macsOf(ask, mac, vnis, duplicates)));
    const { addresses, vrfs } = addressesIn(await ask("show ip arp vrf all"), found);
    return { platform: "eos", vteps: [vtep], macs: found, addresses, vrfs };
  },
  routeTo: async (ask, address) => {
    const output = await ask(`show ${isIP(address) === 6 ? "ipv6" : "ip"} route vrf all ${address}`);
    const isAlone = output.includes(`${address}/${isIP(address) === 6 ? 128 : 32} `);
    if (!isAlone && !output.includes("VRF")) return undefined;
    return isAlone ? [...output.matchAll(/via VTEP (\S+)/g)].map(([, vtep = ""]) => vtep) : [];
  },
  ping: (address, vrf) => `ping ${vrf === undefined ? "" : `vrf ${vrf} `}${address} repeat 1 timeout 1`,
};

/**
 * Columns: VLAN, address, type, port, moves. For remote VMs, the VXLAN table lists the tunnel endpoint after the port.
 */
async function macsOf(
  ask: Ask,
  mac: string,
  vnis: ReadonlyMap<string, number>,
  duplicates: string,
): Promise<readonly EvpnMac[]> {
  const rowsOf = (text: string): readonly (readonly string[])[] =>
    text
      .split("\n")
      .map(wordsOf)
      .filter(([, address = ""]) => withColons(address) === mac);
  const here = rowsOf(await ask(`show mac address-table address ${dotted(mac)}`));
  const elsewhere = rowsOf(await ask(`show vxlan address-table address ${dotted(mac)}`));
  const isDuplicate = duplicates.toLowerCase().includes(dotted(mac)) || duplicates.toLowerCase().includes(mac);
  const known = { mac, isDuplicate, ...(isDuplicate ? { isIgnored: true } : {}) };
  return [
    ...here.flatMap(([vlan = "", , type, port = ""]): readonly EvpnMac[] =>
      vxlan.test(port) || !vnis.has(vlan)
        ? []
        : [
            {
              ...known,
              vni: vnis.get(vlan) ?? 0,
              place: { kind: "local", port },
              ...(type === "STATIC" ? { isFixed: true } : {}),
            },
          ],
    ),
    ...elsewhere.flatMap(([vlan = "", , , , vtep = ""]): readonly EvpnMac[] =>
      isIP(vtep) === 0 || !vnis.has(vlan)
        ? []
        : [{ ...known, vni: vnis.get(vlan) ?? 0, place: { kind: "remote", vtep } }],
    ),
  ];
}

/** Format: `VRF: red`, then rows such as `10.1.1.5  0:01:46  5254.0081.1151  Vlan110, Ethernet3`. */
function addressesIn(
  text: string,
  macs: readonly EvpnMac[],
): { readonly addresses: readonly EvpnAddress[]; readonly vrfs: ReadonlyMap<string, string> } {
  const vrfs = new Map<string, string>();
  let vrf = "default";
  const addresses = text.split("\n").flatMap((line): readonly EvpnAddress[] => {
    const [, name] = /^VRF: (\S+)/.exec(line) ?? [];
    vrf = name ?? vrf;
    const [address = "", , mac = ""] = wordsOf(line);
    const found = macs.find((one) => one.mac === withColons(mac));
    if (isIP(address) === 0 || found === undefined) return [];
    if (vrf !== "default") vrfs.set(address, vrf);
    return [{ address, mac: found.mac, vni: found.vni, place: found.place.kind }];
  });
  return { addresses, vrfs };
}
