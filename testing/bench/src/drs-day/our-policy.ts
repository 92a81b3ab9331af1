/**
 * Trunkline's balancer with the same input as in the controller: recently moved VMs stay, VMs do not return to hosts
 * that they left recently, and all checks pass.
 */
import { readConfig } from "@trunkline/config";
import { controllerLimits } from "@trunkline/controller";
import type { Snapshot } from "@trunkline/model";
import type { LoadHistory } from "@trunkline/scheduler";
import { indexOfHost, indexOfVm, hostNumber, vmNumber } from "../cluster-snapshot.ts";
import { settledMoves } from "../settled-plan.ts";
import type { Policy, PolicyInput } from "./policy.ts";
import type { Departure, Move } from "./world.ts";

const { threshold, intervalMs, watchMs, maxMoves } = readConfig().balance;

export class OurPolicy implements Policy {
  readonly name: string;
  readonly everyMinutes = intervalMs / 60_000;
  readonly reads: Policy["reads"];

  constructor(reads: Policy["reads"]) {
    this.name = reads === "use" ? "ours by use alone" : `ours, threshold ${threshold}`;
    this.reads = reads;
  }

  plan({ snapshot, resting, departures, bursts }: PolicyInput): readonly Move[] {
    const leftHosts = new Map(
      departures.map(({ vm }) => [
        vmNumber(vm),
        departures.flatMap((each) => (each.vm === vm ? [hostNumber(each.host)] : [])),
      ]),
    );
    const spec = { threshold, maxMoves, horizonMs: watchMs, bursts: this.reads === "use" ? undefined : bursts };
    const moves = settledMoves({ ...spec, snapshot, resting, leftHosts, arrivals: [] });
    // Skips temporary moves to intermediate hosts. In the controller, the batch plans them by itself.
    return moves
      .filter(({ isTemporary }) => !isTemporary)
      .map(({ vm, target }) => ({ vm: indexOfVm(vm), target: indexOfHost(target) }));
  }
}

export interface MovingCluster {
  readonly isMoving: boolean;
  request(moves: readonly Move[]): void;
  departedWithin(minutes: number): readonly Departure[];
}

export function policyInput(observed: Snapshot, history: LoadHistory, cluster: MovingCluster): PolicyInput {
  const resting = new Map(history.young(observed, watchMs));
  for (const { vm } of cluster.departedWithin(controllerLimits.balanceCooldownMs / 60_000))
    resting.set(vmNumber(vm), "it was moved a moment ago");
  const departures = cluster.departedWithin(
    (controllerLimits.balanceReturnRests * controllerLimits.balanceCooldownMs) / 60_000,
  );
  return { snapshot: history.smooth(observed), resting, departures, bursts: history.bursts() };
}
