import type { ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";
import { TrunklineError } from "@trunkline/model";
import { linesOf, spawnWith } from "../system/spawn-with.ts";

const limits = {
  probeLineBytes: 4_096,
  probeStartMs: 15_000,
  probeStopMs: 5_000,
} as const;

export interface EchoFigures {
  readonly longestGapMs: number;
  readonly silentMs: number;
  readonly sent: number;
  readonly echoed: number;
  readonly wrong: number;
  readonly lost?: number;
  readonly broken: string | null;
}

type Line =
  | { readonly kind: "up" }
  | { readonly kind: "marked"; readonly mark: number }
  | ({ readonly kind: "figures" | "end" } & EchoFigures);

export class EchoProcess {
  readonly #child: ChildProcess;
  readonly #where: string;
  #figures: EchoFigures = { longestGapMs: 0, silentMs: 0, sent: 0, echoed: 0, wrong: 0, broken: null };
  #marks = 0;
  readonly #waiting = new Map<number, () => void>();
  readonly #up: Promise<void>;
  readonly #ended: Promise<void>;

  constructor(prefix: readonly string[], address: string, port: number, where: string) {
    this.#where = where;
    const program = fileURLToPath(new URL("./echo-client.mjs", import.meta.url));
    const client = [process.execPath, program, address, String(port), String(intervalsMs.closely)];
    // Reading certificates takes longer than the rest of Node's start, and the client needs none.
    const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
    this.#child = spawnWith(prefix, client, { stdio: ["pipe", "pipe", "ignore"], env });
    this.#child.stdin?.on("error", () => undefined);
    let markUp: () => void = () => undefined;
    this.#up = new Promise((resolve) => {
      markUp = resolve;
    });
    this.#ended = new Promise((resolve) => {
      this.#child.once("error", () => {
        resolve();
      });
      // At the event "exit", the last figures can still be in the pipe.
      this.#child.once("close", () => {
        resolve();
      });
    });
    linesOf(this.#child.stdout).on("line", (text) => {
      this.#read(text, markUp);
    });
  }

  get figures(): EchoFigures {
    return this.#figures;
  }

  async up(signal: AbortSignal): Promise<void> {
    await within(this.#up, limits.probeStartMs, signal, this.#ended, () => {
      this.#child.kill("SIGKILL");
      return new TrunklineError("host.unreachable", `the probe on ${this.#where} received no reply from the VM`, {
        hint: "Check that the echo service of the VM runs, and that the probe is in the VLAN of the VM.",
      });
    });
  }

  reset(): void {
    this.#writeLine("reset");
  }

  setPace(pace: keyof typeof intervalsMs): void {
    this.#writeLine(`every ${intervalsMs[pace]}`);
  }

  async nextEcho(timeoutMs: number): Promise<void> {
    this.#marks += 1;
    const mark = this.#marks;
    const echoed = new Promise<void>((resolve) => this.#waiting.set(mark, resolve));
    this.#writeLine(`mark ${mark}`);
    await within(
      echoed,
      timeoutMs,
      new AbortController().signal,
      this.#ended,
      () =>
        new TrunklineError(
          "host.unreachable",
          `the VM did not answer the probe on ${this.#where} within ${timeoutMs} ms`,
        ),
    );
  }

  async stop(): Promise<EchoFigures> {
    this.#writeLine("stop");
    const late = setTimeout(() => {
      this.#child.kill("SIGKILL");
      this.#child.stdout?.destroy();
    }, limits.probeStopMs);
    await this.#ended;
    clearTimeout(late);
    return this.#figures;
  }

  #writeLine(line: string): void {
    this.#child.stdin?.write(`${line}\n`);
  }

  #read(text: string, markUp: () => void): void {
    if (text.length > limits.probeLineBytes) return;
    const line = JSON.parse(text) as Line;
    switch (line.kind) {
      case "up":
        markUp();
        break;
      case "marked":
        this.#waiting.get(line.mark)?.();
        this.#waiting.delete(line.mark);
        break;
      case "figures":
      case "end":
        this.#figures = line;
        break;
    }
  }
}

/** `closely` is short enough to measure QEMU's downtime. `seldom` puts almost no load on the guest. */
const intervalsMs = { closely: 5, seldom: 50 } as const;

async function within(
  wanted: Promise<void>,
  timeoutMs: number,
  signal: AbortSignal,
  ended: Promise<void>,
  failure: () => TrunklineError,
): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  let onAbort: (() => void) | undefined;
  const late = new Promise<"late">((resolve) => {
    timer = setTimeout(() => {
      resolve("late");
    }, timeoutMs);
    onAbort = () => {
      resolve("late");
    };
    signal.addEventListener("abort", onAbort, { once: true });
  });
  const outcome = await Promise.race([wanted, late, ended.then(() => "late" as const)]);
  clearTimeout(timer);
  if (onAbort !== undefined) signal.removeEventListener("abort", onAbort);
  if (outcome === "late") throw failure();
}
