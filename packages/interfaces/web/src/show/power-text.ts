import type { PowerState } from "@trunkline/model";

export const powerTexts: Readonly<Record<PowerState, string>> = {
  running: "Running",
  paused: "Paused",
  shutoff: "Powered off",
  crashed: "Crashed",
  other: "Other",
};
