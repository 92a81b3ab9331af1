import { z } from "zod";
import { limits } from "./limits.ts";

/** Query values are text. The OpenAPI document describes their parsed type. */
export const wholeNumber = (minimum: number, maximum: number) =>
  z
    .string()
    .refine((text) => /^\d{1,16}$/.test(text), "expected a whole number")
    .transform(Number)
    .pipe(z.int().min(minimum).max(maximum))
    .meta({ type: "integer", minimum, maximum });

export const yesOrNo = z
  .string()
  .refine((text) => text === "true" || text === "false", "expected true or false")
  .transform((text) => text === "true")
  .meta({ type: "boolean" });

export const time = z.iso.datetime({ offset: true, error: "expected a time such as 2026-03-01T12:00:00Z" });

export const pageQuery = {
  limit: wholeNumber(1, limits.pageItems)
    .default(limits.pageItemsUsual)
    .describe(`Number of items on a page, 1 to ${limits.pageItems}.`),
  cursor: z.string().min(1).max(limits.cursorChars).optional().describe("`nextCursor` of the previous page."),
};

export const nextCursor = z.string().nullable().describe("Cursor for the next page. null: this is the last page.");

export const pageOf = <T extends z.ZodType>(item: T) => z.object({ items: z.array(item), nextCursor });

export const freshQuery = z.strictObject({
  fresh: yesOrNo.default(false).describe("Asks the hosts first. Default: answers from the last regular reading."),
});
