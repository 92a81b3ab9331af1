import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { hintOf, messageOf } from "@trunkline/model";

export async function tryRead<T>(question: Promise<T>): Promise<Known<T>> {
  try {
    return known(await question);
  } catch (error) {
    return unknown(messageOf(error), hintOf(error));
  }
}
