import type { TrunklineError } from "@trunkline/model";

export const errorText = ({ code, message }: TrunklineError): string =>
  code === "service.unreachable" ? "Cannot reach the Trunkline server" : sentence(message);

/** Capitalizes a message if it begins with a common word. Any other word may be the name of a host or VM. */
export const sentence = (text: string): string =>
  firstWord.test(text) ? `${text.charAt(0).toUpperCase()}${text.slice(1)}` : text;

const firstWord =
  /^(?:after|all|an?|best|done|failover|for|if|in|it|its|look|memory|migrations?|missing|most|nearly|no|not|nothing|only|packets|paused|routed|rule|shortest|small|some|the|there|this|through|too|could|traffic|up|with|wrong)(?![\w.-])/;
