import type { FabricIndex } from "@trunkline/fabric";
import type { Verdict } from "@trunkline/model";

export interface PartProps {
  readonly index: FabricIndex;
  readonly verdict: Verdict;
  /** True if every device could be read. */
  readonly isComplete: boolean;
}
