/** A real host loses its power right after a disk move. Its VM starts on another host from the new image. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { DiskMoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { livingGuest, stateOn, until } from "./testing/faults.fixture.ts";
import { labBuildMs, linuxHosts, releaseLab } from "./testing/release-lab.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";

const name = `df${process.pid}`;
const [home, vm] = ["kvm1", "app2"] as const;
const others = ["kvm2", "kvm3"] as const;

describe.skipIf(process.getuid?.() !== 0)("a VM whose host fails right after a disk move", () => {
  const state = mkdtempSync(join(tmpdir(), "tl-disk-failover-"));
  let lab: Lab;
  let service: RunningService;

  beforeAll(async () => {
    lab = await releaseLab({ name, topology: linuxHosts, folder: state, hosts: { bmc: true } });
    await virsh(lab, home, "destroy", "app1");
    await virsh(lab, home, "pool-define-as", "second", "dir", "--target", "/srv/vms/second");
    await virsh(lab, home, "pool-start", "second", "--build");
    const config = join(state, "config.json");
    writeFileSync(config, JSON.stringify({ failover: { automation: "automatic" }, balance: { automation: "manual" } }));
    service = await startService({ state, args: ["--lab", name, "--config", config] });
  }, labBuildMs);

  afterAll(async () => {
    await service.stopped();
    await labDown({ name });
    rmSync(state, { recursive: true });
  });

  test("starts on another host from the new image, with all records", async () => {
    const plan = async () => await service.client.call("failover.show", service.host(home), service.asked());
    await until(async () => (await plan()).restarts.length === 1);
    const line = ["disk", "move", vm, "vda", "--to", "second", "--json", "--lab", name, "--state", state];
    const { outcome, to } = (await new RunningCommand(line).ended).json as DiskMoveReport;
    expect(outcome).toBe("completed");
    const written = (await lab.guestStatus(vm))?.recordsWritten ?? Number.NaN;
    lab.switchPower(home, "cut");

    let hosts: readonly string[] = [];
    const isRestarted = async (): Promise<boolean> => {
      const states = await Promise.all(others.map(async (host) => await stateOn(lab, host, vm)));
      hosts = others.filter((_, at) => states[at]?.startsWith("running") === true);
      return hosts.length > 0;
    };
    await until(isRestarted, () => service.log.split("\n").slice(-10).join(" "));
    expect(hosts).toHaveLength(1);
    expect(await virsh(lab, hosts[0] ?? "", "domblklist", vm)).toContain(to.path);
    await until(async () => (await lab.guestStatus(vm)) !== undefined);
    await livingGuest(lab, vm);
    const status = await lab.guestStatus(vm, { verify: true });
    expect(status).toMatchObject({ diskVerifyErrors: 0, writeErrors: 0 });
    expect(status?.recordsWritten).toBeGreaterThan(written);
  });
});
