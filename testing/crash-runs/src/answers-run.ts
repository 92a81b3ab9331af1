/**
 * Checks in one seeded run whether all commands agree that a VM can run on a host. `migrate --to` is the reference.
 * The invariant `answers-differ` is violated if `migrate` without a target, `host compare`, `failover explain` or `vm start`
 * gives another answer.
 */
import { Service } from "@trunkline/controller";
import { silentLog } from "@trunkline/ports";
import { TrunklineError, hostName } from "@trunkline/model";
import type { CheckResult, HostName, MovePreview, VmId } from "@trunkline/model";
import { SeededRandom, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { ClusterSpec, HostSpec, VmSpec } from "@trunkline/simulator";
import { limits } from "./limits.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun } from "./run-log.ts";

const everything = { kind: "trunk", trunks: "all" } as const;
const withoutVlan10 = { kind: "trunk", trunks: [20, 30] } as const;

function answersCluster(random: SeededRandom): ClusterSpec {
  const chance = (ratio: number): boolean => random.next() < ratio;
  const pick = <T>(values: readonly [T, ...T[]]): T => values[random.below(values.length)] ?? values[0];
  const names = Array.from({ length: 3 + random.below(2) }, (_, at) => `h${at + 1}`);
  const hosts = names.map((name, at): HostSpec => ({
    name,
    memoryMiB: pick([2_048, 4_096, 8_192]),
    cpuThreads: 8,
    migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
    pools: pick([["san"], ["san"], ["san", "archive"], ["archive"]]),
    ...(chance(0.2) ? { cpuModels: ["Westmere"] } : {}),
    ...(chance(0.15) ? { bridges: [{ name: "br9", uplinks: [{ name: "up0", vlans: everything }] }] } : {}),
  }));
  const vms = Array.from({ length: 2 + random.below(4) }, (_, at): VmSpec => {
    const host = hosts[random.below(hosts.length)];
    return {
      name: `vm${at + 1}`,
      host: host?.name ?? "h1",
      memoryMiB: pick([256, 512, 1_024, 2_048]),
      memoryInUseMiB: 64,
      workingSetMiB: 16,
      dirtyRateBps: 1e6,
      persistent: true,
      pool: pick([host?.pools?.[0] ?? "san"]),
      cpuModel: pick(["Westmere", "Skylake-Server"]),
      nics: [{ bridge: host?.bridges?.[0]?.name ?? "br0", vlans: [pick([10, 30])] }],
      ...(chance(0.1) ? { hostDevices: ["0000:03:00.0"] } : {}),
      ...(chance(0.25) ? { isStopped: true } : {}),
    };
  });
  return {
    hosts,
    switches: [
      {
        name: "s1",
        ports: names.map((name) => ({ name: `to-${name}`, vlans: chance(0.2) ? withoutVlan10 : everything })),
      },
    ],
    links: names.map((device) => ({
      a: { device, port: "up0" },
      b: { device: "s1", port: `to-${device}` },
      rateBps: 1e9,
    })),
    vms,
  };
}

const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
const never = new AbortController().signal;

interface AskedVm {
  readonly id: VmId;
  readonly name: string;
  readonly host: HostName;
  readonly isStopped: boolean;
}

interface Reference {
  readonly canMove: boolean;
  /** Ignores checks that apply only to running VMs. */
  readonly canStart: boolean;
  /** A VM that is already cut off may migrate to such a host. A failover avoids it, because the cut may be the failure. */
  readonly staysCutOff: boolean;
  readonly why: string;
}

/** @param tamper changes the answer of `migrate --to`, so that a test can verify the invariant. */
export async function answersRun(
  seed: number,
  tamper: (checks: readonly CheckResult[]) => readonly CheckResult[] = (checks) => checks,
): Promise<CrashRun> {
  const clock = new VirtualClock();
  const run = new RunLog(seed, clock);
  const random = new SeededRandom(seed);
  const spec = answersCluster(random);
  const cluster = new SimulatedCluster({ ...spec, seed, clock });
  return await run.toEnd(cluster, {
    lead: async (store) => {
      run.lives = 1;
      const { world } = cluster.connect("controller");
      const settings = { observeIntervalMs: limits.simulatedObserveMs, maxMoves: 1, log: silentLog } as const;
      const service = new Service({ world, store, as: "service", ...settings });
      await service.start();
      try {
        await compareAnswers(service, spec, tamper, run);
      } finally {
        await service.stop(AbortSignal.abort());
      }
    },
  });
}

async function compareAnswers(
  service: Service,
  spec: ClusterSpec,
  tamper: (checks: readonly CheckResult[]) => readonly CheckResult[],
  run: RunLog,
): Promise<void> {
  const { hosts, vms } = service.cluster.snapshot();
  const names = hosts.map(({ name }) => name);
  const asked = vms.map(({ id, name, host, power }): AskedVm => ({ id, name, host, isStopped: power === "shutoff" }));
  for (const vm of asked) {
    const references = new Map<HostName, Reference>();
    for (const target of names.filter((name) => name !== vm.host)) {
      const { checks } = await service.moves.preview({ ...options, vm: vm.id, target }, never);
      const staysCutOff = [vm.host, target].every((host) => lacksVlan(spec, vm.name, host));
      const reference = referenceOf(tamper(checks), staysCutOff);
      references.set(target, reference);
      run.log(`${vm.name} to ${target}: ${reference.why === "" ? "yes" : reference.why}`);
    }
    if (vm.isStopped) await compareStart(service, vm, references, run);
    else {
      await compareChoice(service, vm, references, run);
      await compareHosts(service, vm, references, run);
      await compareFailover(service, vm, references, run, asked);
    }
  }
}

/** True if the switch port of the host lacks the VLAN of the VM. */
function lacksVlan({ vms, switches }: ClusterSpec, vm: string, host: string): boolean {
  const port = switches?.[0]?.ports.find(({ name }) => name === `to-${host}`);
  return port?.vlans === withoutVlan10 && vms.find(({ name }) => name === vm)?.nics?.[0]?.vlans?.[0] === 10;
}

function referenceOf(checks: readonly CheckResult[], staysCutOff: boolean): Reference {
  const blocks = checks.filter(({ severity }) => severity === "block");
  const ofStarts = blocks.filter(({ rule }) => !ofRunningVms.has(rule));
  return {
    canMove: blocks.length === 0,
    canStart: ofStarts.length === 0,
    staysCutOff,
    why: blocks.map(({ rule, message }) => `${rule}: ${message}`).join("; "),
  };
}

/** Rules that block the move of a running VM, but not its start on the target. */
const ofRunningVms: ReadonlySet<string> = new Set([
  "vm-location",
  "cpu-compatible",
  "convergence",
  "migration-network",
]);

const differ = (run: RunLog, vm: AskedVm, host: string, text: string, reference: string): void =>
  run.violate("answers-differ", `${vm.name} on ${host}: ${text}; migrate --to says ${reference}`);

async function compareChoice(
  service: Service,
  vm: AskedVm,
  references: ReadonlyMap<HostName, Reference>,
  run: RunLog,
): Promise<void> {
  const open = [...references].filter(([, { canMove }]) => canMove).map(([host]) => host);
  let report: MovePreview;
  try {
    report = await service.moves.preview({ ...options, vm: vm.id }, never);
  } catch (error) {
    if (!(error instanceof TrunklineError)) throw error;
    if (open.length > 0) differ(run, vm, "any host", `migrate finds none: ${error.message}`, `${open.join(", ")} can`);
    return;
  }
  const { target } = report;
  if (!open.includes(target)) differ(run, vm, target, "migrate chooses it", references.get(target)?.why ?? "nothing");
}

async function compareHosts(
  service: Service,
  vm: AskedVm,
  references: ReadonlyMap<HostName, Reference>,
  run: RunLog,
): Promise<void> {
  for (const [target, { canMove, why }] of references) {
    const { obstacles } = await service.hostPlans.compatibility(vm.host, target, never);
    const blocks = obstacles.filter(({ severity, vms }) => severity === "block" && vms.includes(vm.name));
    const text = blocks.map(({ message }) => message).join("; ");
    if (canMove !== (blocks.length === 0)) differ(run, vm, target, `host compare says ${text || "yes"}`, why || "yes");
  }
}

/**
 * Compares `failover explain` with the checks of a start. A host that can start a VM may be filled by other VMs of the same failed host. So a missing
 * target is an error only if the VM was alone on its host.
 */
async function compareFailover(
  service: Service,
  vm: AskedVm,
  references: ReadonlyMap<HostName, Reference>,
  run: RunLog,
  all: readonly AskedVm[],
): Promise<void> {
  const { restarts, lost } = await service.hostPlans.failover(vm.host, never);
  const restart = restarts.find((one) => one.vm === vm.id);
  const reference = restart === undefined ? undefined : references.get(restart.target);
  if (restart !== undefined && reference?.canStart !== true)
    differ(run, vm, restart.target, "ha explain starts it there", reference?.why ?? "nothing");
  const isAlone = all.filter(({ host, isStopped }) => host === vm.host && !isStopped).length === 1;
  const open = [...references]
    .filter(([, { canStart, staysCutOff }]) => canStart && !staysCutOff)
    .map(([host]) => host);
  const why = lost.find((one) => one.vm === vm.id)?.why;
  if (isAlone && why !== undefined && open.length > 0)
    differ(run, vm, "any host", `failover explain finds none: ${why}`, `${open.join(", ")} can`);
}

async function compareStart(
  service: Service,
  vm: AskedVm,
  references: ReadonlyMap<HostName, Reference>,
  run: RunLog,
): Promise<void> {
  for (const [target, { canStart, why }] of references) {
    let refusal: string | undefined;
    try {
      await service.vms.planStart(vm.id, hostName(target), never);
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
      refusal = error.message;
    }
    if (canStart !== (refusal === undefined))
      differ(run, vm, target, `vm start says ${refusal ?? "yes"}`, canStart ? "yes" : why);
  }
}
