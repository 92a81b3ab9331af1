/**
 * Sends the calls about VMs and storage through `SlowCalls`. A call without a time limit of its own waits longer than
 * usual while the daemon answers other calls.
 */
import { LibvirtError } from "@trunkline/libvirt";
import type { CallOptions, Connection, ProcedureName } from "@trunkline/libvirt";
import { SlowCalls, sharedLimits, unlessAborted } from "@trunkline/ports";
import type { Clock } from "@trunkline/ports";
import { systemClock } from "../system/system-clock.ts";
import { HostBusyError } from "./errors.ts";
import type { OpenLibvirt } from "./open-libvirt.ts";

const limits = {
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

class BusyCalls {
  readonly #first: Connection;
  readonly #calls: SlowCalls<Connection>;
  readonly #clock: Clock;
  readonly #timeoutMs: number;

  constructor(first: Connection, open: (signal: AbortSignal) => Promise<Connection>, clock: Clock, timeoutMs: number) {
    this.#first = first;
    this.#calls = new SlowCalls(first, { open, close: (further) => void further.close() }, clock);
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    void first.closed.then(() => this.#calls.close());
  }

  async run<Result>(
    procedure: ProcedureName,
    args: unknown,
    options: CallOptions = {},
    call: (connection: Connection, options: CallOptions) => Promise<Result>,
  ): Promise<Result> {
    const { signal } = options;
    if (!mayBeSlow.test(procedure) || signal?.aborted === true) return await call(this.#first, options);
    const answer = Promise.withResolvers<Result>();
    const giveUp = this.#calls.add(questionOf(procedure, args), async (connection) => {
      await call(connection, { timeoutMs: null }).then(answer.resolve, answer.reject);
    });
    const done = new AbortController();
    const onAbort = (): void => answer.reject(cancelled(procedure, this.#first));
    signal?.addEventListener("abort", onAbort, { once: true });
    if (options.timeoutMs !== null) this.#late(procedure, options.timeoutMs, done.signal).then(answer.reject, ignore);
    try {
      return await answer.promise;
    } finally {
      done.abort(ended);
      signal?.removeEventListener("abort", onAbort);
      giveUp();
    }
  }

  /** Resolves with the error of a call that has taken too long. */
  async #late(procedure: ProcedureName, ownMs: number | undefined, done: AbortSignal): Promise<LibvirtError> {
    const connection = this.#first;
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
