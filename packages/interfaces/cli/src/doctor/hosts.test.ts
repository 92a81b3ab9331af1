import { setTimeout } from "node:timers/promises";
import { known, unknown } from "@trunkline/migration";
import type { HostFacts } from "@trunkline/model";
import { hostName } from "@trunkline/model";
import type { HostDiagnostics, PingAccess } from "@trunkline/ports";
import { expect, it } from "vitest";
import { compareUuids, examineHost, pingFindings } from "./hosts.ts";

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

it.each([
  { skew: known(0), state: "ok" },
  { skew: unknown("ssh failed"), state: "missing" },
])("a late libvirt gets more time only if its host runs commands: $state", async ({ skew, state }) => {
  const diagnostics: HostDiagnostics = {
    missingPrograms: async () => known({ names: [] }),
    clockSkewMs: async () => skew,
    hasAddress: async () => known(true),
    pingAccess: async () => known({ kind: "allowed" }),
    rootAccess: async () => known({ kind: "root" }),
  };
  const slow = { facts: async (signal: AbortSignal) => await setTimeout(200, facts("kvm1", "kvm1", "a"), { signal }) };
  const world = { diagnostics: () => diagnostics, hypervisor: () => slow };
  const findings = await examineHost(world, { name: hostName("kvm1"), uri: "qemu+ssh://kvm1/system" }, [], 20);
  expect(findings.filter(({ name }) => name === "kvm1")).toMatchObject([{ state }]);
});
