import { z } from "zod";
import { formatAddress, formatPrefix } from "../address/format.ts";
import { addressKey, parseAddress, parsePrefix } from "../address/ip.ts";
import type { IpAddress, IpPrefix } from "../address/ip.ts";
import type { Tri } from "../fabric.ts";
import { issueText, notA, quoted } from "./issue-text.ts";
import { didYouMean } from "./nearest.ts";
import { parseRate, parseTimeUs } from "./units.ts";
import type { Measured } from "./units.ts";

type Refused = { readonly input?: unknown };

/** Returns "" for objects: String() would fail if the mapping has a key `toString`. */
function wordOf(input: unknown): string {
  return typeof input === "string" || typeof input === "number" || typeof input === "boolean" ? String(input) : "";
}

function textHint(input: unknown, hint: string): string {
  const isBare = typeof input === "number" || typeof input === "boolean";
  return isBare ? `Put it in quotes: "${String(input)}".` : hint;
}

/** Text of printable characters with single spaces inside, safe for tables, commands and `device/port`. */
function printable(what: string, pattern: RegExp, hint: string, lengthMax: number) {
  const error = ({ input }: Refused): string => {
    const wouldFit = pattern.test(wordOf(input));
    return notA(input, what, wouldFit ? textHint(input, hint) : hint);
  };
  return z.string({ error }).regex(pattern, { error }).max(lengthMax, { error });
}

/** Name of anything except a port. A slash is not allowed because `h1/up0` is a port. */
export const name = printable(
  "name",
  /^[^\s/\p{C}]+(?: [^\s/\p{C}]+)*$/u,
  "A name has 1 to 128 printable characters, no slash, and no space at its start or end.",
  128,
);

/** Segment names are allowed in VLAN lists, so they must not look like VLAN numbers. */
export const segmentName = printable(
  "name of a segment",
  /^(?!(?:all|unknown|\d+|\d+-\d+)$)[^\s/\p{C}]+(?: [^\s/\p{C}]+)*$/u,
  "A name has 1 to 128 printable characters and no slash. It must not be a number, a range, all or unknown, because it can replace the VLAN number in lists.",
  128,
);

export const portName = printable(
  "name of a port",
  /^[^\s\p{C}]+(?: [^\s\p{C}]+)*$/u,
  "The name of a port has 1 to 128 printable characters, and no space at its start or end.",
  128,
);

export const text = printable("text", /^[^\p{C}]*$/u, "A text has at most 1000 printable characters.", 1000);

export function whole(what: string, min: number, max: number) {
  const error = ({ input }: Refused): string => notA(input, what, `Use a whole number from ${min} to ${max}.`);
  return z.int({ error }).min(min, { error }).max(max, { error });
}

export function oneOf<const Words extends readonly [string, ...string[]]>(what: string, words: Words) {
  return z.enum(words, {
    error: ({ input }: Refused) => notA(input, what, didYouMean(wordOf(input), words, `words here`)),
  });
}

/** Accepts yes and no as text (YAML 1.2) and as booleans (YAML 1.1). */
export const tri = z
  .union([z.enum(["yes", "no", "unknown"]), z.boolean()], {
    error: ({ input }: Refused) =>
      issueText(`${quoted(input)} is neither yes, no nor unknown`, "Write one of the three."),
  })
  .transform((written): Tri => (typeof written === "boolean" ? (written ? "yes" : "no") : written))
  .meta({ description: "yes, no or unknown" });

export const flag = z
  .union([z.enum(["yes", "no"]), z.boolean()], {
    error: ({ input }: Refused) =>
      issueText(`${quoted(input)} is neither yes nor no`, "Write one of the two, or leave it out."),
  })
  .transform((written) => written === true || written === "yes")
  .meta({ description: "yes or no" });

function measured(what: string, parse: (written: string | number) => Measured, description: string) {
  return z
    .union([z.string(), z.number()], {
      error: ({ input }: Refused) => notA(input, what, "Write a number with its unit."),
    })
    .transform((written, context) => {
      const read = parse(written);
      if (read.kind === "value" && read.value <= measuredMax) return read.value;
      const hint = read.kind === "wrong" ? `${read.hint}.` : "The value is too large.";
      context.addIssue({ code: "custom", message: notA(written, what, hint) });
      return z.NEVER;
    })
    .meta({ description });
}

/** Maximum rate and time: 1 exabit per second, or about 31,700 years in microseconds. */
const measuredMax = 1e18;

export const rate = measured("rate", parseRate, "10G, 250M, 64k or bits per second");
export const timeUs = measured("time", parseTimeUs, "50us, 1.5ms or microseconds");

function parsed<Value>(what: string, parse: (text: string) => Value | undefined, hint: (text: string) => string) {
  return z
    .string({ error: ({ input }: Refused) => notA(input, what, textHint(input, hint(""))) })
    .transform((written, context) => {
      const value = parse(written);
      if (value !== undefined) return value;
      context.addIssue({ code: "custom", message: notA(written, what, hint(written)) });
      return z.NEVER;
    });
}

/** Like parsePrefix(), but the prefix length is required. */
function parseCidr(text: string): { readonly address: IpAddress; readonly prefix: IpPrefix } | undefined {
  const [, written = ""] = /^([^/]+)\/(?:0|[1-9]\d*)$/.exec(text) ?? [];
  const [address, prefix] = [parseAddress(written), parsePrefix(text)];
  return address === undefined || prefix === undefined ? undefined : { address, prefix };
}

/** Accepts and ignores a prefix length, which interface files include. */
export const address = parsed(
  "address",
  (written) => {
    const read = parseAddress(written) ?? parseCidr(written)?.address;
    return read && formatAddress(read);
  },
  () => "Write an IPv4 or IPv6 address such as 10.1.10.5.",
).meta({ description: "IPv4 or IPv6 address" });

export const addressWithPrefix = parsed(
  "address with prefix length",
  (written) => {
    const read = parseCidr(written);
    return read && `${formatAddress(read.address)}/${read.prefix.length}`;
  },
  (written) =>
    parseAddress(written) === undefined
      ? "Write an address with the prefix length of its network, such as 10.1.10.2/24."
      : `Add the prefix length of its network, such as ${written}/${written.includes(":") ? 64 : 24}.`,
).meta({ description: "address with prefix length, 10.1.10.2/24" });

export const subnet = parsed(
  "subnet",
  (written) => {
    const read = parseCidr(written);
    const isNetwork = read !== undefined && addressKey(read.address) === addressKey(read.prefix.network);
    return isNetwork ? formatPrefix(read.prefix) : undefined;
  },
  (written) => {
    const read = parseCidr(written);
    if (read === undefined) return "Write a subnet with its prefix length, such as 10.1.10.0/24.";
    return `This is an address in the subnet; the subnet is ${formatPrefix(read.prefix)}.`;
  },
).meta({ description: "subnet in CIDR notation, 10.1.10.0/24" });

/** Accepts 0000.0c07.ac01 and 00-00-0C-07-AC-01 too. Returns lower case with colons. */
export const mac = parsed(
  "MAC address",
  (written) => {
    const isKnownForm = /^(?:[\da-f]{2}([:-]))(?:[\da-f]{2}\1){4}[\da-f]{2}$|^(?:[\da-f]{4}\.){2}[\da-f]{4}$/i.test(
      written,
    );
    const digits = written.toLowerCase().replaceAll(/[^\da-f]/g, "");
    return isKnownForm ? digits.replaceAll(/..(?!$)/g, "$&:") : undefined;
  },
  () => "Write six bytes such as 52:54:00:1a:2b:3c.",
).meta({ description: "MAC address, 52:54:00:1a:2b:3c" });
