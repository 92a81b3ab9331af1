/** Cases for releases of libvirt and QEMU: affected, fixed, and unknown. */
import { hostName } from "@trunkline/model";
import type { GuestCpu, Version, VmDescription } from "@trunkline/model";
import type { HostSettings, MoveFacts, StreamFacts } from "../facts.ts";
import { host, vm } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { Known } from "../known.ts";
import type { CheckCase } from "./check-case.fixture.ts";
import { diskCopied } from "./storage.fixture.ts";

export const versionCases = (): readonly CheckCase[] => [
  ["cpu-threads", "QEMU 10.0 with libvirt 11.3", { ...threads(), ...to("11.3.0", "10.0.0") }, "warn"],
  ["cpu-threads", "libvirt 11.10", { ...threads(), ...to("11.10.0", "10.0.0") }, "silent"],
  ["cpu-threads", "QEMU 9.2", { ...threads(), ...to("11.3.0", "9.2.0") }, "silent"],
  [
    "cpu-threads",
    "a socket for each CPU",
    { ...threads({ threadsPerSocket: 1 }), ...to("11.3.0", "10.0.0") },
    "silent",
  ],
  [
    "cpu-threads",
    "the definition contains ht",
    { ...threads({ features: ["ht"] }), ...to("11.3.0", "10.0.0") },
    "silent",
  ],
  [
    "cpu-threads",
    "KVM lacks cmp_legacy",
    { ...threads({ features: ["ht"], hiddenFeatures: ["cmp_legacy"] }), ...to("11.3.0", "10.0.0") },
    "warn",
  ],
  ["cpu-vmx", "libvirt 9.0 to 10.1", { ...threads({ features: ["vmx"] }), ...to("10.1.0", "8.2.0") }, "warn"],
  ["cpu-vmx", "libvirt 9.0 to 10.2", { ...threads({ features: ["vmx"] }), ...to("10.2.0", "8.2.0") }, "silent"],
  ["virtio-queues", "QEMU 10.0.13 to 11.1.0", { ...from("11.3.0", "10.0.13"), ...to("12.8.0", "11.1.0") }, "warn"],
  ["virtio-queues", "QEMU 10.0.13 to 10.0.13", { ...from("11.3.0", "10.0.13"), ...to("12.8.0", "10.0.13") }, "silent"],
  ["virtio-queues", "QEMU 7.2.0 to 11.1.0", { ...from("11.3.0", "7.2.0"), ...to("12.8.0", "11.1.0") }, "silent"],
  ["tls-rekey", "16 GiB over one connection", encrypted(16), "warn"],
  ["tls-rekey", "a smaller guest", encrypted(8), "silent"],
  ["tls-rekey", "over several connections", encrypted(16, { isSingleConnection: false }), "silent"],
  ["tls-rekey", "from QEMU 10.1", { ...encrypted(16), ...from("11.6.0", "10.1.0") }, "warn"],
  ["tls-rekey", "with a corrected GnuTLS", { ...encrypted(16), ...gnuTls(11, 11) }, "silent"],
  ["tls-rekey", "with an older GnuTLS in the running QEMU", { ...encrypted(16), ...gnuTls(10, 11) }, "warn"],
  ["tls-rekey", "without AES", { ...encrypted(16), settings: { imageMounts: [], avoidsRekeying: true } }, "silent"],
  [
    "parallel-failure",
    "QEMU 11.0 is installed, but the running version is unknown",
    { ...encrypted(1, { isSingleConnection: false }), ...from("11.6.0", "11.0.0"), emulator: unknown("no answer") },
    "unknown",
  ],
  [
    "parallel-failure",
    "from QEMU 10.2",
    { ...encrypted(1, { isSingleConnection: false }), ...from("11.6.0", "10.2.0") },
    "warn",
  ],
  [
    "parallel-failure",
    "from QEMU 11.0",
    { ...encrypted(1, { isSingleConnection: false }), ...from("11.6.0", "11.0.0") },
    "silent",
  ],
  ["parallel-failure", "over one connection", encrypted(1), "silent"],
  [
    "tls-disk-copy",
    "with several connections",
    { ...diskCopied(), ...encrypted(1, { isSingleConnection: false }) },
    "warn",
  ],
  ["tls-disk-copy", "with one connection", { ...diskCopied(), ...encrypted(1) }, "silent"],
  ["post-copy-recovery", "to libvirt 11.2", { stream: postCopy, ...to("11.2.0", "9.2.0") }, "warn"],
  ["post-copy-recovery", "to libvirt 11.4", { stream: postCopy, ...to("11.4.0", "9.2.0") }, "silent"],
  ["post-copy-recovery", "in pre-copy", to("11.2.0", "9.2.0"), "silent"],
  [
    "userfaultfd",
    "libvirt 10.0 does not pass on the device",
    { ...faults("by-device"), ...to("10.0.0", "8.2.0") },
    "warn",
  ],
  ["userfaultfd", "libvirt 10.1 passes on the device", { ...faults("by-device"), ...to("10.1.0", "8.2.0") }, "silent"],
  ["userfaultfd", "denied", faults("denied"), "warn"],
  ["userfaultfd", "allowed", faults("allowed"), "silent"],
  ["userfaultfd", "not readable", faults(unknown("no shell")), "unknown"],
  ["storage-unrecognised", "MooseFS", mount("fuse.mfs"), "block"],
  ["storage-unrecognised", "exported by the source itself", mount("ext4"), "block"],
  ["storage-unrecognised", "declared in qemu.conf", mount("fuse.mfs", known(true)), "silent"],
  ["storage-unrecognised", "qemu.conf cannot be read", mount("fuse.mfs", unknown("permission denied")), "unknown"],
  ["storage-unrecognised", "NFS", mount("nfs4"), "silent"],
  ["storage-unrecognised", "BeeGFS, libvirt 9.0", mount("beegfs"), "block"],
  ["storage-unrecognised", "BeeGFS, libvirt 9.6", { ...mount("beegfs"), ...from("9.6.0", "8.0.0") }, "silent"],
  [
    "storage-unrecognised",
    "a local disk, which is copied",
    { ...diskCopied(), settings: mount("ext4").settings },
    "silent",
  ],
  ["tcg-dirty-bitmap", "KVM", {}, "silent"],
  ["tcg-dirty-bitmap", "emulated, a multiple of 256 KiB", { vm: emulated(256 * 1024 * 1024) }, "block"],
  ["tcg-dirty-bitmap", "emulated, 8 KiB less", { vm: emulated(256 * 1024 * 1024 - 8192) }, "silent"],
  ["tcg-dirty-bitmap", "emulated, unknown size", { vm: emulated(undefined) }, "block"],
  [
    "tcg-dirty-bitmap",
    "emulated, unknown QEMU",
    { vm: emulated(262_144), sourceHost: unknown("connection refused") },
    "block",
  ],
  ["tcg-dirty-bitmap", "emulated by QEMU 8.2.2", { vm: emulated(262_144), ...from("9.0.0", "8.2.2") }, "block"],
  ["tcg-dirty-bitmap", "emulated by QEMU 9.0.0", { vm: emulated(262_144), ...from("9.0.0", "9.0.0") }, "silent"],
  ["tcg-dirty-race", "a multiple of 256 KiB", { vm: emulated(262_144) }, "silent"],
  ["tcg-dirty-race", "8 KiB less", { vm: emulated(262_144 - 8192) }, "warn"],
  ["tcg-dirty-race", "unknown size", { vm: emulated(undefined), ...from("11.3.0", "10.0.0") }, "unknown"],
  ["tcg-dirty-race", "a lab guest", { vm: { ...emulated(262_144 - 8192), isLabGuest: true } }, "silent"],
];

const emulated = (ramBlockBytes: number | undefined): VmDescription => vm({ accelerator: "qemu", ramBlockBytes });

function threads(change: Partial<GuestCpu> = {}): Partial<MoveFacts> {
  return { vm: vm({ guestCpu: { mode: "custom", threadsPerSocket: 4, features: [], ...change } }) };
}

type UserFaults = "allowed" | "by-device" | "denied";

function faults(found: UserFaults | Known<UserFaults>): { readonly settings: HostSettings } {
  return { settings: { imageMounts: [], userfaultfd: typeof found === "string" ? known(found) : found } };
}

/** The disk of web1 is a file that both hosts share. */
function mount(type: string, isDeclared: Known<boolean> = known(false)): { readonly settings: HostSettings } {
  return { settings: { imageMounts: [{ disk: "vda", path: "/vms/web1.qcow2", type, isDeclared }] } };
}

const postCopy: StreamFacts = { isEncrypted: false, mayPostCopy: true, isSingleConnection: true };

function encrypted(memoryGiB: number, change: Partial<StreamFacts> = {}): Partial<MoveFacts> {
  const memoryMiB = memoryGiB * 1024;
  return {
    vm: vm({ ...diskCopied().vm, memoryMiB }),
    stream: { isEncrypted: true, mayPostCopy: false, isSingleConnection: true, ...change },
  };
}

function to(libvirt: string, qemu: string): Partial<MoveFacts> {
  return { targetHost: known(host(releasesOf(libvirt, qemu))) };
}

function from(libvirt: string, qemu: string): Partial<MoveFacts> {
  return { sourceHost: known(host({ host: hostName("h1"), hostUuid: "a", ...releasesOf(libvirt, qemu) })) };
}

const releasesOf = (libvirt: string, qemu: string) => ({
  libvirtVersion: versionOf(libvirt),
  hypervisorVersion: versionOf(qemu),
});

function versionOf(text: string): Version {
  const [major = 0, minor = 0, patch = 0] = text.split(".").map(Number);
  return { major, minor, patch };
}

const gnuTlsRelease = (patch: number): Known<Version> => known({ major: 3, minor: 8, patch });
const gnuTls = (source: number, target: number): Partial<MoveFacts> => ({
  settings: { imageMounts: [], gnuTls: [gnuTlsRelease(source), gnuTlsRelease(target)] },
});
