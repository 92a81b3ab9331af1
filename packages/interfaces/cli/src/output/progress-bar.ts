/** One progress bar on standard error, below the lines that a command prints meanwhile. Pipes get only the lines. */
import { printable } from "@trunkline/model";
import { roughly } from "./units.ts";
import { columnsOf, writeLines } from "./wrap.ts";
import type { OutputStream } from "./wrap.ts";
import type { Lines } from "./lines.ts";

export interface Progress {
  /** Completed share from 0 to 1. */
  readonly ratio: number;
  /** undefined: unknown. */
  readonly remainingMs: number | undefined;
  /** What happens at the moment, such as "copying". */
  readonly activity: string;
}

const barColumns = 24;

export class ProgressBar {
  /** False for pipes, and for terminals that cannot redraw a line. */
  readonly isVisible: boolean;
  readonly #stream: OutputStream;
  #bar = "";
  #ratio = 0;

  constructor(stream: OutputStream = process.stderr, terminal = process.env["TERM"]) {
    this.#stream = stream;
    this.isVisible = stream.isTTY === true && terminal !== "dumb";
  }

  /** The bar never moves back, although a guest may change memory that was already copied. */
  show({ ratio, remainingMs, activity }: Progress): void {
    if (!this.isVisible) return;
    this.#ratio = Math.max(this.#ratio, Math.min(1, ratio));
    const columns = columnsOf(this.#stream) ?? 0;
    const width = Math.min(barColumns, Math.floor(columns / 4));
    const filled = Math.floor(this.#ratio * width);
    const bar = "█".repeat(filled) + "░".repeat(width - filled);
    const text = `  ${bar}  ${progressText({ ratio: this.#ratio, remainingMs })}  ${printable(activity)}`;
    // A line that fills the terminal would move the cursor to the next line.
    this.#bar = text.slice(0, columns - 1);
    this.#stream.write(`\r${this.#bar}${eraseRest}`);
  }

  line(text: Lines): void {
    if (this.#bar !== "") this.#stream.write(`\r${eraseRest}`);
    writeLines(this.#stream, text);
    if (this.#bar !== "") this.#stream.write(this.#bar);
  }

  end(): void {
    if (this.#bar !== "") this.#stream.write(`\r${eraseRest}`);
    this.#bar = "";
  }
}

const eraseRest = "\u001B[K";

/** Such as "45 %, 12 s left". Unfinished work is never 100 %. */
export function progressText({ ratio, remainingMs }: Pick<Progress, "ratio" | "remainingMs">): string {
  const done = `${Math.min(99, Math.floor(ratio * 100))} %`;
  if (remainingMs === undefined) return done;
  return `${done}, ${roughly(Math.max(1, Math.ceil(remainingMs / 1_000)) * 1_000)} left`;
}

/** Below this share, the speed so far says too little about the rest. */
const leastRatio = 0.02;

/** Remaining time if the work continues at its average speed. */
export const extrapolatedMs = (ratio: number, elapsedMs: number): number | undefined =>
  ratio < leastRatio ? undefined : (elapsedMs * (1 - ratio)) / ratio;
