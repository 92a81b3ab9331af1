import { accountOperations } from "./accounts.ts";
import { alarmOperations } from "./alarms.ts";
import { balanceOperations } from "./balance.ts";
import { batchOperations } from "./batches.ts";
import { bulkOperations } from "./bulk.ts";
import { clusterOperations } from "./cluster.ts";
import { diskMoveOperations } from "./disk-moves.ts";
import { drillOperations } from "./drills.ts";
import { fabricOperations } from "./fabric.ts";
import { failoverOperations } from "./failover.ts";
import { managerOperations } from "./managers.ts";
import { moveOperations } from "./moves.ts";
import { poolOperations } from "./pools.ts";
import { powerOperations } from "./power.ts";
import { ruleOperations } from "./rules.ts";
import { scenarioOperations } from "./scenarios.ts";
import { searchOperations } from "./search.ts";
import { serviceOperations } from "./service.ts";
import { setupOperations } from "./setup.ts";
import { storageOperations } from "./storage.ts";
import { switchOperations } from "./switches.ts";
import { taskOperations } from "./tasks.ts";
import { updateOperations } from "./updates.ts";
import { vmOperations } from "./vms.ts";
import { storyOperations } from "./stories.ts";

// Two halves, because the compiler refuses to write the type of the whole table.
const firstHalf = {
  ...serviceOperations,
  ...taskOperations,
  ...searchOperations,
  ...clusterOperations,
  ...failoverOperations,
  ...updateOperations,
  ...vmOperations,
  ...alarmOperations,
  ...fabricOperations,
  ...switchOperations,
  ...setupOperations,
  ...managerOperations,
} as const;

const secondHalf = {
  ...moveOperations,
  ...diskMoveOperations,
  ...batchOperations,
  ...bulkOperations,
  ...balanceOperations,
  ...powerOperations,
  ...ruleOperations,
  ...poolOperations,
  ...storageOperations,
  ...drillOperations,
  ...scenarioOperations,
  ...storyOperations,
  ...accountOperations,
} as const;

export const operations: Operations = { ...firstHalf, ...secondHalf };

export type Operations = typeof firstHalf & typeof secondHalf;
export type OperationId = keyof Operations;

export const operationIds = Object.keys(operations) as readonly OperationId[];
