import { hostName, vmId } from "@trunkline/model";
import type { DiskBacking, DiskChange, FolderProof, BackedUpVm, VmDescription } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { whyDisksUnverified, whyNotItsDisks } from "../../definitions/judge-backed-up-disks.ts";
import { mounted, filesOf } from "../../../../adapters/src/host/files/disk-host.fixture.ts";
import type { DiskHost, Store } from "../../../../adapters/src/host/files/disk-host.fixture.ts";
import { identifyDisks } from "./disk-identity.ts";
import { proveBackedUpDisks } from "./backed-up-disks.ts";
import { proveFolder } from "./disk-folders.ts";

const never = new AbortController().signal;
const [kvm1, kvm2] = [hostName("kvm1"), hostName("kvm2")];
const vm = vmId("00000000-0000-4000-8000-000000000001");
const path = "/srv/web9.qcow2";
const file = { kind: "file", path } as const;
const holding = (inode: number, content = "disk"): Store => new Map([["web9.qcow2", { inode, content }]]);
const at = (bootId: string, mount: DiskHost["mounts"][string]): DiskHost => ({ bootId, mounts: { "/srv": mount } });
const ext4 = (files: Store) => mounted("ext4", "/dev/vda1", files, "254:0");
const nfs = (files: Store) => mounted("nfs4", "nas:/vms", files, "0:52", "rw,addr=192.0.2.9");
const clustered = (files: Store, source = "/dev/mapper/vms") => mounted("gfs2", source, files, "253:3");

const describing = (backing: DiskBacking, change: object = {}): VmDescription =>
  ({
    disks: [{ target: "vda", device: "disk", backing, format: "qcow2", isReadOnly: false, ...change }],
  }) as unknown as VmDescription;

interface Question {
  readonly source: DiskHost;
  readonly target: DiskHost;
  /** The target as it was while both hosts answered. */
  readonly provenWith?: DiskHost;
  readonly description?: VmDescription;
  readonly changes?: readonly DiskChange[];
}

/** The VM ran on kvm2, which does not answer. @returns why kvm1 must not start the VM, or null. */
async function whyNotOnKvm1({ source, target, provenWith, description, changes }: Question): Promise<string | null> {
  const stored = description ?? describing(file);
  const disks = await identifyDisks(filesOf(source), stored, undefined, never);
  const kept = { vm, name: "web9", host: kvm2, readAt: "", description: stored, disks } as unknown as BackedUpVm;
  const proofs: FolderProof[] = [];
  if (provenWith !== undefined) {
    const ends = [
      { host: kvm1, files: filesOf(provenWith) },
      { host: kvm2, files: filesOf(source) },
    ] as const;
    const proof = await proveFolder(ends, "/srv", "2026-12-01T00:00:00.000Z", never);
    if (proof !== undefined) proofs.push(proof);
  }
  const definitions = { diskChanges: async () => changes ?? [], folderProofs: async () => proofs };
  const world = { files: () => filesOf(target) };
  return whyNotItsDisks(kept, await proveBackedUpDisks({ world, definitions }, kept, kvm1, never), kvm1);
}

describe("a VM whose host failed", () => {
  it("can start on a host that mounts the same share", async () => {
    const files = holding(12);
    expect(await whyNotOnKvm1({ source: at("b", nfs(files)), target: at("a", nfs(files)) })).toBeNull();
  });

  it("does not start from a different file with the same path", async () => {
    const source = at("b", ext4(holding(12)));
    expect(await whyNotOnKvm1({ source, target: at("a", ext4(holding(12))) })).toBe(
      "the VM's disk vda is only on kvm2; kvm1 has a different file at /srv/web9.qcow2",
    );
    expect(await whyNotOnKvm1({ source, target: at("a", ext4(new Map())) })).toBe("the VM's disk vda is only on kvm2");
    const replaced = { source: at("b", nfs(holding(12))), target: at("a", nfs(holding(13))) };
    expect(await whyNotOnKvm1(replaced)).toBe(
      "the VM's disk vda at /srv/web9.qcow2 differs between kvm1 and kvm2: the inode differs from the file that kvm2 used",
    );
  });

  it("does not start above an equal copy of a backing file, because the failed host may have committed to its own", async () => {
    const [overlay, base] = [holding(12), holding(20, "base")];
    const description = describing(file, { backingChain: [{ kind: "file", path: "/base/web9.qcow2" }] });
    const withBase = async (mount: () => DiskHost["mounts"][string]): Promise<string | null> => {
      const host = (bootId: string): DiskHost => ({ bootId, mounts: { "/srv": nfs(overlay), "/base": mount() } });
      return await whyNotOnKvm1({ source: host("b"), target: host("a"), description });
    };
    expect(await withBase(() => mounted("nfs4", "nas:/base", base, "0:53", "rw,addr=192.0.2.9"))).toBeNull();
    expect(await withBase(() => ext4(new Map(base)))).toContain(
      "needs the backing file /base/web9.qcow2, but kvm1 has a different file",
    );
  });

  it("can start from a folder that was proven to be shared, if the mount and the file are unchanged", async () => {
    const files = holding(12);
    const [source, target] = [at("b", clustered(files)), at("a", clustered(files))];
    expect(await whyNotOnKvm1({ source, target })).toContain("can only be tested while both hosts answer");
    expect(await whyNotOnKvm1({ source, target, provenWith: target })).toBeNull();
    const unmounted = at("a", ext4(files));
    expect(await whyNotOnKvm1({ source, target: unmounted, provenWith: target })).toContain("mounted again");
    const other = at("a", clustered(files, "/dev/mapper/others"));
    expect(await whyNotOnKvm1({ source, target: other, provenWith: target })).toContain("mounted again");
    const replaced = at("a", clustered(holding(13)));
    expect(await whyNotOnKvm1({ source, target: replaced, provenWith: target })).toContain("the inode differs");
    const own = at("a", clustered(holding(12)));
    expect(await whyNotOnKvm1({ source, target: own, provenWith: own })).toContain(
      "only be tested while both hosts answer",
    );
  });

  it("does not start while it is unknown whether the host has the current version of its disk", async () => {
    const files = holding(12);
    const refuses = () => ({ status: 1, stdout: "", stderr: "stat: cannot statx '/srv': Permission denied" });
    const blind = { ...at("a", nfs(files)), refuses };
    expect(await whyNotOnKvm1({ source: at("b", nfs(files)), target: blind })).toMatch(
      /^could not check whether kvm1 has /,
    );
    const changes = [{ vm, host: kvm2, at: "", why: "its disk vda was copied or committed" }];
    expect(await whyNotOnKvm1({ source: at("b", nfs(files)), target: at("a", nfs(files)), changes })).toContain(
      "was copied or committed",
    );
  });

  it("can start without the medium in its CD drive, and without a read-only disk", async () => {
    const [source, target] = [at("b", ext4(holding(12))), at("a", ext4(new Map()))];
    for (const change of [{ device: "cdrom" }, { isReadOnly: true }])
      expect(await whyNotOnKvm1({ source, target, description: describing(file, change) })).toBeNull();
  });

  it("can start with a network disk if its address leads to the same server from every host", async () => {
    const on = (name: string) =>
      describing({ kind: "network", protocol: "rbd", name: "vms/web9", hosts: [{ name }], hasSecret: true });
    const hosts = { source: at("b", ext4(new Map())), target: at("a", ext4(new Map())) };
    expect(await whyNotOnKvm1({ ...hosts, description: on("192.0.2.9") })).toBeNull();
    expect(await whyNotOnKvm1({ ...hosts, description: on("127.0.0.1") })).toContain(
      "each host would connect to its own server",
    );
  });
});

it("a stored record of disks does not allow a restart if it comes from an earlier release or another host, or is older than a change", () => {
  const kept = {
    vm,
    host: kvm2,
    description: describing(file),
    disks: [{ target: "vda", images: [] }],
  } as unknown as BackedUpVm;
  const { disks: _, ...old } = kept;
  expect(whyDisksUnverified(kept, undefined, kvm2)).toBeNull();
  expect(whyDisksUnverified(old, undefined, kvm2)).toContain(
    "have not been identified yet, because kvm2 did not answer",
  );
  expect(whyDisksUnverified(kept, undefined, kvm1)).toContain("since it moved to kvm1");
  expect(whyDisksUnverified(kept, { vm, host: kvm2, at: "", why: "its disk vda was copied" }, kvm2)).toContain(
    "copied",
  );
  const copied = { ...kept, disks: [{ target: "vda", images: [], doubt: "its disk vda was being copied" }] };
  expect(whyDisksUnverified(copied, undefined, kvm2)).toBe("its disk vda was being copied");
  const image = { place: { kind: "unseen", why: "the time limit was reached" } } as const;
  const late = { ...kept, disks: [{ target: "vda", images: [{ backing: file, image }] }] };
  expect(whyDisksUnverified(late, undefined, kvm2)).toContain("vda could not be identified on kvm2: the time limit");
});

it.each([true, false])(
  "a cluster file system under another name counts only after a test file (shared: %s)",
  async (isShared) => {
    const files = holding(12);
    const source = filesOf(at("b", clustered(files)));
    const target = filesOf({ bootId: "a", mounts: { "/nas": clustered(isShared ? files : holding(12)) } });
    const description = describing(file);
    const kept = {
      vm,
      host: kvm2,
      description,
      disks: await identifyDisks(source, description, undefined, never),
    } as unknown as BackedUpVm;
    const proof = await proveFolder(
      [
        { host: kvm2, files: source },
        { host: kvm1, files: target, folder: "/nas" },
      ],
      "/srv",
      "",
      never,
    );
    const definitions = { diskChanges: async () => [], folderProofs: async () => (proof === undefined ? [] : [proof]) };
    const to = { ...file, path: "/nas/web9.qcow2" };
    const renames = { networks: [], images: [{ from: file, to, path: to.path }] };
    const proofs = await proveBackedUpDisks(
      { world: { files: () => target }, definitions },
      kept,
      kvm1,
      never,
      renames,
    );
    expect(whyNotItsDisks(kept, proofs, kvm1) === null).toBe(isShared);
  },
);
