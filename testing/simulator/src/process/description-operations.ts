/** Snapshots and checkpoints. Error texts and codes are those of libvirt. */
import type { VmCheckpoint, VmId, VmSnapshot } from "@trunkline/model";
import { noDescriptions } from "../host/descriptions.ts";
import type { Descriptions } from "../host/descriptions.ts";
import type { Host } from "../host/host.ts";
import type { Answer } from "./connection.ts";
import { noDomain, noDomainCode, operationInvalid } from "./vm-operations.ts";

export function descriptions(host: Host, vm: VmId, answer: Answer<Descriptions>): void {
  if (host.copies.has(vm) || host.definitions.has(vm)) answer.done(host.descriptions.get(vm) ?? noDescriptions);
  else answer.refuse(noDomain(vm), noDomainCode);
}

export function forgetSnapshot(host: Host, vm: VmId, name: string, answer: Answer<undefined>): void {
  const known = knownOf(host, vm, answer);
  if (known === undefined) return;
  host.descriptions.set(vm, { ...known, snapshots: known.snapshots.filter((one) => one.name !== name) });
  answer.done(undefined);
}

export function restoreSnapshot(host: Host, vm: VmId, snapshot: VmSnapshot, answer: Answer<undefined>): void {
  const known = knownOf(host, vm, answer);
  if (known === undefined) return;
  const { name, parent, isCurrent } = snapshot;
  const others = known.snapshots.filter((one) => one.name !== name);
  if (parent !== undefined && !others.some((one) => one.name === parent)) {
    answer.refuse(`invalid argument: parent ${parent} for snapshot ${name} not found`, invalidArgument);
    return;
  }
  const rest = isCurrent ? others.map((one) => ({ ...one, isCurrent: false })) : others;
  host.descriptions.set(vm, { ...known, snapshots: [...rest, snapshot] });
  answer.done(undefined);
}

export function restoreCheckpoint(host: Host, vm: VmId, checkpoint: VmCheckpoint, answer: Answer<undefined>): void {
  const known = knownOf(host, vm, answer);
  if (known === undefined) return;
  const others = known.checkpoints.filter(({ name }) => name !== checkpoint.name);
  host.descriptions.set(vm, { ...known, checkpoints: [...others, checkpoint] });
  answer.done(undefined);
}

/** @returns true after a refusal. Snapshots prevent a migration (qemuMigrationSrcIsAllowed). */
export function refusesSnapshots(host: Host, vm: VmId, answer: Answer<never>): boolean {
  const count = host.descriptions.get(vm)?.snapshots.length ?? 0;
  if (count > 0)
    answer.refuse(`Requested operation is not valid: cannot migrate domain with ${count} snapshots`, operationInvalid);
  return count > 0;
}

function knownOf(host: Host, vm: VmId, answer: Answer<undefined>): Descriptions | undefined {
  const job = host.copies.get(vm)?.job ?? "none";
  if (!host.copies.has(vm) && !host.definitions.has(vm)) answer.refuse(noDomain(vm), noDomainCode);
  else if (job !== "none") answer.refuse("Timed out during operation: cannot acquire state change lock", timedOut);
  else return host.descriptions.get(vm) ?? noDescriptions;
  return undefined;
}

const invalidArgument = 8;
const timedOut = 68;
