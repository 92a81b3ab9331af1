import { z } from "zod";
import { hostNameText, record, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";

export const searchHitSchema = record("SearchHit", {
  kind: z.enum(["vm", "host", "network", "port", "switch", "storage-pool"]),
  name: z.string().describe("Name of the object. For a port: `DEVICE/PORT`. For a storage pool: its ID."),
  what: z.string().describe("Kind and location of the object, and the matching value if it is not the name."),
  vm: vmIdText.optional(),
  host: hostNameText.optional(),
  vlan: z.number().optional(),
  isManaged: z.literal(true).optional().describe("The VM or host belongs to Proxmox VE or vSphere. Absent: no."),
});
export interface SearchHit extends RecordOf<typeof searchHitSchema> {}
