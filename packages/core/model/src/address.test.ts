import { expect, it } from "vitest";
import { withoutPrefixLength } from "./address.ts";

it.each([
  ["10.0.20.11/24", "10.0.20.11"],
  ["10.0.20.11/32", "10.0.20.11"],
  ["fd00::2/64", "fd00::2"],
  ["fd00::2/128", "fd00::2"],
  ["10.0.20.11", "10.0.20.11"],
  ["fd00::2", "fd00::2"],
])("%s becomes %s", (text, address) => {
  expect(withoutPrefixLength(text)).toBe(address);
});

it.each(["10.0.20.11/33", "fd00::2/129", "10.0.20.11/", "10.0.20.11/255.255.255.0", "kvm1/24", ""])(
  "leaves %j unchanged",
  (text) => {
    expect(withoutPrefixLength(text)).toBe(text);
  },
);
