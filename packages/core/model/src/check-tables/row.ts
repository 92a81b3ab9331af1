/** One condition that a check reports. The texts are Markdown, with links relative to docs/reference. */
export interface CheckRow {
  readonly severity: "block" | "warn" | "unknown" | "pass";
  readonly when: string;
  readonly fix: string;
}

const rowWith =
  (severity: CheckRow["severity"]) =>
  (when: string, fix = ""): CheckRow => ({ severity, when, fix });

export const block = rowWith("block");
export const warn = rowWith("warn");
export const unknown = rowWith("unknown");
export const pass = rowWith("pass");
