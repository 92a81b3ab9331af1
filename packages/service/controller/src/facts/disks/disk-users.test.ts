import { hostName, vmId } from "@trunkline/model";
import type { DiskBacking } from "@trunkline/model";
import type { VmImages, World } from "@trunkline/ports";
import { describe, expect, it } from "vitest";
import { mounted, filesOf } from "../../../../adapters/src/host/files/disk-host.fixture.ts";
import type { DiskHost } from "../../../../adapters/src/host/files/disk-host.fixture.ts";
import { otherUsersOf } from "./disk-users.ts";

const path = "/vms/quorum.raw";
const self = { id: vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef"), host: hostName("h1") };
const other = vmId("00000000-0000-4000-8000-000000000002");
const file = (at: string): DiskBacking => ({ kind: "file", path: at });
const uses = (vm: VmImages["vm"], name: string, ...images: readonly DiskBacking[]): VmImages => ({ vm, name, images });

interface Host {
  /** Undefined: its libvirt does not answer. */
  readonly images?: readonly VmImages[];
  readonly shell?: DiskHost;
}

async function usersOf(hosts: Readonly<Record<string, Host>>) {
  const world = {
    inventory: { hosts: Object.keys(hosts).map((name) => ({ name })) },
    clock: { deadline: () => new AbortController().signal },
    hypervisor: (host: string) => ({
      imagesInUse: async () => {
        const images = hosts[host]?.images;
        return images === undefined
          ? await Promise.reject(new Error("connection refused"))
          : await Promise.resolve(images);
      },
    }),
    files: (host: string) => {
      const shell = hosts[host]?.shell;
      return shell === undefined ? undefined : filesOf(shell);
    },
  } as unknown as World;
  return await otherUsersOf(world, { ...self, path }, new AbortController().signal);
}

const store = new Map([["quorum.raw", { inode: 7, content: "" }]]);
const on = (bootId: string, type: string, source: string, files = store): DiskHost => ({
  bootId,
  mounts: { "/vms": mounted(type, source, files) },
});
const nfs = "10.0.0.9:/vms";

describe("other VMs that use a disk", () => {
  it("are found on the VM's own host, by path or as a backing image, without the VM itself", async () => {
    const images = [uses(self.id, "sql1", file(path)), uses(other, "sql2", file("/vms/top.qcow2"), file(path))];
    expect(await usersOf({ h1: { images } })).toEqual({ vms: [{ name: "sql2", host: "h1" }], unasked: [] });
  });

  it("are found under another path of the same file", async () => {
    const refuses: DiskHost["refuses"] = (command) =>
      command.some((word) => word.endsWith("%n"))
        ? { status: 0, stdout: `52:7 ${path}\n52:7 /links/q\n52:8 /vms/else.raw\n`, stderr: "" }
        : undefined;
    const images = [uses(other, "sql2", file("/links/q")), uses(other, "web1", file("/vms/else.raw"))];
    const found = await usersOf({ h1: { images, shell: { ...on("a", "ext4", "/dev/vda1"), refuses } } });
    expect(found).toEqual({ vms: [{ name: "sql2", host: "h1" }], unasked: [], mayBeShared: false });
  });

  it.each([
    ["the disk", "", `stat: cannot statx '${path}': Stale file handle`, ["h1"]],
    ["another image", `52:7 ${path}\n`, "stat: cannot statx '/links/q': Input/output error", ["h1"]],
    ["a missing image", `52:7 ${path}\n`, "stat: cannot statx '/links/q': No such file or directory", []],
    ["a missing disk", "52:8 /links/q\n", `stat: cannot statx '${path}': No such file or directory`, []],
  ])("remain unknown after a failed stat, unless the file is missing: %s", async (_, stdout, stderr, unasked) => {
    const refuses: DiskHost["refuses"] = (command) =>
      command.some((word) => word.endsWith("%n")) ? { status: 1, stdout, stderr } : undefined;
    const images = [uses(other, "sql2", file("/links/q"))];
    const found = await usersOf({ h1: { images, shell: { ...on("a", "ext4", "/dev/vda1"), refuses } } });
    expect(found.unasked.map(({ host }) => host)).toEqual(unasked);
  });

  it("are found on other hosts that share the file, but not on hosts with a local file of the same name", async () => {
    const images = [uses(other, "sql2", file(path))];
    const own = new Map([["quorum.raw", { inode: 9, content: "" }]]);
    const found = await usersOf({
      h1: { images: [], shell: on("a", "nfs4", nfs) },
      h3: { images, shell: on("b", "nfs4", nfs) },
      h4: { images, shell: on("c", "ext4", "/dev/vda1", own) },
    });
    expect(found).toMatchObject({ vms: [{ name: "sql2", host: "h3" }], mayBeShared: true });
    expect(found.unasked.map(({ host }) => host)).not.toContain("h3");
  });

  it("remain unknown on hosts that do not answer", async () => {
    const found = await usersOf({ h1: { images: [], shell: on("a", "nfs4", nfs) }, h3: {} });
    expect(found).toEqual({ vms: [], unasked: [{ host: "h3", why: "connection refused" }], mayBeShared: true });
    expect((await usersOf({ h1: {} })).unasked).toMatchObject([{ host: "h1" }]);
  });
});
