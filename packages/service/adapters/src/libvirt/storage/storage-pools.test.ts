import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { vmId } from "@trunkline/model";
import {
  connect,
  domainState,
  encodeAnswer,
  listDomainsFlags,
  pausedReason,
  remoteErrorCode,
  statsGroups,
  storagePoolState,
  typedParam,
} from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { activeImages } from "./active-images.ts";
import { guestSignsOf } from "../guest/guest-signs.ts";
import { SmallLibvirt, smallVm, uuidOf } from "../small-libvirt.fixture.ts";
import type { NewVolume } from "@trunkline/ports";
import { createVolume } from "./storage.ts";
import { diskErrorsOf, imageUsersOf, storagePoolsOf, vmDisksOf } from "./storage-pools.ts";

const never = new AbortController().signal;
const host = new SmallLibvirt("h1", [smallVm(1)]);
const dom = { uuid: uuidOf(1), name: "vm1", id: 1 };
const pool = { name: "images", uuid: uuidOf(50) };
const volume = { pool: "images", name: "top.qcow2", key: "k" };
let connection: Connection;

const disk = `<disk type='file' device='disk'><driver type='qcow2'/><source file='/vms/new.qcow2'/><target dev='vda'/></disk>`;
const domain = `<domain type='kvm'><name>vm1</name><uuid>${dom.uuid}</uuid><memory>1</memory><vcpu>1</vcpu>
<os><type arch='x86_64'>hvm</type></os><devices>${disk}</devices></domain>`;

beforeAll(async () => {
  host.changes = {
    connectListAllDomains: ({ flags }) => {
      const domains = flags === listDomainsFlags.hasCheckpoint || flags === listDomainsFlags.managedSave ? [] : [dom];
      return encodeAnswer("connectListAllDomains", { domains, ret: domains.length });
    },
    connectGetAllDomainStats: () => {
      const params = [
        typedParam.int("state.state", domainState.running),
        typedParam.uint("block.count", 1),
        typedParam.string("block.0.name", "vda"),
        typedParam.ullong("block.0.allocation", 7n),
        typedParam.ullong("block.0.capacity", 100n),
        typedParam.ullong("block.0.physical", 30n),
      ];
      return encodeAnswer("connectGetAllDomainStats", { records: [{ dom, params }] });
    },
    domainGetXmlDesc: () => encodeAnswer("domainGetXmlDesc", { xml: domain }),
    domainListAllSnapshots: () =>
      encodeAnswer("domainListAllSnapshots", { snapshots: [{ name: "before", dom }], ret: 1 }),
    domainSnapshotGetXmlDesc: () => {
      const xml = `<domainsnapshot><name>before</name>${domain.replace("new", "old")}</domainsnapshot>`;
      return encodeAnswer("domainSnapshotGetXmlDesc", { xml });
    },
    domainGetState: () => encodeAnswer("domainGetState", { state: domainState.paused, reason: pausedReason.ioError }),
    domainGetDiskErrors: () => encodeAnswer("domainGetDiskErrors", { errors: [{ disk: "vda", error: 2 }], count: 1 }),
    connectListAllStoragePools: () => encodeAnswer("connectListAllStoragePools", { pools: [pool], ret: 1 }),
    storagePoolGetInfo: () =>
      encodeAnswer("storagePoolGetInfo", {
        state: storagePoolState.running,
        capacityBytes: 9n,
        allocationBytes: 5n,
        availableBytes: 4n,
      }),
    storagePoolRefresh: () => encodeAnswer("storagePoolRefresh", undefined),
    storagePoolGetXmlDesc: () => {
      const sizes = "<capacity unit='bytes'>9</capacity><available unit='bytes'>4</available>";
      const xml = `<pool type='dir'><name>images</name>${sizes}<target><path>/vms</path></target></pool>`;
      return encodeAnswer("storagePoolGetXmlDesc", { xml });
    },
    storagePoolListAllVolumes: () => encodeAnswer("storagePoolListAllVolumes", { volumes: [volume], ret: 1 }),
    storageVolGetXmlDesc: () => {
      const target = "<target><path>/vms/top.qcow2</path><format type='qcow2'/></target>";
      const backing = "<backingStore><path>/vms/old.qcow2</path></backingStore>";
      const xml = `<volume><name>top.qcow2</name><capacity>8</capacity><allocation>2</allocation>${target}${backing}</volume>`;
      return encodeAnswer("storageVolGetXmlDesc", { xml });
    },
  };
  await host.start();
  connection = await connect(host.host.uri);
});

afterAll(async () => {
  await connection.close();
  await host.remove();
});

it("lists pools with their volumes, and refreshes pools only on request", async () => {
  const reading = { name: "images", type: "dir", path: "/vms", isActive: true, capacityBytes: 9, availableBytes: 4 };
  const top = { name: "top.qcow2", path: "/vms/top.qcow2", format: "qcow2", capacityBytes: 8, allocatedBytes: 2 };
  expect(await storagePoolsOf(connection, "none", never)).toEqual([{ ...reading, volumes: [] }]);
  expect(host.calls).not.toContain("storagePoolRefresh");
  const volumes = [{ ...top, backing: "/vms/old.qcow2" }];
  expect(await storagePoolsOf(connection, "refreshed", never)).toEqual([{ ...reading, volumes }]);
  expect(host.calls).toContain("storagePoolRefresh");
});

it("reports the allocated size of a running VM's disk, not the highest offset that the guest wrote to", async () => {
  const [found] = await vmDisksOf(connection, never);
  expect(found).toMatchObject({ name: "vm1", snapshotCount: 1, checkpointCount: 0 });
  expect(found?.disks).toMatchObject([{ target: "vda", capacityBytes: 100, allocatedBytes: 30 }]);
});

it("finds a VM that is paused because its disk has no room", async () => {
  expect(await diskErrorsOf(connection, never)).toEqual([{ vm: dom.uuid, target: "vda", reason: "no-space" }]);
});

it("finds snapshots that name an image which the VM does not use any more", async () => {
  const [, ...found] = await imageUsersOf(connection, never);
  expect(found.map(({ name }) => name)).toEqual(["the snapshot before of vm1"]);
  expect(found[0]?.images).toEqual([{ kind: "file", path: "/vms/old.qcow2" }]);
  expect(found[0]?.closedImages).toEqual([{ path: "/vms/old.qcow2", format: "qcow2" }]);
});

/** Replaces the connection for one test, because the host chooses its answers when a client connects. */
async function answering(changes: typeof host.changes): Promise<void> {
  const [usual, before] = [connection, host.changes];
  host.changes = { ...before, ...changes };
  connection = await connect(host.host.uri);
  onTestFinished(async () => {
    await connection.close();
    [connection, host.changes] = [usual, before];
  });
}

it.each([
  ["network", "<source protocol='rbd' name='vms/a'/>"],
  ["file", "<source file='vms/a'/>"],
])("asks for no block statistics of a VM whose %s disk is outside the file system", async (type, source) => {
  const groups: number[] = [];
  const remote = `<disk type='${type}' device='disk'>${source}<target dev='vdb'/></disk>`;
  await answering({
    domainGetXmlDesc: () => encodeAnswer("domainGetXmlDesc", { xml: domain.replace(disk, disk + remote) }),
    connectGetAllDomainStats: ({ stats }) => {
      groups.push(stats);
      const params = [typedParam.int("state.state", domainState.running), typedParam.uint("net.count", 0)];
      return encodeAnswer("connectGetAllDomainStats", { records: [{ dom, params }] });
    },
    domainBlockStatsFlags: () =>
      encodeAnswer("domainBlockStatsFlags", { params: [typedParam.llong("rd_bytes", 7n)], count: 1 }),
    qemuDomainAgentCommand: () => ({ refuse: remoteErrorCode.noSupport }),
  });
  expect((await vmDisksOf(connection, never))[0]?.disks).toMatchObject([{ capacityBytes: null }, { target: "vdb" }]);
  expect([...(await activeImages(connection, never)).values()]).toEqual([["/vms/new.qcow2", "vms/a"]]);
  expect((await guestSignsOf(connection, vmId(dom.uuid), never)).ioBytes).toBe(7);
  expect(groups.filter((stats) => (stats & statsGroups.block) !== 0)).toEqual([]);
});

it.each([
  [2, 30],
  [Infinity, null],
])("asks again for the sizes of a VM that is busy for %d questions", async (busyFor, allocatedBytes) => {
  let asked = 0;
  await answering({
    connectGetAllDomainStats: () => {
      asked += 1;
      const sizes = [typedParam.ullong("block.0.capacity", 100n), typedParam.ullong("block.0.physical", 30n)];
      const params = [
        typedParam.int("state.state", domainState.running),
        typedParam.uint("block.count", 1),
        typedParam.string("block.0.name", "vda"),
        ...(asked > busyFor ? sizes : []),
      ];
      return encodeAnswer("connectGetAllDomainStats", { records: [{ dom, params }] });
    },
  });
  expect((await vmDisksOf(connection, never))[0]?.disks).toMatchObject([{ allocatedBytes }]);
  expect(asked).toBe(Math.min(busyFor + 1, 11));
});

it("a Ceph pool with a wrong key and impossible figures affects only itself", async () => {
  const sizes = "<capacity>9</capacity><available>18446744067265682432</available>";
  const xml = `<pool type='rbd'><name>ceph</name>${sizes}</pool>`;
  const dir = "<pool type='dir'><name>images</name><target><path>/vms</path></target></pool>";
  const refusal = { refuse: remoteErrorCode.operationInvalid };
  await answering({
    connectListAllStoragePools: () =>
      encodeAnswer("connectListAllStoragePools", { pools: [pool, { ...pool, name: "ceph" }], ret: 2 }),
    storagePoolGetXmlDesc: (args) =>
      encodeAnswer("storagePoolGetXmlDesc", { xml: args.pool.name === "ceph" ? xml : dir }),
    storagePoolRefresh: (args) => (args.pool.name === "ceph" ? refusal : encodeAnswer("storagePoolRefresh", undefined)),
  });
  expect(await storagePoolsOf(connection, "refreshed", never)).toMatchObject([
    { name: "images", volumes: [{ name: "top.qcow2" }] },
    { name: "ceph", isSpaceUnknown: true, volumes: [] },
  ]);
});

it.each([
  ["/vms", true, true],
  ["/vms", false, false],
  ["/other", true, false],
])("a request for %s with isRefreshed %s refreshes the pool in /vms: %s", async (folder, isRefreshed, refreshes) => {
  const before = host.calls.length;
  await storagePoolsOf(connection, { of: [folder], isRefreshed }, never);
  expect(host.calls.slice(before).includes("storagePoolRefresh")).toBe(refreshes);
});

it("reads the volumes only of the wanted pools", async () => {
  const counts = ["images", "/vms", "other"].map(
    async (wanted) => (await storagePoolsOf(connection, { of: [wanted] }, never))[0]?.volumes.length,
  );
  expect(await Promise.all(counts)).toEqual([1, 1, 0]);
});

/** @returns the XML of each request to create the volume. The first `refusals` requests fail. */
async function created(
  poolType: string,
  permissions?: NewVolume["permissions"],
  refusals = 0,
): Promise<readonly string[]> {
  const requests: string[] = [];
  await answering({
    storagePoolLookupByTargetPath: () => encodeAnswer("storagePoolLookupByTargetPath", { pool }),
    storagePoolGetXmlDesc: () =>
      encodeAnswer("storagePoolGetXmlDesc", { xml: `<pool type='${poolType}'><name>images</name></pool>` }),
    storageVolCreateXml: ({ xml }) =>
      requests.push(xml.replaceAll(/>\s+</g, "><")) > refusals
        ? encodeAnswer("storageVolCreateXml", { volume })
        : { refuse: remoteErrorCode.operationInvalid },
  });
  await createVolume(connection, { path: "/vms/new", format: "raw", capacityBytes: 4_096, permissions }, never);
  return requests;
}

it("a new logical volume has its full size", async () => {
  expect(await created("logical")).toEqual([expect.stringContaining('<allocation unit="bytes">4096</allocation>')]);
});

it("a new image gets the owner and mode of the old one, unless the file system refuses them", async () => {
  expect(await created("dir", { mode: 0o640, userId: 107, groupId: 36 }, 1)).toEqual([
    expect.stringContaining("<permissions><mode>0640</mode><owner>107</owner><group>36</group></permissions>"),
    expect.not.stringContaining("permissions"),
  ]);
});

it("a checkpoint does not use the image that its old definition names", async () => {
  await answering({
    connectListAllDomains: ({ flags }) => {
      const domains = flags === listDomainsFlags.hasSnapshot || flags === listDomainsFlags.managedSave ? [] : [dom];
      return encodeAnswer("connectListAllDomains", { domains, ret: domains.length });
    },
    domainListAllCheckpoints: () =>
      encodeAnswer("domainListAllCheckpoints", { checkpoints: [{ name: "backup", dom }], ret: 1 }),
    domainCheckpointGetXmlDesc: () =>
      encodeAnswer("domainCheckpointGetXmlDesc", {
        xml: `<domaincheckpoint>${domain.replace("new", "old")}</domaincheckpoint>`,
      }),
  });
  expect(JSON.stringify(await imageUsersOf(connection, never))).not.toContain("old.qcow2");
});

it.each([
  ["a stopped VM", -1, "qcow2", [{ path: "/vms/new.qcow2", format: "qcow2" }]],
  ["a stopped VM with a raw disk", -1, "raw", undefined],
  ["a running VM", 1, "qcow2", undefined],
])("names the images whose backing files libvirt may not know: %s", async (_, id, format, closedImages) => {
  await answering({
    connectListAllDomains: ({ flags }) => {
      const domains = flags === listDomainsFlags.managedSave ? [] : [{ ...dom, id }];
      return encodeAnswer("connectListAllDomains", { domains, ret: domains.length });
    },
    domainGetXmlDesc: () =>
      encodeAnswer("domainGetXmlDesc", { xml: domain.replace("type='qcow2'", `type='${format}'`) }),
  });
  const [found] = await imageUsersOf(connection, never);
  expect(found?.closedImages).toEqual(closedImages);
});
