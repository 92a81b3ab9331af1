import { expect, it } from "vitest";
import { memoryOf, moveOptionsOf } from "./move-options.ts";

it("durations have the unit of their option, unless they name another", () => {
  expect(moveOptionsOf({ maxDowntime: "300", deadline: "600" })).toMatchObject({
    maxDowntimeMs: 300,
    deadlineMs: 600_000,
  });
  expect(moveOptionsOf({ maxDowntime: "1.5s", deadline: "2m" })).toMatchObject({
    maxDowntimeMs: 1_500,
    deadlineMs: 120_000,
  });
  for (const deadline of ["0", "-1", "soon", ""]) expect(() => moveOptionsOf({ deadline })).toThrow("--deadline");
});

it("memory is in MiB, unless it names another unit", () => {
  expect(["512", "4G", "1.5 GiB"].map((text) => memoryOf("--memory", text))).toEqual([512, 4_096, 1_536]);
  for (const text of ["0", "0.5", "4X"]) expect(() => memoryOf("--memory", text)).toThrow("--memory");
});
