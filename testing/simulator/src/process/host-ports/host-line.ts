import { unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { Host } from "../../host/host.ts";
import { pace } from "../../limits.ts";
import { unreachable } from "../connection.ts";
import type { ProcessLife } from "../process.ts";

/** The connection of one process to the operating system of one host. It works without libvirt's daemon. */
export class HostLine {
  readonly label: HostName;
  readonly hosts: () => readonly Host[];
  readonly #life: ProcessLife;
  readonly #host: Host | undefined;

  constructor(life: ProcessLife, label: HostName, host: Host | undefined, hosts: () => readonly Host[]) {
    this.label = label;
    this.hosts = hosts;
    this.#life = life;
    this.#host = host;
  }

  /** Milliseconds since 1970. */
  get wallClockMs(): number {
    return Date.parse(this.#life.clock.timestamp());
  }

  /** Takes one round trip. @throws host.unreachable. */
  async reach(signal: AbortSignal): Promise<Host> {
    const host = this.#host;
    const isReachable = (): boolean => host?.power === "on" && !host.isCutOff;
    await this.#life.clock.sleep(isReachable() ? pace.questionMs : pace.connectMs, signal);
    if (host === undefined || !isReachable()) throw unreachable(this.label, "run a command", "no route to host");
    return host;
  }

  /** Like `reach`, but a host that does not answer gives "unknown". */
  async ask<Found>(signal: AbortSignal, answer: (host: Host) => Known<Found>, workMs = 0): Promise<Known<Found>> {
    let host: Host;
    try {
      if (workMs > 0) await this.#life.clock.sleep(workMs, signal);
      host = await this.reach(signal);
    } catch (error) {
      return unknown(messageOf(error));
    }
    return answer(host);
  }

  /** Ends early if the signal aborts. */
  async wait(ms: number, signal: AbortSignal): Promise<void> {
    await this.#life.clock.sleep(ms, signal).catch(() => undefined);
  }

  /** Answers a question about something that the simulator does not model. */
  async lacks(what: string, signal: AbortSignal): Promise<Known<never>> {
    return await this.ask(signal, () => unknown(notSimulated(what)));
  }
}

export const notSimulated = (what: string): string => `simulated hosts have no ${what}`;
