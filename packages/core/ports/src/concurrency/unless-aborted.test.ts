import { expect, it } from "vitest";
import { unlessAborted } from "./unless-aborted.ts";

// Vitest fails the run on an unhandled rejection.
it("handles the failure of work whose only caller had already aborted", async () => {
  const work = Promise.reject(new Error("no route to host"));
  await expect(unlessAborted(work, AbortSignal.abort(new Error("cancelled")))).rejects.toThrow("cancelled");
});
