/** Tests the collector with real sockets: hosts that change, hang, recover, are added and are removed. */
import type { ClusterEvent, HostObservation, Maintenance, VmObservation } from "@trunkline/model";
import { openHost } from "@trunkline/scheduler";
import { hostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { afterEach, expect, test } from "vitest";
import { Collector } from "@trunkline/controller";
import type { CollectorOptions } from "@trunkline/controller";
import { SmallLibvirt, smallVm, uuidOf } from "./libvirt/small-libvirt.fixture.ts";
import { realWorld } from "./world.ts";

const noRules: readonly [] = [];

const undo: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

/** Polling interval longer than any test. All updates in these tests come from events or refreshes. */
const neverMs = 1_000_000;
/** Long enough for a healthy host to answer on a busy machine. */
const questionMs = 1_000;

interface Observed {
  readonly world: World;
  readonly options: CollectorOptions;
  readonly collector: Collector;
  readonly events: ClusterEvent[];
  readonly maintenance: Map<string, Maintenance>;
  readonly host: (name: string) => HostObservation | undefined;
  readonly vmsOn: (name: string) => readonly VmObservation[];
}

async function observe(libvirts: readonly SmallLibvirt[], intervalMs = neverMs): Promise<Observed> {
  for (const libvirt of libvirts) {
    await libvirt.start();
    undo.push(async () => await libvirt.remove());
  }
  const hosts = libvirts.map(({ host }) => host);
  const world = realWorld({ hosts, switches: [], links: [], probes: [], services: [] });
  const events: ClusterEvent[] = [];
  const maintenance = new Map<string, Maintenance>();
  const automation = { paused: false } as const;
  const options: CollectorOptions = {
    world,
    intervalMs,
    onEvents: (newEvents) => events.push(...newEvents),
    intents: {
      stateOf: (host) => ({ ...openHost, maintenance: maintenance.get(host) ?? "no" }),
      automation: () => automation,
      rules: { all: () => noRules },
      pools: { all: () => noRules },
    },
    limits: { questionMs },
  };
  const collector = new Collector(options);
  undo.push(
    async () => await world.close(),
    async () => await collector.stop(),
  );
  return {
    world,
    options,
    collector,
    events,
    maintenance,
    host: (name) => collector.current().hosts.find((host) => host.name === name),
    vmsOn: (name) => collector.current().vms.filter((vm) => vm.host === name),
  };
}

const never = new AbortController().signal;
const lifecycle = { defined: 0, undefined: 1, started: 2, suspended: 3 } as const;

test("returns the same snapshot until something changes, then a new one with a higher sequence number", async () => {
  const { collector, maintenance } = await observe([new SmallLibvirt("h1", [smallVm(1)])]);
  const initial = collector.current();
  expect(initial.hosts).toMatchObject([{ reach: { kind: "not-asked-yet" }, observedAt: null, figures: null }]);
  expect(initial.vms).toEqual([]);
  await collector.refresh(never);
  const first = collector.current();
  expect(collector.current()).toBe(first);
  expect(first.sequence).toBeGreaterThan(initial.sequence);
  expect(first.hosts).toMatchObject([{ reach: { kind: "up" }, maintenance: "no", figures: { hostname: "h1" } }]);
  expect(first.vms).toMatchObject([{ name: "vm1", isLastSeen: false }]);
  maintenance.set("h1", "entering");
  expect(collector.current().hosts[0]?.maintenance).toBe("entering");
  expect(collector.current().vms[0]).toBe(first.vms[0]);
  expect(first.hosts[0]?.maintenance).toBe("no");
});

test("observes changes made by other tools through libvirt events, and reports each once", async () => {
  const libvirt = new SmallLibvirt("h1", [smallVm(1), smallVm(2)]);
  const { collector, events, vmsOn } = await observe([libvirt]);
  await collector.refresh(never);
  expect(events).toMatchObject([{ kind: "host-reach", reach: { kind: "up" } }]);
  events.length = 0;
  libvirt.put(smallVm(1, { power: "paused" }), lifecycle.suspended);
  await expect.poll(() => vmsOn("h1").find((vm) => vm.name === "vm1")?.power).toBe("paused");
  libvirt.put(smallVm(3, { power: "shutoff" }), lifecycle.defined);
  await expect.poll(() => vmsOn("h1").map((vm) => vm.name)).toContain("vm3");
  libvirt.drop(smallVm(2), lifecycle.undefined);
  await expect.poll(() => vmsOn("h1").map((vm) => vm.name)).toEqual(["vm1", "vm3"]);
  expect(events).toMatchObject([
    { vmName: "vm1", change: "power", power: "paused" },
    { vmName: "vm3", change: "appeared", power: "shutoff" },
    { vmName: "vm2", change: "gone" },
  ]);
});

test("describes only the changed VM again, and combines many events into one query", async () => {
  const libvirt = new SmallLibvirt("h1", [smallVm(1), smallVm(2)]);
  const { collector, vmsOn } = await observe([libvirt]);
  await collector.refresh(never);
  libvirt.calls.length = 0;
  const nics = [{ mac: "52:54:00:aa:00:07", rxBytes: 0, txBytes: 0 }];
  for (let time = 0; time < 20; time += 1) libvirt.put(smallVm(1, { nics }), lifecycle.defined);
  await expect.poll(() => vmsOn("h1")[0]?.macs).toEqual(["52:54:00:aa:00:07"]);
  expect(libvirt.calls.filter((name) => name === "domainGetXmlDesc")).toHaveLength(1);
  expect(libvirt.calls.filter((name) => name === "connectGetAllDomainStats").length).toBeLessThan(4);
});

test("keeps the last observed VMs of an unreachable libvirt, and watches it again after its restart", async () => {
  const [restarted, other] = [new SmallLibvirt("h1", [smallVm(1)]), new SmallLibvirt("h2", [smallVm(2)])];
  const { collector, events, host, vmsOn } = await observe([restarted, other]);
  await collector.refresh(never);
  const seenAt = host("h1")?.observedAt;
  events.length = 0;
  await restarted.kill();
  await expect.poll(() => host("h1")?.reach.kind).toBe("unreachable");
  const reach = host("h1")?.reach;
  expect(host("h1")).toMatchObject({ observedAt: seenAt, figures: { hostname: "h1" } });
  expect(vmsOn("h1")).toMatchObject([{ id: uuidOf(1), power: "running", isLastSeen: true, observedAt: seenAt }]);
  await collector.refresh(never);
  expect(host("h1")?.reach).toEqual(reach);
  expect(host("h2")?.reach.kind).toBe("up");
  await restarted.start();
  await expect.poll(() => host("h1")?.reach.kind).toBe("up");
  expect(vmsOn("h1")).toMatchObject([{ isLastSeen: false }]);
  expect(events.map((event) => (event.kind === "host-reach" ? event.reach.kind : event.kind))).toEqual([
    "unreachable",
    "up",
  ]);
  restarted.put(smallVm(1, { power: "paused" }), lifecycle.suspended);
  await expect.poll(() => vmsOn("h1")[0]?.power).toBe("paused");
});

test("hanging libvirts neither delay other hosts nor accumulate connections", async () => {
  const libvirts = Array.from({ length: 12 }, (_, number) => new SmallLibvirt(`h${number}`, [smallVm(number)]));
  const { collector, host } = await observe(libvirts);
  await collector.refresh(never);
  const hung = libvirts.slice(0, 6);
  for (const libvirt of hung) libvirt.isSilent = true;
  for (let time = 0; time < 3; time += 1) await collector.refresh(never);
  for (const libvirt of hung) {
    expect(host(libvirt.host.name)?.reach).toMatchObject({
      kind: "unreachable",
      why: expect.stringMatching(/^no answer within \d+ ms$/),
    });
    expect(libvirt.openConnections).toBeLessThanOrEqual(2);
  }
  const responsive = libvirts.slice(6);
  for (const libvirt of responsive) expect(host(libvirt.host.name)?.reach.kind).toBe("up");
  const { questions, failures, hosts } = collector.stats();
  expect(failures).toBeGreaterThanOrEqual(18);
  // Responsive hosts need no new connection, unless a busy machine exceeds the short timeout of this test.
  const reconnections = responsive.reduce((count, { accepted }) => count + accepted - 1, 0);
  expect(reconnections).toBeLessThanOrEqual(failures - 18);
  expect(questions).toBeGreaterThanOrEqual(18 + 6 * 4);
  expect(hosts.filter(({ isUp }) => isUp)).toHaveLength(6);
  expect(collector.stats().cycleMs).not.toBeNull();
  for (const libvirt of hung) libvirt.isSilent = false;
  // Repeats the refresh because a busy machine can exceed the short timeout of this test.
  const areAllUp = async (): Promise<boolean> => {
    await collector.refresh(never);
    return collector.current().hosts.every(({ reach }) => reach.kind === "up");
  };
  await expect.poll(areAllUp).toBe(true);
});

test("adds, replaces and removes hosts while running", async () => {
  const [first, second] = [new SmallLibvirt("h1", [smallVm(1)]), new SmallLibvirt("h2", [smallVm(2)])];
  const { world, collector, host, vmsOn, events } = await observe([first], 20);
  collector.start();
  await expect.poll(() => host("h1")?.reach.kind).toBe("up");
  await second.start();
  undo.push(async () => await second.remove());
  await world.attach(second.host);
  await expect.poll(() => vmsOn("h2")).toHaveLength(1);
  await world.attach({ ...second.host, name: first.host.name });
  await expect.poll(() => vmsOn("h1").map((vm) => vm.name)).toEqual(["vm2"]);
  await world.detach(hostName("h2"));
  expect(collector.current().hosts.map(({ name }) => name)).toEqual(["h1"]);
  expect(vmsOn("h2")).toEqual([]);
  expect(events.filter((event) => event.kind === "vm")).toEqual([]);
});

test("keeps the connection and the known VMs of a host whose capacity changes", async () => {
  const libvirt = new SmallLibvirt("h1", [smallVm(1)]);
  const { world, collector, host, vmsOn } = await observe([libvirt], 20);
  await collector.refresh(never);
  const hypervisor = world.hypervisor(libvirt.host.name);
  await world.attach({ ...libvirt.host, memoryMiB: 777, cpuThreads: 3, peerUri: "qemu+tls://h1/system" });
  collector.hostsChanged();
  expect(vmsOn("h1")).toHaveLength(1);
  expect(world.hypervisor(libvirt.host.name)).toBe(hypervisor);
  await collector.refresh(never);
  expect(host("h1")?.figures).toMatchObject({ memoryMiB: 777, cpuThreads: 3 });
});

test("stops during a query, and sends no further queries", async () => {
  const libvirt = new SmallLibvirt("h1", [smallVm(1)]);
  const { collector } = await observe([libvirt], 10);
  collector.start();
  await expect.poll(() => collector.current().vms).toHaveLength(1);
  libvirt.isSilent = true;
  const refreshed = collector.refresh(never);
  await collector.stop();
  await refreshed;
  const before = collector.stats().questions;
  await collector.refresh(never);
  expect(collector.stats().questions).toBe(before);
});

test("a caller can abort a refresh", async () => {
  const libvirt = new SmallLibvirt("h1", []);
  const { collector } = await observe([libvirt]);
  libvirt.isSilent = true;
  await expect(collector.refresh(AbortSignal.timeout(20))).rejects.toThrow("timeout");
});

test("a new collector continues with the observed state and reports each host once", async () => {
  const libvirt = new SmallLibvirt("h1", [smallVm(1), smallVm(2)]);
  const { options, collector, events } = await observe([libvirt]);
  await collector.refresh(never);
  collector.outliveOwner();
  await collector.stop();
  libvirt.calls.length = 0;
  events.length = 0;
  const next: ClusterEvent[] = [];
  const continued = Collector.continued(collector, { ...options, onEvents: (newEvents) => next.push(...newEvents) });
  expect(continued.current().vms.map(({ name }) => name)).toEqual(["vm1", "vm2"]);
  await continued.refresh(never);
  await continued.refresh(never);
  expect(new Set(libvirt.calls)).toEqual(new Set(["connectGetAllDomainStats", "nodeGetMemoryStats"]));
  expect(next).toEqual([{ kind: "host-reach", host: "h1", reach: { kind: "up" } }]);
  expect(events).toEqual([]);
});
