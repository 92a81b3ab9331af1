import type { Alarm } from "./records/alarm.ts";
import type { VmObservation } from "./records/vm.ts";

/** A VM, or the name of a host or switch. */
export type AlarmObject = Pick<VmObservation, "id" | "name"> | string;

export const alarmsAbout = <One extends Pick<Alarm, "vm" | "host" | "vms" | "devices">>(
  alarms: readonly One[],
  object: AlarmObject,
): readonly One[] =>
  alarms.filter(({ vm, host, vms = [], devices = [] }) => {
    if (typeof object === "string") return host === object || devices.includes(object);
    return vm === undefined ? vms.includes(object.name) : vm === object.id;
  });
