import { ReadingDefect, messageOf } from "@trunkline/model";

export type Known<T> = { readonly known: true; readonly value: T } | Unknown;

export interface Unknown {
  readonly known: false;
  readonly why: string;
  readonly hint?: string | undefined;
}

export const known = <T>(value: T): Known<T> => ({ known: true, value });
export const unknown = (why: string, hint?: string): Unknown => ({
  known: false,
  why,
  hint,
});

/**
 * Returns why a failed question leaves its fact unknown.
 * @throws ReadingDefect for errors of the language, because most unknown facts let a migration pass. Node uses the same
 * classes for bad input and failed requests, but with a code or a cause.
 */
export function whyUnknown(error: unknown): string {
  if (error instanceof ReadingDefect) throw error;
  const isOfLanguage = error instanceof TypeError || error instanceof RangeError || error instanceof ReferenceError;
  if (isOfLanguage && !("code" in error) && error.cause === undefined) throw new ReadingDefect(error);
  return messageOf(error);
}
