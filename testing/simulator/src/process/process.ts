/**
 * A controller process, as the cluster sees it. `die` acts like SIGKILL: the process has no further effect, its
 * promises never settle, its timers never fire, and its connections close.
 */
import { timestampAfter } from "@trunkline/model";
import type { HostName, VmId } from "@trunkline/model";
import { SlowCalls, unlessAborted } from "@trunkline/ports";
import type { Clock } from "@trunkline/ports";
import type { Host } from "../host/host.ts";
import { isSlow } from "../host/vm.ts";
import type { Vm } from "../host/vm.ts";
import { pace } from "../limits.ts";
import { Connection, unreachable, refused } from "./connection.ts";
import type { Answer, Ask, Caller } from "./connection.ts";
import type { FaultHooks } from "./faults.ts";

export class ProcessLife implements Caller {
  readonly name: string;
  readonly hooks: FaultHooks;
  readonly clock: Clock;
  readonly #connections = new Set<Connection>();
  readonly #onDeath: (() => void)[] = [];
  isAlive = true;

  constructor(name: string, hooks: FaultHooks, clock: Clock, errorMs: () => number = () => 0) {
    this.name = name;
    this.hooks = hooks;
    this.clock = {
      nowMs: () => clock.nowMs(),
      timestamp: () => (errorMs() === 0 ? clock.timestamp() : timestampAfter(clock.timestamp(), errorMs())),
      sleep: async (ms, signal) => {
        await this.whileAlive(clock.sleep(ms, signal));
      },
      deadline: (ms) => {
        const controller = new AbortController();
        const deadline = clock.deadline(ms);
        deadline.addEventListener(
          "abort",
          () => {
            if (this.isAlive) controller.abort(deadline.reason);
          },
          { once: true },
        );
        return controller.signal;
      },
    };
  }

  /** Returns a promise that never settles after the process has died. */
  async whileAlive<T>(work: Promise<T>): Promise<T> {
    return await new Promise<T>((resolve, reject) => {
      work.then(
        (value) => {
          if (this.isAlive) resolve(value);
        },
        (error: unknown) => {
          if (this.isAlive) reject(error);
        },
      );
    });
  }

  onDeath(listener: () => void): void {
    this.#onDeath.push(listener);
  }

  die(): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    for (const connection of this.#connections) connection.closeByClient();
    for (const listener of this.#onDeath) listener();
  }

  async dial(host: Host | undefined, label: HostName, doing: string, signal: AbortSignal): Promise<Connection> {
    const isReachable = host !== undefined && host.power === "on" && !host.isCutOff;
    const waitMs = isReachable ? host.latencyMs * 2 : pace.connectMs;
    try {
      await this.clock.sleep(waitMs, signal);
    } catch {
      throw unreachable(label, doing, "the command was cancelled");
    }
    if (host === undefined || host.power !== "on" || host.isCutOff) throw unreachable(label, doing, "no route to host");
    if (host.daemon === "down") throw unreachable(label, doing, "connection refused");
    const connection = new Connection(host, label, this);
    this.#connections.add(connection);
    return connection;
  }

  close(connection: Connection): void {
    this.#connections.delete(connection);
    connection.closeByClient();
  }
}

/** The connection for queries. Opened when it is needed, and again after it broke. */
export class ControlLine {
  readonly #life: ProcessLife;
  readonly #host: Host | undefined;
  readonly #label: HostName;
  #connection: Connection | undefined;
  readonly #slowCalls = new WeakMap<Connection, SlowCalls<Connection>>();
  #dialling: Promise<Connection> | undefined;

  constructor(life: ProcessLife, host: Host | undefined, label: HostName) {
    this.#life = life;
    this.#host = host;
    this.#label = label;
  }

  async get(doing: string, signal: AbortSignal): Promise<Connection> {
    if (this.#connection?.isOpen === true) return this.#connection;
    // All waiting callers share one attempt. It has its own signal, so that no caller can abort it for the others.
    this.#dialling ??= this.#life.dial(this.#host, this.#label, doing, new AbortController().signal).finally(() => {
      this.#dialling = undefined;
    });
    const connection = await unlessAborted(this.#dialling, signal).catch((error: unknown) => {
      throw signal.aborted ? unreachable(this.#label, doing, "the command was cancelled") : error;
    });
    this.#connection = connection;
    return connection;
  }

  async call<T>(ask: Ask, serve: (host: Host, answer: Answer<T>, connection: Connection) => void): Promise<T> {
    const connection = await this.get(ask.doing, ask.signal);
    return await connection.call<T>(ask, (answer) => {
      serve(connection.host, answer, connection);
    });
  }

  /** Draws no random numbers and has a hook of its own, so that the regular renewals do not change the runs of seeds. */
  async withMarks<T>(signal: AbortSignal, serve: (marks: Host["marks"]) => T): Promise<T> {
    const [host, doing, { clock, hooks }] = [this.#host, "store the controller's mark", this.#life];
    const serves = (): boolean => host?.power === "on" && !host.isCutOff && host.daemon === "up";
    const delayMs = serves() ? (hooks.markDelayMs?.() ?? 0) + 2 * (host?.latencyMs ?? 0) : pace.questionDeadlineMs;
    await clock.sleep(delayMs, signal).catch(() => undefined);
    if (host === undefined || signal.aborted || !serves()) throw unreachable(this.#label, doing, "no answer");
    if (!host.takesMarks)
      throw refused(this.#label, doing, "this function is not supported by the connection driver", 3);
    return serve(host.marks);
  }

  /** Returns the VM if its starts or exits take time. Calls about other VMs end too soon to fill a connection. */
  slowVm(id: VmId | undefined): Vm | undefined {
    const vm = id === undefined ? undefined : this.#host?.shared.vms.get(id);
    return vm !== undefined && isSlow(vm) ? vm : undefined;
  }

  /** Like `call`, with the rules of the libvirt adapter for calls that may outlast their caller. */
  async callSlowly<T>(
    ask: Ask & { readonly deadlineMs: number },
    serve: (host: Host, answer: Answer<T>, connection: Connection) => void,
  ): Promise<T> {
    const { doing, signal, deadlineMs } = ask;
    const first = await this.get(doing, signal);
    const fail = (why: string): void => answer.reject(unreachable(this.#label, doing, why));
    const [answer, onAbort] = [Promise.withResolvers<T>(), (): void => fail("the request was cancelled")];
    if (signal.aborted) throw unreachable(this.#label, doing, "the request was cancelled");
    const unlimited = { ...ask, signal: new AbortController().signal, deadlineMs: null };
    const giveUp = this.#slowCallsOf(first).add(`${ask.name} ${ask.vm}`, async (line) => {
      await line.call<T>(unlimited, (to) => serve(line.host, to, line)).then(answer.resolve, answer.reject);
    });
    const cancel = first.host.shared.timers.after(deadlineMs, () => fail(`no answer within ${deadlineMs} ms`));
    signal.addEventListener("abort", onAbort, { once: true });
    return await this.#life.whileAlive(
      answer.promise.finally(() => {
        cancel();
        signal.removeEventListener("abort", onAbort);
        giveUp();
      }),
    );
  }

  #slowCallsOf(first: Connection): SlowCalls<Connection> {
    const known = this.#slowCalls.get(first);
    if (known !== undefined) return known;
    const dialler = {
      open: async (signal: AbortSignal) => await this.#life.dial(this.#host, this.#label, "connect again", signal),
      close: (further: Connection) => this.#life.close(further),
    };
    const calls = new SlowCalls(first, dialler, this.#life.clock);
    first.onClosed(() => calls.close());
    this.#slowCalls.set(first, calls);
    return calls;
  }

  close(): void {
    if (this.#connection !== undefined) this.#life.close(this.#connection);
    this.#connection = undefined;
  }
}
