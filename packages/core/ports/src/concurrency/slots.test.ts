import { expect, test } from "vitest";
import { Slots } from "./slots.ts";

const never = new AbortController().signal;
const noDeadline = (): number => 0;

test("all slots can be used at once, and a released slot goes to the caller that has waited longest", async () => {
  const slots = new Slots(2);
  const order: number[] = [];
  const releases: (() => void)[] = [];
  const takers = [1, 2, 3, 4].map(async (number) => {
    releases.push(await slots.take(noDeadline, never));
    order.push(number);
  });
  await Promise.all(takers.slice(0, 2));
  expect(order).toEqual([1, 2]);
  releases[1]?.();
  // A second release must not free a second slot.
  releases[1]?.();
  await takers[2];
  await Promise.resolve();
  expect(order).toEqual([1, 2, 3]);
  releases[0]?.();
  await takers[3];
  expect(order).toEqual([1, 2, 3, 4]);
});

test("a caller that stops waiting gets no slot, and the next caller gets it instead", async () => {
  const slots = new Slots(1);
  const release = await slots.take(noDeadline, never);
  const earlyAbort = new AbortController();
  const waiting = slots.take(noDeadline, earlyAbort.signal);
  const patient = slots.take(noDeadline, never);
  earlyAbort.abort();
  await expect(waiting).rejects.toThrow("aborted");
  release();
  (await patient)();
  (await slots.take(noDeadline, never))();
  await expect(slots.take(noDeadline, earlyAbort.signal)).rejects.toThrow("aborted");
});

test("a slot that is held too long is taken back once, and its late release frees no other slot", async () => {
  const slots = new Slots(1);
  const late = await slots.take(() => 100, never);
  const next = slots.take(() => 300, never);
  slots.takeBack(100);
  slots.takeBack(101);
  await next;
  late();
  const third = slots.take(noDeadline, never);
  slots.takeBack(300);
  const earlyAbort = new AbortController();
  const fourth = slots.take(noDeadline, earlyAbort.signal);
  (await next)();
  await third;
  earlyAbort.abort();
  await expect(fourth).rejects.toThrow("aborted");
});
