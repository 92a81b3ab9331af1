/**
 * Checks at compile time that a schema and a type of the model have the same fields. A field that is missing in the API
 * does not compile. Parsed data has the type of the model, including branded IDs.
 */
import type { z } from "zod";

export type Settled<T> = T extends string | number | boolean | null | undefined | ((...given: never[]) => unknown)
  ? T
  : T extends object
    ? { readonly [K in keyof T]: Settled<T[K]> }
    : T;

type Matching<T, S extends z.ZodType> = [T] extends [Settled<z.output<S>>]
  ? [Settled<z.output<S>>] extends [T]
    ? S
    : never
  : never;

export function shaped<T>() {
  return <S extends z.ZodType>(schema: S & Matching<T, S>): z.ZodType<T, T> => schema as unknown as z.ZodType<T, T>;
}
