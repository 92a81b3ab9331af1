/** Capabilities of a host (libvirt, formatcaps; virConnectGetCapabilities). */
import { buildXml, parseXml } from "./document.ts";
import { attribute, find, findAll, textOf } from "./tree.ts";
import type { XmlElement } from "./tree.ts";
import { integerOf, memoryMiBOf, present, required } from "./values.ts";
import { XmlError } from "./xml-error.ts";

export interface HostCapabilities {
  readonly hostUuid: string;
  readonly arch: string;
  readonly cpuModel?: string;
  readonly cpuVendor?: string;
  readonly cpuXml: string;
  readonly features: readonly string[];
  readonly numaCells: readonly NumaCell[];
  readonly guests: readonly GuestCapabilities[];
  readonly migrationTransports: readonly string[];
  /** The active security drivers, such as "apparmor", "selinux" and "dac". */
  readonly securityModels: readonly string[];
}

export interface NumaCell {
  readonly id: number;
  readonly memoryMiB: number;
  readonly cpus: readonly number[];
  readonly pageSizesKiB: readonly number[];
  /** Memory reserved for huge pages, used and free. */
  readonly hugePagesMiB: number;
  /** The number of reserved pages of each size that the cell supports, without ordinary pages. */
  readonly hugePages: readonly { readonly sizeKiB: number; readonly count: number }[];
}

export interface GuestCapabilities {
  readonly arch: string;
  readonly domainTypes: readonly string[];
  readonly emulator?: string;
  readonly emulatorPerType: Readonly<Record<string, string>>;
  readonly machines: readonly MachineType[];
}

export interface MachineType {
  readonly name: string;
  /** The versioned machine type of an alias such as "q35". */
  readonly canonical?: string;
  readonly maxVcpus?: number;
  readonly isDeprecated: boolean;
}

export function parseCapabilities(xml: string): HostCapabilities {
  const root = parseXml(xml);
  if (root.name !== "capabilities") throw new XmlError(`The document is a <${root.name}>, not <capabilities>.`);
  const host = required(find(root, "host"), "<host>");
  const cpu = required(find(host, "cpu"), "<cpu> of the host");
  return {
    hostUuid: required(textOf(find(host, "uuid")), "uuid of the host").toLowerCase(),
    arch: required(textOf(find(cpu, "arch")), "architecture of the host"),
    ...present("cpuModel", textOf(find(cpu, "model"))),
    ...present("cpuVendor", textOf(find(cpu, "vendor"))),
    cpuXml: buildXml(cpu),
    features: findAll(cpu, "feature").map((feature) => required(attribute(feature, "name"), "name of a CPU feature")),
    numaCells: findAll(host, "topology", "cells", "cell").map(readCell),
    guests: findAll(root, "guest").flatMap((guest) => findAll(guest, "arch").map(readGuest)),
    migrationTransports: findAll(host, "migration_features", "uri_transports", "uri_transport").flatMap(
      (transport) => textOf(transport) ?? [],
    ),
    securityModels: findAll(host, "secmodel", "model").flatMap((model) => textOf(model) ?? []),
  };
}

function readCell(cell: XmlElement): NumaCell {
  // formatcaps: the unit is always KiB, and the text is the number of pages.
  const pages = findAll(cell, "pages").flatMap((one) => {
    const sizeKiB = integerOf(attribute(one, "size"), "A page size");
    return sizeKiB === undefined ? [] : [{ sizeKiB, count: integerOf(textOf(one), "A number of pages") ?? 0 }];
  });
  const ordinaryKiB = Math.min(...pages.map(({ sizeKiB }) => sizeKiB));
  const hugePages = pages.filter(({ sizeKiB }) => sizeKiB > ordinaryKiB);
  const hugeKiB = hugePages.reduce((sum, { sizeKiB, count }) => sum + sizeKiB * count, 0);
  return {
    id: required(integerOf(attribute(cell, "id"), "The id of a NUMA cell"), "id of a NUMA cell"),
    memoryMiB: memoryMiBOf(find(cell, "memory")) ?? 0,
    cpus: findAll(cell, "cpus", "cpu").flatMap((cpu) => integerOf(attribute(cpu, "id"), "The id of a CPU") ?? []),
    pageSizesKiB: pages.map(({ sizeKiB }) => sizeKiB),
    hugePagesMiB: hugeKiB / 1024,
    hugePages,
  };
}

function readGuest(arch: XmlElement): GuestCapabilities {
  const domains = findAll(arch, "domain");
  return {
    arch: required(attribute(arch, "name"), "name of a guest architecture"),
    domainTypes: domains.map((domain) => required(attribute(domain, "type"), "type of a guest domain")),
    ...present("emulator", textOf(find(arch, "emulator"))),
    emulatorPerType: Object.fromEntries(
      domains.flatMap((domain) => {
        const emulator = textOf(find(domain, "emulator"));
        return emulator === undefined ? [] : [[attribute(domain, "type") ?? "", emulator] as const];
      }),
    ),
    machines: uniqueByName([...findAll(arch, "machine"), ...findAll(arch, "domain", "machine")].map(readMachine)),
  };
}

function readMachine(machine: XmlElement): MachineType {
  return {
    name: required(textOf(machine), "name of a machine type"),
    ...present("canonical", attribute(machine, "canonical")),
    ...present("maxVcpus", integerOf(attribute(machine, "maxCpus"), "The CPU limit of a machine type")),
    isDeprecated: attribute(machine, "deprecated") === "yes",
  };
}

function uniqueByName(machines: readonly MachineType[]): readonly MachineType[] {
  return [...new Map(machines.map((machine) => [machine.name, machine])).values()];
}
