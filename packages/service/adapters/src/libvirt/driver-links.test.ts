import { encodeAnswer, remoteErrorCode } from "@trunkline/libvirt";
import { expect, onTestFinished, test } from "vitest";
import { LibvirtHypervisor } from "./hypervisor.ts";
import { resolveSource } from "./storage/images-in-use.ts";
import { libvirtOf } from "./open-libvirt.ts";
import { SmallLibvirt } from "./small-libvirt.fixture.ts";

const never = new AbortController().signal;
const closedLink = { refuse: remoteErrorCode.internalError, message: "internal error: client socket is closed" };

async function started(): Promise<SmallLibvirt> {
  const libvirt = new SmallLibvirt("h1", []);
  await libvirt.start();
  onTestFinished(async () => await libvirt.remove());
  return libvirt;
}

test("lists networks after each restart of their daemon, and keeps the connection for VMs and events", async () => {
  const libvirt = await started();
  let restarts = 0;
  // Connections that were opened before the restart have lost their link for good.
  const restart = (): void => {
    const own = (restarts += 1);
    const networks = encodeAnswer("connectListAllNetworks", { networks: [], ret: 0 });
    libvirt.changes = { connectListAllNetworks: () => (own === restarts ? networks : closedLink) };
  };
  restart();
  const hypervisor = new LibvirtHypervisor(libvirt.host);
  expect(await hypervisor.networks(never)).toEqual([]);
  const events: unknown[] = [];
  const stop = await hypervisor.watch((event) => events.push(event), never);
  for (const accepted of [2, 3]) {
    restart();
    expect([await hypervisor.networks(never), await hypervisor.networks(never)]).toEqual([[], []]);
    expect(libvirt.accepted).toBe(accepted);
  }
  expect(events).toEqual([]);
  stop();
  await hypervisor.close();
  await expect.poll(() => libvirt.openConnections, { timeout: 30_000 }).toBe(0);
});

test("does not take a volume for unused if the storage daemon cannot be asked", async () => {
  const libvirt = await started();
  libvirt.changes = { storagePoolLookupByName: () => closedLink };
  const connection = await libvirtOf(libvirt.host)(never);
  onTestFinished(async () => await connection.close());
  const source = { kind: "volume", pool: "vms", volume: "web1.qcow2" } as const;
  await expect(resolveSource(connection, source, never)).rejects.toThrow("client socket is closed");
});
