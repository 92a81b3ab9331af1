/**
 * Looks for signs that the guest has run on a target that no longer has it. libvirt answers like a host that never had
 * the VM after a restart of the host, and after somebody has removed the definition or migrated the VM on.
 */
import type { HostAnswers, RunTraces } from "@trunkline/migration";
import { holdsMemory } from "@trunkline/model";
import type { HostName, MoveRequest } from "@trunkline/model";
import type { Journal, World } from "@trunkline/ports";
import { hasStartedSince } from "../../hosts/host-uptime.ts";

const limits = {
  /** Longest time that a paused guest waits for hosts that take no part in its migration. */
  otherHostsMs: 2_000,
} as const;

/** Adds the traces to the answers. Asks the hosts only if the source's paused copy is the last one. */
export async function withRunTraces(
  world: World,
  journal: Journal,
  request: MoveRequest,
  answers: HostAnswers,
  signal: AbortSignal,
): Promise<HostAnswers> {
  const { source, target } = answers;
  const isEmpty = target.kind === "absent" || (target.kind === "present" && target.power === "shutoff");
  if (!isEmpty || source.kind !== "present" || source.power !== "paused") return answers;
  // Such a migration may have failed before the target started QEMU, and all traces would be those of earlier runs.
  if (request.driver === "peer-to-peer" && source.reason !== "migration") return answers;
  const begun = (await journal.transitions(request.id)).findLast(({ event }) => event?.kind === "start");
  const [wasHostOff, lastEnd, thirdHost] = await Promise.all([
    begun && hasStartedSince(world, request.target, begun.at, signal),
    world.processes(request.target)?.lastVmEnd(request.vmName, signal),
    thirdHostOf(world, request, signal),
  ]);
  const loggedEnd = endsOfGuests.find((end) => lastEnd?.known === true && lastEnd.value === end);
  return {
    ...answers,
    target: wasHostOff === true && target.kind === "absent" ? { kind: "absent", wasHostOff } : target,
    traces: { isPersistent: request.isPersistent, loggedEnd, thirdHost },
  };
}

/** libvirt ends a copy that still waits for Finish with `destroyed`, `failed`, `crashed` or `daemon`. */
const endsOfGuests: readonly RunTraces["loggedEnd"][] = ["shutdown", "saved", "migrated"];

async function thirdHostOf(
  world: World,
  { vm, source, target }: MoveRequest,
  signal: AbortSignal,
): Promise<HostName | undefined> {
  const inTime = AbortSignal.any([signal, world.clock.deadline(limits.otherHostsMs)]);
  const others = world.inventory.hosts.map(({ name }) => name).filter((name) => name !== source && name !== target);
  const states = await Promise.all(others.map(async (name) => await world.hypervisor(name).domainState(vm, inTime)));
  return others[states.findIndex((state) => state.kind === "present" && holdsMemory(state))];
}
