import { basename } from "node:path";
import { describe, expect, it } from "vitest";
import { known, unknown } from "@trunkline/migration";
import { hostName, vmId } from "@trunkline/model";
import type { DiskLeftover, ImageObservation, ImagePlace, Snapshot } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import type { HostFiles, ImageUser, StorageVolume, World } from "@trunkline/ports";
import { mounted, shellOf } from "../../../adapters/src/host/files/disk-host.fixture.ts";
import type { Store } from "../../../adapters/src/host/files/disk-host.fixture.ts";
import { shellFiles } from "../../../adapters/src/host/files/shell-files.ts";
import { Leftovers } from "./leftovers.ts";
import { withKnowledge } from "../knowledge/knowledge.ts";

const never = new AbortController().signal;
const [h1, h2] = [hostName("h1"), hostName("h2")];
const vm = vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef");
const other = vmId("00000000-0000-4000-8000-000000000002");
const [old, current, cloned] = ["/vms/old.qcow2", "/vms/new.qcow2", "/vms/clone.qcow2"];
const user = (name: string, path: string): ImageUser => ({ name, vm: other, images: [{ kind: "file", path }] });
const layer = (path: string, backing: string): StorageVolume => ({
  name: path,
  path,
  format: "qcow2",
  capacityBytes: 1,
  allocatedBytes: 1,
  backing,
});
const clone = (path: string): ImageUser => ({ ...user("clone", path), closedImages: [{ path, format: "qcow2" }] });

interface Stage {
  readonly power?: "running" | "shutoff";
  readonly isVolume?: boolean;
  readonly uses?: string;
  readonly defined?: string;
  /** Users of images on the second host, which shares the folder. `silent`: it does not answer. */
  readonly users?: readonly ImageUser[] | "silent";
  readonly layers?: readonly StorageVolume[];
  /** The backing file that qemu-img reports for /vms/clone.qcow2. `unreadable`: qemu-img fails. */
  readonly belowClone?: string;
  readonly files?: Partial<HostFiles>;
  readonly record?: Partial<DiskLeftover>;
  readonly isOpen?: boolean;
  readonly isMoving?: boolean;
  readonly hasPool?: boolean;
  /** The only host with a storage pool for the folder. */
  readonly poolOn?: string;
  /** libvirt does not see the file, as on NFS with root_squash. */
  readonly isUnlisted?: boolean;
  readonly hasNewContent?: boolean;
  readonly image?: ImageObservation;
  /** How the file differed when the VM left it. */
  readonly before?: Partial<Extract<ImagePlace, { kind: "file" }>>;
  /** Snapshots inside the old image. */
  readonly snapshots?: readonly string[];
}

async function staged(stage: Stage) {
  const { power = "running", uses = current, defined = uses, users = [], layers = [], hasPool = true } = stage;
  const files: Store = new Map([
    ["old.qcow2", { inode: 7, content: "disk", snapshots: stage.snapshots }],
    ["new.qcow2", { inode: 8, content: "disk" }],
    ["clone.qcow2", { inode: 9, content: "changes" }],
  ]);
  const shell = (host: string) => {
    const answers = shellOf({ bootId: host, mounts: { "/vms": mounted("nfs4", "nas:/vms", files) } });
    const locked = { status: 1, stdout: "", stderr: 'qemu-io: Failed to get "write" lock' };
    const chain = JSON.stringify([{ filename: cloned }, { filename: stage.belowClone }]);
    const ofClone =
      stage.belowClone === "unreadable"
        ? { status: 1, stdout: "", stderr: "qemu-img: Input/output error" }
        : { status: 0, stdout: chain, stderr: "" };
    return {
      run: async (command: readonly string[], options: Parameters<typeof answers.run>[1]) =>
        command.includes("qemu-io")
          ? stage.isOpen === true
            ? locked
            : { status: 0, stdout: "", stderr: "" }
          : command.includes("qemu-img") && command.includes(cloned)
            ? ofClone
            : await answers.run(command, options),
    };
  };
  const removed: string[] = [];
  const disks = (path: string) => ({
    disks: [
      {
        target: "vda",
        backing: stage.isVolume === true ? { kind: "volume", pool: "images", volume: path } : { kind: "file", path },
      },
    ],
  });
  const world = {
    inventory: { hosts: [{ name: h1 }, { name: h2 }] },
    clock: { deadline: () => never, timestamp: () => "2026-01-01T00:00:00.000Z" },
    files: (host: string) => ({ ...shellFiles(shell(host)), ...stage.files }),
    hypervisor: (host: string) => ({
      describeVm: async () => disks(uses),
      storedDefinition: async () => ({ description: disks(defined) }),
      imageUsers: async () => {
        if (host === h1) return [user("db1", current)];
        return users === "silent" ? await Promise.reject(new Error("no route to host")) : users;
      },
      storagePools: async () => [
        {
          name: "images",
          path: "/vms",
          isActive: hasPool && (stage.poolOn ?? host) === host,
          volumes: host === h2 ? layers : [],
        },
      ],
      roomFor: async () => (hasPool ? { pool: "images", availableBytes: 1, hasFile: true } : undefined),
      removeVolume: async (path: string) => {
        removed.push(`${host} ${path}`);
        if (stage.isUnlisted !== true) files.delete(basename(path));
      },
    }),
  } as unknown as World;
  const [seen] = await shellFiles(shell(h1)).identify([old], never);
  const left: DiskLeftover = {
    id: "m1-vda",
    host: h1,
    path: old,
    vm,
    vmName: "web",
    replacedBy: { host: h1, path: current },
    leftAt: "2026-01-01T00:00:00Z",
    image: stage.image ?? { ...seen, place: { ...seen?.place, ...stage.before } as ImagePlace },
    bytes: 4,
    ...stage.record,
  };
  if (stage.hasNewContent === true) files.set("old.qcow2", { inode: 7, content: "other disk" });
  const records = new Map([[left.id, left]]);
  const leftovers = new Leftovers({
    world: withKnowledge(world),
    store: {
      disks: { leftovers: async () => [...records.values()], removeLeftover: async (id) => void records.delete(id) },
    },
    snapshot: () =>
      ({ vms: [{ id: vm, host: h1, power, persistent: true, isLastSeen: false }] }) as unknown as Snapshot,
    isMoving: () => stage.isMoving === true,
    log: silentLog,
  });
  return { leftovers, removed, records, files };
}

describe("a file that a disk move left behind", () => {
  it("is deleted on request if all hosts confirm that nothing uses it", async () => {
    const { leftovers, removed, records } = await staged({});
    expect(await leftovers.list(never)).toMatchObject([{ id: "m1-vda", path: old, why: [] }]);
    await leftovers.remove("m1-vda", "ann", never);
    expect([removed, records.size]).toEqual([[`h1 ${old}`], 0]);
    await expect(leftovers.remove("m1-vda", "ann", never)).rejects.toMatchObject({ code: "leftover.unknown" });
  });

  it.each<[string, Stage]>([
    ["has another backing file", { users: [clone(cloned)], belowClone: current }],
    ["does not exist", { users: [clone("/vms/deleted.qcow2")] }],
  ])("is deleted if the image of a stopped VM %s", async (_, stage) => {
    const { leftovers, removed } = await staged(stage);
    await leftovers.remove("m1-vda", "ann", never);
    expect(removed).toEqual([`h1 ${old}`]);
  });

  it("stays in the list if neither libvirt nor the user of QEMU can delete it", async () => {
    const { leftovers, records } = await staged({ isUnlisted: true });
    await expect(leftovers.remove("m1-vda", "ann", never)).rejects.toThrow("could not delete /vms/old.qcow2");
    expect(records.size).toBe(1);
  });

  it("is deleted by another host that shares it, if only that host has a storage pool for the folder", async () => {
    const { leftovers, removed } = await staged({ poolOn: h2 });
    expect((await leftovers.list(never))[0]?.why).toEqual([]);
    await leftovers.remove("m1-vda", "ann", never);
    expect(removed).toEqual([`h2 ${old}`]);
  });

  it.each([false, true])("is deleted if its VM is off and has an equal disk (a volume: %s)", async (isVolume) => {
    const files = { checksum: async () => "equal", volumePath: async () => known(current) };
    const { leftovers, removed } = await staged({ power: "shutoff", isVolume, files });
    await leftovers.remove("m1-vda", "ann", never);
    expect(removed).toHaveLength(1);
  });

  it.each<[string, Stage, RegExp]>([
    ["its VM is off", { power: "shutoff" }, /web is not running/],
    [
      "its VM is off, and its new disk differs",
      { power: "shutoff", files: { checksum: async (path) => path } },
      /not running/,
    ],
    ["its snapshots cannot be read", { files: { readImage: async () => unknown("denied") } }, /may contain snapshots/],
    [
      "its VM has moved on to a disk that cannot be compared",
      { uses: "/else/a", record: { replacedBy: { host: h2, path: "/else/a" } } },
      /may differ/,
    ],
    ["its VM uses the old file again", { uses: old }, /web does not use its new disk/],
    ["the next start would use the old file", { defined: old }, /stored definition of web/],
    ["another VM uses it on another host", { users: [user("db2", old)] }, /db2 on h2 uses the file/],
    ["a snapshot needs it", { users: [user("the snapshot s1 of db2", old)] }, /the snapshot s1 of db2/],
    ["it contains a snapshot", { snapshots: ["before-upgrade"] }, /only copy of these snapshots: before-upgrade/],
    ["a host is silent", { users: "silent" }, /h2 may use the file: no route to host/],
    ["its content changed", { hasNewContent: true }, /changed or replaced/],
    ["no storage pool contains it", { hasPool: false }, /no active storage pool/],
    ["its VM is being moved", { isMoving: true }, /web is being moved/],
    ["it was not identified", { image: { place: { kind: "unseen", why: "no shell" } } }, /could not identify/],
    ["it is a block device", { image: { place: { kind: "device", number: "8:0" } } }, /block devices/],
    ["it has another inode", { before: { inode: "6" } }, /changed or replaced/],
    ["it was written since", { before: { modifiedS: 1 } }, /changed or replaced/],
    ["other storage was mounted", { before: { mount: { type: "nfs4", source: "old:/vms" } } }, /changed or replaced/],
    [
      "a clone needs it in a folder without a pool",
      { hasPool: false, users: [clone(cloned)], belowClone: old },
      /clone on h2 uses the file$/,
    ],
    [
      "an image is layered on it",
      { layers: [layer("/vms/top.qcow2", "old.qcow2")] },
      /the image \/vms\/top.qcow2 on h2/,
    ],
    [
      "a stopped clone outside the pools needs it",
      { users: [clone(cloned)], belowClone: old },
      /clone on h2 uses the file/,
    ],
    [
      "a stopped clone needs it through an image outside the pools",
      { users: [clone(cloned)], layers: [layer(cloned, "/elsewhere/middle.qcow2")], belowClone: old },
      /clone on h2 uses the file/,
    ],
    [
      "the image of a stopped VM cannot be read",
      { users: [clone(cloned)], belowClone: "unreadable" },
      /h2 may use the file: could not read the backing files of \/vms\/clone.qcow2, a disk of clone/,
    ],
    ["a program has it open", { isOpen: true }, /has the file open/],
  ])("is kept if %s, and the list says so", async (_, stage, reason) => {
    const { leftovers, removed } = await staged(stage);
    expect((await leftovers.list(never))[0]?.why.join()).toMatch(reason);
    await expect(leftovers.remove("m1-vda", "ann", never)).rejects.toThrow(reason);
    expect(removed).toEqual([]);
  });
});

it("a file that no longer exists is removed from the list, unless its storage pool is stopped", async () => {
  const gone = await staged({});
  gone.files.delete("old.qcow2");
  await gone.leftovers.remove("m1-vda", "ada", never);
  expect([gone.removed, gone.records.size]).toEqual([[], 0]);
  const stopped = await staged({ hasPool: false });
  stopped.files.delete("old.qcow2");
  await expect(stopped.leftovers.remove("m1-vda", "ada", never)).rejects.toThrow("does not find the file");
});

it.each([
  [{}, []],
  [{ imageId: "2" }, ["the image was changed or replaced after the VM left it"]],
  [{ modifiedAt: "Tuesday" }, ["the image was changed or replaced after the VM left it"]],
])("an RBD image with the change %j has the reasons %j", async (change, why) => {
  const { leftovers } = await staged({
    image: { place: { kind: "network", id: "image vms/old with ID 1 in the Ceph cluster a", modifiedAt: "Monday" } },
    record: {
      path: "rbd:vms/old",
      ceph: { kind: "network", protocol: "rbd", name: "vms/old", hosts: [], hasSecret: false },
    },
    files: {
      identifyCephImage: async () => known({ fsid: "a", imageId: "1", modifiedAt: "Monday", ...change }),
      cephImageUse: async () => known({ snapshots: [], watchers: [], hasStaleLock: false }),
    },
  });
  expect(await leftovers.list(never)).toMatchObject([{ why }]);
});
