/** Finds the guests that no longer execute while their QEMU still runs. Disk errors and migrations have their own alarms. Pure. */
import { commandLine, pausedText, pauseKindOf } from "@trunkline/model";
import type { Snapshot, VmObservation } from "@trunkline/model";
import { critical } from "./untitled.ts";
import type { Untitled } from "./untitled.ts";

export const haltedGuests = ({ vms }: Snapshot): readonly Untitled[] =>
  vms.flatMap((vm): readonly Untitled[] => {
    const { id, name, host, power, reason, observedAt } = vm;
    const about = { since: observedAt, vm: id, host };
    if (power === "crashed")
      return [{ ...critical("vm-crashed", id), title: `${name} has crashed`, why: nextStep(vm), ...about }];
    // Other managers do not report why a guest is paused.
    if (pauseKindOf(vm) !== "fault" || vm.isLastSeen || vm.allows !== undefined) return [];
    const title = `${name} is ${pausedText(reason)}${reason === "other" ? ", and libvirt does not know why" : ""}`;
    return [{ ...critical("vm-paused", id), title, why: nextStep(vm), ...about }];
  });

function nextStep({ name, host, reason }: VmObservation): string {
  if (reason === "watchdog" || reason === "panicked")
    return `${host} keeps its memory for a dump. To start the guest again: ${commandLine`trunkline vm power-off ${name}`}; ${commandLine`trunkline vm start ${name}`}`;
  return `look for the cause in /var/log/libvirt/qemu on ${host}, then continue with: ${commandLine`trunkline vm resume ${name}`}`;
}
