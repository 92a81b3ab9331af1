/**
 * Identifies the caller of a request. Programs send a bearer token (RFC 6750), browsers send a cookie. The token takes
 * precedence. The secret of a cookie is not accepted as a token, and vice versa.
 */
import type { FastifyRequest } from "fastify";
import { userHeader } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import type { Accounts, Clock, CredentialRecord } from "@trunkline/ports";
import { httpLimits } from "../limits.ts";
import { isExpired } from "./credentials.ts";
import { callerHeader, verifiedCaller } from "../leader/caller-signature.ts";
import type { KeyOf } from "../leader/caller-signature.ts";
import { hashOfSecret } from "./secrets.ts";
import type { Caller } from "./credentials.ts";

export const cookieName = "trunkline_login";

export interface Identity {
  readonly caller: Caller | null;
  readonly failure?: unknown;
  readonly address: string;
  /** Another controller forwarded the request and has applied the rate limit. */
  readonly isPassedOn: boolean;
}

export type Authenticator = (request: FastifyRequest) => Promise<Identity>;

/**
 * @param memoryCredentials credentials that are never stored, for commands on this machine.
 * @param peers keys of other controllers, which forward requests of their callers.
 */
export function authenticator(
  accounts: Accounts,
  clock: Clock,
  memoryCredentials: readonly CredentialRecord[],
  peers?: KeyOf,
): Authenticator {
  const held = new Map(memoryCredentials.map((pass) => [pass.secretHash, pass]));
  const presentedCaller = async (request: FastifyRequest): Promise<Caller | null> => {
    const presented = presentedBy(request);
    if (presented === null) return null;
    const hash = hashOfSecret(presented.secret);
    const local = held.get(hash);
    const user = request.headers[userHeader];
    // Credentials from memory have all rights, so the user name needs no proof.
    if (local !== undefined && typeof user === "string" && isUserName(user)) return { ...local, actor: user };
    const credential = local ?? (await accounts.findCredential(hash));
    if (credential?.kind !== presented.kind) throw invalid(`the ${words[presented.kind]} is invalid or was revoked`);
    if (isExpired(credential, clock))
      throw invalid(`the ${words[presented.kind]} of ${credential.actor} expired at ${credential.expiresAt ?? ""}`);
    return credential;
  };
  return async (request) => {
    const vouched = request.headers[callerHeader];
    const own = { caller: null, address: request.ip, isPassedOn: false };
    try {
      if (peers === undefined || typeof vouched !== "string") return { ...own, caller: await presentedCaller(request) };
      const asked = { method: request.method, url: request.raw.url ?? "/" };
      const { caller, address = request.ip, refusal } = await verifiedCaller(vouched, asked, peers, clock);
      return { caller, address, isPassedOn: true, failure: refusal };
    } catch (failure) {
      return { ...own, failure };
    }
  };
}

const isUserName = (text: string): boolean => /^[\w.@\\$-]{1,64}$/.test(text);

const words = { token: "token", login: "login" } as const;

interface Presented {
  readonly kind: CredentialRecord["kind"];
  readonly secret: string;
}

function presentedBy(request: FastifyRequest): Presented | null {
  const { authorization } = request.headers;
  if (authorization !== undefined) {
    const secret = /^Bearer +([\w.~+/=-]+)$/i.exec(authorization)?.[1];
    if (secret === undefined || secret.length > httpLimits.secretChars)
      throw invalid("the Authorization header contains no bearer token");
    return { kind: "token", secret };
  }
  const secret = loginCookie(request.headers.cookie ?? "");
  return secret === "" ? null : { kind: "login", secret };
}

const invalid = (message: string): TrunklineError => new TrunklineError("auth.invalid", message);

/** RFC 6265, section 5.4: semicolons separate the pairs. The value needs no decoding. */
function loginCookie(header: string): string {
  const pair = header.split(";").find((part) => part.trimStart().startsWith(`${cookieName}=`));
  return (
    pair
      ?.slice(pair.indexOf("=") + 1)
      .trim()
      .slice(0, httpLimits.secretChars) ?? ""
  );
}
