/**
 * Finds VMs that are defined on a second host, for example after `virsh migrate --persistent`. Such a definition
 * becomes outdated, and with autostart its host would start the VM a second time.
 */
import type { HostName, SecondDefinition, Snapshot, VmDisk, VmId, VmObservation } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { compareBackings } from "../facts/disks/disk-compare.ts";
import { nameOf } from "../facts/disks/disk-identity.ts";
import { isWrittenTo } from "../facts/disks/disk-place.ts";
import { vmLimits } from "./limits.ts";
import { sharedLimits } from "@trunkline/ports";

const limits = {
  /** Minimum age of a second definition before it is reported, because every migration creates one for a short time. */
  secondDefinitionMs: 50_000,
} as const;

type AskedWorld = Pick<World, "hypervisor" | "files" | "clock">;

interface Found {
  readonly definition: SecondDefinition;
  readonly sinceMs: number;
  readonly readMs: number;
}

interface Copies {
  readonly vm: VmId;
  /** Host that runs the VM or has its newest definition. */
  readonly place: HostName;
  readonly host: HostName;
}

export class SecondDefinitions {
  readonly #world: AskedWorld;
  #found: ReadonlyMap<string, Found> = new Map();

  constructor(world: AskedWorld) {
    this.#world = world;
  }

  all(): readonly SecondDefinition[] {
    return [...this.#found.values()].map(({ definition }) => definition);
  }

  notAutostarted({ vm, host }: Pick<SecondDefinition, "vm" | "host">): void {
    const key = `${vm} ${host}`;
    const found = this.#found.get(key);
    if (found === undefined) return;
    this.#found = new Map(this.#found).set(key, {
      ...found,
      definition: { ...found.definition, isAutostarted: false },
    });
  }

  lasting(): readonly SecondDefinition[] {
    const beforeMs = this.#world.clock.nowMs() - limits.secondDefinitionMs;
    return [...this.#found.values()].flatMap(({ definition, sinceMs }) => (sinceMs <= beforeMs ? [definition] : []));
  }

  /** @param homeOf host with the newest definition of a stopped VM. */
  async round(
    { vms, hosts }: Pick<Snapshot, "hosts" | "vms">,
    homeOf: (vm: VmId) => HostName | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const up = new Set(hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : [])));
    const next = new Map<string, Found>();
    for (const [id, copies] of Map.groupBy(vms, (vm) => vm.id)) {
      if (copies.length < 2) continue;
      const place = (copies.find(({ power }) => power !== "shutoff") ?? copies.find(({ host }) => host === homeOf(id)))
        ?.host;
      if (place === undefined) continue;
      for (const copy of copies) {
        if (copy.host === place || copy.power !== "shutoff" || copy.isLastSeen || !up.has(copy.host)) continue;
        const key = `${id} ${copy.host}`;
        const known = this.#found.get(key);
        const isFresh = known !== undefined && this.#world.clock.nowMs() - known.readMs < vmLimits.definitionAgeMs;
        const found =
          isFresh && known.definition.place === place ? known : await this.#read(copy, place, known, signal);
        if (found !== undefined) next.set(key, found);
      }
    }
    this.#found = next;
  }

  async #read(
    { id, name, host }: VmObservation,
    place: HostName,
    before: Found | undefined,
    signal: AbortSignal,
  ): Promise<Found | undefined> {
    const { clock } = this.#world;
    const bound = (): AbortSignal => AbortSignal.any([signal, clock.deadline(sharedLimits.questionMs)]);
    const ask = async () => await this.#world.hypervisor(host).storedDefinition(id, bound());
    // Try twice: if the host reboots before the next round, it may start the outdated VM.
    const stored = await ask()
      .catch(ask)
      .catch(() => undefined);
    if (stored === undefined) return undefined;
    const otherDisks = await disksOnlyOn(this.#world, { vm: id, place, host }, bound()).catch(() => []);
    const since = before?.definition.since ?? clock.timestamp();
    const { isAutostarted, hasSavedMemory = false } = stored;
    const definition = { vm: id, name, host, place, isAutostarted, hasSavedMemory, otherDisks, since };
    return { definition, sinceMs: before?.sinceMs ?? clock.nowMs(), readMs: clock.nowMs() };
  }
}

/**
 * Returns disks of the other copy that may differ from the VM's own. Their data may not be referenced anywhere else.
 * @throws host.unreachable, host.failed.
 */
export async function disksOnlyOn(
  world: AskedWorld,
  { vm, place, host }: Copies,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const [own, other, stored] = await Promise.all([
    world.hypervisor(place).describeVm(vm, signal),
    world.hypervisor(host).describeVm(vm, signal),
    world.hypervisor(host).storedDefinition(vm, signal),
  ]);
  const disks = [...(other?.disks ?? []), ...(stored?.description.disks ?? [])].filter(isWrittenTo);
  const named = new Map(disks.map((disk) => [nameOf(disk.backing), disk]));
  const kept = await Promise.all(
    [...named].map(async ([name, disk]) => {
      if (disk.backing.kind === "empty") return [];
      const twin = own?.disks.find(({ target }) => target === disk.target);
      return twin !== undefined && (await isOneDisk(world, [place, twin], [host, disk], signal)) ? [] : [name];
    }),
  );
  return kept.flat();
}

async function isOneDisk(
  world: AskedWorld,
  [place, own]: readonly [HostName, VmDisk],
  [host, other]: readonly [HostName, VmDisk],
  signal: AbortSignal,
): Promise<boolean> {
  const found = await compareBackings(
    [world.files(place), own.backing],
    [world.files(host), other.backing],
    true,
    signal,
  );
  return found.kind === "same";
}
