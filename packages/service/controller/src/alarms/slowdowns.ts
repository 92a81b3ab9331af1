/** Answers "why is this VM slow?" from its CPU figures, its disks, its host and the path to its gateways. */
import { gatewayChoice, gatewayDetour, gatewaysOfNic, measuredTromboneOf } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import {
  TrunklineError,
  badVerdict,
  goodVerdict,
  listText,
  memoryUsedRatio,
  messageOf,
  notChecked,
} from "@trunkline/model";
import type { HostObservation, Slowdown, StatusVerdict, VmId, VmObservation } from "@trunkline/model";
import type { DiskWaitSource } from "../balance/disk-wait-watch.ts";
import type { ControlPlane, SlowdownPlane } from "../plane/control-plane.ts";

/** The first three are rules of thumb. They only order the answer, and cause no action. */
const limits = {
  cpuWaitRatio: 0.05,
  busyRatio: 0.9,
  diskLatencyMs: 20,
  /** Time between the two readings of the disk counters. A person waits for the answer. */
  diskSampleMs: 1_000,
  diskAnswerMs: 5_000,
} as const;

const order: readonly StatusVerdict["state"][] = ["bad", "not-checked", "good"];

interface Plane {
  readonly cluster: Pick<ControlPlane["cluster"], "snapshot">;
  readonly fabric: Pick<ControlPlane["fabric"], "health">;
}

export class Slowdowns implements SlowdownPlane {
  readonly #world: DiskWaitSource;
  readonly #plane: Plane;

  constructor(world: DiskWaitSource, plane: Plane) {
    this.#world = world;
    this.#plane = plane;
  }

  async of(id: VmId, signal: AbortSignal): Promise<readonly Slowdown[]> {
    const { vms, hosts } = this.#plane.cluster.snapshot();
    const copies = vms.filter((copy) => copy.id === id);
    if (copies.length === 0) throw new TrunklineError("vm.unknown", `no host has a VM ${id}`);
    const vm = copies.find(({ power }) => power === "running");
    const host = hosts.find(({ name }) => name === vm?.host);
    if (vm === undefined || host === undefined) return [];
    if (vm.isLastSeen || host.manager?.silentSince !== undefined)
      return [{ cause: "host-load", title: "Host load", ...notChecked(`the data of ${host.name} is old`) }];
    const [disks, { index }] = await Promise.all([
      host.manager === undefined ? this.#diskLatency(vm, signal) : unreported,
      this.#plane.fabric.health(),
    ]);
    const causes: readonly Slowdown[] = [
      {
        cause: "cpu-wait",
        title: "CPU wait",
        ...share(vm.cpuWaitRatio, limits.cpuWaitRatio, "of the time, its vCPUs wait for the host"),
      },
      { cause: "disk-latency", title: "Disk latency", ...disks },
      { cause: "cpu-use", title: "vCPU use", ...share(vm.cpuUsedRatio, limits.busyRatio, "busy") },
      { cause: "host-load", title: "Host load", ...hostLoad(host) },
      { cause: "detour", title: "Trombone", ...detour(index, vm) },
    ];
    return order.flatMap((state) => causes.filter((cause) => cause.state === state));
  }

  async #diskLatency({ id, host }: VmObservation, caller: AbortSignal): Promise<StatusVerdict> {
    const { clock } = this.#world;
    const hypervisor = this.#world.hypervisor(host);
    if (hypervisor.diskWaits === undefined) return unreported;
    const signal = AbortSignal.any([caller, clock.deadline(limits.diskAnswerMs)]);
    try {
      const before = await hypervisor.diskWaits(id, signal);
      const startedMs = clock.nowMs();
      await clock.sleep(limits.diskSampleMs, signal);
      const after = await hypervisor.diskWaits(id, signal);
      const requests = after.requests - before.requests;
      if (requests <= 0)
        return notChecked("no request ended within a second: the disks are idle, or their storage hangs");
      const latencyMs = (after.waitedNs - before.waitedNs) / requests / 1e6;
      const iops = Math.ceil((1_000 * requests) / (clock.nowMs() - startedMs));
      return judged(latencyMs >= limits.diskLatencyMs, `${latencyMs.toFixed(1)} ms per request, at ${iops} IOPS`);
    } catch (error) {
      return notChecked(messageOf(error));
    }
  }
}

const unreported = notChecked("the host has not reported this figure");
const judged = (isBad: boolean, summary: string): StatusVerdict => (isBad ? badVerdict : goodVerdict)(summary);
const percent = (ratio: number): string => `${Math.round(100 * ratio)} %`;

const share = (ratio: number | null | undefined, limit: number, words: string): StatusVerdict =>
  typeof ratio === "number" ? judged(ratio >= limit, `${percent(ratio)} ${words}`) : unreported;

function hostLoad(host: HostObservation): StatusVerdict {
  const [cpu, memory] = [host.figures?.cpuUsedRatio ?? null, memoryUsedRatio(host)];
  if (cpu === null || memory === null) return unreported;
  return judged(
    Math.max(cpu, memory) >= limits.busyRatio,
    `the host ${host.name} uses ${percent(cpu)} of its CPU and ${percent(memory)} of its memory`,
  );
}

function detour(index: FabricIndex | undefined, { name, host }: VmObservation): StatusVerdict {
  const trombone = index && measuredTromboneOf(index, name);
  if (trombone !== undefined) return badVerdict(trombone);
  const site = index?.siteOf(host);
  if (index === undefined || site === undefined) return notChecked("the site of the host is not set");
  const uses = (index.endpoint(name)?.nics ?? []).flatMap((nic) =>
    gatewaysOfNic(index, nic).map((gateway) => ({ nic, gateway })),
  );
  const verdicts = uses.map(({ nic, gateway }) => {
    const { routers = [], doubt } = gatewayDetour(index, gateway, host, nic) ?? {};
    if (doubt !== undefined) return notChecked(doubt);
    if (routers.length > 0)
      return badVerdict(
        `routed traffic of ${nic.segment} leaves the site ${site} for its gateway on ${listText(routers)} (trombone)`,
      );
    const { kind } = gatewayChoice(index, gateway, host, nic);
    const isKnown =
      (kind === "known" || kind === "one-of") &&
      gateway.members.every(({ device }) => index.siteOf(device) !== undefined);
    return isKnown
      ? goodVerdict(`the gateway is in the VM's site, ${site}`)
      : notChecked(`for the network ${nic.segment}, no path to a gateway in a known site was found`);
  });
  return (
    order.flatMap((state) => verdicts.filter((one) => one.state === state))[0] ??
    notChecked("no gateway of the VM is known")
  );
}
