/**
 * Capabilities of an emulator for a machine type and domain type, especially the supported CPUs (libvirt,
 * formatdomaincaps; virConnectGetDomainCapabilities).
 */
import { readCpuFeatures } from "./domain.ts";
import type { CpuFeature } from "./domain.ts";
import { parseXml } from "./document.ts";
import { attribute, find, findAll, textOf } from "./tree.ts";
import type { XmlElement } from "./tree.ts";
import { integerOf, present, required } from "./values.ts";
import { XmlError } from "./xml-error.ts";

export interface DomainCapabilities {
  readonly emulator: string;
  readonly machine?: string;
  readonly arch: string;
  readonly domainType: string;
  readonly maxVcpus?: number;
  readonly loaderPaths: readonly string[];
  readonly firmwares: readonly string[];
  readonly cpuModes: readonly string[];
  readonly hostModel?: HostModel;
  readonly customModels: readonly CustomModel[];
  readonly diskDeviceKinds: readonly string[];
  readonly diskBuses: readonly string[];
  readonly filesystemDrivers: readonly string[];
  readonly tpmBackends: readonly string[];
  readonly consoles: readonly string[];
}

export interface HostModel {
  readonly model: string;
  readonly vendor?: string;
  readonly features: readonly CpuFeature[];
}

export interface CustomModel {
  readonly name: string;
  readonly usable: "yes" | "no" | "unknown";
  readonly vendor?: string;
}

export function parseDomainCapabilities(xml: string): DomainCapabilities {
  const root = parseXml(xml);
  if (root.name !== "domainCapabilities")
    throw new XmlError(`The document is a <${root.name}>, not <domainCapabilities>.`);
  const os = find(root, "os");
  const modes = findAll(root, "cpu", "mode").filter((mode) => attribute(mode, "supported") === "yes");
  const modeOf = (name: string): XmlElement | undefined => modes.find((mode) => attribute(mode, "name") === name);
  const devices = find(root, "devices");
  return {
    emulator: required(textOf(find(root, "path")), "<path> of the emulator"),
    ...present("machine", textOf(find(root, "machine"))),
    arch: required(textOf(find(root, "arch")), "<arch>"),
    domainType: required(textOf(find(root, "domain")), "<domain> type"),
    ...present("maxVcpus", integerOf(attribute(find(root, "vcpu"), "max"), "The CPU limit")),
    loaderPaths: findAll(os, "loader", "value").flatMap((value) => textOf(value) ?? []),
    firmwares: enumOf(os, "firmware"),
    cpuModes: modes.flatMap((mode) => attribute(mode, "name") ?? []),
    ...present("hostModel", readHostModel(modeOf("host-model"))),
    customModels: findAll(modeOf("custom"), "model").map(readCustomModel),
    diskDeviceKinds: enumOf(find(devices, "disk"), "diskDevice"),
    diskBuses: enumOf(find(devices, "disk"), "bus"),
    filesystemDrivers: enumOf(find(devices, "filesystem"), "driverType"),
    tpmBackends: enumOf(find(devices, "tpm"), "backendModel"),
    consoles: enumOf(find(devices, "graphics"), "type"),
  };
}

function enumOf(parent: XmlElement | undefined, name: string): readonly string[] {
  const list = findAll(parent, "enum").find((candidate) => attribute(candidate, "name") === name);
  return findAll(list, "value").flatMap((value) => textOf(value) ?? []);
}

function readHostModel(mode: XmlElement | undefined): HostModel | undefined {
  const model = textOf(find(mode, "model"));
  if (model === undefined) return undefined;
  return { model, ...present("vendor", textOf(find(mode, "vendor"))), features: readCpuFeatures(mode) };
}

function readCustomModel(model: XmlElement): CustomModel {
  const usable = attribute(model, "usable");
  const vendor = attribute(model, "vendor");
  return {
    name: required(textOf(model), "name of a CPU model"),
    usable: usable === "yes" || usable === "no" ? usable : "unknown",
    ...present("vendor", vendor === "unknown" ? undefined : vendor),
  };
}
