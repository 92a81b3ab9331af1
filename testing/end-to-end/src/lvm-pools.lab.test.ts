/**
 * LVM pools on complete hosts, for a user with sudo. Each host has its own volume group with the same name. The other
 * pool is on NFS with root_squash. The tests build on each other.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { ensureCompleteRoot } from "@trunkline/lab";
import type { DiskMoveReport, LeftoverStatus, MoveReport, StoragePool } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CompleteHosts, completeHostsMs, linesOf } from "./testing/complete-hosts.fixture.ts";
import type { Administrator, DryRun } from "./testing/complete-hosts.fixture.ts";
import { countingGuestXml, installCountingGuest, readCountedDisk } from "./testing/counting-guest.fixture.ts";
import type { CountedDisk } from "./testing/counting-guest.fixture.ts";

const run = promisify(execFile);

/** Unpacks the packages on this machine, because dpkg takes minutes on an emulated host. Arguments: root, folder. */
const packLvm = `cd "$2"; mkdir changes work root files
mount -t overlay lvm -o "lowerdir=$1,upperdir=changes,workdir=work" root
chroot root sh -ec 'apt-get -qq update; apt-get -qqy --download-only --no-install-recommends install lvm2 libvirt-daemon-driver-storage-logical'
for deb in root/var/cache/apt/archives/*.deb; do dpkg-deb --extract "$deb" files; done
tar -C files -cf lvm.tar --exclude=usr/share --exclude='pdata_tools' etc usr`;

/** The hosts run no udev, so LVM must create the device nodes itself. */
const createPools = `modprobe --all loop dm-mod dm-thin-pool
echo 'activation { udev_sync = 0 udev_rules = 0 monitoring = 0 } global { thin_check_executable = "" }' >/etc/lvm/lvmlocal.conf
truncate -s 600M /srv/group
vgcreate vg "$(losetup --find --show /srv/group)"
pid=$(cat /run/libvirtd.pid); kill $pid; while kill -0 $pid 2>/dev/null; do sleep 0.2; done
libvirtd --daemon
virsh 'pool-create-as vg logical --target /dev/vg; pool-create-as nfs dir --target /srv/vms'`;

/** A second group, whose free extents are full of old data. Its thin pool hides this data only if it zeroes new chunks. */
const createUsedGroup = (extent: string, zeroes: "y" | "n"): string => `tr '\\0' x </dev/zero | head -c 252M >/srv/used
vgcreate -s ${extent} used "$(losetup --find --show /srv/used)"
lvcreate --yes --thin --size 96M --zero ${zeroes} used/data
virsh pool-create-as used logical --target /dev/used`;

const diskBytes = 16 * 2 ** 20;

const asQemu = "setpriv --reuid libvirt-qemu --regid libvirt-qemu --clear-groups";

describe.runIf(process.getuid?.() === 0)("LVM pools", { timeout: completeHostsMs }, () => {
  const hosts = new CompleteHosts();
  const folder = mkdtempSync(join(tmpdir(), "tl-lvm-"));
  let admin: Administrator;

  beforeAll(async () => {
    const root = await ensureCompleteRoot();
    await Promise.all([
      hosts.up("complete-hosts"),
      run("unshare", ["--mount", "sh", "-ec", packLvm, "sh", root, folder]),
    ]);
    await hosts.lab.on("kvm1", "virsh 'destroy db1; destroy app1; undefine app1'");
    const prepared = hosts.lab.topology.hosts.map(async (host) => {
      const unpack = [...hosts.lab.machineCommand(host), "tar", "-C", "/", "-x", "--skip-old-files"];
      await run("sh", ["-c", 'exec "$@" <"$0"', join(folder, "lvm.tar"), ...unpack]);
      await hosts.lab.on(host, createPools);
      await hosts.lab.on(host, host === "kvm1" ? createUsedGroup("4M", "y") : createUsedGroup("12M", "n"));
    });
    await Promise.all(prepared);
    admin = hosts.newAdministrator();
    await admin.addHosts();
  }, completeHostsMs);

  afterAll(async () => {
    await hosts.down();
    await hosts.removeVmsAndPools();
    rmSync(folder, { recursive: true });
  }, completeHostsMs);

  async function expectMove(vm: string, to: string, path: string): Promise<void> {
    const { json, stderr } = await admin.tries("disk", "move", vm, "vda", "--to", to, "--json");
    const { outcome, failure, uses, checks = [] } = (json ?? {}) as Partial<DiskMoveReport>;
    const blocks = linesOf(checks.filter(({ severity }) => severity === "block"));
    expect({ outcome, failure, uses, blocks, stderr }).toEqual({
      outcome: "completed",
      failure: null,
      uses: path,
      blocks: "",
      stderr,
    });
    expect(await hosts.lab.on("kvm1", `virsh domblklist ${vm} --inactive`)).toContain(path);
  }

  /** qemu-io fails if it reads another pattern than the first test wrote. */
  const readPattern = async (path: string, user = ""): Promise<string> =>
    await hosts.lab.on("kvm1", `${user} qemu-io -U -r -f raw -c 'read -P 7 1M 1M' ${path}`);

  /** Migrates the VM with its disk. @returns the new device. */
  async function expectMigration(vm: string, to: "kvm1" | "kvm2", ...options: readonly string[]): Promise<string> {
    const { json, stderr } = await admin.tries(
      "migrate",
      vm,
      "--to",
      to,
      "--copy-storage",
      "full",
      "--json",
      ...options,
    );
    const { outcome, failure, checks = [] } = (json ?? {}) as Partial<MoveReport>;
    const blocks = linesOf(checks.filter(({ severity }) => severity === "block"));
    expect({ outcome, failure, blocks, stderr }).toEqual({ outcome: "completed", failure: null, blocks: "", stderr });
    return await hosts.lab.on(to, `virsh domblklist ${vm} --inactive | awk '$1 == "vda" { print $2 }'`);
  }

  async function countedOn(host: "kvm1" | "kvm2", device: string): Promise<CountedDisk> {
    const read = `dd if=${device} bs=${diskBytes} count=1 iflag=direct status=none | gzip -1 | base64`;
    return readCountedDisk(gunzipSync(Buffer.from(await hosts.lab.on(host, read), "base64")));
  }

  test.each([
    ["thick", `--size ${diskBytes}b used`, ""],
    ["thin", `--virtualsize ${diskBytes}b --thin used/data`, "data"],
  ])("a writing guest on a %s volume migrates to another group and back", async (vm, size, thinPool) => {
    const first = `/dev/used/${vm}`;
    await hosts.lab.on(
      "kvm1",
      `lvcreate --yes --name ${vm} ${size}; dd if=/dev/zero of=${first} bs=${diskBytes} count=1 status=none
${installCountingGuest(first)}; echo '${countingGuestXml(vm, first)}' >/run/${vm}.xml; virsh 'define /run/${vm}.xml; start ${vm}'`,
    );
    const second = await expectMigration(vm, "kvm2");
    // The volume on kvm2 has larger extents, whose rest the guest must not see.
    expect(await hosts.lab.on("kvm2", `virsh domblkinfo ${vm} vda`)).toMatch(new RegExp(`Capacity: +${diskBytes}\\b`));
    const third = await expectMigration(vm, "kvm1");
    await hosts.lab.on("kvm1", `virsh destroy ${vm}`);
    const fourth = await expectMigration(vm, "kvm2", "--allow-offline");
    expect([second, third, fourth]).toEqual([first, `${first}-vda`, `${first}-vda`]);
    expect(await hosts.lab.on("kvm2", `lvs --noheadings -o pool_lv ${second} ${fourth} | xargs`)).toBe(
      `${thinPool} ${thinPool}`.trim(),
    );
    const disks = [
      await countedOn("kvm1", first),
      await countedOn("kvm2", second),
      await countedOn("kvm1", third),
      await countedOn("kvm2", fourth),
    ];
    console.info(vm, disks);
    expect(disks.map(({ isRestEmpty }) => isRestEmpty)).toEqual([true, true, true, true]);
    const [left = 0, leftAgain = 0, last = 0, copied] = disks.map(({ records }) => records);
    expect([left > 0, leftAgain > left, last > leftAgain, copied]).toEqual([true, true, true, last]);
    await hosts.lab.on("kvm2", `virsh 'start ${vm} --paused; destroy ${vm}; undefine ${vm}'`);
  });

  test("the disk of a stopped VM moves from NFS to a logical volume", async () => {
    // An emulated host needs seconds to read each volume group, and no later test uses this one.
    for (const host of hosts.lab.topology.hosts) await hosts.lab.on(host, "virsh pool-destroy used");
    await hosts.lab.on("kvm1", `${asQemu} qemu-io -c 'write -P 7 1M 1M' /srv/vms/db1.qcow2`);
    await expectMove("db1", "vg", "/dev/vg/db1");
    expect(await readPattern("/dev/vg/db1")).toContain("read 1048576/1048576 bytes");
  });

  test("the disk of a running VM moves to a logical volume", async () => {
    await expectMove("web1", "vg", "/dev/vg/web1");
    expect(await hosts.lab.on("kvm1", "virsh domblklist web1")).toContain("/dev/vg/web1");
  });

  test("a logical volume with the same name in another group blocks a migration, also with copies", async () => {
    await hosts.lab.on("kvm2", "virsh vol-create-as vg web1 64M");
    for (const options of [[], ["--copy-storage", "full"]]) {
      const { json } = await admin.tries("migrate", "web1", "--to", "kvm2", "--dry-run", "--json", ...options);
      const blocks = (json as DryRun).checks.filter(({ severity }) => severity === "block");
      console.info(linesOf(blocks));
      expect(linesOf(blocks)).toContain("/dev/vg/web1");
    }
  });

  test("each volume group is listed with its own free space", async () => {
    const { pools } = (await admin.runs("storage", "list", "--json")).json as {
      readonly pools: readonly StoragePool[];
    };
    for (const host of hosts.lab.topology.hosts) {
      const freeBytes = Number(await hosts.lab.on(host, "vgs --noheadings --nosuffix --units b -o vg_free vg"));
      expect(pools.find(({ id }) => id === `${host}/vg`)).toMatchObject({ hosts: [host], freeBytes });
    }
  });

  test("the disk of a stopped VM moves from a logical volume to NFS, and the VM starts", async () => {
    await expectMove("db1", "nfs", "/srv/vms/db1-vda.raw");
    expect(await readPattern("/srv/vms/db1-vda.raw", asQemu)).toContain("read 1048576/1048576 bytes");
    await hosts.lab.on("kvm1", "virsh start db1");
    expect(await hosts.answers("10.91.120.52")).toBe(true);
  });

  test("the old image on NFS, which only QEMU's user may read, is deleted", async () => {
    await expectMove("db1", "vg", "/dev/vg/db1-vda");
    const { leftovers } = (await admin.runs("disk", "leftovers", "--json")).json as {
      readonly leftovers: readonly LeftoverStatus[];
    };
    const leftover = leftovers.find(({ path }) => path === "/srv/vms/db1-vda.raw");
    await admin.runs("disk", "leftovers", "--remove", leftover?.id ?? "");
    expect(await hosts.lab.on("sw", "ls /srv/export")).not.toContain("db1-vda.raw");
    // No later test needs this guest, which takes a seventh of a processor even when it is idle.
    await hosts.lab.on("kvm1", "virsh destroy db1");
  });

  test("the disk of a running VM moves to a qcow2 image on NFS, unless a file has its name", async () => {
    const words = ["disk", "move", "web1", "vda", "--to", "nfs", "--format", "qcow2", "--json"];
    const { to } = (await admin.runs(...words, "--dry-run")).json as DiskMoveReport;
    await hosts.lab.on("kvm1", `${asQemu} sh -c 'umask 077; echo text >${to.path}'`);
    const { checks } = (await admin.tries(...words, "--dry-run")).json as DryRun;
    expect(linesOf(checks)).toContain("block disk-place");
    await hosts.lab.on("kvm1", `${asQemu} rm ${to.path}`);
    expect((await admin.runs(...words)).json).toMatchObject({ outcome: "completed", uses: to.path });
  });
});
