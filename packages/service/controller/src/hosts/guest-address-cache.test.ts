import { expect, it } from "vitest";
import type { Snapshot } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { snapshotOf } from "../snapshots.fixture.ts";
import { GuestAddressCache } from "./guest-address-cache.ts";

it("the cache reads the addresses of guests soon after the first host has answered, and again later", async () => {
  const end = new AbortController();
  const pauses: number[] = [];
  const none: Snapshot = { ...snapshotOf(1, 1), vms: [] };
  let snapshot = none;
  const world = {
    clock: {
      nowMs: () => 0,
      deadline: () => end.signal,
      sleep: async (ms: number) => {
        pauses.push(ms);
        if (pauses.length === 1) snapshot = snapshotOf(1, 2);
        else end.abort();
        await Promise.resolve();
      },
    },
    hypervisor: () => ({ guestAddresses: async () => await Promise.resolve(["10.0.0.5"]) }),
  } as unknown as World;
  const cache = new GuestAddressCache(world);
  await cache.watch(() => snapshot, end.signal);
  expect([...cache.known().values()]).toEqual([["10.0.0.5"]]);
  expect(pauses).toEqual([1_000, 30_000]);
});

it("the address book contains the addresses of all other guests if one guest hangs", async () => {
  const never = new AbortController().signal;
  const snapshot = snapshotOf(1, 3);
  const [hung] = snapshot.vms;
  const guestAddresses = async (vm: string): Promise<readonly string[]> => {
    if (vm === hung?.id) throw new Error("no answer in time");
    return await Promise.resolve(["10.0.0.5"]);
  };
  const clock = { nowMs: () => 0, deadline: () => never, sleep: async () => undefined };
  const cache = new GuestAddressCache({ clock, hypervisor: () => ({ guestAddresses }) } as unknown as World);
  for (let round = 0; round < 2; round += 1) await cache.round(snapshot, never);
  expect([...cache.known().keys()]).toEqual(snapshot.vms.slice(1).map(({ id }) => id));
});
