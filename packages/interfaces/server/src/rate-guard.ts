/** Limits requests by credential, or by address if there is no credential. Logins have a much lower limit. */
import type { FastifyInstance, FastifyRequest } from "fastify";
import type { OperationId } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import type { Identity } from "./auth/caller.ts";
import { httpLimits } from "./limits.ts";
import type { HttpLimits } from "./limits.ts";

export type RateGuard = (
  request: FastifyRequest,
  identity: Identity,
  operation: OperationId | undefined,
) => Promise<void>;

const triesSecrets: ReadonlySet<OperationId> = new Set([
  "accounts.login",
  "accounts.login-by-token",
  "accounts.login-by-provider",
  "accounts.change-password",
]);

export function rateGuard(app: FastifyInstance, limits: HttpLimits): RateGuard {
  const timeWindow = httpLimits.rateWindowMs;
  const callers = new WeakMap<FastifyRequest, string>();
  const byCredential = app.createRateLimit({
    max: limits.requestsPerMinute,
    timeWindow,
    keyGenerator: (request) => callers.get(request) ?? "",
  });
  // By default, the key is the address, or the /64 network for IPv6.
  const byAddress = app.createRateLimit({ max: limits.requestsPerMinute, timeWindow });
  const loginsByAddress = app.createRateLimit({ max: limits.loginsPerMinute, timeWindow });
  return async (request, { caller, isPassedOn }, operation) => {
    // The forwarding controller knows the addresses of its clients and has applied the limit.
    if (caller === null && isPassedOn) return;
    if (caller !== null) callers.set(request, caller.id);
    const isLogin = operation !== undefined && triesSecrets.has(operation);
    const limit = isLogin ? loginsByAddress : caller === null ? byAddress : byCredential;
    const result = await limit(request);
    if (result.isAllowed || !result.isExceeded) return;
    throw new TrunklineError(
      "request.too-many",
      `more than ${result.max} ${isLogin ? "logins" : "requests"} per minute from ${caller?.actor ?? "one address"}`,
      { details: { retryAfterS: result.ttlInSeconds } },
    );
  };
}
