/** Devices that may depend on the host: passed-through hardware, local files, sockets, shared folders and TPM. */
import { attribute, elementsOf, find, findAll, textOf } from "./tree.ts";
import type { XmlElement } from "./tree.ts";
import { integerOf, isYes, present } from "./values.ts";

export interface HostDevice {
  /** "pci", "usb", "scsi", "scsi_host", "mdev", "storage", "misc", "net"… */
  readonly kind: string;
  /** Address or ID of the device on the host, for example 0000:06:02.0, 1234:beef or the UUID of a mediated device. */
  readonly address: string;
  /**
   * libvirt unplugs the device for a migration and uses its failover partner (formatdomain, "Teaming a virtio/hostdev
   * NIC pair").
   */
  readonly isTransient: boolean;
}

export interface CharacterDevice {
  readonly role: "serial" | "parallel" | "console" | "channel";
  /** "pty", "file", "dev", "unix", "tcp"… */
  readonly kind: string;
  readonly hostPath?: string;
}

export interface DomainFilesystem {
  readonly kind: "virtiofs" | "9p" | "other";
  readonly source?: string;
  /** Socket of a virtiofsd that libvirt does not manage. */
  readonly socket?: string;
  readonly binary?: string;
  readonly target?: string;
}

export interface DomainTpm {
  readonly model?: string;
  /** "emulator" stores its state in files on the host, "passthrough" uses the host's TPM. */
  readonly backend: string;
  readonly version?: string;
  readonly devicePath?: string;
}

export interface DomainGraphics {
  readonly kind: string;
  readonly listen?: string;
  readonly port?: number;
  readonly socket?: string;
  readonly isAutoPort: boolean;
}

export function readHostDevices(devices: XmlElement | undefined): readonly HostDevice[] {
  return findAll(devices, "hostdev").map((device) => {
    const kind = attribute(device, "type") ?? "unknown";
    const isTransient = attribute(find(device, "teaming"), "type") === "transient";
    return { kind, address: addressOf(kind, find(device, "source")), isTransient };
  });
}

export function readCharacterDevices(devices: XmlElement | undefined): readonly CharacterDevice[] {
  return elementsOf(devices).flatMap((device) => {
    const role = roleOf(device.name);
    const kind = attribute(device, "type") ?? "pty";
    // libvirt chooses a new pty on each start.
    const path = kind === "pty" ? undefined : attribute(find(device, "source"), "path");
    return role === undefined ? [] : [{ role, kind, ...present("hostPath", path) }];
  });
}

/** libvirt reports whether the guest has opened a virtio channel (formatdomain, "Channel"). */
export const hasOpenAgent = (devices: XmlElement | undefined): boolean =>
  findAll(devices, "channel").some((channel) => {
    const target = find(channel, "target");
    return attribute(target, "name") === "org.qemu.guest_agent.0" && attribute(target, "state") === "connected";
  });

export function readFilesystems(devices: XmlElement | undefined): readonly DomainFilesystem[] {
  return findAll(devices, "filesystem").map((filesystem) => {
    const source = find(filesystem, "source");
    return {
      kind: filesystemKind(filesystem),
      ...present(
        "source",
        ["dir", "file", "dev", "name", "socket"].flatMap((name) => attribute(source, name) ?? [])[0],
      ),
      ...present("socket", attribute(source, "socket")),
      ...present("binary", attribute(find(filesystem, "binary"), "path")),
      ...present("target", attribute(find(filesystem, "target"), "dir")),
    };
  });
}

export function readTpm(tpm: XmlElement | undefined): DomainTpm | undefined {
  if (tpm === undefined) return undefined;
  const backend = find(tpm, "backend");
  return {
    ...present("model", attribute(tpm, "model")),
    backend: attribute(backend, "type") ?? "passthrough",
    ...present("version", attribute(backend, "version")),
    ...present("devicePath", attribute(find(backend, "device"), "path")),
  };
}

/** Ignores passwords, which dumpxml can contain. */
export function readGraphics(devices: XmlElement | undefined): readonly DomainGraphics[] {
  return findAll(devices, "graphics").map((graphics) => ({
    kind: attribute(graphics, "type") ?? "unknown",
    ...present("listen", attribute(graphics, "listen") ?? attribute(find(graphics, "listen"), "address")),
    ...present("port", integerOf(attribute(graphics, "port"), "The port of <graphics>")),
    ...present("socket", attribute(graphics, "socket") ?? attribute(find(graphics, "listen"), "socket")),
    isAutoPort: isYes(attribute(graphics, "autoport")),
  }));
}

function roleOf(name: string): CharacterDevice["role"] | undefined {
  return name === "serial" || name === "parallel" || name === "console" || name === "channel" ? name : undefined;
}

/** Mounts without a driver type use 9p (formatdomain, "Filesystems"). Other types are for containers. */
function filesystemKind(filesystem: XmlElement): DomainFilesystem["kind"] {
  const driver = attribute(find(filesystem, "driver"), "type");
  if (driver === "virtiofs") return "virtiofs";
  const isMount = (attribute(filesystem, "type") ?? "mount") === "mount";
  return isMount && (driver === undefined || driver === "path" || driver === "handle") ? "9p" : "other";
}

function addressOf(kind: string, source: XmlElement | undefined): string {
  const address = find(source, "address");
  switch (kind) {
    case "pci":
      return pciAddress(address);
    case "usb": {
      const vendor = attribute(find(source, "vendor"), "id");
      const product = attribute(find(source, "product"), "id");
      if (vendor !== undefined && product !== undefined) return `${hexDigits(vendor, 4)}:${hexDigits(product, 4)}`;
      return `bus ${attribute(address, "bus") ?? "?"} device ${attribute(address, "device") ?? "?"}`;
    }
    case "mdev":
      return attribute(address, "uuid") ?? "";
    default:
      // SCSI, storage, misc and net devices have different elements. Combine all values for display.
      return [source, ...elementsOf(source)]
        .flatMap((part) => [...(part?.attributes.values() ?? []), textOf(part) ?? []].flat())
        .join(":");
  }
}

function pciAddress(address: XmlElement | undefined): string {
  const part = (name: string, digits: number): string => hexDigits(attribute(address, name) ?? "0", digits);
  return `${part("domain", 4)}:${part("bus", 2)}:${part("slot", 2)}.${part("function", 1)}`;
}

function hexDigits(text: string, digits: number): string {
  return text.replace(/^0x/iu, "").toLowerCase().padStart(digits, "0");
}
