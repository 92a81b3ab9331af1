import type { HostFacts } from "@trunkline/model";
import { hostName } from "@trunkline/model";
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

it("a login that may not use ping is reported, unless sudo runs ping", async () => {
  const denied = { status: 2, stdout: "", stderr: "ping: socket: Operation not permitted" };
  const findingsWith = async (sudo: typeof denied) =>
    await pingFindings(
      "kvm1",
      { run: async ([program]) => (program === "sudo" ? sudo : denied) },
      new AbortController().signal,
    );
  expect(await findingsWith({ status: 0, stdout: "1 received", stderr: "" })).toEqual([]);
  expect(await findingsWith({ status: 1, stdout: "", stderr: "sudo: a password is required" })).toMatchObject([
    { state: "degraded", fix: expect.stringContaining("ping_group_range") },
  ]);
});
