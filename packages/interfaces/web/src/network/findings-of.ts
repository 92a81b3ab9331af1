import { checkFabric } from "@trunkline/fabric";
import type { FabricIndex, Finding } from "@trunkline/fabric";

const known = new WeakMap<FabricIndex, readonly Finding[]>();

/** Checks each version of the network once. */
export function findingsOf(index: FabricIndex): readonly Finding[] {
  const findings = known.get(index) ?? checkFabric(index);
  known.set(index, findings);
  return findings;
}
