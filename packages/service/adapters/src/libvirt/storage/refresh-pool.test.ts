import type { Connection } from "@trunkline/libvirt";
import { expect, it } from "vitest";
import { refreshPool } from "./refresh-pool.ts";

const never = new AbortController().signal;
const pool = { name: "local" } as Parameters<typeof refreshPool>[1];

const refusing = (refusals: string[]): Connection =>
  ({
    call: async () => {
      const refusal = refusals.shift();
      if (refusal !== undefined) throw new Error(refusal);
    },
  }) as unknown as Connection;

it("waits while libvirt creates a volume in the pool", async () => {
  const connection = refusing(["internal error: pool 'local' has asynchronous jobs running."]);
  await expect(refreshPool(connection, pool, never)).resolves.toBeUndefined();
});

it("passes other errors on", async () => {
  await expect(refreshPool(refusing(["cannot open directory"]), pool, never)).rejects.toThrow("cannot open directory");
});
