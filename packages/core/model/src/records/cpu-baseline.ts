import { z } from "zod";
import { hostNameText, record } from "./record.ts";
import type { RecordOf } from "./record.ts";

const definition = z.object({
  model: z.string().describe("One of libvirt's CPU models."),
  required: z.array(z.string()).describe("Features in addition to those of the model."),
  disabled: z.array(z.string()).describe("Features of the model that are turned off."),
  xml: z.string().describe("The `<cpu>` element for a VM's definition."),
});
export interface CpuDefinition extends RecordOf<typeof definition> {}

const group = z.object({
  processor: z.string().describe("Vendor and closest CPU model."),
  hosts: z.array(hostNameText),
  extraFeatures: z.array(z.string()).describe("Features that some of the other hosts lack."),
});
export interface ProcessorGroup extends RecordOf<typeof group> {}

const tiedVm = z.object({
  name: z.string(),
  host: hostNameText,
  cpu: z.string().describe("CPU model or mode of the running guest."),
  excluded: z.array(hostNameText).describe("Hosts that cannot offer this CPU."),
  why: z.string().describe("The reason for the first of these hosts."),
  command: z.string().optional().describe("Run on `host`, it gives the VM the common model from its next start."),
});
export interface TiedVm extends RecordOf<typeof tiedVm> {}

export const cpuBaselineSchema = record("CpuBaseline", {
  groups: z.array(group).describe("Hosts that offer the same features to guests."),
  common: definition.optional().describe("The best CPU that all chosen hosts offer."),
  whyNone: z.string().optional().describe("Set if `common` is absent."),
  tiedVms: z.array(tiedVm).describe("Running and paused VMs that cannot migrate to some of the hosts."),
  unchecked: z.array(z.object({ name: z.string(), why: z.string() })).describe("Hosts and VMs that could not be read."),
});
export interface CpuBaseline extends RecordOf<typeof cpuBaselineSchema> {}
