/** High limits, because the benchmarks do not measure rate limiting. */
import type { HttpLimits } from "@trunkline/server";

export const generousLimits: HttpLimits = {
  bodyBytes: 65_536,
  requestsPerMinute: 1_000_000,
  loginsPerMinute: 100,
  connections: 2_048,
  eventClients: 1_024,
  loginHours: 1,
  answersHours: 1,
};
