import { TrunklineError, roles } from "@trunkline/model";
import type { Role } from "@trunkline/model";
import type { ProviderClaims } from "./login-provider.ts";

export interface ClaimRules {
  readonly nameClaim: string;
  readonly roleClaim: string;
  /** Values of the role claim. `*` matches all users. */
  readonly admins: readonly string[];
  readonly operators: readonly string[];
  readonly viewers: readonly string[];
}

export interface ProviderAccount {
  readonly name: string;
  readonly role: Role;
}

export function providerAccountOf(
  { claims, problem }: Pick<ProviderClaims, "claims" | "problem">,
  rules: ClaimRules,
): ProviderAccount {
  const also = problem === undefined ? "" : ` (${problem})`;
  const name = claimOf(claims, rules.nameClaim);
  if (typeof name !== "string" || !/^[\w.@-]{1,64}$/.test(name))
    throw new TrunklineError(
      "auth.forbidden",
      `the provider's claim ${rules.nameClaim} has no name that fits here${also}`,
      {
        hint: "Ask an admin to name another claim in login.oidc.nameClaim; names have letters, digits, dot, dash, underscore and @.",
      },
    );
  const given = textsOf(claimOf(claims, rules.roleClaim));
  const valuesOf = { viewer: rules.viewers, operator: rules.operators, admin: rules.admins };
  const role = roles.findLast((one) => valuesOf[one].some((value) => value === "*" || given.includes(value)));
  if (role !== undefined) return { name, role };
  throw new TrunklineError(
    "auth.forbidden",
    `${name} has no role here: none is given for the claim ${rules.roleClaim}${also}`,
    {
      hint: "Ask an admin to add you to a group that may use Trunkline.",
    },
  );
}

/**
 * Returns the claim with this name or dotted path. Claim names can contain dots, for example the URLs that Auth0 uses.
 */
export function claimOf(claims: Readonly<Record<string, unknown>>, name: string): unknown {
  if (Object.hasOwn(claims, name)) return claims[name];
  return name.split(".").reduce<unknown>((around, key) => {
    const isThere = typeof around === "object" && around !== null && Object.hasOwn(around, key);
    return isThere ? new Map<string, unknown>(Object.entries(around)).get(key) : undefined;
  }, claims);
}

const textsOf = (value: unknown): readonly string[] =>
  [value].flat().filter((one): one is string => typeof one === "string");
