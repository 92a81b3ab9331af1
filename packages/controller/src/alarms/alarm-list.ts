/** Collects the current alarms. If a source cannot be read, that is an alarm as well. */
import { checkFabric, indexFabric } from "@trunkline/fabric";
import { messageOf } from "@trunkline/model";
import type { Alarm, HostName, LoadSample } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { findAlarms } from "./find-alarms.ts";
import type { AlarmSources, LoadThresholds, StoreProblem } from "./find-alarms.ts";
import type { ControlPlane } from "../plane/control-plane.ts";
import { sharedLimits } from "@trunkline/ports";

const limits = {
  alarmMoves: 1_000,
  /** Maximum age of the cached network faults. */
  alarmNetworkMs: 30_000,
} as const;

type Plane = Pick<
  ControlPlane,
  | "cluster"
  | "managers"
  | "moves"
  | "diskMoves"
  | "hosts"
  | "rules"
  | "fabric"
  | "failover"
  | "vms"
  | "storage"
  | "updates"
>;
type Network = Pick<AlarmSources, "findings" | "gaps">;

export interface AlarmLoads {
  /** Oldest first. */
  of(host: HostName): readonly LoadSample[];
  readonly thresholds: LoadThresholds;
}

export class AlarmList {
  readonly #plane: Plane;
  readonly #clock: Clock;
  readonly #loads: AlarmLoads;
  readonly #storeProblem: () => StoreProblem | undefined;
  /** Network faults are cached, because each check queries all switches. */
  #network: { readonly atMs: number; readonly seen: Promise<Network> } | undefined;

  constructor(plane: Plane, clock: Clock, loads: AlarmLoads, storeProblem: () => StoreProblem | undefined) {
    this.#plane = plane;
    this.#clock = clock;
    this.#loads = loads;
    this.#storeProblem = storeProblem;
  }

  async list(signal: AbortSignal): Promise<readonly Alarm[]> {
    const plane = this.#plane;
    const snapshot = plane.cluster.snapshot();
    const names = snapshot.hosts.map(({ name }) => name);
    const emptied = snapshot.hosts.filter(({ maintenance }) => maintenance !== "no");
    const [moves, diskMoves, evacuations, standbys, [updates], rules, network, ofManagers] = await Promise.all([
      plane.moves.page({ isOver: true, limit: limits.alarmMoves }),
      plane.diskMoves.page({ limit: limits.alarmMoves }),
      Promise.all(emptied.map(async ({ name }) => await plane.hosts.evacuation(name))),
      Promise.all(names.map(async (name: HostName) => await plane.hosts.standby(name))),
      plane.updates.list(1),
      plane.rules.list(signal),
      this.#currentNetwork(),
      plane.managers.alarms(signal),
    ]);
    const failover = plane.failover.status();
    return findAlarms({
      snapshot,
      moves: moves.flatMap(({ request, report, changedAt }) =>
        report === null ? [] : [{ vm: request.vm, at: changedAt, report }],
      ),
      diskMoves,
      evacuations: evacuations.filter((evacuation) => evacuation !== undefined),
      standbys,
      updates,
      restarts: failover.vms,
      failover,
      secondDefinitions: plane.vms.secondDefinitions(),
      cutOff: plane.hosts.cutOff(),
      powerProblems: plane.failover.powerProblems(),
      loads: new Map(names.map((name) => [name, this.#loads.of(name)])),
      thresholds: this.#loads.thresholds,
      rules,
      storage: plane.storage.observed(),
      storeProblem: this.#storeProblem(),
      ...network,
      ofManagers,
    });
  }

  async #currentNetwork(): Promise<Network> {
    const nowMs = this.#clock.nowMs();
    if (this.#network === undefined || nowMs - this.#network.atMs >= limits.alarmNetworkMs)
      this.#network = { atMs: nowMs, seen: this.#readNetwork(this.#clock.deadline(sharedLimits.questionMs)) };
    return await this.#network.seen;
  }

  async #readNetwork(signal: AbortSignal): Promise<Network> {
    try {
      const { fabric, silent, documentProblem } = await this.#plane.fabric.read(signal);
      const gaps = [...silent].map(([device, why]) => ({ subject: `switch ${device}`, why }));
      const document = documentProblem === undefined ? [] : [{ subject: "the fabric document", why: documentProblem }];
      return { findings: checkFabric(indexFabric(fabric)), gaps: [...gaps, ...document] };
    } catch (error) {
      return { findings: [], gaps: [{ subject: "the network", why: messageOf(error) }] };
    }
  }
}
