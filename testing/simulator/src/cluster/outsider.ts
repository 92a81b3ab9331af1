/**
 * What administrators, provisioning tools and the kernel do to a cluster without Trunkline. The ledger does not count
 * these starts and stops as violations. Actions on a VM that does not run on the given host do nothing.
 */
import { vmId } from "@trunkline/model";
import type { PowerReason } from "@trunkline/model";
import type { Copy, Ending, Host } from "../host/host.ts";
import type { PowerSupply } from "../host/power-supply.ts";
import { folderOf } from "../host/storage.ts";
import type { Vm } from "../host/vm.ts";
import { pace } from "../limits.ts";

interface Cluster {
  readonly hosts: readonly Host[];
  host(name: string): Host;
  supply(host: string): PowerSupply;
  vm(name: string): Vm;
}

export interface HostShutdown {
  /** ON_SHUTDOWN of libvirt-guests. Default: shutdown. */
  readonly guests?: "shutdown" | "save";
  /** Time from the end of the guests until the host is off. Default: 10 s. */
  readonly offAfterMs?: number;
}

export class Outsider {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Lets a port of a switch carry exactly these VLANs. */
  setTrunk(device: string, port: string, trunks: readonly number[]): void {
    for (const bridge of this.#cluster.hosts[0]?.shared.network.devices.get(device)?.bridges ?? [])
      bridge.ports = bridge.ports.map((one) =>
        one.name === port ? { ...one, vlans: { kind: "trunk", trunks } } : one,
      );
  }

  /** Like `virsh start`. @returns why the host refuses; undefined if the VM runs. */
  start(vm: string, name: string): string | undefined {
    const host = this.#cluster.host(name);
    return host.answers ? host.start(this.#cluster.vm(vm).id, "outsider") : noAnswer;
  }

  /** Like `start`, but first gives the host a definition unless it has one, as `virsh migrate` leaves it behind. */
  startOldDefinition(vm: string, name: string): string | undefined {
    const [host, found] = [this.#cluster.host(name), this.#cluster.vm(vm)];
    return (host.definitions.has(found.id) ? undefined : define(host, found)) ?? this.start(vm, name);
  }

  /** Defines a VM with a new UUID, and the disks and MAC addresses of another VM. @throws if the host refuses. */
  defineCopy(vm: string, hostName: string, name?: string): Vm {
    const [host, original] = [this.#cluster.host(hostName), this.#cluster.vm(vm)];
    const { random, vms, ledger } = host.shared;
    const copy = { ...original, id: vmId(random.uuid()), name: name ?? original.name, persistent: true };
    const refusal = define(host, copy);
    if (refusal !== undefined) throw new Error(refusal);
    vms.set(copy.id, copy);
    ledger.open(copy.id, copy.name);
    return copy;
  }

  killQemu(vm: string, host: string, signal: "SIGKILL" | "SIGTERM" = "SIGKILL"): void {
    const stateReason = signal === "SIGTERM" ? "shutdown" : "crashed";
    this.#end(vm, host, `ended by ${signal}`, { reason: "crashed", stateReason });
  }

  /** Pauses a guest as QEMU or libvirt do by themselves. */
  halt(vm: string, hostName: string, reason: PowerReason): void {
    const host = this.#cluster.host(hostName);
    const copy = host.copies.get(this.#cluster.vm(vm).id);
    if (copy !== undefined) host.pause(copy, reason);
  }

  shutDownGuest(vm: string, host: string): void {
    this.#end(vm, host, "shut down by its guest", { reason: "shutdown" });
  }

  destroy(vm: string, host: string): void {
    this.#end(vm, host, "destroyed with virsh", { reason: "destroyed" });
  }

  /** Like `qemu-io` on a disk of a stopped VM. @returns why the write is refused; undefined if it is acknowledged. */
  writeImage(vm: string, name: string, disk: string): string | undefined {
    const host = this.#cluster.host(name);
    const { storage, disks, timers } = host.shared;
    const path = host.definitions.get(this.#cluster.vm(vm).id)?.disks.get(disk)?.path;
    const image = path === undefined || host.power !== "on" ? undefined : storage.find(host.spec, path);
    if (image === undefined) return "No such file or directory";
    if (disks.isOpen(image)) return 'Failed to get "write" lock';
    image.writtenMs = timers.nowMs();
    disks.setNewest(image);
    return undefined;
  }

  /** Writes a file that leaves this share of a storage pool free. @returns the function that deletes the file. */
  fillPool(name: string, pool: string, freeShare: number): () => void {
    const { spec, shared } = this.#cluster.host(name);
    const { capacityBytes, availableBytes } = shared.storage.room(spec, pool);
    const heldBytes = Math.max(0, availableBytes - capacityBytes * freeShare);
    const path = `${folderOf(pool)}/backup-${shared.timers.nowMs()}.tar`;
    shared.storage.write(spec, path, path, { format: "raw", capacityBytes: heldBytes, heldBytes });
    return () => shared.storage.remove(spec, path);
  }

  /** Like `virsh managedsave`, which refuses transient VMs and VMs with a job. */
  save(vm: string, name: string): void {
    const [host, { id }] = [this.#cluster.host(name), this.#cluster.vm(vm)];
    const copy = host.copies.get(id);
    if (copy?.job !== "none" || !host.definitions.has(id) || !host.answers) return;
    if (copy.power === "running") host.pause(copy, "user");
    host.savedMemory.set(id, copy.memory.counter);
    this.#end(vm, name, "saved", { reason: "saved" });
  }

  /** Like `poweroff` with libvirt-guests. Paused and hung guests ignore the request, and lose their power. */
  shutDownHost(name: string, { guests = "shutdown", offAfterMs = pace.afterGuestsMs }: HostShutdown = {}): void {
    const host = this.#cluster.host(name);
    if (host.power !== "on") return;
    const { bootId, shared } = host;
    const after = (ms: number, step: () => void): void =>
      void shared.timers.after(ms, () => {
        if (host.power === "on" && host.bootId === bootId) step();
      });
    const ids = [...host.copies.values()].flatMap(({ vm, power }) => (power === "running" ? vm.id : []));
    host.guestsAtShutdown = ids;
    after(pace.guestShutdownMs, () => {
      for (const id of ids)
        if (guests === "save") this.save(id, name);
        else if (isListening(host.copies.get(id))) this.shutDownGuest(id, name);
    });
    after(pace.guestShutdownMs + offAfterMs, () => host.turnOff("off", `${name} was shut down`));
  }

  /** The host loses its power, and boots without any VM. Its images stay. */
  reinstall(name: string): void {
    const host = this.#cluster.host(name);
    host.turnOff("off", `${name} was reinstalled`);
    for (const { vm } of host.definitions.values()) host.undefine(vm);
    host.autostarted.clear();
    host.savedMemory.clear();
    host.guestsAtShutdown = [];
    this.#cluster.supply(name).turnOn();
  }

  /** Like `virsh domrename`. @returns why the host refuses, or undefined. */
  rename(vm: string, hostName: string, name: string): string | undefined {
    const [host, { id }] = [this.#cluster.host(hostName), this.#cluster.vm(vm)];
    const definition = host.definitions.get(id);
    if (!host.answers) return noAnswer;
    if (definition === undefined) return "Domain not found";
    if (host.copies.has(id)) return "cannot rename active domain";
    if (host.savedMemory.has(id)) return "domain with a managed saved state can't be renamed";
    if ([...host.definitions.values(), ...host.copies.values()].some((other) => other.vm.name === name))
      return `domain with name '${name}' already exists`;
    const renamed = { ...definition.vm, name };
    host.shared.vms.set(id, renamed);
    host.define(renamed, definition.disks);
    host.emit({ kind: "changed", vm: id });
    return undefined;
  }

  /** The inventory keeps the old address, at which the host answers no pings and accepts no migrations. */
  changeAddress(host: string, address: string): void {
    this.#cluster.host(host).migrationAddress = address;
  }

  #end(vm: string, name: string, how: string, ending: Ending): void {
    const host = this.#cluster.host(name);
    const copy = host.copies.get(this.#cluster.vm(vm).id);
    if (copy !== undefined) host.end(copy, how, { ...ending, isByOutsider: true, excuse: "an outsider ended it" });
  }
}

function define(host: Host, vm: Vm): string | undefined {
  const refusal = host.answers ? host.nameConflict(vm) : noAnswer;
  if (refusal !== undefined) return refusal;
  host.define(vm);
  host.emit({ kind: "changed", vm: vm.id });
  return undefined;
}

const isListening = (copy: Copy | undefined): boolean => copy?.power === "running" && !copy.isHung;

const noAnswer = "libvirt does not answer";
