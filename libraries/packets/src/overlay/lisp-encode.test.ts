import { createHmac } from "node:crypto";
import { describe, expect, test } from "vitest";
import { PacketError } from "../errors.ts";
import { bodies } from "../frame/samples.ts";
import { hasLispDigest } from "./lisp-digest.ts";
import type { LispDigest } from "./lisp-digest.ts";
import { encodeLisp } from "./lisp-encode.ts";
import type { LispSettings } from "./lisp-encode.ts";
import type { LispAddress } from "./lisp-record.ts";
import { decodeLisp } from "./lisp.ts";

const digestOf = (key: string): LispDigest => ({
  bytes: 20,
  of: (message) => createHmac("sha1", key).update(message).digest(),
});

const locator = { address: { kind: "ipv4", address: "192.0.2.1" }, priority: 1, weight: 100 } as const;
const register = {
  kind: "lisp",
  message: "map-register",
  nonce: 0xffee_ddcc_bbaa_9988n,
  keyId: 0,
  algorithm: 1,
  wantsNotify: true,
  isProxyReply: true,
  records: [
    {
      ttlMinutes: 10,
      endpoint: { kind: "ipv4", address: "10.0.0.9" },
      maskBits: 32,
      action: 0,
      isAuthoritative: true,
      mapVersion: 0,
      locators: [{ ...locator, isLocal: true, isProbed: false, isReachable: true }],
    },
  ],
  router: undefined,
} as const satisfies LispSettings;

test.each(["lispRequest", "lispReply", "lispAck", "lispReferral"] as const)(
  "LISP: encodes the decoded message %s to the same bytes",
  (name) => {
    const read = decodeLisp(bodies[name]);
    if (read instanceof PacketError || read.message === "info") throw new Error("the sample is sound");
    expect(encodeLisp(read)).toEqual(Uint8Array.from(bodies[name]));
  },
);

test("LISP: encodes a registration without digest as in RFC 9301, section 5.6", () => {
  const text = Buffer.from(encodeLisp(register)).toString("hex");
  expect(text).toBe("38000101ffeeddccbbaa9988000100000000000a01201000000000010a0000090164ff0000050001c0000201");
});

describe("digest of a LISP message", () => {
  const signed = encodeLisp(register, digestOf("a site's key"));

  test("is valid only with the right key", () => {
    expect(decodeLisp(signed)).toEqual({ ...register, notes: [] });
    expect(hasLispDigest(signed, digestOf("a site's key"))).toBe(true);
    expect(hasLispDigest(signed, digestOf("another key"))).toBe(false);
    expect(hasLispDigest(Buffer.from(signed), digestOf("a site's key"))).toBe(true);
  });

  test("covers every byte of the message", () => {
    const passed = [...signed.keys()].filter((at) =>
      hasLispDigest(signed.with(at, (signed[at] ?? 0) ^ 1), digestOf("a site's key")),
    );
    expect(passed).toEqual([]);
  });

  test("is invalid in a message without digest and in a truncated one", () => {
    expect(hasLispDigest(encodeLisp(register), digestOf("a site's key"))).toBe(false);
    expect(hasLispDigest(encodeLisp(register), { bytes: 0, of: () => new Uint8Array(0) })).toBe(false);
    expect(hasLispDigest(signed.subarray(0, 30), digestOf("a site's key"))).toBe(false);
  });

  test("must have the announced length", () => {
    const short = { bytes: 20, of: () => new Uint8Array(16) };
    expect(() => encodeLisp(register, short)).toThrow("the digest has 16 bytes, not 20.");
  });
});

const [record] = register.records;
const request = {
  kind: "lisp",
  message: "map-request",
  nonce: 1n,
  isProbe: false,
  isSolicit: true,
  isSolicited: false,
  sourceEndpoint: record.endpoint,
  routerAddresses: [locator.address],
  asked: [{ endpoint: record.endpoint, maskBits: 32 }],
} as const satisfies LispSettings;
const nested = (depth: number): LispAddress =>
  depth === 0 ? record.endpoint : { kind: "instance", instanceId: 1, inner: nested(depth - 1) };

test.each([
  ["a request without router address", { ...request, routerAddresses: [] }, "flags"],
  ["too many router addresses", { ...request, routerAddresses: Array(33).fill(locator.address) }, "flags"],
  ["too many requested endpoints", { ...request, asked: Array(256).fill(request.asked[0]) }, "record count"],
  ["a nonce that is too large", { ...request, nonce: 1n << 64n }, "nonce"],
  ["an invalid address", { ...request, sourceEndpoint: { kind: "ipv4", address: "10.0.0.256" } }, "source endpoint"],
  ["addresses nested too deeply", { ...request, sourceEndpoint: nested(5) }, "source endpoint family"],
  ["an invalid action", { ...register, records: [{ ...record, action: 8 }] }, "action"],
  ["a map version of 13 bits", { ...register, records: [{ ...record, mapVersion: 4096 }] }, "map version"],
  ["half an xTR-ID", { ...register, router: { routerId: "00", siteId: "00" } }, "xTR-ID"],
] as const)("LISP: does not encode %s", (_, settings, field) => {
  const attempt = (): unknown => {
    try {
      return encodeLisp(settings);
    } catch (error) {
      return error;
    }
  };
  expect(attempt()).toMatchObject({ code: "packets.refused", field });
});
