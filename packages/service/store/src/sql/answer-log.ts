/** Stores replies by actor and idempotency key. `status` and `body` are null while the request is running. */
import type { AnswerLog, StoredAnswer } from "@trunkline/ports";
import { run } from "./access.ts";
import type { Access } from "./access.ts";
import { replace } from "./replace.ts";
import { sqlOf } from "./tables.ts";

export class SqlAnswerLog implements AnswerLog {
  readonly #access: Access;

  constructor(access: Access) {
    this.#access = access;
  }

  async find(actor: string, key: string): Promise<StoredAnswer | undefined> {
    const [row] = await this.#access.all(
      sqlOf.selectFrom("answer").selectAll().where("actor", "=", actor).where("key", "=", key),
    );
    if (row === undefined) return undefined;
    const { fingerprint, status, body, at } = row;
    const answer = status === null || body === null ? null : { status, body };
    return { actor, key, fingerprint, answer, at };
  }

  async put({ actor, key, fingerprint, answer, at }: StoredAnswer): Promise<void> {
    const row = { actor, key, fingerprint, status: answer?.status ?? null, body: answer?.body ?? null, at };
    await this.#access.write(() => run(replace("answer", ["actor", "key"], row)));
  }

  async remove(actor: string, key: string): Promise<void> {
    await this.#access.write(() => run(sqlOf.deleteFrom("answer").where("actor", "=", actor).where("key", "=", key)));
  }

  async removeOlderThan(at: string): Promise<void> {
    await this.#access.write(() => run(sqlOf.deleteFrom("answer").where("at", "<", at)));
  }
}
