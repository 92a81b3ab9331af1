import type { TrunklineError } from "@trunkline/model";

/** Labels of a form, by the last key of their field in the request. */
export type FieldLabels = Readonly<Record<string, string>>;

export function errorText({ code, message, details }: TrunklineError, labels: FieldLabels = {}): string {
  if (code === "service.unreachable") return "Cannot reach the Trunkline server";
  const fields = details["fields"];
  if (code !== "request.invalid" || !Array.isArray(fields)) return sentence(message);
  return [...new Set(fields.map((field: string) => fieldText(field, labels)))].join(". ");
}

/** Turns "body.webhook.url: must be a URL" into "Webhook address: must be a URL". */
function fieldText(field: string, labels: FieldLabels): string {
  const [, path = "", problem = field] = /^([^\s:]+): (.*)$/s.exec(field) ?? [];
  const key = path
    .split(".")
    .slice(1)
    .findLast((part) => !/^\d+$/.test(part));
  if (key === undefined) return sentence(problem);
  const words = key.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return `${labels[key] ?? `${words.charAt(0).toUpperCase()}${words.slice(1)}`}: ${problem}`;
}

/** Options of the command line that hints name, with the words of the forms. */
const optionWords: readonly (readonly [RegExp, string])[] = [
  [/the passphrase in --v3-auth-file/, "the authentication passphrase"],
  [/the passphrase in --v3-priv-file/, "the encryption passphrase"],
  [/ \(--v3-[\w-]+\)/, ""],
  [/--v3-auth-protocol and --v3-priv-protocol/, "both protocols"],
  [/use --v3-priv-protocol aes/, "choose AES here"],
  [/--v3-context/, "the context"],
  [/with --token-file/, "with this token"],
  [/Omit --cluster/, "Leave the cluster empty"],
  [/Choose one with --cluster/, "Enter one as the cluster"],
  [/--user and --password-file/, "a user and a password"],
];

export function hintText({ code, hint, details }: TrunklineError): string {
  // The usual hint of an invalid field is for programmers.
  if (code === "request.invalid" && details["fields"] !== undefined) return "";
  return optionWords.reduce((text, [option, words]) => text.replace(option, words), hint);
}

/** Capitalizes a message if it begins with a common word. Any other word may be the name of a host or VM. */
export const sentence = (text: string): string =>
  firstWord.test(text) ? `${text.charAt(0).toUpperCase()}${text.slice(1)}` : text;

const firstWord =
  /^(?:after|all|an?|best|done|failover|for|if|in|it|its|look|memory|migrations?|missing|most|nearly|no|not|nothing|only|packets|paused|routed|rule|shortest|small|some|the|there|this|through|too|could|traffic|up|with|wrong)(?![\w.-])/;
