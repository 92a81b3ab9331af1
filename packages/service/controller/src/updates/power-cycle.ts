/** Reads and switches the power of an empty host that does not return from its reboot. */
import { holdsMemory } from "@trunkline/model";
import type { HostPower, Snapshot, UpdatedHost } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { judgePower } from "../hosts/judge-power.ts";
import { assertOwnMachine } from "../hosts/own-machine.ts";

/** @returns null if the power of the host cannot or must not be cycled. */
export async function powerToCycle(
  world: World,
  { hosts, vms, automation }: Snapshot,
  { host, before, powerCycle }: UpdatedHost,
  signal: AbortSignal,
): Promise<HostPower | null> {
  const controls = world.power(host);
  const duties = controls.flatMap(({ can }) => can);
  if (!duties.includes("cut") || !duties.includes("wake")) return null;
  const { reach, holds = [] } = hosts.find(({ name }) => name === host) ?? {};
  const isSafe =
    !automation.paused &&
    reach?.kind === "unreachable" &&
    // Somebody may be working on a host in maintenance.
    holds.every(({ by }) => by !== "operator") &&
    // If no host answers, the controller itself may be disconnected.
    hosts.some((other) => other.reach.kind === "up") &&
    !vms.some((vm) => vm.host === host && holdsMemory(vm));
  const readings = await Promise.all(
    controls.filter(({ can }) => can.includes("tell")).map(async (control) => await control.read(signal)),
  );
  const { power } = judgePower(readings, { answers: false, ...(before && { hostUuid: before.hostUuid }) });
  // A host whose power was cut is switched on in any case.
  return isSafe || (powerCycle !== undefined && power === "off") ? power : null;
}

/** Tries the power controls in their order. @throws the error of the last one. */
export async function switchPower(
  world: World,
  { host, before }: UpdatedHost,
  duty: "cut" | "wake",
  signal: AbortSignal,
): Promise<void> {
  const controls = world.power(host).filter(({ can }) => can.includes(duty));
  for (const control of controls) {
    try {
      await assertOwnMachine(world, control, before?.hostUuid, signal);
      await (duty === "cut" ? control.powerOff("cut", signal) : control.powerOn(signal));
      return;
    } catch (error) {
      if (signal.aborted || control === controls.at(-1)) throw error;
    }
  }
}
