import { expect, test } from "vitest";
import { mailAddressOf, mailServerOf } from "./mail-server.ts";

test.each([
  ["smtp://mail.test", { host: "mail.test", port: "", scheme: "smtp", user: "" }],
  ["smtps://ops%40mail.test@mail.test:465", { host: "mail.test", port: "465", scheme: "smtps", user: "ops@mail.test" }],
  ["smtp://[::1]:2525", { host: "::1", port: "2525", scheme: "smtp", user: "" }],
])("%s is shown in fields and written back", (address, fields) => {
  expect(mailServerOf(address)).toEqual(fields);
  expect(mailAddressOf(mailServerOf(address))).toBe(address);
});
