import { expect, test } from "vitest";
import { hasValidDigest, withDigest } from "./digest.ts";
import { readHello, writeHello } from "./messages.ts";

const configuration = {
  version: 1,
  group: 10,
  priority: 100,
  preempts: false,
  helloTimeMs: 3000,
  holdTimeMs: 10_000,
  virtualAddress: "10.0.0.100",
  virtualMac: "00:00:0c:07:ac:0a",
  ownAddress: "10.0.0.20",
  subnet: "10.0.0.0/24",
  device: "v10",
  virtualDevice: "gw10-10",
  password: "secret",
  authentication: "md5",
} as const;

test("calculates the digest of a captured message with a known key", () => {
  const message = Buffer.from("000004030a64010000000000000000000a000064", "hex");
  const sent = withDigest(message, "password12345", "10.0.0.20");
  expect(Buffer.from(sent).toString("hex")).toBe(
    "000004030a64010000000000000000000a000064041c010000000a0000140000000052e1db09d18d695b8fefb3730ff8d9d6",
  );
});

test.each([1, 2] as const)("version %d: accepts only digests with the right key", (version) => {
  const own = { ...configuration, version };
  const sent = writeHello(own, "hello", "active", "02:00:00:00:00:01");
  expect(hasValidDigest(sent, "secret")).toBe(true);
  expect(readHello(own, sent)).toMatchObject({ state: "active", group: 10, isTrusted: true });
  expect(readHello({ ...own, password: "other" }, sent)).toMatchObject({ isTrusted: false });
  expect(readHello({ ...own, authentication: "text" }, sent)).toMatchObject({ isTrusted: false });
  const inText = writeHello({ ...own, authentication: "text" }, "hello", "active", "02:00:00:00:00:01");
  expect(readHello({ ...own, authentication: "text" }, inText)).toMatchObject({ isTrusted: true });
  expect(readHello(own, inText)).toMatchObject({ isTrusted: false });
});
