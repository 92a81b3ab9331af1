/** Collects the verdicts from the sources that the alarms use. */
import { trafficProblems, withTrafficWarning } from "@trunkline/fabric";
import type { FabricIndex, TrafficProblem } from "@trunkline/fabric";
import { failoverVerdicts } from "@trunkline/model";
import type { ClusterVerdict } from "@trunkline/model";
import type { ControlPlane, VerdictPlane } from "../plane/control-plane.ts";

type Plane = Pick<ControlPlane, "cluster" | "fabric" | "failover" | "updates">;

export class ClusterVerdicts implements VerdictPlane {
  readonly #plane: Plane;
  #traffic: { readonly index: FabricIndex; readonly problems: readonly TrafficProblem[] } | undefined;

  constructor(plane: Plane) {
    this.#plane = plane;
  }

  async list(): Promise<readonly ClusterVerdict[]> {
    const { cluster, fabric, failover, updates } = this.#plane;
    const { verdict, index } = await fabric.health();
    if (index !== this.#traffic?.index) this.#traffic = index && { index, problems: trafficProblems(index) };
    const network: ClusterVerdict = {
      subject: "network",
      ...withTrafficWarning(verdict, this.#traffic?.problems ?? []),
    };
    const { hosts } = cluster.snapshot();
    // Managers restart and update their own hosts.
    if (hosts.length > 0 && hosts.every(({ manager }) => manager !== undefined)) return [network];
    return [
      ...failoverVerdicts(await failover.checkedStatus()),
      network,
      { subject: "updates", ...updates.pending().verdict },
    ];
  }
}
