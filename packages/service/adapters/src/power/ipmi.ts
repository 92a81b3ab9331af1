/**
 * Controls a host's power by ipmitool (IPMI over LAN). The password is passed through a pipe, because other users could
 * read arguments and the environment.
 */
import { execFile } from "node:child_process";
import { TrunklineError } from "@trunkline/model";
import type { CheckResult, HostName, IpmiAccess, PowerDuty } from "@trunkline/model";
import type { PowerControl, PowerReading } from "@trunkline/ports";
import { systemClock } from "../system/system-clock.ts";
import type { Credentials } from "./accounts.ts";
import { checksOfAnswer, readingFrom, withMachine, without } from "./reading.ts";
import { adapterLimits } from "../limits.ts";
import { sharedLimits } from "@trunkline/ports";

const limits = {
  ipmiRetryS: 2,
  ipmiRetries: 3,
} as const;

export class IpmiControl implements PowerControl {
  readonly method = "ipmi";
  readonly can: readonly PowerDuty[] = ["tell", "shut-down", "cut", "wake"];
  readonly host: HostName;
  readonly #access: IpmiAccess;
  readonly #credentials: () => Credentials;

  constructor(host: HostName, access: IpmiAccess, credentials: () => Credentials) {
    this.host = host;
    this.#access = access;
    this.#credentials = credentials;
  }

  async read(signal: AbortSignal, also?: "watts"): Promise<PowerReading> {
    return await readingFrom(async () => await this.#ask(signal, also), signal);
  }

  async check(signal: AbortSignal, hostUuid?: string): Promise<readonly CheckResult[]> {
    return await checksOfAnswer(this.host, this.method, this.#ask(signal), hostUuid);
  }

  async powerOff(how: "shut-down" | "cut", signal: AbortSignal): Promise<void> {
    await this.#order("off", how === "cut" ? "off" : "soft", signal);
  }

  async powerOn(signal: AbortSignal): Promise<void> {
    await this.#order("on", "on", signal);
  }

  /** Some controllers reject a command if the host is already in the requested state. */
  async #order(requested: "on" | "off", word: string, signal: AbortSignal): Promise<void> {
    const bounded = AbortSignal.any([signal, systemClock.deadline(adapterLimits.powerOrderMs)]);
    if ((await this.#state(bounded)) === requested) return;
    await this.#run(["chassis", "power", word], bounded);
  }

  async #ask(signal: AbortSignal, also?: "watts"): Promise<PowerReading> {
    const bounded = AbortSignal.any([signal, systemClock.deadline(adapterLimits.powerQuestionMs)]);
    const state = await this.#state(bounded);
    // Some controllers do not support these optional queries. ipmitool 1.8.19 prints 32 digits for "dump"; 1.8.18
    // ignores this word and prints the UUID with dashes (lib/ipmi_mc.c).
    const guid = await this.#runOrNothing(["mc", "guid", "dump"], bounded);
    const watts = /Instantaneous power reading:\s+(\d+) Watts/.exec(
      also === "watts" ? await this.#runOrNothing(["dcmi", "power", "reading"], bounded) : "",
    )?.[1];
    return withMachine({ state, ...(watts === undefined ? {} : { watts: Number(watts) }) }, guid, this.#access);
  }

  async #state(signal: AbortSignal): Promise<"on" | "off"> {
    const output = await this.#run(["chassis", "power", "status"], signal);
    const state = /Chassis Power is (on|off)/i.exec(output)?.[1]?.toLowerCase();
    if (state === "on" || state === "off") return state;
    throw new TrunklineError("power.failed", `the IPMI controller of ${this.host} reports neither on nor off`);
  }

  async #runOrNothing(command: readonly string[], signal: AbortSignal): Promise<string> {
    try {
      return await this.#run(command, signal);
    } catch (error) {
      if (signal.aborted) throw error;
      return "";
    }
  }

  async #run(command: readonly string[], signal: AbortSignal): Promise<string> {
    const { address, port, cipherSuite, via = [] } = this.#access;
    const { user, password } = this.#credentials();
    const connection = ["-I", "lanplus", "-H", address, "-U", user, "-L", "OPERATOR", "-f", "/dev/stdin"];
    const bounds = ["-N", String(limits.ipmiRetryS), "-R", String(limits.ipmiRetries)];
    const choices = [
      ...(port === undefined ? [] : ["-p", String(port)]),
      ...(cipherSuite === undefined ? [] : ["-C", String(cipherSuite)]),
    ];
    // ipmitool reports the cause of a failed session only with "-v".
    const [program = "", ...args] = [...via, "ipmitool", "-v", ...connection, ...bounds, ...choices, ...command];
    return await new Promise((resolve, reject) => {
      const options = { signal, maxBuffer: sharedLimits.shellOutputBytes, encoding: "utf8" as const };
      const child = execFile(program, args, options, (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else reject(errorOf(this.host, error, without(password, `${stdout}\n${stderr}`)));
      });
      child.stdin?.on("error", () => undefined);
      child.stdin?.end(password);
    });
  }
}

/** Matches the messages of ipmitool 1.8.19, src/plugins/lanplus. */
function errorOf(host: HostName, error: Error & { readonly code?: unknown }, output: string): TrunklineError {
  if (error.code === "ENOENT" || /ipmitool.*(not found|No such file)/.test(output)) {
    return new TrunklineError(
      "power.failed",
      `the power control of ${host} uses IPMI, which needs the missing program ipmitool`,
      {
        hint: "Install it on the machine of the controller, or on the machine in `via`: apt-get install ipmitool",
      },
    );
  }
  const words = output
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => /RAKP|error|fail|invalid|unable|privilege/i.test(line) && !/HPM|VSO|IANA/.test(line))
    .join("; ");
  if (/RAKP|privilege level|unauthorized/i.test(words))
    return new TrunklineError("power.refused", `the IPMI controller of ${host} refused the login: ${words}`);
  if (error.name === "AbortError" || /Auth Capabilities|Unable to establish/.test(words))
    return new TrunklineError("power.unreachable", `the IPMI controller of ${host} does not answer`);
  return new TrunklineError(
    "power.failed",
    `the IPMI controller of ${host} refused the request: ${words || "no reason given"}`,
  );
}
