import { expect, it } from "vitest";
import type { Task } from "@trunkline/api";
import { taskTable } from "./task-text.ts";
import { terminalText } from "./lines.ts";

const task: Task = {
  id: "t1",
  kind: "task",
  title: "Enter maintenance mode",
  object: { kind: "host", id: "kvm1", name: "kvm1.rack-a.example.org" },
  by: "root",
  state: "completed",
  isProblem: false,
  result: "2 VMs migrated",
  progress: null,
  at: "2026-01-01T00:00:00.000Z",
  durationMs: null,
};

it("details get their own line only on a terminal without room for their column", () => {
  const linesAt = (columns: number): readonly string[] =>
    terminalText(taskTable([task], false, columns))
      .split("\n")
      .slice(1);
  expect(linesAt(100)).toEqual([expect.stringMatching(/completed$/), expect.stringMatching(/^ +2 VMs migrated$/)]);
  expect(linesAt(160)).toEqual([expect.stringMatching(/completed {2}2 VMs migrated$/)]);
});
