/** Further requirements of a domain: pinned processors, NUMA nodes, huge pages, secrets and blockers of migrations. */
import { parseXml } from "./document.ts";
import { attribute, elementsOf, find, findAll, textOf } from "./tree.ts";
import type { XmlElement } from "./tree.ts";
import { integerOf, present } from "./values.ts";

export interface DomainNeeds {
  /** Host processors to which vCPUs, emulator or I/O threads are pinned. Empty if nothing is pinned. */
  readonly hostCpus: readonly number[];
  /** Host processors to which a vCPU is pinned alone. Absent: none. */
  readonly dedicatedCpus?: readonly number[];
  /** The hardware clock starts with the local time of the host. */
  readonly hasLocalTime?: boolean;
  /** Fixed frequency of the time stamp counter. */
  readonly tscHz?: number;
  /** Hyper-V in the guest may ask to be notified of migrations. */
  readonly hasReenlightenment?: boolean;
  /** NUMA nodes of the host that must provide the memory. Empty if any node is allowed. */
  readonly hostNumaNodes: readonly number[];
  /** Only some of the guest's NUMA cells are bound to these nodes. The others may use any node. */
  readonly isPartlyBound?: boolean;
  /** Size of the huge pages. 0 means the host's default size. Undefined if the domain uses ordinary pages. */
  readonly hugePageKiB?: number;
  readonly secrets: readonly DomainSecret[];
  readonly blockJobs: readonly string[];
  readonly blockers: readonly string[];
  readonly manager?: string;
  /** Labels that need a security driver such as AppArmor or SELinux. Undefined if there are none. */
  readonly securityLabels?: readonly DomainSecurityLabel[];
}

export interface DomainSecurityLabel {
  readonly model: string;
  /** True if libvirt generated the label at the start. The stored definition then usually names no driver. */
  readonly isGenerated: boolean;
}

export interface DomainSecret {
  /** Type of the secret, for example "ceph", "iscsi" or "passphrase". "vtpm" means the state of a TPM. */
  readonly type: string;
  readonly uuid?: string;
  readonly usage?: string;
}

export function readNeeds(domain: XmlElement): DomainNeeds {
  const tuning = elementsOf(find(domain, "cputune"));
  const pins = tuning.filter(({ name }) => name.endsWith("pin")).map((pin) => attribute(pin, "cpuset"));
  const dedicated = findAll(domain, "cputune", "vcpupin")
    .map((pin) => numbersOf([attribute(pin, "cpuset")]))
    .filter((cpus) => cpus.length === 1);
  const clock = find(domain, "clock");
  const isLocal = [attribute(clock, "offset"), attribute(clock, "basis")].includes("localtime");
  const isNotified = attribute(find(domain, "features", "hyperv", "reenlightenment"), "state") === "on";
  return {
    ...(dedicated.length > 0 && { dedicatedCpus: dedicated.flat() }),
    ...(isLocal && { hasLocalTime: true }),
    ...(isNotified && { hasReenlightenment: true }),
    ...present("tscHz", tscHzOf(domain)),
    hostCpus: numbersOf([attribute(find(domain, "vcpu"), "cpuset"), ...pins]),
    ...boundNodesOf(domain),
    ...present("hugePageKiB", hugePageOf(find(domain, "memoryBacking", "hugepages"))),
    secrets: secretsIn(find(domain, "devices")),
    blockJobs: findAll(domain, "devices", "disk")
      .filter((disk) => find(disk, "mirror") !== undefined)
      .flatMap((disk) => attribute(find(disk, "target"), "dev") ?? []),
    blockers: blockersOf(domain),
    ...present("manager", managerOf(domain)),
    ...present("securityLabels", securityLabelsOf(domain)),
  };
}

/**
 * libvirt refuses a domain if a label of the domain or of a device names an inactive driver
 * (virSecurityManagerCheckAllLabel). "none" needs no driver, and every system daemon has "dac".
 */
function securityLabelsOf(domain: XmlElement): readonly DomainSecurityLabel[] | undefined {
  const labels = [...findAll(domain, "seclabel"), ...labelsIn(find(domain, "devices"))].flatMap((label) => {
    const model = attribute(label, "model") ?? "none";
    const isGenerated = attribute(label, "type") === "dynamic" && find(label, "label") !== undefined;
    return model === "none" || model === "dac" ? [] : [{ model, isGenerated }];
  });
  return labels.length === 0 ? undefined : labels;
}

function tscHzOf(domain: XmlElement): number | undefined {
  const tsc = findAll(domain, "clock", "timer").find((timer) => attribute(timer, "name") === "tsc");
  return integerOf(attribute(tsc, "frequency"), "The frequency of the TSC");
}

const labelsIn = (parent: XmlElement | undefined): readonly XmlElement[] =>
  elementsOf(parent).flatMap((child) => (child.name === "seclabel" ? [child] : labelsIn(child)));

/**
 * Parses libvirt's set notation, for example "0-3,^2,8" (virBitmapParse). Exclusions apply to the numbers before them.
 * Ignores invalid parts.
 */
function numbersOf(sets: readonly (string | undefined)[]): readonly number[] {
  const all = new Set<number>();
  for (const set of sets) {
    const own = new Set<number>();
    for (const part of (set ?? "").split(",")) {
      const [, not, from, to] = /^\s*(\^?)(\d{1,5})(?:-(\d{1,5}))?\s*$/.exec(part) ?? [];
      if (from === undefined) continue;
      for (let number = Number(from); number <= Number(to ?? from); number += 1)
        if (not === "") own.add(number);
        else own.delete(number);
    }
    for (const number of own) all.add(number);
  }
  return [...all].toSorted((a, b) => a - b);
}

/**
 * Returns the largest configured size. Without a <page> element, libvirt uses the host's default (formatdomain, "Memory
 * Backing").
 */
export function hugePageOf(hugePages: XmlElement | undefined): number | undefined {
  if (hugePages === undefined) return undefined;
  const sizes = findAll(hugePages, "page").map((page) => {
    const size = integerOf(attribute(page, "size"), "The size of a huge page") ?? 0;
    return size * (kibPerUnit.get((attribute(page, "unit") ?? "KiB").toLowerCase()) ?? 0);
  });
  return Math.max(0, ...sizes);
}

const kibPerUnit: ReadonlyMap<string, number> = new Map([
  ["kib", 1],
  ["k", 1],
  ["m", 2 ** 10],
  ["mib", 2 ** 10],
  ["g", 2 ** 20],
  ["gib", 2 ** 20],
]);

/**
 * Applies the rules of libvirt's qemuMigrationSrcIsAllowed that depend on the domain's XML. For memory encryption
 * (SEV), QEMU itself refuses.
 */
function blockersOf(domain: XmlElement): readonly string[] {
  const devices = find(domain, "devices");
  const transient = findAll(devices, "disk").filter((disk) => find(disk, "transient") !== undefined);
  const legacy = findAll(devices, "shmem").filter(
    (shmem) => attribute(find(shmem, "model"), "type") === "ivshmem" || attribute(shmem, "role") !== "master",
  );
  const hasInvariantTsc = findAll(domain, "cpu", "feature").some(
    (feature) => attribute(feature, "name") === "invtsc" && attribute(feature, "policy") !== "disable",
  );
  const hasFrequency = tscHzOf(domain) !== undefined;
  const security = find(domain, "launchSecurity");
  return [
    ...transient.map((disk) => `the disk ${attribute(find(disk, "target"), "dev") ?? ""} is transient`),
    ...legacy.map((shmem) => `the shared memory ${attribute(shmem, "name") ?? ""} does not have role='master'`),
    ...(hasInvariantTsc && !hasFrequency ? ["the CPU feature invtsc stands without a frequency of the timer tsc"] : []),
    ...(security === undefined ? [] : [`its memory is encrypted for this host (${attribute(security, "type") ?? ""})`]),
  ];
}

function secretsIn(parent: XmlElement | undefined): readonly DomainSecret[] {
  return elementsOf(parent).flatMap((child) => {
    const ofTpm = child.name === "encryption" ? attribute(child, "secret") : undefined;
    if (ofTpm !== undefined) return [{ type: "vtpm", uuid: ofTpm.toLowerCase() }];
    if (child.name !== "secret") return secretsIn(child);
    const type = attribute(child, "type") ?? "unknown";
    const uuid = attribute(child, "uuid")?.toLowerCase();
    return [{ type, ...present("uuid", uuid), ...present("usage", attribute(child, "usage")) }];
  });
}

/**
 * Like `DomainNeeds.manager`, but parses only documents that mention a manager. This is faster for lists with thousands
 * of VMs.
 */
export function domainManagerOf(xml: string): string | undefined {
  const isNamed = managers.some(({ namespace, product }) => xml.includes(namespace) || xml.includes(`>${product}<`));
  return isNamed ? managerOf(parseXml(xml)) : undefined;
}

function managerOf(domain: XmlElement): string | undefined {
  const names = namespacesOf(find(domain, "metadata"));
  const byMetadata = managers.find(({ namespace }) => names.some((name) => name.startsWith(namespace)));
  if (byMetadata !== undefined) return byMetadata.name;
  const entries = findAll(domain, "sysinfo", "system", "entry").flatMap((entry) => textOf(entry) ?? []);
  return managers.find(({ product }) => entries.includes(product))?.name;
}

function namespacesOf(element: XmlElement | undefined): readonly string[] {
  if (element === undefined) return [];
  const own = [...element.attributes].filter(([name]) => name.startsWith("xmlns")).map(([, value]) => value);
  return [...own, ...elementsOf(element).flatMap(namespacesOf)];
}

/**
 * Sources: nova's virt/libvirt/config.py; vdsm's lib/vdsm/virt/xmlconstants.py; OpenNebula's
 * src/vmm/LibVirtDriverKVM.cc; CloudStack's LibvirtVMDef; KubeVirt's pkg/virt-launcher/virtwrap/api, which Harvester
 * also uses; ZStack's kvmagent/plugins/vm_plugin.py. Proxmox VE does not use libvirt.
 */
const managers: readonly { readonly name: string; readonly namespace: string; readonly product: string }[] = [
  { name: "OpenStack", namespace: "http://openstack.org/xmlns/libvirt/nova/", product: "OpenStack Nova" },
  { name: "oVirt", namespace: "http://ovirt.org/vm/", product: "oVirt Node" },
  { name: "OpenNebula", namespace: "http://opennebula.org/xmlns/libvirt/", product: "OpenNebula" },
  { name: "CloudStack", namespace: "http://cloudstack.apache.org", product: "CloudStack KVM Hypervisor" },
  { name: "KubeVirt", namespace: "http://kubevirt.io", product: "KubeVirt" },
  { name: "ZStack", namespace: "http://zstack.org", product: "ZStack" },
];

export const domainManagers: readonly string[] = managers.map(({ name }) => name);

function boundNodesOf(domain: XmlElement): Pick<DomainNeeds, "hostNumaNodes" | "isPartlyBound"> {
  // The modes "preferred" and "interleave" also work without the node (formatdomain, "NUMA Node Tuning").
  const bindings = elementsOf(find(domain, "numatune")).filter((one) =>
    ["strict", "restrictive", undefined].includes(attribute(one, "mode")),
  );
  const isAllBound =
    bindings.some(({ name }) => name === "memory") || bindings.length >= findAll(domain, "cpu", "numa", "cell").length;
  return {
    hostNumaNodes: numbersOf(bindings.map((one) => attribute(one, "nodeset"))),
    ...(bindings.length > 0 && !isAllBound && { isPartlyBound: true }),
  };
}
