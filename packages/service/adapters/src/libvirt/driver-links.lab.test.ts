/**
 * Debian has no modular daemons. Instead, a real libvirtd forwards the calls of a client through a program to its own
 * socket. It uses the same RPC client for this as virtqemud for virtstoraged.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { connect } from "@trunkline/libvirt";
import { hostName } from "@trunkline/model";
import { describe, expect, onTestFinished, test } from "vitest";
import { LibvirtHypervisor } from "./hypervisor.ts";
import { startLibvirtd } from "./session-daemon.fixture.ts";

const never = new AbortController().signal;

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
