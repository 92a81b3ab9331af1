import { expect, it } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import type { VmId, VmObservation } from "@trunkline/model";
import type { DiskWaits } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import { DiskWaitWatch } from "./disk-wait-watch.ts";

const { signal } = new AbortController();

/** Each line has the host of a VM, its requests between two readings, and the milliseconds of each request. */
async function waitsOf(lines: readonly (readonly [string, number, number | "hangs"])[], readings = 2) {
  const ids = lines.map((_, index) => vmId(String(index).repeat(32)));
  const vms = lines.map(([host], index) => ({ id: ids[index], host: hostName(host), power: "running" }));
  let reading = 0;
  const diskWaits = async (vm: VmId): Promise<DiskWaits> => {
    const [, requests = 0, ms = 0] = lines[ids.indexOf(vm)] ?? [];
    if (ms === "hangs") throw new Error("no answer");
    // The first hours of each VM were slow, which says nothing about the present.
    return await Promise.resolve({ requests: 99 + reading * requests, waitedNs: 1e12 + reading * requests * ms * 1e6 });
  };
  const watch = new DiskWaitWatch({ clock: new VirtualClock(), hypervisor: () => ({ diskWaits }) }, 0);
  for (; reading < readings; reading += 1) await watch.observe({ vms: vms as VmObservation[] }, signal);
  return Object.fromEntries(watch.waitsMs());
}

it("knows the median wait of each host after two readings", async () => {
  const lines = [
    ["h1", 100, 2],
    ["h1", 100, 3],
    ["h1", 100, 500],
    ["h2", 100, 80],
  ] as const;
  expect(await waitsOf(lines, 1)).toEqual({});
  expect(await waitsOf(lines)).toEqual({ h1: 3, h2: 80 });
});

it("knows the latency of each VM, also on a host with many", async () => {
  const vms = Array.from({ length: 30 }, (_, index) => ({
    id: vmId(String(index).padStart(32, "0")),
    host: "h1",
    power: "running",
  }));
  let reading = 0;
  const diskWaits = async (): Promise<DiskWaits> => ({ requests: reading * 100, waitedNs: reading * 7e8 });
  const watch = new DiskWaitWatch({ clock: new VirtualClock(), hypervisor: () => ({ diskWaits }) }, 0);
  for (; reading < 2; reading += 1) await watch.observe({ vms: vms as VmObservation[] }, signal);
  expect([...watch.latenciesMs()]).toEqual(vms.map(({ id }) => [id, 7]));
});

it("leaves out VMs with few requests, and VMs that do not answer", async () => {
  const lines = [
    ["h1", 2, 900],
    ["h2", 100, "hangs"],
    ["h2", 100, 4],
  ] as const;
  expect(await waitsOf(lines)).toEqual({ h2: 4 });
});
