/** Reads the processors, storages and replication jobs of the nodes. */
import { defined, hostName } from "@trunkline/model";
import type { ManagedHost, ManagedProcessor, ManagedVm } from "@trunkline/model";
import type { z } from "zod";
import { inParallel } from "../cycle.ts";
import { nodeStatus, replicationStates, wordsOf } from "./answers.ts";
import type { ReplicationJob, Resource } from "./answers.ts";
import { nodePath } from "./api.ts";

/** Returns undefined if the node reports an error. */
type Ask = <Schema extends z.ZodType>(path: string, schema: Schema) => Promise<z.output<Schema> | undefined>;

export class NodeEquipment {
  readonly #processors = new Map<string, { readonly uptime: number; readonly processor?: ManagedProcessor }>();
  #jobs: ReadonlyMap<string, readonly ReplicationJob[]> = new Map();
  #currentJobs: ReadonlySet<string> = new Set();

  /** @param nodes the resources of the nodes that answer. */
  async update(nodes: readonly Resource[], jobs: readonly ReplicationJob[], ask: Ask): Promise<void> {
    const current = new Set<string>();
    await inParallel(nodes, async ({ node = "", uptime = 0 }) => {
      const known = this.#processors.get(node);
      // A processor changes only with a restart.
      let processor = known !== undefined && uptime >= known.uptime ? known.processor : undefined;
      if (processor === undefined) {
        const cpu = (await ask(`${nodePath(node)}/status`, nodeStatus))?.cpuinfo;
        processor = cpu && defined({ ...cpu, flags: wordsOf(cpu.flags) });
      }
      this.#processors.set(node, { uptime, processor });
      const states = jobs.length === 0 ? [] : await ask(`${nodePath(node)}/replication`, replicationStates);
      for (const { id, last_sync = 0, fail_count = 0 } of states ?? [])
        if (last_sync > 0 && fail_count === 0) current.add(id);
    });
    this.#jobs = Map.groupBy(jobs, ({ guest }) => guest);
    this.#currentJobs = current;
  }

  /** @param resources those of the node. */
  ofNode(node: string, resources: readonly Resource[]): Pick<ManagedHost, "processor" | "storages"> {
    const storages = resources.flatMap(({ storage: name, shared, status, disk = 0, maxdisk = 0 }) =>
      name === undefined
        ? []
        : [
            {
              name,
              isShared: shared === true,
              isAvailable: status === "available",
              ...(maxdisk > 0 && { freeBytes: maxdisk - disk }),
            },
          ],
    );
    return defined({ processor: this.#processors.get(node)?.processor, storages });
  }

  replicasOf(vmid: string): ManagedVm["replicas"] {
    return this.#jobs.get(vmid)?.map(({ id, target, disable }) => ({
      host: hostName(target),
      isCurrent: disable !== true && this.#currentJobs.has(id),
    }));
  }
}
