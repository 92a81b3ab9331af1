import { ReadingDefect, TrunklineError } from "@trunkline/model";
import { expect, it, onTestFinished, vi } from "vitest";
import { tryRead } from "./try-read.ts";

it.each([
  ["a host that does not answer", new TrunklineError("host.unreachable", "no answer")],
  ["a failed HTTP request", new TypeError("no answer", { cause: new Error("ECONNRESET") })],
  ["an answer that is too short", Object.assign(new RangeError("no answer"), { code: "ERR_OUT_OF_RANGE" })],
])("%s leaves a fact unknown", async (_, error) => {
  expect(await tryRead(Promise.reject(error))).toMatchObject({ known: false, why: "no answer" });
});

it("a defect is logged once, and does not become an unknown fact", async () => {
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const defect = new TypeError("Cannot read properties of undefined");
  await expect(tryRead(tryRead(Promise.reject(defect)))).rejects.toThrow(ReadingDefect);
  expect(warn.mock.calls).toEqual([[defect]]);
});
