/** Cases for host equipment, and for other systems that manage the VM. */
import type { HostEquipment, VmNeeds, VmReferenceKind } from "@trunkline/model";
import type { MoveFacts, Virtiofsd } from "../facts.ts";
import { host, networking, noNeeds, vm } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { CheckCase } from "./check-case.fixture.ts";

const deniedImage = { path: "/srv/a.qcow2", fileSystem: "nfs4", boolean: "virt_use_nfs" };
const confined = { securityLabels: [{ model: "apparmor", isGenerated: true }] };

export const hostEquipmentCases = (): readonly CheckCase[] => [
  ["tpm", "none", {}, "silent"],
  ["tpm", "offered", needing({ tpmBackend: "emulator" }), "pass"],
  ["tpm", "swtpm is missing", needing({ tpmBackend: "emulator" }, { tpmBackends: [] }), "block"],
  ["tpm", "the target does not answer", { ...needing({ tpmBackend: "emulator" }), equipment: silent }, "unknown"],

  ["security-driver", "a VM without labels", needing({}, { securityModels: ["apparmor", "dac"] }), "silent"],
  ["security-driver", "the same driver", needing(confined, { securityModels: ["apparmor", "dac"] }), "pass"],
  ["security-driver", "another driver", needing(confined, { securityModels: ["selinux", "dac"] }), "block"],
  ["security-driver", "no driver", needing(confined, { securityModels: ["none", "dac"] }), "block"],
  ["security-driver", "the drivers were not read", needing(confined), "unknown"],

  ["selinux", "nothing is denied", { settings: { imageMounts: [], selinux: known([]) } }, "silent"],
  ["selinux", "NFS is denied", { settings: { imageMounts: [], selinux: known([deniedImage]) } }, "block"],
  ["selinux", "the booleans are unread", { settings: { imageMounts: [], selinux: unknown("no answer") } }, "unknown"],

  ["cpu-pinning", "any processor", needing({}), "silent"],
  ["cpu-pinning", "processors that exist", needing({ hostCpus: [0, 3] }, { cpus: [0, 1, 2, 3] }), "pass"],
  [
    "cpu-pinning",
    "the processor of another VM",
    needing({ hostCpus: [1] }, { cpus: [0, 1], pinnedVms: ["db"] }),
    "warn",
  ],
  [
    "guest-clock",
    "the same time zone",
    { settings: { imageMounts: [], utcOffsets: [known("+0100"), known("+0100")] } },
    "silent",
  ],
  [
    "guest-clock",
    "another time zone",
    { settings: { imageMounts: [], utcOffsets: [known("+0100"), known("+0900")] } },
    "warn",
  ],
  ["guest-clock", "nearly the same TSC", withTsc(2.0004e9), "silent"],
  ["guest-clock", "another TSC", withTsc(2.1e9), "block"],
  ["guest-clock", "a TSC that scales", withTsc(undefined), "silent"],
  ["guest-clock", "reenlightenment", needing({ hasReenlightenment: true }), "warn"],
  ["guest-clock", "reenlightenment with a frequency", needing({ hasReenlightenment: true, tscHz: 2e9 }), "silent"],
  ["cpu-pinning", "a processor that does not exist", needing({ hostCpus: [0, 4] }, { cpus: [0, 1, 2, 3] }), "block"],

  ["numa-nodes", "a node that exists", needing({ hostNumaNodes: [0] }, { numaNodes: [node(0, 0)] }), "pass"],
  ["numa-nodes", "a node that does not exist", needing({ hostNumaNodes: [1] }, { numaNodes: [node(0, 0)] }), "block"],

  ["huge-pages", "just enough on all nodes together", huge({}, 256, 256), "pass"],
  ["huge-pages", "one page too few", huge({}, 256, 255), "block"],
  ["huge-pages", "enough, but on another node", huge({ hostNumaNodes: [0] }, 0, 512), "block"],
  ["huge-pages", "on all nodes for unbound cells", huge({ hostNumaNodes: [0], isPartlyBound: true }, 256, 256), "pass"],
  ["huge-pages", "of the host's default size", huge({ hugePageKiB: 0 }, 512, 0), "pass"],
  ["huge-pages", "of a size that the target does not have", huge({ hugePageKiB: 1_048_576 }, 512, 512), "block"],
  ["huge-pages", "a host without any", needing({ hugePageKiB: 0 }, { numaNodes: [] }), "block"],

  ["libvirt-secret", "present", secret([{ uuid: "a", usage: "client.vms" }]), "pass"],
  ["libvirt-secret", "another secret", secret([{ uuid: "b", usage: "client.vms" }]), "block"],

  ["libvirt-secret", "of a TPM, present", tpmSecret("vtpm"), "pass"],
  ["libvirt-secret", "with the right UUID, but another purpose", tpmSecret("ceph"), "block"],
  ["libvirt-secret", "libvirt did not list them", needing({ secrets: [{ type: "ceph", uuid: "a" }] }), "unknown"],

  ["network-filter", "none", needing({}), "silent"],
  ["network-filter", "present", refers("network-filter", "clean", { networkFilters: ["clean"] }), "pass"],
  ["network-filter", "another filter", refers("network-filter", "clean", { networkFilters: ["tenant"] }), "block"],
  ["network-filter", "libvirt did not list them", refers("network-filter", "clean"), "unknown"],

  ["console-address", "no fixed address", needing({}), "silent"],
  ["console-address", "an address of the target", console("listen-address", "10.5.0.2"), "pass"],
  ["console-address", "an address that only the source has", console("listen-address", "10.5.0.1"), "block"],
  ["console-address", "a host name", console("listen-address", "h1.example"), "unknown"],
  ["console-address", "a free port", console("tcp-port", "5911"), "pass"],
  ["console-address", "a port in use", console("tcp-port", "22"), "block"],
  ["console-address", "not readable", { ...console("tcp-port", "5911"), targetListening: silent }, "unknown"],
  ["console-address", "a libvirt network", console("listen-network", "default"), "pass"],
  ["console-address", "a missing libvirt network", console("listen-network", "console"), "block"],

  ["listen-address", "an address of the target", refers("listen-address", "10.5.0.2"), "pass"],
  ["listen-address", "an address that only the source has", refers("listen-address", "10.5.0.1"), "block"],
  ["listen-address", "a UDP port whose number is in use for TCP", refers("udp-port", "22"), "pass"],
  ["listen-address", "a UDP port in use", refers("udp-port", "53"), "block"],

  ["device-name", "free", refers("new-device-name", "tap-web1"), "pass"],
  ["device-name", "in use", refers("new-device-name", "eno1"), "block"],
  [
    "device-name",
    "not readable",
    { ...refers("new-device-name", "eno1"), targetNetworking: networking({ devices: silent }) },
    "unknown",
  ],

  ["vsock-cid", "free", { ...refers("vsock-cid", "3"), targetVsockIds: known([4]) }, "pass"],
  ["vsock-cid", "in use", { ...refers("vsock-cid", "3"), targetVsockIds: known([3]) }, "block"],
  ["vsock-cid", "not read", refers("vsock-cid", "3"), "unknown"],
  ["shared-memory", "none", needing({}), "silent"],
  ["shared-memory", "with other programs", refers("shared-memory", "frames"), "warn"],

  ["shared-folder", "none", needing({}), "silent"],
  ["shared-folder", "the same folder", shared({}), "pass"],
  ["shared-folder", "missing", shared({ sharedFolders: [{ path: "/srv/x", found: absent }] }), "block"],
  ["shared-folder", "another folder", shared({ sharedFolders: [{ path: "/srv/x", found: different }] }), "block"],
  ["shared-folder", "not compared", shared({ sharedFolders: [] }), "block"],
  ["virtiofs", "all are new enough", shared({}), "pass"],
  ["virtiofs", "an old virtiofsd on the target", shared({ virtiofsd: daemons(newDaemon, oldDaemon) }), "block"],
  ["virtiofs", "an old virtiofsd on the source", shared({ virtiofsd: daemons(oldDaemon, newDaemon) }), "block"],
  ["virtiofs", "an old QEMU", shared({ targetHost: known(host()) }), "block"],
  ["virtiofs", "version of virtiofsd unknown", shared({ virtiofsd: { source: silent, target: silent } }), "unknown"],

  ["not-checked", "a reference without a check", refers("other", "/run/new.sock"), "unknown"],
  ["not-checked", "a reference whose check has reported something", refers("listen-address", "10.5.0.1"), "silent"],
  [
    "not-checked",
    "a reference whose check has reported nothing",
    refers("file", "/srv/x", {}, { hostFiles: [] }),
    "unknown",
  ],

  ["other-manager", "none", needing({}), "silent"],
  ["other-manager", "OpenStack manages it", needing({ manager: "OpenStack" }), "block"],
  [
    "other-manager",
    "Trunkline may migrate the VMs of OpenStack",
    { ...needing({ manager: "OpenStack" }), manageVmsOf: ["OpenStack"] },
    "silent",
  ],
  ["not-migratable", "no such part", needing({}), "silent"],
  ["not-migratable", "QEMU has no objection", blockedBy(), "silent"],
  ["not-migratable", "QEMU objects", blockedBy("State blocked by non-migratable CPU device (invtsc flag)"), "block"],
  ["not-migratable", "a transient disk", needing({ blockers: ["the disk vda is transient"] }), "block"],
  ["block-job", "none", needing({}), "silent"],
  ["block-job", "a disk is copied", needing({ blockJobs: ["vda"] }), "block"],
];

const silent = unknown("connection refused");

function needing(needs: Partial<VmNeeds>, equipment: Partial<HostEquipment> = {}): Partial<MoveFacts> {
  return {
    vm: vm({ needs: { ...noNeeds, ...needs } }),
    equipment: known({ tpmBackends: ["emulator"], ...equipment }),
  };
}

const node = (id: number, count: number): NonNullable<HostEquipment["numaNodes"]>[number] => ({
  id,
  freePages: [
    { sizeKiB: 4, count: 1_000_000 },
    { sizeKiB: 2048, count },
  ],
});

/** Free huge pages per NUMA node, for a VM with 1024 MiB. The VM needs 512 pages of 2 MiB. */
const huge = (needs: Partial<VmNeeds>, ...counts: readonly number[]): Partial<MoveFacts> =>
  needing({ hugePageKiB: 2048, ...needs }, { numaNodes: counts.map((count, id) => node(id, count)) });

const secret = (secrets: NonNullable<HostEquipment["secrets"]>): Partial<MoveFacts> =>
  needing({ secrets: [{ type: "ceph", uuid: "a" }] }, { secrets });

const tpmSecret = (type: string): Partial<MoveFacts> =>
  needing({ secrets: [{ type: "vtpm", uuid: "a" }] }, { secrets: [{ uuid: "a", type, usage: "tpm of web1" }] });

/** A definition with one reference of this kind. */
function refers(
  kind: VmReferenceKind,
  value: string,
  equipment: Partial<HostEquipment> = {},
  change: Partial<MoveFacts> = {},
): Partial<MoveFacts> {
  const reference = { owner: "serial port 1", place: "serial:tcp/source@host", kind, value };
  return { ...needing({ references: [reference] }, equipment), ...change };
}

function console(kind: VmReferenceKind, value: string): Partial<MoveFacts> {
  return needing({ references: [{ owner: "console vnc", place: "graphics:vnc@listen", kind, value }] });
}

const absent = { kind: "absent", by: "no such file or directory" } as const;
const different = { kind: "different", by: "each host has it on a file system of its own (xfs)" } as const;
const newDaemon: Virtiofsd = { name: "virtiofsd 1.13.2", canMigrate: true };
const oldDaemon: Virtiofsd = { name: "virtiofsd 1.10.1", canMigrate: false };
const daemons = (source: Virtiofsd, target: Virtiofsd) => ({ source: known(source), target: known(target) });

/** The guest mounts a folder by virtiofs, and all checks pass. */
function shared(change: Partial<MoveFacts>): Partial<MoveFacts> {
  const versions = {
    hypervisorVersion: { major: 9, minor: 0, patch: 0 },
    libvirtVersion: { major: 10, minor: 5, patch: 0 },
  };
  return {
    ...needing({ sharedFolders: [{ tag: "build", path: "/srv/x" }] }),
    sharedFolders: [{ path: "/srv/x", found: { kind: "same", by: "NFS nas:/x" } }],
    virtiofsd: daemons(newDaemon, newDaemon),
    sourceHost: known(host(versions)),
    targetHost: known(host(versions)),
    ...change,
  };
}

function withTsc(fixedTscHz: number | undefined): Partial<MoveFacts> {
  const change = needing({ tscHz: 2e9 }, { fixedTscHz });
  return { ...change, vm: vm({ ...change.vm, accelerator: "kvm" }) };
}

const blockedBy = (...blockers: readonly string[]): Partial<MoveFacts> => ({
  emulator: known({ version: { major: 10, minor: 0, patch: 0 }, blockers }),
});
