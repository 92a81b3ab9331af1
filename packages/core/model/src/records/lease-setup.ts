import { z } from "zod";
import { hostNameText, record } from "./record.ts";
import type { RecordOf } from "./record.ts";

const leaseFileChange = z.object({
  file: z.string(),
  before: z.string().nullable().describe("null: the file does not exist."),
  after: z.string().nullable().describe("null: the file is removed."),
});
export interface LeaseFileChange extends RecordOf<typeof leaseFileChange> {}

export const leaseSetupSchema = record("LeaseSetup", {
  host: hostNameText,
  path: z.string().nullable().describe("Shared storage with the leases of all hosts."),
  state: z
    .enum(["none", "joining", "ready", "working"])
    .describe(
      "`working`: repeat the request with `dryRun` for the result. `ready`: the host renews its lease, and its watchdog resets the host if that fails.",
    ),
  isDryRun: z
    .boolean()
    .optional()
    .describe("The answer is a plan. If you were waiting for a change, its result is lost, for example by a restart."),
  why: z.string().nullable().describe("Why the lease does not protect the VMs of the host."),
  seenBy: z.array(hostNameText).describe("Hosts that see that this host renews its lease."),
  packages: z.array(z.string()).describe("Packages to install."),
  changes: z.array(leaseFileChange).describe("Files to write."),
  createsLeases: z.boolean().optional().describe("The storage has no leases yet, so this host writes them."),
  obstacles: z.array(z.string()).describe("Reasons to change nothing."),
  warnings: z.array(z.string()),
});
/** State of a host's lease on shared storage, and the changes needed to set it up. */
export interface LeaseSetup extends RecordOf<typeof leaseSetupSchema> {}
