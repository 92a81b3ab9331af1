/**
 * Checks host equipment other than memory, disks and networks. Without these checks, libvirt would fail in the middle
 * of the migration.
 */
import { commandLine, hugePageSizeKiB } from "@trunkline/model";
import type {
  CheckOutcome,
  CheckResult,
  CheckRule,
  HostEquipment,
  HostSecret,
  VmNeeds,
  VmReferenceKind,
  VmSecret,
} from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";
import { sameFilters } from "./network/network-filters.ts";

export function equipmentOnTarget(facts: MoveFacts): readonly CheckResult[] {
  const { needs } = facts.vm;
  if (needs === undefined) return [];
  return [
    ...vsockFree(facts, needs),
    ...sharedMemory(facts, needs),
    ...questionsOf(needs).map(({ rule, judge }): CheckResult => {
      const subject = facts.vm.name;
      if (facts.equipment.known) return { rule, subject, ...judge(facts, needs, facts.equipment.value) };
      const message = `this could not be checked on ${facts.target}: ${facts.equipment.why}`;
      return { rule, subject, severity: "unknown", message };
    }),
  ];
}

interface Question {
  readonly rule: CheckRule;
  readonly judge: (facts: MoveFacts, needs: VmNeeds, equipment: HostEquipment) => CheckOutcome;
}

const questionsOf = (needs: VmNeeds): readonly Question[] => [
  ...(needs.tpmBackend === undefined ? [] : [{ rule: "tpm" as const, judge: tpmOffered }]),
  ...(needs.securityLabels === undefined ? [] : [{ rule: "security-driver" as const, judge: securityDriversActive }]),
  ...(needs.hostCpus.length === 0 ? [] : [{ rule: "cpu-pinning" as const, judge: cpusOnTarget }]),
  ...(needs.hostNumaNodes.length === 0 ? [] : [{ rule: "numa-nodes" as const, judge: numaNodesOnTarget }]),
  ...(needs.hugePageKiB === undefined ? [] : [{ rule: "huge-pages" as const, judge: hugePagesFree }]),
  ...(needs.secrets.length === 0 ? [] : [{ rule: "libvirt-secret" as const, judge: secretsOnTarget }]),
  ...(valuesOf(needs, "network-filter").length === 0
    ? []
    : [{ rule: "network-filter" as const, judge: filtersOnTarget }]),
];

const valuesOf = ({ references = [] }: VmNeeds, kind: VmReferenceKind): readonly string[] => [
  ...new Set(references.flatMap((one) => (one.kind === kind ? [one.value] : []))),
];

function tpmOffered({ target }: MoveFacts, { tpmBackend = "" }: VmNeeds, { tpmBackends }: HostEquipment): CheckOutcome {
  if (tpmBackends.includes(tpmBackend))
    return { severity: "pass", message: `${target} offers the TPM backend ${tpmBackend}` };
  return {
    severity: "block",
    message: `${target} cannot provide the TPM of the VM: libvirt there does not support the backend ${tpmBackend}`,
    fix: `install swtpm and swtpm-tools on ${target}, then restart libvirt there`,
  };
}

function securityDriversActive({ target }: MoveFacts, needs: VmNeeds, { securityModels }: HostEquipment): CheckOutcome {
  const models = [...new Set(needs.securityLabels?.map(({ model }) => model))];
  if (securityModels === undefined)
    return {
      severity: "unknown",
      message: `it is unknown whether libvirt on ${target} uses the security driver ${models.join(", ")}`,
      fix: `on ${target}: virsh capabilities lists it as <secmodel>`,
    };
  const missing = models.filter((model) => !securityModels.includes(model));
  if (missing.length === 0)
    return { severity: "pass", message: `libvirt on ${target} uses the security driver ${models.join(", ")}` };
  return {
    severity: "block",
    message: `the VM has a label of the security driver ${missing.join(", ")}, which libvirt on ${target} does not use`,
    fix: `enable ${missing.join(", ")} on ${target}, check security_driver in /etc/libvirt/qemu.conf, and restart libvirt there; or shut the VM down and move it without a <seclabel>`,
  };
}

function cpusOnTarget(
  { vm, target }: MoveFacts,
  { hostCpus }: VmNeeds,
  { cpus = [], pinnedVms = [] }: HostEquipment,
): CheckOutcome {
  const missing = hostCpus.filter((cpu) => !cpus.includes(cpu));
  if (missing.length === 0 && pinnedVms.length > 0)
    return {
      severity: "warn",
      message: `on ${target}, the VM would share the processors that it is pinned to with ${pinnedVms.join(", ")}`,
      fix: `pin it to free processors: ${commandLine`virsh vcpupin ${vm.name} VCPU CPULIST --live --config`}`,
    };
  if (missing.length === 0)
    return {
      severity: "pass",
      message: `${target} has the processors that the VM is pinned to: ${hostCpus.join(", ")}`,
    };
  return {
    severity: "block",
    message: `the VM is pinned to processors that ${target} does not have: ${missing.join(", ")}`,
    fix: `pin it to processors that both hosts have: ${commandLine`virsh vcpupin ${vm.name} VCPU CPULIST --live --config`}`,
  };
}

function numaNodesOnTarget(
  { target }: MoveFacts,
  { hostNumaNodes }: VmNeeds,
  { numaNodes = [] }: HostEquipment,
): CheckOutcome {
  const missing = hostNumaNodes.filter((node) => !numaNodes.some(({ id }) => id === node));
  if (missing.length === 0)
    return {
      severity: "pass",
      message: `${target} has the NUMA nodes that the VM's memory is bound to: ${hostNumaNodes.join(", ")}`,
    };
  return {
    severity: "block",
    message: `the VM's memory is bound to NUMA nodes that ${target} does not have: ${missing.join(", ")}`,
    fix: "at the next start of the VM, bind its memory to nodes that both hosts have: virsh numatune --config",
  };
}

function hugePagesFree({ vm, target }: MoveFacts, needs: VmNeeds, { numaNodes = [] }: HostEquipment): CheckOutcome {
  const hostNumaNodes = needs.isPartlyBound === true ? [] : needs.hostNumaNodes;
  const usable = numaNodes.filter(({ id }) => hostNumaNodes.length === 0 || hostNumaNodes.includes(id));
  const sizes = usable.flatMap(({ freePages }) => freePages).filter(({ sizeKiB }) => sizeKiB > ordinaryPageKiB);
  const sizeKiB =
    hugePageSizeKiB(
      needs.hugePageKiB,
      sizes.map((pages) => pages.sizeKiB),
    ) ?? Infinity;
  const free = sizes.filter((pages) => pages.sizeKiB === sizeKiB).reduce((sum, { count }) => sum + count, 0);
  const wanted = Math.ceil((vm.memoryMiB * 1024) / sizeKiB);
  const where = hostNumaNodes.length === 0 ? target : `NUMA node ${hostNumaNodes.join(", ")} of ${target}`;
  if (Number.isFinite(sizeKiB) && free >= wanted)
    return {
      severity: "pass",
      message: `${where} has ${free} free huge pages of ${sizeKiB} KiB, and the VM needs ${wanted}`,
    };
  const size = Number.isFinite(sizeKiB) ? ` of ${sizeKiB} KiB` : "";
  return {
    severity: "block",
    message: `${where} has only ${free} free huge pages${size}, but the VM needs ${Number.isFinite(sizeKiB) ? wanted : "them for its memory"}`,
    fix: `reserve more on ${target}: virsh allocpages --help`,
  };
}

function secretsOnTarget({ target }: MoveFacts, needs: VmNeeds, { secrets, unanswered }: HostEquipment): CheckOutcome {
  const all = needs.secrets.map(secretText).join(", ");
  if (secrets === undefined)
    return {
      severity: "unknown",
      message: `it is unknown whether libvirt on ${target} has the secrets ${all}: ${unanswered?.secrets ?? "it was not read"}`,
      fix: `on ${target}: virsh secret-list`,
    };
  const missing = needs.secrets.filter((wanted) => !secrets.some((secret) => isWanted(secret, wanted)));
  if (missing.length === 0)
    return { severity: "pass", message: `libvirt on ${target} has the secrets that the VM needs: ${all}` };
  return {
    severity: "block",
    message: `libvirt on ${target} lacks secrets that the VM needs: ${missing.map(secretText).join(", ")}`,
    fix: `define them on ${target} with the same values as on the source: virsh secret-dumpxml, virsh secret-define, virsh secret-set-value`,
  };
}

/** libvirt refuses a secret of another type, even if its UUID is correct (virSecretGetSecretString). */
function isWanted(secret: HostSecret, { type, uuid, usage }: VmSecret): boolean {
  const isNamed = uuid === undefined ? secret.usage === usage : secret.uuid === uuid;
  const wantedType = type === "passphrase" ? "volume" : type;
  return isNamed && (secret.type === undefined || !secretTypes.includes(wantedType) || secret.type === wantedType);
}

const secretTypes: readonly string[] = ["volume", "ceph", "iscsi", "tls", "vtpm"];

const secretText = ({ type, uuid, usage }: VmSecret): string => `${type} ${uuid ?? usage ?? ""}`.trim();

function filtersOnTarget(facts: MoveFacts, needs: VmNeeds, equipment: HostEquipment): CheckOutcome {
  const { target } = facts;
  const { networkFilters, usedFilters = [], unanswered } = equipment;
  const filters = [
    ...new Set([...valuesOf(needs, "network-filter"), ...usedFilters.flatMap(({ includes }) => includes)]),
  ];
  if (networkFilters === undefined)
    return {
      severity: "unknown",
      message: `it is unknown whether libvirt on ${target} has the network filters ${filters.join(", ")}: ${unanswered?.networkFilters ?? "it was not read"}`,
      fix: `on ${target}: virsh nwfilter-list`,
    };
  const missing = filters.filter((name) => !networkFilters.includes(name));
  if (missing.length === 0)
    return (
      sameFilters(facts) ?? {
        severity: "pass",
        message: `libvirt on ${target} has the network filters ${filters.join(", ")}`,
      }
    );
  const [first = ""] = missing;
  return {
    severity: "block",
    message: `libvirt on ${target} lacks network filters of the VM's NICs: ${missing.join(", ")}`,
    fix: `on the source: ${commandLine`virsh nwfilter-dumpxml ${first}`}; on ${target}: virsh nwfilter-define FILE with the same`,
  };
}

/** The kernel gives each context ID of a vsock device to one VM only. */
function vsockFree({ vm, target, targetVsockIds }: MoveFacts, needs: VmNeeds): readonly CheckResult[] {
  return valuesOf(needs, "vsock-cid").map((cid): CheckResult => {
    const about = { rule: "vsock-cid", subject: `${vm.name}/vsock` } as const;
    if (targetVsockIds?.known !== true)
      return {
        ...about,
        severity: "unknown",
        message: `it is unknown whether a VM on ${target} already uses the vsock address ${cid}: ${targetVsockIds?.why ?? "it was not read"}`,
        fix: `on ${target}: virsh dumpxml of each running VM shows its <cid>`,
      };
    if (!targetVsockIds.value.includes(Number(cid)))
      return { ...about, severity: "pass", message: `no VM on ${target} uses the vsock address ${cid}` };
    return {
      ...about,
      severity: "block",
      message: `another VM on ${target} already uses the vsock address ${cid}`,
      fix: `at the next start of the VM, let libvirt choose the address: ${commandLine`virsh edit ${vm.name}`} (<cid auto='yes'/>)`,
    };
  });
}

/**
 * Warns about shared memory devices (ivshmem). The migration copies the content, but programs that share this memory
 * with the VM stay on the source.
 */
const sharedMemory = ({ vm, source, target }: MoveFacts, needs: VmNeeds): readonly CheckResult[] =>
  valuesOf(needs, "shared-memory").map((name) => ({
    rule: "shared-memory",
    severity: "warn",
    subject: `${vm.name}/${name}`,
    message: `the VM shares the memory ${name} with other programs on ${source}; on ${target}, it gets a separate copy that no other program uses`,
  }));

/** Ordinary pages have 4, 16 or 64 KiB on the architectures that libvirt's QEMU driver supports. */
const ordinaryPageKiB = 64;
