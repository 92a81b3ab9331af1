/** A lab with a link of a chosen rate and a running controller, and the commands that migrate in it. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { realWorld } from "@trunkline/adapters";
import type { Lab } from "@trunkline/lab";
import { TrunklineError, assert } from "@trunkline/model";
import type { Inventory } from "@trunkline/model";
import { withTopology } from "../bench-lab.ts";
import type { BenchOptions } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import type { CommandResult } from "../command.ts";
import { limits } from "../limits.ts";
import { ServiceProcess } from "../service-process.ts";
import { hosts, migrationPort, topologyOf } from "./topology.ts";

const program = fileURLToPath(new URL("../../../../trunkline", import.meta.url));
/** The controller reads the processor load every two seconds. That reading must not include the previous migration. */
const restMs = 4_500;

/** QEMU's own compression is safe only in Debian testing. */
export const releaseOf = ({ args }: BenchOptions): string =>
  args["release"] ?? (args["transport"] === "zstd" ? "testing" : "trixie");

export async function withHosts<T>(
  options: BenchOptions,
  guests: { readonly count: number; readonly memoryMiB: number },
  work: (lab: Lab) => Promise<T>,
): Promise<T> {
  return await withTopology(options, topologyOf(guests.count, guests.memoryMiB, releaseOf(options)), work);
}

export interface Timed {
  readonly wallMs: number;
  readonly wireBytes: number;
  readonly stdout: string;
  /** Longest silence of a client's TCP session. Absent: not measured. */
  readonly outageMs?: number;
  readonly packetsLost?: number | undefined;
}

export class TestBed {
  readonly #lab: Lab;
  readonly #inventory: Inventory;
  readonly #state: string;
  readonly #signal: AbortSignal;

  private constructor(lab: Lab, inventory: Inventory, state: string, signal: AbortSignal) {
    this.#lab = lab;
    this.#inventory = inventory;
    this.#state = state;
    this.#signal = signal;
  }

  /** The controller has no history. Its inventory names the rate of the link, as a NIC would report it. */
  static async with<T>(
    lab: Lab,
    rateBps: number | undefined,
    signal: AbortSignal,
    work: (bed: TestBed, service: ServiceProcess) => Promise<T>,
  ): Promise<T> {
    for (const host of hosts) await lab.limitLink(host, migrationPort, rateBps);
    const state = join(lab.plan.folder, "bench-transfer");
    rmSync(state, { recursive: true, force: true });
    mkdirSync(state);
    const found = lab.inventory();
    const inventory = {
      ...found,
      hosts: found.hosts.map((host) => ({ ...host, migration: { ...host.migration, rateBps } })),
    };
    const file = join(state, "inventory.json");
    writeFileSync(file, JSON.stringify(inventory));
    const service = await ServiceProcess.startOver(["--inventory", file], state, signal);
    try {
      return await work(new TestBed(lab, inventory, state, signal), service);
    } finally {
      await service.stop();
    }
  }

  /** Returns the host of the VM, and the other host. */
  async placeOf(vm: string): Promise<{ readonly source: string; readonly target: string }> {
    const { vms } = await this.#lab.status();
    const source = vms.find(({ name, state }) => name === vm && state === "running")?.host;
    const target = hosts.find((name) => name !== source);
    if (typeof source === "string" && target !== undefined) return { source, target };
    throw new TrunklineError("lab.failed", `${vm} is not running on any host of the lab`);
  }

  /** Migrates the VMs, which are on one host, one after the other. */
  async virsh(vms: readonly string[], options: readonly string[]): Promise<Timed> {
    const { source, target } = await this.placeOf(vms[0] ?? "");
    const [from, to] = [source, target].map((host) => this.#inventory.hosts.find(({ name }) => name === host));
    const migrate = ["virsh", "-c", from?.uri ?? "", "migrate", "--live", "--persistent", "--undefinesource"];
    const stream = ["--migrateuri", `tcp://${to?.migration?.address ?? ""}`, ...options];
    return await this.#timed(
      source,
      vms.map((vm) => [...migrate, vm, to?.uri ?? "", ...stream]),
    );
  }

  async trunkline(source: string, words: readonly string[]): Promise<Timed> {
    return await this.#timed(source, [this.#command(words)]);
  }

  /** Keeps a TCP session to the first VM during the migration. */
  async withClient(migrate: () => Promise<Timed>): Promise<Timed> {
    const world = realWorld(this.#inventory);
    const [[probe], [service]] = [world.probes(), this.#inventory.services];
    assert(probe !== undefined && service !== undefined, "the topology has a client and a VM");
    const session = await probe.watch({ ...service, macs: [] }, this.#signal);
    try {
      session.resetGap();
      const timed = await migrate();
      await session.nextEcho(limits.echoMs);
      const { longestGapMs: outageMs, packetsLost } = await session.stop();
      return { ...timed, outageMs, packetsLost };
    } finally {
      await Promise.all([session.stop(), world.close()]);
    }
  }

  async untimed(words: readonly string[]): Promise<void> {
    await runCommand(this.#command(words), this.#signal);
  }

  #command(words: readonly string[]): readonly string[] {
    return [program, ...words, "--state", this.#state, "--json"];
  }

  async #timed(source: string, commands: readonly (readonly string[])[]): Promise<Timed> {
    await pause(restMs, undefined, { signal: this.#signal });
    const before = await this.#sentBytes(source);
    const results: CommandResult[] = [];
    for (const command of commands) results.push(await runCommand(command, this.#signal, limits.loadMs));
    return {
      wallMs: results.reduce((sum, { wallMs }) => sum + wallMs, 0),
      wireBytes: (await this.#sentBytes(source)) - before,
      stdout: results.at(-1)?.stdout ?? "",
    };
  }

  async #sentBytes(host: string): Promise<number> {
    const counter = `/sys/class/net/${migrationPort}/statistics/tx_bytes`;
    return Number((await runCommand([...this.#lab.machineCommand(host), "cat", counter], this.#signal)).stdout);
  }
}
