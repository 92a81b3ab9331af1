export { reportReachAndJudge, unfitToLead } from "./host-reach.ts";
