import { afterEach, expect, it, vi } from "vitest";
import { runWithController } from "../../access/fake-controller.fixture.ts";
import type { CommandResult } from "../../access/fake-controller.fixture.ts";
import { limits } from "../../limits.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

/** The wait for the restarts times out during the first poll. */
async function confirmOff(phase: string, ...options: readonly string[]): Promise<CommandResult> {
  return await runWithController(["host", "confirm-off", "h1", "--yes", ...options], (request) => {
    if (request === "GET /api/v1/hosts/h1/failover") return { host: "h1", restarts: [], lost: [] };
    if (request === "GET /api/v1/failover") {
      const laterMs = performance.now() + limits.restartTimeoutMs + 1;
      vi.spyOn(performance, "now").mockReturnValue(laterMs);
    }
    return { vms: [{ name: "web", from: "h1", phase, target: null, why: null }] };
  });
}

it.each(["lost", "starting"])("`host confirm-off` fails if a VM is still %s after the wait", async (phase) => {
  expect(await confirmOff(phase)).toMatchObject({
    exitCode: 1,
    output: expect.stringContaining("trunkline failover status"),
  });
});

it("`host confirm-off` succeeds if the VMs run, or if it does not wait for them", async () => {
  expect((await confirmOff("starting", "--no-wait")).exitCode).toBe(0);
  expect(await confirmOff("running")).toMatchObject({
    exitCode: 0,
    output: expect.stringContaining("h1 is confirmed off; running again: 1 of 1 VM"),
  });
});
