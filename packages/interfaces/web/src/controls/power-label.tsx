import { pauseKindOf, currentTaskText } from "@trunkline/model";
import type { PowerReason, PowerState, VmEntry } from "@trunkline/model";
import { powerTexts } from "../show/power-text.ts";
import { StateLabel } from "./state-label.tsx";

const statuses: Partial<Record<PowerState, "success" | "warning" | "danger">> = {
  running: "success",
  paused: "warning",
  crashed: "danger",
};

/** Pauses that no operator has asked for. libvirt reports a VM as paused while it arrives on a host. */
const passingPauses: Partial<Record<PowerReason, string>> = {
  migration: "Migrating",
  postcopy: "Migrating",
  "starting-up": "Starting",
  sleeping: "Sleeping",
  stopping: "Stopping",
};

export function PowerLabel({ vm }: { readonly vm: VmEntry }) {
  const { task } = vm.activity;
  const isSame = vm.power === "paused" && passingPauses[vm.reason] === task?.label;
  return (
    <>
      <ObservedPower vm={vm} />
      {task !== null && !isSame && (
        <>
          <StateLabel status={task.isWaiting ? undefined : "info"} title={currentTaskText(task)}>
            {task.label}
          </StateLabel>
        </>
      )}
    </>
  );
}

function ObservedPower({ vm: { power, reason, isLastSeen, allows } }: { readonly vm: VmEntry }) {
  const passing = power === "paused" && !isLastSeen ? passingPauses[reason] : undefined;
  if (passing !== undefined) return <StateLabel title={reason}>{passing}</StateLabel>;
  const isFault = pauseKindOf({ power, reason }) === "fault" && allows === undefined;
  const status = isLastSeen ? undefined : isFault ? "danger" : statuses[power];
  return (
    <StateLabel title={reason} status={status}>
      {isLastSeen ? `${powerTexts[power]} (last known)` : powerTexts[power]}
    </StateLabel>
  );
}
