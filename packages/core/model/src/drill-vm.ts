/** The throw-away VM of a drill. The start of its UUID tells it from the VMs of users. */
import { vmId } from "./ids.ts";
import type { VmId } from "./ids.ts";

const prefix = "d8111000-7472-756e-";

export const drillVmId = (uuid: string): VmId => vmId(prefix + uuid.slice(prefix.length));

export const isDrillVm = (id: string | undefined): boolean => id?.startsWith(prefix) === true;
