import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "@trunkline/lab";
import { TrunklineError } from "@trunkline/model";
import { runCommand } from "../command.ts";

/** A pool of its own, because a disk cannot move within its pool. */
const folderOfCopies = "/var/lib/libvirt/copies";

export class DiskHost {
  readonly #lab: Lab;
  readonly #vm: string;
  readonly #signal: AbortSignal;
  #copies = 0;

  constructor(lab: Lab, vm: string, signal: AbortSignal) {
    this.#lab = lab;
    this.#vm = vm;
    this.#signal = signal;
  }

  /** Stores the VM's definition, and fills the end of its disk, which the guest does not use. */
  async prepare(filledMiB: number, folder: string): Promise<void> {
    const path = await this.#imagePath();
    const last = Number((await this.#onHost("stat", "-c", "%s", path)).trim()) / 2 ** 20;
    const where = ["bs=1M", `count=${filledMiB}`, `seek=${last - filledMiB}`, "conv=notrunc,fsync"];
    await this.#onHost("dd", "if=/dev/urandom", `of=${path}`, ...where);
    const file = join(folder, "vm.xml");
    writeFileSync(file, await this.#virsh("dumpxml", "--inactive", this.#vm));
    await this.#virsh("define", file);
    await this.#onHost("mkdir", "-p", folderOfCopies);
    await this.#virsh("pool-define-as", "copies", "dir", "--target", folderOfCopies);
    await this.#virsh("pool-start", "copies");
  }

  async convert(): Promise<number> {
    const from = await this.#imagePath();
    const to = this.#newPath();
    const script = 'qemu-img convert -U -f raw -O raw "$1" "$2" && sync "$2"';
    const startedMs = performance.now();
    await this.#onHost("sh", "-c", script, "sh", from, to);
    const tookMs = performance.now() - startedMs;
    await this.#onHost("rm", to);
    return tookMs;
  }

  async blockcopy(): Promise<number> {
    const from = await this.#imagePath();
    const to = this.#newPath();
    const startedMs = performance.now();
    const copy = ["blockcopy", this.#vm, "vda", "--dest", to, "--format", "raw", "--transient-job"];
    await this.#virsh(...copy, "--wait", "--pivot");
    const tookMs = performance.now() - startedMs;
    await this.#onHost("rm", from);
    await this.#virsh("pool-refresh", "copies");
    return tookMs;
  }

  async remove(path: string): Promise<void> {
    if (path === (await this.#imagePath())) throw new TrunklineError("lab.failed", `${this.#vm} still uses ${path}`);
    await this.#virsh("vol-delete", path);
  }

  async heldBytes(): Promise<number> {
    const [blocks, bytes] = (await this.#onHost("stat", "-c", "%b %B", await this.#imagePath())).split(" ").map(Number);
    return (blocks ?? 0) * (bytes ?? 0);
  }

  async flushMs<T>(work: () => Promise<T>): Promise<{ readonly result: T; readonly flushMs: number }> {
    const before = await this.#flushes();
    const result = await work();
    const after = await this.#flushes();
    return { result, flushMs: (after.ns - before.ns) / (after.count - before.count) / 1e6 };
  }

  async #flushes(): Promise<{ readonly count: number; readonly ns: number }> {
    const stats = await this.#virsh("domstats", "--block", this.#vm);
    const value = (name: string): number => Number(new RegExp(`block\\.0\\.fl\\.${name}=(\\d+)`).exec(stats)?.[1]);
    return { count: value("reqs"), ns: value("times") };
  }

  async #imagePath(): Promise<string> {
    return /^ *file +disk +vda +(.+)$/m.exec(await this.#virsh("domblklist", this.#vm, "--details"))?.[1]?.trim() ?? "";
  }

  #newPath(): string {
    this.#copies += 1;
    return `${folderOfCopies}/copy${this.#copies}.raw`;
  }

  async #virsh(...words: readonly string[]): Promise<string> {
    const uri = this.#lab.inventory().hosts[0]?.uri ?? "";
    return (await runCommand(["virsh", "-c", uri, ...words], this.#signal)).stdout;
  }

  async #onHost(...words: readonly string[]): Promise<string> {
    const command = [...this.#lab.hostCommand("h1"), ...words];
    return (await runCommand(command, this.#signal)).stdout;
  }
}
