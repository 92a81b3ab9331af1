/** Controllers that cannot store anything: a leader with a full disk, and a follower without its database. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it, onTestFailed } from "vitest";
import { systemClock } from "@trunkline/adapters";
import { TrunklineError } from "@trunkline/model";
import { SimulatedCluster, demoCluster } from "@trunkline/simulator";
import { startService } from "./testing/service.fixture.ts";
import { Controllers, soon } from "./testing/controllers.fixture.ts";

const call = promisify(execFile);
const postgres = join(import.meta.dirname, "../../../tools/repo-checks/postgres");
const endMs = 120_000;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-trouble-"));
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

const statusOf = async (url: string): Promise<number> => (await fetch(new URL("/ready", url))).status;

it("a controller with a full disk is not ready, raises an alarm, and is ready again when there is space", async () => {
  const state = join(folder, "state");
  mkdirSync(state);
  const mount = 'mount -t tmpfs -o size=32m tmpfs "$1" && shift && exec "$@"';
  const service = await startService({
    state,
    args: [],
    // The controller must not use a lab that runs on this machine.
    through: ["env", `TRUNKLINE_LAB_ROOT=${folder}`, "unshare", "-m", "sh", "-c", mount, "sh", state],
  });
  try {
    const ballast = join(`/proc/${service.pid}/root`, state, "ballast");
    expect(await statusOf(service.url)).toBe(200);
    expect(() => {
      writeFileSync(ballast, Buffer.alloc(64 * 1024 ** 2));
    }).toThrow("ENOSPC");
    await soon("the controller is not ready", endMs, async () => (await statusOf(service.url)) === 503);
    const { items } = await service.client.call("alarms.list", {}, service.asked());
    expect(items).toContainEqual(expect.objectContaining({ kind: "store-failed", severity: "critical" }));
    rmSync(ballast);
    await soon("the controller is ready again", endMs, async () => (await statusOf(service.url)) === 200);
  } finally {
    await service.stopped();
  }
});

it("a follower without its database is not ready, and sends an alarm itself", async () => {
  const bodies: string[] = [];
  const hook = createServer((request, response) => {
    request.on("data", (chunk: Buffer) => bodies.push(chunk.toString()));
    request.on("end", () => response.end());
  });
  await new Promise<void>((resolve) => hook.listen(0, "127.0.0.1", resolve));
  await call(postgres, ["start", folder]);
  const cluster = new SimulatedCluster({ ...demoCluster(1), seed: 1, clock: systemClock });
  const url = `http://127.0.0.1:${(hook.address() as AddressInfo).port}`;
  const controllers = new Controllers(cluster, folder, { alarms: { intervalMs: 5_000, holdMs: 0, webhook: { url } } });
  try {
    await controllers.start();
    const follower = await controllers.start();
    const ready = async (): Promise<unknown> =>
      await follower.client
        .call("service.ready", {}, { signal: AbortSignal.timeout(20_000) })
        .catch((error: unknown) => error);
    onTestFailed(() => console.info(follower.log()));
    await expect.poll(ready).toEqual({ status: "ready" });
    follower.wire.cut();
    await soon("the follower reports that it is not ready", endMs, async () => {
      const answer = await ready();
      return answer instanceof TrunklineError && answer.message.includes("not ready: the database does not answer");
    });
    await soon("the alarm is sent", endMs, async () => bodies.some((body) => body.includes("store-failed")));
  } finally {
    await controllers.stop();
    await call(postgres, ["stop", folder]);
    hook.close();
  }
});
