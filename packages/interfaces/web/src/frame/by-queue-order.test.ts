import { expect, test } from "vitest";
import { byQueueOrder } from "./by-queue-order.ts";

const move = (phase: string, minute: number, priority = 0) => ({
  state: { phase },
  request: { asked: { priority } },
  createdAt: new Date(minute * 60_000).toISOString(),
});

test("running migrations come first, then the queue by priority and age", () => {
  const [last, next, urgent, running] = [
    move("queued", 3),
    move("queued", 1),
    move("queued", 4, 5),
    move("copying", 2),
  ];
  expect([last, next, urgent, running].toSorted(byQueueOrder)).toEqual([running, urgent, next, last]);
});
