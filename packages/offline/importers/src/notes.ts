/** Collects what an import leaves out. A row that cannot be read gets a note, and the other rows are still used. */
import { TrunklineError, countText, remembered } from "@trunkline/model";
import { limits } from "./limits.ts";
import type { Row } from "./tables/table.ts";

export class Notes {
  readonly #texts = new Set<string>();
  readonly #counts = new Map<string, number>();
  readonly #errors = new Map<string, TrunklineError>();

  add(text: string): void {
    this.#texts.add(text);
  }

  /** Adds a note such as "3 templates left out", unless the count is 0. */
  addCount(count: number, noun: string, rest: string): void {
    if (count > 0) this.add(`${countText(count, noun)} ${rest}`);
  }

  /** Adds one of many notes of a kind. Beyond a limit they are only counted. */
  addOf(kind: string, text: string): void {
    if (this.#texts.has(text)) return;
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    if (count <= limits.notedRows) this.add(text);
  }

  /** @returns undefined if a cell is wrong. The note then says that the `noun` of that `name` was left out. */
  attempt<Value>(noun: string, name: string, read: () => Value): Value | undefined {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof TrunklineError) || error.code !== "plan.import") throw error;
      remembered(this.#errors, noun, () => error);
      this.addOf(`${noun} left out`, `${name === "" ? noun : `${noun} ${name}`} left out: ${error.message}`);
      return undefined;
    }
  }

  /** Reads each row whose cells are right. */
  each<Found extends Row<"name">, Value>(rows: readonly Found[], noun: string, read: (row: Found) => Value): Value[] {
    return rows.flatMap((row) => this.attempt(noun, row.text("name"), () => [read(row)]) ?? []);
  }

  firstError(noun: string): TrunklineError | undefined {
    return this.#errors.get(noun);
  }

  all(): readonly string[] {
    const more = [...this.#counts].filter(([, count]) => count > limits.notedRows);
    return [
      ...this.#texts,
      ...more.map(([kind, count]) => `${kind}: ${count - limits.notedRows} more, ${count} in all`),
    ];
  }
}

/** `a, b, c and 4 more` */
export function someNames(names: readonly string[], most = 5): string {
  return `${names.slice(0, most).join(", ")}${names.length > most ? ` and ${names.length - most} more` : ""}`;
}
