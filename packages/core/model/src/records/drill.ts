import { z } from "zod";
import { checkSchema } from "./check.ts";
import { hostNameText, record } from "./record.ts";
import type { RecordOf } from "./record.ts";

const proof = z
  .enum(["networks", "settings", "vms", "migration", "cancel"])
  .describe(
    "`networks`: test frames reach the host. `settings`: no firewall or SELinux rule blocks VMs. `vms`: the checked VMs could migrate to it. `migration`: the drill's VM arrived with all its memory. `cancel`: the VM survived a cancelled migration to it.",
  );
export type DrillProof = z.output<typeof proof>;

const drillHost = z.object({
  host: hostNameText,
  proven: z.array(proof),
  from: hostNameText.optional().describe("Source of the migration. Absent: none was tried."),
  rateBps: z.number().optional(),
  pauseMs: z.number().optional(),
  findings: z.array(checkSchema).describe("What has failed (`block`), or could not be tested (`unknown`)."),
});
export interface DrillHost extends RecordOf<typeof drillHost> {}

const guest = z.object({
  memoryMiB: z.number(),
  accelerator: z.enum(["kvm", "qemu"]).describe("`qemu`: software emulation."),
  machine: z.string(),
});
export interface DrillGuest extends RecordOf<typeof guest> {}

export const drillSchema = record("Drill", {
  id: z.string().describe("ID of its task."),
  state: z
    .enum(["planned", "running", "passed", "failed", "incomplete", "cancelled"])
    .describe("`incomplete`: nothing has failed, but something could not be tested."),
  step: z.string().describe("What the drill is doing, or its result."),
  guest: guest.nullable().describe("null: no host can run the drill's VM."),
  hosts: z.array(drillHost).describe("In the order of the tour."),
  leftOut: z.array(z.object({ host: hostNameText, why: z.string() })),
  checkedVms: z.array(z.string()).describe("Running VMs whose migration to each host is checked, but not started."),
  tiedVms: z.array(checkSchema).describe("Why some of them can leave for no host, which is no fault of one host."),
});
export interface Drill extends RecordOf<typeof drillSchema> {}
