/** Disks without a path. Each Ceph cluster has one pool, and a host opens every RBD image in its own cluster. */
import type { NetworkBacking } from "@trunkline/model";
import type { DiskImageRef } from "@trunkline/ports";

/** Name of the Ceph pool, and of the hosts' storage pool for it. */
export const cephPool = "ceph";

export const isCephPath = (path: string): boolean => path.startsWith("rbd:");

/** @param name that of a pool or an image. */
export const cephBacking = (name: string, namesMonitor = true): NetworkBacking => ({
  kind: "network",
  protocol: "rbd",
  name,
  hosts: namesMonitor ? [{ name: "monitor" }] : [],
  hasSecret: false,
});

export const imageRefOf = (path: string, format: string, namesMonitor = true): DiskImageRef =>
  isCephPath(path)
    ? { kind: "network", path, format: "raw", ceph: cephBacking(path.slice("rbd:".length), namesMonitor) }
    : { kind: "file", path, format };
