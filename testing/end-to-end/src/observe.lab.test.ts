/**
 * The snapshot of the collector after changes with virsh, and after a libvirtd was killed or stopped. The polling interval
 * is so long that only events of libvirt can update the snapshot in time.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realWorld } from "@trunkline/adapters";
import { Collector } from "@trunkline/controller";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { ClusterEvent, HostReach, VmObservation } from "@trunkline/model";
import { openHost } from "@trunkline/scheduler";
import type { World } from "@trunkline/ports";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hostsOf, placesOf, smallGuestXml, virsh } from "./testing/second-opinion.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `observe${process.pid}`;
const folder = mkdtempSync(join(tmpdir(), "tl-observe-"));
/** Time until a silent host is detected, or detected as reachable again. It includes timeouts and retries. */
const silenceMs = 120_000;
const pollIntervalMs = 600_000;

let lab: Lab;
let world: World;
let collector: Collector;
const events: ClusterEvent[] = [];

describe.skipIf(!isRoot)("the snapshot of the collector", () => {
  beforeAll(async () => {
    await labUp({ name, topology: "two-hosts" });
    lab = openLab(name);
    world = realWorld(lab.inventory());
    const automation = { paused: false } as const;
    const rules: readonly [] = [];
    collector = new Collector({
      world,
      intervalMs: pollIntervalMs,
      onEvents: (newEvents) => events.push(...newEvents),
      intents: {
        stateOf: () => openHost,
        automation: () => automation,
        rules: { all: () => rules },
        pools: { all: () => rules },
      },
    });
    collector.start();
  });

  afterAll(async () => {
    await collector.stop();
    await world.close();
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test("contains all hosts as reachable, with their VMs", async () => {
    // A libvirtd that has just started may probe its emulators for longer than the timeout of a query.
    await expect
      .poll(() => collector.current().hosts.map(({ reach }) => reach.kind), { timeout: silenceMs })
      .toEqual(["up", "up"]);
    expect(copiesOf("vm1")).toMatchObject([{ power: "running", persistent: false, isLastSeen: false }]);
  });

  test("contains the effects of virsh define, start, suspend, resume, destroy and undefine within two seconds", async () => {
    const [host = ""] = hostsOf(lab);
    const file = join(folder, "guest.xml");
    writeFileSync(file, smallGuestXml(lab, { name: "byhand", mac: "52:54:00:77:97:01" }));
    const power = (): string => copiesOf("byhand")[0]?.power ?? "none";
    const steps = [
      ["define", file, "shutoff"],
      ["start", "byhand", "running"],
      ["suspend", "byhand", "paused"],
      ["resume", "byhand", "running"],
      ["destroy", "byhand", "shutoff"],
      ["undefine", "byhand", "none"],
    ] as const;
    for (const [command, argument, expected] of steps) {
      await virsh(lab, host, command, argument);
      await updatedByEvent(`virsh ${command}`, () => power() === expected);
      if (command !== "define") continue;
      expect(copiesOf("byhand")).toMatchObject([
        { host, memoryMiB: 32, vcpus: 1, macs: ["52:54:00:77:97:01"], persistent: true, cpuUsedRatio: null },
      ]);
    }
    const changes = events.flatMap((event) =>
      event.kind === "vm" && event.vmName === "byhand" ? [`${event.change} ${event.power}`] : [],
    );
    // QEMU starts paused, which a query may observe.
    expect(changes.join(", ")).toMatch(
      /^appeared shutoff(, power paused)?, power running, power paused, power running, power shutoff, gone shutoff$/,
    );
  });

  test("contains the effect of virsh migrate on both hosts within two seconds", async () => {
    const { source, target } = await placesOf(lab, "vm1");
    const targetHost = lab.inventory().hosts.find((host) => host.name === target);
    const [before] = copiesOf("vm1");
    expect(before).toMatchObject({ host: source, power: "running" });
    const path = ["--live", "--p2p", "vm1", targetHost?.peerUri ?? "", `tcp://${targetHost?.migration?.address ?? ""}`];
    await virsh(lab, source, "migrate", ...path);
    await updatedByEvent("virsh migrate", () => {
      const copies = copiesOf("vm1");
      return copies.length === 1 && copies[0]?.host === target && copies[0].power === "running";
    });
    expect(copiesOf("vm1")).toMatchObject([{ id: before?.id, macs: before?.macs, memoryMiB: before?.memoryMiB }]);
  });

  test("contains the host of a killed libvirtd as unreachable, with its last known VMs, until libvirtd runs again", async () => {
    const { source: host, target: other } = await placesOf(lab, "vm1");
    const [before] = copiesOf("vm1");
    await lab.killLibvirtd(host);
    await updatedByEvent("a killed libvirtd", () => reachOf(host).kind === "unreachable");
    expect(copiesOf("vm1")).toEqual([{ ...before, isLastSeen: true }]);
    expect(reachOf(other)).toEqual({ kind: "up" });
    await lab.startLibvirtd(host);
    await expect.poll(() => reachOf(host).kind, { timeout: silenceMs }).toBe("up");
    expect(copiesOf("vm1")).toMatchObject([{ id: before?.id, host, power: "running", isLastSeen: false }]);
    // The collector receives events of the host again.
    await virsh(lab, host, "suspend", "vm1");
    await updatedByEvent("virsh suspend afterwards", () => copiesOf("vm1")[0]?.power === "paused");
    await virsh(lab, host, "resume", "vm1");
    await updatedByEvent("virsh resume afterwards", () => copiesOf("vm1")[0]?.power === "running");
  });

  test("contains the host of a hanging libvirtd as unreachable, while other hosts are still observed", async () => {
    const { source: host, target: other } = await placesOf(lab, "vm1");
    const pid = lab.libvirtdPid(host);
    expect(pid).toBeDefined();
    const hung = pid ?? Number.NaN;
    process.kill(hung, "SIGSTOP");
    try {
      const refreshed = collector.refresh(AbortSignal.timeout(silenceMs));
      await expect.poll(() => observedAt(other), { timeout: silenceMs }).toBeGreaterThan(observedAt(host));
      expect(reachOf(other)).toEqual({ kind: "up" });
      await refreshed;
      expect(reachOf(host)).toMatchObject({ kind: "unreachable", why: expect.stringContaining("no answer within") });
      expect(copiesOf("vm1")).toMatchObject([{ host, isLastSeen: true }]);
    } finally {
      process.kill(hung, "SIGCONT");
    }
    await expect.poll(() => reachOf(host).kind, { timeout: silenceMs }).toBe("up");
    expect(copiesOf("vm1")).toMatchObject([{ host, power: "running", isLastSeen: false }]);
  });
});

async function updatedByEvent(what: string, isUpdated: () => boolean): Promise<void> {
  await expect.poll(isUpdated, { message: `the snapshot contains the effect of ${what}` }).toBe(true);
}

const copiesOf = (vm: string): readonly VmObservation[] =>
  collector.current().vms.filter((candidate) => candidate.name === vm);

const hostOf = (host: string) => collector.current().hosts.find((candidate) => candidate.name === host);
const reachOf = (host: string): HostReach => hostOf(host)?.reach ?? { kind: "not-asked-yet" };
const observedAt = (host: string): number => Date.parse(hostOf(host)?.observedAt ?? "");
