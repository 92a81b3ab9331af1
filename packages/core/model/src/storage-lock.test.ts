import { expect, it } from "vitest";
import { isStorageLocked, storageLockOf } from "./storage-lock.ts";
import type { DiskBacking } from "./records/vm-details.ts";

const network = (protocol: string): DiskBacking => ({
  kind: "network",
  protocol,
  name: "d",
  hosts: [],
  hasSecret: false,
});

it.each<readonly [DiskBacking, string]>([
  [{ kind: "file", path: "/srv/web1.qcow2" }, "qemu"],
  [{ kind: "block", path: "/dev/mapper/web1" }, "none"],
  [{ kind: "volume", pool: "fast", volume: "web1" }, "unknown"],
  [network("iscsi"), "none"],
  [network("rbd"), "none"],
  [network("gluster"), "unknown"],
  [{ kind: "empty" }, "not-needed"],
])("finds the lock of %o", (backing, lock) => {
  expect(storageLockOf({ backing, isReadOnly: false }).lock).toBe(lock);
  expect(storageLockOf({ backing, isReadOnly: true }).lock).toBe("not-needed");
});

it.each([
  `internal error: process exited while connecting to monitor: -blockdev {"driver":"qcow2"}: Failed to get "write" lock\nIs another process using the image [/srv/a.qcow2]?`,
  `Failed to get "consistent read" lock`,
  `Failed to get shared "write" lock`,
  `Failed to get shared "consistent read" lock`,
  `Failed to get "resize" lock: Resource temporarily unavailable`,
  `Failed to lock byte 100`,
  `resource busy: Lockspace resource '/srv/a.qcow2' is locked`,
  `resource busy: Failed to acquire lock: error -243`,
])("a disk is locked: %s", (message) => {
  expect(isStorageLocked(message)).toBe(true);
});

it.each([
  "Could not open '/srv/a.qcow2': No such file or directory",
  "Timed out during operation: cannot acquire state change lock (held by monitor=remoteDispatchDomainCreateWithFlags)",
  "cannot lock memory: Cannot allocate memory",
])("no disk is locked: %s", (message) => {
  expect(isStorageLocked(message)).toBe(false);
});
