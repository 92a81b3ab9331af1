export * from "./alarm-sender.ts";
export * from "./clock.ts";
export * from "./disk-jobs.ts";
export * from "./evpn-switch.ts";
export * from "./frame-handover.ts";
export * from "./host-shell.ts";
export * from "./host-software.ts";
export * from "./hypervisor.ts";
export * from "./load-history.ts";
export * from "./login-provider.ts";
export * from "./managed-cluster.ts";
export type * from "./manager.ts";
export * from "./physical-switch.ts";
export * from "./power-control.ts";
export * from "./probe.ts";
export * from "./random.ts";
export * from "./storage-pools.ts";
export * from "./store.ts";
export * from "./store-with.ts";
export * from "./vantage-point.ts";
export * from "./switch-reader.ts";
export * from "./virtual-switch.ts";
export * from "./vm-console.ts";
export * from "./vm-snapshots.ts";
export * from "./world.ts";
export { Deadlines } from "./concurrency/deadlines.ts";
export { repeat } from "./concurrency/repeat.ts";
export { Slots } from "./concurrency/slots.ts";
export { unlessAborted } from "./concurrency/unless-aborted.ts";
export { loadsBetween } from "./counted-loads.ts";
export type { Counted } from "./counted-loads.ts";
export { isSameMachine, unidentifiedText, whyOtherMachine } from "./machine-identity.ts";
export { claimOf, providerAccountOf } from "./provider-account.ts";
export type { ClaimRules } from "./provider-account.ts";
export { silentLog } from "./service-log.ts";
export type { ServiceLog } from "./service-log.ts";
export {
  askShell,
  errorOutputOf,
  hasTimedOut,
  inSystemPath,
  interruptedAfter,
  lacksPermission,
  lastLine,
  neverRan,
  noShell,
  runNetworkTool,
} from "./shell-answers.ts";
export { sharedLimits } from "./limits.ts";
