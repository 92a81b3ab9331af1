import { numberParam } from "@trunkline/libvirt";
import type { TypedParam } from "@trunkline/libvirt";
import type { TransferFigures } from "@trunkline/model";
import type { TransferProgress } from "@trunkline/ports";

export function progressOf(params: readonly TypedParam[]): TransferProgress {
  const rate = numberParam(params, "memory_bps");
  const dirtyPages = numberParam(params, "memory_dirty_rate");
  const pageSize = numberParam(params, "memory_page_size") ?? defaultPageBytes;
  return {
    elapsedMs: numberParam(params, "time_elapsed") ?? 0,
    memoryTotalBytes: numberParam(params, "memory_total") ?? 0,
    memoryRemainingBytes: numberParam(params, "memory_remaining") ?? 0,
    memorySentBytes: numberParam(params, "memory_processed") ?? 0,
    pageBytes: numberParam(params, "memory_normal_bytes"),
    // memory_bps is in bytes per second.
    rateBps: rate === undefined ? undefined : rate * bitsPerByte,
    round: numberParam(params, "memory_iteration") ?? 0,
    dirtyRateBps: dirtyPages === undefined ? undefined : dirtyPages * pageSize * bitsPerByte,
    throttle: numberParam(params, "auto_converge_throttle"),
    ...disksOf(params),
  };
}

function disksOf(params: readonly TypedParam[]): Pick<TransferProgress, "disks"> {
  const totalBytes = numberParam(params, "disk_total") ?? 0;
  const remainingBytes = numberParam(params, "disk_remaining") ?? 0;
  return totalBytes === 0 ? {} : { disks: { totalBytes, remainingBytes } };
}

export function figuresOf(params: readonly TypedParam[]): TransferFigures {
  const downtimeMs = numberParam(params, "downtime");
  const bytesSent = numberParam(params, "data_processed");
  const rounds = numberParam(params, "memory_iteration");
  const totalMs = numberParam(params, "time_elapsed");
  return {
    downtimeMs,
    bytesSent,
    rounds,
    totalMs,
  };
}

const bitsPerByte = 8;
const defaultPageBytes = 4096;

/** libvirt accepts whole MiB/s, and 0 means no limit. So the minimum is 1. */
export const mibPerS = (bps: number): number => Math.max(1, Math.round(bps / 8 / 1024 / 1024));
