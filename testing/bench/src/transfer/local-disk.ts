/** A second disk of a VM, which only its host has. The first half holds real files, and the rest is empty. */
import type { Lab } from "@trunkline/lab";
import { runCommand } from "../command.ts";
import { limits } from "../limits.ts";
import { hosts } from "./topology.ts";

export const localTarget = "vdb";
const folder = "/var/lib/libvirt/local";
const image = `${folder}/data.raw`;

export class LocalDisk {
  readonly #lab: Lab;
  readonly #signal: AbortSignal;
  #checksum = "";

  constructor(lab: Lab, signal: AbortSignal) {
    this.#lab = lab;
    this.#signal = signal;
  }

  async attach(vm: string, host: string, sizeMiB: number): Promise<this> {
    for (const each of hosts) await this.#on(each, `virsh pool-create-as local dir --target ${folder} --build`);
    const archive = "for copy in $(seq 100); do tar -c -C / usr || break; done";
    await this.#on(
      host,
      `${archive} | head -c ${sizeMiB / 2}M >${image}; truncate -s ${sizeMiB}M ${image}; sync ${image}`,
    );
    await this.#on(host, `virsh pool-refresh local; virsh attach-disk ${vm} ${image} ${localTarget} --persistent`);
    this.#checksum = await this.#on(host, `cksum ${image}`);
    return this;
  }

  async isIntactOn(host: string): Promise<boolean> {
    return (await this.#on(host, `cksum ${image}`)) === this.#checksum;
  }

  /** Deletes the image that a migration has left on a host without the VM. */
  async removeFrom(host: string): Promise<void> {
    await this.#on(host, `rm -f ${image}; virsh pool-refresh local`);
  }

  async #on(host: string, script: string): Promise<string> {
    const command = [...this.#lab.machineCommand(host), "sh", "-ec", script];
    return (await runCommand(command, this.#signal, limits.loadMs)).stdout;
  }
}
