import { describe } from "vitest";
import { storeSuite } from "../contract/store-suite.fixture.ts";
import { openStore } from "./open-store.ts";
import { frozenClock, storeFolder } from "./store.fixture.ts";

describe("the store in SQLite", () => {
  storeSuite(async () => {
    const folder = storeFolder();
    return {
      open: async (keptEvents) => await openStore({ path: folder.path, clock: frozenClock, keptEvents }),
      remove: async () => {
        folder.remove();
      },
    };
  });
});
