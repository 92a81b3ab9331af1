import type { DomainDisk, DiskSource } from "@trunkline/libvirt";
import type { DiskBacking, NetworkBacking, VmDisk } from "@trunkline/model";

export function diskOf(disk: DomainDisk): VmDisk {
  return {
    target: disk.target,
    device: disk.device,
    backing: backingOf(disk.source),
    ...(disk.backingChain.length === 0 ? {} : { backingChain: disk.backingChain.map(backingOf) }),
    format: disk.format ?? "raw",
    isReadOnly: disk.readonly,
    ...(disk.shareable ? { isShareable: true } : {}),
    ...(disk.isEncrypted === true ? { isEncrypted: true } : {}),
  };
}

export function backingOf(source: DiskSource): DiskBacking {
  switch (source.kind) {
    case "none":
      return { kind: "empty" };
    case "file":
    case "block":
    case "volume":
      return source;
    case "network":
      return networkBackingOf(source);
    case "other":
      return { kind: "file", path: `(${source.type})` };
  }
}

export const networkBackingOf = (source: Extract<DiskSource, { kind: "network" }>): NetworkBacking => ({
  kind: "network",
  protocol: source.protocol,
  name: source.name,
  hosts: source.hosts.map((host) => ({ name: host.name ?? host.socket ?? "", port: host.port })),
  hasSecret: source.hasAuth,
  ...(source.cephClient === undefined ? {} : { cephClient: source.cephClient }),
});
