/** `failover prepare` with real sanlock, on an NFS export of the host h2 with root_squash. The tests build on each other. */
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { until } from "./testing/faults.fixture.ts";
import { guestHosts } from "./testing/guest-hosts.fixture.ts";
import { LeasedHosts, caseMs } from "./testing/leased-hosts.fixture.ts";

const path = "/mnt/leases";
const vmOnShare = `<domain type="qemu"><name>web</name><memory unit="MiB">16</memory><os><type>hvm</type></os><devices>
<disk type="file"><source file="/mnt/web.raw"/><target dev="vda" bus="virtio"/></disk></devices></domain>`;
const exportFolder = `install -d -o libvirt-qemu -m 755 /srv/vms
echo '/srv/vms 10.83.0.0/24(rw,root_squash,no_subtree_check,fsid=0)' >/etc/exports
printf '[nfsd]\\ngrace-time=10\\nlease-time=10\\n' >/etc/nfs.conf.d/short.conf
systemctl start nfs-server`;

/** Leaves out the definitions of VMs, and what the installation of packages changes: the packages stay installed. */
const filesOfEtc = String.raw`cd /etc; find . -path ./libvirt/qemu -prune -o \( -type f -exec md5sum {} + \) -o -printf '%p %l\n' |
  grep -vE '\./(default|init.d|rc..d|systemd/system/multi-user.target.wants)/([SK]01)?(sanlock|sanlk-resetd|wdmd)|\./(passwd|shadow|group|gshadow)-?$|ld.so.cache' | sort`;

describe.skipIf(process.getuid?.() !== 0)("leases on NFS with root_squash", { timeout: caseMs }, () => {
  const cluster = new LeasedHosts({ sectorBytes: 512, lacksSanlock: true });
  const prepare = async (...flags: readonly string[]): Promise<string> =>
    await cluster.trunkline("ha", "prepare", "h1", "--path", path, ...flags);
  let filesBefore: readonly string[];

  test("a folder of another user is refused before anything changes", async () => {
    await cluster.hosts.on("h2", exportFolder);
    // Without attribute caching, the hosts notice changes on the server at once.
    await cluster.onEach("mount -t nfs4 -o noac,lookupcache=none h2:/ /mnt");
    filesBefore = await cluster.onEach(filesOfEtc);
    await expect(prepare("--dry-run")).rejects.toThrow(/root_squash.*the owner sanlock/);
    await expect(prepare("--yes")).rejects.toThrow("nothing was changed");
    expect(await cluster.onEach(filesOfEtc)).toEqual(filesBefore);
    expect(await cluster.hosts.on("h1", "command -v sanlock || true")).toBe("");
  });

  test("a file of another user is refused, with the owner that it needs", async () => {
    await cluster.hosts.on("h2", "install -o libvirt-qemu -m 660 /dev/null /srv/vms/leases");
    await expect(prepare("--yes")).rejects.toThrow(/cannot read and write .* needs the owner \d+:\d+/);
    expect(await cluster.onEach(filesOfEtc)).toEqual(filesBefore);
  });

  test("the share is refused until a VM uses it", async () => {
    const user = await cluster.hosts.on("h1", "getent passwd sanlock | cut -d: -f3,4");
    await cluster.hosts.on("h2", `chown ${user} /srv/vms/leases`);
    await expect(prepare("--dry-run")).rejects.toThrow("but the VMs use block storage");
    await cluster.hosts.on("h2", "truncate -s 1M /srv/vms/web.raw");
    await cluster.hosts.on("h1", `echo '${vmOnShare}' | virsh define /dev/stdin`);
    await until(async () => (await cluster.trunkline("vm", "definition", "web").catch(() => "")).includes("web.raw"));
  });

  test("an empty file of the user sanlock gets the leases, although root cannot read it", async () => {
    await expect(cluster.hosts.on("h1", `cat ${path}`)).rejects.toThrow("Permission denied");
    expect(JSON.parse(await prepare("--dry-run", "--json"))).toMatchObject({ hosts: [{ createsLeases: true }] });
    await cluster.prepare(path);
  });

  test("ha prepare --undo restores every file, and restarts nothing", async () => {
    const before = await cluster.lives();
    await cluster.trunkline("ha", "prepare", ...guestHosts, "--undo", "--yes");
    expect(await cluster.onEach(filesOfEtc)).toEqual(filesBefore);
    expect(await cluster.onEach("dpkg --verify sanlock sanlk-reset; sanlock client gets")).toEqual(["", ""]);
    expect((await cluster.status()).protection?.map(({ by }) => by)).toEqual(["person", "person"]);
    await sleep(90_000);
    expect(await cluster.lives()).toEqual(before);
  });

  test("the user sanlock creates the file in a folder of its own", async () => {
    await cluster.hosts.on("h2", "rm /srv/vms/leases && chown sanlock: /srv/vms && chmod 770 /srv/vms");
    expect(await prepare("--yes")).toContain("h1 renews its lease");
  });
});
