/** Collects the current alarms. If a source cannot be read, that is an alarm as well. */
import type { Alarm, HostName, LoadSample } from "@trunkline/model";
import type { Store } from "@trunkline/ports";
import { findAlarms } from "./find-alarms.ts";
import type { AlarmSources, LoadThresholds } from "./find-alarms.ts";
import type { ControlPlane } from "../plane/control-plane.ts";

const limits = {
  alarmMoves: 1_000,
} as const;

type Plane = Pick<
  ControlPlane,
  "cluster" | "managers" | "moves" | "hosts" | "rules" | "fabric" | "failover" | "vms" | "storage" | "updates"
>;

export interface AlarmLoads {
  /** Oldest first. */
  of(host: HostName): readonly LoadSample[];
  readonly thresholds: LoadThresholds;
}

type OwnProblems = Pick<AlarmSources, "storeProblem" | "overload" | "timeline" | "otherController" | "unmarkedHosts">;
type History = Pick<AlarmSources, "moves" | "diskMoves" | "updates">;

export class AlarmList {
  readonly #plane: Plane;
  readonly #store: Pick<Store, "journal" | "disks">;
  readonly #loads: AlarmLoads;
  readonly #ownProblems: () => OwnProblems;
  #history: History = { moves: [], diskMoves: [], updates: undefined };

  constructor(
    plane: Plane,
    store: Pick<Store, "journal" | "disks">,
    loads: AlarmLoads,
    ownProblems: () => OwnProblems,
  ) {
    this.#store = store;
    this.#plane = plane;
    this.#loads = loads;
    this.#ownProblems = ownProblems;
  }

  async list(signal: AbortSignal): Promise<readonly Alarm[]> {
    const plane = this.#plane;
    const network = await plane.fabric.health();
    // All must be of one moment: otherwise a VM whose host has just fallen silent is in no alarm.
    const audit = await plane.failover.audit(signal);
    const [snapshot, failover] = [plane.cluster.snapshot(), plane.failover.status()];
    const names = snapshot.hosts.map(({ name }) => name);
    const emptied = snapshot.hosts.filter(({ maintenance }) => maintenance !== "no");
    const [history, evacuations, standbys, rules, ofManagers] = await Promise.all([
      this.#readHistory(),
      Promise.all(emptied.map(async ({ name }) => await plane.hosts.evacuation(name))),
      Promise.all(names.map(async (name: HostName) => await plane.hosts.standby(name))),
      plane.rules.list(signal),
      plane.managers.alarms(signal),
    ]);
    const unmatchedNames = await plane.rules.unmatchedNames();
    return findAlarms({
      snapshot,
      ...history,
      evacuations: evacuations.filter((evacuation) => evacuation !== undefined),
      standbys,
      restarts: failover.vms,
      failover,
      audit,
      lostAutostarts: plane.failover.lostAutostarts(),
      secondDefinitions: plane.vms.secondDefinitions(),
      cutOff: plane.hosts.cutOff(),
      powerProblems: plane.failover.powerProblems(),
      loads: new Map(names.map((name) => [name, this.#loads.of(name)])),
      thresholds: this.#loads.thresholds,
      rules,
      unmatchedNames,
      storage: plane.storage.observed(),
      ...this.#ownProblems(),
      findings: network.findings,
      network: network.index,
      gaps: network.gaps,
      matrix: network.matrix,
      ofManagers,
    });
  }

  /** If the store fails, returns the last reading, so that the alarm about the store and all others are still sent. */
  async #readHistory(): Promise<History> {
    const plane = this.#plane;
    try {
      const [unfinished, moves, diskMoves, [updates]] = await Promise.all([
        plane.moves.page({ isOver: false, limit: limits.alarmMoves }),
        this.#store.journal.summaries(),
        this.#store.disks.summaries(),
        plane.updates.list(1),
      ]);
      // An unfinished migration has a report only while its result is unknown.
      const reports = [...unfinished, ...moves].flatMap(({ request, report, changedAt }) =>
        report === null ? [] : [{ vm: request.vm, at: changedAt, report }],
      );
      this.#history = { moves: reports, diskMoves, updates };
    } catch (error) {
      if (this.#ownProblems().storeProblem === undefined) throw error;
    }
    return this.#history;
  }
}
