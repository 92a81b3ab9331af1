/** Detects a lost session between a client and a guest. */
import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import type { Lab } from "@trunkline/lab";
import { until } from "./faults.fixture.ts";

/** A TCP connection from the client to the echo service of a guest. */
export class Session {
  readonly #child: ChildProcess;
  readonly #port = "7";
  #sent = 0;
  #onEvent = "";

  constructor({ plan, clientCommand }: Lab, vm: string) {
    const address = plan.vms.find((known) => known.name === vm)?.address ?? "";
    const [file, ...words] = [...clientCommand(), "busybox", "nc", address, this.#port];
    this.#child = spawn(file, words, { stdio: ["pipe", "pipe", "ignore"] });
    this.#child.stdout?.setEncoding("utf8").on("data", (text: string) => {
      this.#onEvent += text;
    });
  }

  /** Sends a line, and waits until all lines have come back in order. */
  async echoed(): Promise<void> {
    this.#sent += 1;
    this.#child.stdin?.write(`${this.#sent}\n`);
    const all = Array.from({ length: this.#sent }, (_, at) => `${at + 1}\n`).join("");
    await until(async () => this.#onEvent === all);
  }

  close(): void {
    this.#child.kill();
  }
}
