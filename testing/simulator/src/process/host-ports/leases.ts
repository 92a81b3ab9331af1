import { TrunklineError } from "@trunkline/model";
import type { LeaseInstaller, LeaseManager, LeaseStatus, StoredLease } from "@trunkline/ports";
import { leaseStateAfter } from "../../host/host-lease.ts";
import type { HostLease } from "../../host/host-lease.ts";
import type { Host } from "../../host/host.ts";
import { pace } from "../../limits.ts";
import { notSimulated } from "./host-line.ts";
import type { HostLine } from "./host-line.ts";

/** The number of a host in the lockspace is its position in the cluster, from 1. */
export const simulatedLeases = (line: HostLine): LeaseManager => ({
  status: async (signal) => statusOf(await line.reach(signal), line.hosts()),
  take: async (signal) => {
    (await line.reach(signal)).lease?.take();
  },
  release: async (signal) => {
    (await line.reach(signal)).lease?.release();
  },
  use: async (signal) => {
    (await line.reach(signal)).lease?.use();
  },
  rejoin: async (_settings, signal) => {
    (await line.reach(signal)).lease?.joinAgain();
  },
  requestReset: async ({ number, generation }, signal) => {
    const { lease } = await line.reach(signal);
    const target = line.hosts()[number - 1];
    const reset = target?.onResetRequest?.();
    if (reset !== undefined && lease?.isCutOff === false) target?.lease?.requestReset(generation, reset);
  },
});

/** A simulated host has a lease if its specification says so. */
export function simulatedLeaseInstaller(line: HostLine): LeaseInstaller {
  const refuse = async (signal: AbortSignal): Promise<never> => {
    await line.reach(signal);
    const details = { host: line.label };
    throw new TrunklineError("lease.refused", `${line.label}: ${notSimulated("sanlock to configure")}`, { details });
  };
  return {
    survey: async (_path, signal) => await refuse(signal),
    filesFor: () => [],
    install: async (_packages, signal) => await refuse(signal),
    write: async (_files, signal) => await refuse(signal),
    join: async (_settings, _createsLeases, signal) => await refuse(signal),
    undo: async (_dryRun, signal) => await refuse(signal),
    tryWatchdog: refuse,
    bootId: async (signal) => (await line.reach(signal)).bootId,
  };
}

const watchdogS = 60;

const withoutSanlock: LeaseStatus = {
  owner: "",
  usesWatchdog: false,
  watchdogFireS: watchdogS,
  held: undefined,
  configured: undefined,
  isWanted: false,
  startsAtBoot: false,
  acceptsReset: false,
  watchdogs: [],
  isSoftResetDisabled: false,
  trial: undefined,
  accessesMs: [],
  stored: [],
};

/** sanlock counts in whole seconds. */
const seconds = (ms: number): number => Math.floor(ms / 1_000);

function statusOf(host: Host, hosts: readonly Host[]): LeaseStatus {
  const { lease, name, shared } = host;
  if (lease === undefined) return withoutSanlock;
  const { hasWatchdog, isUsed, watchdog } = lease.reported;
  const nowMs = shared.timers.nowMs();
  const configured = { number: hosts.indexOf(host) + 1, path: "/srv/leases", ioTimeoutS: pace.leaseRenewMs / 2_000 };
  const renewedAgoS = seconds(nowMs) - seconds(lease.renewedMs);
  return {
    ...withoutSanlock,
    owner: name,
    usesWatchdog: hasWatchdog,
    held: lease.isHeld ? { ...configured, generation: lease.generation, isUsed, renewedAgoS } : undefined,
    configured,
    isWanted: !lease.isWaiting,
    startsAtBoot: true,
    acceptsReset: true,
    watchdogs: hasWatchdog ? [{ identity: watchdog, timeoutS: watchdogS }] : [],
    stored: storedLeases(lease, hosts, nowMs),
  };
}

function storedLeases(own: HostLease, hosts: readonly Host[], nowMs: number): readonly StoredLease[] {
  const readS = seconds(own.isCutOff ? own.renewedMs : nowMs);
  return hosts.flatMap(({ name, lease }, at): readonly StoredLease[] => {
    if (lease === undefined) return [];
    // A host without storage notices no renewals, but sanlock's timers continue.
    const liveMs = own.isCutOff ? Math.min(lease.renewedMs, own.renewedMs) : lease.renewedMs;
    const state = lease === own ? "LIVE" : leaseStateAfter(nowMs - liveMs);
    const ages = { renewedAgoS: seconds(nowMs) - seconds(liveMs), unchangedS: readS - seconds(liveMs) };
    return [{ number: at + 1, state, generation: lease.generation, owner: name, ...ages }];
  });
}
