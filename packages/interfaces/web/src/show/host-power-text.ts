import type { StandbyPhase } from "@trunkline/model";

export const standbyTexts: Readonly<Record<StandbyPhase, string>> = {
  awake: "On",
  emptying: "Evacuating",
  "turning-off": "Powering off",
  asleep: "Standby",
  waking: "Waking up",
  checking: "Checking network",
  lost: "Unknown",
};
