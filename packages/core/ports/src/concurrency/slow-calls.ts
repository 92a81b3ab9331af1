/**
 * Keeps a slow VM from blocking the other calls to its host. libvirt serves five calls per connection at a time
 * (`max_client_requests`), and a call about a VM that starts or exits can take minutes.
 *
 * INVARIANTS
 * - A call counts until libvirt has answered it, also after its caller has given up.
 * - On each connection, at most four such calls run. Further ones get another connection.
 * - A call that was given up is not sent again for the same VM until libvirt has answered it.
 */
import type { Clock } from "../clock.ts";

const limits = {
  callsPerConnection: 4,
  /** Calls with the same question that run at the same time. */
  equalCalls: 2,
  /** Five connections occupy the 20 workers of a daemon (`max_workers`). */
  connections: 5,
  /** Time without any answer after which waiting calls get another connection. */
  stalledMs: 500,
} as const;

export interface Dialler<Connection> {
  open(signal: AbortSignal): Promise<Connection>;
  close(connection: Connection): void;
}

interface Line<Connection> {
  readonly connection: Connection;
  running: number;
}

interface Call<Connection> {
  readonly question: string | undefined;
  readonly send: (connection: Connection) => Promise<unknown>;
  isGivenUp: boolean;
}

export class SlowCalls<Connection extends { readonly isOpen: boolean }> {
  readonly #first: Line<Connection>;
  readonly #dialler: Dialler<Connection>;
  readonly #clock: Clock;
  readonly #closed = new AbortController();
  readonly #further = new Set<Line<Connection>>();
  readonly #waiting = new Set<Call<Connection>>();
  readonly #running = new Set<Call<Connection>>();
  #answers = 0;
  #isWatching = false;

  constructor(first: Connection, dialler: Dialler<Connection>, clock: Clock) {
    this.#first = { connection: first, running: 0 };
    this.#dialler = dialler;
    this.#clock = clock;
  }

  /**
   * Sends a call as soon as a connection has room for it.
   * @param question the procedure and its VM. Undefined for calls about storage.
   * @param send settles only when libvirt has answered, or the connection has closed.
   * @returns a function with which the caller gives up.
   */
  add(question: string | undefined, send: (connection: Connection) => Promise<unknown>): () => void {
    const call = { question, send, isGivenUp: false };
    this.#waiting.add(call);
    this.#dispatch();
    return () => {
      this.#waiting.delete(call);
      call.isGivenUp = true;
    };
  }

  /** Call this when the first connection has closed. It then rejects the waiting calls with its reason. */
  close(): void {
    this.#closed.abort();
    for (const { connection } of this.#further) this.#dialler.close(connection);
    this.#dispatch();
  }

  #dispatch(): void {
    const { aborted: isClosed } = this.#closed.signal;
    for (const call of this.#waiting) {
      const line = isClosed ? this.#first : [this.#first, ...this.#further].find(isFree);
      if (line === undefined) return void this.#watch();
      if (isClosed || !this.#isRepeated(call)) this.#send(call, line);
    }
    for (const line of this.#further)
      if (line.running === 0 && (this.#first.running === 0 || !line.connection.isOpen)) {
        this.#further.delete(line);
        this.#dialler.close(line.connection);
      }
  }

  #send(call: Call<Connection>, line: Line<Connection>): void {
    this.#waiting.delete(call);
    this.#running.add(call);
    line.running += 1;
    const end = (): void => {
      line.running -= 1;
      this.#answers += 1;
      this.#running.delete(call);
      this.#dispatch();
    };
    call.send(line.connection).then(end, end);
  }

  #isRepeated({ question }: Call<Connection>): boolean {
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
      await this.#clock.sleep(limits.stalledMs, signal).catch(() => undefined);
      for (const line of this.#further) if (!line.connection.isOpen) this.#further.delete(line);
      if (!isWanted() || answers !== this.#answers || this.#further.size + 1 >= limits.connections) continue;
      // The calls keep waiting for the connections that exist.
      const connection = await this.#dialler.open(signal).catch(() => undefined);
      if (connection === undefined) continue;
      if (signal.aborted) this.#dialler.close(connection);
      else this.#further.add({ connection, running: 0 });
      this.#dispatch();
    }
    this.#isWatching = false;
  }
}

const isFree = ({ running, connection }: Line<{ readonly isOpen: boolean }>): boolean =>
  running < limits.callsPerConnection && connection.isOpen;
