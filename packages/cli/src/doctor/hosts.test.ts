import { known } from "@trunkline/migration";
import type { HostFacts } from "@trunkline/model";
import { hostName } from "@trunkline/model";
import type { PingAccess } from "@trunkline/ports";
import { expect, it } from "vitest";
import { compareUuids, pingFindings } from "./hosts.ts";

const version = { major: 10, minor: 0, patch: 0 };
const facts = (name: string, hostname: string, hostUuid: string): HostFacts => ({
  host: hostName(name),
  hostname,
  hostUuid,
  hypervisorVersion: version,
  libvirtVersion: version,
  memoryMiB: 1,
  memoryFreeMiB: 1,
  arch: "x86_64",
  vms: [],
});

it("two names of one host are distinguished from two hosts whose mainboards have the same UUID", () => {
  expect(compareUuids([facts("kvm1", "kvm1", "a"), facts("kvm2", "kvm2", "b")])).toEqual([]);
  const [twice] = compareUuids([facts("kvm1", "kvm1", "a"), facts("store", "KVM1", "a")]);
  expect(twice).toMatchObject({ message: "kvm1, store are the same host" });
  const [series] = compareUuids([facts("kvm1", "kvm1", "a"), facts("kvm2", "kvm2", "a")]);
  expect(series).toMatchObject({ state: "degraded", fix: expect.stringContaining("machine-id") });
});

it("a login that may not use ping is reported", async () => {
  const findingsWith = async (access: PingAccess) =>
    await pingFindings("kvm1", { pingAccess: async () => known(access) }, new AbortController().signal);
  expect(await findingsWith({ kind: "allowed" })).toEqual([]);
  expect(await findingsWith({ kind: "denied", why: "Operation not permitted" })).toMatchObject([
    { state: "degraded", fix: expect.stringContaining("ping_group_range") },
  ]);
});
