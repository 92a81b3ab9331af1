import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { PowerAccess } from "@trunkline/model";
import { hostWithSameController } from "./shared-controller.ts";

const [kvm1, kvm2] = [hostName("kvm1"), hostName("kvm2")];
const shared = (one: PowerAccess, other: PowerAccess): string | undefined =>
  hostWithSameController(
    [{ name: kvm1, power: [one] }, { name: kvm2, power: [other] }, { name: hostName("kvm3") }],
    kvm1,
    one.method,
  );
const ipmi = { method: "ipmi", address: "10.0.9.1" } as const;
const redfish = { method: "redfish", url: "https://10.0.9.1" } as const;

it("a power control that the inventory contains for two hosts is detected", () => {
  expect(shared(ipmi, { ...ipmi, port: 623, account: "other" })).toBe(kvm2);
  expect(shared(redfish, { ...redfish, url: "https://10.0.9.1/" })).toBe(kvm2);
});

it("power controls with different addresses, ports, chassis systems or jump hosts are separate, and so are commands", () => {
  expect(shared(ipmi, { ...ipmi, address: "10.0.9.2" })).toBeUndefined();
  expect(shared(ipmi, { ...ipmi, port: 6230 })).toBeUndefined();
  expect(shared({ ...ipmi, via: ["ssh", "jump1"] }, { ...ipmi, via: ["ssh", "jump2"] })).toBeUndefined();
  expect(shared({ ...redfish, system: "Blade1" }, { ...redfish, system: "Blade2" })).toBeUndefined();
  expect(shared({ method: "command", run: ["strip"] }, { method: "command", run: ["strip"] })).toBeUndefined();
});
