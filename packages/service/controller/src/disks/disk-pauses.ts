/**
 * Knows the VMs that a full or failed disk has paused, until they run or stop. libvirt forgets the reason of a pause in a
 * migration, so the reason is stored.
 */
import type { DiskPause, HostDiskPauses, HostName, Snapshot, VmId, VmObservation } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { withOwnSignal } from "../concurrency/own-signal.ts";
import type { StoppedByDisk } from "../plane/storage-plane.ts";
import type { HostParts } from "../state/host-records.ts";

const limits = {
  /** Interval between reads of the disk errors of VMs that stay paused, and between attempts to store them. */
  diskErrorsMs: 15_000,
  /** Longest time in which neither host lists a migrating VM as paused, because the hosts are read one by one. */
  migrationGapMs: 10_000,
} as const;

type Pause = DiskPause & { readonly host: HostName };
type Cluster = Pick<Snapshot, "hosts" | "vms">;

export class DiskPauses {
  readonly #world: Pick<World, "hypervisor" | "clock">;
  readonly #stored: HostParts<HostDiskPauses>;
  /** Undefined before the first round. Stays current if the store fails, whose disk may be full as well. */
  #pauses: readonly Pause[] | undefined;
  #asked = { vms: "", atMs: -Infinity };
  #written = { pauses: "[]", atMs: -Infinity };
  #goneSinceMs = new Map<VmId, number>();

  constructor(world: Pick<World, "hypervisor" | "clock">, stored: HostParts<HostDiskPauses>) {
    this.#world = world;
    this.#stored = stored;
  }

  get current(): readonly StoppedByDisk[] {
    return this.#known();
  }

  #known(): readonly Pause[] {
    return this.#pauses ?? this.#stored.all().flatMap(({ host, pauses }) => pauses.map((one) => ({ ...one, host })));
  }

  /** Asks only hosts with such VMs. @throws store.failed. */
  async round(cluster: Cluster, signal: AbortSignal): Promise<void> {
    const reported = await this.#read(cluster, signal);
    const older = this.#known().filter(({ vm }) => !reported.some((pause) => pause.vm === vm));
    const nowMs = this.#world.clock.nowMs();
    const goneSinceMs = new Map<VmId, number>();
    const lasting = older.flatMap((pause) => {
      const next = pauseAfter(pause, cluster);
      if (next !== "gone") return next === "running" ? [] : [next];
      const sinceMs = this.#goneSinceMs.get(pause.vm) ?? nowMs;
      goneSinceMs.set(pause.vm, sinceMs);
      return nowMs - sinceMs < limits.migrationGapMs ? [pause] : [];
    });
    this.#goneSinceMs = goneSinceMs;
    this.#pauses = [...reported, ...lasting];
    await this.#write(this.#pauses);
  }

  async #read({ vms }: Cluster, signal: AbortSignal): Promise<readonly Pause[]> {
    const { clock } = this.#world;
    const paused = vms.filter(isPausedByDisk);
    const asked = { vms: paused.map(({ id, host }) => `${id} ${host}`).join(), atMs: clock.nowMs() };
    if (asked.vms === this.#asked.vms && asked.atMs - this.#asked.atMs < limits.diskErrorsMs) return [];
    this.#asked = asked;
    const byHost = Map.groupBy(paused, ({ host }) => host);
    const found = new Map<HostName, readonly Pause[]>();
    const ask = async (host: HostName, own: AbortSignal): Promise<void> => {
      const bounded = AbortSignal.any([own, clock.deadline(sharedLimits.questionMs)]);
      const errors = await this.#world
        .hypervisor(host)
        .diskErrors?.(bounded)
        .catch(() => undefined);
      const pauses = (errors ?? []).flatMap(({ vm, target, reason }) => {
        const vmName = byHost.get(host)?.find(({ id }) => id === vm)?.name;
        return vmName === undefined ? [] : [{ vm, vmName, target, reason, host }];
      });
      found.set(host, pauses);
    };
    const hosts = [...byHost.keys()];
    await Promise.all(hosts.map(async (host) => await withOwnSignal(signal, async (own) => await ask(host, own))));
    return hosts.flatMap((host) => found.get(host) ?? []);
  }

  /** Writes before it removes, so that a crash cannot lose the pause of a VM that has migrated. */
  async #write(pauses: readonly Pause[]): Promise<void> {
    const written = { pauses: JSON.stringify(pauses), atMs: this.#world.clock.nowMs() };
    if (written.pauses === this.#written.pauses && written.atMs - this.#written.atMs < limits.diskErrorsMs) return;
    this.#written = written;
    const byHost = Map.groupBy(pauses, ({ host }) => host);
    for (const [host, own] of byHost) {
      const record = { host, pauses: own.map(({ vm, vmName, target, reason }) => ({ vm, vmName, target, reason })) };
      if (JSON.stringify(record) !== JSON.stringify(this.#stored.get(host))) await this.#stored.put(record);
    }
    for (const { host } of this.#stored.all()) if (!byHost.has(host)) await this.#stored.remove(host);
  }
}

const isPausedByDisk = ({ power, reason, isLastSeen }: VmObservation): boolean =>
  power === "paused" && reason === "io-error" && !isLastSeen;

/** Returns the pause at the VM's present host, or why it has ended. A host that was not read ends nothing. Pure. */
function pauseAfter(pause: Pause, { hosts, vms }: Cluster): Pause | "running" | "gone" {
  const copies = vms.filter(({ id }) => id === pause.vm);
  const observed = copies.filter(({ isLastSeen }) => !isLastSeen);
  const isRunning = observed.some(({ power }) => power === "running");
  if (isRunning && !observed.some(isPausedByDisk)) return "running";
  const paused = (observed.some(isPaused) ? observed : copies).filter(isPaused);
  const copy = paused.find(({ host }) => host === pause.host) ?? paused[0];
  if (copy !== undefined) return { ...pause, vmName: copy.name, host: copy.host };
  const unread = hosts.filter(({ figures }) => figures === null);
  return unread.some(({ name }) => name === pause.host || copies.length === 0) ? pause : "gone";
}

const isPaused = ({ power }: VmObservation): boolean => power === "paused";
