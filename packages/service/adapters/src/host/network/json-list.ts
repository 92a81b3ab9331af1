import type { z } from "zod";

/**
 * @returns the entries of an iproute2 list (`-j`) that match the schema; undefined if the text is not a JSON list, for example from busybox. iproute2 prints
 * filtered entries as empty objects.
 */
export function jsonList<T>(text: string, schema: z.ZodType<T>): readonly T[] | undefined {
  let answer: unknown;
  try {
    answer = JSON.parse(text);
  } catch {
    return undefined;
  }
  if (!Array.isArray(answer)) return undefined;
  return answer.flatMap((entry: unknown) => {
    const read = schema.safeParse(entry);
    return read.success ? [read.data] : [];
  });
}
