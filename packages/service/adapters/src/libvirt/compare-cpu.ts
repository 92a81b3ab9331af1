import {
  attribute,
  baselineCpuFlags,
  buildXml,
  element,
  find,
  findAll,
  parseDomainCapabilities,
  parseXml,
  remoteErrorCode,
  textOf,
} from "@trunkline/libvirt";
import type { Connection, HostCapabilities, HostModel } from "@trunkline/libvirt";
import type { CpuComparison, HostProcessor } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { CpuDefinition, VmDescription } from "@trunkline/model";
import type { GuestKind } from "@trunkline/ports";
import { remoteCodeOf } from "./errors.ts";

export async function compareCpu(
  connection: Connection,
  { cpuXml, ...guests }: VmDescription,
  signal: AbortSignal,
): Promise<CpuComparison> {
  if (cpuXml === undefined) return { verdict: "compatible", why: "the VM uses the default CPU of the emulator" };
  const args = { ...hypervisorOf(guests), xml: cpuXml, flags: failWhenIncompatible };
  try {
    const { result } = await connection.call("connectCompareHypervisorCpu", args, { signal });
    if (result > 0) return { verdict: "compatible", why: "libvirt on the target reports that it can emulate this CPU" };
    return { verdict: "incompatible", why: "libvirt on the target reports that this CPU is incompatible" };
  } catch (error) {
    if (remoteCodeOf(error) !== remoteErrorCode.cpuIncompatible) throw error;
    const why = messageOf(error);
    return {
      verdict: "incompatible",
      why,
      missing: /required features: ([\w.-]+(?:, [\w.-]+)*)/.exec(why)?.[1]?.split(", "),
    };
  }
}

/** Uses the host model of the domain capabilities, because the host's own CPU has features that no guest gets. */
export async function processorOf(
  connection: Connection,
  guests: GuestKind,
  signal: AbortSignal,
): Promise<HostProcessor | undefined> {
  const { xml } = await connection.call(
    "connectGetDomainCapabilities",
    { ...hypervisorOf(guests), flags: 0 },
    { signal },
  );
  const { hostModel } = parseDomainCapabilities(xml);
  if (hostModel === undefined) return undefined;
  const { required } = await baseline(connection, guests, hostModel, baselineCpuFlags.expandFeatures, signal);
  return { vendor: hostModel.vendor, model: hostModel.model, features: required.toSorted() };
}

/** Describes the shared features without the hosts' models, because each libvirt release knows other models. */
export async function commonCpu(
  connection: Connection,
  guests: GuestKind,
  processors: readonly HostProcessor[],
  signal: AbortSignal,
): Promise<CpuDefinition> {
  const own = await processorOf(connection, guests, signal);
  if (own === undefined) throw new Error("libvirt has no model for the processor");
  const { required: ofModel } = await baseline(
    connection,
    guests,
    { ...own, features: [] },
    baselineCpuFlags.expandFeatures,
    signal,
  );
  const features = [...new Set([...ofModel, ...own.features])].map((name) => {
    const isShared = [own, ...processors].every((one) => one.features.includes(name));
    return { name, policy: isShared ? "require" : "disable" } as const;
  });
  return await baseline(connection, guests, { ...own, features }, 0, signal);
}

async function baseline(
  connection: Connection,
  guests: GuestKind,
  model: HostModel,
  flags: number,
  signal: AbortSignal,
): Promise<CpuDefinition> {
  const args = { ...hypervisorOf(guests), xmls: [xmlOf(model)], flags: flags | baselineCpuFlags.migratable };
  const { xml } = await connection.call("connectBaselineHypervisorCpu", args, { signal });
  const cpu = parseXml(xml);
  const namesWith = (policy: string): readonly string[] =>
    findAll(cpu, "feature").flatMap((one) =>
      attribute(one, "policy") === policy ? (attribute(one, "name") ?? []) : [],
    );
  return {
    model: textOf(find(cpu, "model")) ?? "",
    required: namesWith("require"),
    disabled: namesWith("disable"),
    xml: xml.trim(),
  };
}

const xmlOf = ({ model, vendor, features }: HostModel): string =>
  buildXml(
    element("cpu", { mode: "custom", match: "exact" }, [
      element("model", {}, [model]),
      ...(vendor === undefined ? [] : [element("vendor", {}, [vendor])]),
      ...features.map(({ name, policy }) => element("feature", { policy, name })),
    ]),
  );

const hypervisorOf = ({ emulator, arch, accelerator }: GuestKind) => ({
  emulator: emulator === "" ? null : emulator,
  arch,
  machine: null,
  virtType: accelerator,
});

/** Leaves out the number of cores, the caches and the clock, which a guest does not inherit from its host. */
export function hostCpuOf({ arch, cpuModel, cpuVendor, cpuXml, features }: HostCapabilities): string | undefined {
  if (cpuModel === undefined) return undefined;
  const revision = cpuXml.match(/<(?:signature|microcode) [^>]*>/g) ?? [];
  return [arch, cpuVendor, cpuModel, ...revision, ...features.toSorted()].join(" ");
}

/** VIR_CONNECT_COMPARE_CPU_FAIL_INCOMPATIBLE: return an error with the missing features. */
const failWhenIncompatible = 1;
