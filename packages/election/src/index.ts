export { tellAndJudge, unfitToLead } from "./host-reach.ts";
