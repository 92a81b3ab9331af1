/** An administrator and a backup program that use virsh on a simulated cluster, without telling the controller. */
import { hostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import type { SeededRandom, SimulatedCluster } from "@trunkline/simulator";
import type { RunLog } from "./run-log.ts";

export const virshActions = [
  "shutdown",
  "autostart",
  "snapshot",
  "blockcopy",
  "migrate",
  "migrate-persistent",
] as const;
export type VirshAction = (typeof virshActions)[number];

export class VirshUser {
  /** VMs that the user has shut down, and whose host has not booted with their autostart since. */
  readonly stopped = new Set<string>();
  readonly autostarted = new Set<string>();
  readonly #cluster: SimulatedCluster;
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #run: RunLog;
  #images = 0;

  constructor(cluster: SimulatedCluster, random: SeededRandom, run: RunLog) {
    this.#cluster = cluster;
    this.#world = cluster.connect("virsh").world;
    this.#random = random;
    this.#run = run;
  }

  /** Does nothing if the action does not suit the VM's state. */
  async act(action: VirshAction, name: string): Promise<void> {
    const cluster = this.#cluster;
    const { id, disks } = cluster.vm(name);
    const host = cluster.hosts.find(({ copies }) => copies.has(id));
    const path = disks.get("vda")?.path ?? "";
    if (host === undefined || !host.definitions.has(id) || (action.startsWith("migrate") && path.includes("/own/")))
      return;
    this.#run.log(`virsh ${action} ${name} on ${host.name}`);
    this.#images += 1;
    const image = path.replace(/\.\w+$/, `.${this.#images}`);
    switch (action) {
      case "shutdown":
        this.stopped.add(name);
        return cluster.stopVm(name);
      case "autostart":
        this.autostarted.add(name);
        return void host.autostarted.add(id);
      case "snapshot":
        return cluster.snapshotDisk(name, image);
      case "blockcopy":
        return cluster.copyDisk(name, image);
      case "migrate":
      case "migrate-persistent":
        await this.#migrate(name, host.name, action === "migrate-persistent");
    }
  }

  async #migrate(nameOrId: string, source: string, isPersistent: boolean): Promise<void> {
    const { id: vm, name: vmName } = this.#cluster.vm(nameOrId);
    const others = this.#cluster.hosts.filter(({ answers, definitions }) => answers && !definitions.has(vm));
    const target = others[this.#random.below(Math.max(1, others.length))];
    if (target === undefined) return;
    const { signal } = new AbortController();
    const transfer = await this.#world.openTransfer(
      hostName(source),
      hostName(target.name),
      { vm, vmName, isPersistent },
      signal,
    );
    try {
      for (const step of ["begin", "prepare", "perform", "finish", "confirm"] as const) await transfer[step](signal);
    } finally {
      await transfer.close();
    }
    this.#run.log(`${vmName} runs on ${target.name}`);
  }
}
