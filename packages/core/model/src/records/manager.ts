import { z } from "zod";
import { hostNameText, record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";

const product = z.enum(["proxmox", "vsphere"]);

export const managedActionsSchema = z.array(z.enum(["migrate"]));
/** Actions that Trunkline may carry out in the cluster of a manager. All others belong to the manager. */
export type ManagedActions = RecordOf<typeof managedActionsSchema>;

export const hostManagerSchema = record(
  "HostManager",
  {
    name: z.string(),
    product,
    allows: managedActionsSchema.describe("`migrate`: migrations, batches and evacuations. Empty: read only."),
    silentSince: timestamp
      .optional()
      .describe("The manager does not answer, so the host's state and values are old. Absent: the manager answers."),
  },
  "Proxmox VE or vCenter, which owns the host. Failover, updates, disks, power and consoles are the manager's.",
);
export interface HostManager extends RecordOf<typeof hostManagerSchema> {}

const remark = z.object({ message: z.string(), fix: z.string().optional() });

const nodeLogin = z.object({
  host: hostNameText,
  address: z.string().nullable().describe("null: the manager does not tell it."),
  state: z.enum(["works", "failed", "not-tried"]),
  why: z.string().nullable().describe("Reason why the login has failed."),
  fix: z.string().nullable(),
});
export interface NodeLoginStatus extends RecordOf<typeof nodeLogin> {}

export const sshUserSchema = z
  .string()
  .regex(/^[A-Za-z_][\w.-]{0,31}$/, "use the name of a user, such as root")
  .describe("User for ssh logins to the nodes of Proxmox VE, which allow packet tests and samples of the traffic.");

export const managerStatusSchema = record("Manager", {
  name: z.string(),
  product,
  url: z.string(),
  cluster: z.string(),
  fingerprint: z.string().nullable().describe("SHA-256 of the pinned certificate. null: an authority has signed it."),
  login: z.string().describe("Name of the user or token. Contains no secret."),
  allows: managedActionsSchema.describe("Empty: read only."),
  state: z.enum(["answers", "silent", "not-read-yet"]),
  readAt: timestamp.nullable().describe("Time of the last reading."),
  why: z.string().nullable().describe("Reason why there is no current reading."),
  fix: z.string().nullable(),
  version: z.string().nullable(),
  hosts: z.array(hostNameText),
  vms: z.number().nullable().describe("null: not read yet."),
  isBalancing: z.boolean().nullable().describe("DRS or `ha-auto-rebalance` moves VMs. null: not read yet."),
  remarks: z.array(remark).describe("Parts of the cluster that could not be read or are not understood."),
  ssh: z
    .object({ user: z.string(), nodes: z.array(nodeLogin) })
    .optional()
    .describe("The ssh login to the nodes. Absent: there is none, so no packets are sent."),
});
export interface ManagerStatus extends RecordOf<typeof managerStatusSchema> {}

export const managerTestSchema = record("ManagerTest", {
  manager: managerStatusSchema,
  cannotMigrate: remark.nullable().describe("Why Trunkline cannot migrate with this login. null: it can."),
  openUplinks: z
    .array(z.object({ device: z.string(), port: z.string() }))
    .describe("Uplinks whose switch port is unknown. Checks of their VLANs give `unknown`."),
});
export interface ManagerTest extends RecordOf<typeof managerTestSchema> {}
