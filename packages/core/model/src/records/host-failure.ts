import { z } from "zod";
import { failoverAutomations } from "../hosts/host-failure.ts";
import { hostNameText, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { powerOrderSchema } from "./standby.ts";
import { verdictSchema } from "./verdict.ts";

const failurePhase = z.enum(["silent", "suspect", "fencing", "fenced", "emptied", "returning", "unproven"]);
export type FailurePhase = z.output<typeof failurePhase>;

const offProof = z.object({ by: z.enum(["power", "person", "lease"]), name: z.string(), at: timestamp });
/** Proof that a host is off: two reports of its power control, a dead lease, or the confirmation of a person. */
export interface OffProof extends RecordOf<typeof offProof> {}

const hostFailure = z.object({
  host: hostNameText,
  phase: failurePhase.describe(
    "`silent`: the host does not answer. `suspect`: it has been silent for so long that it may be turned off. `fencing`: power-off or a reset was requested. `fenced`: the host is proven off, and its VMs restart elsewhere. `emptied`: no VM is left to restart. `returning`: the host answers again, and old copies of restarted VMs are removed from it. `unproven`: a user must confirm that the host is off.",
  ),
  since: timestamp,
  silentSince: timestamp,
  vms: z.array(vmIdText).describe("VMs that ran on the host, or were migrating from or to it."),
  isPowerTrusted: z
    .boolean()
    .describe(
      "The power control correctly reported `on` while the host answered. Otherwise, its `off` proves nothing.",
    ),
  seenOffSince: timestamp
    .nullable()
    .describe("When a power control first reported `off`, without a contradicting report since."),
  contradictedSince: timestamp
    .optional()
    .describe("Since when a power control reports `off`, although other hosts reach the host."),
  turnedOnAt: timestamp.nullable().describe("When the power was first reported on after having been off."),
  proof: offProof.nullable().describe("Proof that the host is off. null: not proven."),
  orders: z.array(powerOrderSchema).describe("Power-off commands that were sent."),
  reset: z
    .object({
      at: timestamp,
      by: hostNameText.describe("The host that writes the request to the storage."),
      withinS: z.number().describe("The watchdog fires within this time. The request cannot be withdrawn."),
    })
    .optional()
    .describe("The host was asked through the storage of its lease to reset itself."),
  isAlive: z
    .boolean()
    .optional()
    .describe("The shell, another host or the lease shows that the host runs. Absent: no."),
  unobserved: z
    .object({
      until: timestamp.describe("The host had failed by this time."),
      vms: z.array(vmIdText).describe("Omits the VMs for which a user has accepted outdated data."),
    })
    .optional()
    .describe("VMs whose changes the controller did not follow until the host failed. Absent: none."),
  why: z.string().nullable().describe("Why the failover is delayed."),
});
/** The record of a failed host. It is stored as JSON before any action. */
export interface HostFailure extends RecordOf<typeof hostFailure> {}

const restartPhase = z.enum(["lost", "starting", "running", "held", "given-up"]);
export type RestartPhase = z.output<typeof restartPhase>;

const restartTry = z.object({
  host: hostNameText,
  at: timestamp,
  why: z.string(),
  isLocked: z
    .boolean()
    .describe("The storage still had a lock of the failed host. Such locks expire, so the attempt does not count."),
  isSlow: z.boolean().optional().describe("The start hung before it failed, so this host is not tried again."),
});
export interface RestartTry extends RecordOf<typeof restartTry> {}

const vmRestart = record("VmRestart", {
  vm: vmIdText,
  name: z.string(),
  memoryMiB: z.number(),
  from: hostNameText.describe("The failed host."),
  phase: restartPhase.describe(
    "`lost`: waiting for the restart. `starting`: the target was told to start the VM, or may have been. `held`, `given-up`: a user must check the VM.",
  ),
  since: timestamp,
  target: hostNameText.nullable(),
  oldCopies: z
    .array(hostNameText)
    .describe("Hosts that may have an old copy or definition. It is removed once the host answers."),
  tries: z.array(restartTry).describe("Failed attempts."),
  despiteAutostart: z
    .boolean()
    .optional()
    .describe("A user makes sure that the failed host does not start the VM as well when it returns."),
  afterBoot: z.boolean().optional().describe("The VM starts because its host has booted. Absent: no."),
  afterCrash: z.boolean().optional().describe("The VM starts because it was killed or has crashed. Absent: no."),
  wasFoundRunning: z
    .boolean()
    .optional()
    .describe("The VM runs on `target`, but this restart did not start it, so no other copy is ended. Absent: no."),
  isRetried: z
    .boolean()
    .optional()
    .describe("A user has asked for the restart, so it does not wait for a host that has shut down. Absent: no."),
  isStopNew: z
    .boolean()
    .optional()
    .describe("If `target` reports the VM as saved or destroyed, somebody did that after this start. Absent: unknown."),
  notBefore: timestamp.nullable(),
  why: z.string().nullable(),
});
/** The restart of a VM whose host failed. It is stored as JSON before any action. */
export interface VmRestart extends RecordOf<typeof vmRestart> {}

export const hostProtectionSchema = z.object({
  host: hostNameText,
  by: z
    .enum(["power", "lease", "person"])
    .describe("What would prove that the silent host is off. `person`: only the confirmation of a user."),
  withinS: z.number().nullable().describe("Longest time until the proof. null: unknown."),
  why: z.string().nullable().describe("Why there is no automatic proof."),
  fenceProblem: z
    .string()
    .optional()
    .describe("Why the host would not be turned off or reset if it hangs or loses all networks, but keeps its power."),
  witnessProblem: z
    .string()
    .optional()
    .describe("Names the other hosts whose pings this host did not answer while it was healthy, and the fix."),
  isFencingUntested: z.boolean().optional().describe("The other hosts have not pinged this host yet."),
  leaseProblem: z.string().optional().describe("Why the lease of the host does not protect its VMs at present."),
  warnings: z.array(z.string()).optional().describe("Weaknesses of the host's lease."),
});
export interface HostProtection extends RecordOf<typeof hostProtectionSchema> {}

const failoverReserve = z.object({
  hosts: z.number().describe("Number of hosts that may fail, the largest first: the setting `power.failoverHosts`."),
  spareMiB: z
    .number()
    .describe("Memory that the other hosts have left after the worst failure. Negative: missing memory."),
  warning: z.string().nullable().describe("The summary of a bad verdict. null: the verdict is not bad."),
  verdict: verdictSchema.describe("Whether each VM would find a host with enough memory."),
});
export interface FailoverReserve extends RecordOf<typeof failoverReserve> {}

const unprotectedVm = z.object({
  vm: vmIdText,
  name: z.string(),
  host: hostNameText,
  why: z.string(),
  failsWithController: z.boolean().optional().describe("The only controller would fail with the host. Absent: no."),
});
export interface UnprotectedVm extends RecordOf<typeof unprotectedVm> {}

export const failoverStatusSchema = record("FailoverStatus", {
  automation: z
    .enum(failoverAutomations)
    .describe(
      "`off`: failed hosts are only shown. `manual`: VMs restart after a user has confirmed that the host is off. `automatic`: Trunkline turns the host off first.",
    ),
  hosts: z.array(hostFailure).describe("Hosts that have failed."),
  vms: z.array(vmRestart).describe("VMs of these hosts."),
  protection: z.array(hostProtectionSchema).optional().describe("For each host, how its failure would be proven."),
  reserve: failoverReserve.optional(),
  unprotected: z.array(unprotectedVm).optional().describe("Running VMs that automatic failover would not restart."),
  verdict: verdictSchema.optional().describe("Whether the VMs of a failed host would restart without a user."),
});
export interface FailoverStatus extends RecordOf<typeof failoverStatusSchema> {}
