import { rmSync } from "node:fs";
import type { LabContext } from "../context.ts";
import { hostOf } from "../guest/guests.ts";
import { LabError } from "../lab-error.ts";
import { signalProcess } from "../process/identity.ts";
import type { NodePlan } from "../topology/lab-plan.ts";
import { filesOf, powerOf, writeAtomically } from "./controller-files.ts";
import type { ControllerFault } from "./controller-files.ts";
import { issueControllerCertificate } from "./controller.ts";

export type LabPower = {
  /** Actual power state, independent of the management controller. */
  readonly hostPower: (host: string) => "on" | "off";
  /** Simulates pulling or plugging in the power cable. Returns before the host is off or on. */
  readonly switchPower: (host: string, order: "on" | "cut") => void;
  readonly breakPower: (host: string, fault: ControllerFault | undefined) => void;
  readonly silenceController: (host: string) => void;
  readonly wakeController: (host: string) => void;
  /** Replaces the certificate of the Redfish service. With 0 days it has already expired. */
  readonly renewController: (host: string, days: number) => Promise<void>;
};

export function labPower({ plan, state }: LabContext): LabPower {
  const controllerOf = (host: string): NodePlan => {
    const { controller } = hostOf(plan, host);
    if (controller !== undefined) return controller;
    throw new LabError("lab.not-found", `The host ${host} of the lab ${plan.lab} has no management controller`, {
      hint: "Set `bmc: true` for the host in the topology, and build the lab again.",
    });
  };
  const signalAll = (host: string, signal: "SIGSTOP" | "SIGCONT"): void => {
    const { name } = controllerOf(host);
    for (const known of state.state.processes) if (known.node === name) signalProcess(known, signal);
  };
  return {
    hostPower: (host) => powerOf(hostOf(plan, host).controller),
    switchPower: (host, order) => {
      writeAtomically(filesOf(controllerOf(host)).order, order);
    },
    breakPower: (host, fault) => {
      const files = filesOf(controllerOf(host));
      if (fault === undefined) rmSync(files.fault, { force: true });
      else writeAtomically(files.fault, fault);
    },
    silenceController: (host) => signalAll(host, "SIGSTOP"),
    wakeController: (host) => signalAll(host, "SIGCONT"),
    renewController: async (host, days) => issueControllerCertificate(controllerOf(host), days),
  };
}
