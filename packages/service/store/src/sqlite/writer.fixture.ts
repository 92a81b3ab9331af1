/**
 * A process that writes continuously and prints each acknowledged record. It may be killed at any moment, but must not
 * print records that are not stored.
 */
import { initialState } from "@trunkline/migration";
import { systemClock } from "@trunkline/adapters";
import { openStore } from "./open-store.ts";
import { requestOf } from "./store.fixture.ts";

const [, , path = "", round = ""] = process.argv;
const store = await openStore({ path, clock: systemClock });
for (let index = 0; ; index += 1) {
  const id = `${round}-${index}`;
  await store.journal.addMove(requestOf(id), initialState("client"));
  await new Promise<void>((resolve) => {
    process.stdout.write(`${id}\n`, () => {
      resolve();
    });
  });
}
