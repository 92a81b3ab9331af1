import type { CurrentTask, HostActivity } from "../records/activity.ts";
import type { UpdatePhase } from "../records/update-run.ts";

export const hostStateTexts: Readonly<Record<HostActivity["state"], string>> = {
  connecting: "Connecting",
  connected: "Connected",
  unreachable: "Unreachable",
  "old-data": "Data is old",
  quarantined: "Quarantined",
  evacuating: "Evacuating",
  "evacuation-blocked": "Evacuation blocked",
  maintenance: "Maintenance mode",
  updating: "Updating",
  "update-failed": "Update failed",
  "entering-standby": "Entering standby",
  standby: "Standby",
  waking: "Waking up",
  "not-woken": "Wake-up failed",
};

export const updatePhaseTexts: Readonly<Record<UpdatePhase, string>> = {
  waiting: "Waiting",
  preparing: "Checking for updates",
  emptying: "Migrating VMs",
  installing: "Installing updates",
  rebooting: "Rebooting",
  checking: "Checking the host",
  returning: "Returning VMs",
  done: "Done",
  failed: "Failed",
};

/** For example "Migrating from h1 to h2, 40 %". */
export function currentTaskText({ text, progress, why }: CurrentTask): string {
  const share = progress === null ? "" : `, ${Math.round(progress * 100)} %`;
  return `${text}${share}${why === null ? "" : `: ${why}`}`;
}

export const pauseText = ({ by, reason }: { readonly by: string; readonly reason: string }): string =>
  `automation is paused by ${by}: ${reason}`;
