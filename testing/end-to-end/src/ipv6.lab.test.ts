/** Migrates a VM that has only IPv6. Its client keeps the session, the VM is announced, and it still uses its gateway. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";

const name = `six${process.pid}`;
const vm = { name: "web2", address: "fd00:10:79:110::52" } as const;
const other = "fd00:10:79:120::51";
const pings = 100;
const minutes = 60_000;

describe.runIf(process.getuid?.() === 0)("a migrated VM with only IPv6", () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-six-"));
  let lab: Lab;

  beforeAll(async () => {
    await labUp({ name, topology: "one-dc-ipv6" });
    lab = openLab(name);
  }, 5 * minutes);
  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  }, 2 * minutes);

  const command = async (...words: readonly string[]): Promise<unknown> => {
    const { json, stderr } = await new RunningCommand([...words, "--json", "--lab", name, "--state", folder]).ended;
    expect(json, `it announcement:\n${stderr}`).toBeDefined();
    return json;
  };

  test(
    "keeps the session of its client, is announced, and reaches other networks through its gateway",
    { timeout: 5 * minutes },
    async () => {
      // Only a client in the VM's own segment receives announcements.
      const { probes, services } = lab.inventory();
      expect(probes[0]?.name).toBe("webclient");
      expect(services.find((service) => service.vm === vm.name)).toMatchObject({ address: vm.address });

      const report = (await command("migrate", vm.name, "--to", "h1")) as MoveReport;
      expect(report).toMatchObject({ outcome: "completed", runsOn: "h1", reached: true });
      expect(report.measured).toMatchObject({ tcpSessionSurvived: true, tcpBytesLost: 0 });
      const announcement = report.evidence.find(({ rule }) => rule === "announced");
      expect(announcement).toMatchObject({
        severity: "pass",
        message: expect.stringMatching(/neighbour advertisement/),
      });

      const path = await command("fabric", "path", vm.name, "db1");
      expect(path).toMatchObject({
        forward: [{ device: "h1" }, { device: "sw1", role: "gateway", name: "web-ipv6" }, { device: "h2" }],
      });
      expect(await lab.sendFromVm(vm.name, { kind: "ping", to: other, count: pings })).toEqual({
        sent: pings,
        received: pings,
        duplicates: 0,
      });
    },
  );
});
