import { hostName } from "@trunkline/model";
import type { DiskBacking } from "@trunkline/model";
import { expect, it } from "vitest";
import { checkDisksOfStart } from "./start-disks.ts";
import type { StartOnHost } from "./start-disks.ts";

const never = new AbortController().signal;
const host = hostName("h1");
const image = (port?: number): DiskBacking => ({
  kind: "network",
  protocol: "rbd",
  name: "vms/web",
  hosts: [{ name: "mon", port }],
  hasSecret: false,
});

async function check(backing: DiskBacking, { power = "running", minor = 0 } = {}): Promise<readonly string[]> {
  const hypervisor = (name: string) => ({
    storagePools: async () => [
      { name: "ceph", type: "rbd" },
      { name: "images", type: "dir" },
    ],
    imagesInUse: async () => (name === host ? [] : [{ vm: "2", name: "twin", images: [image(6789)] }]),
  });
  const start = {
    world: {
      inventory: { hosts: [{ name: host }, { name: "h2" }] },
      clock: { deadline: () => never },
      files: () => undefined,
      hypervisor,
    },
    snapshot: {
      hosts: [{ name: host, figures: { libvirtVersion: { major: 9, minor, patch: 0 } } }],
      vms: [{ name: "twin", host: "h2", power }],
    },
    vm: { id: "1", name: "web", disks: [{ target: "vda", device: "disk", isReadOnly: false, backing }] },
    host,
  };
  return await checkDisksOfStart(start as unknown as StartOnHost, never);
}

it("warns if a running VM uses the same RBD image, however it names the monitor", async () => {
  expect(await check(image())).toEqual([expect.stringMatching(/^twin runs on h2 with rbd:vms\/web/)]);
  expect(await check(image(), { power: "shutoff" })).toEqual([]);
});

it("refuses a volume of an RBD pool on libvirt 9.0, and warns on later versions", async () => {
  const volume = { kind: "volume", pool: "ceph", volume: "web" } as const;
  await expect(check(volume)).rejects.toMatchObject({ code: "vm.no-place" });
  expect(await check(volume, { minor: 1 })).toEqual([expect.stringContaining("may refuse")]);
  expect(await check({ ...volume, pool: "images" })).toEqual([]);
});
