import type { FabricIndex } from "@trunkline/fabric";
import type { NetworkMatrix, StatusVerdict } from "@trunkline/model";

export interface PartProps {
  readonly matrix?: NetworkMatrix | undefined;
  readonly index: FabricIndex;
  readonly verdict: StatusVerdict;
  /** True if every device could be read. */
  readonly isComplete: boolean;
}
