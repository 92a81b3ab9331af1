/** Resource pools: how VMs and groups of VMs share the cluster. CPU values are threads, memory values MiB. */
import { z } from "zod";
import { record, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";

const shareLevel = z.enum(["low", "normal", "high"]);
export type ShareLevel = z.output<typeof shareLevel>;

/** The upper bounds of shares and amounts are larger than any cluster needs. */
const shares = z.union([shareLevel, z.int().min(1).max(10_000_000)]);
const amount = z.number().min(0).max(1_000_000_000_000);

/** Requests and answers have the same fields. */
export const claimFields = {
  shares: shares
    .default("normal")
    .describe("Weight relative to other members of the same parent. A named level scales with the member's size."),
  reservation: amount.default(0).describe("Amount that placement keeps available. Hosts do not enforce it."),
  limit: amount
    .nullable()
    .default(null)
    .describe("Maximum amount. Hosts enforce only a CPU limit, with the setting `pools.enforceCpu`. null: no limit."),
};

const claimSchema = record("ResourceClaim", claimFields);
export interface ResourceClaim extends RecordOf<typeof claimSchema> {}

const claims = { cpu: claimSchema, memory: claimSchema };
export interface ResourceClaims {
  readonly cpu: ResourceClaim;
  readonly memory: ResourceClaim;
}

const poolVmSchema = record("PoolVm", {
  id: vmIdText,
  name: z.string().describe("Name of the VM. The name may be outdated if the VM was renamed."),
  ...claims,
});
export interface PoolVm extends RecordOf<typeof poolVmSchema> {}

export const poolSchema = record("ResourcePool", {
  name: z.string(),
  parent: z.string().nullable().describe("Parent pool. null: the cluster."),
  isExpandable: z
    .boolean()
    .describe("Members may reserve more than the pool does. The rest is reserved from the parent."),
  vms: z.array(poolVmSchema),
  ...claims,
});
export interface ResourcePool extends RecordOf<typeof poolSchema> {}

const useSchema = record("PoolUse", {
  reserved: z.number().describe("Reservation of the pool or total of its members, whichever is larger."),
  demand: z.number(),
  entitlement: z.number().describe("Part of the demand that the pool's share covers."),
});
export interface PoolUse extends RecordOf<typeof useSchema> {}

const cpuControl = z.object({
  shares: z.number().describe("Part of the pool's shares. A VM without a pool has 1,000."),
  limitThreads: z.number().nullable().describe("Own limit of the VM, or its part of a pool's limit. null: no limit."),
});
/** What a host enforces for one VM. */
export interface CpuControl extends RecordOf<typeof cpuControl> {}

const vmCpuControlSchema = record("VmCpuControl", {
  id: vmIdText,
  name: z.string(),
  ...cpuControl.shape,
  state: z.enum(["applied", "pending", "failed"]).describe("`pending`: the host has not confirmed these values."),
  why: z.string().nullable().describe("Reason for `failed`."),
});
export interface VmCpuControl extends RecordOf<typeof vmCpuControlSchema> {}

export const poolStatusSchema = record("PoolStatus", {
  pool: poolSchema,
  cpu: useSchema,
  memory: useSchema,
  cpuControls: z
    .array(vmCpuControlSchema)
    .optional()
    .describe("CPU shares and limits of the running VMs on their hosts. Absent: `pools.enforceCpu` is off."),
});
export interface PoolStatus extends RecordOf<typeof poolStatusSchema> {}
