/**
 * Keeps a slow VM from blocking the other calls to its host. libvirt serves five calls per connection at a time
 * (`max_client_requests`), and a call about a VM that starts or exits can take minutes.
 *
 * INVARIANTS
 * - A call counts until libvirt has answered it, also after its caller has given up.
 * - On each connection, at most four calls can wait for a VM or for storage. Further ones get another connection.
 * - A call that was given up is not sent again for the same VM until libvirt has answered it.
 * - A call without a time limit of its own waits longer than usual while the daemon answers other calls.
 */
import { LibvirtError } from "@trunkline/libvirt";
import type { CallOptions, Connection, ProcedureName } from "@trunkline/libvirt";
import { deferred, sharedLimits, unlessAborted } from "@trunkline/ports";
import type { Clock } from "@trunkline/ports";
import { systemClock } from "../system/system-clock.ts";
import { HostBusyError } from "./errors.ts";
import type { OpenLibvirt } from "./open-libvirt.ts";

const limits = {
  slowCallsPerConnection: 4,
  /** Calls of one procedure about one VM that run at the same time. */
  equalCalls: 2,
  /** Five connections occupy the 20 workers of a daemon (`max_workers`). */
  connections: 5,
  /** Time without any answer after which waiting calls get another connection. */
  stalledMs: 500,
  /** Longest wait for a busy daemon. libvirt waits 30 s for the job of a VM, and 40 s for the exit of a QEMU. */
  busyMs: 60_000,
} as const;

const mayBeSlow = /domain|storage/i;

export const withBusyCalls =
  (open: OpenLibvirt, clock: Clock = systemClock): OpenLibvirt =>
  async (signal, callTimeoutMs = sharedLimits.questionMs) => {
    const first = await open(signal, callTimeoutMs);
    const calls = new BusyCalls(first, async (until) => await open(until, callTimeoutMs), clock, callTimeoutMs);
    return {
      uri: first.uri,
      closed: first.closed,
      get isOpen() {
        return first.isOpen;
      },
      call: async (procedure, args, options) =>
        await calls.run(procedure, args, options, async (line, own) => await line.call(procedure, args, own)),
      callToRead: async (procedure, args, read, options) =>
        await calls.run(procedure, args, options, async (line, own) => line.callToRead(procedure, args, read, own)),
      openStream: first.openStream.bind(first),
      onEvent: first.onEvent.bind(first),
      registerEvents: first.registerEvents.bind(first),
      close: first.close.bind(first),
    };
  };

interface Line {
  readonly connection: Connection;
  running: number;
}

interface Waiting {
  /** The procedure and its VM. Undefined for calls about storage. */
  readonly question: string | undefined;
  isGivenUp: boolean;
  readonly send: (line: Line) => void;
}

class BusyCalls {
  readonly #first: Line;
  readonly #open: (signal: AbortSignal) => Promise<Connection>;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  readonly #closed = new AbortController();
  readonly #further = new Set<Line>();
  readonly #waiting = new Set<Waiting>();
  readonly #running = new Set<Waiting>();
  #answers = 0;
  #isWatching = false;

  constructor(first: Connection, open: (signal: AbortSignal) => Promise<Connection>, clock: Clock, timeoutMs: number) {
    this.#first = { connection: first, running: 0 };
    this.#open = open;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    void first.closed.then(() => {
      this.#closed.abort();
      for (const { connection } of this.#further) void connection.close();
      this.#dispatch();
    });
  }

  async run<Result>(
    procedure: ProcedureName,
    args: unknown,
    options: CallOptions = {},
    call: (connection: Connection, options: CallOptions) => Promise<Result>,
  ): Promise<Result> {
    const { signal } = options;
    if (!mayBeSlow.test(procedure) || signal?.aborted === true) return await call(this.#first.connection, options);
    const answer = deferred<Result>();
    const waiting: Waiting = {
      question: questionOf(procedure, args),
      isGivenUp: false,
      send: (line) => {
        line.running += 1;
        this.#running.add(waiting);
        const end = (): void => {
          line.running -= 1;
          this.#answers += 1;
          this.#running.delete(waiting);
          this.#dispatch();
        };
        call(line.connection, { timeoutMs: null }).finally(end).then(answer.resolve, answer.reject);
      },
    };
    this.#waiting.add(waiting);
    this.#dispatch();
    const done = new AbortController();
    const onAbort = (): void => answer.reject(cancelled(procedure, this.#first.connection));
    signal?.addEventListener("abort", onAbort, { once: true });
    if (options.timeoutMs !== null) this.#late(procedure, options.timeoutMs, done.signal).then(answer.reject, ignore);
    try {
      return await answer.promise;
    } finally {
      done.abort(ended);
      signal?.removeEventListener("abort", onAbort);
      this.#waiting.delete(waiting);
      waiting.isGivenUp = true;
    }
  }

  /** Resolves with the error of a call that has taken too long. */
  async #late(procedure: ProcedureName, ownMs: number | undefined, done: AbortSignal): Promise<LibvirtError> {
    const { connection } = this.#first;
    const stepMs = ownMs ?? this.#timeoutMs;
    for (let waitedMs = stepMs; ; waitedMs += stepMs) {
      await this.#clock.sleep(stepMs, done);
      const text = `The connection to ${connection.uri} received no answer to ${procedure} within ${waitedMs} ms`;
      if (ownMs !== undefined) return new LibvirtError("libvirt.timeout", `${text}.`);
      const probe = connection.call("connectGetLibVersion", undefined, { timeoutMs: sharedLimits.hostAnswerMs });
      const isAlive = await unlessAborted(
        probe.then(Boolean, () => false),
        done,
      );
      if (!isAlive) return new LibvirtError("libvirt.timeout", `${text}.`);
      if (waitedMs >= limits.busyMs) return new HostBusyError(`${text}, but to other calls.`);
    }
  }

  #dispatch(): void {
    const isFree = ({ running, connection }: Line): boolean =>
      running < limits.slowCallsPerConnection && connection.isOpen;
    for (const waiting of this.#waiting) {
      // A closed connection rejects the call with the reason.
      const line = this.#closed.signal.aborted ? this.#first : [this.#first, ...this.#further].find(isFree);
      if (line === undefined) return void this.#watch();
      if (!this.#closed.signal.aborted && this.#isRepeated(waiting)) continue;
      this.#waiting.delete(waiting);
      waiting.send(line);
    }
    for (const line of this.#further)
      if (line.running === 0 && (this.#first.running === 0 || !line.connection.isOpen)) {
        this.#further.delete(line);
        void line.connection.close();
      }
  }

  #isRepeated({ question }: Waiting): boolean {
    const equal = question === undefined ? [] : [...this.#running].filter((other) => other.question === question);
    return equal.length >= limits.equalCalls || equal.some(({ isGivenUp }) => isGivenUp);
  }

  /** Opens further connections while calls wait and none is answered. Never rejects. */
  async #watch(): Promise<void> {
    if (this.#isWatching) return;
    this.#isWatching = true;
    const { signal } = this.#closed;
    const isWanted = (): boolean => !signal.aborted && [...this.#waiting].some((one) => !this.#isRepeated(one));
    while (isWanted()) {
      const answers = this.#answers;
      await this.#clock.sleep(limits.stalledMs, signal).catch(ignore);
      for (const line of this.#further) if (!line.connection.isOpen) this.#further.delete(line);
      if (!isWanted() || answers !== this.#answers || this.#further.size + 1 >= limits.connections) continue;
      // The calls keep waiting for the connections that exist.
      const connection = await this.#open(signal).catch(ignore);
      if (signal.aborted) void connection?.close();
      else if (connection !== undefined) this.#further.add({ connection, running: 0 });
      this.#dispatch();
    }
    this.#isWatching = false;
  }
}

function questionOf(procedure: ProcedureName, args: unknown): string | undefined {
  type Named = { readonly uuid: string };
  const { dom, doms } = (args ?? {}) as { readonly dom?: Named | null; readonly doms?: readonly Named[] };
  const vms = doms ?? (dom === undefined || dom === null ? undefined : [dom]);
  return vms && `${procedure} ${vms.map(({ uuid }) => uuid).join()}`;
}

const cancelled = (procedure: ProcedureName, { uri }: Connection): LibvirtError =>
  new LibvirtError(
    "libvirt.aborted",
    `The connection to ${uri} was waiting for ${procedure} when the call was cancelled.`,
  );

const ignore = (): undefined => undefined;

/** One reason for all calls, because creating an exception for each is slow. */
const ended = new Error("the call has ended");
