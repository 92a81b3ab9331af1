/**
 * Parses the parts of a domain's XML that determine where a VM can run and what a migration must transfer. To change a
 * domain, use domain-edit.ts.
 */
import {
  hasOpenAgent,
  readCharacterDevices,
  readFilesystems,
  readGraphics,
  readHostDevices,
  readTpm,
} from "./domain-devices.ts";
import type { CharacterDevice, DomainFilesystem, DomainGraphics, DomainTpm, HostDevice } from "./domain-devices.ts";
import { readDisks } from "./domain-disks.ts";
import type { DomainDisk } from "./domain-disks.ts";
import { readNeeds } from "./domain-needs.ts";
import type { DomainNeeds } from "./domain-needs.ts";
import { readNics } from "./domain-nics.ts";
import type { DomainNic } from "./domain-nics.ts";
import { buildXml, parseXml } from "./document.ts";
import { attribute, element, find, findAll, textOf } from "./tree.ts";
import type { XmlElement } from "./tree.ts";
import { integerOf, isYes, memoryMiBOf, present, required } from "./values.ts";
import { XmlError } from "./xml-error.ts";

export interface DomainDescription {
  readonly name: string;
  /** Empty in new definitions, for which libvirt generates a UUID. */
  readonly uuid: string;
  readonly title?: string;
  readonly type: "qemu" | "kvm" | "hvf";
  readonly memoryMiB: number;
  readonly currentMemoryMiB: number;
  /** The part of `memoryMiB` in virtio-mem devices that is neither requested nor in use. Absent: none. */
  readonly unpluggedMemoryMiB?: number;
  readonly vcpus: number;
  readonly maxVcpus: number;
  readonly arch: string;
  readonly machine?: string;
  readonly emulator?: string;
  readonly loader?: DomainLoader;
  readonly nvram?: string;
  readonly firmware?: string;
  readonly kernel?: string;
  readonly initrd?: string;
  readonly kernelOptions?: string;
  readonly cpu: DomainCpu | undefined;
  readonly hasHugePages: boolean;
  readonly launchSecurity?: string;
  readonly disks: readonly DomainDisk[];
  readonly nics: readonly DomainNic[];
  readonly hostDevices: readonly HostDevice[];
  readonly characterDevices: readonly CharacterDevice[];
  readonly hasOpenAgent: boolean;
  readonly filesystems: readonly DomainFilesystem[];
  readonly tpm?: DomainTpm;
  readonly graphics: readonly DomainGraphics[];
  readonly needs: DomainNeeds;
  /** Action after a reboot or reset of the guest. The default is "restart". */
  readonly onReboot: string;
  readonly metadata?: string;
}

export interface DomainLoader {
  readonly path?: string;
  readonly type?: string;
  readonly isReadonly: boolean;
  readonly isSecure: boolean;
  /** The firmware keeps no variables. Absent: no. */
  readonly isStateless?: true;
}

export interface DomainCpu {
  readonly mode: string;
  readonly model?: string;
  readonly vendor?: string;
  readonly features: readonly CpuFeature[];
  /** Undefined if the XML has no topology. libvirt then gives each vCPU a socket. */
  readonly threadsPerSocket?: number;
  readonly xml: string;
}

export interface CpuFeature {
  readonly name: string;
  readonly policy: string;
}

export function parseDomain(xml: string | XmlElement): DomainDescription {
  const domain = typeof xml === "string" ? parseXml(xml) : xml;
  if (domain.name !== "domain") throw new XmlError(`The document is a <${domain.name}>, not a <domain>.`);
  const devices = find(domain, "devices");
  const os = find(domain, "os");
  const osType = find(os, "type");
  const memoryMiB = memoryMiBOf(find(domain, "memory")) ?? required(cellsMiBOf(domain), "<memory>");
  const maxVcpus = integerOf(textOf(find(domain, "vcpu")), "<vcpu>") ?? 1;
  return {
    name: required(textOf(find(domain, "name")), "<name>"),
    uuid: (textOf(find(domain, "uuid")) ?? "").toLowerCase(),
    ...present("title", textOf(find(domain, "title"))),
    type: domainTypeOf(attribute(domain, "type")),
    memoryMiB,
    currentMemoryMiB: memoryMiBOf(find(domain, "currentMemory")) ?? memoryMiB,
    ...present("unpluggedMemoryMiB", unpluggedMiBOf(devices)),
    vcpus: integerOf(attribute(find(domain, "vcpu"), "current"), "The current number of <vcpu>") ?? maxVcpus,
    maxVcpus,
    arch: attribute(osType, "arch") ?? "",
    ...present("machine", attribute(osType, "machine")),
    ...present("emulator", textOf(find(devices, "emulator"))),
    ...present("loader", readLoader(find(os, "loader"))),
    ...present("nvram", nvramOf(find(os, "nvram"))),
    ...present("firmware", attribute(os, "firmware")),
    ...present("kernel", textOf(find(os, "kernel"))),
    ...present("initrd", textOf(find(os, "initrd"))),
    ...present("kernelOptions", textOf(find(os, "cmdline"))),
    cpu: readDomainCpu(find(domain, "cpu")),
    hasHugePages: find(domain, "memoryBacking", "hugepages") !== undefined,
    ...present("launchSecurity", attribute(find(domain, "launchSecurity"), "type")),
    disks: readDisks(devices),
    nics: readNics(devices),
    hostDevices: readHostDevices(devices),
    characterDevices: readCharacterDevices(devices),
    hasOpenAgent: hasOpenAgent(devices),
    filesystems: readFilesystems(devices),
    ...present("tpm", readTpm(find(devices, "tpm"))),
    graphics: readGraphics(devices),
    needs: readNeeds(domain),
    onReboot: textOf(find(domain, "on_reboot")) ?? "restart",
    ...present("metadata", textOfElement(find(domain, "metadata"))),
  };
}

export function domainCpuXml(xml: string): string | undefined {
  return textOfElement(find(parseXml(xml), "cpu"));
}

export function readCpuFeatures(cpu: XmlElement | undefined): readonly CpuFeature[] {
  return findAll(cpu, "feature").map((feature) => ({
    name: required(attribute(feature, "name"), "name of a CPU feature"),
    policy: attribute(feature, "policy") ?? "require",
  }));
}

function textOfElement(element: XmlElement | undefined): string | undefined {
  return element === undefined ? undefined : buildXml(element);
}

function readDomainCpu(cpu: XmlElement | undefined): DomainCpu | undefined {
  if (cpu === undefined) return undefined;
  return {
    // The default mode is "custom" (formatdomain, "CPU model and topology").
    mode: attribute(cpu, "mode") ?? "custom",
    ...present("model", textOf(find(cpu, "model"))),
    ...present("vendor", textOf(find(cpu, "vendor"))),
    features: readCpuFeatures(cpu),
    ...present("threadsPerSocket", threadsPerSocketOf(find(cpu, "topology"))),
    xml: buildXml(cpu),
  };
}

function threadsPerSocketOf(topology: XmlElement | undefined): number | undefined {
  if (topology === undefined) return undefined;
  const counts = ["dies", "clusters", "cores", "threads"].map(
    (name) => integerOf(attribute(topology, name), `${name} of a <topology>`) ?? 1,
  );
  return counts.reduce((product, count) => product * count, 1);
}

function readLoader(loader: XmlElement | undefined): DomainLoader | undefined {
  if (loader === undefined) return undefined;
  return {
    ...present("path", textOf(loader)),
    ...present("type", attribute(loader, "type")),
    isReadonly: isYes(attribute(loader, "readonly")),
    isSecure: isYes(attribute(loader, "secure")),
    ...(isYes(attribute(loader, "stateless")) ? { isStateless: true } : {}),
  };
}

/** Since libvirt 8.5, the path may be in a <source> element. */
function nvramOf(nvram: XmlElement | undefined): string | undefined {
  const source = find(nvram, "source");
  return textOf(nvram) ?? attribute(source, "file") ?? attribute(source, "dev");
}

/** `<current>` stays above `<requested>` while the guest does not release memory (formatdomain, "Memory devices"). */
function unpluggedMiBOf(devices: XmlElement | undefined): number | undefined {
  const sizes = findAll(devices, "memory")
    .filter((device) => attribute(device, "model") === "virtio-mem")
    .map((device) => {
      const mib = (name: string): number => memoryMiBOf(find(device, "target", name)) ?? 0;
      return Math.max(0, mib("size") - Math.max(mib("requested"), mib("current")));
    });
  return sizes.length === 0 ? undefined : sizes.reduce((sum, size) => sum + size);
}

/** <memory> is optional if the guest's NUMA cells have sizes (formatdomain, "Memory Allocation"). */
function cellsMiBOf(domain: XmlElement): number | undefined {
  const cells = findAll(domain, "cpu", "numa", "cell");
  if (cells.length === 0) return undefined;
  const sizes = cells.map((cell) => {
    const { attributes } = cell;
    const unit = attributes.get("unit") ?? "KiB";
    return memoryMiBOf(element("memory", { unit }, [attributes.get("memory") ?? "0"])) ?? 0;
  });
  return sizes.reduce((sum, size) => sum + size, 0);
}

function domainTypeOf(type: string | undefined): DomainDescription["type"] {
  if (type === "qemu" || type === "kvm" || type === "hvf") return type;
  throw new XmlError(
    `The domain type ${JSON.stringify(type ?? "")} is not supported. QEMU's types are qemu, kvm and hvf.`,
  );
}
