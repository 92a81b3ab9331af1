/**
 * Measures how fast a guest dirties memory. QEMU compares samples of the guest's pages.
 *
 * libvirt samples 512 pages for each GiB, which is too few for small guests. So for guests under 8 GiB, the QEMU
 * monitor starts the measurement with more samples (calc-dirty-rate, qapi/migration.json, 5.2 and later; `sample-pages`
 * 6.1).
 *
 * Measurements under one second show whether a copy can complete. They need QEMU 8.2 (`calc-time-unit`), because
 * libvirt measures whole seconds.
 */
import { dirtyRateStatus, numberParam, statsGroups } from "@trunkline/libvirt";
import type { Dom } from "@trunkline/libvirt";
import type { DirtySample } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import { systemClock } from "../../system/system-clock.ts";
import { askMonitor } from "../monitor.ts";
import type { Ask } from "../monitor.ts";

const limits = {
  dirtyRateSecondsMax: 30,
  dirtyRatePolls: 80,
  dirtyRatePollMs: 25,
  /** Interval of the polls after the first ones. */
  latePollMs: 250,
} as const;

export async function measureDirtyRate(
  ask: Ask,
  dom: Dom,
  overMs: number,
  signal: AbortSignal,
): Promise<DirtySample | undefined> {
  const memoryGiB = await memoryOf(ask, dom);
  if (overMs < 1000) return await measureMoment(ask, dom, overMs, memoryGiB, signal);
  const seconds = Math.min(Math.round(overMs / 1000), limits.dirtyRateSecondsMax);
  const isSmall = memoryGiB !== undefined && memoryGiB < libvirtIsFineGiB;
  const before = await ask("domainGetInfo", { dom });
  const beganMs = systemClock.nowMs();
  if (isSmall) {
    const wanted = { "calc-time": seconds, "sample-pages": samplesOf(memoryGiB) };
    if ((await askMonitor(ask, dom, "calc-dirty-rate", wanted)).error !== undefined) return undefined;
  } else await ask("domainStartDirtyRateCalc", { dom, seconds, flags: 0 });
  await systemClock.sleep(seconds * 1000, signal);
  const after = await ask("domainGetInfo", { dom });
  const cpuShare = cpuShareOf(after.cpuTimeNs - before.cpuTimeNs, after.vcpus, systemClock.nowMs() - beganMs);
  // QEMU needed up to 18 s to compare the samples of 512 GiB.
  const endMs = systemClock.nowMs() + sharedLimits.dirtyRateLateMs;
  for (let attempt = 0; systemClock.nowMs() < endMs; attempt += 1) {
    const rate = await measuredRate(ask, dom);
    // QEMU rounds down to whole MiB/s, so add the average rounding error.
    if (rate !== undefined) return { overMs: seconds * 1000, bytes: (rate + 0.5) * seconds * bytesPerMiB, cpuShare };
    await systemClock.sleep(attempt < limits.dirtyRatePolls ? limits.dirtyRatePollMs : limits.latePollMs, signal);
  }
  return undefined;
}

async function measureMoment(
  ask: Ask,
  dom: Dom,
  overMs: number,
  memoryGiB: number | undefined,
  signal: AbortSignal,
): Promise<DirtySample | undefined> {
  const inMs = { "calc-time-unit": "millisecond" } as const;
  const wanted = { ...inMs, "calc-time": Math.round(overMs), "sample-pages": samplesOf(memoryGiB) };
  if ((await askMonitor(ask, dom, "calc-dirty-rate", wanted)).error !== undefined) return undefined;
  for (let attempt = 0; attempt < limits.dirtyRatePolls; attempt += 1) {
    await systemClock.sleep(limits.dirtyRatePollMs, signal);
    const {
      status,
      "dirty-rate": rate,
      "calc-time": tookMs,
    } = (await askMonitor<DirtyRate>(ask, dom, "query-dirty-rate", inMs)).return ?? {};
    // QEMU reports the actual duration, which can be twice the requested one.
    if (status === "measured" && rate !== undefined && tookMs !== undefined && tookMs > 0)
      return { overMs: tookMs, bytes: ((rate + 0.5) * bytesPerMiB * tookMs) / 1000 };
  }
  return undefined;
}

const samplesOf = (memoryGiB: number | undefined): number =>
  memoryGiB === undefined
    ? samplesLeast
    : Math.min(Math.max(Math.ceil(samplesWanted / memoryGiB), samplesLeast), samplesMost);

/** Processor time of the whole QEMU process. Nearly all of it belongs to the guest unless the VM migrates. */
const cpuShareOf = (ns: bigint, vcpus: number, ms: number): number =>
  Math.min(1, Math.max(0, Number(ns) / 1e6 / Math.max(1, vcpus) / ms));

/**
 * Uses libvirt's statistics, because the monitor is not available once a migration has begun. @returns MiB per second.
 */
async function measuredRate(ask: Ask, dom: Dom): Promise<number | undefined> {
  const question = { doms: [dom], stats: statsGroups.dirtyRate, flags: 0 };
  const { records } = await ask("connectGetAllDomainStats", question);
  const params = records[0]?.params ?? [];
  const isThere = numberParam(params, "dirtyrate.calc_status") === dirtyRateStatus.measured;
  return isThere ? numberParam(params, "dirtyrate.megabytes_per_second") : undefined;
}

interface DirtyRate {
  readonly status?: string;
  readonly "dirty-rate"?: number;
  readonly "calc-time"?: number;
}

async function memoryOf(ask: Ask, dom: Dom): Promise<number | undefined> {
  const { records } = await ask("connectGetAllDomainStats", { doms: [dom], stats: statsGroups.balloon, flags: 0 });
  const memoryKiB = numberParam(records[0]?.params ?? [], "balloon.maximum");
  return memoryKiB === undefined ? undefined : memoryKiB / 1024 / 1024;
}

/** From this memory size on, libvirt takes enough samples. */
const libvirtIsFineGiB = 8;
const samplesWanted = 4_096;
/** QEMU's limits for samples per GiB (migration/dirtyrate.h). */
const samplesLeast = 128;
const samplesMost = 16_384;
const bytesPerMiB = 1024 * 1024;
