/**
 * `start [--rounds N]`
 *
 * Compares the duration of commands with an empty Node.js program and with `virsh list`: `trunkline --help`, and
 * requests to a running controller. Measures whole processes in alternating order. The controller has a simulated
 * cluster; virsh uses libvirt's test driver, which needs no daemon.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { describeMachine } from "../machine.ts";
import { numberOf } from "../number-of.ts";
import { spreadOf } from "../paired.ts";
import type { Spread } from "../paired.ts";
import { tableOf } from "../table.ts";
import { measured } from "./measured-process.ts";
import type { Taken } from "./measured-process.ts";

export const description = "duration of commands, compared with an empty Node.js program and virsh list";

const launcher = fileURLToPath(new URL("../../../../trunkline", import.meta.url));

export async function run({ quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  const rounds = numberOf(args, "rounds") ?? (quick ? 5 : 21);
  const folder = mkdtempSync(join(tmpdir(), "trunkline-start-"));
  const state = join(folder, "simulated");
  try {
    await runCommand([launcher, "serve", "--simulated", "--detach", "--port", "0", "--state", folder], signal);
    const commands = {
      empty: [process.execPath, "-e", "0"],
      help: [launcher, "--help"],
      list: [launcher, "vm", "list", "--state", state],
      preview: [launcher, "migrate", "web-01", "--dry-run", "--state", state],
      completion: [launcher, "__complete", "fish", "--state", state, "migrate", "we"],
      ...((await describeMachine()).libvirt === null ? {} : { virsh: ["virsh", "-c", "test:///default", "list"] }),
    };
    const taken = await inTurn(commands, rounds, signal, log);
    return resultOf(taken);
  } finally {
    await runCommand([launcher, "serve", "--stop", "--state", state], AbortSignal.timeout(stopMs));
    rmSync(folder, { recursive: true, force: true });
  }
}

type Name = "empty" | "help" | "list" | "preview" | "completion" | "virsh";
type Measured = Readonly<Partial<Record<Name, readonly Taken[]>>>;

/** Runs the commands alternately. The first round fills the file system cache and is ignored. */
async function inTurn(
  commands: Readonly<Partial<Record<Name, readonly string[]>>>,
  rounds: number,
  signal: AbortSignal,
  log: BenchOptions["log"],
): Promise<Measured> {
  const taken: Partial<Record<Name, Taken[]>> = {};
  for (let round = 0; round <= rounds; round += 1) {
    for (const [name, command] of Object.entries(commands) as [Name, readonly string[]][]) {
      const one = await measured(command, signal);
      if (round > 0) (taken[name] ??= []).push(one);
    }
    log(`round ${round} of ${rounds}`);
  }
  return taken;
}

const titles: Readonly<Record<Name, string>> = {
  empty: "node -e 0",
  help: "trunkline --help",
  list: "trunkline vm list",
  preview: "trunkline migrate --dry-run",
  completion: "completion of a VM's name",
  virsh: "virsh list",
};

function resultOf(taken: Measured): BenchResult {
  const times = (name: Name, figure: keyof Taken): Spread =>
    spreadOf((taken[name] ?? []).map((one, round) => one[figure] / (taken.empty?.[round]?.[figure] ?? Number.NaN)));
  const names = Object.keys(taken) as Name[];
  const figures = Object.fromEntries(
    names.map((name) => [
      name,
      {
        wallMs: spreadOf((taken[name] ?? []).map(({ wallMs }) => wallMs)),
        processorMs: spreadOf((taken[name] ?? []).map(({ processorMs }) => processorMs)),
        memoryMiB: spreadOf((taken[name] ?? []).map(({ memoryMiB }) => memoryMiB)),
        wallRatio: times(name, "wallMs"),
        processorRatio: times(name, "processorMs"),
        memoryRatio: times(name, "memoryMiB"),
      },
    ]),
  );
  return {
    figures,
    bars: [
      atMost("processor time of --help to an empty program, median", times("help", "processorMs").median, "", 3),
      atMost("memory of --help to an empty program, median", times("help", "memoryMiB").median, "", 1.5),
      atMost("time of vm list to an empty program, median", times("list", "wallMs").median, "", 5),
      atMost("time of a completion to an empty program, median", times("completion", "wallMs").median, "", 2.5),
    ],
    table: tableOf([
      ["medians", "ms", "processor ms", "MiB", "to node: time", "processor", "memory"],
      ...names.map((name) => {
        const { wallMs, processorMs, memoryMiB, wallRatio, processorRatio, memoryRatio } = figures[name] ?? {};
        const absolute = [wallMs, processorMs, memoryMiB].map((spread) => (spread?.median ?? Number.NaN).toFixed(0));
        const ratios = [wallRatio, processorRatio, memoryRatio].map((spread) =>
          (spread?.median ?? Number.NaN).toFixed(2),
        );
        return [titles[name], ...absolute, ...ratios];
      }),
    ]),
  };
}

const stopMs = 90_000;
