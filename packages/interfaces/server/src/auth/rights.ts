import { isInScope, scopeOf } from "@trunkline/api";
import type { Operation, OperationId } from "@trunkline/api";
import { TrunklineError, commandLine, mayAct } from "@trunkline/model";
import type { Scope } from "@trunkline/model";
import type { ApiRequest } from "../api-request.ts";
import type { Identity } from "./caller.ts";
import type { Caller } from "./credentials.ts";

export function refusalFor(
  request: ApiRequest,
  { caller, failure }: Identity,
  [id, operation]: readonly [OperationId, Operation],
): unknown {
  try {
    if (operation.role !== "none") {
      if (failure !== undefined) return failure;
      refuseWithoutRight(request, caller, [id, operation]);
    } else if (operation.acts !== "no") refuseNamedOtherSites(request);
    return undefined;
  } catch (error) {
    return error;
  }
}

/** @throws auth.missing, auth.forbidden, auth.cross-site. */
function refuseWithoutRight(
  request: ApiRequest,
  caller: Caller | null,
  [id, operation]: readonly [OperationId, Operation],
): void {
  if (caller === null) throw new TrunklineError("auth.missing", "the request has no token or session cookie");
  if (caller.kind === "login" && operation.acts !== "no") refuseOtherSites(request);
  const { actor, role, scopes } = caller;
  if (operation.role !== "none" && !mayAct(role, operation.role))
    throw new TrunklineError(
      "auth.forbidden",
      `${actor} has the role ${role}, but this request requires the role ${operation.role}`,
      { details: { role, needed: operation.role } },
    );
  if (!isInScope(scopes, id, operation)) throw missingScope(actor, scopes ?? [], scopeOf(id));
}

export function missingScope(actor: string, scopes: readonly Scope[], needed: Scope | null): TrunklineError {
  const has = `the token ${actor} has only the scopes ${scopes.join(", ")}`;
  if (needed === null)
    return new TrunklineError("auth.forbidden", `${has}, but this request requires a token without scopes`, {
      hint: "Ask an admin for such a token: trunkline token add NAME --role ROLE",
      details: { scopes: [...scopes] },
    });
  return new TrunklineError("auth.forbidden", `${has}, but this request requires the scope ${needed}`, {
    hint: `Ask an admin for another token: ${commandLine`trunkline token add NAME --role ROLE --scope ${[...scopes, needed].join(",")}`}`,
    details: { scopes: [...scopes], needed },
  });
}

/**
 * Checks that a browser's request comes from the service's own pages. Browsers send Sec-Fetch-Site (W3C Fetch
 * Metadata). Older browsers send at least Origin (RFC 6454), which must name the requested host.
 * @throws auth.cross-site, also without these headers, because browsers always send them.
 */
function refuseOtherSites(request: ApiRequest): void {
  if (originOf(request) !== "own")
    throw new TrunklineError(
      "auth.cross-site",
      "a request with a session cookie did not come from a page of this service",
    );
}

/**
 * Refuses a login request that a browser sends for another site. Scripts may log in without the headers of browsers.
 * @throws auth.cross-site
 */
function refuseNamedOtherSites(request: ApiRequest): void {
  if (originOf(request) === "other")
    throw new TrunklineError("auth.cross-site", "a page of another site sent a login request");
}

function originOf({ headers, protocol }: ApiRequest): "own" | "other" | "unsaid" {
  const site = headers["sec-fetch-site"];
  if (site !== undefined) return site === "same-origin" ? "own" : "other";
  if (headers.origin === undefined) return "unsaid";
  return headers.origin === `${protocol}://${headers.host ?? ""}` ? "own" : "other";
}
