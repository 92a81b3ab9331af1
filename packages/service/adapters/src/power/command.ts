/**
 * Controls a host's power by a command from the inventory, for example for a power strip or a cloud. Trunkline appends
 * one word to the command. `status` must print `on` or `off`, optionally followed by the watts. All other words must
 * exit with status 0 on success.
 */
import { TrunklineError } from "@trunkline/model";
import type { CheckResult, HostName, PowerCommandAccess, PowerDuty } from "@trunkline/model";
import type { PowerControl, PowerReading } from "@trunkline/ports";
import { commandShell } from "../system/command-shell.ts";
import { checksOfAnswer, readingFrom } from "./reading.ts";
import { adapterLimits } from "../limits.ts";

export class CommandControl implements PowerControl {
  readonly method = "command";
  readonly can: readonly PowerDuty[] = ["tell", "shut-down", "cut", "wake"];
  readonly host: HostName;
  readonly #access: PowerCommandAccess;

  constructor(host: HostName, access: PowerCommandAccess) {
    this.host = host;
    this.#access = access;
  }

  async read(signal: AbortSignal): Promise<PowerReading> {
    return await readingFrom(async () => await this.#ask(signal), signal);
  }

  async check(signal: AbortSignal): Promise<readonly CheckResult[]> {
    return await checksOfAnswer(this.host, this.method, this.#ask(signal));
  }

  async powerOff(how: "shut-down" | "cut", signal: AbortSignal): Promise<void> {
    if ((await this.#ask(signal)).state !== "off") await this.#run(how, adapterLimits.powerOrderMs, signal);
  }

  async powerOn(signal: AbortSignal): Promise<void> {
    if ((await this.#ask(signal)).state !== "on") await this.#run("on", adapterLimits.powerOrderMs, signal);
  }

  async #ask(signal: AbortSignal): Promise<PowerReading> {
    const output = await this.#run("status", adapterLimits.powerQuestionMs, signal);
    const [, state, watts] = /^(on|off)(?:\s+(\d+(?:\.\d+)?))?\s*$/.exec(output) ?? [];
    if (state !== "on" && state !== "off") {
      throw new TrunklineError(
        "power.failed",
        `the power command of ${this.host} must print on or off, but printed something else`,
        {
          hint: "trunkline help power-control describes the expected output.",
        },
      );
    }
    return { state, ...(watts === undefined ? {} : { watts: Number(watts) }) };
  }

  async #run(word: string, timeoutMs: number, signal: AbortSignal): Promise<string> {
    const [program = ""] = this.#access.run;
    const ended = await commandShell(this.host, this.#access.run)
      .run([word], { timeoutMs, signal })
      .catch((cause: unknown) => {
        throw new TrunklineError(
          "power.unreachable",
          `${program} ${word} was ended by a signal or timeout for ${this.host}`,
          {
            cause,
          },
        );
      });
    if (ended.status === 0) return ended.stdout;
    const words = ended.stderr.trim().split("\n")[0] ?? "";
    throw new TrunklineError(
      "power.failed",
      `${program} ${word} failed for ${this.host} with status ${ended.status}: ${words}`,
    );
  }
}
