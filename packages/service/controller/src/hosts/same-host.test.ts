import { expect, it } from "vitest";
import { isSameHost } from "./same-host.ts";

const kvm1 = { hostname: "kvm1", hostUuid: "03000200-0400-0500-0006-000700080009", machineId: "a 1" };

it.each([
  ["a second name of one machine is the same host", kvm1, true],
  ["a UUID in capital letters is the same host", { ...kvm1, hostUuid: kvm1.hostUuid.toUpperCase() }, true],
  ["the same hostname and UUID without a machine ID is the same host", { ...kvm1, machineId: undefined }, true],
  [
    "a mainboard with the same UUID in another machine is a different host",
    { ...kvm1, hostname: "kvm2", machineId: "b 2" },
    false,
  ],
  ["a clone with the same name is a different host", { ...kvm1, machineId: "a 2" }, false],
  [
    "the same UUID with another hostname and without a machine ID is a different host",
    { ...kvm1, hostname: "kvm2", machineId: undefined },
    false,
  ],
  ["another UUID is a different host", { ...kvm1, hostUuid: "6f1d9d1e-1111-4222-8333-cccccccccccc" }, false],
])("%s", (_, other, isSame) => expect(isSameHost(kvm1, other)).toBe(isSame));
