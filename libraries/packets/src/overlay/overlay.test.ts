import { expect, test } from "vitest";
import { decodeFrame, layerOf } from "../frame/decode-frame.ts";
import { bodies, frames } from "../frame/samples.ts";
import { hex } from "../wire/hex.ts";
import { decodeLisp } from "./lisp.ts";
import { decodeVxlan } from "./vxlan.ts";

const nonce = 0x0102_0304_0506_0708n;
const machine = { kind: "ipv4", address: "10.0.0.9" };

test("LISP: decodes a registration of one host with two locators", () => {
  expect(decodeLisp(bodies.lispRegister)).toEqual({
    kind: "lisp",
    message: "map-register",
    nonce,
    keyId: 0,
    algorithm: 1,
    wantsNotify: true,
    isProxyReply: false,
    records: [
      {
        ttlMinutes: 1440,
        endpoint: machine,
        maskBits: 32,
        action: 0,
        isAuthoritative: true,
        mapVersion: 7,
        locators: [
          {
            address: { kind: "ipv4", address: "192.168.0.1" },
            priority: 1,
            weight: 100,
            isLocal: true,
            isProbed: false,
            isReachable: true,
          },
          {
            address: { kind: "ipv6", address: "2001:db8::1" },
            priority: 2,
            weight: 50,
            isLocal: false,
            isProbed: false,
            isReachable: true,
          },
        ],
      },
    ],
    router: { routerId: "000102030405060708090a0b0c0d0e0f", siteId: "0000000000000001" },
    notes: [],
  });
});

test("LISP: decodes a notification with a wrong trailer flag and an instance ID", () => {
  expect(decodeLisp(bodies.lispNotify)).toMatchObject({
    message: "map-notify",
    records: [{ endpoint: { kind: "instance", instanceId: 2000, inner: machine }, action: 2, isAuthoritative: true }],
    router: undefined,
    notes: ["The trailer flag is set, but the message has no trailer."],
  });
});

test("LISP: decodes a request and a negative reply", () => {
  expect(decodeLisp(bodies.lispRequest)).toEqual({
    kind: "lisp",
    message: "map-request",
    nonce,
    isProbe: false,
    isSolicit: false,
    isSolicited: false,
    sourceEndpoint: machine,
    routerAddresses: [{ kind: "ipv4", address: "192.168.0.1" }],
    asked: [{ endpoint: machine, maskBits: 32 }],
  });
  expect(decodeLisp(bodies.lispReply)).toMatchObject({
    message: "map-reply",
    isProbe: true,
    records: [{ ttlMinutes: 15, maskBits: 24, action: 1, isAuthoritative: true, locators: [] }],
  });
});

test("LISP: decodes the IP packet in an encapsulated message", () => {
  const inner = frames.lispRequest.subarray(14) ?? new Uint8Array(0);
  const outer = decodeLisp(Uint8Array.from([...hex("80000000"), ...inner]));
  expect(outer).toMatchObject({ message: "encapsulated", hasSecurity: false, payload: inner });
});

test.each([
  ["an unknown message type", "f0000000", "packets.unsupported", "type", 0],
  [
    "authentication data longer than the message",
    "30000001 0102030405060708 0001 1000",
    "packets.truncated",
    "authentication",
    16,
  ],
  [
    "an unknown address family",
    "20000001 0102030405060708 0000000f 00 18 10 00 0000 1e00",
    "packets.unsupported",
    "endpoint family",
    22,
  ],
  [
    "addresses nested too deeply",
    `20000001 0102030405060708 0000000f 00 18 10 00 0000 ${["40", "34", "28", "1c", "10"].map((length) => `4003 0000 02 20 00${length} 00000001`).join("")} ${"00".repeat(64)}`,
    "packets.overload",
    "endpoint",
    72,
  ],
])("LISP: rejects %s", (_, text, code, field, offset) => {
  expect(decodeLisp(hex(text))).toMatchObject({ code, field, offset });
});

test("VXLAN: decodes network and inner frame", () => {
  expect(decodeVxlan(hex("08 000000 000064 00 abcd"))).toEqual({
    header: { kind: "vxlan", networkId: 100 },
    payload: hex("abcd"),
  });
  expect(decodeVxlan(hex("00 000000 000064 00"))).toMatchObject({ header: { networkId: undefined } });
  expect(decodeVxlan(hex("08 0000"))).toMatchObject({ code: "packets.truncated", field: "reserved", offset: 1 });
  const frame = decodeFrame(frames.vxlan);
  expect(frame.layers.map(({ kind }) => kind)).toEqual(["ethernet", "ipv4", "udp", "vxlan", "ethernet", "arp"]);
  expect(layerOf(frame, "vxlan")?.networkId).toBe(100);
});
