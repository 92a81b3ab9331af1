import { hostName } from "@trunkline/model";
import type { DiskBacking } from "@trunkline/model";
import { expect, it } from "vitest";
import { checkDisksOfStart } from "./start-disks.ts";
import type { StartOnHost } from "./start-disks.ts";

const never = new AbortController().signal;
const host = hostName("h1");

async function check(backing: DiskBacking, { minor = 0 } = {}): Promise<readonly string[]> {
  const hypervisor = () => ({
    storagePools: async () => [
      { name: "ceph", type: "rbd" },
      { name: "images", type: "dir" },
    ],
  });
  const start = {
    world: { hypervisor },
    snapshot: {
      hosts: [{ name: host, figures: { libvirtVersion: { major: 9, minor, patch: 0 } } }],
    },
    vm: { id: "1", name: "web", disks: [{ target: "vda", device: "disk", isReadOnly: false, backing }] },
    host,
  };
  return await checkDisksOfStart(start as unknown as StartOnHost, never);
}

it("refuses a volume of an RBD pool on libvirt 9.0, and warns on later versions", async () => {
  const volume = { kind: "volume", pool: "ceph", volume: "web" } as const;
  await expect(check(volume)).rejects.toMatchObject({ code: "vm.no-place" });
  expect(await check(volume, { minor: 1 })).toEqual([expect.stringContaining("may refuse")]);
  expect(await check({ ...volume, pool: "images" })).toEqual([]);
});
