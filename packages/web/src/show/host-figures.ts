export { memoryAssignedRatio, memoryLeftMiB, memoryUsedRatio } from "@trunkline/model";
