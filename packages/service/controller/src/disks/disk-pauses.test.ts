import { expect, it } from "vitest";
import type { HostDiskPauses, HostName, Snapshot } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { DiskPauses } from "./disk-pauses.ts";

const never = new AbortController().signal;

/** @returns `after`, which shows copies such as "h1 paused io-error" for 30 s, and returns the hosts of the alarms. */
function watched() {
  const records = new Map<HostName, HostDiskPauses>();
  const state = { nowMs: 0, isStoreFull: false };
  const stored = {
    get: (host: HostName) => records.get(host),
    all: () => [...records.values()],
    put: async (record: HostDiskPauses) => {
      if (state.isStoreFull) throw new Error("the disk is full");
      records.set(record.host, record);
    },
    remove: async (host: HostName) => void records.delete(host),
  };
  const world = {
    clock: { nowMs: () => state.nowMs, deadline: () => never },
    hypervisor: () => ({ diskErrors: async () => [{ vm: "1", target: "vda", reason: "no-space" }] }),
  } as unknown as World;
  let pauses = new DiskPauses(world, stored);
  const after = async (copies: readonly string[], { forMs = 30_000, unread = "" } = {}) => {
    const cluster = {
      hosts: ["h1", "h2"].map((name) => ({ name, figures: name === unread ? null : {} })),
      vms: copies.map((copy) => {
        const [host, power, reason, age] = copy.split(" ");
        return { id: "1", name: "db", host, power, reason, isLastSeen: age === "old" };
      }),
    } as unknown as Snapshot;
    for (const endMs = state.nowMs + forMs; state.nowMs < endMs; state.nowMs += 2_000)
      await pauses.round(cluster, never).catch((error: unknown) => {
        if (!state.isStoreFull) throw error;
      });
    return pauses.current.map(({ host }) => host);
  };
  const restart = (): void => {
    pauses = new DiskPauses(world, stored);
  };
  return { after, restart, records, state };
}

it("a VM that a user has paused has no alarm", async () => {
  expect(await watched().after(["h1 paused user"])).toEqual([]);
});

it.each([["h2 running unpaused"], ["h2 shutoff destroyed"], []])(
  "the alarm follows a paused VM through a migration and a restart of the controller, and ends with %j",
  async (...end) => {
    const { after, restart, records } = watched();
    expect(await after(["h1 paused io-error"], { forMs: 2_000 })).toEqual(["h1"]);
    expect(await after(["h1 paused io-error", "h2 paused migration"])).toEqual(["h1"]);
    expect(await after([], { forMs: 4_000 })).toEqual(["h1"]);
    expect(await after(["h2 paused user"])).toEqual(["h2"]);
    restart();
    expect(await after(["h1 shutoff migrated-away"], { unread: "h2" })).toEqual(["h2"]);
    expect(await after(["h2 paused user"])).toEqual(["h2"]);
    expect(await after(["h2 paused user old"])).toEqual(["h2"]);
    expect(await after(end)).toEqual([]);
    expect(records.size).toBe(0);
    expect(await after(["h2 paused user"])).toEqual([]);
  },
);

it("the alarm needs no store, and is stored when the store has room again", async () => {
  const { after, restart, state } = watched();
  state.isStoreFull = true;
  await after(["h1 paused io-error"]);
  expect(await after(["h2 paused user"])).toEqual(["h2"]);
  state.isStoreFull = false;
  await after(["h2 paused user"]);
  restart();
  expect(await after(["h2 paused user"])).toEqual(["h2"]);
});
