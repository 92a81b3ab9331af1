import { checkMove, known } from "@trunkline/migration";
import { facts, vm } from "@trunkline/migration/testing";
import type { Hypervisor } from "@trunkline/ports";
import { expect, test } from "vitest";
import { compareCpu } from "./compare-cpu.ts";

const features = ["arch-capabilities", "avx2", "mds-no"];
const hidden = ["arch-capabilities", "mds-no"];

const hostWithout = (missing: readonly string[], vendor: string, patch: number) =>
  ({
    processor: async () => ({ vendor, model: "any", features: features.filter((name) => !missing.includes(name)) }),
    compareCpu: async () => ({ verdict: missing.length === 0 ? "compatible" : "incompatible", why: "", missing }),
    facts: async () => ({ hypervisorVersion: { major: 10, minor: 1, patch } }),
  }) as unknown as Hypervisor;

test.each([
  ["pc-q35-10.0", "AMD", 2, hidden, "compatible"],
  ["pc-q35-rhel9.6.0", "AMD", 0, hidden, "compatible"],
  ["pc-i440fx-noble", "AMD", 0, hidden, "compatible"],
  ["pc-q35-10.0", "AMD", 0, hidden, "incompatible"],
  ["pc-q35-10.1", "AMD", 2, hidden, "incompatible"],
  ["pc-q35-rhel9.8.0", "AMD", 0, hidden, "incompatible"],
  ["pc-q35-10.0", "Intel", 2, hidden, "incompatible"],
  ["pc-q35-10.0", "AMD", 2, features, "incompatible"],
  ["pc-q35-10.0", "AMD", 2, ["mds-no"], "incompatible"],
])("%s on %s with QEMU 10.1.%d and without %j is %s", async (machine, vendor, patch, missing, verdict) => {
  const ends = [hostWithout([], vendor, patch), hostWithout(missing, vendor, patch)] as const;
  for (const cpuModel of ["host-passthrough", "EPYC-Rome"]) {
    const found = await compareCpu(
      { system: () => undefined },
      ends,
      vm({ machine, cpuModel }),
      new AbortController().signal,
    );
    expect(found).toMatchObject({ value: { verdict } });
  }
});

test.each([
  ["pc-q35-10.0", "pc-q35-9.2", "an older machine type"],
  ["pc-q35-2.12", "pc-q35-10.1", "a newer machine type"],
  ["pc-q35-rhel8.6.0", "pc-q35-rhel10.0.0", "a newer machine type"],
  ["pc-q35-noble", "pc-q35-10.1", "a machine type that both hosts offer"],
])("a VM of the type %s on a host with %s needs %s", (machine, offered, advice) => {
  const targetMachines = known({ machines: [offered], accelerators: [vm().accelerator] });
  const checks = checkMove(facts({ vm: vm({ machine }), targetMachines }));
  expect(checks.find(({ rule }) => rule === "machine-type")?.fix).toContain(advice);
});
