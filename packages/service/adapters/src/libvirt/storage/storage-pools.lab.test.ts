import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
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
});
