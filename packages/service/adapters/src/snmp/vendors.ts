/** Vendors by private enterprise number (IANA), which follows 1.3.6.1.4.1 in sysObjectID. */
const enterprises: Readonly<Record<number, string>> = {
  9: "Cisco",
  11: "HP",
  43: "3Com",
  45: "Nortel",
  171: "D-Link",
  207: "Allied Telesis",
  259: "Edge-Core",
  674: "Dell",
  890: "ZyXEL",
  1588: "Brocade",
  1916: "Extreme",
  1991: "Foundry",
  2011: "Huawei",
  2636: "Juniper",
  3902: "ZTE",
  4526: "Netgear",
  4881: "Ruijie",
  5624: "Enterasys",
  5651: "Maipu",
  6027: "Force10",
  6339: "Digital China",
  6486: "Alcatel-Lucent",
  6527: "Nokia",
  8072: "Net-SNMP",
  8886: "Raisecom",
  11863: "TP-Link",
  12356: "Fortinet",
  14823: "Aruba",
  14988: "MikroTik",
  25506: "H3C",
  30065: "Arista",
  31648: "DPtech",
  33049: "Mellanox",
  35265: "Eltex",
  40310: "Cumulus Networks",
  41112: "Ubiquiti",
  47196: "Aruba",
};

const prefix = "1.3.6.1.4.1.";

export function enterpriseOf(sysObjectId: string): number | undefined {
  const [first] = sysObjectId.startsWith(prefix) ? sysObjectId.slice(prefix.length).split(".") : [];
  return first === undefined ? undefined : Number(first);
}

export const vendorOf = (sysObjectId: string): string | null => enterprises[enterpriseOf(sysObjectId) ?? 0] ?? null;

export const cisco = 9;
export const juniper = 2636;
export const force10 = 6027;

export interface Maker {
  readonly enterprise: number | undefined;
  /** True for Junos, which sends port numbers as text: "15" is port 15, not a bitmap. */
  readonly sendsTextualLists: boolean;
  readonly hasOwnVlanNumbers: boolean;
  /** SONiC runs on switches of many vendors and can be detected only by the description. */
  readonly isSonic: boolean;
}

export function makerOf(sysObjectId: string, sysDescr = ""): Maker {
  const enterprise = enterpriseOf(sysObjectId);
  const isJunos = enterprise === juniper;
  return {
    enterprise,
    sendsTextualLists: isJunos,
    hasOwnVlanNumbers: isJunos,
    isSonic: /^"?SONiC\b/.test(sysDescr),
  };
}
