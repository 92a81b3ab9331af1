import { hostName } from "@trunkline/model";
import type { HostHealth } from "@trunkline/model";
import { expect, it } from "vitest";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { worldOf } from "../network/linux-hosts.fixture.ts";
import type { Setup } from "../network/linux-hosts.fixture.ts";
import { readHealth } from "./host-health.ts";

async function healthOf(vlans: NonNullable<Setup["vlans"]>, before: HostHealth | null): Promise<HostHealth> {
  const version = { major: 1, minor: 0, patch: 0 };
  const world = {
    ...worldOf({ hasSwitch: false, vlans }),
    hypervisor: () => ({
      survey: async () => ({ hypervisorVersion: version, libvirtVersion: version }),
      networks: async () => [],
    }),
    software: () => ({ bootId: async () => "1", rebootReasons: async () => [], system: async () => ({}) }),
  } as unknown as InformedWorld;
  return await readHealth(world, hostName("kvm2"), before, new AbortController().signal);
}

it("lists the VLANs of the host's own uplinks without a switch", async () => {
  const before = await healthOf({}, null);
  expect(before.vlans).toEqual([1, 10, 110, 120, 130, 200]);
  expect((await healthOf({}, before)).vlans).toEqual(before.vlans);
});

it("omits a VLAN that an uplink lost or no longer tags, even if another uplink has it", async () => {
  const other = { "kvm2/bond1": { 110: "tagged" } } as const;
  const before = await healthOf({ ...other, "kvm2/bond0": { 10: "tagged", 110: "tagged" } }, null);
  const after = await healthOf({ ...other, "kvm2/bond0": { 10: "native" } }, before);
  expect([before.vlans, after.vlans]).toEqual([[10, 110, 120], [120]]);
});
