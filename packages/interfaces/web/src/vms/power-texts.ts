import type { VmPowerAction, VmEntry } from "@trunkline/model";
import { isOffered } from "../show/refusal.ts";

export const powerActions: readonly VmPowerAction[] = [
  "start",
  "shutdown",
  "reboot",
  "reset",
  "suspend",
  "resume",
  "power-off",
];

/** Actions that fit the state of the VM, including those that something prevents at the moment. */
export const powerActionsOf = ({ activity }: VmEntry): readonly VmPowerAction[] =>
  powerActions.filter((action) => isOffered(activity.actions[action]));

/** A start asks for the host, and all other actions except `resume` for a confirmation. */
export const hasDialog = (action: VmPowerAction): boolean => action !== "resume";

export const isHarmless = (action: VmPowerAction): boolean => action === "start" || action === "resume";

export const vanishes = " The VM is transient and disappears when it stops.";

/** Effects of an action, for one VM or several. */
export const powerEffects: Readonly<Record<VmPowerAction, { readonly one: string; readonly many: string }>> = {
  start: { one: "The VM starts.", many: "The VMs start on the hosts with the most free capacity, a few at a time." },
  shutdown: {
    one: "The guest shuts down and its services end.",
    many: "The guests shut down and their services end.",
  },
  reboot: {
    one: "The guest restarts. Its services are unavailable until it is back.",
    many: "The guests restart. Their services are unavailable until they are back.",
  },
  reset: {
    one: "The VM restarts immediately and unsaved data is lost. If the guest still responds, reboot it instead.",
    many: "The VMs restart immediately and unsaved data is lost. If the guests still respond, reboot them instead.",
  },
  suspend: {
    one: "The VM pauses and keeps its memory on the host. Its services are unavailable until you resume it.",
    many: "The VMs pause and keep their memory on their hosts. Their services are unavailable until you resume them.",
  },
  resume: { one: "The VM continues where it was suspended.", many: "The VMs continue where they were suspended." },
  "power-off": {
    one: "The VM stops immediately and unsaved data is lost. If the guest still responds, shut it down instead.",
    many: "The VMs stop immediately and unsaved data is lost. If the guests still respond, shut them down instead.",
  },
};
