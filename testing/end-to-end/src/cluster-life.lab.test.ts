/** The story of the crash run `live-anywhere` on libvirt, judged by QEMU processes and the guests' disk records. */
import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, assert, beforeAll, describe, expect, test } from "vitest";
import { ClusterLife } from "@trunkline/crash-runs";
import type { LifeSite } from "@trunkline/crash-runs";
import type { FailoverStatus } from "@trunkline/model";
import { SeededRandom } from "@trunkline/simulator";
import { Site, hosts, vms } from "./testing/site.fixture.ts";
import { until } from "./testing/faults.fixture.ts";

const caseMs = 1_500_000;
const firstSeed = Number(process.env["TRUNKLINE_FIRST_SEED"] ?? randomInt(1, 2 ** 30));
const shortWaits = {
  balance: { intervalMs: 10_000, watchMs: 20_000 },
  power: { intervalMs: 5_000, wakeMs: 30_000, sleepWindowMs: 10_000, sleepsPerDay: 48 },
};

const lifeOf = (site: Site): LifeSite => ({
  hosts,
  hostMemoryMiB: 1_024,
  vms: vms.map((name) => ({ name, memoryMiB: 128 })),
  apart: ["db", "web"],
  together: ["db", "job"],
  tick: async () => await sleep(5_000),
  hostsOf: async (vm) => await site.copiesOf(vm),
  isOn: (host) => site.lab.hostPower(host) === "on",
  setPower: async (host, isOn) => await (isOn ? site.powerOn([host]) : site.cutPower([host])),
  setBusy: async (isBusy) => {
    // A guest that has just restarted does not answer yet.
    const load = { bufferMiB: 1, workingSetMiB: 1, rateMiBps: isBusy ? 3_000 : 0 };
    for (const vm of vms)
      await until(
        async () =>
          await site.lab.loadGuest(vm, load).then(
            () => true,
            () => false,
          ),
      );
  },
  setVlan: async (host, isPresent) => await site.setVmNetwork(host, isPresent),
  setBackup: async (vm, host, isRunning) => {
    const xml = `<domainbackup mode='pull'><server transport='unix' socket='/tmp/${vm}.nbd'/></domainbackup>`;
    await site.sh(
      host,
      isRunning ? 'echo "$2" | virsh backup-begin "$1" /dev/stdin' : 'virsh domjobabort "$1"',
      vm,
      xml,
    );
  },
  useVirsh: async (vm, host) =>
    void (await site.virsh(host, "snapshot-create-as", vm, `s${Date.now()}`, "--disk-only", "--no-metadata")),
  setMaintenance: async (host, isWanted) => {
    const words = isWanted ? ["enter", host, "--no-wait"] : ["exit", host];
    expect(await site.trunkline("host", "maintenance", ...words)).not.toHaveProperty("error");
  },
  restartController: async () => {
    await site.killController();
    await site.startController();
  },
  isProtected: async () => (await site.trunkline<FailoverStatus>("failover", "status")).verdict?.state === "good",
});

describe.skipIf(process.getuid?.() !== 0)("a cluster with all automation", { timeout: caseMs }, () => {
  let site: Site;

  beforeAll(async () => {
    site = await Site.up(`life${process.pid}`);
    await site.install(shortWaits, { cpuThreads: 3 });
    for (const command of [
      "rule add anti-affinity apart db web",
      "rule add affinity together db job",
      ...hosts.toReversed().map((host) => `host test-wake ${host} --yes`),
      "setting set balance.automation full",
      "setting set power.automation automatic",
    ])
      assert.notProperty(await site.trunkline(...command.split(" ")), "error", command);
  }, caseMs);

  afterAll(async () => {
    await site.down();
  });

  test.each([1, 2, 3])("keeps its VMs running in story %i", async (story) => {
    const seed = firstSeed + story - 1;
    const violations: string[] = [];
    // Frequent failures lead to a quarantine, which the observer does not know.
    for (const host of hosts) await site.trunkline("host", "quarantine", "exit", host);
    const life = new ClusterLife(lifeOf(site), new SeededRandom(seed), {
      event: (kind, detail) => void process.stdout.write(`seed ${seed}: ${kind} ${detail}\n`),
      violate: (law, message) => void violations.push(`${law}: ${message}`),
    });
    await site.survive(vms, async () => {
      await life.live(2);
      expect(violations).toEqual([]);
    });
  });
});
