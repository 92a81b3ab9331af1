import { execFile } from "node:child_process";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { hostName } from "@trunkline/model";
import { describe, expect, onTestFinished, test } from "vitest";
import { LibvirtHypervisor } from "../hypervisor.ts";
import { startLibvirtd } from "../session-daemon.fixture.ts";

const run = promisify(execFile);
const never = new AbortController().signal;

describe.skipIf(process.getuid?.() !== 0)("a storage pool of a real libvirt", () => {
  test("lists a new overlay with its backing file only after a refresh", async () => {
    const socket = await startLibvirtd();
    const uri = `qemu+unix:///session?socket=${socket}`;
    const folder = join(dirname(socket), "pool");
    const [backing, path] = [join(dirname(socket), "web1.raw"), join(folder, "nightly")];
    mkdirSync(folder);
    await run("virsh", ["--connect", uri, "pool-create-as", "local", "dir", "--target", folder]);
    await run("qemu-img", ["create", "-f", "raw", backing, "1M"]);
    await run("qemu-img", ["create", "-f", "qcow2", "-F", "raw", "-b", backing, path]);
    const hypervisor = new LibvirtHypervisor({ name: hostName("h1"), uri });
    onTestFinished(async () => await hypervisor.close());

    expect(await hypervisor.storagePools(never, { of: [folder] })).toMatchObject([{ volumes: [] }]);
    expect(await hypervisor.storagePools(never, { of: [folder], isRefreshed: true })).toMatchObject([
      { volumes: [{ path, backing }] },
    ]);
  });

  test("has the sizes of a running VM's disks, although others ask its QEMU at the same time", async () => {
    const socket = await startLibvirtd();
    const uri = `qemu+unix:///session?socket=${socket}`;
    const [image, definition] = [join(dirname(socket), "web1.qcow2"), join(dirname(socket), "web1.xml")];
    await run("qemu-img", ["create", "-f", "qcow2", image, "1M"]);
    chmodSync(image, 0o666);
    writeFileSync(
      definition,
      `<domain type='qemu'><name>web1</name><memory unit='MiB'>32</memory><os><type>hvm</type></os><devices>
      <disk type='file'><driver type='qcow2'/><source file='${image}'/><target dev='vda'/></disk></devices></domain>`,
    );
    await run("virsh", ["--connect", uri, "create", definition, "--paused"]);
    const hypervisor = new LibvirtHypervisor({ name: hostName("h1"), uri });
    onTestFinished(async () => {
      await hypervisor.close();
      await run("virsh", ["--connect", uri, "destroy", "web1"]);
    });

    for (let round = 0; round < 10; round += 1) {
      const answers = await Promise.all([0, 1, 2].map(async () => await hypervisor.vmDisks(never)));
      expect(answers.map(([vm]) => vm?.disks[0]?.capacityBytes)).toEqual([2 ** 20, 2 ** 20, 2 ** 20]);
    }
  });
});
