import type { TrunklineError } from "@trunkline/model";

export const errorText = ({ code, message }: TrunklineError): string =>
  code === "service.unreachable" ? "Cannot reach the Trunkline server" : sentence(message);

/** Begins a message with a capital letter, unless its first word may be a name, which must stay as it is. */
export const sentence = (text: string): string =>
  firstWord.test(text) ? `${text.charAt(0).toUpperCase()}${text.slice(1)}` : text;

const firstWord =
  /^(?:after|all|an?|best|done|failover|for|if|in|it|its|look|memory|migration|missing|most|nearly|no|not|nothing|only|packets|paused|routed|rule|small|some|the|there|this|through|too|could|traffic|up|with|wrong)(?![\w.-])/;
