/**
 * Known problems of libvirt and QEMU releases, and the first releases with certain features. Each row names its
 * source. version-checks.ts compares the rows with both hosts.
 */
import { isOlder } from "@trunkline/model";
import type { CheckRule, Version, VmSnapshot } from "@trunkline/model";
import type { ImageMount, MoveFacts } from "./facts.ts";

export interface VersionRule {
  readonly rule: CheckRule;
  /** Affected releases of libvirt and QEMU. All entries must match. Empty: all releases are affected. */
  readonly releases: readonly AffectedReleases[];
  /** `unknown`: the facts do not show whether the VM or the move is affected. */
  readonly applies: (facts: MoveFacts) => boolean | "unknown";
  readonly severity: "block" | "warn";
  readonly problem: string | ((facts: MoveFacts) => string);
  readonly fix: (facts: MoveFacts) => string;
  readonly source: string;
}

export interface AffectedReleases {
  readonly end: "source" | "target";
  readonly program: "libvirt" | "QEMU";
  readonly since?: Version;
  /** Absent: no release has fixed the problem. */
  readonly fixedIn?: Version;
}

const release = (major: number, minor = 0, patch = 0): Version => ({ major, minor, patch });
const gib = 1024;
/** Memory that one word of QEMU's dirty bitmap covers. */
const bitmapWordBytes = 256 * 1024;

export const firstWith = {
  /** VIR_MIGRATE_NON_SHARED_SYNCHRONOUS_WRITES: libvirt's include/libvirt/libvirt-domain.h. */
  synchronousWrites: release(8),
  /** libvirt recognises BeeGFS as shared storage: NEWS.rst, 9.6.0. */
  sharedBeeGfs: release(9, 6),
  /**
   * GnuTLS renews its keys safely while two threads use a session: see `tls-rekey`. This is the first release after its
   * merge request 1990, which Red Hat's gnutls.spec lists as merged in August 2025.
   */
  safeRekeying: release(3, 8, 11),
} as const;

const allowUserfaultfd = ({ target }: MoveFacts): string =>
  `on ${target}: sysctl vm.unprivileged_userfaultfd=1, and the same in /etc/sysctl.d; or migrate the VM without post-copy`;

/**
 * File systems that libvirt recognises as shared, in the kernel's terms: virFileIsSharedFSType and
 * virFileSharedFsFUSE in src/util/virfile.c.
 */
const recognisedTypes: ReadonlySet<string> = new Set(
  "nfs nfs4 gfs2 ocfs2 afs smb smbfs cifs smb3 ceph gpfs acfs fuse.glusterfs fuse.quobyte".split(" "),
);

/** Returns mounts with images that both hosts provably share, although libvirt treats their file systems as local. */
function unrecognisedMounts({ settings, disks, sourceHost }: MoveFacts): readonly ImageMount[] {
  const knowsBeeGfs = !sourceHost.known || !isOlder(sourceHost.value.libvirtVersion, firstWith.sharedBeeGfs);
  return (settings?.imageMounts ?? []).filter(({ disk, type, isDeclared }) => {
    const isShared = disks.find(({ target }) => target === disk)?.layers[0]?.found.kind === "same";
    const isRecognised = recognisedTypes.has(type) || (type === "beegfs" && knowsBeeGfs);
    return isShared && !isRecognised && !(isDeclared.known && isDeclared.value);
  });
}

const hasSnapshot =
  (isAffected: (snapshot: VmSnapshot) => boolean) =>
  ({ snapshots }: MoveFacts): boolean =>
    snapshots?.known === true && snapshots.value.found.some(isAffected);

export const versionRules: readonly VersionRule[] = [
  {
    rule: "cpu-threads",
    releases: [
      { end: "target", program: "QEMU", since: release(10) },
      { end: "target", program: "libvirt", fixedIn: release(11, 10) },
    ],
    applies: ({ vm: { accelerator, guestCpu } }) =>
      accelerator === "kvm" &&
      guestCpu?.mode === "custom" &&
      guestCpu.threadsPerSocket > 1 &&
      // QEMU adds both features to such a guest. libvirt lists `cmp_legacy` as disabled if KVM lacks it.
      (!guestCpu.features.includes("ht") || guestCpu.hiddenFeatures?.includes("cmp_legacy") === true),
    severity: "warn",
    problem:
      'libvirt there may reject a guest with several CPU threads per socket at the end of the copy ("extra features: ht", or "missing features: cmp_legacy"); the VM then stays on the source',
    fix: ({ target }) => `upgrade libvirt on ${target} to 11.10 or later`,
    source: "libvirt, NEWS.rst, v11.10.0: Fix incoming migration to QEMU 10.0.0 and newer",
  },
  {
    rule: "cpu-vmx",
    releases: [
      { end: "source", program: "libvirt", fixedIn: release(9, 10) },
      { end: "target", program: "libvirt", since: release(9, 10), fixedIn: release(10, 2) },
    ],
    applies: ({ vm: { guestCpu } }) =>
      guestCpu?.mode === "custom" &&
      guestCpu.features.includes("vmx") &&
      !guestCpu.features.some((name) => name.startsWith("vmx-")),
    severity: "warn",
    problem:
      "libvirt there may reject a guest with nested virtualisation at the end of the copy (extra vmx features); the VM then stays on the source",
    fix: ({ target }) => `upgrade libvirt on ${target} to 10.2 or later`,
    source: "libvirt, NEWS.rst, v10.2.0: Fix migration from libvirt older than 9.10.0",
  },
  {
    rule: "virtio-queues",
    // 10.0.13 gives virtio queues 1024 entries, and 11.1 loads no queue that is larger than its own. Only this source
    // release is known to be affected. Nothing shows on which release a guest has booted.
    releases: [
      { end: "source", program: "QEMU", since: release(10, 0, 13), fixedIn: release(10, 0, 14) },
      { end: "target", program: "QEMU", since: release(11, 1) },
    ],
    applies: () => true,
    severity: "warn",
    problem:
      'if the guest has virtio devices and has booted on QEMU 10.0.13, the target may reject it at the end of the copy ("vring.num 1024 exceeds allocated max")',
    fix: () => "if the migration fails, shut the VM down and migrate it with --allow-offline; avoid post-copy",
    source:
      "qemu-devel, July 2026: virtio: stop migrating num_default, validate vring.num on load; seen with Debian's builds",
  },
  {
    rule: "tls-rekey",
    // The fault is in GnuTLS. The workaround that was written for QEMU 10.1 was disabled before its release.
    releases: [],
    // GnuTLS renews its keys after 2^24 records (GNUTLS_NO_AUTO_REKEY in gnutls.h): about 32 GiB, because QEMU sends
    // each 4 KiB page as two records. A busy guest with half as much memory reaches this.
    applies: ({ vm, stream, settings }) =>
      settings?.avoidsRekeying !== true &&
      settings?.gnuTls?.every((one) => one.known && !isOlder(one.value, firstWith.safeRekeying)) !== true &&
      stream?.isEncrypted === true &&
      stream.isSingleConnection &&
      vm.memoryMiB >= 16 * gib,
    severity: "warn",
    problem:
      "an encrypted copy over one connection can fail or crash the source's QEMU after about 32 GiB, when GnuTLS renews its keys",
    fix: ({ source }) =>
      `on ${source}, set migrate_tls_priority = "NORMAL:-AES-256-GCM:-AES-128-GCM:-AES-128-CCM" if /etc/libvirt/qemu.conf explains this setting, and restart libvirt; or install GnuTLS 3.8.11 on both hosts and restart the VM; or use QEMU 11.0, which can use several connections; --connections 1 takes the risk`,
    source: "https://gitlab.com/qemu-project/qemu/-/issues/1937, https://gitlab.com/gnutls/gnutls/-/issues/1717",
  },
  {
    rule: "parallel-failure",
    // After a failure, libvirt turns QEMU's `multifd` capability off. If QEMU has not cleaned up yet, it aborts.
    releases: [{ end: "source", program: "QEMU", fixedIn: release(11) }],
    applies: ({ stream }) => stream?.isSingleConnection === false && stream.isHeldByRelay !== true,
    severity: "warn",
    problem: "the VM can crash if a migration over several connections fails without the relay, or with --p2p",
    fix: ({ source }) => `use --connections 1 without --transport, or QEMU 11.0 on ${source}`,
    source: "qemu-devel, 20251222114822.327623-1-ppandit@redhat.com: migration: introduce MIGRATION_STATUS_FAILING",
  },
  {
    rule: "tls-disk-copy",
    releases: [{ end: "source", program: "libvirt", fixedIn: release(10, 3) }],
    applies: ({ storage, stream }) =>
      storage !== undefined && stream?.isEncrypted === true && !stream.isSingleConnection,
    severity: "warn",
    problem:
      'an encrypted copy of disks may be rejected if memory uses several connections ("Certificate does not match the hostname")',
    fix: ({ source }) => `use --connections 1, or libvirt 10.3 on ${source}`,
    source: "libvirt, NEWS.rst, v10.3.0: Fix TLS hostname verification failure",
  },
  {
    rule: "post-copy-recovery",
    releases: [{ end: "target", program: "libvirt", since: release(11, 2), fixedIn: release(11, 4) }],
    applies: ({ stream }) => stream?.mayPostCopy === true,
    severity: "warn",
    problem:
      "libvirt there crashes when an interrupted post-copy is resumed, and the VM is lost if post-copy cannot finish",
    fix: ({ target }) => `upgrade libvirt on ${target} to 11.4 or later, or migrate the VM without post-copy`,
    source: "libvirt, NEWS.rst, v11.4.0: Fix virtqemud crash when resuming failed post-copy",
  },
  {
    rule: "snapshots",
    releases: [{ end: "target", program: "libvirt", since: release(11, 2), fixedIn: release(11, 4) }],
    applies: hasSnapshot(({ isExternal }) => !isExternal),
    severity: "warn",
    problem: "libvirt there cannot revert to internal snapshots. The VM keeps them",
    fix: ({ target }) => `upgrade libvirt on ${target} to 11.4 or later before you revert`,
    source: "libvirt, NEWS.rst, v11.4.0: Fix failure when reverting to internal snapshots",
  },
  {
    rule: "snapshots",
    releases: [{ end: "target", program: "libvirt", fixedIn: release(9, 9) }],
    applies: hasSnapshot(({ isExternal }) => isExternal),
    severity: "warn",
    problem: "libvirt there cannot revert to external snapshots. The VM keeps them",
    fix: ({ target }) => `upgrade libvirt on ${target} to 9.9 or later before you revert`,
    source: "libvirt, NEWS.rst, v9.9.0: QEMU: implement reverting external snapshots",
  },
  {
    rule: "userfaultfd",
    releases: [{ end: "target", program: "libvirt", fixedIn: release(10, 1) }],
    applies: ({ settings }) => settings?.userfaultfd?.known === true && settings.userfaultfd.value === "by-device",
    severity: "warn",
    problem:
      "libvirt there does not give QEMU access to /dev/userfaultfd, which post-copy needs: the migration would fail",
    fix: allowUserfaultfd,
    source: "libvirt, NEWS.rst, v10.1.0: Add support for /dev/userfaultfd",
  },
  {
    rule: "userfaultfd",
    releases: [],
    applies: ({ settings }) => {
      const { userfaultfd } = settings ?? {};
      if (userfaultfd === undefined) return false;
      return userfaultfd.known ? userfaultfd.value === "denied" : "unknown";
    },
    severity: "warn",
    problem: ({ target }) =>
      `QEMU on ${target} is not allowed to handle page faults, which post-copy needs: the migration would fail`,
    fix: allowUserfaultfd,
    source:
      "QEMU, util/userfaultfd.c, uffd_open; Linux, Documentation/admin-guide/sysctl/vm.rst, unprivileged_userfaultfd",
  },
  {
    rule: "storage-unrecognised",
    releases: [],
    applies: (facts) => {
      const mounts = unrecognisedMounts(facts);
      if (mounts.some(({ isDeclared }) => isDeclared.known)) return true;
      return mounts.length === 0 ? false : "unknown";
    },
    severity: "block",
    problem: (facts) => {
      const files = unrecognisedMounts(facts).map(({ path, type }) => `${path} (${type})`);
      return `libvirt on ${facts.source} does not recognise that ${files.join(", ")} is on shared storage, and rejects the migration as unsafe`;
    },
    fix: (facts) => {
      const folders = new Set(unrecognisedMounts(facts).map(({ path }) => `"${path.slice(0, path.lastIndexOf("/"))}"`));
      return `on ${facts.source} and ${facts.target}, in /etc/libvirt/qemu.conf: shared_filesystems = [ ${[...folders].join(", ")} ], then restart libvirt; if the file does not explain this setting, upgrade libvirt first`;
    },
    source: "libvirt, src/util/virfile.c, virFileIsSharedFS; src/qemu/qemu.conf.in, shared_filesystems",
  },
  {
    rule: "tcg-dirty-bitmap",
    releases: [{ end: "source", program: "QEMU", fixedIn: release(9) }],
    // For RAM blocks of whole 256 KiB, QEMU synchronises the dirty bitmap without resetting the translation cache.
    applies: ({ vm: { accelerator, ramBlockBytes } }) => {
      if (accelerator !== "qemu") return false;
      return ramBlockBytes === undefined ? "unknown" : ramBlockBytes % bitmapWordBytes === 0;
    },
    severity: "block",
    problem:
      "it loses writes of guests under software emulation whose RAM block is a multiple of 256 KiB, when it migrates them",
    fix: () => "use KVM, or restart the VM with QEMU 9.0 or later",
    source: "QEMU, commit 03bfc2188f06: physmem: Fix migration dirty bitmap coherency with TCG memory access",
  },
  {
    rule: "tcg-dirty-race",
    releases: [],
    // The guests of `trunkline lab` keep the risk small themselves, and verify their memory.
    applies: ({ vm: { accelerator, ramBlockBytes, isLabGuest } }) => {
      if (accelerator !== "qemu" || isLabGuest === true) return false;
      return ramBlockBytes === undefined ? "unknown" : ramBlockBytes % bitmapWordBytes !== 0;
    },
    severity: "warn",
    problem: "QEMU can lose writes of guests under software emulation whose RAM block is not a multiple of 256 KiB",
    fix: () => "use KVM, or restart the VM with QEMU 9.0 or later and a memory size in whole MiB",
    source: "QEMU, accel/tcg/cputlb.c, notdirty_write; trunkline help lab, Lost writes under emulation",
  },
];
