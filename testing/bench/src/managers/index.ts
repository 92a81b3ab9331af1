/**
 * Measures how long the readers of Proxmox VE and vSphere need for 5,000 VMs on 50 hosts, at first and in a later cycle
 * after one migration. The servers are the stand-in and VMware's simulator, each in its own process on loopback, so the
 * figures do not include the time that a real server needs. `--vms` changes the number of VMs.
 *
 * Limit: 10 s, the interval at which the controller reads a manager.
 */
import { performance } from "node:perf_hooks";
import { managerConnector, systemClock } from "@trunkline/adapters";
import { simulatorLogin, startProxmoxProcess, startSimulator, whyNoSimulator } from "@trunkline/adapters/testing";
import type { ManagerServer } from "@trunkline/adapters/testing";
import { emptyFabric, withManagedCluster } from "@trunkline/fabric";
import type { ManagerLogin } from "@trunkline/model";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { numberOf } from "../number-of.ts";
import { processorSecondsOf } from "../process-time.ts";
import { tableOf } from "../table.ts";

export const description = "reading 5,000 VMs from Proxmox VE and from vSphere";

const hostCount = 50;

interface Cycle {
  readonly wallS: number;
  readonly cpuS: number;
  readonly serverCpuS: number;
}

interface Measured {
  readonly first: Cycle;
  readonly later: Cycle;
  /** VMs that are missing or have no NIC, and a migration that the later cycle missed. */
  readonly wrong: number;
}

export async function run({ args, log, signal }: BenchOptions): Promise<BenchResult> {
  const vms = numberOf(args, "vms") ?? 5_000;
  const results = new Map<string, Measured>();
  log("Proxmox VE");
  results.set("proxmox", await measureProxmox(vms, signal));
  log(
    whyNoSimulator === undefined ? "vSphere: the simulator is creating its VMs" : `vSphere: skipped, ${whyNoSimulator}`,
  );
  if (whyNoSimulator === undefined) {
    await using server = await startSimulator("-hosts", String(hostCount), "-vms", String(vms), "-single-hosts", "0");
    results.set("vsphere", await measure(server, simulatorLogin, { vms, command: "move" }, signal));
  }
  const rows = [...results].flatMap(([name, { first, later }]) =>
    Object.entries({ first, later }).map(([cycle, { wallS, cpuS, serverCpuS }]) => [
      `${name}, ${cycle}`,
      ...[wallS, cpuS, serverCpuS].map((seconds) => seconds.toFixed(2)),
    ]),
  );
  return {
    figures: Object.fromEntries(results),
    bars: [...results].flatMap(([name, { first, wrong }]) => [
      atMost(`${name}: first reading of ${vms} VMs`, first.wallS, "s", 10),
      atMost(`${name}: wrong results`, wrong, "", 0),
    ]),
    table: tableOf([["cycle", "time (s)", "processor (s)", "server's processor (s)"], ...rows]),
  };
}

async function measureProxmox(count: number, signal: AbortSignal): Promise<Measured> {
  const nodes = Array.from({ length: hostCount }, (_, at) => ({ name: `pve${at}` }));
  const vms = Array.from({ length: count }, (_, at) => ({
    vmid: 100 + at,
    name: `vm${at}`,
    node: `pve${at % hostCount}`,
    nets: [`virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=${2 + (at % 200)}`],
  }));
  await using server = await startProxmoxProcess({ nodes, vms });
  return await measure(
    server,
    { kind: "token", token: server.tokens.move },
    { vms: count, command: "migrate" },
    signal,
  );
}

async function measure(
  server: ManagerServer,
  login: ManagerLogin,
  cluster: { vms: number; command: string },
  signal: AbortSignal,
): Promise<Measured> {
  const connector = managerConnector(systemClock);
  const manager = connector.open(await connector.identify(server.url, signal), login);
  const cycle = async () => {
    const [startMs, cpu, serverS] = [performance.now(), process.cpuUsage(), processorSecondsOf(server.pid)];
    const reading = await manager.read(signal);
    withManagedCluster(emptyFabric, reading);
    const { user, system } = process.cpuUsage(cpu);
    const wallS = (performance.now() - startMs) / 1000;
    return {
      reading,
      times: { wallS, cpuS: (user + system) / 1e6, serverCpuS: processorSecondsOf(server.pid) - serverS },
    };
  };
  try {
    const first = await cycle();
    const { vms, hosts } = first.reading;
    const target = hosts.find(({ name }) => name !== vms[0]?.host)?.name ?? "";
    await server.run(cluster.command, vms[0]?.key ?? "", target);
    const later = await cycle();
    const missing = cluster.vms - vms.filter(({ nics }) => nics.length > 0).length;
    return { first: first.times, later: later.times, wrong: missing + Number(later.reading.vms[0]?.host !== target) };
  } finally {
    await manager.close();
  }
}
