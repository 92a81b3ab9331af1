import { vmId } from "@trunkline/model";
import type { Renames, VmId } from "@trunkline/model";
import { bridgeIn, disksIn, nameIn } from "../host/definition-xml.ts";
import type { Copy, Host } from "../host/host.ts";
import { pace } from "../limits.ts";
import type { Answer } from "./connection.ts";
import { renamed, withBridges } from "../host/vm.ts";

type Operate = (host: Host, vm: VmId, answer: Answer<undefined>) => void;

export const startVm: Operate = (host, vm, answer) => {
  const definition = host.definitions.get(vm);
  if (host.copies.has(vm))
    answer.refuse("Requested operation is not valid: domain is already running", operationInvalid);
  else if (definition === undefined) answer.refuse(noDomain(vm), noDomainCode);
  else {
    const refusal = host.startRefusal(definition);
    const hangsMs = refusal === undefined ? host.startHangsMs?.(definition.vm) : undefined;
    if (refusal !== undefined) answer.refuse(refusal);
    else if (hangsMs === undefined) {
      const copy = host.boot(definition.vm);
      host.whenIdle(copy, () =>
        copy.isAlive ? answer.done(undefined) : answer.refuse("internal error: QEMU unexpectedly closed the monitor"),
      );
    } else
      host.onEnd(host.hangInStart(definition.vm, hangsMs), () =>
        answer.refuse(
          "internal error: process exited while connecting to monitor: error connecting: Connection timed out",
        ),
      );
  }
};

export const shutDownVm: Operate = (host, vm, answer) => {
  const copy = runningCopy(host, vm, answer);
  if (copy === undefined) return;
  host.shared.timers.after(pace.guestShutdownMs, () =>
    host.end(copy, "shut down by its guest", { reason: "shutdown", excuse: "an operator asked for it" }),
  );
  answer.done(undefined);
};

/** A reboot changes nothing in the simulation, because the same QEMU process continues. */
export const rebootVm: Operate = (host, vm, answer) => {
  if (runningCopy(host, vm, answer) !== undefined) answer.done(undefined);
};

export const powerOffVm: Operate = (host, vm, answer) => {
  const copy = runningCopy(host, vm, answer);
  if (copy === undefined) return;
  host.kill(copy, "powered off", { reason: "destroyed", excuse: "an operator asked for it" });
  host.whenIdle(copy, () => answer.done(undefined));
};

export const resetVm: Operate = (host, vm, answer) => {
  const copy = runningCopy(host, vm, answer);
  if (copy === undefined) return;
  copy.isHung = false;
  answer.done(undefined);
};

export function setAutostart(host: Host, vm: VmId, isOn: boolean, answer: Answer<undefined>): void {
  if (!host.definitions.has(vm)) {
    answer.refuse("Requested operation is not valid: cannot set autostart for transient domain", operationInvalid);
    return;
  }
  if (isOn) host.autostarted.add(vm);
  else host.autostarted.delete(vm);
  answer.done(undefined);
}

/** Uses only the UUID, the name, the bridges and the disks, because nothing else of a simulated VM changes. */
export function defineVm(host: Host, xml: string, answer: Answer<undefined>, renames?: Renames): void {
  const id = /<uuid>([^<]+)<\/uuid>/.exec(xml)?.[1] ?? "";
  const known = host.shared.vms.get(vmId(id));
  if (known === undefined) {
    answer.refuse("XML error: no VM of this cluster has that UUID");
    return;
  }
  const name = nameIn(xml) ?? known.name;
  const vm = name === known.name ? known : { ...known, name };
  const conflict = host.nameConflict(vm);
  if (conflict !== undefined) {
    answer.refuse(conflict);
    return;
  }
  const disks = disksIn(xml);
  const written = withBridges(vm, ({ mac }) => bridgeIn(xml, mac));
  host.define(...renamed(written, disks.size === 0 ? vm.disks : disks, renames));
  host.emit({ kind: "changed", vm: vm.id });
  answer.done(undefined);
}

/** Removes the definition of a VM. Refuses if the VM is running, because it would continue without a definition. */
export const undefineVm: Operate = (host, vm, answer) => {
  if (host.copies.has(vm)) {
    answer.refuse("Requested operation is not valid: domain is running", operationInvalid);
    return;
  }
  if (host.savedMemory.has(vm)) {
    answer.refuse(
      "Requested operation is not valid: Refusing to undefine while domain managed save image exists",
      operationInvalid,
    );
    return;
  }
  const snapshots = host.descriptions.get(vm)?.snapshots.length ?? 0;
  if (snapshots > 0) {
    const why = `cannot delete inactive domain with ${snapshots} snapshots`;
    answer.refuse(`Requested operation is not valid: ${why}`, operationInvalid);
    return;
  }
  host.autostarted.delete(vm);
  const definition = host.definitions.get(vm);
  if (definition !== undefined && host.undefine(definition.vm)) host.emit({ kind: "changed", vm });
  answer.done(undefined);
};

/** The first half of an offline migration. If the client ends before `undefineVm`, both hosts have the definition. */
export function receiveDefinition(
  source: Host,
  target: Host,
  vm: VmId,
  answer: Answer<undefined>,
  renames?: Renames,
): void {
  const definition = source.definitions.get(vm);
  const conflict = definition && target.nameConflict(definition.vm);
  if (definition === undefined) answer.refuse(noDomain(vm), noDomainCode);
  else if (conflict !== undefined) answer.refuse(conflict);
  else if (source.copies.has(vm) || target.copies.has(vm))
    answer.refuse("Requested operation is not valid: domain is running", operationInvalid);
  else {
    target.define(...renamed(definition.vm, definition.disks, renames));
    target.emit({ kind: "changed", vm });
    answer.done(undefined);
  }
}

export function runningCopy(host: Host, vm: VmId, answer: Answer<undefined>): Copy | undefined {
  const copy = host.copies.get(vm);
  if (copy === undefined && host.definitions.has(vm))
    answer.refuse("Requested operation is not valid: domain is not running", operationInvalid);
  else if (copy === undefined) answer.refuse(noDomain(vm), noDomainCode);
  return copy;
}

export const noDomain = (vm: VmId): string => `Domain not found: no domain with matching uuid '${vm}'`;
/** VIR_ERR_NO_DOMAIN, VIR_ERR_OPERATION_INVALID (libvirt, virterror.h). */
export const noDomainCode = 42;
export const operationInvalid = 55;
