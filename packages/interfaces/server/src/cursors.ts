import { z } from "zod";
import { TrunklineError } from "@trunkline/model";

export function cursorOf(place: readonly (string | number | null)[]): string {
  return Buffer.from(JSON.stringify(place), "utf8").toString("base64url");
}

/** @throws request.invalid */
export function placeOf<S extends z.ZodType>(cursor: string, schema: S): z.output<S> {
  const { data, success } = schema.safeParse(parsed(cursor));
  if (success) return data;
  throw new TrunklineError("request.invalid", "the cursor does not belong to this list", {
    hint: "Start with the first page: omit the cursor.",
  });
}

function parsed(cursor: string): unknown {
  try {
    return JSON.parse(Buffer.from(cursor, "base64url").toString("utf8"));
  } catch {
    return undefined;
  }
}

export const eventCursor = z.tuple([z.literal("event"), z.int().min(1)]);
