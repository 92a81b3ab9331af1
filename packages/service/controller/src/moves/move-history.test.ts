import { expect, it } from "vitest";
import type { MoveId } from "@trunkline/model";
import type { JournalMove } from "@trunkline/ports";
import { loneMoves } from "./lone-moves.ts";

const at = (seconds: number): string => new Date(seconds * 1_000).toISOString();

const moveOf = (id: string, phase: string, fromS: number, toS?: number): JournalMove =>
  ({
    request: { id },
    state: { phase },
    createdAt: at(fromS),
    changedAt: at(toS ?? fromS),
    report: toS === undefined ? null : { measured: { moveMs: (toS - fromS) * 1_000 } },
  }) as JournalMove;

it("leaves out moves that ran beside a finished or a running one", () => {
  const moves = [
    moveOf("waiting", "queued", 0),
    moveOf("planned", "preparing", 0),
    moveOf("alone", "completed", 0, 10),
    moveOf("first of two", "completed", 10, 20),
    moveOf("second of two", "completed", 15, 25),
    moveOf("beside a running one", "completed", 30, 40),
    moveOf("running", "copying", 35),
  ];
  expect(loneMoves(moves, "planned" as MoveId).map(({ request }) => request.id)).toEqual(["alone"]);
});
