/** Finds damaged pages before any work depends on them. */
import type { DatabaseSync } from "node:sqlite";
import { TrunklineError, messageOf } from "@trunkline/model";
import { attempt, isDamage, openReadOnly, restoreHint, storeFailed } from "./connection.ts";

/**
 * Reads the whole file, and returns the first fault. Undefined: there is none.
 * @param check `integrity_check` also compares each index with its table, which takes several times as long.
 */
export function damageOf(database: DatabaseSync, check: "quick_check" | "integrity_check"): string | undefined {
  try {
    const result = String(database.prepare(`pragma ${check}(1)`).get()?.[check]);
    return result === "ok" ? undefined : result.replace(/^\*{3}.*\n/, "");
  } catch (cause) {
    if (isDamage(cause)) return messageOf(cause);
    throw storeFailed("the store could not be read", cause);
  }
}

/** Changes nothing. @throws store.failed */
export function refuseDamagedStore(path: string): void {
  using database = attempt("opened", () => openReadOnly(path));
  const damage = damageOf(database, "quick_check");
  if (damage !== undefined)
    throw new TrunklineError("store.failed", `the store ${path} is damaged: ${damage}`, { hint: restoreHint });
}
