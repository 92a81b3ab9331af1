import { decodeHsrpV1, decodeHsrpV2, encodeHsrpV1, encodeHsrpV2, PacketError } from "@trunkline/packets";
import type { HsrpAuthentication, HsrpMessage, HsrpState } from "@trunkline/packets";
import type { GroupConfiguration } from "./configuration.ts";
import { hasValidDigest, withDigest } from "./digest.ts";

/** Version 1: RFC 2281, 5. Version 2: hop limit from captured packets. */
export const MULTICAST = {
  1: { routers: "224.0.0.2", ttl: 1 },
  2: { routers: "224.0.0.102", ttl: 255 },
} as const;

/** Password of version 1 messages without a configured password (RFC 2281, 5.1). */
const DEFAULT_PASSWORD = "cisco";

export type Hello = {
  readonly message: HsrpMessage;
  readonly group: number;
  readonly state: HsrpState;
  readonly priority: number;
  readonly holdTimeMs: number;
  readonly virtualAddress: string;
  readonly isTrusted: boolean;
};

export function readHello(configuration: GroupConfiguration, bytes: Uint8Array): Hello | undefined {
  if (configuration.version === 1) {
    const decoded = decodeHsrpV1(bytes);
    if (decoded instanceof PacketError || decoded.group === undefined || decoded.message === "advertise")
      return undefined;
    const { message, group } = decoded;
    const isTrusted = isAuthentic(configuration, group.authentication, bytes);
    return { ...group, message, holdTimeMs: group.holdTimeS * 1000, isTrusted };
  }
  const decoded = decodeHsrpV2(bytes);
  if (decoded instanceof PacketError || decoded.group === undefined) return undefined;
  return { ...decoded.group, isTrusted: isAuthentic(configuration, decoded.authentication, bytes) };
}

function isAuthentic(
  { password = DEFAULT_PASSWORD, authentication }: GroupConfiguration,
  sent: HsrpAuthentication,
  bytes: Uint8Array,
): boolean {
  if (authentication === "md5") return sent.kind === "md5" && hasValidDigest(bytes, password);
  return sent.kind !== "md5" && (sent.kind === "text" ? sent.text : DEFAULT_PASSWORD) === password;
}

export function writeHello(
  configuration: GroupConfiguration,
  message: HsrpMessage,
  state: HsrpState,
  identifier: string,
): Uint8Array {
  const { version, helloTimeMs, holdTimeMs, password, ownAddress } = configuration;
  const isSigned = configuration.authentication === "md5" && password !== undefined;
  if (version === 1) {
    const times = { helloTimeS: helloTimeMs / 1000, holdTimeS: holdTimeMs / 1000 };
    const authentication = isSigned ? "" : (password ?? DEFAULT_PASSWORD);
    const body = encodeHsrpV1({ ...configuration, ...times, authentication, message, state });
    return isSigned ? withDigest(body, password, ownAddress) : body;
  }
  const group = { ...configuration, message, state, family: 4, identifier } as const;
  if (isSigned) return withDigest(encodeHsrpV2({ group }), password, ownAddress);
  return encodeHsrpV2({ group, authentication: password });
}
