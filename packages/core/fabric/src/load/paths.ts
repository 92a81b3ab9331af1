/** Interface to the path searches in path/, so that tests can replace them. */
import type { Flow } from "../fabric.ts";
import type { FabricIndex, Placement } from "../fabric-index.ts";
import { flowPaths } from "../path/flow-path.ts";
import { memoryPath } from "../path/memory-path.ts";
import type { FlowPath, Path } from "../traffic-path.ts";
import { cabledPath } from "./cabled-path.ts";

export interface Paths {
  readonly flowPaths: (flow: Flow, placement?: Placement) => Pick<FlowPath, "forward" | "reverse">;
  readonly memoryPath: (sourceHost: string, targetHost: string) => Path;
}

export const pathsOf = (index: FabricIndex): Paths => ({
  flowPaths: (flow, placement) => flowPaths(index, flow, placement === undefined ? {} : { placement }),
  memoryPath: (source, target) => {
    const path = memoryPath(index, source, target);
    return path.kind === "unknown" ? (cabledPath(index, source, target) ?? path) : path;
  },
});
