/**
 * Reads a trace of the CPU use of VMs. `vms.json` has `stepS`, `steps` and `vms` (`vcpus`, `memoryMiB`). `cpu.u8.gz` has
 * one byte b for each VM and step, at `vm * steps + step`: b / 250 of the vCPUs were busy, and 255 means no reading.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { TrunklineError, messageOf } from "@trunkline/model";

export interface TracedVm {
  readonly vcpus: number;
  readonly memoryMiB: number;
  /** Busy threads in each step. */
  readonly load: Float32Array;
}

export const stepMinutes = 5;
export const stepsPerDay = 288;
const tracedDays = 28;

interface TraceIndex {
  readonly stepS: number;
  readonly steps: number;
  readonly vms: readonly Omit<TracedVm, "load">[];
}

export function readTrace(folder: string): readonly TracedVm[] {
  try {
    const { stepS, steps, vms } = JSON.parse(readFileSync(join(folder, "vms.json"), "utf8")) as TraceIndex;
    const cpu = gunzipSync(readFileSync(join(folder, "cpu.u8.gz")));
    if (stepS !== stepMinutes * 60 || steps < tracedDays * stepsPerDay || cpu.length !== steps * vms.length)
      throw new RangeError(`it does not have ${tracedDays} days in steps of ${stepMinutes} minutes for each VM`);
    return vms.map(({ vcpus, memoryMiB }, row) => ({
      vcpus,
      memoryMiB,
      load: Float32Array.from(cpu.subarray(row * steps, (row + 1) * steps), (value) =>
        value === 255 ? 0 : (vcpus * value) / 250,
      ),
    }));
  } catch (error) {
    throw new TrunklineError("usage.invalid", `${folder} contains no trace: ${messageOf(error)}`, {
      hint: "Name a folder with vms.json and cpu.u8.gz, as testing/bench/README.md describes them.",
    });
  }
}
