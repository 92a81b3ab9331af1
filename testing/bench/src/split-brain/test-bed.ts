/** The lab of this benchmark, with functions to kill libvirtd at the right moment and to verify the guest. */
import { truncateSync } from "node:fs";
import { connect, domByUuid, lifecycleDetail, numberParam, statsGroups } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import type { Lab } from "@trunkline/lab";
import { start, until } from "./command.ts";
import type { Copy } from "./copies.ts";
import { runningCopies } from "./copies.ts";

export interface Damage {
  readonly memoryErrors: number;
  /** Synced records that are missing or damaged. */
  readonly recordsLost: number;
}

export const vm = "vm1";

export class TestBed {
  readonly lab: Lab;
  readonly signal: AbortSignal;

  constructor(lab: Lab, signal: AbortSignal) {
    this.lab = lab;
    this.signal = signal;
  }

  host(name: string): { readonly uri: string; readonly peerUri: string; readonly migrationAddress: string } {
    const found = this.lab.inventory().hosts.find((host) => host.name === name);
    if (found?.peerUri === undefined || found.migration?.address === undefined)
      throw new Error(`the lab has no host ${name} that accepts peer-to-peer migrations`);
    return { uri: found.uri, peerUri: found.peerUri, migrationAddress: found.migration.address };
  }

  async sourceAndTarget(): Promise<{ readonly source: string; readonly target: string }> {
    const { vms, hosts } = await this.lab.status();
    const source = vms.find(({ name }) => name === vm)?.host;
    const target = hosts.find(({ name }) => name !== source)?.name;
    if (source === undefined || source === null || target === undefined)
      throw new Error(`${vm} is not running on any host`);
    return { source, target };
  }

  async copies(): Promise<readonly Copy[]> {
    return await runningCopies(this.lab, vm, this.signal);
  }

  /** Kills the host's libvirtd immediately when it reports that the migrated guest was resumed. */
  async killOnResume(
    host: string,
  ): Promise<{ readonly hasKilled: () => boolean; readonly close: () => Promise<void> }> {
    const pid = this.lab.libvirtdPid(host);
    if (pid === undefined) throw new Error(`libvirtd of ${host} does not run`);
    const connection = await connect(this.host(host).uri, { signal: this.signal });
    let hasKilled = false;
    connection.onEvent((event) => {
      if (hasKilled || event.kind !== "lifecycle" || event.event !== "resumed") return;
      if (event.detail !== lifecycleDetail.resumed.migrated) return;
      process.kill(pid, "SIGKILL");
      hasKilled = true;
    });
    await connection.registerEvents(["lifecycle"]);
    return { hasKilled: () => hasKilled, close: async () => await connection.close() };
  }

  /** The state as reported by virsh, for example "running (migrated)", or "none" if the host does not have the VM. */
  async stateOn(host: string): Promise<string> {
    const reply = await this.virsh(host, "domstate", "--reason", vm);
    return reply.exitCode === 0 ? reply.stdout.trim() : "none";
  }

  async virsh(host: string, ...words: readonly string[]): Promise<{ exitCode: number | null; stdout: string }> {
    return await start(["virsh", "-c", this.host(host).uri, "--quiet", ...words], this.signal).ended;
  }

  /** Number of write requests, counted by the host's QEMU process. */
  async diskWrites(host: string): Promise<number> {
    const connection: Connection = await connect(this.host(host).uri, { signal: this.signal });
    try {
      const uuid = this.lab.plan.vms.find(({ name }) => name === vm)?.uuid ?? "";
      const args = { doms: [domByUuid(uuid)], stats: statsGroups.block, flags: 0 };
      const { records } = await connection.call("connectGetAllDomainStats", args, { signal: this.signal });
      return numberParam(records[0]?.params ?? [], "block.0.wr.reqs") ?? 0;
    } finally {
      await connection.close();
    }
  }

  /** The guest continuously verifies its memory, and reads its whole disk on request. */
  async damage(): Promise<Damage> {
    const status = await this.lab.guestStatus(vm, { verify: true });
    if (status === undefined) throw new Error(`the guest ${vm} does not answer`);
    const disk = this.lab.readDiskRecords(vm);
    const missing = Math.max(0, status.recordsWritten - disk.valid);
    return {
      memoryErrors: status.memoryErrors,
      recordsLost: missing + disk.corrupt + status.diskVerifyErrors + status.writeErrors,
    };
  }

  /** Stops all copies and starts the VM with an empty disk, because two copies may have damaged it. */
  async resetVm(): Promise<void> {
    const hosts = this.lab.plan.hosts.map((host) => host.node.name);
    for (const host of hosts) await this.virsh(host, "destroy", vm);
    const [first = ""] = hosts;
    await until(
      async () => (await Promise.all(hosts.map(async (host) => await this.lab.qemuPids(host, vm)))).flat().length === 0,
      "every copy has ended",
      this.signal,
    );
    const disk = this.lab.plan.vms.find(({ name }) => name === vm)?.target;
    if (disk === undefined) throw new Error(`the lab has no VM ${vm}`);
    truncateSync(disk.file, 0);
    truncateSync(disk.file, disk.sizeBytes);
    await this.lab.startVm(vm, first);
    await until(
      async () => ((await this.lab.guestStatus(vm))?.recordsWritten ?? 0) > 0,
      "the new guest writes",
      this.signal,
    );
  }
}
