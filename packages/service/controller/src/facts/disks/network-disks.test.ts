import { checkMove, checkStart, known, unknown } from "@trunkline/migration";
import { hostName, vmId } from "@trunkline/model";
import type { BackedUpVm, DiskBacking, VmDisk } from "@trunkline/model";
import type { HostFiles } from "@trunkline/ports";
import { expect, it } from "vitest";
import { filesOf } from "../../../../adapters/src/host/files/disk-host.fixture.ts";
import { disk, facts, vm } from "@trunkline/migration/testing";
import { whyNotItsDisks } from "../../definitions/judge-backed-up-disks.ts";
import { proveBackedUpDisks } from "./backed-up-disks.ts";
import { identifyDisks } from "./disk-identity.ts";
import { tryDisk } from "./disk-proofs.ts";

const never = new AbortController().signal;
const plain = filesOf({ bootId: "a", mounts: {} });
const ceph = (fsid: string, imageId = "10ab"): HostFiles => ({
  ...plain,
  identifyCephImage: async () => known({ fsid, imageId }),
});
const pool = (path: string): HostFiles => ({ ...plain, volumePath: async () => known(path) });
const lun = (portal: string, name: string, number = 1): HostFiles =>
  pool(`ip-${portal}:3260-iscsi-iqn.2026-01.org.example:${name}-lun-${number}`);

const network = (protocol: string, ...hosts: readonly string[]): DiskBacking => ({
  kind: "network",
  protocol,
  name: "vms/web1",
  hosts: hosts.map((name) => ({ name })),
  hasSecret: true,
});
const on = (backing: DiskBacking): VmDisk => disk({ backing });
const rbd = on(network("rbd"));
const volume = on({ kind: "volume", pool: "san", volume: "unit:0:0:1" });
const clone = disk({ backing: network("rbd", "192.0.2.1"), backingChain: [network("rbd")] });
const withoutImage: HostFiles = { ...plain, identifyCephImage: async () => known(null) };
const withoutPool: HostFiles = { ...plain, volumePath: async () => unknown("no pool") };
const [a, b] = ["192.0.2.1", "192.0.2.2"];

it.each<readonly [string, VmDisk, HostFiles | undefined, HostFiles | undefined, string | undefined]>([
  ["RBD with monitors", on(network("rbd", a)), plain, plain, undefined],
  ["RBD with monitors, on hosts without a shell", on(network("rbd", a)), undefined, undefined, undefined],
  ["RBD of the same cluster", rbd, ceph("one"), ceph("one"), undefined],
  ["RBD of another cluster", rbd, ceph("one"), ceph("two"), "other-disk"],
  ["RBD with another image ID", rbd, ceph("one"), ceph("one", "20cd"), "other-disk"],
  ["RBD of a cluster without the image", rbd, ceph("one"), withoutImage, "disk-reachable"],
  ["RBD without Ceph's tools on the target", rbd, ceph("one"), plain, "disk-reachable"],
  ["RBD without Ceph's tools on the source", rbd, plain, ceph("one"), "disk-reachable"],
  ["RBD without monitors and without a shell", rbd, undefined, undefined, "disk-reachable"],
  ["a backing image without monitors", clone, plain, plain, "disk-reachable"],
  ["another protocol without a server", on(network("sheepdog")), plain, plain, "disk-reachable"],
  ["a server on each host", on(network("gluster", "localhost")), plain, plain, "disk-reachable"],
  ["the same LUN", volume, lun(a, "one"), lun(a, "one"), undefined],
  ["a LUN of another iSCSI target", volume, lun(a, "one"), lun(a, "two"), "other-disk"],
  ["a LUN that is passed through", { ...volume, device: "lun" }, lun(a, "one"), lun(b, "one"), "disk-reachable"],
  ["another LUN", volume, lun(a, "one"), lun(a, "one", 2), "other-disk"],
  ["a LUN at another portal", volume, lun(a, "one"), lun(b, "one"), "disk-reachable"],
  ["a LUN of each host itself", volume, lun("127.0.0.1", "one"), lun("127.0.0.1", "one"), "disk-reachable"],
  ["the same Gluster file", volume, pool("gluster://nas/vms/a"), pool("gluster://nas/vms/a"), undefined],
  ["a volume whose path names no server", volume, pool("vms/a"), pool("vms/a"), "disk-reachable"],
  ["a volume whose pool does not answer", volume, lun(a, "one"), withoutPool, "disk-reachable"],
])("migration and failover agree, before and after the failure: %s", async (_, own, source, target, rule) => {
  const description = vm({ disks: [own] });
  const id = vmId("00000000-0000-4000-8000-000000000001");
  const disks = await identifyDisks(source, description, undefined, never);
  const kept = { vm: id, name: "web1", host: hostName("h1"), description, disks } as unknown as BackedUpVm;
  const definitions = { diskChanges: async () => [], folderProofs: async () => [] };
  const h2 = hostName("h2");
  const before = [await tryDisk({ source, target }, own, never)];
  const after = await proveBackedUpDisks({ world: { files: () => target }, definitions }, kept, h2, never);
  const blocks = [
    checkMove(facts({ vm: description, disks: before })),
    checkStart(facts({ vm: description, disks: before })),
    checkStart(facts({ vm: description, disks: after })),
  ].map((checks) => checks.find(({ severity }) => severity === "block")?.rule);
  expect(blocks).toEqual([rule, rule, rule]);
  expect(whyNotItsDisks(kept, after, h2) === null).toBe(rule === undefined);
});
