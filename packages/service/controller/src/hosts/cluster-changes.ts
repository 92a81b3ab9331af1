/**
 * Compares two readings of a host and returns the differences as events. Pure.
 *
 * A VM is gone only if its host answered without it. The first answer of a host causes no VM events, because its VMs
 * existed before.
 */
import { failoverTaskId } from "@trunkline/model";
import type { ClusterEvent, HostName, Snapshot, UpdateRun, VmObservation } from "@trunkline/model";
import { isRebootingForUpdate } from "@trunkline/scheduler";
import type { HostReading } from "./snapshot-builder.ts";
import type { CurrentIntents } from "../state/current-intents.ts";

export function changesOf(before: HostReading, after: HostReading): readonly ClusterEvent[] {
  const { name, reach } = after.observation;
  const events: ClusterEvent[] = [];
  if (reach.kind !== before.observation.reach.kind) events.push({ kind: "host-reach", host: name, reach });
  if (reach.kind !== "up" || before.observation.observedAt === null) return events;
  const isCalm =
    before.vms.length === after.vms.length &&
    after.vms.every(({ id, power }, at) => id === before.vms[at]?.id && power === before.vms[at].power);
  if (isCalm) return events;
  const left = new Map(before.vms.map((vm) => [vm.id, vm]));
  for (const vm of after.vms) {
    const known = left.get(vm.id);
    left.delete(vm.id);
    if (known === undefined) events.push(vmEvent(name, vm, "appeared"));
    else if (known.power === "paused" && known.reason !== "starting-up" && vm.power === "running")
      events.push({ ...vmEvent(name, vm, "power"), isResumed: true });
    else if (known.power !== vm.power) events.push(vmEvent(name, vm, "power"));
  }
  for (const vm of left.values()) events.push(vmEvent(name, vm, "gone"));
  return events;
}

/** Marks the silence of a host that the controller has turned off, because the host has not failed. */
export function withOrder(
  event: ClusterEvent,
  isOffByOrder: (host: HostName) => boolean,
  run?: UpdateRun,
): ClusterEvent {
  if (event.kind !== "host-reach" || event.reach.kind !== "unreachable") return event;
  if (!isOffByOrder(event.host)) return event;
  const isRebooting = run?.hosts.some((one) => one.host === event.host && isRebootingForUpdate(one)) === true;
  return { ...event, isOrdered: true, ...(isRebooting && { isRebooting }) };
}

/** Marks the changes of VMs that only repeat a step of a failover: the start on the new host, and the end of the old copy. */
export function withFailover(
  event: ClusterEvent,
  { restarts, failures, away }: CurrentIntents,
  now: () => Snapshot,
): ClusterEvent {
  if (event.kind !== "vm") return event;
  const { vm, host } = event;
  const restart = restarts.get(vm);
  const failure =
    restart?.target === host && (event.change === "appeared" || event.power === "running")
      ? failures.get(restart.from)
      : undefined;
  if (failure !== undefined) return { ...event, taskId: failoverTaskId(failure) };
  const { failover, vms = [] } = away.get(host) ?? {};
  const isOldCopy =
    failover !== undefined &&
    (event.change === "gone" || event.power === "shutoff") &&
    vms.some((one) => one.vm === vm) &&
    now().vms.some((copy) => copy.id === vm && copy.host !== host && copy.power === "running");
  return isOldCopy ? { ...event, taskId: failover } : event;
}

function vmEvent(
  host: HostName,
  vm: VmObservation,
  change: "appeared" | "gone" | "power",
): Extract<ClusterEvent, { kind: "vm" }> {
  return { kind: "vm", vm: vm.id, vmName: vm.name, host, change, power: vm.power };
}
