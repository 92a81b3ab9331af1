import { expect, it } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import type { FolderProof } from "@trunkline/model";
import type { HostPool } from "./inspect-pools.ts";
import { viewStorage } from "./storage-view.ts";

const [h1, h2] = [hostName("h1"), hostName("h2")];
const pool = (host: typeof h1, name: string, space: string, freeBytes = 40): HostPool => ({
  host,
  name,
  type: "dir",
  path: `/${name}`,
  isActive: true,
  capacityBytes: 100,
  freeBytes,
  space,
  folder: `${space} ${name}`,
});
const disks = (number: number, ...paths: readonly string[]) => ({
  vm: vmId(`00000000-0000-4000-8000-00000000000${number}`),
  name: `vm${number}`,
  snapshotCount: 1,
  checkpointCount: null,
  disks: paths.map((path, at) => ({
    target: `vd${"ab"[at]}`,
    device: "disk",
    backing: { kind: "file", path } as const,
    format: "qcow2",
    isReadOnly: false,
    capacityBytes: 30,
    allocatedBytes: 10,
  })),
});
const none = { proofs: [], histories: [], nowMs: 0 };

it("a folder that two hosts share is one storage pool, and its disks are counted once", () => {
  const { pools, disks: uses } = viewStorage({
    ...none,
    pools: [pool(h2, "nas", "nas"), pool(h1, "nas", "nas"), pool(h1, "local", "a", 5)],
    disks: new Map([
      [h1, [disks(1, "/nas/1.qcow2", "/local/1.qcow2")]],
      [h2, [disks(2, "/nas/1.qcow2"), disks(3, "/else/3.qcow2")]],
    ]),
  });
  expect(pools.map(({ id, hosts, promisedBytes, diskCount }) => [id, hosts, promisedBytes, diskCount])).toEqual([
    ["h1/local", [h1], 20, 1],
    ["h1/nas", [h1, h2], 20, 2],
  ]);
  expect(uses.map(({ vmName, pool: id, usedBy }) => [vmName, id, usedBy.map((one) => one.vmName).join()])).toEqual([
    ["vm1", "h1/nas", "vm2"],
    ["vm1", "h1/local", ""],
    ["vm2", "h1/nas", "vm1"],
    ["vm3", null, ""],
  ]);
});

it("pools on one file system share its space, also if only a test file has proven this", () => {
  const on = (host: typeof h1, device: string) => ({
    host,
    observation: { bootId: host, place: { kind: "file", device, inode: "2", bytes: 0 } } as const,
  });
  const proof: FolderProof = { folder: "/vms", hosts: [on(h1, "9"), on(h2, "8")], provenAt: "", hasEqualInodes: true };
  const { pools } = viewStorage({
    ...none,
    proofs: [proof],
    pools: [pool(h1, "images", "h1 9"), pool(h1, "isos", "h1 9"), pool(h2, "images", "h2 8")],
    disks: new Map(),
  });
  expect(pools.map(({ id, hosts, sharesSpaceWith }) => [id, hosts.length, sharesSpaceWith])).toEqual([
    ["h1/images", 2, ["h1/isos"]],
    ["h1/isos", 1, ["h1/images"]],
  ]);
});

it("the disk of a migrating VM is listed and provisioned once, on the host that runs the VM", () => {
  const migrating = disks(1, "/nas/1.qcow2");
  const { pools, disks: uses } = viewStorage({
    ...none,
    pools: [pool(h1, "nas", "nas"), pool(h2, "nas", "nas")],
    disks: new Map([
      [h1, [migrating, disks(2, "/nas/2.qcow2")]],
      [h2, [migrating]],
    ]),
    runsOn: new Map([[migrating.vm, h2]]),
  });
  expect(uses.map(({ vmName, host }) => `${vmName} ${host}`)).toEqual(["vm1 h2", "vm2 h1"]);
  expect(pools).toMatchObject([{ diskCount: 2, provisionedBytes: 60 }]);
});
