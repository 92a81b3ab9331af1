/** Tests the examples in ops/examples, which docs/reference/integration.md describes. maintenance-play.lab.test.ts tests the slow one. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isInstalled } from "./testing/is-installed.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";

const examples = join(import.meta.dirname, "../../../ops/examples");

describe.skipIf(!isInstalled("promtool"))(
  `alerts (promtool is ${isInstalled("promtool") ? "" : "not "}installed)`,
  () => {
    it("fire when a host stays in maintenance", () => {
      const { status, stderr } = spawnSync(
        "promtool",
        ["test", "rules", join(examples, "maintenance-alert.test.yaml")],
        {
          encoding: "utf8",
        },
      );
      expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    });
  },
);

describe.skipIf(!isInstalled("python3"))(`events (python3 is ${isInstalled("python3") ? "" : "not "}installed)`, () => {
  let folder: string;
  let service: RunningService;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "trunkline-events-"));
    service = await startService({ state: join(folder, "state"), args: ["--simulated"] });
  });
  afterAll(async () => {
    await service.stopped();
    rmSync(folder, { recursive: true });
  });

  const follow = (token: string) =>
    spawn("python3", [join(examples, "follow-events.py"), join(folder, "last")], {
      env: { ...process.env, TRUNKLINE_URL: service.url, TRUNKLINE_TOKEN: token },
    });
  const pause = async (reason: string): Promise<void> => {
    await service.client.call("automation.pause", { body: { reason } }, service.asked());
  };
  /** Runs the script until it has printed this reason. @returns the numbers of all events that it printed. */
  const followedUntil = async (reason: string, onStart = async (): Promise<void> => {}): Promise<readonly number[]> => {
    const script = follow(readFileSync(join(folder, "state/simulated/local-token"), "utf8").trim());
    const sequences: number[] = [];
    await onStart();
    for await (const line of createInterface(script.stdout)) {
      sequences.push((JSON.parse(line) as { readonly sequence: number }).sequence);
      if (line.includes(reason)) break;
    }
    // The script saves its position after it has printed the event.
    await expect
      .poll(() => Number(readFileSync(join(folder, "last"), "utf8")))
      .toBeGreaterThanOrEqual(sequences.at(-1) ?? 0);
    script.kill();
    await once(script, "close");
    return sequences;
  };

  it("are printed once each, including those from a time when the script did not run", async () => {
    const isFollowing = async (): Promise<void> => {
      await expect.poll(() => readFileSync(join(folder, "last"), "utf8")).toMatch(/^\d+$/);
      await pause("first");
    };
    const before = await followedUntil("first", isFollowing);
    await pause("second");
    await pause("third");
    const all = [...before, ...(await followedUntil("third"))];
    expect(all.length).toBeGreaterThan(2);
    expect(all).toEqual(all.map((_, at) => (all[0] ?? 0) + at));
  });

  it("are not sent to a script with a wrong token, which then ends", async () => {
    const script = follow("wrong");
    const [[exitCode], stderr] = await Promise.all([
      once(script, "close"),
      script.stderr.setEncoding("utf8").toArray(),
    ]);
    expect(exitCode).toBe(1);
    expect(stderr.join("")).toContain("refused the request: HTTP Error 401");
  });
});
