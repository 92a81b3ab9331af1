/**
 * Debian has no modular daemons. Instead, a real libvirtd forwards the calls of a client through a program to its own
 * socket. It uses the same RPC client for this as virtqemud for virtstoraged.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { connect } from "@trunkline/libvirt";
import { hostName } from "@trunkline/model";
import { expect, onTestFinished, test } from "vitest";
import { canRunLibvirtd, startLibvirtd } from "../../../libvirt/src/testing/private-libvirtd.ts";
import { LibvirtHypervisor } from "./hypervisor.ts";

const never = new AbortController().signal;

test.skipIf(!canRunLibvirtd)(
  "pools and networks can be listed after libvirt has lost its link to their daemon",
  async () => {
    const daemon = await startLibvirtd();
    onTestFinished(daemon.stop);
    const link = join(dirname(daemon.socket), "link");
    writeFileSync(link, `#!/bin/sh\necho $$ >>${link}.pids\nexec nc -U ${daemon.socket}\n`, { mode: 0o755 });
    const uri = `${daemon.uri}&name=${encodeURIComponent(`test+ext://link/default?command=${link}`)}`;
    const plain = await connect(uri, { sessionTimeoutMs: 120_000 });
    const hypervisor = new LibvirtHypervisor({ name: hostName("h1"), uri });
    onTestFinished(async () => void (await Promise.all([plain.close(), hypervisor.close()])));
    const networks = await hypervisor.networks(never);
    expect(networks).toHaveLength(1);

    for (const pid of readFileSync(`${link}.pids`, "utf8").trim().split("\n")) process.kill(Number(pid), "SIGKILL");
    const list = async (): Promise<unknown> =>
      await plain.call("connectListAllNetworks", { needResults: 1, flags: 0 }).catch((error: unknown) => error);
    await expect
      .poll(list, { timeout: 60_000 })
      .toMatchObject({ remote: { domain: 7, message: "internal error: client socket is closed" } });
    await expect.poll(async () => await hypervisor.networks(never), { timeout: 60_000 }).toEqual(networks);
    expect(await hypervisor.storagePools(never, "none")).toHaveLength(1);
  },
);
