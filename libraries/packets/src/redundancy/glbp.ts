/**
 * Gateway Load Balancing Protocol: several Cisco routers share one gateway address. There is no specification. The
 * layout follows Wireshark (packet-glbp.c), which is based on observation and leaves many bytes unexplained. Each
 * message is therefore marked "best-effort".
 */
import type { PacketError } from "../errors.ts";
import { ByteWriter } from "../wire/byte-writer.ts";
import { decoding } from "../wire/cursor.ts";
import type { Cursor } from "../wire/cursor.ts";
import { hexOf, textBytes } from "../wire/text.ts";
import { tlvs } from "../wire/tlv.ts";

export type GlbpState = "listen" | "speak" | "standby" | "active" | "unknown";

export interface GlbpHello {
  readonly state: GlbpState;
  readonly priority: number;
  readonly helloTimeMs: number;
  readonly holdTimeMs: number;
  readonly redirectS: number;
  readonly timeoutS: number;
  readonly virtualAddress: string;
}

export interface GlbpForwarder {
  readonly forwarder: number;
  readonly state: GlbpState;
  readonly priority: number;
  readonly weight: number;
  /** The MAC address that this forwarder serves. GLBP packets do not show which host uses which forwarder. */
  readonly virtualMac: string;
}

export interface Glbp {
  readonly kind: "glbp";
  readonly certainty: "best-effort";
  readonly version: number;
  readonly group: number;
  readonly owner: string;
  readonly hello: GlbpHello | undefined;
  readonly forwarders: readonly GlbpForwarder[];
  readonly authentication: "none" | "text" | "md5" | "md5-chain" | "unknown";
  readonly notes: readonly string[];
}

const states: Readonly<Record<number, GlbpState>> = { 4: "listen", 8: "speak", 16: "standby", 32: "active" };
const stateNumbers: Readonly<Record<Exclude<GlbpState, "unknown">, number>> = {
  listen: 4,
  speak: 8,
  standby: 16,
  active: 32,
};
const authentications: readonly Glbp["authentication"][] = ["none", "text", "md5", "md5-chain"];

const helloTlv = 1;
const forwarderTlv = 2;
const authenticationTlv = 3;
const helloBytes = 28;
const forwarderBytes = 20;

export function decodeGlbp(bytes: Uint8Array): Glbp | PacketError {
  return decoding(bytes, "glbp", (cursor) => {
    const version = cursor.u8("version");
    if (version !== 1) throw cursor.wrong("version", `${version} is not 1.`, 1, "packets.unsupported");
    cursor.skip(1, "unknown");
    const group = cursor.u16("group");
    cursor.skip(2, "unknown");
    const owner = cursor.mac("owner");
    let hello: GlbpHello | undefined;
    let authentication: Glbp["authentication"] = "none";
    const forwarders: GlbpForwarder[] = [];
    const notes: string[] = [];
    for (const { type, value } of tlvs(cursor, { fieldBytes: 1, countsHeader: true })) {
      if (type === helloTlv) hello = readHello(value);
      else if (type === forwarderTlv) forwarders.push(readForwarder(value));
      else if (type === authenticationTlv)
        authentication = authentications[value.u8("authentication type")] ?? "unknown";
      else notes.push(`TLV ${type} was ignored.`);
    }
    const facts = { version, group, owner, hello, forwarders, authentication, notes };
    return { kind: "glbp", certainty: "best-effort", ...facts };
  });
}

export interface GlbpSettings {
  readonly group: number;
  readonly owner: string;
  readonly hello?: Omit<GlbpHello, "state"> & { readonly state: keyof typeof stateNumbers };
  readonly forwarders: readonly (Omit<GlbpForwarder, "state"> & { readonly state: keyof typeof stateNumbers })[];
  readonly authentication?: string;
}

export function encodeGlbp({ group, owner, hello, forwarders, authentication }: GlbpSettings): Uint8Array {
  const writer = new ByteWriter("glbp").u8(1, "version").zeros(1).u16(group, "group").zeros(2).mac(owner, "owner");
  if (hello !== undefined)
    writer
      .u8(helloTlv, "TLV type")
      .u8(helloBytes, "TLV length")
      .zeros(1)
      .u8(stateNumbers[hello.state], "gateway state")
      .zeros(1)
      .u8(hello.priority, "gateway priority")
      .zeros(2)
      .u32(hello.helloTimeMs, "hello time")
      .u32(hello.holdTimeMs, "hold time")
      .u16(hello.redirectS, "redirect time")
      .u16(hello.timeoutS, "timeout")
      .zeros(2)
      .u8(1, "address type")
      .u8(4, "address length")
      .ipv4(hello.virtualAddress, "virtual address");
  for (const { forwarder, state, priority, weight, virtualMac } of forwarders)
    writer
      .u8(forwarderTlv, "TLV type")
      .u8(forwarderBytes, "TLV length")
      .u8(forwarder, "forwarder")
      .u8(stateNumbers[state], "forwarder state")
      .zeros(1)
      .u8(priority, "forwarder priority")
      .u8(weight, "forwarder weight")
      .zeros(7)
      .mac(virtualMac, "virtual address");
  if (authentication !== undefined) {
    const text = textBytes(authentication);
    writer
      .u8(authenticationTlv, "TLV type")
      .u8(text.length + 4, "TLV length")
      .u8(authentications.indexOf("text"), "authentication type")
      .u8(text.length, "authentication length")
      .raw(text);
  }
  return writer.finish();
}

function readHello(value: Cursor): GlbpHello {
  value.skip(1, "unknown");
  const state = states[value.u8("gateway state")] ?? "unknown";
  value.skip(1, "unknown");
  const priority = value.u8("gateway priority");
  value.skip(2, "unknown");
  const helloTimeMs = value.u32("hello time");
  const holdTimeMs = value.u32("hold time");
  const redirectS = value.u16("redirect time");
  const timeoutS = value.u16("timeout");
  value.skip(2, "unknown");
  const form = value.u8("address type");
  const address = value.part(value.u8("address length"), "virtual address");
  const virtualAddress =
    form === 1 ? address.ipv4("virtual address") : form === 2 ? address.ipv6("virtual address") : hexOf(address.rest());
  return { state, priority, helloTimeMs, holdTimeMs, redirectS, timeoutS, virtualAddress };
}

function readForwarder(value: Cursor): GlbpForwarder {
  const forwarder = value.u8("forwarder");
  const state = states[value.u8("forwarder state")] ?? "unknown";
  value.skip(1, "unknown");
  const priority = value.u8("forwarder priority");
  const weight = value.u8("forwarder weight");
  value.skip(7, "unknown");
  return { forwarder, state, priority, weight, virtualMac: value.mac("virtual address") };
}
