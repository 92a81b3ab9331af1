/** Draws clusters, and asks every part of the service where the VM `app` of the host h0 can run. */
import { createLogger, serviceLogOf } from "@trunkline/config";
import { hostName } from "@trunkline/model";
import type { PlannedLink, Rule } from "@trunkline/model";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service, defaultMoveOptions } from "./index.ts";

export interface DrawnHost {
  readonly rack: "left" | "right";
  /** The host has a second uplink for VLAN 30. */
  readonly hasTwoUplinks: boolean;
  readonly isFull: boolean;
  /** A VLAN that the host's switch ports lack. */
  readonly lacks?: number | undefined;
}

export interface Situation {
  /** The hosts h1, h2 and so on. */
  readonly targets: readonly DrawnHost[];
  /** The VLAN of each NIC of the VM. */
  readonly vlans: readonly number[];
  readonly action: "migration" | "evacuation" | "failover";
}

const never = new AbortController().signal;
const home = hostName("h0");

function clusterOf({ targets, vlans }: Situation, clock: VirtualClock): SimulatedCluster {
  const source: DrawnHost = { rack: "left", hasTwoUplinks: false, isFull: false };
  const trunk = (name: string, trunks: readonly number[]) => ({ name, vlans: { kind: "trunk", trunks } }) as const;
  const hosts = [source, ...targets].map((host, at) => ({
    ...host,
    name: `h${at}`,
    uplinks: host.hasTwoUplinks ? [trunk("up0", [10, 20]), trunk("up1", [30])] : [trunk("up0", [10, 20, 30])],
  }));
  const cables = hosts.flatMap(({ name, rack, lacks, uplinks }) =>
    uplinks.map((uplink) => ({
      a: { device: name, port: uplink.name },
      b: { device: rack, port: `${name}-${uplink.name}` },
      carried: uplink.vlans.trunks.filter((vlan) => vlan !== lacks),
    })),
  );
  const between = { a: { device: "left", port: "isl" }, b: { device: "right", port: "isl" } };
  return new SimulatedCluster({
    hosts: hosts.map(({ name, uplinks }, at) => ({
      name,
      memoryMiB: 16_384,
      cpuThreads: 8,
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
      bridges: [{ name: "br0", uplinks }],
      power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }],
    })),
    switches: ["left", "right"].map((name) => ({
      name,
      ports: [
        trunk("isl", [10, 20, 30]),
        ...[10, 30].map((tag) => ({ name: `client${tag}`, vlans: { kind: "access", tag } }) as const),
        ...cables.flatMap(({ b, carried }) => (b.device === name ? [trunk(b.port, carried)] : [])),
      ],
    })),
    links: [between, ...cables].map(({ a, b }) => ({ a, b, rateBps: 10e9 })),
    vms: [
      { name: "app", host: home, memoryMiB: 2_048, persistent: true, nics: vlans.map((vlan) => ({ vlans: [vlan] })) },
      ...hosts
        .filter(({ isFull }) => isFull)
        .map(({ name }) => ({ name: `on-${name}`, host: name, memoryMiB: 15_000, nics: [] })),
    ],
    seed: 1,
    clock,
  });
}

/** Loads are compared in Mbit/s, because callers round durations to milliseconds. */
const loadsOf = (links: readonly PlannedLink[] = []): readonly string[] =>
  links.map(({ link, from, peakBps }) => `${link} from ${from}: ${Math.round(peakBps / 1e6)}`).toSorted();

async function askPlans(
  { moves, hosts, balance, failover }: Service,
  cluster: SimulatedCluster,
  { targets }: Situation,
) {
  const vm = cluster.vm("app").id;
  const ready: string[] = [];
  for (const target of targets.map((_, at) => hostName(`h${at + 1}`)))
    if ((await moves.preview({ ...defaultMoveOptions, vm, target }, never)).outcome === "ready") ready.push(target);
  const choice = ready.length === 0 ? undefined : await moves.preview({ ...defaultMoveOptions, vm }, never);
  const listed = (await moves.targets(vm, never)).targets.flatMap(({ host, obstacle }) =>
    obstacle === null ? host : [],
  );
  let evacuation = await hosts.previewEvacuation(home, never);
  // Tests of many missing VLANs outlast a measured dirty rate. A plan then assumes one, until a dry run measures again.
  if (evacuation.waves[0]?.[0]?.predicted.basis.includes("changed (assumed)") === true) {
    await moves.preview({ ...defaultMoveOptions, vm, target: choice?.target }, never);
    evacuation = await hosts.previewEvacuation(home, never);
  }
  const leave: Rule = {
    name: "leave",
    kind: "off",
    level: "must",
    vms: [{ id: vm, name: "app" }],
    hosts: [home],
    isEnabled: true,
    createdAt: "2026-01-01T00:00:00.000Z",
    createdBy: "test",
  };
  const balanced = await balance.planWith([leave], { threshold: 1, maxMoves: 1 }, never);
  return {
    possible: { dryRun: ready.toSorted(), list: listed.toSorted() },
    chosen: {
      dryRun: choice?.target,
      list: listed[0],
      evacuation: evacuation.waves[0]?.[0]?.target,
      balance: balanced.moves.find((move) => move.vm === vm)?.target,
      failover: (await failover.plan(home, never)).restarts[0]?.target,
    },
    loads: { dryRun: loadsOf(choice?.network?.loads), evacuation: loadsOf(evacuation.links) },
  };
}

async function act(service: Service, cluster: SimulatedCluster, { action }: Situation, clock: VirtualClock) {
  const vm = cluster.vm("app").id;
  if (action === "failover") cluster.turnOff(home);
  else if (action === "evacuation") await service.hosts.enterMaintenance(home, "test");
  else await Promise.allSettled([service.moves.request({ ...defaultMoveOptions, vm }, "test")]);
  await clock.sleep(action === "failover" ? 120_000 : 45_000, never);
  const [move] = await service.moves.page({ vm, limit: 1 });
  return {
    host: service.cluster
      .snapshot()
      .vms.find((copy) => copy.id === vm && copy.host !== home && copy.power === "running")?.host,
    loads: loadsOf(move?.report?.outcome === "completed" ? move.report.network?.loads : []),
    rateBps: move?.request.plan?.rateBps,
  };
}

/** The operator has limited the link between the racks, so a caller that lacks the settings gives other loads. */
export async function answersFor(situation: Situation, level: "info" | "debug") {
  const clock = new VirtualClock();
  const cluster = clusterOf(situation, clock);
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({
    world: cluster.connect("controller").world,
    store,
    as: "service",
    observeIntervalMs: 5_000,
    maxMoves: 2,
    network: { measureTraffic: false, sampleIntervalMs: 60_000, sites: [], capacities: ["left/isl=1G"] },
    failover: { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] },
    log: serviceLogOf(createLogger({ clock, level, stream: { write: () => undefined } })),
  });
  try {
    await clock.run(service.start());
    await clock.run(clock.sleep(40_000, never));
    const plans = await clock.run(askPlans(service, cluster, situation));
    return { ...plans, done: await clock.run(act(service, cluster, situation, clock)) };
  } finally {
    await clock.run(service.stop(AbortSignal.abort()));
    await store.close();
  }
}
