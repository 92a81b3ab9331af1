import type { PlacedVm } from "@trunkline/migration";
import type { Inventory } from "@trunkline/model";
import { expect, test } from "vitest";
import { sampleImages } from "./host-checks.ts";

const vmOn = (host: string, path: string): PlacedVm =>
  ({ host, vm: { disks: [{ backing: { kind: "file", path } }] } }) as unknown as PlacedVm;

test.each([
  ["a folder that has two names", { "/vms": "/mnt" }, vmOn("h2", "/mnt/a"), ["/vms/b"]],
  ["an image that a host has elsewhere", { "/vms/a": "/nfs/a" }, vmOn("h1", "/vms/a"), ["/vms/a", "/vms/b"]],
])("the sample images of %s", (_, storage, vm, paths) => {
  const inventory = { hosts: [{ name: "h1" }, { name: "h2", names: { storage } }] } as unknown as Inventory;
  expect(sampleImages([vm, vmOn("h1", "/vms/b")], inventory)).toEqual(paths.map((path) => ({ kind: "file", path })));
});
