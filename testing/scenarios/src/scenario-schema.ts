/**
 * Schema of the scenario files: `cluster.yaml` contains the initial hosts and VMs, `events.yaml` contains the events.
 * All times are on the same day, as `HH:MM`.
 */
import { ruleKinds } from "@trunkline/model";
import { z } from "zod";

export const name = z.string().regex(/^[\w.-]{1,63}$/, "letters, digits, dot, dash and underscore");
export const time = z.string().regex(/^([01]\d|2[0-3]):[0-5]\d$/, "a time of the day, HH:MM");
const vlan = z.int().min(1).max(4094);
const threads = z.number().min(0).max(1_024);

const ruleSchema = z.strictObject({
  name,
  kind: z.enum(ruleKinds),
  level: z.enum(["must", "should"]).default("must"),
  vms: z.array(name).min(1),
  hosts: z.array(name).default([]),
});

export const clusterSchema = z.strictObject({
  about: z.string().min(1),
  begins: time,
  ends: time,
  hosts: z
    .array(
      z.strictObject({
        name,
        cpuThreads: z.int().min(1).max(4_096),
        memoryMiB: z.int().min(512),
        /** Capacity of the host's uplink in each direction. */
        uplinkBps: z.number().positive().default(10e9),
        /** VLANs that the switch forwards to the host. Default: all. */
        vlans: z.array(vlan).optional(),
        /** Host processes that serve other machines, such as `ceph-osd` and `nfsd`. Without a list, any service is possible. */
        serves: z.array(name).optional(),
      }),
    )
    .min(1)
    .max(64),
  vms: z
    .array(
      z.strictObject({
        name,
        host: name,
        vcpus: z.int().min(1).max(256),
        memoryMiB: z.int().min(64),
        cpuDemand: threads,
        trafficBps: z.number().min(0).default(0),
        vlan: vlan.default(10),
      }),
    )
    .max(1_024),
  rules: z.array(ruleSchema).default([]),
});

const onHost = { at: time, host: name };

export const eventsSchema = z.array(
  z.discriminatedUnion("kind", [
    z.strictObject({ at: time, kind: z.literal("load"), cpuDemand: z.record(name, threads) }),
    z.strictObject({ ...onHost, kind: z.literal("host-fails") }),
    z.strictObject({ ...onHost, kind: z.literal("host-returns") }),
    z.strictObject({ ...onHost, kind: z.literal("daemon-hangs") }),
    z.strictObject({ ...onHost, kind: z.literal("daemon-answers") }),
    z.strictObject({ ...onHost, kind: z.literal("vm-starts"), vm: name }),
    z.strictObject({ at: time, kind: z.literal("vm-stops"), vm: name }),
    /** The operator restarts VMs that ended with their host and do not run yet. */
    z.strictObject({ at: time, kind: z.literal("lost-vms-start") }),
    z.strictObject({ ...onHost, kind: z.literal("maintenance-begins") }),
    z.strictObject({ ...onHost, kind: z.literal("maintenance-ends") }),
    z.strictObject({ ...onHost, kind: z.literal("quarantine-begins"), reason: z.string().min(1) }),
    z.strictObject({ ...onHost, kind: z.literal("quarantine-ends") }),
    z.strictObject({ at: time, kind: z.literal("rule-added"), rule: ruleSchema }),
    z.strictObject({ at: time, kind: z.literal("rule-removed"), rule: name }),
  ]),
);

export type ScenarioCluster = z.output<typeof clusterSchema>;
export type ScenarioEvent = z.output<typeof eventsSchema>[number];
