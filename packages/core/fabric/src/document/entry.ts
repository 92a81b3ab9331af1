/**
 * Schema helpers for entries and lists: unknown keys are refused, a single item needs no brackets, and "unknown" is
 * allowed.
 */
import { z } from "zod";
import { notA } from "./issue-text.ts";
import { text } from "./scalars.ts";

/** For unknown keys the message lists the known ones. explain.ts uses them for a suggestion. */
export function entry<const Shape extends z.core.$ZodLooseShape>(what: string, shape: Shape) {
  const keys = Object.keys(shape);
  return z.strictObject(shape, {
    error: (issue) =>
      issue.code === "unrecognized_keys"
        ? keys.join(" ")
        : notA(issue.input, what, `Write a mapping such as { ${keys.slice(0, 3).join(": …, ")}: … }.`),
  });
}

export function list<Item extends z.ZodType>(what: string, item: Item) {
  return z.array(item, {
    error: ({ input }) => notA(input, `list of ${what}`, "Write a list: one line with a dash for each item."),
  });
}

/** Schema of a section of the document. It may be empty, for example if all its lines are commented out. */
export function section<Item extends z.ZodType>(what: string, item: Item) {
  return list(what, item).nullish();
}

export function table<Value extends z.ZodType>(what: string, value: Value) {
  return z.record(text, value, {
    error: ({ input }) => notA(input, `mapping of ${what}`, "Write a mapping such as { KEY: VALUE }."),
  });
}

export function oneOrMany<Item extends z.ZodType>(what: string, item: Item) {
  return z.union([z.array(item), item.transform((one) => [one])], {
    error: ({ input }) => notA(input, `list of ${what}`, "Write a list such as [one, another], or a single value."),
  });
}

export function orUnknown<Known extends z.ZodType>(what: string, known: Known) {
  return z.union([known, z.literal("unknown")], {
    error: ({ input }) => notA(input, what, "Write the value, or unknown."),
  });
}
