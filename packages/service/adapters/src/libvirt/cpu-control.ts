/**
 * Sets the CPU weight and quota of a running VM, and leaves its definition unchanged. The former values are kept in the
 * metadata of the running VM, so that they migrate with it and any controller can restore them.
 */
import { domByUuid, impact, numberParam, remoteErrorCode, typedParam } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import type { CpuControl, VmId } from "@trunkline/model";
import { remoteCodeOf } from "./errors.ts";

/** `quotaUs` is the processor time of each vCPU in a period. It is negative without a limit. */
interface Scheduling {
  readonly weight: number;
  readonly periodUs: number;
  readonly quotaUs: number;
}

/** VIR_DOMAIN_METADATA_ELEMENT. */
const marker = { type: 2, uri: "urn:trunkline:cpu-control" } as const;
const flags = impact.live;

/** Shares that equal the weight that a VM has without a pool. */
const usualShares = 1_000;
/** Weights that libvirt accepts with both versions of cgroups. */
const [minWeight, maxWeight] = [2, 10_000];
/** Linux's default period, and its smallest quota (sched-bwc.rst). */
const [periodUs, minQuotaUs] = [100_000, 1_000];
/** With cgroup v2, libvirt reports "no limit" as this quota (VIR_CGROUP_CPU_QUOTA_MAX). */
const unlimitedQuotaUs = 17_592_186_044_415;

/** @param control null restores the former values, if Trunkline has changed them. */
export async function controlCpu(
  connection: Connection,
  vm: VmId,
  control: CpuControl | null,
  signal: AbortSignal,
): Promise<void> {
  const dom = domByUuid(vm);
  const mark = async (metadata: string | null): Promise<void> => {
    const key = metadata === null ? null : "trunkline";
    await connection.call("domainSetMetadata", { dom, ...marker, metadata, key, flags }, { signal });
  };
  const set = async ({ weight, periodUs: period, quotaUs }: Scheduling): Promise<void> => {
    const params = [
      typedParam.ullong("cpu_shares", weight),
      typedParam.ullong("vcpu_period", period),
      typedParam.llong("vcpu_quota", quotaUs),
    ];
    await connection.call("domainSetSchedulerParametersFlags", { dom, params, flags }, { signal });
  };
  const kept = await keptValues(connection, vm, signal);
  if (control === null) {
    if (kept === undefined) return;
    await set(kept);
    await mark(null);
    return;
  }
  const former = kept ?? (await currentValues(connection, vm, signal));
  if (kept === undefined)
    await mark(`<former weight="${former.weight}" period="${former.periodUs}" quota="${former.quotaUs}"/>`);
  const { count: vcpus } = await connection.call("domainGetVcpusFlags", { dom, flags }, { signal });
  await set(schedulingFor(control, vcpus, former));
}

/** Limits the vCPUs only, because a quota for the whole VM would also slow down its migration and its disks. */
function schedulingFor({ shares, limitThreads }: CpuControl, vcpus: number, former: Scheduling): Scheduling {
  const weight = Math.min(maxWeight, Math.max(minWeight, Math.round((former.weight * shares) / usualShares)));
  const ownRatio = former.quotaUs < 0 ? Infinity : former.quotaUs / former.periodUs;
  const ratio = (limitThreads ?? Infinity) / vcpus;
  if (ratio >= Math.min(1, ownRatio)) return { ...former, weight };
  return { weight, periodUs, quotaUs: Math.max(minQuotaUs, Math.floor(ratio * periodUs)) };
}

async function keptValues(connection: Connection, vm: VmId, signal: AbortSignal): Promise<Scheduling | undefined> {
  try {
    const args = { dom: domByUuid(vm), ...marker, flags };
    const { metadata } = await connection.call("domainGetMetadata", args, { signal });
    const valueOf = (name: string): number => Number(new RegExp(`${name}=["'](-?\\d+)["']`).exec(metadata)?.[1]);
    const values = { weight: valueOf("weight"), periodUs: valueOf("period"), quotaUs: valueOf("quota") };
    return Object.values(values).some(Number.isNaN) ? undefined : values;
  } catch (error) {
    if (remoteCodeOf(error) === remoteErrorCode.noDomainMetadata) return undefined;
    throw error;
  }
}

async function currentValues(connection: Connection, vm: VmId, signal: AbortSignal): Promise<Scheduling> {
  // The first three parameters of the QEMU driver are cpu_shares, vcpu_period and vcpu_quota.
  const args = { dom: domByUuid(vm), count: 3, flags };
  const { params } = await connection.call("domainGetSchedulerParametersFlags", args, { signal });
  const quotaUs = numberParam(params, "vcpu_quota") ?? 0;
  return {
    weight: numberParam(params, "cpu_shares") ?? minWeight,
    // libvirt reports 0 for a VM without a value.
    periodUs: Math.max(0, numberParam(params, "vcpu_period") ?? 0) || periodUs,
    quotaUs: quotaUs <= 0 || quotaUs >= unlimitedQuotaUs ? -1 : quotaUs,
  };
}
