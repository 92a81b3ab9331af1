/** Says what a valid value is. Zod's own messages are for programmers, and the pages and commands show these texts. */
import type { z } from "zod";
import { missingFields } from "@trunkline/api";
import { countText } from "@trunkline/model";

const typeTexts: Readonly<Record<string, string>> = {
  string: "text",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
  array: "a list",
  object: "an object",
};

const formatTexts: Readonly<Record<string, string>> = {
  datetime: "must be a time such as 2026-03-01T12:00:00Z",
  email: "must be a mail address",
  url: "must be a URL",
  uuid: "must be a UUID",
  guid: "must be a UUID",
};

export const validationMessages: z.core.$ZodErrorMap = (issue) => missingFields(issue) ?? messageOf(issue);

function messageOf(issue: z.core.$ZodRawIssue): string | undefined {
  if (issue.code === "invalid_type") return `must be ${typeTexts[issue.expected] ?? issue.expected}`;
  if (issue.code === "invalid_value") return `must be one of ${issue.values.map(String).join(", ")}`;
  if (issue.code === "invalid_format") return formatTexts[issue.format] ?? "does not have the expected form";
  if (issue.code === "too_big")
    return boundText(issue.origin, issue.inclusive === false ? "less than" : "at most", Number(issue.maximum));
  if (issue.code === "too_small")
    return boundText(issue.origin, issue.inclusive === false ? "more than" : "at least", Number(issue.minimum));
  return undefined;
}

function boundText(origin: string, relation: string, bound: number): string {
  if (origin === "string" && relation === "at least" && bound === 1) return "must not be empty";
  if (origin === "string") return `must have ${relation} ${countText(bound, "character")}`;
  return origin === "array"
    ? `must have ${relation} ${countText(bound, "entry", "entries")}`
    : `must be ${relation} ${bound}`;
}
