import { TrunklineError } from "@trunkline/model";
import type { Role, Scope } from "@trunkline/model";
import type { Accounts, Clock, CredentialRecord, Random } from "@trunkline/ports";
import { hashOfSecret, newSecret } from "./secrets.ts";

export type Caller = Pick<CredentialRecord, "id" | "kind" | "actor" | "role" | "expiresAt" | "scopes">;

export interface MintedCredential {
  readonly secret: string;
  readonly record: CredentialRecord;
}

export interface TokenSpec {
  readonly kind: CredentialRecord["kind"];
  readonly actor: string;
  readonly role: Role;
  /** Lifetime of the credential. Null: it does not expire. */
  readonly livesMs: number | null;
  readonly scopes?: readonly Scope[];
}

export function mintCredential(spec: TokenSpec, clock: Clock, random: Random): MintedCredential {
  const { kind, actor, role, livesMs, scopes } = spec;
  const secret = newSecret();
  const createdAt = clock.timestamp();
  const expiresAt = livesMs === null ? null : laterThan(createdAt, livesMs);
  return {
    secret,
    record: {
      id: random.uuid(),
      kind,
      actor,
      role,
      secretHash: hashOfSecret(secret),
      createdAt,
      expiresAt,
      ...(scopes === undefined ? {} : { scopes: [...new Set(scopes)] }),
    },
  };
}

/** @throws account.exists. */
export async function addToken(
  accounts: Accounts,
  spec: Omit<TokenSpec, "kind">,
  clock: Clock,
  random: Random,
): Promise<MintedCredential> {
  await refuseTakenName(accounts, spec.actor);
  const minted = mintCredential({ ...spec, kind: "token" }, clock, random);
  await accounts.putCredential(minted.record);
  return minted;
}

/**
 * Creates a token without expiry for the first start, to create other accounts.
 * @throws account.exists
 */
export async function createAdminToken(
  accounts: Accounts,
  name: string,
  clock: Clock,
  random: Random,
): Promise<MintedCredential> {
  return await addToken(accounts, { actor: name, role: "admin", livesMs: null }, clock, random);
}

/** Users and tokens share their names, because the audit log identifies an actor only by name. */
export async function refuseTakenName(accounts: Accounts, name: string): Promise<void> {
  // Names that differ only in case would be mistaken for each other in the audit log.
  const isSame = (other: string): boolean => other.toLowerCase() === name.toLowerCase();
  const user = (await accounts.users()).find((one) => isSame(one.name))?.name;
  const token = (await accounts.credentials()).find(({ kind, actor }) => kind === "token" && isSame(actor))?.actor;
  if (user !== undefined) throw new TrunklineError("account.exists", `a user named ${user} already exists`);
  if (token !== undefined) throw new TrunklineError("account.exists", `a token named ${token} already exists`);
}

export const isExpired = ({ expiresAt }: Pick<CredentialRecord, "expiresAt">, clock: Clock): boolean =>
  expiresAt !== null && Date.parse(expiresAt) <= Date.parse(clock.timestamp());

const laterThan = (timestamp: string, ms: number): string => new Date(Date.parse(timestamp) + ms).toISOString();
