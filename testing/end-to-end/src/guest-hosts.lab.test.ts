/**
 * Failover by leases with real components: sanlock, wdmd, systemd and a watchdog device, on two hosts that are QEMU
 * guests. The tests build on each other, use sanlock's default timers, and print the times of each failover.
 */
import { describe, expect, test } from "vitest";
import { LeasedHosts, caseMs } from "./testing/leased-hosts.fixture.ts";

describe.skipIf(process.getuid?.() !== 0)("hosts with sanlock and the watchdog i6300esb", { timeout: caseMs }, () => {
  const cluster = new LeasedHosts({ sectorBytes: 512 });
  // A host that boots before its storage is back keeps its definitions, because their disks cannot be compared.
  const oldDefinitions = async (): Promise<string> => await cluster.hosts.on(cluster.empty, "virsh list --all --name");

  test("ha prepare configures sanlock, and restarts neither VMs nor libvirt", async () => {
    const before = await cluster.lives();
    await cluster.prepare();
    expect(await cluster.lives()).toEqual(before);
  });

  test("a host without storage is reset before its VMs start on the other host", async () => {
    const phases = await cluster.expectFailover("the loss of the storage", 1, (host, isOn) => {
      cluster.hosts.setStorage(host, !isOn);
    });
    expect(phases).not.toContain("fencing");
  });

  test("a host without network is reset through the storage before its VMs start on the other host", async () => {
    const phases = await cluster.expectFailover("the loss of the network", 1, async (host, isOn) => {
      await cluster.hosts.setNetwork(host, !isOn);
    });
    expect(phases).toContain("fencing");
    expect(await oldDefinitions()).toBe("");
  });

  test("VMs restart once on the other host after a power cut", async () => {
    const phases = await cluster.expectFailover("the power cut", 0, async (host, isOn) => {
      if (isOn) await cluster.hosts.cutPower(host);
      else cluster.hosts.turnOn(host);
    });
    expect(phases).toContain("fenced");
    expect(await oldDefinitions()).toBe("");
  });
});
