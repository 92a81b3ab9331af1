/** What a follower knows about the leader: its address, and whether the database that names it answers. */
import { setMaxListeners } from "node:events";
import { hostname } from "node:os";
import type { Logger } from "@trunkline/config";
import type { StoreProblem } from "@trunkline/controller";
import { messageOf } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import type { Leader, PostgresStore } from "@trunkline/store";

export class LeaderWatch {
  readonly #reader: Pick<PostgresStore, "leader">;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #known: Leader | undefined;
  #problem: StoreProblem | undefined;
  #gone = forMany();

  constructor(reader: Pick<PostgresStore, "leader">, clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#reader = reader;
    this.#logger = logger;
  }

  get problem(): StoreProblem | undefined {
    return this.#problem;
  }

  /** Address of the leader. Undefined without a leader, and while the leader is starting and has no address yet. */
  get leader(): { readonly url: string; readonly certificate: string | null; readonly gone: AbortSignal } | undefined {
    const { url = null, certificate = null } = this.#known ?? {};
    return url === null ? undefined : { url, certificate, gone: this.#gone.signal };
  }

  /** @returns true if the database answers and nobody holds the lease. */
  async observe(): Promise<boolean> {
    try {
      const leader = await this.#reader.leader();
      if (leader?.url !== this.#known?.url || leader?.since !== this.#known?.since) this.#change(leader);
      // The leader may have renewed its certificate.
      this.#known = leader;
      this.#problem = undefined;
      return leader === undefined;
    } catch (error) {
      const why = `the database does not answer: ${messageOf(error)}`;
      if (this.#problem === undefined) this.#logger.warn(why);
      this.#problem ??= { machine: hostname(), why, since: this.#clock.timestamp() };
      return false;
    }
  }

  end(): void {
    this.#gone.abort();
  }

  #change(leader: Leader | undefined): void {
    this.#gone.abort();
    this.#gone = forMany();
    this.#known = leader;
    if (leader === undefined) this.#logger.warn("there is no leading controller");
    else if (leader.url !== null) this.#logger.info({ leader: leader.url }, "this controller follows the leader");
  }
}

/** Each forwarded request adds a listener, so the limit for leaks does not apply. */
function forMany(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}
