import { ByteWriter } from "../wire/byte-writer.ts";
import { withDigest } from "./lisp-digest.ts";
import type { LispDigest } from "./lisp-digest.ts";
import type { LispEncapsulated, LispRegistration, LispReply, LispRequest } from "./lisp.ts";
import { MAX_ADDRESS_DEPTH } from "../limits.ts";
import { canonicalFamily, instanceType, ipv4Family, ipv6Family, macFamily, noFamily } from "./lisp-record.ts";
import type { LispAddress, LispLocator, LispRecord } from "./lisp-record.ts";

/** Multicast priority of a unicast-only locator (RFC 9301, section 5.4). */
const unused = 255;
/** Replaces values above their limit. The writer rejects negative numbers with an error that names the field. */
const refused = -1;

const lispWriter = (): ByteWriter => new ByteWriter("lisp");

const within = (value: number, limit: number): number => (value <= limit ? value : refused);

function writeRecord(writer: ByteWriter, record: LispRecord): void {
  const flags = (record.action << 5) | (record.isAuthoritative ? 0x10 : 0);
  writer
    .u32(record.ttlMinutes, "record TTL")
    .u8(record.locators.length, "locator count")
    .u8(record.maskBits, "mask length")
    .u8(record.action <= 7 ? flags : refused, "action")
    .u8(0, "reserved")
    .u16(within(record.mapVersion, 0xfff), "map version");
  writeLispAddress(writer, record.endpoint, "endpoint");
  for (const locator of record.locators) writeLocator(writer, locator);
}

function writeLocator(writer: ByteWriter, locator: LispLocator): void {
  const flags = (locator.isLocal ? 4 : 0) | (locator.isProbed ? 2 : 0) | (locator.isReachable ? 1 : 0);
  writer
    .u8(locator.priority, "locator priority")
    .u8(locator.weight, "locator weight")
    .u8(unused, "multicast priority")
    .u8(0, "multicast weight")
    .u16(flags, "locator flags");
  writeLispAddress(writer, locator.address, "locator");
}

function writeLispAddress(writer: ByteWriter, address: LispAddress, field: string, depth = 0): void {
  const family = `${field} family`;
  switch (address.kind) {
    case "none":
      writer.u16(noFamily, family);
      return;
    case "ipv4":
      writer.u16(ipv4Family, family).ipv4(address.address, field);
      return;
    case "ipv6":
      writer.u16(ipv6Family, family).ipv6(address.address, field);
      return;
    case "mac":
      writer.u16(macFamily, family).mac(address.address, field);
      return;
    case "instance": {
      const inner = lispWriter().u32(address.instanceId, `${field} instance`);
      writeLispAddress(inner, address.inner, field, depth + 1);
      writeCanonical(writer, instanceType, inner.finish(), field, depth);
      return;
    }
    case "canonical": {
      const bytes = lispWriter()
        .hex(address.hex, address.hex.length / 2, field)
        .finish();
      writeCanonical(writer, address.type, bytes, field, depth);
    }
  }
}

/** RFC 8060, section 3. Rejects addresses that are nested deeper than decoders accept. */
function writeCanonical(writer: ByteWriter, type: number, content: Uint8Array, field: string, depth: number): void {
  writer
    .u16(depth < MAX_ADDRESS_DEPTH ? canonicalFamily : refused, `${field} family`)
    .u16(0, `${field} flags`)
    .u8(type, `${field} type`)
    .u8(0, `${field} reserved`)
    .u16(content.length, `${field} length`)
    .raw(content);
}

export type LispSettings = LispRequest | LispReply | LispEncapsulated | Omit<LispRegistration, "notes">;

const types: Readonly<Record<LispSettings["message"], number>> = {
  "map-request": 1,
  "map-reply": 2,
  "map-register": 3,
  "map-notify": 4,
  "map-notify-ack": 5,
  "map-referral": 6,
  encapsulated: 8,
};

/** Maximum number of routers in a map-request. The field has 5 bits and contains the count minus one (section 5.2). */
const maxRouters = 32;

/**
 * Returns the payload of a UDP datagram to port 4342.
 * @param digest for registrations and notifications. Map-servers drop messages without authentication data.
 */
export function encodeLisp(settings: LispSettings, digest?: LispDigest): Uint8Array {
  switch (settings.message) {
    case "map-request":
      return encodeRequest(settings);
    case "map-reply":
    case "map-referral":
      return encodeReply(settings);
    case "encapsulated":
      return begin(settings, settings.hasSecurity ? 0x08 : 0, 0, 0)
        .raw(settings.payload)
        .finish();
    case "map-register":
    case "map-notify":
    case "map-notify-ack":
      return encodeRegistration(settings, digest);
  }
}

function begin({ message }: LispSettings, flags: number, middle: number, records: number): ByteWriter {
  return lispWriter()
    .u8(types[message] * 16 + flags, "type")
    .u16(middle, "flags")
    .u8(records, "record count");
}

function encodeRequest(request: LispRequest): Uint8Array {
  const { routerAddresses, asked } = request;
  const flags = (request.isProbe ? 0x02 : 0) | (request.isSolicit ? 0x01 : 0);
  // An empty list results in -1, which the writer rejects.
  const routers = within(routerAddresses.length - 1, maxRouters - 1);
  const solicited = request.isSolicited && routers >= 0 ? 0x4000 : 0;
  const writer = begin(request, flags, routers + solicited, asked.length);
  writer.u64(request.nonce, "nonce");
  writeLispAddress(writer, request.sourceEndpoint, "source endpoint");
  for (const address of routerAddresses) writeLispAddress(writer, address, "router");
  for (const { endpoint, maskBits } of asked) {
    writer.u8(0, "reserved").u8(maskBits, "mask length");
    writeLispAddress(writer, endpoint, "endpoint");
  }
  return writer.finish();
}

function encodeReply(reply: LispReply): Uint8Array {
  const writer = begin(reply, reply.isProbe ? 0x08 : 0, 0, reply.records.length).u64(reply.nonce, "nonce");
  for (const record of reply.records) writeRecord(writer, record);
  return writer.finish();
}

function encodeRegistration(settings: Omit<LispRegistration, "notes">, digest: LispDigest | undefined): Uint8Array {
  const { message, records, router } = settings;
  const isRegister = message === "map-register";
  const hasRouter = router === undefined ? 0 : isRegister ? 0x02 : 0x08;
  const flags = hasRouter | (isRegister && settings.isProxyReply ? 0x08 : 0);
  const writer = begin(settings, flags, isRegister && settings.wantsNotify ? 1 : 0, records.length)
    .u64(settings.nonce, "nonce")
    .u8(settings.keyId, "key")
    .u8(settings.algorithm, "algorithm")
    .u16(digest?.bytes ?? 0, "authentication length")
    .zeros(digest?.bytes ?? 0);
  for (const record of records) writeRecord(writer, record);
  if (router !== undefined) writer.hex(router.routerId, 16, "xTR-ID").hex(router.siteId, 8, "site-ID");
  const bytes = writer.finish();
  return digest === undefined ? bytes : withDigest(bytes, digest);
}
