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
