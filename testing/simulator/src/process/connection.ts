/**
 * A connection from a controller process to a daemon, and the calls over it. Messages take time, and answers and events
 * keep their order. A call that has reached the daemon is executed, even if its caller is gone. A call that is still on
 * its way is lost if its process dies. While five calls about slow VMs are unanswered, the daemon reads no other.
 */
import { TrunklineError } from "@trunkline/model";
import type { HostName, VmId } from "@trunkline/model";
import type { HypervisorEvent } from "@trunkline/ports";
import type { Client, Host } from "../host/host.ts";
import { isSlow } from "../host/vm.ts";
import { limits, pace } from "../limits.ts";
import type { CallName, FaultHooks } from "./faults.ts";

export interface Ask {
  readonly name: CallName;
  /** Completes the sentence "could not …". */
  readonly doing: string;
  readonly vm: VmId | undefined;
  readonly signal: AbortSignal;
  readonly deadlineMs: number | null;
  readonly thinkMs: number;
}

export interface Answer<T> {
  done(value: T): void;
  refuse(message: string, libvirtCode?: number): void;
}

export interface Caller {
  readonly name: string;
  readonly isAlive: boolean;
  readonly hooks: FaultHooks;
}

export class Connection implements Client {
  readonly host: Host;
  readonly label: HostName;
  readonly #caller: Caller;
  readonly #listeners = new Set<(event: HypervisorEvent) => void>();
  readonly #onClosed = new Set<(why: string) => void>();
  readonly #unread: (() => void)[] = [];
  #unanswered = 0;
  #lastDeliveryMs = 0;
  isOpen = true;

  constructor(host: Host, label: HostName, caller: Caller) {
    this.host = host;
    this.label = label;
    this.#caller = caller;
    host.clients.add(this);
  }

  async call<T>(ask: Ask, serve: (answer: Answer<T>) => void): Promise<T> {
    const { timers } = this.host.shared;
    return await new Promise<T>((resolve, reject) => {
      if (!this.#caller.isAlive) return;
      let isSettled = false;
      const settle = (act: () => void): void => {
        if (isSettled) return;
        isSettled = true;
        cancelDeadline();
        this.#onClosed.delete(onClosed);
        ask.signal.removeEventListener("abort", onAbort);
        if (this.#caller.isAlive) act();
      };
      const fail = (why: string): void => {
        settle(() => {
          reject(unreachable(this.label, ask.doing, why));
        });
      };
      const onClosed = (why: string): void => {
        fail(why);
      };
      const onAbort = (): void => {
        fail("the request was cancelled");
      };
      const cancelDeadline =
        ask.deadlineMs === null
          ? () => undefined
          : timers.after(ask.deadlineMs, () => {
              fail(`no answer within ${ask.deadlineMs} ms`);
            });
      if (ask.signal.aborted || !this.isOpen) {
        fail(this.isOpen ? "the request was cancelled" : "the connection is closed");
        return;
      }
      this.#onClosed.add(onClosed);
      ask.signal.addEventListener("abort", onAbort, { once: true });
      this.#send(ask, serve, (answer) => {
        settle(() => {
          answer(resolve, reject);
        });
      });
    });
  }

  #send<T>(
    ask: Ask,
    serve: (answer: Answer<T>) => void,
    deliver: (answer: (resolve: (value: T) => void, reject: (error: Error) => void) => void) => void,
  ): void {
    const { timers } = this.host.shared;
    const call = { process: this.#caller.name, name: ask.name, host: this.host.name, vm: ask.vm };
    const { hooks } = this.#caller;
    const vm = ask.vm === undefined ? undefined : this.host.shared.vms.get(ask.vm);
    let isCounted = false;
    const answered = (answer: (resolve: (value: T) => void, reject: (error: Error) => void) => void): void => {
      if (isCounted) this.#readOn();
      isCounted = false;
      const fault = hooks.onCall?.({ ...call, when: "after" });
      if (fault === "lose") {
        this.#lose(ask);
        return;
      }
      const extraMs = typeof fault === "object" && "delayMs" in fault ? fault.delayMs : 0;
      if (fault === "repeat") this.deliver(() => deliver(answer));
      this.deliver(() => {
        deliver(answer);
      }, extraMs);
    };
    const refuse = (message: string, libvirtCode = internalError): void => {
      answered((_resolve, reject) => {
        reject(refused(this.label, ask.doing, message, libvirtCode));
      });
    };
    const arrive = (): void => {
      if (this.#unanswered >= limits.requestsPerConnection) return void this.#unread.push(arrive);
      isCounted = vm !== undefined && isSlow(vm);
      if (isCounted) this.#unanswered += 1;
      this.host.whenServing(() => {
        const { daemonLife } = this.host;
        timers.after(ask.thinkMs, () => {
          if (this.host.daemonLife !== daemonLife) return;
          this.host.whenServing(() => {
            serve({
              done: (value) => {
                answered((resolve) => {
                  resolve(value);
                });
              },
              refuse,
            });
          });
        });
      });
    };
    timers.after(this.#latencyMs(), () => {
      if (!this.#caller.isAlive || !this.isOpen) return;
      const fault = hooks.onCall?.({ ...call, when: "before" });
      if (fault === "lose") this.#lose(ask);
      if (fault === "lose" || !this.#caller.isAlive || !this.isOpen) return;
      if (fault === "repeat") for (const afterMs of [0, pace.repeatMs]) timers.after(afterMs, arrive);
      else if (fault !== undefined && "refuse" in fault) refuse(fault.refuse);
      else if (fault !== undefined) timers.after(fault.delayMs, arrive);
      else arrive();
    });
  }

  #readOn(): void {
    this.#unanswered -= 1;
    if (this.isOpen) for (const arrive of this.#unread.splice(0)) arrive();
  }

  /**
   * A caller without a deadline notices the loss by the keepalive. TCP loses no single message, but a connection may
   * break.
   */
  #lose({ deadlineMs }: Ask): void {
    if (deadlineMs !== null) return;
    this.host.shared.timers.after(pace.keepaliveMs, () => {
      this.closeByHost("connection closed due to keepalive timeout");
      this.host.lose(this);
    });
  }

  deliver(act: () => void, extraMs = 0): void {
    const { timers } = this.host.shared;
    const now = timers.nowMs();
    this.#lastDeliveryMs = Math.max(now + this.#latencyMs() + extraMs, this.#lastDeliveryMs);
    timers.after(this.#lastDeliveryMs - now, () => {
      if (this.isOpen && this.#caller.isAlive) act();
    });
  }

  listen(listener: (event: HypervisorEvent) => void): () => void {
    this.#listeners.add(listener);
    const onClosed = (why: string): void => {
      if (this.#listeners.delete(listener)) listener({ kind: "connection-lost", why });
    };
    this.#onClosed.add(onClosed);
    return () => {
      this.#listeners.delete(listener);
      this.#onClosed.delete(onClosed);
    };
  }

  onClosed(listener: (why: string) => void): void {
    this.#onClosed.add(listener);
  }

  report(event: HypervisorEvent): void {
    if (this.#listeners.size === 0) return;
    const fault = this.#caller.hooks.onEvent?.({ process: this.#caller.name, host: this.host.name, event });
    if (fault === "lose") return;
    this.deliver(() => {
      for (const listener of this.#listeners) listener(event);
    }, fault?.delayMs);
  }

  closeByHost(why: string): void {
    if (!this.#close()) return;
    this.host.shared.timers.after(this.#latencyMs(), () => {
      if (this.#caller.isAlive) for (const listener of this.#onClosed) listener(why);
    });
  }

  closeByClient(): void {
    if (!this.#close()) return;
    this.#listeners.clear();
    for (const listener of this.#onClosed) listener("the connection was closed");
    this.host.shared.timers.after(this.#latencyMs(), () => {
      this.host.lose(this);
    });
  }

  #close(): boolean {
    if (!this.isOpen) return false;
    this.isOpen = false;
    this.host.clients.delete(this);
    return true;
  }

  #latencyMs(): number {
    return this.host.latencyMs * (0.5 + this.host.shared.random.next());
  }
}

export const unreachable = (host: HostName, doing: string, why: string): TrunklineError =>
  new TrunklineError("host.unreachable", `${host} is unreachable (could not ${doing}): ${why}`, { details: { host } });

export const refused = (host: HostName, doing: string, message: string, libvirtCode: number): TrunklineError =>
  new TrunklineError("host.failed", `${host} refused to ${doing}: ${message}`, { details: { host, libvirtCode } });

/** VIR_ERR_INTERNAL_ERROR. */
const internalError = 1;
