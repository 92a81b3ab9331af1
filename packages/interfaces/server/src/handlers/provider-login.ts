/**
 * Logins by an OpenID provider. The first login creates an account that is bound to the provider's user ID. An equal
 * name therefore gives no access to the account of another user.
 */
import { TrunklineError } from "@trunkline/model";
import type { UserRecord } from "@trunkline/ports";
import { providerAccountOf } from "@trunkline/ports";
import { refuseTakenName } from "../auth/credentials.ts";
import type { Logins } from "../auth/logins.ts";
import type { HandlerContext, Handlers, ProviderAccess } from "../call.ts";

const mark = "openid$";

/** OpenID users have no password. This field contains "openid$" and the provider's user ID. */
export const isFromProvider = ({ passwordHash }: Pick<UserRecord, "passwordHash">): boolean =>
  passwordHash.startsWith(mark);

export function providerLoginHandlers(
  { store: { accounts }, clock, limits, login, stories }: HandlerContext,
  logins: Logins,
  refuseMore: () => Promise<void>,
): Pick<Handlers, "accounts.login-ways" | "accounts.begin-login" | "accounts.login-by-provider"> {
  const access = (): ProviderAccess => {
    if (login === undefined) throw new TrunklineError("login.no-provider", "no OpenID provider is configured");
    return login;
  };
  return {
    "accounts.login-ways": async () => ({
      status: 200,
      body: {
        provider: login?.provider.name ?? null,
        hasUsers: (await accounts.users()).length > 0,
        ...(stories !== undefined && { acceptsLink: true }),
      },
    }),
    "accounts.begin-login": async ({ query }) => ({
      status: 200,
      body: await access().provider.begin(query.returnTo),
    }),
    "accounts.login-by-provider": async ({ body, reply, note }) => {
      const { provider, rules } = access();
      const person = await provider.finish(body.pending, body.answer);
      const { name, role } = providerAccountOf(person, rules);
      note({ subject: name });
      const passwordHash = `${mark}${person.issuer} ${person.subject}`;
      const known = (await accounts.users()).find((user) => user.name === name);
      if (known === undefined) {
        await refuseMore();
        await refuseTakenName(accounts, name);
      } else if (known.passwordHash !== passwordHash)
        throw new TrunklineError("auth.forbidden", `the username ${name} belongs to another account`, {
          hint: "Ask an admin to remove that account if it is not needed, or to take usernames from another claim (login.oidc.nameClaim).",
        });
      if (known?.role !== role) {
        await accounts.putUser({ name, role, passwordHash, createdAt: known?.createdAt ?? clock.timestamp() });
        await logins.endOf(name);
      }
      note({ by: { actor: name, role } });
      const { actor, kind, expiresAt } = await logins.begin(reply, name, role, limits.loginHours * 3_600_000);
      return { status: 200, body: { actor, role, kind, expiresAt, hasPassword: false } };
    },
  };
}
