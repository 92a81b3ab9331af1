import { setImmediate as nextTurn } from "node:timers/promises";
import type { Connection } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import { expect, test } from "vitest";
import { openDisks } from "./storage/active-images.ts";

test("the XML of many hosts is parsed in several turns, so that timers run in between", async () => {
  const connection = { call: async () => ({ xml: "<domain id='1'><devices/></domain>" }) } as unknown as Connection;
  const vm = vmId("00000000-0000-4000-8000-000000000001");
  let answers = 0;
  const reads = Array.from({ length: 500 }, async () => {
    const { size } = await openDisks(connection, [vm], new AbortController().signal);
    answers += size;
  });
  await nextTurn();
  expect(answers).toBeLessThan(100);
  await Promise.all(reads);
  expect(answers).toBe(500);
});
