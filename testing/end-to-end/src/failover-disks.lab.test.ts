/**
 * A real host fails. One of its VMs has a local disk, and other hosts have a different file with the same path. This VM
 * waits for its host. Another VM has outdated definitions on other hosts, and is restarted from its newest definition.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { FailingHosts, Stopwatch, expectEachRunsOnce } from "./testing/failing-hosts.fixture.ts";
import { until } from "./testing/faults.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";

const isRoot = process.getuid?.() === 0;
const { vms, hosts } = FailingHosts;
const caseMs = 600_000;
/** Changed definitions are read again after some seconds. VMs are not restarted if their host fails before that. */
const rereadMs = 10_000;
const images = "/var/lib/libvirt/images";
const fileDisk = (name: string): string =>
  `<disk type='file' device='disk'><driver name='qemu' type='raw'/><source file='${images}/${name}'/><target dev='vda' bus='virtio'/></disk>`;

describe.skipIf(!isRoot)("a failed host with a local disk", { timeout: caseMs }, () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-disks-"));
  let failing: FailingHosts;

  async function define(host: string, name: string, xml: string): Promise<void> {
    const file = join(folder, `${name}-${host}.xml`);
    writeFileSync(file, xml);
    await virsh(failing.lab, host, "define", file);
  }

  async function defineOutdated(source: string, others: readonly string[]): Promise<void> {
    const newest = await virsh(failing.lab, source, "dumpxml", "--inactive", "vm1");
    for (const host of others) await define(host, "vm1", newest.replace(/<disk [\s\S]*?<\/disk>/, fileDisk("old.raw")));
  }

  async function expectNewestDefinition(): Promise<void> {
    const [host = ""] = await failing.copiesOf("vm1");
    const started = await virsh(failing.lab, host, "dumpxml", "--inactive", "vm1");
    expect(started).toContain("protocol='iscsi'");
    expect(started).not.toContain("old.raw");
  }

  beforeAll(async () => {
    failing = await FailingHosts.up(`disks${process.pid}`);
  });

  afterAll(async () => {
    await failing.down();
    rmSync(folder, { recursive: true });
  });

  test("keeps the VM of this disk although other hosts have a file with the same path; no VM starts from an old definition", async () => {
    const { lab } = failing;

    for (const host of hosts) {
      await virsh(lab, host, "pool-define-as", "images", "dir", "--target", images);
      for (const step of ["pool-build", "pool-start"]) await virsh(lab, host, step, "images");
      for (const name of ["web9.raw", "old.raw"])
        await virsh(lab, host, "vol-create-as", "images", name, "1M", "--format", "raw");
    }
    const os = "<os><type arch='x86_64' machine='q35'>hvm</type></os>";
    const web9 = `<domain type='qemu'><name>web9</name><memory unit='MiB'>64</memory>${os}<devices>${fileDisk("web9.raw")}</devices></domain>`;
    await define("h1", "web9", web9);
    await virsh(lab, "h1", "start", "web9");
    await defineOutdated("h1", ["h2", "h3"]);
    const kept = async (): Promise<readonly string[]> => {
      const { items } = await failing.service.client.call("vms.definitions", {}, failing.service.asked());
      return items.filter(({ host }) => host === "h1").map(({ name }) => name);
    };
    await until(async () => (await kept()).length === vms.length + 1);
    await sleep(rereadMs);

    const cut = new Stopwatch();
    await failing.cutPower("h1");
    await failing.answered(vms, cut);
    const heldWhy = async (): Promise<string> =>
      (await failing.status()).vms.find(({ name, phase }) => name === "web9" && phase === "held")?.why ?? "";
    await until(async () => (await heldWhy()) !== "");
    cut.say(`web9 is held: ${await heldWhy()}`);
    expect(await heldWhy()).toMatch(/the VM's disk vda .*h1.*The VM starts when h1 is back/);
    await expectNewestDefinition();

    await failing.allReturn();
    await until(async () => (await virsh(lab, "h1", "domstate", "web9")) === "running");
    await expectEachRunsOnce(failing);
  });

  test("a VM restarts from its newest definition if its host fails during a migration to a host with an old one", async () => {
    const { service } = failing;
    const [source = ""] = await failing.copiesOf("vm1");
    await defineOutdated(source, ["h1"]);
    await sleep(rereadMs);
    const id = await service.request("vm1", "h1", { maxRateBps: 20_000_000 });
    await service.reaches(id, "copying");
    const cut = new Stopwatch();
    await failing.cutPower(source);
    await failing.answered(vms, cut);
    expect((await service.endOf(id)).report?.outcome).not.toBe("completed");
    await expectNewestDefinition();
    await failing.allReturn();
    await expectEachRunsOnce(failing);
  });
});
