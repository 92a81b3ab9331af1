export { parseCheckpoint } from "./checkpoint.ts";
export type { CheckpointDescription } from "./checkpoint.ts";
export { parseSnapshot } from "./snapshot.ts";
export type { SnapshotDescription } from "./snapshot.ts";
export { parseCapabilities } from "./capabilities.ts";
export type { GuestCapabilities, HostCapabilities, MachineType, NumaCell } from "./capabilities.ts";
export { domainCpuXml, parseDomain } from "./domain.ts";
export type { CpuFeature, DomainCpu, DomainDescription, DomainLoader } from "./domain.ts";
export { parseDomainCapabilities } from "./domain-capabilities.ts";
export type { CustomModel, DomainCapabilities, HostModel } from "./domain-capabilities.ts";
export type { CharacterDevice, DomainFilesystem, DomainGraphics, DomainTpm, HostDevice } from "./domain-devices.ts";
export { readDisks } from "./domain-disks.ts";
export type { DiskHost, DiskMirror, DiskSource, DomainDisk } from "./domain-disks.ts";
export { domainManagerOf, domainManagers, hugePageOf } from "./domain-needs.ts";
export type { DomainNeeds, DomainSecret, DomainSecurityLabel } from "./domain-needs.ts";
export type { DomainReferenceKind } from "./domain-places.ts";
export { readReferences } from "./domain-references.ts";
export type { DomainReference } from "./domain-references.ts";
export { editDomain } from "./domain-edit.ts";
export type { EditableDomain } from "./domain-edit.ts";
export { domainSettings } from "./domain-settings.ts";
export type { DomainNic } from "./domain-nics.ts";
export { interfaceMacsOf } from "./interfaces.ts";
export { parseNetwork } from "./network.ts";
export type { NetworkDescription, NetworkPortGroup } from "./network.ts";
export { parseOnlyDisks } from "./only-disks.ts";
export { buildXml, parseXml } from "./document.ts";
export { imagePathsIn, parseStoragePool, parseStorageVolume } from "./storage.ts";
export type { PoolDescription, VolumeDescription } from "./storage.ts";
export {
  attribute,
  element,
  elementsOf,
  find,
  findAll,
  mapElements,
  set,
  textOf,
  withAttribute,
  withText,
} from "./tree.ts";
export type { XmlComment, XmlElement, XmlNode, XmlText } from "./tree.ts";
export { XmlError } from "./xml-error.ts";
