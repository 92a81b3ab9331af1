import type { BulkAction } from "@trunkline/model";

export interface ActionText {
  readonly title: string;
  /** Within a sentence, for example after "Could not". */
  readonly verb: string;
  readonly done: string;
}

export const bulkActionTexts: Readonly<Record<BulkAction, ActionText>> = {
  migrate: { title: "Migrate", verb: "migrate", done: "Migrated" },
  start: { title: "Start", verb: "start", done: "Started" },
  shutdown: { title: "Shut down", verb: "shut down", done: "Shutting down" },
  reboot: { title: "Reboot", verb: "reboot", done: "Rebooting" },
  reset: { title: "Reset", verb: "reset", done: "Reset" },
  suspend: { title: "Suspend", verb: "suspend", done: "Suspended" },
  resume: { title: "Resume", verb: "resume", done: "Resumed" },
  "power-off": { title: "Power off", verb: "power off", done: "Powered off" },
};
