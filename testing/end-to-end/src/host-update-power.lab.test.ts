/** A libvirt host with a management controller does not boot after its update. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labUp, openLab } from "@trunkline/lab";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { RunningCommand } from "./testing/command.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";

const name = `upp${process.pid}`;
const folder = mkdtempSync(join(tmpdir(), "tl-update-power-"));
const [state, config] = [join(folder, "state"), join(folder, "trunkline.yaml")];
const linuxHosts = new URL("../../lab/topologies/linux-hosts.yaml", import.meta.url);
const testMs = 900_000;

/** Two hosts of `linux-hosts` with management controllers, and one VM. */
function twoHosts(): string {
  const all = parse(readFileSync(linuxHosts, "utf8")) as Record<"hosts" | "links" | "vms", readonly object[]>;
  const file = join(folder, "two-hosts.yaml");
  const topology = {
    ...all,
    hosts: all.hosts.slice(0, 2).map((host) => ({ ...host, bmc: true })),
    links: all.links.filter((link) => !JSON.stringify(link).includes("kvm3")),
    vms: all.vms.slice(0, 1),
  };
  writeFileSync(file, JSON.stringify(topology));
  return file;
}

describe.runIf(process.getuid?.() === 0)("the update of a host", { timeout: testMs }, () => {
  let service: RunningService | undefined;

  beforeAll(async () => {
    await labUp({ name, topology: twoHosts() });
    writeFileSync(config, "updates: { bootMs: 80000 }");
    service = await startService({ state, args: ["--lab", name, "--config", config] });
  }, testMs);

  afterAll(async () => {
    await service?.stopped();
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test("fails after one power cycle if the host never boots", async () => {
    const lab = openLab(name);
    lab.breakPower("kvm1", "never-boots");
    const line = ["host", "update", "run", "kvm1", "--reboot", "always", "--json", "--state", state];
    const { exitCode, json } = await new RunningCommand(line, {}, [], testMs).ended;
    const why = "it has not answered since it was ordered to reboot";
    expect(json).toMatchObject({ run: { state: "stopped", hosts: [{ phase: "failed", why, powerCycle: "on" }] } });
    expect([exitCode, lab.softwareLog("kvm1"), await virsh(lab, "kvm2", "list", "--name")]).toEqual([
      1,
      ["reboot"],
      "app1",
    ]);
  });
});
