import { expect, it } from "vitest";
import { firstClause, shortCheck, withLinkNames } from "./short-text.ts";

it("a check without enough memory names the missing amount", () => {
  const message =
    "grace would be 4096 MiB short of memory: 94208 MiB assigned + 8192 MiB for mail = 102400 of 98304 MiB";
  expect(shortCheck({ rule: "memory-fits", message })).toBe("Not enough memory: 4 GiB short");
});

it("other long texts lose their details, but never the whole statement", () => {
  const reason = "most free capacity of 3 hosts: 28 GiB left, memory 71 % taken, CPU 34 % afterwards";
  expect(firstClause(reason)).toBe("most free capacity of 3 hosts");
  expect(firstClause("sw1: port p2 does not carry VLAN 10, which web-01, web-02 and web-03 need")).toMatch(/need$/);
  expect(firstClause("it has no power control (IPMI)")).toBe("it has no power control (IPMI)");
  expect(shortCheck({ rule: "new-check", message: reason })).toBe("most free capacity of 3 hosts");
});

it("names links by their devices, and leaves paths alone", () => {
  expect(withLinkNames("crosses rack-a/Gi1/0/1--rack-b/isl, twice")).toBe("crosses rack-a ↔ rack-b, twice");
  expect(withLinkNames("cannot open /dev/mapper/vg--a/disk")).toBe("cannot open /dev/mapper/vg--a/disk");
});
