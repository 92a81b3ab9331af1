import { expect, it } from "vitest";
import { linkLocalOf } from "./link-local.ts";

it.each([
  ["52:54:00:81:6d:98", "fe80::5054:ff:fe81:6d98"],
  // The example of RFC 4291, appendix A, is 34-56-78-9A-BC-DE.
  ["34:56:78:9a:bc:de", "fe80::3656:78ff:fe9a:bcde"],
])("the NIC %s answers at %s", (mac, address) => {
  expect(linkLocalOf(mac)).toBe(address);
});
