import { checkMove, withoutOwnRisks } from "@trunkline/migration";
import type { HostProcessor, MoveFacts } from "@trunkline/migration";
import { facts, vm } from "@trunkline/migration/testing";
import type { Snapshot, VmDescription } from "@trunkline/model";
import type { Hypervisor, World } from "@trunkline/ports";
import { expect, test } from "vitest";
import { shellPorts } from "../../../adapters/src/host/shell-ports.ts";
import { compareCpu } from "../facts/host/compare-cpu.ts";
import { cpuBaselineOf } from "./cpu-baseline.ts";

const never = new AbortController().signal;
const processors: Readonly<Record<string, HostProcessor>> = {
  old: { vendor: "Intel", model: "Broadwell", features: ["avx2"] },
  twin: { vendor: "Intel", model: "Broadwell", features: ["avx2"] },
  patched: { vendor: "Intel", model: "Broadwell", features: ["avx2", "md-clear"] },
  amd: { vendor: "AMD", model: "EPYC", features: ["avx2"] },
};

const guest = (mode: string, features: readonly string[] = [], hiddenFeatures: readonly string[] = []): VmDescription =>
  vm({ cpuModel: mode, guestCpu: { mode, threadsPerSocket: 1, features, hiddenFeatures } });
const passthrough = guest("host-passthrough");

const hypervisor = (name: string): Hypervisor =>
  ({
    host: name,
    facts: async () => ({ libvirtVersion: { major: 9, minor: 0, patch: 0 } }),
    offers: async () => ({ accelerators: ["kvm"] }),
    processor: async () => processors[name],
    commonCpu: async () => ({ model: "Broadwell", required: ["vme"], disabled: [], xml: "<cpu/>" }),
    describeVm: async () => guest("custom", name === "patched" ? ["md-clear"] : []),
    compareCpu: async ({ guestCpu }: VmDescription) => {
      const missing = guestCpu?.features.filter((feature) => processors[name]?.features.includes(feature) !== true);
      return missing?.length === 0 ? { verdict: "compatible", why: "" } : { verdict: "incompatible", why: "", missing };
    },
  }) as unknown as Hypervisor;

const armHosts = shellPorts((name) => ({
  run: async () => ({ status: 0, stdout: `BogoMIPS\t: ${name}\nCPU part\t: ${name.slice(0, 2)}\n`, stderr: "" }),
}));

/** Returns the severity if a person chooses, and if Trunkline does. */
const severities = (rule: string, given: MoveFacts): string =>
  [false, true]
    .map((isOwn) => withoutOwnRisks(given, checkMove(given), { target: isOwn, transport: isOwn }))
    .map((checks) => checks.find((check) => check.rule === rule)?.severity)
    .join(" ");

test.each([
  ["old", "twin", "pass pass", passthrough],
  ["old", "patched", "pass pass", passthrough],
  ["patched", "old", "block block", passthrough],
  ["patched", "old", "pass pass", guest("host-passthrough", [], ["md-clear"])],
  ["old", "amd", "block block", passthrough],
  ["v2-a", "v2-b", "pass pass", { ...passthrough, arch: "aarch64" }],
  ["v2-a", "n1-b", "unknown block", { ...passthrough, arch: "aarch64" }],
  ["old", "unnamed", "unknown block", passthrough],
  ["old", "twin", "pass pass", guest("custom", ["avx2", "ht"])],
  ["patched", "old", "block block", guest("custom", ["md-clear", "ht"])],
])("a CPU from %s to %s: %s", async (source, target, expected, described) => {
  const cpu = await compareCpu(armHosts, [hypervisor(source), hypervisor(target)], described, never);
  expect(severities("cpu-compatible", facts({ vm: described, cpu }))).toBe(expected);
});

test("only a person chooses one connection for a large encrypted copy", () => {
  const stream = { isEncrypted: true, mayPostCopy: false, isSingleConnection: true };
  expect(severities("tls-rekey", facts({ vm: vm({ memoryMiB: 65_536 }), stream }))).toBe("warn block");
});

async function baselineOf(...names: readonly string[]) {
  const world = { inventory: { hosts: names.map((name) => ({ name })) }, hypervisor } as unknown as World;
  const vms = names.map((name) => ({ name: `on-${name}`, host: name, power: "running", persistent: true }));
  return await cpuBaselineOf(world, { vms } as unknown as Snapshot, [], never);
}

test("only VMs that would lose a feature are tied", async () => {
  const command = expect.stringContaining("Broadwell,secure=off,require=vme,disable=md-clear");
  expect(await baselineOf("old", "twin", "patched")).toMatchObject({
    groups: [{ hosts: ["old", "twin"], extraFeatures: [] }, { extraFeatures: ["md-clear"] }],
    tiedVms: [{ name: "on-patched", excluded: ["old", "twin"], command }],
    unchecked: [],
  });
});

test.each([
  ["amd", "vendors"],
  ["unnamed", "could not be read"],
])("there is no common model with the host %s", async (name, why) => {
  const { common, whyNone } = await baselineOf("old", name);
  expect([common, whyNone]).toEqual([undefined, expect.stringContaining(why)]);
});
