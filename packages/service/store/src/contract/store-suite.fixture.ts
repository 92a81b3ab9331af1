/** The contract suite for every implementation of the store in `packages/core/ports/src/store.ts`. */
import { describe } from "vitest";
import { diskRecordsSuite } from "./disk-records.fixture.ts";
import { eventLogSuite } from "./event-log.fixture.ts";
import type { NewDatabase } from "./database.fixture.ts";
import { journalSuite } from "./journal.fixture.ts";
import { loadHistorySuite } from "./load-history.fixture.ts";
import { recordsSuite } from "./records.fixture.ts";
import { tasksSuite } from "./tasks.fixture.ts";

export function storeSuite(create: NewDatabase): void {
  // Separate groups, because the hooks of each suite open a store for all tests of their group.
  describe("moves", () => {
    journalSuite(create);
  });
  describe("events", () => {
    eventLogSuite(create);
  });
  describe("records", () => {
    recordsSuite(create);
  });
  describe("disks", () => {
    diskRecordsSuite(create);
  });
  describe("tasks", () => {
    tasksSuite(create);
  });
  describe("loads", () => {
    loadHistorySuite(create);
  });
}
