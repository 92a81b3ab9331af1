/**
 * Files that the processes of a host's management controller exchange. IPMI and Redfish write orders to a file, and the
 * firmware writes the power state. Each process therefore works while the others are stopped.
 */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { NodePlan } from "../topology/lab-plan.ts";

export type HostOrder = "on" | "shut-down" | "cut";

/**
 * Simulated faults: reporting the wrong power state ("says-off", "says-on"), ignoring a power-on order ("stays-off"),
 * and powering on without booting ("never-boots").
 */
export type ControllerFault = "says-off" | "says-on" | "stays-off" | "never-boots";

export const USER = "trunkline";

export type ControllerFiles = {
  readonly password: string;
  readonly certificate: string;
  readonly key: string;
  readonly ready: string;
  readonly power: string;
  readonly said: string;
  readonly order: string;
  readonly fault: string;
};

export function filesOf({ folder }: Pick<NodePlan, "folder">): ControllerFiles {
  const file = (name: string): string => join(folder, name);
  return {
    password: file("password"),
    certificate: file("certificate.pem"),
    key: file("key.pem"),
    ready: file("ready"),
    power: file("power"),
    said: file("said"),
    order: file("order"),
    fault: file("fault"),
  };
}

/** Without a power file the host is on, because `up` starts it. */
export const powerOf = (controller: NodePlan | undefined): "on" | "off" =>
  controller !== undefined && textOf(filesOf(controller).power) === "off" ? "off" : "on";

export const faultOf = (controller: NodePlan): string | undefined => textOf(filesOf(controller).fault);

export function writeAtomically(path: string, content: string): void {
  writeFileSync(`${path}.new`, content, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

export function takeOrder(controller: NodePlan): HostOrder | undefined {
  const { order } = filesOf(controller);
  const text = textOf(order);
  if (text === undefined) return undefined;
  rmSync(order, { force: true });
  return text === "on" || text === "shut-down" || text === "cut" ? text : undefined;
}

/** True if the operating system of the host has ordered a reboot since the last call (host/software.sh). */
export function takeReboot({ folder }: NodePlan): boolean {
  const order = join(folder, "run/reboot-order");
  if (!existsSync(order)) return false;
  rmSync(order, { force: true });
  return true;
}

export function textOf(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8").trim();
  } catch {
    return undefined;
  }
}

/** Returns a command prefix that fails like ssh while the host is off. */
export const whilePowered = (controller: NodePlan, enter: readonly string[]): readonly string[] => [
  "sh",
  "-c",
  'if [ "$(cat "$0" 2>/dev/null)" = off ]; then echo "No route to host" >&2; exit 255; fi; exec "$@"',
  filesOf(controller).power,
  ...enter,
];
