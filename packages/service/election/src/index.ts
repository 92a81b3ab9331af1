export { reachOf } from "./host-reach.ts";
export { unfitToLead, waitForLead } from "./leader-election.ts";
export { LeaderWatch } from "./leader-watch.ts";
