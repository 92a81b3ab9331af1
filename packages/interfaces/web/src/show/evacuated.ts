/** Progress of an evacuation. VMs that are not running stay on the host and are not counted. */
import type { EvacuatedVm } from "@trunkline/model";

export interface Evacuated {
  readonly moved: number;
  readonly all: number;
  readonly staying: number;
}

export function evacuated(vms: readonly Pick<EvacuatedVm, "state">[]): Evacuated {
  const staying = vms.filter(({ state }) => state === "stays").length;
  return { moved: vms.filter(({ state }) => state === "moved").length, all: vms.length - staying, staying };
}
