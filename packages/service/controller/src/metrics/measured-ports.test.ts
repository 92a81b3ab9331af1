import { realWorld, systemClock } from "@trunkline/adapters";
import { hostName, moveId, TrunklineError, vmId } from "@trunkline/model";
import type { MoveRequest } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { describe, expect, it } from "vitest";
import { measuredJournal, measuredWorld } from "./measured-ports.ts";

/** A clock that advances by 250 ms whenever it is read. */
function steppingClock(): Clock {
  let nowMs = 0;
  return { ...systemClock, nowMs: () => (nowMs += 250) };
}

const request: MoveRequest = {
  id: moveId("2a4831a6-3ad6-407c-9757-5d7b4df44b6c"),
  vm: vmId("00000000-0000-4000-8000-000000000001"),
  vmName: "vm1",
  source: hostName("h1"),
  target: hostName("h2"),
  sourceUri: "qemu:///system",
  targetUri: "qemu:///system",
  driver: "client",
  memoryMiB: 256,
  isPersistent: true,
  handover: false,
  asked: { by: "ann", origin: "operator", priority: 0, outlivesProcess: true },
};

describe("a measured journal", () => {
  it("reports the duration of each write, and does not change reads", async () => {
    const store = await openStore({ path: ":memory:", clock: systemClock });
    const observed: (number | "failed")[] = [];
    const journal = measuredJournal(store.journal, steppingClock(), {
      journalAppended: (seconds) => observed.push(seconds),
      journalFailed: () => observed.push("failed"),
    });
    await journal.addMove(request, { phase: "queued", driver: "client" });
    await journal.append(request.id, { kind: "start" }, { phase: "cancelled" });
    expect(await journal.findMove(request.id)).toMatchObject({ request, state: { phase: "cancelled" } });
    expect(await journal.listMoves(5)).toHaveLength(1);
    expect(journal.readOnly).toBe(false);
    expect(observed).toEqual([0.25, 0.25]);

    await store.close();
    await expect(journal.addMove(request, { phase: "queued", driver: "client" })).rejects.toMatchObject({
      code: "store.failed",
    });
    expect(observed).toEqual([0.25, 0.25, "failed"]);
  });
});

describe("a measured world", () => {
  it("reports the name and failure of each call to a host, and does not change the results", async () => {
    const observed: string[] = [];
    const inner = realWorld({
      hosts: [{ name: hostName("h1"), uri: "qemu+tcp://127.0.0.1:1/system" }],
      switches: [],
      links: [],
      probes: [],
      services: [],
    });
    const world = measuredWorld(inner, {
      observeRpc: (procedure, seconds, isFailed) => observed.push(`${procedure} ${seconds > 0} ${isFailed}`),
    });
    const { signal } = new AbortController();
    const host = world.hypervisor(hostName("h1"));
    expect(host.uri).toBe("qemu+tcp://127.0.0.1:1/system");
    await expect(host.listVms(signal)).rejects.toThrow(TrunklineError);
    await expect(host.describeVm(request.vm, signal)).rejects.toThrow("127.0.0.1:1");
    expect(await host.domainState(request.vm, signal)).toMatchObject({ kind: "unreachable" });
    expect(observed).toEqual(["list-vms true true", "describe-vm true true", "sight true false"]);

    await world.detach(hostName("h1"));
    expect(world.inventory.hosts).toEqual([]);
    expect(() => world.hypervisor(hostName("h1"))).toThrow("there is no host");
    await world.close();
  });
});
