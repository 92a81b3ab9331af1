import { z } from "zod";
import { checkSchema } from "./check.ts";
import { hostNameText, record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";

const cell = z.object({
  host: hostNameText,
  state: z.enum(["ok", "missing", "unknown"]),
  message: z.string(),
  fix: z.string().optional(),
  testedAt: timestamp
    .optional()
    .describe("Time of the test. Absent: the state comes from the switches, or is unknown."),
  vms: z
    .array(z.string())
    .describe(
      "For a missing network: the VMs that could not run on the host, without those that a must rule keeps away.",
    ),
  cutOff: z.array(z.string()).optional().describe("VMs that run on the host without this network. Absent: none."),
  mtu: z.number().optional().describe("Set if small packets pass, but none of this size, which a VM uses."),
  isUnneeded: z
    .boolean()
    .optional()
    .describe("For an unknown state: must rules let no VM of this network come to the host or leave it."),
  isOtherCluster: z.boolean().optional().describe("The network belongs to another cluster than the host."),
});
export interface MatrixCell extends RecordOf<typeof cell> {}

const row = z.object({
  id: z.string().describe("`migration` for the migration network."),
  label: z.string(),
  manager: z.string().optional().describe("The manager whose nodes have this network. Absent: libvirt hosts."),
  vms: z.array(z.string()).describe("Names of the running and paused VMs in the network."),
  cells: z.array(cell).describe("In the order of `hosts`."),
});
export interface MatrixRow extends RecordOf<typeof row> {}

export const networkMatrixSchema = record("NetworkMatrix", {
  hosts: z
    .array(hostNameText)
    .describe("The libvirt hosts that are not in standby, and the Proxmox nodes with an ssh user."),
  networks: z.array(row),
  readiness: z
    .array(z.object({ host: hostNameText, testedAt: timestamp, checks: z.array(checkSchema) }))
    .describe("Problems of each tested host with spanning tree, firewall, SELinux and programs."),
});
export interface NetworkMatrix extends RecordOf<typeof networkMatrixSchema> {}
