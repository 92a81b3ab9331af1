/** Compares the processors of two nodes for a VM. Proxmox VE does not do that before a migration. */
import type { CheckResult, ManagedHost, ManagedProcessor, ManagedVm } from "@trunkline/model";
import { compareProcessors } from "../checks/processors.ts";
import type { HostProcessor } from "../checks/processors.ts";

const second = ["popcnt", "pni", "sse4_1", "sse4_2", "ssse3"];
const third = [...second, "aes", "avx", "avx2", "bmi1", "bmi2", "f16c", "fma", "abm", "movbe", "xsave"];
const fourth = [...third, "avx512f", "avx512bw", "avx512cd", "avx512dq", "avx512vl"];

/** The flags that Proxmox's generic CPU types need (PVE/QemuServer/CPUConfig.pm), with the names of /proc/cpuinfo. */
const genericTypes: ReadonlyMap<string, readonly string[]> = new Map([
  ["kvm64", []],
  ["qemu64", []],
  ["x86-64-v2", second],
  ["x86-64-v2-AES", [...second, "aes"]],
  ["x86-64-v3", third],
  ["x86-64-v4", fourth],
]);

type Cpu = NonNullable<ManagedVm["cpu"]>;

export function managedCpuChecks(
  { name, cpu }: ManagedVm,
  source: ManagedHost,
  target: ManagedHost,
): readonly CheckResult[] {
  if (cpu === undefined) return [];
  const [severity, why] = compare(cpu, source.processor, target.processor);
  const claim = {
    pass: `${target.name} offers`,
    block: `${target.name} cannot offer`,
    unknown: `it is unknown whether ${target.name} offers`,
  }[severity];
  return [
    {
      rule: "cpu-compatible",
      severity,
      subject: `${name}/cpu`,
      message: `${claim} the CPU type ${cpu.model} of ${name}: ${why}`,
      ...(severity !== "pass" && { fix: "choose a node with the same processor, or a CPU type that both nodes offer" }),
    },
  ];
}

function compare(
  { model, hasAddedFlags }: Cpu,
  source: ManagedProcessor | undefined,
  target: ManagedProcessor | undefined,
): readonly ["pass" | "block" | "unknown", string] {
  const generic = genericTypes.get(model);
  if (generic?.length === 0 && !hasAddedFlags) return ["pass", "every x86-64 processor has its features"];
  if (source === undefined || target === undefined) return ["unknown", "a node did not report its processor"];
  const isOpenEnded = model === "host" || model === "max";
  // Other types do not depend on the vendor.
  const hasVendor = isOpenEnded && source.vendor !== undefined && target.vendor !== undefined;
  const described = (processor: ManagedProcessor): HostProcessor => ({
    vendor: hasVendor ? processor.vendor : undefined,
    model: processor.model,
    features: processor.flags,
  });
  const { verdict, why, missing: lost = [] } = compareProcessors(described(source), described(target));
  if (verdict === "incompatible" && lost.length === 0) return ["block", why];
  // Many other flags describe the host's kernel, and never reach a guest.
  const needed = lost.filter((flag) => (isOpenEnded ? fourth : (generic ?? [])).includes(flag));
  if (needed.length > 0) return ["block", `its processor lacks ${needed.join(", ")}`];
  if (generic !== undefined && !hasAddedFlags) return ["pass", "its processor has all features of this type"];
  if (lost.length > 0) return ["unknown", `its processor lacks ${lost.join(", ")}, which the guest may use`];
  if (source.model === target.model) return ["pass", "both nodes have the same processor"];
  return isOpenEnded
    ? ["unknown", "this type gives the guest all features of its first node, and the nodes have different processors"]
    : ["pass", "its processor has all features of the source"];
}
