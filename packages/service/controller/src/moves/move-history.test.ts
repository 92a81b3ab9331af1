import { expect, it } from "vitest";
import type { JournalMove } from "@trunkline/ports";
import { finishedBeside } from "./move-history.ts";

const at = (seconds: number): string => new Date(seconds * 1_000).toISOString();

const moveOf = (id: string, phase: string, fromS: number, toS?: number): JournalMove =>
  ({
    request: { id },
    state: { phase },
    createdAt: at(fromS),
    changedAt: at(toS ?? fromS),
    report:
      toS === undefined
        ? null
        : { outcome: "completed", measured: { bytesSent: 1, downtimeMs: 1, moveMs: (toS - fromS) * 1_000 } },
  }) as JournalMove;

it("counts the finished and running moves that ran beside each move", () => {
  const moves = [
    moveOf("waiting", "queued", 0),
    moveOf("alone", "completed", 0, 10),
    moveOf("first of two", "completed", 10, 20),
    moveOf("second of two", "completed", 15, 25),
    moveOf("beside a running one", "completed", 30, 40),
    moveOf("running", "copying", 35),
  ];
  expect(finishedBeside(moves, () => true).map(({ sharedBy }) => sharedBy)).toEqual([1, 1.5, 1.5, 1.5]);
});
