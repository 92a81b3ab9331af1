import type { Refusal } from "@trunkline/model";
import { sentence } from "./error-text.ts";

/** Pages hide an action that does not fit the state, and disable one that is blocked. */
export const isOffered = (refusal: Refusal | null): boolean => refusal === null || refusal.kind === "blocked";

/** Returns the tooltip of a disabled action. undefined: the action is allowed. */
export const whyRefused = (refusal: Refusal | null): string | undefined =>
  refusal === null ? undefined : sentence(refusal.message);
