/**
 * Error messages of schemas. zod stores one text per issue, so message and hint are joined by a line break. explain.ts
 * separates them.
 */

export function issueText(message: string, hint: string): string {
  return `${message}\n${hint}`;
}

/** @param what singular name of the expected value, such as rate, VLAN or list of subnets. */
export function notA(value: unknown, what: string, hint: string): string {
  const article = /^(?:[aeio]|MTU|MST)/.test(what) ? "an" : "a";
  return issueText(`${quoted(value)} is not ${article} ${what}`, hint);
}

export function partsOfIssueText(text: string): { readonly message: string; readonly hint: string } {
  const [message = "", ...hint] = text.split("\n");
  return { message, hint: hint.join(" ") };
}

export function quoted(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  if (value === null || value === undefined) return "nothing";
  if (typeof value === "object") return "a mapping";
  const text = JSON.stringify(value);
  return text.length <= quotedCharacters ? text : `${text.slice(0, quotedCharacters)}…`;
}

const quotedCharacters = 60;
