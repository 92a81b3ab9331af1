/**
 * Measures a controller that reads many physical switches by SNMP v2c. The switches are simulated by another process.
 * One in twenty is slow or dead. CPU time and memory are those of the controller.
 */
import { fork } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { SwitchRegistry, adapterLimits } from "@trunkline/adapters";
import { TrunklineError } from "@trunkline/model";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { limits } from "../limits.ts";
import { numberOf } from "../number-of.ts";
import { ServiceProcess } from "../service-process.ts";
import { tableOf } from "../table.ts";
import type { SwitchAnswerOfAgent, SwitchOrder } from "./agent.ts";

export const description =
  "a controller that reads switches with 48 ports and 10,000 MAC addresses by SNMP: duration, CPU time, memory";

const ports = 48;
const macs = 10_000;
/** One in forty switches answers with this delay, and one in forty never answers. */
const slowMs = 1_000;
const [target, minuteS] = [200, 60];
const pollMs = 500;

interface Figures {
  readonly switches: number;
  /** Time until the ports, and then the MAC addresses, of all healthy switches are known. */
  readonly portsS: number;
  readonly macsS: number;
  /** CPU time during the first reading, and during one later minute. */
  readonly firstCpuS: number;
  readonly minuteCpuS: number;
  /** Age of the oldest data during that minute. */
  readonly oldestS: number;
  readonly peakMiB: number;
  readonly mostAtOnce: number;
}

/** `--switches N` measures only this size. */
export async function run({ quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  const figures: Figures[] = [];
  const only = numberOf(args, "switches");
  const sizes = quick ? [10] : [10, 50, 100, target, 500];
  for (const switches of only === undefined ? sizes : [only]) {
    const one = await watchAll(switches, signal);
    log(`${switches} switches: all known after ${one.macsS.toFixed(1)} s`);
    figures.push(one);
  }
  const judged = figures.find(({ switches }) => switches === target) ?? figures.at(-1);
  const of = (name: keyof Figures): number => judged?.[name] ?? Number.NaN;
  return {
    figures: { ports, macs, sizes: figures },
    bars: [
      atMost(`age of the oldest reading of ${of("switches")} switches`, of("oldestS"), "s", minuteS),
      atMost("processor, on average", coresOf(judged), "cores", 0.5),
      atMost("resident memory, at its peak", of("peakMiB"), "MiB", 500),
      atMost("requests that a switch had at once", of("mostAtOnce"), "", 1),
    ],
    table: tableOf([
      ["switches", "ports after s", "MACs after s", "oldest reading, s", "cores", "peak MiB"],
      ...figures.map((one) => [
        String(one.switches),
        one.portsS.toFixed(1),
        one.macsS.toFixed(1),
        one.oldestS.toFixed(1),
        coresOf(one).toFixed(3),
        one.peakMiB.toFixed(0),
      ]),
    ]),
  };
}

/** Average over all readings between two readings of the MAC table. */
function coresOf(figures: Figures | undefined): number {
  if (figures === undefined) return Number.NaN;
  const minutes = adapterLimits.macReadingEvery;
  return (figures.firstCpuS + (minutes - 1) * figures.minuteCpuS) / minutes / minuteS;
}

async function watchAll(switches: number, signal: AbortSignal): Promise<Figures> {
  const slow = Math.floor(switches / 40);
  const program = fileURLToPath(new URL("./agent.ts", import.meta.url));
  const child = fork(program, [], { execArgv: process.execArgv, signal });
  const folder = mkdtempSync(join(tmpdir(), "trunkline-switches-"));
  const inventory = join(folder, "inventory.yaml");
  // An inventory must contain a host. This one does not exist.
  writeFileSync(inventory, `hosts: [{ name: h1, uri: "qemu+unix:///system?socket=${join(folder, "none")}" }]\n`);
  let service: ServiceProcess | undefined;
  try {
    const opened = await ask(child, { switches, ports, macs, slow, slowMs });
    if (!("ports" in opened)) throw failed("they did not open");
    const state = join(folder, "state");
    service = await ServiceProcess.startOver(["--inventory", inventory], state, signal);
    const healthy = new Set(opened.ports.slice(slow, switches));
    const switchRegistry = new SwitchRegistry(state);
    for (const port of opened.ports)
      switchRegistry.set(`leaf${port}`, { address: "127.0.0.1", port, login: { version: "2c", community: "public" } });
    return { switches, ...(await costOf(service, healthy, signal)), mostAtOnce: await mostAtOnceOf(child) };
  } finally {
    await service?.stop();
    child.kill();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function costOf(
  service: ServiceProcess,
  healthy: ReadonlySet<number>,
  signal: AbortSignal,
): Promise<Omit<Figures, "switches" | "mostAtOnce">> {
  const startedMs = performance.now();
  const elapsedS = (): number => (performance.now() - startedMs) / 1_000;
  const cpuAtStart = service.processorS;
  type Row = Awaited<ReturnType<ServiceProcess["switches"]>>[number];
  const rows = async (): Promise<readonly Row[]> => (await service.switches()).filter(({ port }) => healthy.has(port));
  const until = async (isKnown: (row: Row) => boolean): Promise<number> => {
    while (elapsedS() * 1_000 < limits.loadMs) {
      const known = (await rows()).filter(isKnown);
      if (known.length === healthy.size) return elapsedS();
      await pause(pollMs, undefined, { signal });
    }
    return Number.NaN;
  };
  const portsS = await until(({ readAt }) => readAt !== null);
  const macsS = await until((row) => row.macs === macs);
  const cpuKnown = service.processorS;
  let oldestS = 0;
  const knownS = elapsedS();
  while (elapsedS() < knownS + minuteS) {
    const now = Date.now();
    for (const { readAt } of await rows()) oldestS = Math.max(oldestS, (now - Date.parse(readAt ?? "")) / 1_000);
    await pause(pollMs, undefined, { signal });
  }
  return {
    portsS,
    macsS,
    firstCpuS: cpuKnown - cpuAtStart,
    minuteCpuS: ((service.processorS - cpuKnown) / (elapsedS() - knownS)) * minuteS,
    oldestS,
    peakMiB: service.peakBytes / 1_024 / 1_024,
  };
}

async function mostAtOnceOf(child: ChildProcess): Promise<number> {
  const reply = await ask(child, "how many at once");
  return "mostAtOnce" in reply ? reply.mostAtOnce : Number.NaN;
}

async function ask(child: ChildProcess, order: SwitchOrder | "how many at once"): Promise<SwitchAnswerOfAgent> {
  return await new Promise((resolve, reject) => {
    child.once("message", (answer: SwitchAnswerOfAgent) => {
      if ("failure" in answer) reject(failed(answer.failure));
      else resolve(answer);
    });
    child.once("error", reject);
    child.send(order);
  });
}

const failed = (why: string): TrunklineError =>
  new TrunklineError("lab.failed", `the simulated switches failed: ${why}`, { hint: "Run the benchmark again." });
