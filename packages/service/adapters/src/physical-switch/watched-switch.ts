/**
 * Polls one physical switch. Only one reading runs at a time, and a pause follows each reading. The MAC table is the
 * largest part, so it is read less often and in parallel.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { TrunklineError, messageOf } from "@trunkline/model";
import type {
  LearnedMacs,
  PhysicalPortCounters,
  PortFaults,
  SwitchAnswer,
  SwitchRemark,
  SwitchStatus,
} from "@trunkline/model";
import type { Clock, PhysicalSwitch, SwitchReader, Counted } from "@trunkline/ports";
import { loadsBetween, unlessAborted } from "@trunkline/ports";
import { adapterLimits } from "../limits.ts";

const limits = {
  switchPauseMs: 50_000,
  /**
   * Longest pause between two extra readings. It lasts as long as the earlier one took, so that a batch of moves does
   * not keep the switch's processor busy.
   */
  refreshPauseMs: 2_000,
  /** Time after its end in which the first reading of a command counts as current. */
  firstReadingCountsMs: 2_000,
} as const;

export interface MacsRead {
  readonly source: string | null;
  readonly macs: LearnedMacs;
  readonly remarks: readonly SwitchRemark[];
}

export interface WatchedReader extends SwitchReader {
  readPorts(signal: AbortSignal): Promise<SwitchAnswer>;
  readMacs(signal: AbortSignal): Promise<MacsRead>;
  portOf(mac: string, vlan: number, signal: AbortSignal): Promise<string | undefined>;
  macOf?(address: string, signal: AbortSignal): Promise<string | undefined>;
}

export const withMacs = (answer: SwitchAnswer, { source, macs, remarks }: MacsRead): SwitchAnswer => ({
  ...answer,
  reading: { ...answer.reading, sources: { ...answer.reading.sources, macs: source }, macs },
  remarks: [...answer.remarks, ...remarks],
});

const withFaults = (counters: PhysicalPortCounters, faults: PortFaults | undefined): PhysicalPortCounters =>
  faults === undefined ? counters : { ...counters, faults };

const unreadMacs: MacsRead = {
  source: null,
  macs: [],
  remarks: [{ message: "the MAC addresses of the switch have not been read yet", fix: "try again in a minute" }],
};

export interface WatchOptions {
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly isWhole?: boolean;
  /** The process serves one command, so even its first reading began after the request. */
  readonly isCommand?: boolean;
}

export class WatchedSwitch implements PhysicalSwitch {
  readonly name: string;
  readonly #reader: WatchedReader;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  readonly #abortController = new AbortController();
  readonly #first: Promise<void>;
  #status: SwitchStatus;
  #counted: Counted | undefined;
  #macs = unreadMacs;
  #reading: Promise<void> | undefined;
  /** The extra reading that callers wait for, until any reading begins. */
  #next: Promise<void> | undefined;
  #pauseEndMs = 0;
  #currentUntilMs = 0;
  readonly #isWhole: boolean;

  constructor(
    place: Pick<SwitchStatus, "name" | "address" | "port" | "login">,
    reader: WatchedReader,
    { clock, timeoutMs, isWhole = false, isCommand = false }: WatchOptions,
  ) {
    this.name = place.name;
    this.#reader = reader;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.#isWhole = isWhole;
    this.#status = {
      ...place,
      state: "not-read-yet",
      readAt: null,
      why: null,
      fix: null,
      answer: null,
      loads: [],
    };
    this.#first = isWhole ? this.#read(async (signal) => await reader.read(signal)) : this.#readFirst(isCommand);
    if (!isWhole) void this.#watch();
  }

  async status(signal: AbortSignal): Promise<SwitchStatus> {
    signal.throwIfAborted();
    if (this.#status.state === "not-read-yet")
      await Promise.race([this.#first, sleep(this.#timeoutMs, undefined, { signal, ref: false })]);
    return this.#status;
  }

  async refresh(signal: AbortSignal): Promise<SwitchStatus> {
    signal.throwIfAborted();
    const isCurrent = this.#isWhole || this.#clock.nowMs() < this.#currentUntilMs;
    if (isCurrent || this.#status.state === "not-read-yet") return this.#status;
    this.#next ??= this.#readAgain();
    const isInTime = await unlessAborted(
      Promise.race([this.#next.then(() => true), sleep(this.#timeoutMs, false, { ref: false })]),
      signal,
    );
    if (isInTime || this.#status.state !== "answers") return this.#status;
    return { ...this.#status, state: "silent", why: `a new reading takes more than ${this.#timeoutMs / 1_000} s` };
  }

  async portsOf(mac: string, vlan: number, signal: AbortSignal): Promise<readonly string[]> {
    const port = await this.#reader.portOf(mac, vlan, signal);
    const members = this.#status.answer?.reading.ports.filter(({ lag }) => lag !== undefined && lag === port) ?? [];
    return port === undefined ? [] : [port, ...members.map(({ name }) => name)];
  }

  async macOf(address: string, signal: AbortSignal): Promise<string | undefined> {
    return await this.#reader.macOf?.(address, signal);
  }

  close(): void {
    this.#abortController.abort(new Error("the switch is no longer monitored"));
  }

  async #watch(): Promise<void> {
    const { signal } = this.#abortController;
    await this.#first;
    let isReadingMacs = false;
    let readings: number = adapterLimits.macReadingEvery;
    while (!signal.aborted) {
      if (this.#status.state === "answers" && readings >= adapterLimits.macReadingEvery && !isReadingMacs) {
        [isReadingMacs, readings] = [true, 0];
        void this.#readMacs().then(() => {
          isReadingMacs = false;
        });
      }
      await sleep(limits.switchPauseMs, undefined, { signal, ref: false }).catch(() => undefined);
      if (!signal.aborted) await this.#readPorts();
      readings += 1;
    }
  }

  async #readFirst(isCommand: boolean): Promise<void> {
    await this.#readPorts();
    if (isCommand) this.#currentUntilMs = this.#clock.nowMs() + limits.firstReadingCountsMs;
  }

  /** A reading that is already running may have passed a port before its change. */
  async #readAgain(): Promise<void> {
    await this.#reading;
    const pauseMs = this.#pauseEndMs - this.#clock.nowMs();
    if (pauseMs > 0) await sleep(pauseMs);
    await this.#readPorts(true);
  }

  async #readPorts(isExtra = false): Promise<void> {
    const beganMs = this.#clock.nowMs();
    if (this.#reading === undefined) this.#next = undefined;
    this.#reading ??= this.#read(
      async (signal) => withMacs(await this.#reader.readPorts(signal), this.#macs),
      isExtra,
    ).finally(() => {
      this.#reading = undefined;
      const endedMs = this.#clock.nowMs();
      if (isExtra) this.#pauseEndMs = endedMs + Math.min(endedMs - beganMs, limits.refreshPauseMs);
    });
    await this.#reading;
  }

  /** @param isExtra keeps the loads, because many switches update their counters only every few seconds. */
  async #read(ask: (signal: AbortSignal) => Promise<SwitchAnswer>, isExtra = false): Promise<void> {
    try {
      const answer = await ask(this.#abortController.signal);
      const counters = answer.reading.counters.map((one) => withFaults(one, answer.portFaults?.[one.port]));
      const readAt = this.#clock.timestamp();
      const counted = { atMs: this.#clock.nowMs(), at: readAt, counters };
      const loadsSince = isExtra ? this.#status.loadsSince : this.#counted?.at;
      const loads = isExtra || this.#counted === undefined ? this.#status.loads : loadsBetween(this.#counted, counted);
      if (!isExtra) this.#counted = counted;
      this.#status = { ...this.#status, state: "answers", readAt, why: null, fix: null, answer, loads, loadsSince };
    } catch (error) {
      if (this.#abortController.signal.aborted) return;
      const fix = error instanceof TrunklineError ? error.hint : null;
      this.#status = { ...this.#status, state: "silent", why: messageOf(error), fix, loads: [] };
    }
  }

  /** If reading the MAC table fails, the ports and the previous addresses are kept. */
  async #readMacs(): Promise<void> {
    const before = this.#macs;
    try {
      this.#macs = await this.#reader.readMacs(this.#abortController.signal);
    } catch (error) {
      const message = `the MAC addresses of the switch could not be read: ${messageOf(error)}`;
      this.#macs = { ...before, remarks: [{ message, fix: "check whether the switch is overloaded" }] };
    }
    const { answer } = this.#status;
    if (answer === null) return;
    const remarks = answer.remarks.filter((remark) => !before.remarks.includes(remark));
    this.#status = { ...this.#status, answer: withMacs({ ...answer, remarks }, this.#macs) };
  }
}
