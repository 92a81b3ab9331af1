import type { Connection } from "@trunkline/libvirt";
import { expect, it, onTestFinished, vi } from "vitest";
import { systemClock } from "../../system/system-clock.ts";
import { refreshPool } from "./refresh-pool.ts";

const busy = "internal error: pool 'local' has asynchronous jobs running.";
const never = new AbortController().signal;
const pool = { name: "local" } as Parameters<typeof refreshPool>[1];

const refusing = (refusals: string[]): Connection =>
  ({
    call: async () => {
      const refusal = refusals.shift();
      if (refusal !== undefined) throw new Error(refusal);
    },
  }) as unknown as Connection;

it("waits for minutes while libvirt creates a volume in the pool", async () => {
  const sleep = vi.spyOn(systemClock, "sleep").mockResolvedValue();
  onTestFinished(() => sleep.mockRestore());
  const connection = refusing(Array.from({ length: 1_000 }, () => busy));
  await expect(refreshPool(connection, pool, never)).resolves.toBeUndefined();
});

it("passes other errors on", async () => {
  await expect(refreshPool(refusing(["cannot open directory"]), pool, never)).rejects.toThrow("cannot open directory");
});

it("gives libvirt's reason at the caller's deadline", async () => {
  await expect(refreshPool(refusing([busy]), pool, AbortSignal.abort())).rejects.toThrow(busy);
});
