import { afterAll, beforeAll, describe } from "vitest";
import { storeSuite } from "../contract/store-suite.fixture.ts";
import { frozenClock } from "../sqlite/store.fixture.ts";
import { openPostgres } from "./open-postgres.ts";
import { startPostgres } from "./server.fixture.ts";
import type { PostgresServer } from "./server.fixture.ts";

let server: PostgresServer;
beforeAll(async () => {
  server = await startPostgres();
});
afterAll(async () => {
  await server.stop();
});

describe("the store in PostgreSQL", () => {
  storeSuite(async () => {
    const address = await server.schema();
    return {
      open: async (keptEvents) =>
        await openPostgres({ address, clock: { ...frozenClock, nowMs: () => performance.now() }, keptEvents }),
      remove: async () => undefined,
    };
  });
});
