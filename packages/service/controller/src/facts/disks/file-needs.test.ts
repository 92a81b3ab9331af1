/** Each condition of the proof that nothing needs a file, beside a case that differs only in this condition. */
import { known, unknown, whyNeeded } from "@trunkline/migration";
import type { ImageLayout } from "@trunkline/migration";
import { hostName, vmId } from "@trunkline/model";
import type { DiskLeftover, ImagePlace, NetworkBacking } from "@trunkline/model";
import type { HostFiles, ImageUser, Inode, World } from "@trunkline/ports";
import { describe, expect, it } from "vitest";
import { readFileNeeds, usersOfVariables } from "./disk-users.ts";
import type { HostFile } from "./disk-users.ts";
import { namedImages, neededImages } from "./host-images.ts";
import { readTargetImage } from "./target-image.ts";
import type { TargetImageQuestion } from "./target-image.ts";

const never = new AbortController().signal;
const [h1, h2] = [hostName("h1"), hostName("h2")];
const [db, web] = [vmId("00000000-0000-4000-8000-000000000001"), vmId("00000000-0000-4000-8000-000000000002")];
const [path, link, top] = ["/vms/base", "/links/latest", "/vms/top"];

const nfs = {
  kind: "file",
  device: "52",
  inode: "7",
  bytes: 9,
  modifiedS: 1,
  mount: { type: "nfs4", share: "NFS nas:/vms" },
} as const;
const another = { ...nfs, inode: "8" };
const local = { ...nfs, mount: { type: "ext4" } };
const fuse = { ...nfs, mount: { type: "fuse" } };
const lun = (...disks: string[]): ImagePlace => ({ kind: "device", number: "8:0", ids: { disks, part: "" } });
const ceph: NetworkBacking = { kind: "network", protocol: "rbd", name: "vms/base", hosts: [], hasSecret: false };

interface Host {
  readonly users?: readonly ImageUser[] | "silent";
  readonly places?: Readonly<Record<string, ImagePlace>>;
  /** Backing files as qemu-img reports them. Other images are unreadable. */
  readonly backing?: Readonly<Record<string, string>>;
  /** Volumes that the pool lists after a refresh. */
  readonly volumes?: readonly { readonly path: string; readonly backing?: string }[];
  /** A path whose inode cannot be read. */
  readonly stale?: string;
  readonly files?: Partial<HostFiles> | "no shell";
}

function filesOf(bootId: string, { places, backing = {}, stale = "", files }: Host): Partial<HostFiles> | undefined {
  if (files === "no shell") return undefined;
  const placeOf = (one: string): ImagePlace => places?.[one] ?? (one === path ? nfs : { kind: "absent", by: "" });
  const inodeOf = (one: string, place = placeOf(one)): readonly [string, Inode][] => {
    if (place.kind === "device") return [[one, { id: place.number, file: undefined }]];
    return place.kind === "file"
      ? [[one, { id: place.inode, file: { ...place, modifiedS: place.modifiedS ?? 0 } }]]
      : [];
  };
  return {
    identify: async (paths) => paths.map((one) => ({ bootId, place: placeOf(one) })),
    inodes: async (paths) =>
      paths.includes(stale) ? unknown("Stale file handle") : known(new Map(paths.flatMap((one) => inodeOf(one)))),
    readImage: async (one) => {
      const below = backing[one];
      return below === undefined
        ? unknown("Input/output error")
        : known({ backingChain: [{ kind: "file", path: below }], snapshots: [] });
    },
    imageLayout: async (one, format) =>
      known({ format, backing: backing[one] && { path: backing[one] } } as ImageLayout),
    isSymlink: async () => true,
    isLocked: async () => known(false),
    ...files,
  };
}

type Hosts = Readonly<Record<string, Host>>;

const worldOf = (hosts: Hosts): World =>
  ({
    inventory: { hosts: [{ name: h1 }, { name: h2 }] },
    clock: { deadline: () => never },
    files: (host: string) => filesOf(host, hosts[host] ?? {}),
    hypervisor: (host: string) => {
      const { users = [], volumes = [] } = hosts[host] ?? {};
      const imageUsers = async () => (users === "silent" ? await Promise.reject(new Error("no route")) : users);
      const storagePools = async (_: AbortSignal, wanted: string) => [
        { path: "/vms", isActive: true, volumes: wanted === "refreshed" ? volumes : [] },
      ];
      return { imageUsers, imagesInUse: imageUsers, storagePools };
    },
  }) as unknown as World;

const user = (at: string): ImageUser => ({ name: "db", vm: db, images: [{ kind: "file", path: at }] });
const uses = (at: string, place: ImagePlace): Host => ({ users: [user(at)], places: { [at]: place } });
const clone = (at = top): Host => ({
  users: [{ ...user(at), closedImages: [{ path: at, format: "qcow2" }] }],
  places: { [at]: another, [link]: nfs },
});
const has = (place: ImagePlace): Host => ({ places: { [path]: place } });
const absent = { kind: "absent", by: "" } as const;

const reasons = async (hosts: Hosts, file: Partial<HostFile> = {}): Promise<string> =>
  whyNeeded(await readFileNeeds(worldOf(hosts), { host: h1, path, ...file }, never)).join("; ");

describe.each([h1, h2])("a file of h1, with %s", (host) => {
  const [used, doubt] = [`db on ${host} uses the file`, `${host} may use the file`];
  it.each<[string, Host, string, Host]>([
    ["a VM on it", uses(path, nfs), used, uses(top, another)],
    ["a VM on a link to it", uses(link, nfs), used, uses(link, another)],
    ["a VM on a link whose cached size is old", uses(link, { ...nfs, bytes: 1 }), used, uses(link, absent)],
    [
      "a clone above a link to it",
      { ...clone(), backing: { [top]: link } },
      used,
      { ...clone(), backing: { [top]: "/else" } },
    ],
    [
      "an unreadable image in a pool, which does not show data files",
      { ...clone(), volumes: [{ path: top }] },
      doubt,
      { ...clone(), volumes: [{ path: top }], backing: { [top]: "/else" } },
    ],
    [
      "a clone on a logical volume",
      { ...clone("/dev/vg/a"), volumes: [{ path: "/dev/vg/a" }], backing: { "/dev/vg/a": path } },
      used,
      { ...clone("/dev/vg/a"), backing: { "/dev/vg/a": "/else" } },
    ],
    [
      "an image above it that no VM uses",
      { volumes: [{ path: top, backing: "base" }] },
      `the image ${top}`,
      { volumes: [{ path: top, backing: "else" }] },
    ],
    ["an unreadable clone", clone(), doubt, { ...clone(), places: {} }],
    ["an unreadable link", { ...uses(link, another), stale: link }, doubt, uses(link, another)],
    ["an unreadable pool", { stale: "/vms" }, doubt, {}],
    ["a silent libvirt", { users: "silent" }, doubt, {}],
    ["no shell", { ...uses(link, another), files: "no shell" }, "shell", uses(link, another)],
  ])("having %s, is kept", async (_, faulty, reason, healthy) => {
    expect(await reasons({ [host]: faulty })).toContain(reason);
    expect(await reasons({ [host]: healthy })).toBe("");
  });
});

it.each<[string, Hosts, Hosts]>([
  ["it is locked", { h1: { files: { isLocked: async () => known(true) } } }, {}],
  ["its lock cannot be tested", { h1: { files: { isLocked: async () => unknown("no qemu-io") } } }, {}],
  ["its inode cannot be read", { h1: { ...uses(link, another), stale: path } }, { h1: uses(link, another) }],
  [
    "it cannot be identified",
    { h1: has({ kind: "unseen", why: "" }), h2: uses(link, another) },
    { h2: uses(link, another) },
  ],
  [
    "a host that names it has not mounted the share",
    { h2: uses(path, absent) },
    { h1: has(local), h2: uses(path, absent) },
  ],
  [
    "a file with its path cannot be compared",
    { h2: uses(path, { ...fuse, inode: "8" }) },
    { h1: has(local), h2: uses(path, local) },
  ],
  [
    "its host exports it to a VM with a link",
    { h1: has(local), h2: uses(link, nfs) },
    { h1: has(local), h2: uses(link, { ...nfs, bytes: 1 }) },
  ],
  [
    "a file with another inode has its size and time",
    { h1: has(fuse), h2: uses(link, { ...fuse, inode: "8" }) },
    { h1: has(fuse), h2: uses(link, { ...fuse, inode: "8", modifiedS: 2 }) },
  ],
  [
    "another host uses the LUN under another name",
    { h1: has(lun("a")), h2: uses(link, lun("a")) },
    { h1: has(lun("a")), h2: uses(link, lun("b")) },
  ],
  [
    "a device without a WWN has its name",
    { h1: has(lun()), h2: uses("/dev/base", lun()) },
    { h1: has(lun()), h2: uses(link, lun()) },
  ],
])("a file is kept if %s", async (_, faulty, healthy) => {
  expect(await reasons(faulty)).not.toBe("");
  expect(await reasons(healthy)).toBe("");
});

it("the VM that gets a file counts as its user only on other hosts", async () => {
  expect(await reasons({ h1: uses(path, nfs) }, { writtenFor: db })).toBe("");
  expect(await reasons({ h1: uses(path, nfs) }, { writtenFor: web })).toContain("db on h1");
  expect(await reasons({ h2: uses(link, nfs) }, { writtenFor: db })).toContain("db on h2");
});

it("an RBD image is kept for its watchers, snapshots and VMs, and if Ceph does not answer", async () => {
  const unused = { watchers: [], snapshots: [], hasStaleLock: false };
  const why = async (use: Awaited<ReturnType<HostFiles["cephImageUse"]>>, other: Host = {}): Promise<string> =>
    await reasons({ h1: { files: { cephImageUse: async () => use } }, h2: other }, { path: "rbd:vms/base", ceph });
  expect(await why(known(unused))).toBe("");
  expect(await why(known({ ...unused, watchers: ["10.0.0.7"] }))).toContain("10.0.0.7");
  expect(await why(known({ ...unused, snapshots: ["gold"] }))).toContain("gold");
  expect(await why(unknown("timed out"))).toContain("timed out");
  expect(await why(known(unused), { users: [{ name: "db", vm: db, images: [ceph] }] })).toContain("db on h2");
});

it("finds another VM that has the file of the UEFI variables", async () => {
  const users = async (host: Host, id = web) => {
    const world = worldOf({ h1: host, h2: { users: "silent" } });
    return await usersOfVariables(world, { id, host: h1, path }, namedImages(world, h1, never), never);
  };
  expect(await users(uses(link, nfs))).toEqual({ vms: [{ name: "db", host: h1 }], unasked: [] });
  expect(await users(uses(path, nfs), db)).toEqual({ vms: [], unasked: [] });
  expect((await users({ users: "silent" })).unasked).toHaveLength(1);
});

describe("the image for an incremental copy", () => {
  const read = async (hosts: Hosts, question: Partial<TargetImageQuestion> = {}) => {
    const world = worldOf(hosts);
    const usual = { vm: web, disk: { format: "qcow2" }, path, source: h1, target: h2, isLive: true, leftovers: [] };
    return await readTargetImage(world, { ...usual, survey: neededImages(world), ...question }, never);
  };

  it.each([
    ["/gold", true],
    [link, true],
    ["/else", false],
    ["/missing", false],
    [undefined, false],
  ])("above %s has the VM's backing file: %s", async (below, isSame) => {
    const places = { "/gold": another, [link]: another, "/else": { ...nfs, inode: "9" } };
    const target: Host = { places, backing: below === undefined ? {} : { [path]: below } };
    expect((await read({ h1: { backing: { [path]: "/gold" } }, h2: target }))?.hasSameBacking).toBe(isSame);
    const disk = { format: "qcow2", backingChain: [{ kind: "file", path: "/gold" }] } as const;
    expect((await read({ h2: target }, { disk }))?.hasSameBacking).toBe(isSame);
  });

  it.each([
    [{}, true],
    [{ vm: db }, false],
    [{ host: h1 }, false],
    [{ image: { place: another } }, false],
  ])("is the VM's leftover with the record %j: %s", async (change, isLeftover) => {
    const leftovers = [{ vm: web, host: h2, path, image: { place: nfs }, ...change } as DiskLeftover];
    expect((await read({}, { leftovers }))?.isLeftover).toBe(isLeftover);
  });
});
