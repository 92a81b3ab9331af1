/** A real guest whose kernel hangs is reset, and boots again from its disk. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { until } from "./testing/faults.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";

const name = `hung${process.pid}`;
const folder = mkdtempSync(join(tmpdir(), "tl-hung-"));
const twoHosts = readFileSync(fileURLToPath(new URL("../../lab/topologies/two-hosts.yaml", import.meta.url)), "utf8");

const answeredMs = 25_000;

let lab: Lab;
let service: RunningService;

describe.skipIf(process.getuid?.() !== 0)("a guest that hangs", () => {
  beforeAll(async () => {
    const [topology, inventory, config] = ["lab.yaml", "inventory.json", "config.json"].map((file) =>
      join(folder, file),
    ) as [string, string, string];
    writeFileSync(topology, twoHosts.replace(/^( *)host: h1$/m, "$&\n$1agent: true"));
    await labUp({ name, topology });
    lab = openLab(name);
    writeFileSync(inventory, JSON.stringify(lab.inventory()));
    writeFileSync(config, JSON.stringify({ failover: { monitoredVms: ["vm*"] } }));
    service = await startService({
      state: join(folder, "state"),
      args: ["--inventory", inventory, "--config", config],
    });
  });

  afterAll(async () => {
    await service.stopped();
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test("is reset when its agent is silent and it has no I/O", async () => {
    // A guest is reset only if its agent has answered before. The agent is queried every ten seconds.
    await pause(answeredMs);
    const [pid] = await lab.qemuPids("h1", "vm1");
    const before = (await lab.guestStatus("vm1"))?.recordsWritten ?? 0;
    await lab.hangGuest("vm1");
    await until(async () => service.events.some(({ kind }) => kind === "guest-reset"));
    await until(async () => ((await lab.guestStatus("vm1"))?.recordsWritten ?? 0) > before);
    expect(await lab.qemuPids("h1", "vm1")).toEqual([pid]);
    expect(lab.readDiskRecords("vm1")).toMatchObject({ firstGap: null, corrupt: 0 });
  });
});
