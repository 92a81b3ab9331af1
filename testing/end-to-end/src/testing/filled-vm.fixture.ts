/** A VM without an operating system, whose memory and local disk contain a known text among random bytes. */
import { createHash, randomBytes, randomUUID } from "node:crypto";
import { open } from "node:fs/promises";
import type { Lab } from "@trunkline/lab";
import { vmId } from "@trunkline/model";
import { runOn, tryOn } from "./machines.fixture.ts";

export const secretText = "password-of-the-guest";
const MiB = 2 ** 20;
const folder = "/var/lib/libvirt/images";

export class FilledVm {
  readonly id = vmId(randomUUID());
  readonly name: string;
  readonly #lab: Lab;
  readonly #content: Buffer;

  constructor(lab: Lab, name: string, contentMiB: number) {
    this.#lab = lab;
    this.name = name;
    this.#content = randomBytes(contentMiB * MiB);
    for (let at = 0; at < this.#content.length; at += 2 ** 16) this.#content.write(secretText, at + 100);
  }

  get image(): string {
    return `${folder}/${this.name}.raw`;
  }

  async start(host: string, hasDisk = false): Promise<this> {
    const fill = `for n in $(seq 64); do printf %32s ${secretText}; head -c 65504 /dev/urandom; done >${this.image}`;
    if (hasDisk) await runOn(this.#lab, host, "sh", "-c", fill);
    const disk = `<disk type="file"><driver name="qemu" type="raw"/><source file="${this.image}"/><target dev="vda" bus="virtio"/></disk>`;
    const xml = `<domain type="qemu"><name>${this.name}</name><uuid>${this.id}</uuid><memory unit="MiB">96</memory>
      <os><type arch="x86_64" machine="pc">hvm</type></os><devices>${hasDisk ? disk : ""}</devices></domain>`;
    await runOn(this.#lab, host, "sh", "-ec", 'echo "$0" | virsh define /dev/stdin; virsh start "$1"', xml, this.name);
    await this.#inMemory(host, async (memory, at) => await memory.write(this.#content, 0, undefined, at));
    return this;
  }

  async remove(hosts: readonly string[]): Promise<void> {
    const script = 'virsh destroy "$0"; virsh undefine "$0"; rm -f "$1"';
    for (const host of hosts) await tryOn(this.#lab, host, "sh", "-c", script, this.name, this.image);
  }

  async isIntactOn(host: string): Promise<boolean> {
    const found = Buffer.alloc(this.#content.length);
    await this.#inMemory(host, async (memory, at) => await memory.read(found, 0, found.length, at));
    const [one, other] = [found, this.#content].map((data) => createHash("sha256").update(data).digest("hex"));
    return one === other;
  }

  /** For example "running", or "" if the host does not have the VM. */
  async stateOn(host: string): Promise<string> {
    return (await tryOn(this.#lab, host, "virsh", "domstate", this.name)).stdout.trim();
  }

  async monitor(host: string, ...words: readonly string[]): Promise<string> {
    return await runOn(this.#lab, host, "virsh", "qemu-monitor-command", this.name, ...words);
  }

  async #inMemory(host: string, work: (memory: Awaited<ReturnType<typeof open>>, at: number) => Promise<unknown>) {
    const address = (await this.monitor(host, "--hmp", "gpa2hva 0x1000000")).split(" ").at(-1);
    const [pid] = await this.#lab.qemuPids(host, this.name);
    await using memory = await open(`/proc/${pid}/mem`, "r+");
    await work(memory, Number(address));
  }
}
