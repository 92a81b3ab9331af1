import { expect, test } from "vitest";
import { Records } from "./records.ts";

interface Note {
  readonly name: string;
  readonly text: string;
}

function records(stored: Map<string, Note>): Records<string, Note> {
  return new Records<string, Note>({
    key: ({ name }) => name,
    load: async () => await Promise.resolve([...stored.values()]),
    put: async (note) => {
      await Promise.resolve();
      if (note.text === "refused") throw new Error("the store is full");
      stored.set(note.name, note);
    },
    remove: async (name) => {
      await Promise.resolve();
      stored.delete(name);
    },
  });
}

test("records have the contents of the store, sorted, and return the same list until a record changes", async () => {
  const stored = new Map([["b", { name: "b", text: "1" }]]);
  const notes = records(stored);
  await notes.load();
  const before = notes.all();
  expect(notes.all()).toBe(before);
  await notes.put({ name: "a", text: "2" });
  await notes.put({ name: "b", text: "3" });
  expect(notes.all()).toEqual([
    { name: "a", text: "2" },
    { name: "b", text: "3" },
  ]);
  await notes.remove("a");
  expect(notes.get("a")).toBeUndefined();
  expect([...stored.values()]).toEqual(notes.all());
});

test("a record that could not be stored is not kept in memory", async () => {
  const notes = records(new Map());
  await expect(notes.put({ name: "a", text: "refused" })).rejects.toThrow("the store is full");
  expect(notes.all()).toEqual([]);
});

test("changes of records run one after the other, and a failed change does not block the next one", async () => {
  const notes = records(new Map());
  const addOnce = async (text: string): Promise<void> => {
    if (notes.get("a") !== undefined) throw new Error("there is one already");
    await notes.put({ name: "a", text });
  };
  const both = [notes.inTurn(async () => await addOnce("1")), notes.inTurn(async () => await addOnce("2"))];
  expect((await Promise.allSettled(both)).map(({ status }) => status)).toEqual(["fulfilled", "rejected"]);
  await notes.inTurn(async () => await notes.remove("a"));
  expect(notes.all()).toEqual([]);
});
