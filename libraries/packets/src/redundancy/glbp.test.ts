import { expect, test } from "vitest";
import { decodeFrame, layerOf } from "../frame/decode-frame.ts";
import { bodies } from "../frame/samples.ts";
import { hex } from "../wire/hex.ts";
import { decodeGlbp, encodeGlbp } from "./glbp.ts";
import { encodeGlbpFrame } from "./hello-frames.ts";

test("GLBP: decodes a hello with a forwarder and a password, marked as best effort", () => {
  expect(decodeGlbp(bodies.glbp)).toEqual({
    kind: "glbp",
    certainty: "best-effort",
    version: 1,
    group: 1021,
    owner: "00:1c:73:00:00:01",
    hello: {
      state: "active",
      priority: 100,
      helloTimeMs: 3000,
      holdTimeMs: 10_000,
      redirectS: 600,
      timeoutS: 14_400,
      virtualAddress: "10.0.0.1",
    },
    forwarders: [{ forwarder: 1, state: "active", priority: 167, weight: 100, virtualMac: "00:07:b4:03:fd:01" }],
    authentication: "text",
    notes: [],
  });
});

test("GLBP: decodes encoded messages to the same values, also in a frame to a single router", () => {
  const hello = {
    state: "standby",
    priority: 90,
    helloTimeMs: 500,
    holdTimeMs: 1600,
    redirectS: 600,
    timeoutS: 14_400,
    virtualAddress: "10.0.0.1",
  } as const;
  const forwarder = {
    forwarder: 2,
    state: "active",
    priority: 167,
    weight: 40,
    virtualMac: "00:07:b4:00:0a:02",
  } as const;
  const message = { group: 10, owner: "02:00:00:00:00:02", hello, forwarders: [forwarder], authentication: "secret" };
  const read = { group: 10, owner: "02:00:00:00:00:02", hello, forwarders: [forwarder], authentication: "text" };
  expect(decodeGlbp(encodeGlbp(message))).toMatchObject({ ...read, notes: [] });
  const frame = encodeGlbpFrame({ mac: "02:00:00:00:00:02", address: "10.0.0.3" }, message, {
    mac: "02:00:00:00:00:01",
    address: "10.0.0.2",
  });
  const decoded = decodeFrame(frame);
  expect(layerOf(decoded, "ethernet")).toMatchObject({ target: "02:00:00:00:00:01" });
  expect(layerOf(decoded, "ipv4")).toMatchObject({ target: "10.0.0.2" });
  expect(layerOf(decoded, "glbp")).toMatchObject(read);
});

test("GLBP: ignores an unknown TLV and adds a note", () => {
  expect(decodeGlbp(hex("01 00 0001 0000 001c73000001 09 04 abcd"))).toMatchObject({
    hello: undefined,
    notes: ["TLV 9 was ignored."],
  });
});

test.each([
  ["another version", "02", "packets.unsupported", "version", 0],
  ["a TLV shorter than its header", "01 00 0001 0000 001c73000001 01 01", "packets.malformed", "TLV length", 13],
  ["a truncated forwarder", "01 00 0001 0000 001c73000001 02 04 01 20", "packets.truncated", "unknown", 16],
])("GLBP: rejects %s", (_, text, code, field, offset) => {
  expect(decodeGlbp(hex(text))).toMatchObject({ code, field, offset });
});
