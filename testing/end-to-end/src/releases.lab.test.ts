/**
 * Hosts with Debian 12, 13 and testing, as during an upgrade. Six VMs migrate at once from the oldest to the newest release,
 * and keep their sessions, disks, memory and stored definitions. The controller reports no host as unreachable.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { CheckResult, ClusterEvent, MoveId, MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { RunningCommand } from "./testing/command.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";
import { Session } from "./testing/session.fixture.ts";

const name = `rel${process.pid}`;
const folder = mkdtempSync(join(tmpdir(), "tl-releases-"));
const vms = ["app1", "app2", "app3", "app4", "app5", "app6"] as const;
const mixedHosts = fileURLToPath(new URL("../../lab/topologies/linux-hosts-mixed.yaml", import.meta.url));
/** The first lab of a machine builds the other releases. */
const buildMs = 1_800_000;
const rates = {
  usualBps: 40_000_000,
  /** Each copy waits at this rate until the last one begins, because the checks take different times. */
  waitingBps: 8 * 2 ** 20,
} as const;
/** Timeout for twelve migrations on emulated CPUs. */
const movesMs = 1_800_000;
/** A VM with the newest machine type that its host's QEMU has. */
const newestMachine = `<domain type="qemu"><name>newer</name><memory unit="MiB">32</memory><vcpu>1</vcpu>
  <os><type arch="x86_64" machine="q35">hvm</type></os><features><acpi/></features>
  <devices><emulator>/usr/bin/qemu-system-x86_64</emulator><memballoon model="none"/></devices></domain>`;

interface Topology {
  readonly hosts: readonly object[];
  readonly vms: readonly object[];
}

/** The topology with mixed releases, with all VMs on one host, and hosts that may migrate all of them at once. */
function allOnFirst(): string {
  const mixed = parse(readFileSync(mixedHosts, "utf8")) as Topology;
  const file = join(folder, "all-on-first.yaml");
  const hosts = mixed.hosts.map((host) => ({ ...host, moveBudget: { in: vms.length, out: vms.length } }));
  writeFileSync(file, JSON.stringify({ ...mixed, hosts, vms: mixed.vms.map((vm) => ({ ...vm, host: "kvm1" })) }));
  return file;
}

describe.runIf(process.getuid?.() === 0)("hosts of three releases", () => {
  let lab: Lab;
  let service: RunningService;

  beforeAll(async () => {
    await labUp({ name, topology: allOnFirst() });
    lab = openLab(name);
    service = await startService({ state: join(folder, "state"), args: ["--lab", name] });
  }, buildMs);

  afterAll(async () => {
    await service.stopped();
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  async function limitRate(id: MoveId, maxRateBps: number): Promise<void> {
    await service.client.call("moves.bound", { params: { id }, body: { maxRateBps } }, service.asked());
  }

  /** Migrates all VMs at once. */
  async function moveAll(target: string): Promise<void> {
    const ids = await Promise.all(
      vms.map(async (vm) => await service.request(vm, target, { maxRateBps: rates.usualBps })),
    );
    const begins = await Promise.all(
      ids.map(async (id) => {
        await Promise.race([service.reaches(id, "copying"), service.endOf(id)]);
        const atMs = Date.now();
        await limitRate(id, rates.waitingBps);
        return atMs;
      }),
    );
    console.info(`the copies to ${target} began within ${Math.max(...begins) - Math.min(...begins)} ms`);
    for (const id of ids) await limitRate(id, rates.usualBps);
    for (const id of ids) {
      const { report } = await service.endOf(id);
      const against = report?.checks.filter(({ severity }) => severity === "block");
      expect([against, report?.outcome, report?.failure, report?.runsOn]).toEqual([[], "completed", null, target]);
      expect(report?.evidence.filter(({ rule }) => rule === "stored-definition")).toEqual([]);
    }
    expect(mostAtOnce(service.events, new Set(ids))).toBe(vms.length);
  }

  async function checksOf(vm: string, target: string): Promise<readonly CheckResult[]> {
    const command = new RunningCommand(["migrate", vm, "--to", target, "--dry-run", "--json", "--lab", name]);
    return ((await command.ended).json as MoveReport).checks;
  }

  test(
    "let VMs migrate from the oldest to the newest release without losses, and no host is reported as unreachable",
    async () => {
      await virsh(lab, "kvm1", "desc", "app1", "--config", "--title", "Shop");
      await virsh(lab, "kvm1", "setmem", "app1", "200M", "--config");
      const sessions = vms.map((vm) => new Session(lab, vm));
      for (const target of ["kvm2", "kvm3"]) {
        await moveAll(target);
        await Promise.all(sessions.map(async (session) => await session.echoed()));
      }
      for (const session of sessions) session.close();
      for (const vm of vms)
        expect(await lab.guestStatus(vm, { verify: true })).toMatchObject({ diskVerifyErrors: 0, memoryErrors: 0 });
      expect(await virsh(lab, "kvm3", "list", "--name", "--autostart")).toBe("app1");
      const stored = await virsh(lab, "kvm3", "dumpxml", "--inactive", "app1");
      expect(stored).toContain("<title>Shop</title>");
      expect(stored).toContain("<currentMemory unit='KiB'>204800</currentMemory>");
      expect(
        service.events.filter((event) => event.kind === "host-reach" && event.reach.kind === "unreachable"),
      ).toEqual([]);
    },
    movesMs,
  );

  test("let a VM migrate to an older release only if the older QEMU has its machine type", async () => {
    const rulesAgainst = async (vm: string): Promise<readonly string[]> =>
      (await checksOf(vm, "kvm1")).filter(({ severity }) => severity === "block").map(({ rule }) => rule);
    expect(await rulesAgainst("app1")).toEqual([]);
    const file = join(folder, "newer.xml");
    writeFileSync(file, newestMachine);
    await virsh(lab, "kvm3", "create", file);
    expect(await rulesAgainst("newer")).toContain("machine-type");
  });

  test("warn of lost writes if a wrapper changes the memory size of an emulated VM, also with the newest QEMU", async () => {
    const isEmulated = (await virsh(lab, "kvm3", "dumpxml", "app1")).includes("<domain type='qemu'");
    const foundFor = async (vm: string): Promise<readonly string[]> =>
      (await checksOf(vm, "kvm2")).flatMap(({ rule, severity }) => (rule === "tcg-dirty-race" ? [severity] : []));
    expect(await foundFor("newer")).toEqual(isEmulated ? ["warn"] : []);
    // The lab's own guests avoid the race.
    expect(await foundFor("app1")).toEqual([]);
  });
});

/** Maximum number of these migrations that ran at the same time. */
function mostAtOnce(events: readonly ClusterEvent[], ids: ReadonlySet<MoveId>): number {
  const running = new Set<MoveId>();
  let most = 0;
  for (const event of events) {
    if (event.kind === "move" && ids.has(event.move) && event.phase === "copying") running.add(event.move);
    if (event.kind === "move-reported") running.delete(event.move);
    most = Math.max(most, running.size);
  }
  return most;
}
