import { TrunklineError, defined } from "@trunkline/model";
import type { ErrorCode, Refusal } from "@trunkline/model";

const refusalOfKind =
  (kind: Refusal["kind"]) =>
  (code: ErrorCode, summary: string, message: string, hint?: string): Refusal => ({
    kind,
    code,
    summary,
    message,
    ...defined({ hint }),
  });

export const blocked = refusalOfKind("blocked");
export const inapplicable = refusalOfKind("inapplicable");
export const needless = refusalOfKind("needless");

export const errorOfRefusal = ({ code, message, hint }: Refusal): TrunklineError =>
  new TrunklineError(code, message, defined({ hint }));

/** Throws the error of a refusal. A needless action is no error, so that scripts can repeat their requests. */
export function throwIfRefused(refusal: Refusal | null): void {
  if (refusal !== null && refusal.kind !== "needless") throw errorOfRefusal(refusal);
}
