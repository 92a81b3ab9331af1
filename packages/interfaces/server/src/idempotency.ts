/**
 * Handles idempotency keys of requests that change something. The key is stored before the request runs, the answer
 * afterwards. A client that lost the answer repeats the request and gets the same answer, or an error if the result is
 * unknown. A request that changed nothing releases its key, so that the client can try again.
 */
import { createHash } from "node:crypto";
import type { FastifyReply, FastifyRequest } from "fastify";
import { TrunklineError } from "@trunkline/model";
import type { AnswerLog, Clock, StoredAnswer } from "@trunkline/ports";
import { httpLimits } from "./limits.ts";

export type Begun = Omit<StoredAnswer, "answer">;

/** `changed`: the answer is stored. `unchanged`: the key is released. `unknown`: the result stays in doubt. */
export type Effect = "changed" | "unchanged" | "unknown";

export class Idempotency {
  readonly #answers: AnswerLog;
  readonly #clock: Clock;
  readonly #retentionMs: number;
  readonly #inFlight = new Set<string>();
  #forgotAtMs: number;

  constructor(answers: AnswerLog, clock: Clock, retentionMs: number) {
    this.#answers = answers;
    this.#clock = clock;
    this.#retentionMs = retentionMs;
    this.#forgotAtMs = Number.NEGATIVE_INFINITY;
  }

  /**
   * @returns undefined without a key, the stored answer, or the argument for `complete`.
   * @throws request.invalid, request.key-reused, request.in-doubt, store.failed
   */
  async begin(request: FastifyRequest, actor: string): Promise<StoredAnswer["answer"] | Begun | undefined> {
    const key = request.headers["idempotency-key"];
    if (key === undefined) return undefined;
    if (typeof key !== "string" || !/^[\x21-\x7e]+$/.test(key) || key.length > httpLimits.keyChars)
      throw new TrunklineError("request.invalid", "the idempotency key must have 1 to 255 visible ASCII characters");
    const slot = `${actor} ${key}`;
    if (this.#inFlight.has(slot)) throw inDoubt(key, "is still running");
    // Reserved before the first await, so that only one of two simultaneous requests continues.
    this.#inFlight.add(slot);
    try {
      const begun: Begun = { actor, key, fingerprint: fingerprintOf(request), at: this.#clock.timestamp() };
      const found = await this.#answers.find(actor, key);
      const isStale = found !== undefined && this.#ageMs(found.at) > this.#retentionMs;
      // Earlier versions also stored refusals.
      const isRefusal = (found?.answer?.status ?? 0) >= 400;
      if (found !== undefined && !isStale && !isRefusal) {
        this.#inFlight.delete(slot);
        return answerFrom(found, begun);
      }
      await this.#forgetOld();
      await this.#answers.put({ ...begun, answer: null });
      return begun;
    } catch (error) {
      this.#inFlight.delete(slot);
      throw error;
    }
  }

  /** @throws store.failed. The result of the request then stays in doubt. */
  async complete(begun: Begun, effect: Effect, answer: NonNullable<StoredAnswer["answer"]>): Promise<void> {
    try {
      if (effect === "changed") await this.#answers.put({ ...begun, answer });
      if (effect === "unchanged") await this.#answers.remove(begun.actor, begun.key);
    } finally {
      this.#inFlight.delete(`${begun.actor} ${begun.key}`);
    }
  }

  async #forgetOld(): Promise<void> {
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#forgotAtMs < httpLimits.forgetAnswersMs) return;
    this.#forgotAtMs = nowMs;
    const oldest = Date.parse(this.#clock.timestamp()) - this.#retentionMs;
    await this.#answers.removeOlderThan(new Date(oldest).toISOString());
  }

  #ageMs(at: string): number {
    return Date.parse(this.#clock.timestamp()) - Date.parse(at);
  }
}

export function sendAgain(reply: FastifyReply, { status, body }: NonNullable<StoredAnswer["answer"]>): void {
  void reply.code(status).header("idempotency-replayed", "true");
  void reply.type("application/json; charset=utf-8").send(Buffer.from(body));
}

function answerFrom(found: StoredAnswer, { key, fingerprint }: Begun): NonNullable<StoredAnswer["answer"]> {
  if (found.fingerprint !== fingerprint)
    throw new TrunklineError(
      "request.key-reused",
      `the idempotency key ${key} was already used for a different request`,
    );
  if (found.answer === null) throw inDoubt(key, "was started, but its result was not recorded");
  return found.answer;
}

const inDoubt = (key: string, what: string): TrunklineError =>
  new TrunklineError("request.in-doubt", `the request with the idempotency key ${key} ${what}`);

/** Uses the parsed body, so that spaces and the order of fields do not matter. */
function fingerprintOf({ method, url, body }: FastifyRequest): string {
  return createHash("sha256")
    .update(JSON.stringify([method, url, body ?? null]))
    .digest("hex");
}
