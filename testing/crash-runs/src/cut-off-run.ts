/**
 * Load balancing and standby work behind a switch that nobody has added, and whose ports lack VLANs. Some hosts have no
 * shell or no tcpdump, and controllers die in their migrations. No VM may stay cut off, and a host may cut off only one at a time.
 */
import { messageOf } from "@trunkline/model";
import { SeededRandom, SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import type { ClusterSpec, SimulatedProcess } from "@trunkline/simulator";
import type { OpenStore } from "@trunkline/store";
import { paths, provenRecord } from "./power-scenario.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun, Stage } from "./run-log.ts";
import { defaultSettings, startService } from "./start-service.ts";
import { danglingNames, withOtherBridge } from "./other-names.ts";

const [migrationVlan, vlans] = [20, [30, 31, 32]];
const [runS, longestCutS, deaths] = [360, 300, 3];
const never = new AbortController().signal;

export async function cutOffRun(seed: number): Promise<CrashRun> {
  const clock = new VirtualClock();
  const [run, random] = [new RunLog(seed, clock), new SeededRandom(seed)];
  const spec = withOtherBridge(seed, drawCluster(random));
  const cluster = new SimulatedCluster({ ...spec, seed, clock });
  return await run.toEnd(cluster, {
    prepare: async (store) => {
      for (const { name } of spec.hosts)
        await store.intents.putHostRecord(provenRecord(name, new Date(0).toISOString()));
    },
    lead: async (store, onSuccessor) => await watch({ clock, run, random, cluster, onSuccessor }, spec, store),
    onMoves: (moves) => {
      for (const { request, report } of moves)
        if (report?.outcome === "completed")
          run.event(
            request.asked.undoes === undefined ? (request.isTrial === true ? "trial" : "proven") : "moved back",
          );
    },
  });
}

/** Busy VMs crowd h1, which has all VLANs. Quiet ones are spread, so that a host can enter standby. */
function drawCluster(random: SeededRandom): ClusterSpec {
  const names = Array.from({ length: 2 + random.below(3) }, (_, at) => `h${at + 1}`);
  const carried = new Map(names.map((name) => [name, vlans.filter(() => name === "h1" || random.next() < 0.6)]));
  const isBusy = random.next() < 0.7;
  const ports = [...carried].map(([name, own]) => ({
    name: `to-${name}`,
    vlans: { kind: "trunk", trunks: [migrationVlan, ...own] } as const,
  }));
  return {
    hosts: names.map((name, at) => ({
      name,
      memoryMiB: 16_384,
      cpuThreads: 8,
      power: [paths.ipmi],
      hasNoShell: at > 0 && random.next() < 0.15,
      hasNoCapture: random.next() < 0.4,
      migration: { address: `10.20.0.${at + 1}`, vlan: migrationVlan },
    })),
    ...oneSwitch(names, 1e10),
    switches: [{ name: "s1", ports }],
    vms: [...vlans, ...vlans].map((vlan, at) => {
      const possible = isBusy ? ["h1"] : names.filter((name) => carried.get(name)?.includes(vlan) === true);
      return {
        name: `vm${at + 1}`,
        host: possible[random.below(possible.length)] ?? "h1",
        memoryMiB: 1_024,
        vcpus: 4,
        cpuDemand: isBusy ? 3 : 0.1,
        trafficBps: random.next() < 0.85 ? 5e6 : 0,
        nics: [{ vlans: [vlan] }],
      };
    }),
  };
}

async function watch(stage: Stage, { vms }: ClusterSpec, first: OpenStore): Promise<void> {
  const { clock, run, random, cluster, onSuccessor } = stage;
  let store = first;
  let process = startController(stage, store);
  let [cutS, places] = [new Map<string, number>(), ""];
  for (let second = 0; second < runS || cutS.size > 0; second += 1) {
    await clock.sleep(1_000, never);
    const running = vms.flatMap(({ name, nics }) =>
      cluster.runningOn(name).map((host) => ({ name, host, vlan: nics?.[0]?.vlans?.[0] ?? 0 })),
    );
    const cut = running.filter(({ host, vlan }) => cluster.host(host).shared.network.cutsOff(host, vlan));
    const before = cutS;
    cutS = new Map(cut.map(({ name }) => [name, (before.get(name) ?? 0) + 1]));
    const isTooLong = [...cutS.values()].some((seconds) => seconds > longestCutS);
    if (isTooLong || new Set(cut.map(({ host }) => host)).size < cut.length) {
      run.violate(
        isTooLong ? "stays-cut-off" : "second-trial",
        cut.map(({ name, host }) => `${name} on ${host}`).join(", "),
      );
      break;
    }
    const [dangling] = danglingNames(cluster);
    if (dangling !== undefined) {
      run.violate("dangling", dangling);
      break;
    }
    const now = JSON.stringify(running);
    if (run.lives <= deaths && random.next() < (now === places ? 0.02 * cut.length : 0.2)) {
      process.kill();
      run.event("controller killed");
      store = store.successor();
      onSuccessor(store);
      process = startController(stage, store);
    }
    places = now;
  }
  process.kill();
}

function startController({ cluster, run }: Stage, store: OpenStore): SimulatedProcess {
  run.lives += 1;
  const { process, started } = startService(cluster, store, {
    name: `controller-${run.lives}`,
    balance: { ...defaultSettings.balance, automation: "full", intervalMs: 20_000, watchMs: 20_000 },
    power: { ...defaultSettings.power, automation: "automatic", intervalMs: 20_000, sleepWindowMs: 60_000 },
    log: { info: (text) => run.log(text), warn: (text) => run.log(text) },
  });
  started.catch((error: unknown) => run.violate("unsettled", messageOf(error)));
  return process;
}
