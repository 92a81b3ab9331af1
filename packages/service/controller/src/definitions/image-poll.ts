/** Reads the images of running VMs. On a host with many VMs, one command first shows which of them have changed. */
import type { HostName, VmId, VmObservation } from "@trunkline/model";
import type { World } from "@trunkline/ports";

const limits = {
  /** With fewer VMs on a host, libvirt is asked for each, which starts no process. */
  manyVms: 10,
  /** Timeout of the command. A slow shell must not delay the question to libvirt. */
  revisionsMs: 2_000,
} as const;

type PolledWorld = Pick<World, "hypervisor" | "processes" | "clock">;

export class ImagePoll {
  readonly #world: PolledWorld;
  /** The revision of each VM before the last read of its images. */
  readonly #revisions = new Map<HostName, ReadonlyMap<VmId, string | undefined>>();

  constructor(world: PolledWorld) {
    this.#world = world;
  }

  /** Omits the VMs that are proven to be unchanged since the last call, and busy ones. */
  async changed(
    host: HostName,
    vms: readonly Pick<VmObservation, "id" | "name">[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<VmId, readonly string[]>> {
    const hypervisor = this.#world.hypervisor(host);
    if (vms.length < limits.manyVms) return await hypervisor.activeImages(signal);
    const bounded = AbortSignal.any([signal, this.#world.clock.deadline(limits.revisionsMs)]);
    const listed = await this.#world.processes(host)?.vmRevisions(bounded);
    const current = new Map(
      vms.map(({ id, name }) => [id, listed?.known === true ? listed.value.get(name) : undefined]),
    );
    const before = this.#revisions.get(host);
    const due = new Set(
      [...current].flatMap(([id, revision]) => (revision !== undefined && revision === before?.get(id) ? [] : [id])),
    );
    const images = due.size === 0 ? new Map<VmId, readonly string[]>() : await hypervisor.activeImages(signal, due);
    this.#revisions.set(host, new Map([...current].filter(([id]) => !due.has(id) || images.has(id))));
    return images;
  }
}
