import type { FailurePhase, RestartPhase } from "@trunkline/model";

export const failureTexts: Readonly<Record<FailurePhase | "up", string>> = {
  silent: "Unreachable",
  suspect: "Suspected failure",
  fencing: "Powering off",
  fenced: "Powered off, restarting VMs",
  emptied: "Powered off",
  returning: "Returning",
  unproven: "Confirmation required",
  up: "Recovered",
};

export const restartTexts: Readonly<Record<RestartPhase, string>> = {
  lost: "Queued",
  starting: "Starting",
  running: "Running",
  held: "On hold",
  "given-up": "Failed",
};
