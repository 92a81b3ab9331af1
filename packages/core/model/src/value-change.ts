/** Old and new value of something that a request changed. */

export interface ValueChange {
  /** Name of the value, such as `balance.automation`. */
  readonly what: string;
  /** null: there was no value, or it is secret. */
  readonly before: string | null;
  readonly after: string | null;
}

/** Example: "balance.automation: manual → full". */
export const changeText = ({ what, before, after }: ValueChange): string =>
  before === null && after === null ? `${what} changed` : `${what}: ${before ?? "none"} → ${after ?? "none"}`;
