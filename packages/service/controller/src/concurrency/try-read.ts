import { known, unknown, whyUnknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { hintOf } from "@trunkline/model";

/** Rejects only with a `ReadingDefect`. It is also logged here, because work in the background has no caller. */
export async function tryRead<T>(question: Promise<T>): Promise<Known<T>> {
  try {
    return known(await question);
  } catch (error) {
    try {
      return unknown(whyUnknown(error), hintOf(error));
    } catch (defect) {
      if (error instanceof Error && defect !== error) process.emitWarning(error);
      throw defect;
    }
  }
}
