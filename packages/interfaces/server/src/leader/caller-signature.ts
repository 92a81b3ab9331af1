/**
 * Identifies the callers of forwarded requests. The forwarding controller checks the caller and signs the result. Its
 * public key is in the shared database. The secret of the caller is neither forwarded nor stored.
 */
import { generateKeyPairSync, sign, verify } from "node:crypto";
import type { KeyObject } from "node:crypto";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { httpLimits } from "../limits.ts";
import type { Caller } from "../auth/credentials.ts";

export const callerHeader = "trunkline-caller";

interface Asked {
  readonly method: string;
  /** Path and query. */
  readonly url: string;
}

export interface Found {
  readonly caller: Caller | null;
  readonly address: string;
  readonly refusal: unknown;
}

interface Refused extends Pick<TrunklineError, "code" | "message" | "hint" | "details"> {
  readonly caller: Caller | null;
}

interface Statement extends Asked {
  readonly controller: string;
  /**
   * Null for anonymous requests. Refused requests are null too, so that they have no rights even if `refused` is
   * ignored.
   */
  readonly caller: Caller | null;
  readonly address?: string;
  readonly refused?: Refused;
  readonly at: string;
}

export type KeyOf = (controller: string) => Promise<string | undefined>;

export class CallerSigner {
  readonly controller: string;
  readonly publicKey: string;
  readonly #privateKey: KeyObject;
  readonly #clock: Clock;

  constructor(controller: string, clock: Clock) {
    const { privateKey, publicKey } = generateKeyPairSync("ed25519");
    this.controller = controller;
    this.publicKey = publicKey.export({ type: "spki", format: "pem" });
    this.#privateKey = privateKey;
    this.#clock = clock;
  }

  sign({ method, url }: Asked, { caller, address, refusal }: Found): string {
    const known = caller === null ? null : withoutSecret(caller);
    const reported = refusal === undefined ? { caller: known } : { caller: null, refused: refusedBy(refusal, known) };
    const at = this.#clock.timestamp();
    const statement: Statement = { ...reported, address, controller: this.controller, method, url, at };
    const text = Buffer.from(JSON.stringify(statement));
    return `${text.toString("base64url")}.${sign(null, text, this.#privateKey).toString("base64url")}`;
  }
}

/** @throws auth.invalid for an unknown controller, a different request or an old signature. */
export async function verifiedCaller(
  header: string,
  asked: Asked,
  keyOf: KeyOf,
  clock: Clock,
): Promise<Omit<Found, "address"> & Partial<Found>> {
  const [text = "", signature = ""] = header.split(".").map((part) => Buffer.from(part, "base64url"));
  const statement = statementIn(text.toString());
  const key = statement === undefined ? undefined : await keyOf(statement.controller);
  if (statement === undefined || key === undefined || !verify(null, Buffer.from(text), key, Buffer.from(signature)))
    throw invalid("was forwarded by an unknown controller");
  const ageMs = Math.abs(Date.parse(clock.timestamp()) - Date.parse(statement.at));
  if (statement.method !== asked.method || statement.url !== asked.url || !(ageMs <= httpLimits.callerSignatureMs))
    throw invalid("was forwarded with a signature for another request, or the clocks of the controllers differ");
  const { caller, refused, address } = statement;
  const from = address === undefined ? {} : { address };
  if (refused === undefined) return { caller, refusal: undefined, ...from };
  const { code, message, hint, details } = refused;
  return { caller: refused.caller, refusal: new TrunklineError(code, message, { hint, details }), ...from };
}

function refusedBy(refusal: unknown, caller: Caller | null): Refused {
  const { code, message, hint, details } =
    refusal instanceof TrunklineError
      ? refusal
      : new TrunklineError("auth.invalid", `the caller could not be identified: ${messageOf(refusal)}`);
  return { code, message, hint, details, caller };
}

const withoutSecret = ({ id, kind, actor, role, expiresAt, scopes }: Caller): Caller => ({
  id,
  kind,
  actor,
  role,
  expiresAt,
  scopes,
});

const invalid = (how: string): TrunklineError => new TrunklineError("auth.invalid", `the request ${how}`);

function statementIn(text: string): Statement | undefined {
  try {
    const found = JSON.parse(text) as Partial<Statement> | null;
    return typeof found?.controller === "string" ? (found as Statement) : undefined;
  } catch {
    return undefined;
  }
}
