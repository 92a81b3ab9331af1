import type { CharacterDevice, DomainDescription, DomainDisk, DomainReference, HostDevice } from "@trunkline/libvirt";
import { hostPathKinds } from "@trunkline/model";
import type { VmDescription, VmNeeds, VmOptionalMedium } from "@trunkline/model";

/** Devices that prevent a migration. virtiofs folders can be migrated, 9p folders cannot. */
export function hostDevicesOf(domain: DomainDescription): readonly string[] {
  const passedThrough = domain.hostDevices.filter((device) => !mayGo(device)).map(textOf);
  const tpm = domain.tpm?.backend === "passthrough" ? [`tpm ${domain.tpm.devicePath ?? ""}`] : [];
  const filesystems = domain.filesystems
    .filter(({ kind }) => kind !== "virtiofs")
    .map((filesystem) => `${filesystem.kind} share ${filesystem.source ?? ""}`);
  return [...passedThrough, ...tpm, ...filesystems];
}

/**
 * libvirt's rule (qemuMigrationSrcIsAllowedHostdev): USB devices and network devices with a failover partner can be
 * migrated.
 */
const mayGo = ({ kind, isTransient }: HostDevice): boolean => kind === "usb" || isTransient;

const textOf = ({ kind, address }: HostDevice): string => `${kind} ${address}`;

export const hostFilesOf = (references: readonly DomainReference[]): VmDescription["hostFiles"] =>
  references.flatMap(({ owner, kind, value }) => {
    const pathKind = hostPathKinds.find((one) => one === kind);
    return pathKind === undefined ? [] : [{ role: owner, path: value, kind: pathKind }];
  });

export function needsOf(domain: DomainDescription, references: readonly DomainReference[]): VmNeeds {
  const { hugePageKiB, manager, ...needs } = domain.needs;
  const sharedFolders = domain.filesystems.filter(({ kind }) => kind === "virtiofs");
  const optionalMedia = domain.disks.flatMap(optionalMediumOf);
  return {
    ...needs,
    consoles: domain.graphics.map(({ kind }) => ({ kind })),
    references,
    ...(domain.characterDevices.some(canBeTalkedTo) ? { hasSerialPort: true } : {}),
    replaceable: domain.hostDevices.filter((device) => device.kind === "usb").map(textOf),
    tpmBackend: domain.tpm?.backend,
    hugePageKiB,
    manager,
    ...(sharedFolders.length === 0 ? {} : { sharedFolders: sharedFolders.map(sharedFolderOf) }),
    ...(optionalMedia.length === 0 ? {} : { optionalMedia }),
  };
}

/** libvirt can open only these console types. */
const canBeTalkedTo = ({ role, kind }: CharacterDevice): boolean =>
  (role === "serial" || role === "console") && (kind === "pty" || kind === "unix");

const sharedFolderOf = ({
  source,
  socket,
  binary,
  target,
}: DomainDescription["filesystems"][number]): NonNullable<VmNeeds["sharedFolders"]>[number] => ({
  tag: target ?? "",
  ...(source === undefined || socket !== undefined ? {} : { path: source }),
  binary,
});

/**
 * libvirt always requires hard disks in a migration, whatever their startup policy (qemuDomainCheckDiskStartupPolicy).
 */
function optionalMediumOf({ target, device, startupPolicy }: DomainDisk): readonly VmOptionalMedium[] {
  const isMedium = device === "cdrom" || device === "floppy";
  if (!isMedium || (startupPolicy !== "optional" && startupPolicy !== "requisite")) return [];
  return [{ target, policy: startupPolicy }];
}
