export { acceptBlocks, canBeAccepted } from "./checks/accepted.ts";
export { checkMove, checkStart, checkVm } from "./checks/checks.ts";
export type { Purpose } from "./checks/checks.ts";
export { openEndedCpuModes } from "./checks/compute.ts";
export { diskCopiesOf, neededBytesOf, renamesWithCopies } from "./checks/storage/disk-copy.ts";
export { otherManager, otherManagerText, vmManagers } from "./checks/ownership.ts";
export { needsSynchronousWrites } from "./checks/network/distance.ts";
export * from "./checks/facts.ts";
export { whyNeeded } from "./checks/storage/file-needs.ts";
export { heldBlocks, isConclusive, rulesInDoubt } from "./checks/held-blocks.ts";
export type { EarlierChecks } from "./checks/held-blocks.ts";
export * from "./checks/known.ts";
export { withConnectedNics } from "./checks/network/nic-attachment.ts";
export { isProvenSame, networkChoicesOf } from "./checks/network/network-mapping.ts";
export { tagsOnCables } from "./checks/network/nic-bridge.ts";
export {
  networksOffered,
  whyNotConnectable,
  whyNotOffered,
  whyUnlisted,
  withArrivingNics,
  withNamesOf,
} from "./renames/network-renames.ts";
export { planImages } from "./renames/image-renames.ts";
export type { ImageFacts, PlannedImages, RequestedNames } from "./renames/image-renames.ts";
export { planRenames } from "./renames/plan-renames.ts";
export type { PlannedRenames } from "./renames/plan-renames.ts";
export {
  bridgeOfNic,
  endsAtHost,
  lacksUplink,
  networkOfNic,
  pathMtuOf,
  standardMtu,
  withVlans,
} from "./checks/network/nic-facts.ts";
export type * from "./checks/network/nic-facts.ts";
export type * from "./firewall/rules.ts";
export { attachmentsOf, nicUplinks } from "./checks/network/nic-uplinks.ts";
export type * from "./checks/network/nic-uplinks.ts";
export * from "./checks/storage/storage-facts.ts";
export * from "./checks/storage/selinux.ts";
export * from "./checks/network/host-fixes.ts";
export type * from "./checks/network/network-tools.ts";
export { lostSnapshots } from "./checks/storage/snapshots.ts";
export * from "./checks/processors.ts";
export { mayKeepFeatures, withKeptFeatures } from "./checks/machine-types.ts";
export { acceptedLoss } from "./checks/network/accepted-losses.ts";
export { withoutChangesToGuest, withoutOptionalRisks, withoutOwnRisks } from "./checks/own-risks.ts";
export { olderQemu } from "./checks/version-checks.ts";
export { firstWith } from "./checks/version-rules.ts";
export * from "./disk-move/checks.ts";
export * from "./disk-move/machine.ts";
export * from "./disk-move/pace.ts";
export * from "./disk-move/predict.ts";
export * from "./disk-move/settle.ts";
export * from "./disk-move/state.ts";
export * from "./disk-move/storage-links.ts";
export * from "./disk-plan/copy-needs.ts";
export * from "./disk-plan/new-image.ts";
export * from "./disk-plan/place.ts";
export { reservedBytes, roomFix } from "./disk-plan/room.ts";
export * from "./disk-plan/size.ts";
export * from "./machine/machine.ts";
export * from "./machine/state.ts";
export * from "./managed/checks.ts";
export * from "./managed/disks.ts";
export * from "./managed/ha-group.ts";
export * from "./managed/machine.ts";
export * from "./managed/node-networks.ts";
export * from "./managed/predict.ts";
export * from "./managed/processor.ts";
export * from "./network/network-impact.ts";
export * from "./network/plan-links.ts";
export * from "./predict/accuracy.ts";
export * from "./predict/choose-transfer.ts";
export * from "./predict/choose-encryption.ts";
export * from "./predict/choose-transport.ts";
export * from "./predict/copy-corrector.ts";
export * from "./predict/copy-curve.ts";
export * from "./predict/copy-trace.ts";
export * from "./predict/dirty-curve.ts";
export * from "./predict/dirty-samples.ts";
export * from "./predict/downtime-ladder.ts";
export * from "./predict/endless-copy.ts";
export * from "./predict/stalled-copy.ts";
export * from "./predict/stopped-move.ts";
export * from "./predict/pace.ts";
export * from "./predict/pre-copy.ts";
export * from "./predict/predict.ts";
export * from "./predict/switch-over-hold.ts";
export type { PossibleRun, RunTraces } from "./settle/run-on-target.ts";
export * from "./settle/settle.ts";
export type { VlanProof } from "./checks/network/nic-facts.ts";
export { isRateInflated, isRelayEnding, linkLimitMs, remeasureMs } from "./predict/relayed-copy.ts";
export * from "./checks/network/regular-tests.ts";
export { isRouted } from "./checks/network/vlan-verdict.ts";
export * from "./matrix/host-groups.ts";
export * from "./matrix/matrix-cell.ts";
export * from "./matrix/observations.ts";
export * from "./matrix/observed-moves.ts";
export * from "./matrix/used-networks.ts";
export { bridgesForward, portWaitMsOf } from "./checks/network/bridge-path.ts";
export { migrationNetwork } from "./checks/network/migration-network.ts";
