/** What the name of a machine type says about its age, and about the CPU features that it keeps. */
import { isOlder } from "@trunkline/model";
import type { Version } from "@trunkline/model";
import type { CpuComparison } from "./facts.ts";

/** Splits names such as pc-q35-10.0 and pc-q35-rhel9.6.0. Only versions of one family can be compared. */
export function machineType(name: string): { readonly family: string; readonly version: Version } | undefined {
  const [, family, major, minor] = /^(.*\D)(?<!\.)(\d+)\.(\d+)(?:\.\d+)?$/.exec(name) ?? [];
  return family === undefined
    ? undefined
    : { family, version: { major: Number(major), minor: Number(minor), patch: 0 } };
}

/** On AMD, KVM emulates this register. Its bits only say which of Intel's flaws the processor does not have. */
const archCapabilities: ReadonlySet<string> = new Set([
  "arch-capabilities",
  "gds-no",
  "its-no",
  "mds-no",
  "pschange-mc-no",
  "rdctl-no",
  "rfds-no",
  "skip-l1dfl-vmentry",
]);

/** True if `withKeptFeatures` could change the comparison. */
export const mayKeepFeatures = ({ missing = [] }: CpuComparison): boolean => missing.includes("arch-capabilities");

/**
 * QEMU 10.1 removes arch-capabilities from the host model of AMD processors. It still gives the register to guests of
 * older machine types, so that they can migrate (`x-arch-cap-always-on` in hw/i386/pc.c).
 */
export function withKeptFeatures(
  comparison: CpuComparison,
  machine: string,
  target: { readonly vendor: string | undefined; readonly qemu: Version },
): CpuComparison {
  const since = firstQemuToKeep(machine);
  if (!mayKeepFeatures(comparison) || target.vendor !== "AMD" || since === undefined || isOlder(target.qemu, since))
    return comparison;
  const missing = comparison.missing?.filter((name) => !archCapabilities.has(name)) ?? [];
  if (missing.length > 0) return { verdict: "incompatible", why: `it lacks ${missing.join(", ")}`, missing };
  return {
    verdict: "compatible",
    why: `it has all features of the guest, because the machine type ${machine} keeps arch-capabilities`,
  };
}

/** QEMU 10.1.0 itself lacks the property. Red Hat and Ubuntu add fixes without changing the version. */
function firstQemuToKeep(machine: string): Version | undefined {
  const release = { major: 10, minor: 1, patch: 0 };
  const [, name = ""] = /^pc-(?:q35|i440fx)-(.+)$/.exec(machine) ?? [];
  if (/^(?:\d\.\d+|10\.0)$/.test(name)) return { ...release, patch: 2 };
  const isOfRedHat = /^rhel(?:[78]\.\d+|9\.[0-6]|10\.0)\.\d+$/.test(name);
  const isOfUbuntu = /^(?:bionic|focal|jammy|mantic|noble|oracular|plucky)(?:-|$)/.test(name);
  return isOfRedHat || isOfUbuntu ? release : undefined;
}
