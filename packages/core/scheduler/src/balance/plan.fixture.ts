/** Returns the plan directly, for tests in which all checks are answered. */
import type { BalancePlan } from "@trunkline/model";
import { balanceSearch } from "./plan.ts";
import type { BalanceInput } from "./plan.ts";

export const planBalance = (input: BalanceInput): BalancePlan => balanceSearch(input).plan();
