import { remoteErrorCode } from "@trunkline/libvirt";
import type { Connection, HostCapabilities } from "@trunkline/libvirt";
import type { CpuComparison } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { VmDescription } from "@trunkline/model";
import { remoteCodeOf } from "./errors.ts";

export async function compareCpu(
  connection: Connection,
  { arch, cpuXml, emulator, accelerator }: VmDescription,
  signal: AbortSignal,
): Promise<CpuComparison> {
  if (cpuXml === undefined) return { verdict: "compatible", why: "the VM uses the default CPU of the emulator" };
  const args = {
    emulator: emulator === "" ? null : emulator,
    arch,
    machine: null,
    virtType: accelerator,
    xml: cpuXml,
    flags: failWhenIncompatible,
  };
  try {
    const { result } = await connection.call("connectCompareHypervisorCpu", args, { signal });
    if (result > 0) return { verdict: "compatible", why: "libvirt on the target reports that it can emulate this CPU" };
    return { verdict: "incompatible", why: "libvirt on the target reports that this CPU is incompatible" };
  } catch (error) {
    if (remoteCodeOf(error) !== remoteErrorCode.cpuIncompatible) throw error;
    return { verdict: "incompatible", why: messageOf(error) };
  }
}

/** Leaves out the number of cores, the caches and the clock, which a guest does not inherit from its host. */
export function hostCpuOf({ arch, cpuModel, cpuVendor, cpuXml, features }: HostCapabilities): string | undefined {
  if (cpuModel === undefined) return undefined;
  const revision = cpuXml.match(/<(?:signature|microcode) [^>]*>/g) ?? [];
  return [arch, cpuVendor, cpuModel, ...revision, ...features.toSorted()].join(" ");
}

/** VIR_CONNECT_COMPARE_CPU_FAIL_INCOMPATIBLE: return an error with the missing features. */
const failWhenIncompatible = 1;
