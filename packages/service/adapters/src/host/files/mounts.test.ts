import { expect, it } from "vitest";
import { numberOf } from "./identify-files.ts";
import { mountOf, sharedMountsIn } from "./mounts.ts";

it("a mounted share is identified by data that is the same on every host", () => {
  const share = (type: string, source: string, options = "rw", root = "/") =>
    mountOf(String.raw`36 29 0:52 ${root} /my\040vms rw,relatime shared:1 - ${type} ${source} ${options}`)?.share;
  expect(share("nfs4", "nas:/vms", "rw,vers=4.2,addr=192.0.2.9")).toBe("NFS 192.0.2.9:/vms");
  expect(share("nfs4", "[2001:db8::9]:/vms")).toBe("NFS [2001:db8::9]:/vms");
  expect(share("nfs", "nas:/vms", "rw,addr=192.0.2.9", String.raw`/a\040b`)).toBe("NFS 192.0.2.9:/vms/a b");
  expect(share("cifs", "//nas/vms", "rw,addr=192.0.2.9")).toBe("SMB 192.0.2.9:/vms");
  expect(share("cifs", "//nas/vms", "rw,noserverino")).toBeUndefined();
  expect(share("nfs4", "localhost:/vms", "rw,addr=127.0.0.1")).toBeUndefined();
  expect(share("fuse.glusterfs", "localhost:/vms")).toBe("GlusterFS /vms");
  expect(share("ext4", "/dev/vda1")).toBeUndefined();
});

it("a device number is converted to the format of /proc/self/mountinfo", () => {
  expect([65_024, 52, 2_097_163, 66_311].map((number) => numberOf(String(number)))).toEqual([
    "254:0",
    "0:52",
    "0:523",
    "259:7",
  ]);
});

it("shared file systems are distinguished from local ones, also with spaces in their names", () => {
  const mounts = [
    "/dev/sda1 / ext4 rw 0 0",
    String.raw`nas:/export/vm\040disks /srv/vm\040disks nfs4 rw,vers=4.2 0 0`,
    "10.0.0.1,10.0.0.2:/ /mnt/ceph ceph rw 0 0",
    "tmpfs /run tmpfs rw 0 0",
  ];
  expect(sharedMountsIn(mounts.join("\n"))).toEqual([
    { folder: "/srv/vm disks", source: "nas:/export/vm disks", type: "nfs4" },
    { folder: "/mnt/ceph", source: "10.0.0.1,10.0.0.2:/", type: "ceph" },
  ]);
});
