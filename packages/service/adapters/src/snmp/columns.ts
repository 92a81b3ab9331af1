/** SNMP columns that Trunkline reads. Complete tables are often ten times as large. */

const ifEntry = "1.3.6.1.2.1.2.2.1";
const ifXEntry = "1.3.6.1.2.1.31.1.1.1";
const bridge = "1.3.6.1.2.1.17";
const qBridge = "1.3.6.1.2.1.17.7.1";
const lldp = "1.0.8802.1.1.2.1";
const cisco = "1.3.6.1.4.1.9.9";
const huawei = "1.3.6.1.4.1.2011.5.25.42";
const juniper = "1.3.6.1.4.1.2636.3.48.1.3.1.1";
const juniperEx = "1.3.6.1.4.1.2636.3.40.1.5.1.5.1";
const extreme = "1.3.6.1.4.1.1916.1.2";
const ieeeBridge = "1.3.111.2.802.1.1.2.1.1.4.1";
const ieeeQBridge = "1.3.111.2.802.1.1.4.1";

/**
 * Object names as in the MIBs: IF (RFC 2863), BRIDGE (4188), Q-BRIDGE (4363) and its IEEE 802.1 successor, LLDP
 * (802.1AB), LAG (802.3), and vendor MIBs.
 */
export const columns = {
  ifDescr: `${ifEntry}.2`,
  ifType: `${ifEntry}.3`,
  ifMtu: `${ifEntry}.4`,
  ifSpeed: `${ifEntry}.5`,
  ifPhysAddress: `${ifEntry}.6`,
  ifAdminStatus: `${ifEntry}.7`,
  ifOperStatus: `${ifEntry}.8`,
  ifInOctets: `${ifEntry}.10`,
  ifInUcastPkts: `${ifEntry}.11`,
  ifInNUcastPkts: `${ifEntry}.12`,
  ifInErrors: `${ifEntry}.14`,
  ifOutOctets: `${ifEntry}.16`,
  ifOutUcastPkts: `${ifEntry}.17`,
  ifOutNUcastPkts: `${ifEntry}.18`,
  ifOutDiscards: `${ifEntry}.19`,
  ifOutErrors: `${ifEntry}.20`,
  ifName: `${ifXEntry}.1`,
  ifHCInOctets: `${ifXEntry}.6`,
  ifHCInUcastPkts: `${ifXEntry}.7`,
  ifHCInMulticastPkts: `${ifXEntry}.8`,
  ifHCInBroadcastPkts: `${ifXEntry}.9`,
  ifHCOutOctets: `${ifXEntry}.10`,
  ifHCOutUcastPkts: `${ifXEntry}.11`,
  ifHCOutMulticastPkts: `${ifXEntry}.12`,
  ifHCOutBroadcastPkts: `${ifXEntry}.13`,
  ifHighSpeed: `${ifXEntry}.15`,
  ifAlias: `${ifXEntry}.18`,
  /** ARP table (RFC 4293). Deprecated in favour of ipNetToPhysicalTable, but supported by all vendors. */
  ipNetToMediaPhysAddress: "1.3.6.1.2.1.4.22.1.2",
  ifStackStatus: "1.3.6.1.2.1.31.1.2.1.3",
  dot3adAggPortListPorts: "1.2.840.10006.300.43.1.1.2.1.1",
  dot3adAggPortAttachedAggID: "1.2.840.10006.300.43.1.2.1.1.13",
  dot1dBasePortIfIndex: `${bridge}.1.4.1.2`,
  dot1dStpPortState: `${bridge}.2.15.1.3`,
  dot1dTpFdbPort: `${bridge}.4.3.1.2`,
  dot1dTpFdbStatus: `${bridge}.4.3.1.3`,
  dot1qTpFdbPort: `${qBridge}.2.2.1.2`,
  dot1qTpFdbStatus: `${qBridge}.2.2.1.3`,
  dot1qVlanFdbId: `${qBridge}.4.2.1.3`,
  dot1qVlanCurrentEgressPorts: `${qBridge}.4.2.1.4`,
  dot1qVlanCurrentUntaggedPorts: `${qBridge}.4.2.1.5`,
  dot1qVlanStaticName: `${qBridge}.4.3.1.1`,
  dot1qVlanStaticEgressPorts: `${qBridge}.4.3.1.2`,
  dot1qVlanStaticUntaggedPorts: `${qBridge}.4.3.1.4`,
  dot1qPvid: `${qBridge}.4.5.1.1`,
  ieee8021BridgeBasePortIfIndex: `${ieeeBridge}.3`,
  ieee8021QBridgeTpFdbPort: `${ieeeQBridge}.2.2.1.2`,
  ieee8021QBridgeTpFdbStatus: `${ieeeQBridge}.2.2.1.3`,
  ieee8021QBridgeVlanFdbId: `${ieeeQBridge}.4.2.1.4`,
  ieee8021QBridgeVlanCurrentEgressPorts: `${ieeeQBridge}.4.2.1.5`,
  ieee8021QBridgeVlanCurrentUntaggedPorts: `${ieeeQBridge}.4.2.1.6`,
  ieee8021QBridgeVlanStaticName: `${ieeeQBridge}.4.3.1.3`,
  ieee8021QBridgeVlanStaticEgressPorts: `${ieeeQBridge}.4.3.1.4`,
  ieee8021QBridgeVlanStaticUntaggedPorts: `${ieeeQBridge}.4.3.1.6`,
  ieee8021QBridgePvid: `${ieeeQBridge}.4.5.1.1`,
  lldpLocPortIdSubtype: `${lldp}.3.7.1.2`,
  lldpLocPortId: `${lldp}.3.7.1.3`,
  lldpLocPortDesc: `${lldp}.3.7.1.4`,
  lldpRemChassisIdSubtype: `${lldp}.4.1.1.4`,
  lldpRemChassisId: `${lldp}.4.1.1.5`,
  lldpRemPortIdSubtype: `${lldp}.4.1.1.6`,
  lldpRemPortId: `${lldp}.4.1.1.7`,
  lldpRemPortDesc: `${lldp}.4.1.1.8`,
  lldpRemSysName: `${lldp}.4.1.1.9`,
  lldpRemSysCapEnabled: `${lldp}.4.1.1.12`,
  cdpCacheDeviceId: `${cisco}.23.1.2.1.1.6`,
  cdpCacheDevicePort: `${cisco}.23.1.2.1.1.7`,
  cdpCacheCapabilities: `${cisco}.23.1.2.1.1.9`,
  cdpCacheSysName: `${cisco}.23.1.2.1.1.17`,
  vtpVlanState: `${cisco}.46.1.3.1.1.2`,
  vtpVlanType: `${cisco}.46.1.3.1.1.3`,
  vtpVlanName: `${cisco}.46.1.3.1.1.4`,
  vlanTrunkPortVlansEnabled: `${cisco}.46.1.6.1.1.4`,
  vlanTrunkPortNativeVlan: `${cisco}.46.1.6.1.1.5`,
  vlanTrunkPortDynamicState: `${cisco}.46.1.6.1.1.13`,
  vlanTrunkPortDynamicStatus: `${cisco}.46.1.6.1.1.14`,
  vlanTrunkPortVlansEnabled2k: `${cisco}.46.1.6.1.1.17`,
  vlanTrunkPortVlansEnabled3k: `${cisco}.46.1.6.1.1.18`,
  vlanTrunkPortVlansEnabled4k: `${cisco}.46.1.6.1.1.19`,
  vmVlan: `${cisco}.68.1.2.2.1.2`,
  hwL2IfPortIfIndex: `${huawei}.1.1.1.3.1.2`,
  hwL2IfPortType: `${huawei}.1.1.1.3.1.3`,
  hwL2IfPVID: `${huawei}.1.1.1.3.1.4`,
  hwL2IfHybridTaggedVlanListLow: `${huawei}.1.1.1.9.1.2`,
  hwL2IfHybridTaggedVlanListHigh: `${huawei}.1.1.1.9.1.3`,
  hwL2IfHybridUnTaggedVlanListLow: `${huawei}.1.1.1.9.1.4`,
  hwL2IfHybridUnTaggedVlanListHigh: `${huawei}.1.1.1.9.1.5`,
  hwL2IfTrunkAllowPassVlanListLow: `${huawei}.1.1.1.10.1.2`,
  hwL2IfTrunkAllowPassVlanListHigh: `${huawei}.1.1.1.10.1.3`,
  hwL2VlanDescr: `${huawei}.3.1.1.1.1.2`,
  hwDynFdbPort: `${huawei}.2.1.3.1.4`,
  jnxExVlanTag: `${juniperEx}.5`,
  extremeVlanIfDescr: `${extreme}.1.2.1.2`,
  extremeVlanIfVlanId: `${extreme}.1.2.1.10`,
  extremeVlanOpaqueTaggedPorts: `${extreme}.6.1.1.1`,
  extremeVlanOpaqueUntaggedPorts: `${extreme}.6.1.1.2`,
  jnxL2aldVlanTag: `${juniper}.3`,
  jnxL2aldVlanFdbId: `${juniper}.5`,
} as const;

export type ColumnName = keyof typeof columns;

/** Columns with port and VLAN lists. They need hundreds of octets per row, so few rows fit into a datagram. */
export const longColumns: ReadonlySet<ColumnName> = new Set<ColumnName>([
  "dot1qVlanCurrentEgressPorts",
  "dot1qVlanCurrentUntaggedPorts",
  "dot1qVlanStaticEgressPorts",
  "dot1qVlanStaticUntaggedPorts",
  "ieee8021QBridgeVlanCurrentEgressPorts",
  "ieee8021QBridgeVlanCurrentUntaggedPorts",
  "ieee8021QBridgeVlanStaticEgressPorts",
  "ieee8021QBridgeVlanStaticUntaggedPorts",
  "vlanTrunkPortVlansEnabled",
  "vlanTrunkPortVlansEnabled2k",
  "vlanTrunkPortVlansEnabled3k",
  "vlanTrunkPortVlansEnabled4k",
  "hwL2IfHybridTaggedVlanListLow",
  "hwL2IfHybridTaggedVlanListHigh",
  "hwL2IfHybridUnTaggedVlanListLow",
  "hwL2IfHybridUnTaggedVlanListHigh",
  "hwL2IfTrunkAllowPassVlanListLow",
  "hwL2IfTrunkAllowPassVlanListHigh",
]);

export const scalars = {
  sysDescr: "1.3.6.1.2.1.1.1.0",
  sysObjectID: "1.3.6.1.2.1.1.2.0",
  sysName: "1.3.6.1.2.1.1.5.0",
  sysServices: "1.3.6.1.2.1.1.7.0",
  dot1dBaseBridgeAddress: `${bridge}.1.1.0`,
  lldpLocChassisId: `${lldp}.3.2.0`,
  lldpLocSysCapEnabled: `${lldp}.3.6.0`,
} as const;
