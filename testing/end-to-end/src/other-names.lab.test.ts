/**
 * kvm2 calls the bridge of the VMs br-lan instead of br-vm, and has the shared folder at /srv/vms/nas instead of /srv/vms.
 * libvirt in the lab takes only folders below /srv/vms for NFS. The tests build on each other.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { LeftoverStatus, MovePreview } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { until } from "./testing/faults.fixture.ts";
import { runOn, tryOn } from "./testing/machines.fixture.ts";
import { labBuildMs, releaseLab } from "./testing/release-lab.fixture.ts";
import { Session } from "./testing/session.fixture.ts";

const name = `names${process.pid}`;
const topology = fileURLToPath(new URL("testing/other-names.yaml", import.meta.url));
const fast = "/var/lib/libvirt/images/fast";

describe.runIf(process.getuid?.() === 0)("a host with other names", { timeout: 600_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), "other-names-"));
  let lab: Lab;

  const shell = async (machine: string, script: string): Promise<string> =>
    await runOn(lab, machine, "sh", "-ec", script);
  const trunkline = async (line: string): Promise<string> => await shell("adm", `trunkline ${line}`);
  const attempt = async (line: string) => await tryOn(lab, "adm", "sh", "-c", `trunkline ${line}`);
  const migrate = async (line: string): Promise<MovePreview> =>
    JSON.parse((await attempt(`migrate ${line} --json`)).stdout) as MovePreview;
  const blocksOf = ({ checks }: MovePreview) => checks.filter(({ severity }) => severity === "block");
  const untilPrinted = async (line: string, text: string): Promise<void> =>
    await until(async () => (await attempt(line)).stdout.includes(text) || (await sleep(2_000, false)));

  async function expectMoved(line: string): Promise<void> {
    const report = await migrate(line);
    expect([blocksOf(report), report.failure, report.outcome]).toEqual([[], null, "completed"]);
    expect(report.reached).not.toBe(false);
    const ofDefinition = report.evidence.filter(({ rule }) => rule === "stored-definition" || rule === "snapshots");
    expect(ofDefinition.filter(({ severity }) => severity !== "pass")).toEqual([]);
  }

  /** Returns the networks and folders in both definitions of the VM and in its snapshots. */
  async function namesOf(host: string, vm: string): Promise<readonly string[]> {
    const xml = await shell(
      host,
      `virsh dumpxml ${vm}; virsh dumpxml ${vm} --inactive
      for one in $(virsh snapshot-list ${vm} --name); do virsh snapshot-dumpxml ${vm} $one; done`,
    );
    return [...new Set(xml.match(/(?<=<source (?:bridge|network)=')[^']*|(?<=<source file=')[^']*(?=\/)/g))].toSorted();
  }

  async function expectHealthy(vm: string): Promise<void> {
    await until(async () => ((await lab.guestStatus(vm))?.recordsWritten ?? 0) > 0);
    const status = await lab.guestStatus(vm, { verify: true });
    expect(status).toMatchObject({ memoryErrors: 0, diskVerifyErrors: 0, writeErrors: 0 });
  }

  async function removeLeftover(path: string): Promise<void> {
    const { leftovers } = JSON.parse(await trunkline("disk leftovers --json")) as { leftovers: LeftoverStatus[] };
    expect(leftovers).toMatchObject([{ path }]);
    await trunkline(`disk leftovers --remove ${leftovers[0]?.id}`);
  }

  beforeAll(async () => {
    lab = await releaseLab({ name, topology, folder });
    const stopPools =
      "for pool in $(virsh pool-list --name); do virsh pool-destroy $pool; virsh pool-undefine $pool; done";
    await shell("kvm1", `${stopPools}; virsh pool-create-as vms dir --target /srv/vms`);
    await shell(
      "kvm2",
      `${stopPools}
      mount --bind /srv/vms /mnt; mount -t tmpfs none /srv/vms; mkdir -p /srv/vms/nas ${fast}; mount --move /mnt /srv/vms/nas
      # The guests boot from a kernel in this folder.
      tar -C /srv/vms/nas --exclude '*.qcow2' -c . | tar -C /srv/vms -x
      virsh pool-create-as nas dir --target /srv/vms/nas; virsh pool-create-as fast dir --target ${fast}
      echo '<network><name>lan</name><forward mode="bridge"/><bridge name="br-lan"/><portgroup name="web"/></network>' |
        virsh net-create /dev/stdin`,
    );
    await trunkline("host add kvm1 kvm2");
    await trunkline("serve --port 0 --detach");
  }, labBuildMs);

  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true });
  });

  test("is refused without an option, and the block proposes the bridge that packets reach", async () => {
    const preview = await migrate("app1 --to kvm2 --dry-run");
    expect(blocksOf(preview).find(({ rule }) => rule === "bridge-present")?.fix).toContain("--network br-vm=br-lan");
    expect(preview.networkChoices).toMatchObject([{ from: "br-vm", match: "br-lan" }]);
  });

  test("does not get a VM on a bridge in another VLAN", async () => {
    const report = await migrate("app1 --to kvm2 --network br-vm=br0 --storage nas");
    expect(report.outcome).toBe("refused");
    expect(blocksOf(report).find(({ rule }) => rule === "network-mapping")?.fix).toContain("--network br-vm=br-lan");
  });

  test("takes a writing VM with an open session into another bridge and folder, and gives it back", async () => {
    const session = new Session(lab, "app1");
    try {
      await session.echoed();
      await expectMoved("app1 --to kvm2 --network br-vm=br-lan --storage fast");
      await session.echoed();
      expect(await namesOf("kvm2", "app1")).toEqual([fast, "br-lan"]);
      await untilPrinted("vm definition app1", fast);

      // The copy replaces the VM's own unchanged leftover.
      await expectMoved("app1 --to kvm1 --network br-lan=br-vm --storage vda=/srv/vms");
      await session.echoed();
    } finally {
      session.close();
    }
    expect(await namesOf("kvm1", "app1")).toEqual(["/srv/vms", "br-vm"]);
    await expectHealthy("app1");
    await removeLeftover(`${fast}/app1.qcow2`);
    await shell("kvm1", "virsh destroy app1; virsh start app1");
    await expectHealthy("app1");
  });

  test("can revert to a snapshot from before a migration into a port group", async () => {
    await shell("kvm1", "virsh snapshot-create-as app2 before");
    expect(blocksOf(await migrate("app2 --to kvm2 --network br-vm=lan/web --storage fast"))).toMatchObject([
      { rule: "snapshots" },
    ]);
    await expectMoved("app2 --to kvm2 --network br-vm=lan/web --storage nas");
    expect(await namesOf("kvm2", "app2")).toEqual(["/srv/vms/nas", "lan"]);
    await shell("kvm2", "virsh destroy app2; virsh snapshot-revert app2 before");
    await expectHealthy("app2");
    await expectMoved("app2 --to kvm1 --network lan/web=br-vm --storage vms");
    expect(await namesOf("kvm1", "app2")).toEqual(["/srv/vms", "br-vm"]);
  });

  test("takes a stopped VM with its snapshot, after the hosts have tested the network", async () => {
    await shell("kvm1", "virsh destroy app2");
    const line = "app2 --to kvm2 --allow-offline --storage fast --network";
    expect(blocksOf(await migrate(`${line} br-vm=br0`))).toMatchObject([{ rule: "network-mapping" }]);
    await expectMoved(`${line} br-vm=br-lan`);
    expect(await namesOf("kvm2", "app2")).toEqual([fast, "br-lan"]);
    await shell("kvm2", "virsh snapshot-revert app2 before");
    await expectHealthy("app2");
    await removeLeftover("/srv/vms/app2.qcow2");
    await shell("kvm2", "virsh destroy app2");
    await expectMoved("app2 --to kvm1 --allow-offline --storage vms --network br-lan=br-vm");
    await shell("kvm1", "virsh snapshot-revert app2 before");
    await expectHealthy("app2");
  });

  test("remembers its names for a batch, an evacuation, the return and a start", async () => {
    expect((await attempt("host set kvm2 --network br-vm=br-none")).stderr).toContain("kvm2 has no bridge");
    await trunkline("host set kvm2 --network br-vm=br-lan --storage vms=nas");
    expect(await trunkline("host show kvm2")).toContain("the folder /srv/vms is /srv/vms/nas on kvm2");
    await trunkline("migrate app1 app2 --to kvm2");
    await trunkline("host maintenance enter kvm2");
    for (const vm of ["app1", "app2"]) expect(await namesOf("kvm1", vm)).toEqual(["/srv/vms", "br-vm"]);
    await trunkline("host maintenance exit kvm2 --return");
    for (const vm of ["app1", "app2"]) expect(await namesOf("kvm2", vm)).toEqual(["/srv/vms/nas", "br-lan"]);
    await shell("kvm2", "virsh destroy app1");
    await trunkline("vm start app1 --on kvm1");
    expect(await namesOf("kvm1", "app1")).toEqual(["/srv/vms", "br-vm"]);
  });

  test("fails over without any option", async () => {
    await untilPrinted("vm definition app2", "/srv/vms/nas");
    for (const port of ["eno1", "eno2", "eno3"]) await lab.linkDown("kvm2", port);
    await shell("kvm2", "virsh destroy app2");
    await until(async () => (await attempt("host confirm-off kvm2 --yes --no-wait")).code === 0);
    await until(async () => (await shell("kvm1", "virsh list --name")).includes("app2"));
    await expectHealthy("app2");
    expect(await shell("kvm1", "virsh snapshot-list app2 --name")).toBe("before");
    expect(await namesOf("kvm1", "app2")).toEqual(["/srv/vms", "br-vm"]);
  });
});
