import type { FabricIndex } from "@trunkline/fabric";
import type { StatusVerdict } from "@trunkline/model";

export interface PartProps {
  readonly index: FabricIndex;
  readonly verdict: StatusVerdict;
  /** True if every device could be read. */
  readonly isComplete: boolean;
}
