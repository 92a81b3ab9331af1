/** The real command compares policies in a separate process. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { policyTrials } from "./policy-trials.ts";

const spec = { a: "threshold=1", b: "threshold=5", seed: 1, seeds: 1, faults: "none" } as const;
const never = new AbortController().signal;

it(
  "policies are compared in one request at a time, and a comparison ends when its request is cancelled",
  { timeout: 300_000 },
  async () => {
    const trials = policyTrials();
    const gone = new AbortController();
    const long = trials.compare("one-host-hot", { ...spec, seeds: 20 }, gone.signal);
    await expect(trials.compare("one-host-hot", spec, never)).rejects.toMatchObject({ code: "request.too-many" });
    gone.abort();
    await expect(long).rejects.toMatchObject({ code: "service.unavailable" });
    const { measures, policies, violations } = await trials.compare("one-host-hot", spec, never);
    expect(policies).toEqual({ a: "threshold=1", b: "threshold=5" });
    expect(violations).toEqual([]);
    const moves = measures.find(({ name }) => name === "moves");
    expect(moves).toMatchObject({ a: 0, better: null, difference: { low: null } });
    expect(moves?.b).toBeGreaterThan(0);
    await expect(trials.compare("one-host-hot", { ...spec, a: "treshold=1" }, never)).rejects.toMatchObject({
      code: "request.invalid",
      message: expect.stringContaining("treshold") as string,
    });
  },
);

it("the scenarios in the folder are listed, and none if the folder is empty or missing", async () => {
  const about = (await policyTrials().scenarios()).find(({ name }) => name === "one-host-hot")?.about;
  expect(about).toContain("All busy VMs run on ada");
  const empty = mkdtempSync(join(tmpdir(), "scenarios-"));
  try {
    for (const folder of [empty, join(empty, "nothing")]) {
      expect(await policyTrials(folder).scenarios()).toEqual([]);
      await expect(policyTrials(folder).compare("../one-host-hot", spec, never)).rejects.toMatchObject({
        code: "scenario.unknown",
      });
    }
  } finally {
    rmSync(empty, { recursive: true });
  }
});
