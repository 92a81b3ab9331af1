export { isRoutedAcross } from "./across-sites.ts";
export * from "./evpn/follow.ts";
export * from "./evpn/leaves.ts";
export * from "./evpn/move-limit.ts";
export * from "./evpn/tables.ts";
export * from "./fabric-index.ts";
export * from "./fabric.ts";
export * from "./findings/check.ts";
export * from "./findings/failure-effects.ts";
export * from "./findings/finding.ts";
export * from "./findings/policy.ts";
export * from "./findings/sprawl-report.ts";
export * from "./connection/uplink-faults.ts";
export * from "./findings/verdict.ts";
export * from "./findings/vlan-ports.ts";
export { judgeNic } from "./connection/judge-nic.ts";
export type { NicVerdict } from "./connection/judge-nic.ts";
export { isActive, nicState } from "./connection/nic-state.ts";
export type { NicDoubt } from "./connection/nic-state.ts";
export { gapSubject, gapText } from "./findings/gaps.ts";
export * from "./fix/apply.ts";
export * from "./config-change.ts";
export * from "./fix/describe.ts";
export { lastingMtu, untilNextBoot } from "./fix/linux-bridge.ts";
export { mergedByPort, portRepairs } from "./fix/port-repairs.ts";
export * from "./fix/render.ts";
export * from "./gateway/barriers.ts";
export * from "./gateway/choice.ts";
export * from "./gateway/election.ts";
export * from "./gateway/virtual-mac.ts";
export {
  allVlans,
  bitsOf,
  hasVlan,
  parseVlan,
  parseVlans,
  sharedVlanLists,
  vlanRange,
  vlansIn,
} from "./imports/vlan-bits.ts";
export type { ImportNote, ImportResult, NoteList } from "./imports/import-result.ts";
export { sanitizedImport, sanitizeFabric } from "./imports/sound/sanitize-fabric.ts";
export { bareAddress, isInSubnet, isSameAddress, isVlan, macText, networkOf } from "./imports/addresses.ts";
export { deviceName, segmentName } from "./imports/sound/clean-names.ts";
export { mergeFabrics, withKnownCables } from "./imports/merge-fabrics.ts";
export { portHintsOf, withPortHints } from "./imports/port-hints.ts";
export * from "./layer-two/bridged-path.ts";
export { nicExits, vlanOnSwitches } from "./layer-two/nic-exits.ts";
export * from "./layer-two/segment-reach.ts";
export * from "./layer-two/segment-topology.ts";
export * from "./load/host-shaping.ts";
export * from "./load/link-load.ts";
export * from "./load/max-min.ts";
export type { MoveLoad } from "./load/move-streams.ts";
export * from "./load/timeline.ts";
export { withManagedCluster } from "./managed/managed-cluster.ts";
export type { ManagedFabric } from "./managed/managed-cluster.ts";
export { managedNicChecks } from "./managed/nic-checks.ts";
export * from "./migration-path.ts";
export { networkLinks } from "./network-links.ts";
export { diffFabric } from "./observed/diff-fabric.ts";
export * from "./observed/difference.ts";
export { fabricOf } from "./observed/fabric-of.ts";
export { deviceKey, deviceNamed, isSameDevice, portNamed, withoutUnitZero } from "./names.ts";
export type * from "./observed/observation.ts";
export * from "./path/flow-impact.ts";
export * from "./path/flow-path.ts";
export * from "./path/memory-path.ts";
export * from "./path/path-text.ts";
export * from "./traffic-path.ts";
export * from "./ports.ts";
export { hostsApart } from "./vlan-islands.ts";
export { repairText } from "./findings/repair/repair-text.ts";
export { repairsTogether } from "./findings/repair/repairs-together.ts";
export { fitToSchema, writtenSchema } from "./document/fit-to-schema.ts";
export type { SchemaNode } from "./document/fit-to-schema.ts";
export { nearestOf } from "./document/nearest.ts";
export { parseFabricDocument } from "./document/parse.ts";
export { writeFabricDocument } from "./document/write.ts";
export { listed, rangeText, vlanMax, vlanMin } from "./fix/vlan-sets.ts";
export type { NicPlace } from "./layer-two/nic-exits.ts";
export { ordered } from "./findings/ordered.ts";
export { unknownCablesOf } from "./layer-two/hidden-links.ts";
export { bridgeName } from "./findings/carry-graph.ts";
export { undefinedVlans } from "./findings/undefined-vlan.ts";
export { doubtText, faultText } from "./findings/nic-texts.ts";
export { gatewayDetour } from "./findings/gateway-detour.ts";
export type { GatewayDetour } from "./findings/gateway-detour.ts";
export { segmentMembers } from "./layer-two/members.ts";
export { gatewaysOfNic } from "./findings/nic-gateway.ts";
export { bridgeTable } from "./layer-two/bridges.ts";
export { importError, noteList, sortedBy, sortedFabric } from "./imports/import-result.ts";
export { disjointSets } from "./layer-two/cycles.ts";
export { withUnread } from "./imports/sound/unread.ts";
export { parseAddress, parsePrefix, prefixContains } from "./address/ip.ts";
export type { VlanBits } from "./imports/vlan-bits.ts";
export { areJoined } from "./layer-two/segment-parts.ts";
