import { isInStandby, memoryUsedRatio } from "@trunkline/model";
import type { HostObservation } from "@trunkline/model";
import { percent, plural } from "../show/units.ts";

export interface HostSummary {
  readonly state: string;
  readonly hasProblem: boolean;
  readonly cpuRatio: number | null;
  readonly memoryRatio: number | null;
  readonly text: string;
}

const maintenanceTexts = { no: "Connected", entering: "Evacuating", in: "Maintenance mode" } as const;
const reachTexts = { unreachable: "Unreachable", "not-asked-yet": "Connecting" } as const;

export function hostSummary(host: HostObservation, vms?: readonly unknown[]): HostSummary {
  const { reach, maintenance, figures } = host;
  const known = isInStandby(host)
    ? "Standby"
    : reach.kind === "up"
      ? maintenanceTexts[maintenance]
      : reachTexts[reach.kind];
  const state = host.manager?.silentSince === undefined ? known : "Data is old";
  const cpuRatio = figures?.cpuUsedRatio ?? null;
  const memoryRatio = memoryUsedRatio(host);
  const count = vms === undefined ? "" : `, ${plural(vms.length, "VM")}`;
  return {
    state,
    hasProblem: reach.kind === "unreachable" && !isInStandby(host),
    cpuRatio,
    memoryRatio,
    text: `${state}, CPU ${percent(cpuRatio)}, memory ${percent(memoryRatio)}${count}`,
  };
}
