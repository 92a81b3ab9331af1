/**
 * VMs on a real Ceph cluster, which runs on the administrator's machine. virsh, rbd and the guests confirm each result.
 * The tests build on each other.
 */
import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type {
  DiskMoveReport,
  DiskUse,
  FailoverStatus,
  KeptDefinition,
  LeftoverStatus,
  StoragePool,
} from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { until } from "./testing/faults.fixture.ts";
import { isInstalled } from "./testing/is-installed.fixture.ts";
import { labCommands } from "./testing/lab-commands.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";

const name = `ceph${process.pid}`;
const hasCeph = isInstalled("ceph-mon");
if (!hasCeph)
  console.warn("The tests with Ceph are skipped, because the packages of tools/install/ceph.list are missing.");

const hosts = ["kvm1", "kvm2", "kvm3"] as const;
const vms = ["app1", "app2"] as const;
const monitor = "192.168.10.9";
const secret = "c0ffee00-0000-4000-8000-000000000001";
const clusterScript = readFileSync(new URL("testing/ceph-cluster.sh", import.meta.url), "utf8");
const stallS = 120;
/** The controller outlives all tests. */
const controllerMs = 3_600_000;

describe.runIf(process.getuid?.() === 0 && hasCeph)("VMs on Ceph", { timeout: 900_000 }, () => {
  let lab: Lab;
  let key: string;
  let controller: RunningCommand;

  const { tryOn, on, trunkline, blocksOf, alarmsOf, expectIntact, failHost } = labCommands(() => lab, vms);

  const admin = async (machine: string, ...words: readonly string[]): Promise<string> =>
    await on(machine, "env", "CEPH_CONF=/srv/ceph/ceph.conf", ...words);

  async function startCluster(machine: string, address: string): Promise<string> {
    await on(machine, "sh", "-c", clusterScript, "ceph-cluster", address);
    return await on(machine, "ceph-authtool", "/srv/ceph/keys", "--name", "client.libvirt", "--print-key");
  }

  const setKey = async (host: string, value: string): Promise<string> =>
    await on(host, "sh", "-c", 'printf %s "$1" | virsh secret-set-value "$0" --file /dev/stdin', secret, value);
  const startController = async (): Promise<void> => {
    controller = new RunningCommand(["serve", "--port", "0"], {}, lab.machineCommand("adm"), controllerMs);
    await until(async () => (await tryOn("adm", "trunkline", "ha", "status")).code === 0);
  };
  const definitionOf = async (vm: string): Promise<KeptDefinition> =>
    (await trunkline<{ readonly definition: KeptDefinition }>("vm", "definition", vm)).definition;
  const restarts = async (): Promise<FailoverStatus["vms"]> => (await trunkline<FailoverStatus>("ha", "status")).vms;
  const whyWaiting = async (): Promise<string> => (await restarts()).find((vm) => vm.name === "app2")?.why ?? "";
  const imagesIn = async (pool: string): Promise<string> => await admin("adm", "rbd", "ls", pool);
  const leftovers = async (): Promise<readonly LeftoverStatus[]> =>
    (await trunkline<{ readonly leftovers: readonly LeftoverStatus[] }>("disk", "leftovers")).leftovers;

  async function expectDisk(vm: string, image: string): Promise<void> {
    for (const definition of [[], ["--inactive"]])
      expect((await virsh(lab, "kvm1", "domblklist", vm, ...definition)).split(/\s+/)).toContain(image);
    await expectIntact(vm);
  }

  /** Leaves the host unreachable, and the controller with a definition that names the overlay. */
  async function commitUnobserved(host: string, vm: string): Promise<void> {
    const overlay = `/srv/vms/overlays/${vm}`;
    await virsh(
      lab,
      host,
      "snapshot-create-as",
      vm,
      "--disk-only",
      "--no-metadata",
      "--diskspec",
      `vda,file=${overlay}`,
    );
    await until(async () => (await definitionOf(vm)).xml.includes(overlay));
    await controller.killed();
    await virsh(lab, host, "blockcommit", vm, "vda", "--active", "--pivot");
    for (const port of ["eno1", "eno2", "eno3"]) await lab.linkDown(host, port);
    await startController();
  }

  beforeAll(async () => {
    await labUp({ name, topology: "linux-hosts" });
    lab = openLab(name);
    key = await startCluster("adm", monitor);
    const secretXml = `<secret><uuid>${secret}</uuid><usage type="ceph"><name>libvirt</name></usage></secret>`;
    const auth = ["--auth-type", "ceph", "--auth-username", "libvirt", "--secret-uuid", secret];
    for (const host of hosts) {
      await on(host, "sh", "-c", 'echo "$0" | virsh secret-define /dev/stdin', secretXml);
      await setKey(host, key);
      for (const pool of ["vms", "fast"])
        await virsh(
          lab,
          host,
          "pool-create-as",
          `ceph-${pool}`,
          "rbd",
          "--source-host",
          monitor,
          "--source-name",
          pool,
          ...auth,
        );
    }
    // A failover holds back VMs that their failed host would start again.
    await virsh(lab, "kvm1", "autostart", "--disable", "app1");
    await on("kvm1", "mkdir", "/srv/files");
    await virsh(lab, "kvm1", "pool-create-as", "files", "dir", "--target", "/srv/files");
    await on("adm", "trunkline", "host", "add", ...hosts);
    await startController();
  }, 900_000);

  afterAll(async () => {
    await labDown({ name });
  });

  test("disks move into, between and out of RBD pools while the guest writes", async () => {
    for (const [pool, image] of [
      ["ceph-vms", "vms/app1"],
      ["ceph-fast", "fast/app1-vda"],
      ["files", "/srv/files/app1-vda.raw"],
    ] as const) {
      const report = await trunkline<DiskMoveReport>("disk", "move", "app1", "vda", "--to", pool);
      expect(report.outcome).toBe("completed");
      await expectDisk("app1", image);
    }
  });

  test("an old image is deleted only without snapshots", async () => {
    const leftover = async (): Promise<LeftoverStatus | undefined> =>
      (await leftovers()).find(({ path }) => path === "rbd:fast/app1-vda");
    await admin("adm", "rbd", "snap", "create", "fast/app1-vda@kept");
    expect((await leftover())?.why).toEqual([expect.stringContaining("snapshots: kept")]);
    await admin("adm", "rbd", "snap", "rm", "fast/app1-vda@kept");
    await on("adm", "trunkline", "disk", "leftovers", "--remove", (await leftover())?.id ?? "");
    expect(await imagesIn("fast")).toBe("");
  });

  test("a cancelled disk move removes its image", async () => {
    const slow = ["disk", "move", "app1", "vda", "--to", "ceph-fast", "--rate", "1M", "--no-wait"];
    const { moveId } = await trunkline<{ readonly moveId: string }>(...slow);
    await until(async () => (await virsh(lab, "kvm1", "dumpxml", "app1")).includes("<mirror"));
    await on("adm", "trunkline", "move", "cancel", moveId);
    await until(async () => (await imagesIn("fast")) === "");
    expect(await virsh(lab, "kvm1", "dumpxml", "app1")).not.toContain("<mirror");
    await expectDisk("app1", "/srv/files/app1-vda.raw");
  });

  test("the next controller finishes the disk move of a killed one", async () => {
    await trunkline("disk", "move", "app1", "vda", "--to", "ceph-vms", "--rate", "1M", "--no-wait");
    await until(async () => (await virsh(lab, "kvm1", "dumpxml", "app1")).includes("<mirror"));
    await controller.killed();
    await virsh(lab, "kvm1", "blockjob", "app1", "vda", "--bandwidth", "0");
    await startController();
    await until(async () => (await leftovers()).some(({ path }) => path === "/srv/files/app1-vda.raw"));
    expect(await imagesIn("vms")).toContain("app1-vda");
    await expectDisk("app1", "vms/app1-vda");
  });

  test("a pool is listed once, with the free space of its quota", async () => {
    const quotaBytes = 2 ** 31;
    await admin("adm", "ceph", "osd", "pool", "set-quota", "vms", "max_bytes", String(quotaBytes));
    const { pools } = await trunkline<{ readonly pools: readonly StoragePool[] }>("storage", "list");
    expect(pools.filter((pool) => pool.name === "ceph-vms")).toMatchObject([
      { hosts, capacityBytes: quotaBytes, diskCount: 1 },
    ]);
  });

  test("a wrong key and unreachable monitors block a migration", async () => {
    const blocks = async (): Promise<readonly string[]> => await blocksOf("migrate", "app1", "--to", "kvm2");
    await setKey("kvm2", await on("kvm2", "ceph-authtool", "--gen-print-key"));
    expect(await blocks()).toEqual([expect.stringMatching(/^disk-reachable: .*Ceph rejects the key/)]);
    await setKey("kvm2", key);
    const drop = ["OUTPUT", "-d", monitor, "-p", "tcp", "-m", "multiport", "--dports", "3300,6789", "-j", "DROP"];
    await on("kvm2", "iptables", "-A", ...drop);
    expect(await blocks()).toEqual([expect.stringMatching(/^disk-reachable: .*Ceph did not answer within 10 s/)]);
    await on("kvm2", "iptables", "-D", ...drop);
    for (const host of ["kvm2", "kvm1"])
      expect(await trunkline("migrate", "app1", "--to", host)).toMatchObject({ outcome: "completed" });
    await expectIntact("app1");
  });

  test("a guest answers every ping while Ceph stalls, and an alarm names its disk", async () => {
    const signalOsd = async (signal: string): Promise<string> =>
      await on("adm", "sh", "-c", 'kill -s "$0" "$(cat /srv/ceph/osd.pid)"', signal);
    await signalOsd("STOP");
    try {
      const pings = tryOn("adm", "ping", "-q", "-c", String(stallS), "-W", "10", "192.168.30.61");
      const { disks } = await trunkline<{ readonly disks: readonly DiskUse[] }>("disk", "list");
      expect(disks.map(({ path }) => path)).toContain("rbd:vms/app1-vda");
      for (const words of [
        ["vm", "show", "app1"],
        ["storage", "list"],
      ])
        await trunkline(...words);
      const { stdout } = await pings;
      console.info(stdout);
      expect(stdout).toContain(` ${stallS} received`);
      await until(async () => (await alarmsOf("storage-silent")).length > 0);
      expect(await alarmsOf("storage-silent")).toEqual(["the storage of the disk vda of app1 does not answer"]);
    } finally {
      await signalOsd("CONT");
    }
    await until(async () => (await alarmsOf("storage-silent")).length === 0);
    await expectIntact("app1");
  });

  test("a host of another cluster with equal names blocks the migration", async () => {
    await trunkline("disk", "move", "app2", "vda", "--to", "ceph-vms");
    await setKey("kvm3", await startCluster("kvm3", "192.168.10.13"));
    await admin("kvm3", "rbd", "create", "--size", "64M", "vms/app2");
    for (const host of hosts) {
      const settings = `[global]\nmon_host = ${host === "kvm3" ? "192.168.10.13" : monitor}`;
      await on(host, "sh", "-c", 'echo "$0" >/etc/ceph/ceph.conf', settings);
    }
    await virsh(lab, "kvm1", "destroy", "app2");
    await on("kvm1", "sh", "-c", "virsh dumpxml app2 | grep -v '<host name' | virsh define /dev/stdin");
    await virsh(lab, "kvm1", "start", "app2");
    await expectIntact("app2");
    expect(await blocksOf("migrate", "app2", "--to", "kvm3")).toEqual([
      expect.stringMatching(/^other-disk: .*Ceph cluster/),
    ]);
    expect(await blocksOf("migrate", "app2", "--to", "kvm2")).toEqual([]);
  });

  test("a failover waits for a host of the same cluster and for the removal of an overlay, and loses no record", async () => {
    await trunkline("host", "maintenance", "enter", "kvm2");
    const overlay = "/srv/vms/overlays/nightly";
    await on("kvm1", "mkdir", dirname(overlay));
    await virsh(lab, "kvm2", "pool-create-as", "overlays", "dir", "--target", dirname(overlay));
    const snapshot = ["--disk-only", "--no-metadata", "--diskspec", `vda,file=${overlay}`];
    await virsh(lab, "kvm1", "snapshot-create-as", "app1", ...snapshot);
    await virsh(lab, "kvm1", "blockcommit", "app1", "vda", "--active", "--pivot");
    const committedAt = new Date().toISOString();
    // A pause makes the controller read the definition again.
    for (const verb of ["suspend", "resume"]) await virsh(lab, "kvm1", verb, "app1");
    // A file server whose clock is behind gives a new overlay such a time.
    await on("kvm1", "touch", "-d", "yesterday", overlay);

    await until(async () => (await definitionOf("app1")).readAt > committedAt);

    const before = await Promise.all(vms.map(async (vm) => (await lab.guestStatus(vm))?.recordsWritten ?? Infinity));
    await failHost("kvm1");

    await until(async () => (await whyWaiting()).includes("Ceph cluster"));
    expect(await virsh(lab, "kvm3", "list", "--all", "--name")).toBe("");

    await trunkline("host", "maintenance", "exit", "kvm2");
    await until(async () =>
      (await restarts()).some(({ why }) => why?.includes(`${overlay} may have newer data`) === true),
    );
    expect(await lab.qemuPids("kvm2", "app1")).toEqual([]);
    await on("kvm2", "rm", overlay);

    await until(
      async () =>
        (await restarts()).filter(({ phase, target }) => phase === "running" && target === "kvm2").length === 2,
    );
    for (const [at, vm] of vms.entries()) {
      await expectIntact(vm);
      expect((await lab.guestStatus(vm))?.recordsWritten).toBeGreaterThan(before[at] ?? Infinity);
    }
  });

  test("a missed commit holds a VM, and an alarm names a VM that may not break the failed host's lock", async () => {
    await setKey("kvm3", key);
    await on("kvm3", "sh", "-c", 'echo "$0" >/etc/ceph/ceph.conf', `[global]\nmon_host = ${monitor}`);
    for (const vm of vms) await until(async () => (await definitionOf(vm)).host === "kvm2");
    expect(await alarmsOf("disk-locked")).toEqual([]);
    await commitUnobserved("kvm2", "app2");
    await admin("adm", "ceph", "auth", "caps", "client.libvirt", "mon", "allow r", "osd", "allow rwx");
    await failHost("kvm2");
    await expect.poll(whyWaiting, { timeout: 120_000, interval: 1_000 }).toContain("rbd:vms/app2 would not show");
    await until(async () => (await alarmsOf("disk-locked")).length === 1);
    expect(await lab.qemuPids("kvm3", "app2")).toEqual([]);
    expect((await lab.guestStatus("app1"))?.writeErrors).toBeGreaterThan(0);
  });
});
