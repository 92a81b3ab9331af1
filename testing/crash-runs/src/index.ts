export { crashRuns, scenarioNames } from "./crash-runs.ts";
export { limits as simulationLimits } from "./limits.ts";
export { paths, provenRecord } from "./power-scenario.ts";
export { ClusterLife } from "./cluster-life.ts";
export type { LifeSite } from "./cluster-life.ts";
export { taskCluster, taskWork } from "./task-scenario.ts";
export type { TaskWork } from "./task-scenario.ts";
