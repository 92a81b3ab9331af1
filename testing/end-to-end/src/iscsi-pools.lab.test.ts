/**
 * A VM on a volume of an iscsi-direct pool, with tgt on the administrator's machine. On kvm3, the pool with the same name
 * leads to another target. The tests build on each other.
 */
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { DiskMovePreview, FailoverStatus, StoragePool } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { until } from "./testing/faults.fixture.ts";
import { labCommands } from "./testing/lab-commands.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";

const name = `san${process.pid}`;
const portal = "192.168.10.9";
const iqn = "iqn.2026-01.trunkline.lab";
const targetOf = { kvm1: "own", kvm2: "own", kvm3: "other" } as const;
const lunBytes = 2 ** 28;
/** The controller outlives all tests. */
const controllerMs = 3_600_000;

const startTargets = `export TGT_IPC_SOCKET=/srv/tgtd.ipc
setsid tgtd -f --iscsi portal=${portal}:3260 >/dev/null 2>&1 &
echo $! >/srv/tgtd.pid
for try in $(seq 100); do tgtadm --op show --mode sys >/dev/null 2>&1 && break; sleep 0.2; done
id=0
for target in own other; do
  id=$((id + 1))
  truncate -s ${lunBytes} /srv/$target
  tgtadm --lld iscsi --op new --mode target --tid $id -T ${iqn}:$target
  tgtadm --lld iscsi --op new --mode logicalunit --tid $id --lun 1 -b /srv/$target
  tgtadm --lld iscsi --op bind --mode target --tid $id -I ALL
done`;

/** A file server that a test can stop. This kernel may lack NFS, and a stopped FUSE server blocks readers in the same way. */
const startFileServer = `mkdir /srv/served; truncate -s 8M /srv/data; touch /srv/served/data
qemu-storage-daemon --daemonize --pidfile /srv/server.pid --blockdev driver=file,node-name=data,filename=/srv/data \\
  --export type=fuse,id=data,node-name=data,mountpoint=/srv/served/data,writable=on`;

describe.runIf(process.getuid?.() === 0)("a VM on an iSCSI pool", { timeout: 900_000 }, () => {
  let lab: Lab;
  let controller: RunningCommand | undefined;
  const { tryOn, on, trunkline, blocksOf, alarmsOf, expectIntact, failHost } = labCommands(() => lab, ["app1"]);

  const define = async (xml: string, command = "define"): Promise<string> =>
    await on("kvm1", "sh", "-c", 'echo "$0" | virsh "$1" /dev/stdin', xml, command);

  beforeAll(async () => {
    await labUp({ name, topology: "linux-hosts" });
    lab = openLab(name);
    await on("adm", "sh", "-ec", startTargets);
    for (const [host, target] of Object.entries(targetOf)) {
      const source = ["--source-host", portal, "--source-dev", `${iqn}:${target}`];
      await virsh(
        lab,
        host,
        "pool-create-as",
        "san",
        "iscsi-direct",
        ...source,
        "--source-initiator",
        `${iqn}:${host}`,
      );
    }
    for (const vm of ["app1", "app2"]) await virsh(lab, "kvm1", "destroy", vm);
    await virsh(lab, "kvm1", "undefine", "app2");
    // A failover holds back VMs that their failed host would start again.
    await virsh(lab, "kvm1", "autostart", "--disable", "app1");
    const disk = `<disk type="volume"><driver type="raw" cache="none"/><source pool="san" volume="unit:0:0:1"/><target dev="vda" bus="virtio"/></disk>`;
    await define((await virsh(lab, "kvm1", "dumpxml", "app1")).replace(/<disk [^]*?<\/disk>/, disk));
    await virsh(lab, "kvm1", "start", "app1");
    await on("kvm1", "sh", "-ec", startFileServer);
    const served = `<disk type="file"><driver type="raw"/><source file="/srv/served/data"><seclabel model="dac" relabel="no"/></source><target dev="vda" bus="virtio"/></disk>`;
    await on("kvm1", "chmod", "666", "/srv/served/data");
    await define(
      `<domain type="qemu"><name>filer</name><memory unit="MiB">32</memory><os><type>hvm</type></os><devices>${served}</devices></domain>`,
      "create",
    );
    await on("kvm1", "sh", "-ec", "mkdir /srv/files; virsh pool-create-as files dir --target /srv/files");
    await on("adm", "trunkline", "host", "add", ...Object.keys(targetOf));
    controller = new RunningCommand(["serve", "--port", "0"], {}, lab.machineCommand("adm"), controllerMs);
    await until(async () => (await tryOn("adm", "trunkline", "ha", "status")).code === 0);
    await expectIntact("app1");
  }, 900_000);

  afterAll(async () => {
    await controller?.killed();
    await labDown({ name });
  });

  test("a disk move out of the pool reckons with the full size, and one into the pool is refused", async () => {
    const { outcome, room } = await trunkline<DiskMovePreview>(
      "disk",
      "move",
      "app1",
      "vda",
      "--to",
      "files",
      "--dry-run",
    );
    expect([outcome, room?.neededBytes]).toEqual(["ready", lunBytes]);
    const { stderr } = await tryOn("adm", "trunkline", "disk", "move", "filer", "vda", "--to", "san", "--dry-run");
    expect(stderr).toContain("of the type iscsi-direct");
  });

  test("an alarm names the disks on a stalled target and on a stalled file server, and no query blocks QEMU", async () => {
    const signalServers = async (signal: string): Promise<void> => {
      await on("adm", "sh", "-c", 'kill -s "$0" "$(cat /srv/tgtd.pid)"', signal);
      await on("kvm1", "sh", "-c", 'kill -s "$0" "$(cat /srv/server.pid)"', signal);
    };
    await signalServers("STOP");
    try {
      const queries = [
        ["disk", "list"],
        ["vm", "show", "app1"],
        ["vm", "show", "filer"],
        ["migrate", "app1", "--to", "kvm2", "--copy-storage", "full", "--dry-run"],
      ];
      await Promise.all(queries.map(async (words) => await tryOn("adm", "trunkline", ...words)));
      await until(async () => (await alarmsOf("storage-silent")).length === 2);
      for (const vm of ["app1", "filer"]) {
        expect(await alarmsOf("storage-silent")).toContain(`the storage of the disk vda of ${vm} does not answer`);
        expect(await virsh(lab, "kvm1", "qemu-monitor-command", vm, "query-status")).toContain('"running":true');
      }
      await on("adm", "ping", "-c", "1", "-W", "30", "192.168.30.61");
    } finally {
      await signalServers("CONT");
    }
    await until(async () => (await alarmsOf("storage-silent")).length === 0);
    await virsh(lab, "kvm1", "destroy", "filer");
    await expectIntact("app1");
  });

  test("the pool does not count as full", async () => {
    const { pools } = await trunkline<{ readonly pools: readonly StoragePool[] }>("storage", "list");
    expect(pools.filter((pool) => pool.name === "san").map(({ freeBytes }) => freeBytes)).toEqual([null, null, null]);
    expect((await alarmsOf("storage-filling")).filter((title) => title.includes("san"))).toEqual([]);
  });

  test("another LUN behind the same names blocks a migration, and the same LUN does not", async () => {
    expect(await blocksOf("migrate", "app1", "--to", "kvm3")).toEqual([
      expect.stringMatching(/^other-disk: .*:other-lun-1/),
    ]);
    expect(await trunkline("migrate", "app1", "--to", "kvm2")).toMatchObject({ outcome: "completed" });
    await expectIntact("app1");
  });

  test("a failover waits for a host with the same LUN, and the guest keeps its records", async () => {
    const restart = async (): Promise<FailoverStatus["vms"][number] | undefined> =>
      (await trunkline<FailoverStatus>("ha", "status")).vms[0];
    const definition = async () =>
      await trunkline<{ readonly definition: { readonly host: string } }>("vm", "definition", "app1");
    await until(async () => (await definition()).definition.host === "kvm2");
    await trunkline("host", "maintenance", "enter", "kvm1");
    const before = (await lab.guestStatus("app1"))?.recordsWritten ?? Infinity;
    await failHost("kvm2");
    await until(async () => (await restart())?.why?.includes(":other-lun-1") === true);
    expect(await virsh(lab, "kvm3", "list", "--all", "--name")).toBe("");
    await trunkline("host", "maintenance", "exit", "kvm1");
    await until(async () => (await restart())?.phase === "running");
    expect(await virsh(lab, "kvm1", "list", "--name")).toBe("app1");
    await expectIntact("app1");
    expect((await lab.guestStatus("app1"))?.recordsWritten).toBeGreaterThan(before);
  });
});
