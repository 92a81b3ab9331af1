/** Decides whether a running guest keeps its CPU on another host. */
import { commandLine } from "@trunkline/model";
import type { CpuDefinition, HostName, ProcessorGroup, VmDescription } from "@trunkline/model";
import type { CpuComparison } from "./facts.ts";

/** What a host's hypervisor can give to guests. */
export interface HostProcessor {
  readonly vendor?: string | undefined;
  /** The closest of libvirt's CPU models. */
  readonly model: string;
  /** All features, with those of the model, sorted. */
  readonly features: readonly string[];
}

const processorText = ({ vendor, model }: HostProcessor): string =>
  vendor === undefined ? model : `${vendor} ${model}`;

/**
 * For a guest that has all features of its host. The target may have more, for example by newer microcode.
 * @param hidden features that the VM's definition turns off.
 */
export function compareProcessors(
  source: HostProcessor,
  target: HostProcessor,
  hidden: readonly string[] = [],
): CpuComparison {
  const both = `the guest has the processor of its host (${processorText(source)}), and the target's (${processorText(target)})`;
  if (source.vendor !== target.vendor) return { verdict: "incompatible", why: `${both} is from another vendor` };
  const missing = source.features.filter((name) => !target.features.includes(name) && !hidden.includes(name));
  if (missing.length > 0) return { verdict: "incompatible", why: `${both} lacks ${missing.join(", ")}`, missing };
  return { verdict: "compatible", why: "its processor has all features of the source's" };
}

/**
 * QEMU gives guests some features that it leaves out of the host's model, such as `topoext` and `ht`
 * (`no_autoenable_flags` in target/i386/cpu.c). libvirt then misses them even on the host that runs the guest.
 */
export function beyondSource(onTarget: CpuComparison, onSource: CpuComparison): CpuComparison {
  if (onTarget.missing === undefined) return onTarget;
  const missing = onTarget.missing.filter((name) => onSource.missing?.includes(name) !== true);
  if (missing.length > 0) return { verdict: "incompatible", why: `it lacks ${missing.join(", ")}`, missing };
  return { verdict: "compatible", why: "it has all features of the guest that the source reports" };
}

export function processorGroups(hosts: ReadonlyMap<HostName, HostProcessor>): readonly ProcessorGroup[] {
  const groups = [
    ...Map.groupBy([...hosts], ([, { vendor, features }]) => JSON.stringify([vendor, features])).values(),
  ];
  const isShared = (name: string): boolean => groups.every(([first]) => first?.[1].features.includes(name) === true);
  return groups.flatMap((members) =>
    members.slice(0, 1).map(([, processor]) => ({
      processor: processorText(processor),
      hosts: members.map(([name]) => name),
      extraFeatures: processor.features.filter((name) => !isShared(name)),
    })),
  );
}

/**
 * Returns a command that replaces the CPU model in a VM's stored definition. virt-xml keeps the topology, the NUMA cells
 * and the listed features, so the features that some hosts lack are turned off.
 */
export function cpuCommand(
  { name, guestCpu }: Pick<VmDescription, "name" | "guestCpu">,
  { model, required, disabled }: CpuDefinition,
  groups: readonly ProcessorGroup[],
): string {
  const { features = [], hiddenFeatures = [] } = guestCpu ?? {};
  const unshared = features.filter((feature) => groups.some(({ extraFeatures }) => extraFeatures.includes(feature)));
  const settings = [
    model,
    // virt-xml would add the mitigations of its own host. Only host-passthrough allows the host's cache.
    "secure=off",
    ...(guestCpu?.mode === "custom" ? [] : ["cache.mode=", "cache.level="]),
    ...required.filter((feature) => !hiddenFeatures.includes(feature)).map((feature) => `require=${feature}`),
    ...[...new Set([...disabled, ...unshared])].map((feature) => `disable=${feature}`),
  ];
  return commandLine`virt-xml ${name} --edit --cpu ${settings.join()}`;
}
