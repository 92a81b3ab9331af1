import { expect, test } from "vitest";
import { hostName } from "@trunkline/model";
import { cockpitUrl } from "./cockpit.ts";

test.each([
  ["qemu+ssh://root@kvm1.example.org:2222/system", "kvm1.example.org"],
  ["qemu+tls://[fd00::2]/system", "[fd00::2]"],
  ["qemu:///system", "kvm1"],
  ["qemu+ssh://localhost/system", "kvm1"],
])("a VM on %s links to Cockpit on %s", (uri, place) => {
  expect(cockpitUrl({ name: hostName("kvm1"), uri, figures: null }, 9090, "a&b #1")).toBe(
    `https://${place}:9090/machines#/vm?name=a%26b%20%231&connection=system`,
  );
});
