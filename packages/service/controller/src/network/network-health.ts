import { checkFabric, indexFabric, networkVerdict, trafficIndex } from "@trunkline/fabric";
import { messageOf, notChecked } from "@trunkline/model";
import type { FabricAnswer, NetworkHealth } from "../plane/control-plane.ts";

export interface NetworkReading extends FabricAnswer {
  /** Entries of `silent` that no other alarm reports, by the subject of their alarm. */
  readonly gaps: ReadonlyMap<string, string>;
  /** The bridges and VMs of the hosts were left out. */
  readonly isPartial?: true;
}

export async function healthOf(reading: Promise<NetworkReading>): Promise<NetworkHealth> {
  try {
    const { fabric, silent, documentProblem, gaps, isPartial, matrix } = await reading;
    const index = indexFabric(fabric);
    const verdict = networkVerdict(index, {
      matrix,
      unread: [...silent.keys()],
      isDocumentIgnored: documentProblem !== undefined,
    });
    const document = documentProblem === undefined ? [] : [{ subject: "the fabric document", why: documentProblem }];
    return {
      verdict:
        isPartial === true && verdict.state !== "bad" && silent.size === 0
          ? notChecked("the hosts of a large cluster are checked only on request: trunkline network check")
          : verdict,
      findings: checkFabric(index),
      matrix,
      index: trafficIndex(index),
      isWhole: isPartial !== true && silent.size === 0 && documentProblem === undefined,
      gaps: [...[...gaps].map(([subject, why]) => ({ subject, why })), ...document],
    };
  } catch (error) {
    const why = messageOf(error);
    return { verdict: notChecked(why), findings: [], gaps: [{ subject: "the network", why }] };
  }
}
