/** Automatic failover on bad days, judged by QEMU processes and by the records that the guests write to their disks. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { until } from "./testing/faults.fixture.ts";
import { Site, hosts, stateFolder, vms } from "./testing/site.fixture.ts";

const caseMs = 900_000;

describe.skipIf(process.getuid?.() !== 0)("a site with automatic failover", { timeout: caseMs }, () => {
  let site: Site;

  beforeAll(async () => {
    site = await Site.up(`site${process.pid}`);
    await site.install();
  }, caseMs);

  beforeEach(async () => {
    await site.repair();
  }, caseMs);

  afterAll(async () => {
    await site.down();
  });

  const snapshot = async (vm: string, name: string): Promise<string> => {
    const host = await site.hostOf(vm);
    await site.virsh(host, "snapshot-create-as", vm, name, "--disk-only", "--no-metadata");
    return host;
  };

  test.each(["hosts", "controller"])("all VMs return after a power cut, with the %s first", async (first) => {
    await site.survive(vms, async () => {
      await site.killController();
      await site.cutPower(hosts);
      if (first === "hosts") await site.powerOn(hosts);
      for (const vm of vms) expect(await site.copiesOf(vm)).toEqual([]);
      await site.startController();
      await site.powerOn(hosts);
    });
  });

  test("after a planned reboot, VMs with autostart run, and the other one stays off", async () => {
    const used = new Set<string>();
    await site.survive(["db", "web"], async () => {
      for (const vm of ["db", "job"]) {
        const host = await site.hostOf(vm);
        used.add(host);
        await site.virsh(host, "destroy", vm);
      }
      await until(async () => !JSON.stringify(await site.trunkline("vm", "show", "job")).includes('"running"'));
      await site.cutPower([...used]);
      await site.powerOn([...used]);
    });
    await site.repair();
    expect(await site.copiesOf("job")).toEqual([]);
  });

  test("a VM restarts while the controller's disk is full", async () => {
    await site.sh("adm", '! cat /dev/zero >"$1/filler"', stateFolder);
    await site.untilStatus(({ verdict }) => verdict?.state === "bad" && verdict.summary.includes("full"));
    const failed = await site.hostOf("db");
    await site.survive(["db", "web"], async () => await site.cutPower([failed]));
    expect(await site.hostOf("db")).not.toBe(failed);
    await site.sh("adm", 'rm "$1/filler"', stateFolder);
  });

  test("a VM restarts after a plain virsh migrate --live", async () => {
    const source = await site.hostOf("web");
    const number = source === "kvm3" ? 2 : 3;
    await site.virsh(
      source,
      "migrate",
      "--live",
      "web",
      `qemu+ssh://root@kvm${number}/system`,
      `tcp://10.0.20.1${number}`,
    );
    await site.repair();
    await site.survive(["db", "web"], async () => await site.cutPower([`kvm${number}`]));
    expect(await site.hostOf("web")).not.toBe(`kvm${number}`);
  });

  test("a VM whose host fails 3 s after a snapshot continues with the overlay", async () => {
    const host = await snapshot("db", "first");
    await sleep(3_000);
    await site.cutPower([host]);
    const records = await site.recordsIn("/srv/vms/db.first");
    await site.untilStatus((status) =>
      status.vms.some(({ name, phase }) => name === "db" && (phase === "held" || phase === "running")),
    );
    await site.powerOn([host]);
    await site.expectContinued("db", records);
    expect(await site.imageOf("db")).toBe("/srv/vms/db.first");
  });

  test("a VM whose snapshot no controller has seen is held with an alarm until its host returns", async () => {
    await site.killController();
    const host = await snapshot("db", "second");
    await site.survive(["db"], async () => {
      await site.cutPower([host]);
      await site.startController();
      await until(async () =>
        (await site.alarms()).some(({ kind, why }) => kind === "vm-not-restarted" && why.includes("db.second")),
      );
      expect(await site.copiesOf("db")).toEqual([]);
      await site.powerOn([host]);
    });
  });

  test("a restored store neither repeats a failover nor replaces the newer definition", async () => {
    await site.trunkline("store", "backup", "/root/backup");
    const host = await snapshot("db", "third");
    await until(async () => JSON.stringify(await site.trunkline("vm", "definition", "db")).includes("db.third"));
    await site.survive(["db"], async () => await site.cutPower([host]));
    const next = await site.hostOf("db");
    await site.survive(["db"], async () => {
      await site.virsh(next, "destroy", "db");
      await site.killController();
      expect(await site.trunkline("store", "restore", "/root/backup")).toHaveProperty("replaced");
      await site.startController();
      await site.untilStatus((status) => status.vms.some(({ name, phase }) => name === "db" && phase === "held"));
      expect(await site.copiesOf("db")).toEqual([]);
      await site.virsh(next, "start", "db");
    });
  });

  test("a host that wakes up without its VM network takes no VMs until the network is repaired", async () => {
    const used = [await site.hostOf("db"), await site.hostOf("web")];
    const spare = hosts.find((host) => !used.includes(host)) ?? "";
    const isRefused = async (): Promise<boolean> =>
      (await site.alarms()).some(({ kind }) => kind === "host-not-waking");
    await site.trunkline("host", "standby", spare, "--yes");
    expect(site.lab.hostPower(spare)).toBe("off");
    await site.setVmNetwork(spare, false);
    await site.trunkline("host", "wake", spare);
    await until(isRefused);
    await site.setVmNetwork(spare, true);
    await until(async () => !(await isRefused()));
  });

  test("hosts get autostart back when failover is no longer automatic", async () => {
    const autostarted = async (): Promise<string> =>
      await site.virsh(await site.hostOf("db"), "list", "--autostart", "--name");
    expect(await autostarted()).toBe("");
    await site.trunkline("setting", "set", "failover.automation", "manual");
    await until(async () => (await autostarted()).includes("db"));
  });
});
