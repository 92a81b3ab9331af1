/** Explains missing data of a switch and names the vendor's configuration command that enables it. */
import type { SnmpLogin, SwitchReading, SwitchRemark } from "@trunkline/model";
import { cisco, enterpriseOf, juniper } from "./vendors.ts";
import type { VlanTable } from "./switch-tables.ts";

/** Commands that allow access to all objects. Most predefined views end at 1.3.6.1 and exclude LLDP and LAGs. */
const wholeView: Readonly<Record<number, string>> = {
  [cisco]: "snmp-server view VIEW iso included",
  11: "snmp-server community COMMUNITY operator unrestricted",
  2011: "snmp-agent mib-view included VIEW iso",
  [juniper]: "set snmp view VIEW oid .1 include",
  25506: "snmp-agent mib-view included VIEW iso",
  30065: "snmp-server view VIEW iso included",
};
const enableLldp: Readonly<Record<number, string>> = {
  [cisco]: "lldp run (NX-OS: feature lldp)",
  11: "lldp run",
  2011: "lldp enable",
  [juniper]: "set protocols lldp interface all",
  25506: "lldp global enable",
  30065: "lldp run",
};

const viewOf = ({ device }: SwitchReading): string => {
  const line = wholeView[enterpriseOf(device.sysObjectId) ?? 0];
  return `let the SNMP view include ${line === undefined ? "1.3.6.1 and 1.0.8802" : `all: ${line}`}`;
};

export interface SelfDescription {
  readonly showsLldp: boolean;
  /** True for a router without layer-2 forwarding, which has no VLAN tables. */
  readonly isRouter: boolean;
}

export function hiddenParts(reading: SwitchReading, { showsLldp, isRouter }: SelfDescription): readonly SwitchRemark[] {
  const view = viewOf(reading);
  const hidden: SwitchRemark[] = [];
  if (reading.ports.length === 0) hidden.push({ message: "the switch shows no ports", fix: view });
  if (reading.sources.vlans === null && !isRouter)
    hidden.push({ message: "the switch shows no VLANs, so they are unknown", fix: view });
  const enable = enableLldp[enterpriseOf(reading.device.sysObjectId) ?? 0];
  if (!showsLldp)
    hidden.push({
      message: "the switch shows no LLDP data: LLDP is off, or hidden by the SNMP view",
      fix: `turn LLDP on${enable === undefined ? "" : `: ${enable}`}; and ${view}`,
    });
  return hidden;
}

export interface MacsAsked {
  readonly silentVlans: readonly number[];
  readonly version: SnmpLogin["version"];
}

export function hiddenMacs(
  reading: SwitchReading,
  source: string | null,
  { silentVlans, version }: MacsAsked,
): readonly SwitchRemark[] {
  if (silentVlans.length > 0)
    return [
      {
        message: `the switch shows no MAC addresses of VLAN ${silentVlans.join(", ")}: it does not answer ${version === "2c" ? "requests with the community COMMUNITY@VLAN" : "requests in the context vlan-VLAN"}`,
        fix:
          version === "2c"
            ? "let its access list for SNMP allow the community in all VLANs"
            : "let the group read the contexts of VLANs: snmp-server group GROUP v3 priv context vlan- match prefix",
      },
    ];
  return source === null
    ? [{ message: "the switch shows no MAC addresses, so they are unknown", fix: viewOf(reading) }]
    : [];
}

export function unnumberedVlans(table: VlanTable | undefined): readonly SwitchRemark[] {
  const [first, ...others] = table?.unnumberedRows ?? [];
  if (first === undefined) return [];
  const rows = others.length === 0 ? `row ${first}` : `${others.length + 1} rows from ${first} on`;
  return [
    {
      message: `the VLAN table has ${rows} with a number that is no VLAN ID, so the VLANs of the ports there are unknown`,
      fix: "describe the VLANs of these ports in the fabric document",
    },
  ];
}
