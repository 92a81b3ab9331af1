/**
 * Debian has no modular daemons. Instead, a real libvirtd forwards the calls of a client through a program to its own
 * socket. It uses the same RPC client for this as virtqemud for virtstoraged.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@trunkline/libvirt";
import { hostName } from "@trunkline/model";
import { describe, expect, onTestFinished, test } from "vitest";
import { LibvirtHypervisor } from "./hypervisor.ts";

const never = new AbortController().signal;
const nobody = 65_534;

/** Without root, libvirtd uses only the given home folder. @returns the path of its socket. */
async function startLibvirtd(): Promise<string> {
  const home = mkdtempSync(join(tmpdir(), "tl-links-"));
  chownSync(home, nobody, nobody);
  const env = { PATH: "/usr/sbin:/usr/bin", HOME: home, XDG_RUNTIME_DIR: home };
  const daemon = spawn("libvirtd", { uid: nobody, gid: nobody, cwd: home, env, stdio: "ignore" });
  onTestFinished(async () => {
    if (daemon.kill("SIGKILL")) await once(daemon, "exit");
    rmSync(home, { recursive: true, force: true });
  });
  const socket = join(home, "libvirt/libvirt-sock");
  await expect.poll(() => existsSync(socket)).toBe(true);
  return socket;
}

describe.skipIf(process.getuid?.() !== 0)("a libvirt that has lost its link to another daemon", () => {
  test("still lists pools and networks", async () => {
    const socket = await startLibvirtd();
    const link = `${socket}-link`;
    writeFileSync(link, `#!/bin/sh\necho $$ >>${link}.pids\nexec nc -U ${socket}\n`, { mode: 0o755 });
    const name = encodeURIComponent(`test+ext://link/default?command=${link}`);
    const uri = `qemu+unix:///system?socket=${socket}&name=${name}`;
    const plain = await connect(uri, { sessionTimeoutMs: 120_000 });
    const hypervisor = new LibvirtHypervisor({ name: hostName("h1"), uri });
    onTestFinished(async () => {
      await Promise.all([plain.close(), hypervisor.close()]);
    });
    const networks = await hypervisor.networks(never);
    expect(networks).toHaveLength(1);

    for (const pid of readFileSync(`${link}.pids`, "utf8").trim().split("\n")) process.kill(Number(pid), "SIGKILL");
    const list = async (): Promise<unknown> =>
      await plain.call("connectListAllNetworks", { needResults: 1, flags: 0 }).catch((error: unknown) => error);
    await expect
      .poll(list)
      .toMatchObject({ remote: { domain: 7, message: "internal error: client socket is closed" } });
    await expect.poll(async () => await hypervisor.networks(never)).toEqual(networks);
    expect(await hypervisor.storagePools(never, "none")).toHaveLength(1);
  });
});
