import { readTextFile } from "@trunkline/config";
import { TrunklineError, snmpAuthentications, snmpPrivacies } from "@trunkline/model";
import type { PhysicalSwitchAccess, SnmpAccess, SnmpLogin } from "@trunkline/model";
import { limits } from "../limits.ts";

export interface LoginOptions {
  readonly communityFile?: string;
  readonly v3User?: string;
  readonly v3AuthFile?: string;
  readonly v3PrivFile?: string;
  readonly v3AuthProtocol?: string;
  readonly v3PrivProtocol?: string;
  readonly v3Context?: string;
  readonly sshUser?: string;
}

export const isLogin = ({ communityFile, v3User, sshUser }: LoginOptions): boolean =>
  [communityFile, v3User, sshUser].some((one) => one !== undefined);

const [snmpPort, sshPort] = [161, 22];
/** Minimum length by RFC 3414, section 11.2. Most switches and the key derivation reject shorter passphrases. */
const passphraseCharacters = 8;

const wrong = (message: string, hint: string): TrunklineError => new TrunklineError("usage.invalid", message, { hint });

export function readSwitchAccess(place: string, options: LoginOptions): PhysicalSwitchAccess {
  const { sshUser: user, communityFile, v3User } = options;
  if (user === undefined) return { ...placeOf(place, snmpPort), login: readLogin(options) };
  if (communityFile !== undefined || v3User !== undefined)
    throw wrong("the command has logins for both ssh and SNMP", "Use only one of them.");
  return { ...placeOf(place, sshPort), login: { version: "ssh", user } };
}

/** `192.0.2.1`, `leaf1.example.org:1161`, `2001:db8::1`, `[2001:db8::1]:1161`. */
function placeOf(place: string, defaultPort: number): Pick<SnmpAccess, "address" | "port"> {
  const isBare = /^[^:[\]\s/]+$|^[\da-f]*:[\da-f:.]*:[\da-f:.]*$/i.test(place);
  const [, bracketed, named, port] = /^(?:\[([\da-f:.]+)\]|([^:[\]\s/]+))(?::(\d{1,5}))?$/i.exec(place) ?? [];
  const address = isBare ? place : (bracketed ?? named);
  const number = isBare || port === undefined ? defaultPort : Number(port);
  if (address === undefined || number < 1 || number > 65_535)
    throw wrong(
      `"${place}" is not the address of a switch`,
      "Write 192.0.2.1, leaf1.example.org:1161 or [2001:db8::1]:161.",
    );
  return { address, port: number };
}

function readLogin(options: LoginOptions): SnmpLogin {
  const { communityFile, v3User, v3AuthFile, v3PrivFile, v3Context } = options;
  if ((communityFile === undefined) === (v3User === undefined))
    throw wrong(
      communityFile === undefined
        ? "the login for the switch is missing"
        : "the command has both a community and a user of SNMP v3",
      "Use --community-file FILE for SNMP v2c, --v3-user USER --v3-auth-file FILE --v3-priv-file FILE for SNMP v3, or --ssh-user USER for a switch that runs Linux.",
    );
  if (communityFile !== undefined) return { version: "2c", community: secretIn(communityFile, "the community") };
  if (v3User === undefined || v3AuthFile === undefined || v3PrivFile === undefined)
    throw wrong(
      "SNMP v3 needs a passphrase for authentication and one for privacy",
      "Add --v3-auth-file FILE and --v3-priv-file FILE.",
    );
  return {
    version: "3",
    user: v3User,
    authentication: {
      protocol: protocolOf("--v3-auth-protocol", options.v3AuthProtocol ?? "sha", snmpAuthentications),
      passphrase: passphraseIn(v3AuthFile),
    },
    privacy: {
      protocol: protocolOf("--v3-priv-protocol", options.v3PrivProtocol ?? "aes", snmpPrivacies),
      passphrase: passphraseIn(v3PrivFile),
    },
    ...(v3Context !== undefined && { context: v3Context }),
  };
}

/** Accepts common spellings, such as SHA, SHA-256 and AES128. */
function protocolOf<Name extends string>(flag: string, text: string, names: readonly Name[]): Name {
  const plain = text
    .toLowerCase()
    .replaceAll("-", "")
    .replace(/^sha1$/, "sha")
    .replace(/^aes128$/, "aes");
  const found = names.find((name) => name === plain);
  if (found === undefined) throw wrong(`${flag} ${text} is not supported`, `Supported values: ${names.join(", ")}`);
  return found;
}

function passphraseIn(file: string): string {
  const passphrase = secretIn(file, "the passphrase");
  if (passphrase.length < passphraseCharacters)
    throw wrong(
      `the passphrase in ${file} has fewer than ${passphraseCharacters} characters`,
      "Write the complete passphrase into the file.",
    );
  return passphrase;
}

export function secretIn(file: string, what: string): string {
  const [line = "", ...others] = readTextFile(file, "usage.invalid", limits.secretBytes).trimEnd().split(/\r?\n/);
  if (line === "" || others.length > 0)
    throw wrong(
      `${file} has ${others.length + (line === "" ? 0 : 1)} lines`,
      `It must contain only ${what}, in one line.`,
    );
  return line;
}
