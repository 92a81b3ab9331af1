/** An interactive program in a terminal that script(1) creates. Tests type keys and read the screen. */
import { spawn } from "node:child_process";
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { stripVTControlCharacters } from "node:util";

export class Terminal {
  readonly #child: ChildProcessWithoutNullStreams;
  #screen = "";
  #onChange = (): void => {};

  /** @param command line of a shell. */
  constructor(command: string, env: NodeJS.ProcessEnv) {
    this.#child = spawn("script", ["-qfec", command, "/dev/null"], { env: { ...process.env, ...env } });
    this.#child.stdout.setEncoding("utf8").on("data", (text: string) => {
      this.#screen += text;
      // fish asks what kind of terminal this is, and waits for the answer.
      if (text.includes("\u001B[c") || text.includes("\u001B[0c")) this.#child.stdin.write("\u001B[?62c");
      this.#onChange();
    });
    this.#child.once("close", () => this.#onChange());
  }

  /** Types keys, and waits until the screen contains this text. @throws after the timeout. */
  async typed(keys: string, text: string, timeoutMs = 45_000): Promise<string> {
    this.#screen = "";
    this.#child.stdin.write(keys);
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      this.#onChange();
    }, timeoutMs);
    while (!withoutControls(this.#screen).includes(text)) {
      if (isLate || this.#child.exitCode !== null)
        throw new Error(
          `after ${JSON.stringify(keys)} the screen does not contain "${text}", but: ${JSON.stringify(this.#screen)}`,
        );
      await new Promise<void>((resolve) => {
        this.#onChange = resolve;
      });
    }
    clearTimeout(timer);
    return withoutControls(this.#screen);
  }

  /** Closes the terminal, which also ends the shell. */
  async closed(): Promise<void> {
    if (this.#child.exitCode !== null) return;
    const ended = once(this.#child, "close");
    this.#child.kill("SIGKILL");
    await ended;
  }
}

/** Without colours, titles and movements of the cursor. */
const withoutControls = (text: string): string => stripVTControlCharacters(text).replaceAll("\r", "");
