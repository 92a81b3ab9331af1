import type { TrunklineError } from "@trunkline/model";

export const errorText = ({ code, message }: TrunklineError): string =>
  code === "service.unreachable" ? "Cannot reach the Trunkline server" : sentence(message);

/** Begins a message with a capital letter, unless its first word may be a name, which must stay as it is. */
export const sentence = (text: string): string => (firstWord.test(text) ? capitalized(text) : text);

/** For texts that never begin with a name. */
export const capitalized = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`;

const firstWord =
  /^(?:after|an?|best|if|it|its|look|memory|migration|most|nearly|no|not|only|packets|rule|small|some|the|there|this|too|could|traffic|with|wrong)\b/;
