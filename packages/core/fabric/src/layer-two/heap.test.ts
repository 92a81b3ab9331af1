import * as fc from "fast-check";
import { expect, it } from "vitest";
import { heapOf } from "./heap.ts";

it("a heap returns the smallest value first, also if values are added in between", async () => {
  const commands = fc.array(fc.option(fc.integer()), { maxLength: 200 });
  await fc.assert(
    fc.property(commands, (list) => {
      const heap = heapOf<number>((left, right) => left < right);
      const waiting: number[] = [];
      const popped: (number | undefined)[] = [];
      const expected: (number | undefined)[] = [];
      // At the end, removes all remaining values, and tries once more with the empty heap.
      for (const command of [...list, ...list.map(() => null), null]) {
        if (command === null) {
          popped.push(heap.pop());
          expected.push(waiting.sort((left, right) => left - right).shift());
        } else {
          heap.push(command);
          waiting.push(command);
        }
      }
      expect(popped).toEqual(expected);
    }),
  );
});
